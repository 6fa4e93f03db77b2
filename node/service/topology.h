#pragma once
// The settings that describe the whole cluster: which node calls which, and durations that differ by node.
// Every node gets the same text and picks its own part. Errors are kInvalidArgument.

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"

#include <map>
#include <span>
#include <string_view>
#include <vector>

namespace ordeal::service {

struct Dependency {
  NodeId node;
  bool optional = false;  ///< the caller answers without it when the call fails

  friend bool operator==(const Dependency&, const Dependency&) = default;
};

/// The dependencies of every node, in the order in which they were written. It has no cycle.
using CallGraph = std::map<NodeId, std::vector<Dependency>>;

/// Parses "n1>n3,n2>n3?", "all>n1" or "none". `nodes` are the members of the cluster.
[[nodiscard]] Result<CallGraph> parse_calls(std::string_view text, std::span<const NodeId> nodes);

/// The first required dependency, which gets the client's command. kNoNode: the node uses its own store.
[[nodiscard]] NodeId upstream_of(std::span<const Dependency> dependencies);

struct NodeDurations {
  Duration others;  ///< of the nodes that are not named
  std::map<NodeId, Duration> named = {};

  [[nodiscard]] Duration of(NodeId node) const;
};

/// Parses "5ms", "5ms,n1=10ms" or "n1=1s,n2=1s". `usual` applies when no item is a bare duration.
[[nodiscard]] Result<NodeDurations> parse_node_durations(std::string_view text, Duration usual,
                                                         std::span<const NodeId> nodes);

}  // namespace ordeal::service
