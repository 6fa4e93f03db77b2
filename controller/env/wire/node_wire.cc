#include "controller/env/wire/node_wire.h"

#include "os/json.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>

namespace ordeal::env {
namespace {

namespace json = boost::json;

/// What is no node's name is left out.
std::vector<NodeId> node_list(const json::value& root, std::string_view pointer) {
  std::vector<NodeId> list;
  for (const json::value& item : os::list_at(root, pointer)) {
    const NodeId node = parse_node_name(os::text_at(item, ""));
    if (node != kNoNode) list.push_back(node);
  }
  std::sort(list.begin(), list.end());
  return list;
}

void read_merged_state(const json::value& root, NodeObservation& observation) {
  observation.digest = os::count_at(root, "/digest");
  observation.entries_live = os::count_at(root, "/entries_live");
  observation.entries_held = os::count_at(root, "/entries_held");
  for (const json::value& count : os::list_at(root, "/updates"))
    observation.updates.push_back(os::count_at(count, ""));
}

void read_peers(const json::value& root, NodeStatus& status) {
  const json::array* peers = os::part_at(root, "/peers").if_array();
  if (peers == nullptr) return;
  std::vector<NodeId>& disconnected = status.observation.disconnected.emplace();
  for (const json::value& peer : *peers) {
    const NodeId node = parse_node_name(os::text_at(peer, "/node"));
    if (node == kNoNode) continue;
    const bool* connected = os::part_at(peer, "/connected").if_bool();
    if (connected != nullptr && !*connected) disconnected.push_back(node);
    if (status.observation.role == "leader" && !os::text_at(peer, "/state").empty())
      status.matched[node] = LogIndex(os::count_at(peer, "/match"));
  }
}

ErrorCode refusal_code(int status, const json::value& fault) {
  if (os::text_at(fault, "/code") == "unsupported") return ErrorCode::kUnsupported;
  if (status == 400) return ErrorCode::kInvalidArgument;
  return os::text_at(fault, "/outcome") == "definite" ? ErrorCode::kUnavailable : ErrorCode::kIndeterminate;
}

}  // namespace

Result<NodeStatus> parse_node_status(std::string_view body, NodeId asked) {
  const json::value root = os::read_json(body);
  if (!root.is_object())
    return invalid_argument(fmt::format("the status of {} is not a JSON object", node_name(asked)));
  if (parse_node_name(os::text_at(root, "/node")) != asked)
    return invalid_argument(
        fmt::format("{} reports its name as {}", node_name(asked), os::text_at(root, "/node")));
  NodeStatus status;
  NodeObservation& observation = status.observation;
  observation.node = asked;
  observation.reachable = true;
  observation.role = os::text_at(root, "/role");
  observation.term = Term(os::count_at(root, "/term"));
  observation.leader = parse_node_name(os::text_at(root, "/leader"));
  observation.commit = LogIndex(os::count_at(root, "/commit"));
  observation.applied = LogIndex(os::count_at(root, "/applied"));
  if (root.get_object().contains("digest")) read_merged_state(root, observation);
  status.members = {node_list(root, "/voters"), node_list(root, "/learners")};
  status.last_index = LogIndex(os::count_at(root, "/last_index"));
  read_peers(root, status);
  status.incarnation = os::count_at(root, "/incarnation");
  for (const auto& event : os::object_at(root, "/events"))
    status.events[std::string(event.key())] = os::count_at(event.value(), "");
  return status;
}

std::vector<NodeEvent> events_between(const NodeStatus& before, const NodeStatus& now) {
  std::vector<NodeEvent> events;
  const auto add = [&](NodeEventKind kind) {
    events.push_back({now.observation.node, kind, now.observation.role});
  };
  const bool restarted = now.incarnation != before.incarnation;
  if (restarted) add(NodeEventKind::kNodeStarted);
  if (now.observation.term > before.observation.term) add(NodeEventKind::kTermChanged);
  for (const auto& [name, count] : now.events) {
    const auto kind = find_core_event(name);
    const auto known = before.events.find(name);
    const std::uint64_t told = restarted || known == before.events.end() ? 0 : known->second;
    for (std::uint64_t i = told; kind && i < count; ++i) add(*kind);
  }
  return events;
}

std::vector<std::string> node_names(const std::vector<NodeId>& nodes) {
  std::vector<std::string> names;
  std::ranges::transform(nodes, std::back_inserter(names), node_name);
  return names;
}

std::string leadership_body(NodeId target) {
  return json::serialize(json::object{{"target", node_name(target)}});
}

std::string members_body(const Membership& members) {
  return json::serialize(json::object{{"voters", json::value_from(node_names(members.voters))},
                                      {"learners", json::value_from(node_names(members.learners))}});
}

Status judge_control_answer(const HttpAnswer& answer, NodeId node) {
  if (answer.answered && answer.status == 200) return {};
  if (!answer.answered)
    return Error{answer.sent ? ErrorCode::kIndeterminate : ErrorCode::kUnavailable,
                 fmt::format("{} does not answer: {}", node_name(node), answer.reason)};
  const json::value root = os::read_json(answer.body);
  const json::value& fault = os::part_at(root, "/error");
  if (!fault.is_object())
    return Error{ErrorCode::kIndeterminate, fmt::format("{} sent an invalid response: {} {}", node_name(node),
                                                        answer.status, answer.body.substr(0, 120))};
  return Error{refusal_code(answer.status, fault),
               fmt::format("{} refused the request: {} {}: {}", node_name(node), answer.status,
                           os::text_at(fault, "/code"), os::text_at(fault, "/message"))};
}

}  // namespace ordeal::env
