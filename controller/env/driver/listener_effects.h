#pragma once
// The two ways in which the listener of file calls changes a node although no fault is active: it refuses
// io_uring, and a signal can interrupt a call that waits for it. Neither may count against the system.

#include "controller/env/cluster.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

/// Tells the agents that the nodes have started. Returns notes on the nodes that have asked for io_uring.
[[nodiscard]] std::vector<std::string> end_node_starts(const Cluster& cluster);

/// Why the listener, and not the system, may have caused this exit.
[[nodiscard]] std::optional<std::string> blame_listener(const Cluster& cluster, const NodeDeath& death);

}  // namespace ordeal::env
