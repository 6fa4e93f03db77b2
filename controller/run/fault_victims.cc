// The part of FaultRunner that says which nodes its faults have taken down or damaged.

#include "controller/run/fault_runner.h"

#include <algorithm>

namespace ordeal {

void FaultRunner::crashed(NodeId node) {
  if (std::ranges::count(down(/*coming_up=*/true), node) == 0) crashed_.insert(node);
}

bool FaultRunner::may_have_killed(NodeId node) const {
  std::vector<NodeId> struck = down(/*coming_up=*/false);
  for (const auto& [id, fault] : active_) {
    if (const DiskFault* damage = as_damage(fault.spec))
      struck.insert(struck.end(), damage->nodes.begin(), damage->nodes.end());
  }
  return left_down_.contains(node) || std::find(struck.begin(), struck.end(), node) != struck.end();
}

bool FaultRunner::has_damaged(NodeId node) const {
  return damaged_.contains(node) || std::ranges::any_of(active_, [node](const auto& fault) {
           const DiskFault* damage = as_damage(fault.second.spec);
           return damage != nullptr && !damage->restored && std::ranges::count(damage->nodes, node) > 0;
         });
}

bool FaultRunner::may_have_broken(NodeId node) const {
  return std::any_of(active_.begin(), active_.end(), [node](const auto& fault) {
    const std::vector<NodeId> broken = nodes_broken(fault.second.spec);
    return std::find(broken.begin(), broken.end(), node) != broken.end();
  });
}

bool FaultRunner::may_be_dying(NodeId node, MonotonicTime now) const {
  const auto found = dying_until_.find(node);
  return found != dying_until_.end() && found->second && now <= *found->second;
}

std::vector<NodeId> FaultRunner::down(bool coming_up, bool killed_too) const {
  std::vector<NodeId> nodes;
  for (const auto& [id, fault] : active_) {
    if (coming_up && fault.stage == Stage::kRemoving) continue;
    if (!killed_too && traits_of(fault.spec).kills()) continue;
    const std::vector<NodeId> taken = nodes_down(fault.spec);
    nodes.insert(nodes.end(), taken.begin(), taken.end());
  }
  return nodes;
}

}  // namespace ordeal
