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

Result<std::string> FaultRunner::choose_place(const FaultRequest& request, ClusterView& cluster,
                                              MonotonicTime now) {
  const PlaceTarget wanted = place_target(request.target).value();
  const std::string kind(wanted.kind);
  const std::vector<NodeId> others =
      request.role.empty() ? std::vector<NodeId>() : without(cluster.nodes, system_.roles.at(request.role));
  std::map<std::string, std::vector<NodeId>> places;
  for (const auto& [name, nodes] : placement_.places[kind]) {
    if (!wanted.name.empty() && name != wanted.name) continue;
    if (wanted.is_leaders && std::ranges::count(nodes, cluster.leader) == 0) continue;
    if (std::vector<NodeId> up = without(without(nodes, others), cluster.down); !up.empty())
      places.emplace(name, std::move(up));
  }
  if (places.empty())
    return Error{ErrorCode::kUnavailable, wanted.is_leaders ? "no running leader is known"
                                          : wanted.name.empty()
                                              ? fmt::format("no running node has a known {}", kind)
                                              : fmt::format("no node runs in the {} {}", kind, wanted.name)};
  // Faults that begin together are the parts of one outage.
  auto& [last_at, last_name] = last_places_[kind];
  auto chosen = last_at == now ? places.find(last_name) : places.end();
  if (chosen == places.end()) chosen = std::next(places.begin(), rng_.between(0, std::ssize(places) - 1));
  last_at = now;
  last_name = chosen->first;
  cluster.together = chosen->second;
  return chosen->first;
}

/// The platform gives a change up when it makes no progress, and the commands beside Ordeal have a limit.
Duration FaultRunner::patience_with(const Active& fault) const {
  const bool is_slow =
      (fault.stage == Stage::kRemoving && traits_of(fault.spec).layer == FaultLayer::kPlatform) ||
      is_member_change(fault.due.request) ||
      std::ranges::count(system_.controller_faults, fault.due.request.fault) > 0;
  return is_slow ? kLongerThanAnyLoad : kRequestTimeout;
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
