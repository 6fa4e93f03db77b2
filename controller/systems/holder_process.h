#pragma once
// A holder: one lock client (controller/clients/lock) as a process, with its own clocks, timers and
// connections. Its standard input is a socket to the controller. The first line there is its setup, which it
// answers when it is ready; the others are those of controller/run/holder_link.h.

#include "controller/plan/plan.h"
#include "controller/systems/external/client_programs.h"

#include <string>
#include <vector>

namespace ordeal::env {

/// The command of `ordeal` that calls run_holder.
inline constexpr const char* kHolderCommand = "holder";

struct HolderSetup {
  Plan plan;
  std::vector<std::string> api_urls;  ///< n1 first
  /// Of a system that is not ours. They are the holder's children, so its faults are theirs too.
  ClientPrograms::Options programs;
};
[[nodiscard]] std::string print_holder_setup(const HolderSetup& setup);

/// Until the controller is gone. kInvalidArgument: no controller speaks at `socket`.
[[nodiscard]] Status run_holder(int socket);

}  // namespace ordeal::env
