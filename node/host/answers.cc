#include "node/host/answers.h"

#include "node/host/duties/replies.h"

#include <boost/json.hpp>

namespace ordeal::host {
namespace {

namespace json = boost::json;

json::array names(const std::vector<NodeId>& nodes) {
  json::array array;
  for (const NodeId node : nodes) array.emplace_back(node_name(node));
  return array;
}

json::value name_or_null(NodeId node) {
  return node == kNoNode ? json::value(nullptr) : json::value(node_name(node));
}

json::array peers_of(const Gauges& gauges) {
  json::array array;
  for (const auto& [node, stats] : gauges.peers) {
    json::object peer{{"node", node_name(node)}, {"match", 0}, {"state", ""}, {"learner", false}};
    for (const PeerStatus& known : gauges.protocol.peers) {
      if (known.node != node) continue;
      peer["match"] = known.match.value();
      peer["state"] = known.state;
      peer["learner"] = known.learner;
    }
    peer["connected"] = stats.connected;
    array.push_back(std::move(peer));
  }
  return array;
}

}  // namespace

std::string endpoint_of(const Peers& peers, NodeId node) {
  const auto it = peers.find(node);
  return it == peers.end() ? std::string() : "http://" + to_text(it->second.api);
}

HttpFault control_fault(const Peers& peers, const Error& error, const ProtocolStatus& status) {
  if (error.code == ErrorCode::kInvalidArgument) return {ApiError::kBadRequest, error.message};
  if (error.code == ErrorCode::kUnsupported) return {ApiError::kUnsupported, error.message};
  if (error.code != ErrorCode::kUnavailable) return {ApiError::kInternal, error.message};
  if (status.role == "leader") return {ApiError::kMembershipBusy, error.message};
  return {status.leader == kNoNode ? ApiError::kNoLeader : ApiError::kNotLeader, error.message, status.leader,
          endpoint_of(peers, status.leader)};
}

std::string print_status(const NodeOptions& options, const Gauges& gauges, std::int64_t pid) {
  const ProtocolStatus& status = gauges.protocol;
  json::array plants;
  for (const std::string& plant : options.plants) plants.emplace_back(plant);
  json::object events;
  for (const auto& [name, count] : gauges.events) events[name] = count;
  json::object figures;
  for (const auto& [name, value] : status.figures) figures[name] = value;
  json::object object{{"node", node_name(options.id)},
                      {"cluster", options.cluster},
                      {"protocol", options.protocol},
                      {"serving", status.serving},
                      {"recovering", status.recovering},
                      {"role", status.role},
                      {"term", status.term.value()},
                      {"leader", name_or_null(status.leader)},
                      {"commit", status.commit.value()},
                      {"applied", status.applied.value()},
                      {"first_index", status.first_index.value()},
                      {"last_index", status.last_index.value()},
                      {"voters", names(status.voters)},
                      {"learners", names(status.learners)},
                      {"peers", peers_of(gauges)},
                      {"plants", std::move(plants)},
                      {"figures", std::move(figures)},
                      {"events", std::move(events)},
                      {"disk_full", gauges.disk_full},
                      {"incarnation", gauges.incarnation},
                      {"pid", pid}};
  if (!status.advice.empty()) object["advice"] = status.advice;
  if (status.digest) {
    object["digest"] = *status.digest;
    object["updates"] = json::array(status.updates.begin(), status.updates.end());
    object["entries_live"] = status.entries_live;
    object["entries_held"] = status.entries_held;
  }
  return json::serialize(object);
}

RequestOutcome outcome_of(const HttpAnswer& answer) {
  const auto* fault = std::get_if<HttpFault>(&answer);
  if (fault == nullptr) return RequestOutcome::kOk;
  return row_of(fault->error).definite ? RequestOutcome::kDefinite : RequestOutcome::kIndefinite;
}

HttpAnswer backup_answer(const Result<BackupPart>& part) {
  if (part.ok()) return HttpContent{encode(*part), "application/octet-stream"};
  const bool may_pass = part.error().code == ErrorCode::kUnavailable;
  return HttpFault{may_pass ? ApiError::kBehind : ApiError::kBadRequest, part.error().message};
}

}  // namespace ordeal::host
