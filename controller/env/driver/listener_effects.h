#pragma once
// The two ways in which the listener of file calls changes a node although no fault is active: it refuses
// io_uring, and a signal can interrupt a call that waits for it. Neither may count against the system.

#include "controller/env/cluster.h"

#include <string>
#include <vector>

namespace ordeal::env {

/// Tells the agents that the nodes have started. Returns notes on the nodes that have asked for io_uring.
[[nodiscard]] std::vector<std::string> end_node_starts(const Cluster& cluster);

/// Adds what the node's listener saw before this exit, including whether it may have caused it.
void add_listener_evidence(const Cluster& cluster, NodeDeath& death);

}  // namespace ordeal::env
