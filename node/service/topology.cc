#include "node/service/topology.h"

#include "common/duration.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::service {
namespace {

/// Keeps sums of times and exponential draws far from overflow.
constexpr Duration kDurationMax = seconds(86'400);

std::string_view without_spaces(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

std::vector<std::string_view> list_items(std::string_view text) {
  std::vector<std::string_view> items;
  for (std::size_t comma = text.find(','); comma != std::string_view::npos; comma = text.find(',')) {
    items.push_back(without_spaces(text.substr(0, comma)));
    text.remove_prefix(comma + 1);
  }
  items.push_back(without_spaces(text));
  return items;
}

Result<NodeId> parse_member(std::string_view name, std::span<const NodeId> nodes) {
  const NodeId node = parse_node_name(without_spaces(name));
  if (std::find(nodes.begin(), nodes.end(), node) != nodes.end()) return node;
  std::string names;
  for (const NodeId member : nodes) names += (names.empty() ? "" : ", ") + node_name(member);
  return invalid_argument(fmt::format("names '{}', which is not a node; the cluster has {}", name, names));
}

Status add_calls(std::string_view item, std::span<const NodeId> nodes, CallGraph& graph) {
  const std::size_t arrow = item.find('>');
  if (arrow == std::string_view::npos) {
    return invalid_argument(
        fmt::format("has '{}', which is not a call; write n1>n2, n1>n2?, all>n1 or none", item));
  }
  const bool optional = item.ends_with('?');
  if (optional) item.remove_suffix(1);
  const Result<NodeId> callee = parse_member(item.substr(arrow + 1), nodes);
  if (!callee.ok()) return callee.error();
  std::vector<NodeId> callers(nodes.begin(), nodes.end());
  std::erase(callers, *callee);
  if (without_spaces(item.substr(0, arrow)) != "all") {
    const Result<NodeId> caller = parse_member(item.substr(0, arrow), nodes);
    if (!caller.ok()) return caller.error();
    callers = {*caller};
  }
  for (const NodeId caller : callers) {
    std::vector<Dependency>& known = graph[caller];
    if (std::any_of(known.begin(), known.end(), [&](const Dependency& d) { return d.node == *callee; }))
      return invalid_argument(
          fmt::format("has {}>{} twice; remove one", node_name(caller), node_name(*callee)));
    known.push_back({*callee, optional});
  }
  return {};
}

bool calls_itself(const CallGraph& graph, NodeId start) {
  std::set<NodeId> seen;
  std::vector<NodeId> next = {start};
  while (!next.empty()) {
    const NodeId node = next.back();
    next.pop_back();
    for (const Dependency& dependency : graph.at(node)) {
      if (seen.insert(dependency.node).second) next.push_back(dependency.node);
    }
  }
  return seen.contains(start);
}

}  // namespace

Result<CallGraph> parse_calls(std::string_view text, std::span<const NodeId> nodes) {
  CallGraph graph;
  for (const NodeId node : nodes) graph[node] = {};
  if (text == "none") return graph;
  for (const std::string_view item : list_items(text)) {
    if (const Status added = add_calls(item, nodes, graph); !added.ok()) return added.error();
  }
  for (const NodeId node : nodes) {
    if (calls_itself(graph, node))
      return invalid_argument(
          fmt::format("has a cycle through {}; remove one of its calls", node_name(node)));
  }
  return graph;
}

NodeId upstream_of(std::span<const Dependency> dependencies) {
  for (const Dependency& dependency : dependencies) {
    if (!dependency.optional) return dependency.node;
  }
  return kNoNode;
}

Duration NodeDurations::of(NodeId node) const {
  const auto found = named.find(node);
  return found == named.end() ? others : found->second;
}

Result<NodeDurations> parse_node_durations(std::string_view text, Duration usual,
                                           std::span<const NodeId> nodes) {
  NodeDurations durations{usual};
  bool has_bare = false;
  for (const std::string_view item : list_items(text)) {
    const std::size_t equals = item.find('=');
    const bool bare = equals == std::string_view::npos;
    const Result<Duration> length = parse_duration(bare ? item : without_spaces(item.substr(equals + 1)));
    if (!length.ok() || *length < Duration() || *length > kDurationMax) {
      return invalid_argument(
          fmt::format("has '{}', which is not a duration of at most 24h; write 5ms or n1=5ms", item));
    }
    if (bare) {
      if (has_bare) return invalid_argument("has two durations without a node; write 5ms,n1=10ms");
      has_bare = true;
      durations.others = *length;
      continue;
    }
    const Result<NodeId> node = parse_member(item.substr(0, equals), nodes);
    if (!node.ok()) return node.error();
    if (!durations.named.emplace(*node, *length).second)
      return invalid_argument(fmt::format("names {} twice; remove one", node_name(*node)));
  }
  return durations;
}

}  // namespace ordeal::service
