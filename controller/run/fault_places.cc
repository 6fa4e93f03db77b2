// The part of FaultRunner that concerns a platform: its machines and zones, and its planned changes.

#include "controller/run/fault_runner.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

/// Those that the fault kills, pauses or throttles.
std::vector<NodeId> nodes_held(const FaultSpec& spec) {
  const bool holds = std::holds_alternative<CpuFault>(spec) || as_damage(spec) != nullptr;
  return holds ? nodes_concerned(spec) : nodes_down(spec);
}

}  // namespace

Result<std::string> FaultRunner::choose_place(const FaultRequest& request, ClusterView& cluster) {
  const std::vector<NodeId> others =
      request.role.empty() ? std::vector<NodeId>() : without(cluster.nodes, system_.roles.at(request.role));
  std::vector<std::pair<std::string, std::vector<NodeId>>> places;
  for (const auto& [name, nodes] : placement_.places[request.target]) {
    if (std::vector<NodeId> up = without(without(nodes, others), cluster.down); !up.empty())
      places.emplace_back(name, std::move(up));
  }
  if (places.empty())
    return Error{ErrorCode::kUnavailable, fmt::format("no running node has a known {}", request.target)};
  const auto& [name, nodes] = rng_.pick(places);
  cluster.together = nodes;
  return name;
}

/// Only an eviction is about single pods.
void FaultRunner::widen_to_components(ChangeFault& change) const {
  if (change.action == ChangeFault::Action::kEvict) return;
  std::set<NodeId> all(change.nodes.begin(), change.nodes.end());
  for (const auto& [role, nodes] : system_.roles) {
    const bool is_component = !system_.node_names.empty() || system_.is_attached;
    if (is_component && std::ranges::find_first_of(nodes, change.nodes) != nodes.end())
      all.insert(nodes.begin(), nodes.end());
  }
  change.nodes.assign(all.begin(), all.end());
}

bool FaultRunner::is_changing() const {
  return std::ranges::any_of(active_, [](const auto& fault) {
    return traits_of(fault.second.spec).layer == FaultLayer::kPlatform &&
           !fault.second.value.contains("standing");
  });
}

void FaultRunner::release(const FaultSpec& spec, MonotonicTime now) {
  for (const NodeId node : nodes_held(spec)) released_[node] = now;
}

bool FaultRunner::has_held(NodeId node, MonotonicTime since) const {
  return (released_.contains(node) && released_.at(node) >= since) ||
         std::ranges::any_of(active_, [node](const auto& fault) {
           return std::ranges::count(nodes_held(fault.second.spec), node) > 0;
         });
}

bool FaultRunner::take_untold_end(NodeId node, MonotonicTime since) {
  return untold_ends_.erase(node) > 0 && has_held(node, since);
}

}  // namespace ordeal
