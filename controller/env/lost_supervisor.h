#pragma once
// Without its supervisor, a node is down for good. That outage is not the system's.

#include "controller/env/cluster.h"

namespace ordeal::env {

/// To be told right after the end of the supervisor itself. By that pair the run loop knows that nobody can
/// start the node again.
[[nodiscard]] inline Cluster::Death lost_supervisor(NodeId node) {
  const std::string how = "the loss of its supervisor";
  return {node, how, NodeDeath{node, how, "", /*outside=*/true}};
}

}  // namespace ordeal::env
