#pragma once
// The controller in a container of the engine that it uses, as on Docker Desktop and in CI. It shares only
// the engine's socket with that machine, and reaches a run's containers by joining their network.

#include "controller/env/docker/containers.h"

#include <optional>
#include <string>

namespace ordeal::env::docker {

/// Of `ordeal`. Only a run starts it.
inline constexpr const char* kReapCommand = "reap-run";

/// None: this process does not run in a container of that engine.
[[nodiscard]] std::optional<ContainerState> find_own_container(const Engine& engine);

/// Lets the controller's container reach the run's network at `address`. It also starts a container that
/// removes the run if the controller's container dies, and with it the usual cleanup process. Does nothing
/// outside of a container.
[[nodiscard]] Status join_run(const Engine& engine, const std::string& run, const std::string& address);

[[nodiscard]] inline std::string reaper_name(const std::string& run) {
  return run + "-reaper";
}
/// Waits until that container has ended, and then removes the run.
[[nodiscard]] Status reap_run(const std::string& run, const std::string& container);

}  // namespace ordeal::env::docker
