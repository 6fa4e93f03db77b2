#pragma once
// Recognizes engines that answer Docker's API but cannot host a run, before anything is created on them.

#include "common/result.h"
#include "controller/env/docker/engine.h"

namespace ordeal::env::docker {

/// As Engine::find. Also kUnsupported, with the reason and what to do: Podman, Docker Desktop, an engine
/// under another kernel, or a rootless engine whose namespaces this process has not entered.
[[nodiscard]] Result<Engine> find_usable_engine();

}  // namespace ordeal::env::docker
