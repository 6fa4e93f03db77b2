#pragma once
// POST /restart: starts the node with another task, as when it joins a cluster. It is not a fault, so it has
// no lease and is never undone.

#include "nemesis/agent/calls/listener.h"
#include "nemesis/agent/options.h"

#include <string>

namespace ordeal::agent {

/// Kills the node if it runs. `wipes`: it starts with an empty folder, as if for the first time.
[[nodiscard]] Status restart_with_task(const Options& options, FileCallListener& calls,
                                       const std::string& task, bool wipes);

}  // namespace ordeal::agent
