#pragma once
// Who was a member of an external system when, by the run's changes of members.

#include "controller/timeline/faults.h"

#include <cstdint>
#include <vector>

namespace ordeal::report {

/// The nodes that a change removes.
[[nodiscard]] std::vector<NodeId> leaving_nodes(const FaultRecord& change);

/// Every set of nodes that may have been the members at some moment between the two times. Never empty.
[[nodiscard]] std::vector<std::vector<NodeId>> possible_members(const std::vector<FaultRecord>& faults,
                                                                std::uint32_t nodes, Duration from,
                                                                Duration to);

struct Absence {
  NodeId node;
  Duration from;
  Duration to;
};
/// The times in which a node was surely not a member, by node.
[[nodiscard]] std::vector<Absence> absences_of(const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                                               Duration history_end);

}  // namespace ordeal::report
