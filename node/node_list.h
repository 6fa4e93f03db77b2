#pragma once
// The sorted lists of nodes of which the memberships of Raft and Multi-Paxos are made.

#include "common/codec.h"
#include "common/ids.h"

#include <algorithm>
#include <string>
#include <vector>

namespace ordeal::node_list {

inline bool holds(const std::vector<NodeId>& nodes, NodeId node) {
  return std::binary_search(nodes.begin(), nodes.end(), node);
}

inline void normalize(std::vector<NodeId>& nodes) {
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
}

inline void encode_nodes(Encoder& out, const std::vector<NodeId>& nodes) {
  out.u32(static_cast<std::uint32_t>(nodes.size()));
  for (const NodeId node : nodes) out.u32(node.value());
}

inline std::vector<NodeId> decode_nodes(Decoder& in) {
  std::vector<NodeId> nodes;
  const std::uint32_t count = in.count(4);
  nodes.reserve(count);
  for (std::uint32_t i = 0; i < count; ++i) {
    const NodeId node{in.u32()};
    if (node == kNoNode || (!nodes.empty() && node <= nodes.back())) in.fail();
    nodes.push_back(node);
  }
  return nodes;
}

inline void append_names(std::string& text, std::string_view label, const std::vector<NodeId>& nodes) {
  if (nodes.empty()) return;
  if (!text.empty()) text += ", ";
  text += label;
  for (const NodeId node : nodes) text += " " + node_name(node);
}

}  // namespace ordeal::node_list
