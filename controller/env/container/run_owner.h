#pragma once
// The name of a run and the name of its controller. Both are put on the run's containers or Kubernetes
// objects, so that a later process can find the leftovers of a dead controller.

#include <string>
#include <string_view>

namespace ordeal::env::docker {

inline constexpr const char* kRunLabel = "ordeal.run";
inline constexpr const char* kControllerLabel = "ordeal.controller";

/// Of a new run: the value of kRunLabel, and what the names of its containers begin with.
[[nodiscard]] std::string draw_run_name();

/// This process, so that others can tell whether it still lives.
[[nodiscard]] std::string controller_name();
enum class Life { kAlive, kDead, kUnknown };
/// Of the process that gave this name; unknown when it is, or was, where we cannot look.
[[nodiscard]] Life life_of(std::string_view controller);

}  // namespace ordeal::env::docker
