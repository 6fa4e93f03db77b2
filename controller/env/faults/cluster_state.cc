#include "controller/env/faults/cluster_state.h"
#include "common/json_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::env {
namespace {

constexpr const char* kNobodyLeads = "no node reports that it is the leader";

std::string words(const Membership& members) {
  return fmt::format("voters [{}] and learners [{}]", fmt::join(node_names(members.voters), ","),
                     fmt::join(node_names(members.learners), ","));
}

}  // namespace

const NodeStatus* find_leader(const std::vector<NodeStatus>& statuses) {
  const NodeStatus* leader = nullptr;
  for (const NodeStatus& status : statuses) {
    if (status.observation.role != "leader") continue;
    if (leader == nullptr || status.observation.term > leader->observation.term) leader = &status;
  }
  return leader;
}

std::string leader_problem(const std::vector<NodeStatus>& statuses, NodeId wanted) {
  const NodeStatus* leader = find_leader(statuses);
  if (leader == nullptr) return kNobodyLeads;
  if (leader->observation.node == wanted) return {};
  return fmt::format("{} is the leader in term {}, not {}", node_name(leader->observation.node),
                     leader->observation.term, node_name(wanted));
}

std::string members_problem(const std::vector<NodeStatus>& statuses, const Membership& wanted) {
  const NodeStatus* leader = find_leader(statuses);
  if (leader == nullptr) return kNobodyLeads;
  if (leader->members == wanted) return {};
  return fmt::format("the leader {} has {} instead of {}", node_name(leader->observation.node),
                     words(leader->members), words(wanted));
}

Value leader_to_value(const std::vector<NodeStatus>& statuses) {
  const NodeStatus* leader = find_leader(statuses);
  if (leader == nullptr) return {};
  return Value::Map{{"leader", node_name(leader->observation.node)},
                    {"term", static_cast<std::int64_t>(leader->observation.term.value())},
                    {"voters", JsonFields::value_of(leader->members.voters)},
                    {"learners", JsonFields::value_of(leader->members.learners)}};
}

}  // namespace ordeal::env
