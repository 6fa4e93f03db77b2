#pragma once
// A private copy of a compose project. Each container's own entrypoint runs under the supervisor, and joins
// the network and the processes of an agent's container. The agent confines it to the copy. Everything
// reaches the containers through the engine's API.

#include "controller/env/application/application.h"
#include "controller/env/docker/engine.h"
#include "controller/env/fault_support.h"

#include <memory>
#include <string>

namespace ordeal::env::docker {

/// For Place::examine_application.
[[nodiscard]] Result<FaultSupport> examine_compose_copy(const Application& application,
                                                        const std::string& programs);

/// Returns when the jobs have finished and the health checks pass. Requires: options.system.application, and
/// no other thread.
[[nodiscard]] Result<std::unique_ptr<Cluster>> start_compose_copy(ClusterOptions options, Engine engine);

}  // namespace ordeal::env::docker
