#pragma once
// The short visits to the machines of --hosts: to learn what they are before a run, and to clean up after
// one.

#include "common/result.h"
#include "controller/env/fault_support.h"
#include "controller/env/ssh/settings.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::env::ssh {

struct Machine {
  Host host;  ///< with its address
  std::string boot_id = {};
  std::uint16_t ssh_port = 0;
  std::vector<std::string> addresses = {};  ///< of all its interfaces
  std::string capabilities = {};            ///< what its agent printed
};

/// A new name for a run's folder on the machines.
[[nodiscard]] std::string draw_run_folder();

/// In the order of --hosts, if a run may use them all. It leaves nothing on them. `programs`: our folder.
[[nodiscard]] Result<std::vector<Machine>> inspect_machines(const Settings& settings,
                                                            const std::string& programs);
/// kInvalidArgument: a fault would hit something else than one node. `own`: the controller's addresses.
[[nodiscard]] Status check_addresses(const std::vector<Machine>& machines,
                                     const std::vector<std::string>& own);
/// What all of them support. Requires: one or more.
[[nodiscard]] Result<FaultSupport> common_support(const std::vector<Machine>& machines);

/// As Place::clean. It goes on after a machine that fails, and the error then says what was removed too.
[[nodiscard]] Result<std::vector<std::string>> clean_machines(const Settings& settings);

}  // namespace ordeal::env::ssh
