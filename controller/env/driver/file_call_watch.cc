#include "controller/env/driver/file_call_watch.h"

#include "common/remote.h"
#include "controller/env/wire/agent_wire.h"
#include "os/clocks.h"

#include <algorithm>

namespace ordeal::env {
namespace {

/// As long as the lease of a fault.
constexpr Duration kHoldMax = seconds(10);
constexpr Duration kAskAgentAgain = milliseconds(200);

HttpRequest to_listener(const Cluster& cluster, NodeId node, std::string method, const char* path,
                        std::string body = {}) {
  const Endpoint& endpoint = cluster.endpoints().at(node.value() - 1);
  return {std::move(method), endpoint.agent_url() + path, std::move(body),
          cluster.token(),   endpoint.agent_socket,       kHoldMax};
}

/// Puts a node or `clients` in place of each address. Sends to anything else cannot be waited for by name.
void name_peers(const Cluster& cluster, std::vector<FileCallCount>& counts) {
  std::map<std::string, std::string> names;
  for (const auto& [role, nodes] : cluster.roles()) {
    for (const std::string& address :
         nodes.empty() ? std::vector<std::string>() : cluster.service_addresses(role))
      names[address] = node_name(nodes.front());
  }
  for (const Endpoint& endpoint : cluster.endpoints()) {
    for (const std::string& address : endpoint.addresses()) names[address] = node_name(endpoint.node);
  }
  for (FileCallCount& count : counts) {
    FilePoint& point = count.point;
    if (!point.is_send()) continue;
    point.file = names.contains(point.file) ? names.at(point.file)
                 : point.call == kReplyCall ? "clients"
                                            : "";
  }
  std::erase_if(counts, [](const FileCallCount& count) { return count.point.file.empty(); });
}

}  // namespace

FileCallWatch::FileCallWatch(bool lists_sends, PathMask mask, const Cluster& cluster, Transport& transport,
                             std::function<void(NodeEvent)> tell)
    : lists_sends_(lists_sends),
      mask_(std::move(mask)),
      cluster_(cluster),
      transport_(transport),
      tell_(std::move(tell)),
      lease_(kHoldMax) {
  for (const Endpoint& endpoint : cluster.endpoints()) nodes_[endpoint.node];
}

void FileCallWatch::load_began(MonotonicTime now) {
  load_start_ = now;
}

void FileCallWatch::arm(const std::vector<ArmedCall>& calls) {
  std::erase_if(holds_,
                [&](const Hold& hold) { return !hold.until && std::ranges::count(calls, hold.armed) == 0; });
  for (const ArmedCall& call : calls) {
    if (std::ranges::none_of(holds_, [&](const Hold& hold) { return hold.armed.number == call.number; }))
      holds_.push_back({call});
    // The agents' own limit is for a controller that has died, so it must come later than ours.
    lease_ = std::max(lease_, call.trigger.after + kHoldMax * 2);
  }
  run_due(os::monotonic_now());
  if (std::exchange(listens_, true)) return;
  for (const auto& [id, node] : nodes_) flows_.start(listen(id));
}

void FileCallWatch::observe(const NodeObservation& observation) {
  if (const auto node = nodes_.find(observation.node); node != nodes_.end())
    node->second.role = observation.reachable ? observation.role : "";
}

bool FileCallWatch::is_armed(const Hold& hold, NodeId node) const {
  const FaultTrigger& trigger = hold.armed.trigger;
  return !hold.until && trigger.matches({node, trigger.kind, nodes_.at(node).role});
}

WantedSend FileCallWatch::send_of(const Hold& hold) const {
  const FaultTrigger& trigger = hold.armed.trigger;
  WantedSend send{hold.armed.number, {}, false, trigger.send.begins, trigger.send.unsynced,
                  trigger.point.file};
  send.any_peer = trigger.send.peer.empty() && !send.unsynced;
  if (send.any_peer) return send;
  const Remote peer = parse_remote(trigger.send.peer.empty() ? "clients" : trigger.send.peer).value();
  send.clients = peer.kind == Remote::Kind::kClients;
  if (peer.kind == Remote::Kind::kAddress) send.addresses.push_back(with_port(peer.name, peer.port));
  const auto role = cluster_.roles().find(peer.name);
  const bool is_role = role != cluster_.roles().end();
  for (const Endpoint& each : cluster_.endpoints()) {
    const bool is_named = is_role
                              ? std::ranges::count(role->second, each.node) > 0
                              : send.clients || peer.name == kToPeers || peer.name == node_name(each.node);
    if (!is_named || each.client) continue;
    for (const std::string& address : each.addresses())
      send.addresses.push_back(with_port(address, peer.port));
  }
  for (const std::string& address :
       is_role ? cluster_.service_addresses(peer.name) : std::vector<std::string>())
    send.addresses.push_back(with_port(address, peer.port));
  return send;
}

FileCallWatch::Points FileCallWatch::points_of(NodeId node) const {
  if (std::ranges::any_of(holds_, &Hold::holds_all)) return {{FilePoint()}, {}};
  std::vector<FilePoint> points;
  std::vector<WantedSend> sends;
  for (const Hold& hold : holds_) {
    if (!is_armed(hold, node)) continue;
    if (hold.armed.trigger.kind == NodeEventKind::kNetCall) {
      sends.push_back(send_of(hold));
    } else {
      points.push_back(hold.armed.trigger.point);
    }
  }
  std::ranges::sort(points);
  points.erase(std::unique(points.begin(), points.end()), points.end());
  return {std::move(points), std::move(sends)};
}

void FileCallWatch::run_due(MonotonicTime now) {
  if (!load_start_) return;
  alarms_.run_due(now);
  release_if([now](const Hold& hold) { return hold.until && now >= *hold.until; });
  for (auto& [id, node] : nodes_) {
    if (node.is_being_told) continue;
    Points points = points_of(id);
    if (points != node.told || !node.to_release.empty()) flows_.start(tell_agent(id, std::move(points)));
  }
}

Async<Nothing> FileCallWatch::tell_agent(NodeId id, Points points) {
  Node& node = nodes_.at(id);
  node.is_being_told = true;
  const std::vector<std::int64_t> released = std::exchange(node.to_release, {});
  std::vector<HttpRequest> requests;
  requests.push_back(to_listener(cluster_, id, "PUT", "/file-calls",
                                 holds_body(os::monotonic_now() - *load_start_, lease_, points.first,
                                            points.second, released, lists_sends_)));
  const std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
  if (answers[0].answered && answers[0].status == 200) {
    node.told = std::move(points);
  } else {
    // Whoever renews the agent's leases reports it as lost. A pod's agent may also come back.
    node.told.reset();
    node.to_release.insert(node.to_release.end(), released.begin(), released.end());
    co_await alarms_.at(os::monotonic_now() + kAskAgentAgain);
  }
  node.is_being_told = false;
  co_return Nothing{};
}

Async<Nothing> FileCallWatch::listen(NodeId id) {
  for (;;) {
    std::vector<HttpRequest> requests(1, to_listener(cluster_, id, "POST", "/file-calls/held"));
    const std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
    HeldCalls held = parse_held_calls(answers[0], mask_);
    for (HeldCall& call : held.calls) {
      const std::int64_t number = call.hold;
      if (!keep(id, std::move(call))) nodes_.at(id).to_release.push_back(number);
    }
    if (held.is_armed) continue;
    nodes_.at(id).told.reset();
    co_await alarms_.at(os::monotonic_now() + kAskAgentAgain);
  }
}

bool FileCallWatch::keep(NodeId node, HeldCall call) {
  const MonotonicTime now = os::monotonic_now();
  for (Hold& hold : holds_) {
    const FaultTrigger& trigger = hold.armed.trigger;
    if (!hold.holds_all()) {
      const bool matches = trigger.kind == NodeEventKind::kNetCall
                               ? call.event == hold.armed.number
                               : call.event == 0 && trigger.point.matches(call.point);
      if (!is_armed(hold, node) || !matches || ++hold.seen < trigger.count) continue;
      hold.until = now + trigger.after + kHoldMax;
      call.described.emplace("node", node_name(node));
      call.described.emplace("event", static_cast<std::int64_t>(hold.armed.number - 1));
      tell_({node, trigger.kind, nodes_.at(node).role, hold.armed.number, std::move(call.described)});
    }
    hold.calls.emplace_back(node, call.hold);
    return true;
  }
  return false;
}

void FileCallWatch::release_if(const std::function<bool(const Hold&)>& which) {
  std::erase_if(holds_, [&](const Hold& hold) {
    if (!which(hold)) return false;
    for (const auto& [node, call] : hold.calls) nodes_.at(node).to_release.push_back(call);
    return true;
  });
}

void FileCallWatch::load_ended() {
  release_if([](const Hold&) { return true; });
}

void FileCallWatch::release(std::size_t hold) {
  release_if([hold](const Hold& each) { return each.armed.number == hold; });
}

Result<std::vector<FileCallCount>> fetch_file_calls(const Cluster& cluster, const PathMask& mask) {
  std::vector<HttpRequest> requests;
  for (const Endpoint& endpoint : cluster.endpoints())
    requests.push_back(to_listener(cluster, endpoint.node, "GET", "/file-calls"));
  const std::vector<HttpAnswer> answers = fetch_now(std::move(requests));
  std::vector<FileCallCount> counts;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const NodeId node = cluster.endpoints()[i].node;
    if (!answers[i].answered || answers[i].status != 200) return answer_error(answers[i], node);
    std::ranges::move(parse_file_call_counts(answers[i], node, mask), std::back_inserter(counts));
  }
  name_peers(cluster, counts);
  std::ranges::stable_sort(counts, {}, &FileCallCount::at);
  return counts;
}

}  // namespace ordeal::env
