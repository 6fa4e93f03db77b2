#pragma once
// The one way from files and overrides to a checked plan and its system. Every command that runs a plan takes
// it, so a plan means the same to all of them. Overrides outrank the file, and the file outranks system.yaml.

#include "controller/plan/components.h"
#include "controller/plan/plan.h"
#include "controller/systems/system_under_test.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::campaign {

struct PlanOptions {
  std::string plan_file = {};
  std::optional<std::string> text = {};    ///< of the plan, if the caller has it. The file is then only named
  std::optional<std::string> beside = {};  ///< the file from which the plan's system is found; none: its own
  env::SecretValues secrets = {};          ///< they outrank the variables and files of system.yaml
  bool simulated = false;                  ///< the plan is for the simulator alone
  bool any_workload = false;               ///< another may replace a default that the system does not support
  std::optional<std::vector<Replica>> attached = {};  ///< the nodes that run already

  // The overrides, named after their flags.
  std::optional<std::string> name = {};
  std::optional<std::string> protocol = {};
  std::string system = {};                 ///< folder
  std::vector<std::string> settings = {};  ///< NAME=VALUE, for the system
  std::optional<std::uint32_t> nodes = {};
  std::optional<std::uint32_t> concurrency = {};
  std::optional<std::uint32_t> rate = {};
  std::optional<std::string> time_limit = {};
  std::optional<std::string> recovery = {};
  bool stop_at_violation = false;
  std::optional<std::uint64_t> seed = {};
  std::optional<std::string> workload = {};
  std::optional<std::string> model = {};
  std::optional<std::string> fencing = {};
  bool open_loop = false;
  std::optional<std::string> nemesis = {};
  std::vector<std::string> plants = {};
  std::vector<std::string> only = {};
  std::vector<std::string> skip = {};
};

struct MadePlan {
  Plan plan;
  std::string given = {};  ///< text of the plan file; empty when there was none
  std::shared_ptr<const env::SystemUnderTest> system = nullptr;  ///< null unless the plan names a folder
  std::vector<std::string> notes = {};  ///< on what the user may have meant differently
};

/// kInvalidArgument and kNotFound say what to correct.
[[nodiscard]] Result<MadePlan> make_plan(const PlanOptions& options);

/// The environment that can start the plan's application. Empty: it has none, or make_plan will refuse it.
[[nodiscard]] std::string usual_environment(const PlanOptions& options);

/// "FILE:LINE" of a fault's setting, such as "faults.events[1].target". Empty: no file has it.
[[nodiscard]] std::string place_in_plan(const PlanOptions& options, const MadePlan& made,
                                        const std::string& path);

/// A text that changes with any file that a run copies from the system's folder, with the system's options,
/// and with the version of its programs on this machine. Stores and the file `besides` are not part of the
/// system.
[[nodiscard]] Result<std::string> system_identity(const MadePlan& made, bool with_version,
                                                  const std::string& besides = "");

/// For a plan that names no seed.
[[nodiscard]] std::uint64_t draw_seed();

}  // namespace ordeal::campaign
