#include "controller/timeline/members.h"

#include <algorithm>

namespace ordeal::report {
namespace {

std::vector<NodeId> members_before(const FaultRecord& change) {
  std::vector<NodeId> members = leaving_nodes(change);
  std::ranges::set_difference(change.members, change.added, std::back_inserter(members));
  return members;
}

}  // namespace

std::vector<NodeId> leaving_nodes(const FaultRecord& change) {
  std::vector<NodeId> nodes;
  std::ranges::set_difference(change.nodes, change.added, std::back_inserter(nodes));
  return nodes;
}

std::vector<std::vector<NodeId>> possible_members(const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                                                  Duration from, Duration to) {
  std::vector<std::vector<NodeId>> sets;
  for (const FaultRecord& fault : faults) {
    if (fault.members.empty()) continue;
    if (sets.empty()) sets.push_back(members_before(fault));
    if (fault.asked > to) break;
    if (fault.began && fault.probed < from) sets.clear();
    sets.push_back(fault.members);
  }
  if (!sets.empty()) return sets;
  sets.emplace_back();
  for (NodeId node(1); node.value() <= nodes; ++node) sets.back().push_back(node);
  return sets;
}

std::vector<Absence> absences_of(const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                                 Duration history_end) {
  std::vector<Absence> absences;
  const std::vector<NodeId> first = possible_members(faults, nodes, Duration(), Duration()).front();
  for (NodeId node(1); node.value() <= nodes; ++node) {
    std::optional<Duration> since;
    if (std::ranges::count(first, node) == 0) since = Duration();
    for (const FaultRecord& fault : faults) {
      if (fault.members.empty() || std::ranges::count(fault.nodes, node) == 0) continue;
      const bool joins = std::ranges::count(fault.added, node) > 0;
      if (joins && since) absences.push_back({node, *since, fault.asked});
      since = !joins && fault.began ? std::optional(fault.probed) : std::nullopt;
    }
    if (since) absences.push_back({node, *since, history_end});
  }
  return absences;
}

}  // namespace ordeal::report
