#pragma once
// Chooses a lasting change of an external system's members. The run carries it out, one node at a time
// (controller/run/member_changes.h).

#include "nemesis/faults/fault.h"

#include <cstdint>
#include <vector>

namespace ordeal {

/// All lists are in the order of the nodes.
struct Roster {
  std::vector<NodeId> members;
  std::vector<NodeId> spares;            ///< the other nodes, as far as they can be started now
  std::vector<NodeId> unreachable = {};  ///< the members that a fault keeps from the leader
  std::uint32_t members_min = 1;
};

/// A removal that would leave too few members adds spares first. `is_random`: another shape is taken if the
/// request's is impossible, and a removal takes the members that the leader cannot reach, as an operator
/// would. kUnavailable: the change may become possible.
[[nodiscard]] Result<MembersFault> choose_member_change(const FaultRequest& request, bool is_random,
                                                        const Roster& roster, ClusterView cluster, Rng& rng);

}  // namespace ordeal
