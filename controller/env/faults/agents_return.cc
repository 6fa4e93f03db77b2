// Agents follows a node that was away. It may have other addresses now, and its agent may know of no fault:
//   1. find it, and make sure that the agent there is its own;
//   2. tell clients and all agents the addresses, so that rules in force strike the right peer;
//   3. give its agent the faults of the network, let the node start if it waits for that, then the others.

#include "controller/env/faults/agents.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env {
namespace {

/// Nobody may be at the address, and then the next one should be tried soon.
constexpr Duration kGreetingTimeout = seconds(1);
/// For agents that answer to take addresses and faults.
constexpr Duration kCatchUpLimit = seconds(10);

}  // namespace

bool Agents::was_away(NodeId node, MonotonicTime since) const {
  const Presence& presence = presence_.at(node);
  return presence.absent || presence.returned > since;
}

std::vector<Endpoint> Agents::present_endpoints() const {
  std::vector<Endpoint> present = endpoints_;
  std::erase_if(present, [this](const Endpoint& one) { return presence_.at(one.node).absent; });
  return present;
}

void Agents::lose(NodeId node, MonotonicTime last_seen) {
  Presence& presence = presence_.at(node);
  if (presence.absent) return;
  presence.absent = true;
  presence.lost = true;
  presence.left = last_seen;
  presence.replaced = runtime_->is_replacing(node);
  if (events_.note && !presence.replaced)
    events_.note(
        fmt::format("{} and its agent are unreachable. Waiting for them to return", node_name(node)));
}

Async<std::set<NodeId>> Agents::find_lost(std::vector<NodeId> nodes, MonotonicTime since) {
  const MonotonicTime deadline = os::monotonic_now() + kCatchUpLimit;
  const auto concerns = [&](NodeId node) { return std::ranges::count(nodes, node) > 0; };
  while (runtime_ != nullptr && has_agents() && os::monotonic_now() < deadline) {
    std::vector<HttpRequest> requests;
    for (const Endpoint& present : present_endpoints()) {
      if (!concerns(present.node)) continue;
      requests.push_back(to_agent(present.node, "GET", "/node", ""));
      requests.back().timeout = kGreetingTimeout;
    }
    const std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
    if (std::ranges::all_of(answers, &HttpAnswer::answered)) break;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
  std::set<NodeId> lost;
  for (const auto& [node, presence] : presence_) {
    if (concerns(node) && (presence.lost || presence.lost_until > since)) lost.insert(node);
  }
  co_return lost;
}

Async<Nothing> Agents::watch_runtime() {
  for (;;) {
    const MonotonicTime last_look = os::monotonic_now();
    co_await alarms_.at(last_look + kProbeAgain);
    for (const NodeId node : runtime_->take_lost()) lose(node, last_look);
  }
}

/// One request at a time, so that older addresses never overtake newer ones.
Async<Nothing> Agents::look_after(NodeId node) {
  Presence& presence = presence_.at(node);
  bool given_up = false;
  for (;;) {
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
    if (presence.lost) {
      std::map<NodeId, Status> results;
      co_await settle_in_turn(node, results);
      const Status& back = results.at(node);
      if (!back.ok() && !runtime_->is_replacing(node) && !std::exchange(given_up, true))
        events_.trouble({node, "its agent was lost, and has not come back: " + back.error().message});
    } else if (!presence.absent && presence.moves_told != moves_) {
      // Ignored: it is tried again, and whoever waits for it has a deadline.
      const Status told = co_await tell_addresses(node);
      static_cast<void>(told.ok());
    }
  }
}

Async<Status> Agents::tell_agent(NodeId node, std::string method, std::string path, std::string body) {
  if (!has_agents()) co_return Status();
  std::vector<HttpRequest> requests(1, to_agent(node, std::move(method), path, std::move(body)));
  const std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
  if (answers[0].answered && answers[0].status == 200) co_return Status();
  co_return answer_error(answers[0], node);
}

Async<Status> Agents::tell_addresses(NodeId node) {
  const std::uint64_t moves = moves_;
  Status told = co_await tell_agent(node, "PUT", "/peers", peers_body(endpoints_));
  if (told.ok()) presence_.at(node).moves_told = moves;
  co_return told;
}

void Agents::follow_move(const Endpoint& found) {
  for (const Endpoint& moved : move_endpoint(endpoints_, found)) {
    ++moves_;
    if (events_.moved) events_.moved(moved);
  }
}

Async<Status> Agents::bring_back(NodeId node) {
  Presence& presence = presence_.at(node);
  MonotonicTime earliest = presence.left;  // at which it may have begun to run again
  const MonotonicTime deadline = os::monotonic_now() + runtime_->return_limit();
  Status started = co_await start_again(node, deadline, earliest);
  if (!started.ok()) co_return started;
  const Duration until_started = os::monotonic_now() - earliest;
  const Result<Endpoint> found = co_await find_again(node, deadline, earliest);
  if (!found.ok()) co_return found.error();
  follow_move(*found);
  if (const auto since = runtime_->started_unasked(node))
    earliest = std::min(earliest, std::max(*since, presence.left));
  const MonotonicTime end = os::monotonic_now() + kCatchUpLimit;
  for (;;) {
    Status done = co_await catch_up(node, end);
    if (done.ok()) break;
    if (os::monotonic_now() >= end) co_return done;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
  presence.returned = os::monotonic_now();
  if (presence.lost) presence.lost_until = presence.returned;
  const bool held = !presence.lost && runtime_->starts_paused();
  note_return(node, held ? until_started : presence.returned - earliest);
  presence.absent = false;
  presence.lost = false;
  co_return Status();
}

Async<Status> Agents::start_again(NodeId node, MonotonicTime deadline, MonotonicTime& earliest) {
  const bool lost = presence_.at(node).lost;
  const Condition first = !lost && runtime_->starts_paused() ? Condition::kPaused : Condition::kRunning;
  if (!lost) {
    // In order: Docker gives each the first free address, so that they get back the ones they had.
    starting_.insert(node);
    while (*starting_.begin() != node) co_await alarms_.at(os::monotonic_now() + kTurnAgain);
    earliest = os::monotonic_now();
  }
  for (;;) {
    const MonotonicTime asked = os::monotonic_now();
    Status started = co_await runtime_->bring(transport_, node, first);
    starting_.erase(node);
    if (started.ok() || !lost || os::monotonic_now() >= deadline) co_return started;
    earliest = asked;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

/// A runtime may tell the old address for a while, and another node may have that by now.
Async<Result<Endpoint>> Agents::find_again(NodeId node, MonotonicTime deadline, MonotonicTime& earliest) {
  // A start that took all the time still leaves the agent some.
  deadline = std::max(deadline, os::monotonic_now() + kCatchUpLimit);
  for (;;) {
    const MonotonicTime asked = os::monotonic_now();
    Result<Endpoint> found = co_await runtime_->locate(transport_, endpoint(node));
    if (found.ok() && !has_agents()) co_return found;
    if (found.ok()) {
      // The node may run seconds before its agent does. At an address that is nobody's, the others can cut it
      // off already.
      const auto is_there = [&](const Endpoint& one) { return one.host() == found->host(); };
      if (std::none_of(endpoints_.begin(), endpoints_.end(), is_there)) follow_move(*found);
      std::vector<HttpRequest> requests = to_agents({node}, "GET", "");
      requests[0].url = found->agent_url() + "/node";
      requests[0].timeout = kGreetingTimeout;
      const std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
      if (const Status own = judge_node_answer(answers[0], node); !own.ok()) found = own.error();
    } else {
      earliest = asked;
    }
    if (found.ok() || os::monotonic_now() >= deadline) co_return found;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

Async<Status> Agents::catch_up(NodeId node, MonotonicTime deadline) {
  const std::uint64_t moves = moves_;
  Status told = co_await tell_addresses(node);
  if (!told.ok()) co_return told;
  std::set<FaultId> given;
  Status guarded = co_await give_faults(node, true, given);
  if (!guarded.ok()) co_return guarded;
  for (const auto& other : presence_) {
    while (!other.second.absent && other.second.moves_told < moves) {
      if (os::monotonic_now() >= deadline)
        co_return Error{ErrorCode::kUnavailable,
                        fmt::format("{}'s agent has not accepted the new address of {}",
                                    node_name(other.first), node_name(node))};
      co_await alarms_.at(os::monotonic_now() + kTurnAgain);
    }
  }
  Status ready = co_await tell_agent(node, "POST", "/ready", "");
  if (!ready.ok()) co_return ready;
  co_return co_await give_faults(node, false, given);
}

/// Faults may come and go during each request: done only when a fresh look finds nothing to send.
Async<Status> Agents::give_faults(NodeId node, bool network_only, std::set<FaultId>& given) {
  std::set<std::string>& removals = presence_.at(node).missed_removals;
  for (;;) {
    if (!removals.empty()) {
      const std::string path = *removals.begin();
      Status removed = co_await tell_agent(node, "DELETE", path, "");
      if (!removed.ok()) co_return removed;
      removals.erase(path);
      given.clear();  // it may have been the removal of all
      continue;
    }
    const auto next = std::find_if(faults_.begin(), faults_.end(), [&](const auto& entry) {
      const Known& known = entry.second;
      return known.stage != Stage::kRemoving && !given.contains(entry.first) && !is_for_runtime(known.spec) &&
             (!network_only || traits_of(known.spec).layer == FaultLayer::kNetwork) &&
             known.bodies.contains(node);
    });
    if (next == faults_.end()) co_return Status();
    given.insert(next->first);
    Status done = co_await tell_agent(node, "PUT", fault_path(next->first), next->second.bodies.at(node));
    if (!done.ok()) co_return done;
  }
}

void Agents::note_return(NodeId node, Duration unguarded) {
  Presence& presence = presence_.at(node);
  const std::string before = std::exchange(presence.address, endpoint(node).host());
  returns_.emplace_back(Value::Map{{"node", node_name(node)},
                                   {"address", presence.address},
                                   {"address_before", before},
                                   {"planned", !presence.lost || presence.replaced},
                                   {"away_ms", (presence.returned - presence.left).ms()},
                                   {"unguarded_ms", unguarded.ms()}});
  if (std::exchange(presence.replaced, false) || !events_.note) return;
  events_.note(fmt::format("{} is back at {}{}; it ran at most {} ms without its faults", node_name(node),
                           presence.address, before == presence.address ? "" : " (was " + before + ")",
                           unguarded.ms()));
}

void Agents::add_returns(Value& measured) {
  if (returns_.empty()) return;
  if (measured.is_nil()) measured = Value::Map();
  if (Value::Map* map = measured.as_map()) map->emplace("returned", std::exchange(returns_, {}));
}

}  // namespace ordeal::env
