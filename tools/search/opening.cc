#include "tools/search/opening.h"

#include "tools/search/fault_roles.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace ordeal::search {
namespace {

/// A set keeps every write, so it shows each one that is lost or applied twice.
constexpr std::string_view kForWrites = "set";
/// A register shows stale reads.
constexpr std::string_view kForReads = "register";
constexpr bool kPatient = true;
constexpr std::uint32_t kNodesInTurnMax = 5;

Events one_fault(Duration length, FaultRequest request) {
  return {timed({}, length, std::move(request))};
}

/// A node that goes on after the failure has a hole in its file, which only a restart shows. The other nodes
/// cover for it, unless all have one.
Events fail_once_then_lose_power(const char* shape, std::uint32_t nodes) {
  Events events;
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    events = followed_by(std::move(events),
                         one_fault(milliseconds(500), {"disk", shape, node_name(NodeId(n)), {{"calls", 1}}}));
  }
  return events.empty() ? events : followed_by(std::move(events), one_fault(kBrief, {"power", "", "all"}));
}

/// Meanwhile the node may retry, buffer or give up. It writes again before its restart.
Events fail_for_seconds_then_restart(const char* shape, std::uint32_t nodes) {
  Events events;
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    const std::string node = node_name(NodeId(n));
    events = followed_by(std::move(events), one_fault(milliseconds(2500), {"disk", shape, node}));
    events = followed_by(std::move(events), {timed(milliseconds(500), kBrief, {"kill", "", node})});
  }
  return events;
}

/// Only a run that waits for a read sees any.
Events fail_a_read_of_the_restart(Duration wait) {
  FaultEvent unreadable = timed(milliseconds(50), milliseconds(400), request_of(Action::kReadError));
  unreadable.trigger = {NodeEventKind::kFileCall, std::string(kThatNode), 2, {}, wait, true,
                        {"read", "", ""}};
  return {timed({}, kBrief, {"kill", "", "one"}), unreadable};
}

/// The cut-off leader is asked, and the change has to outlast its loss.
Events change_during_isolation(Duration cut) {
  return {timed({}, cut, {"partition", "isolate-one", "leader"}),
          timed(milliseconds(300), kBrief, {"members", "remove", "follower"})};
}

/// `nodes`: how many get their turn at a failing call. Stored searches know the trials by their names.
std::vector<OpeningTrial> expert_trials(const Timing& timing, std::uint32_t nodes) {
  const Duration absence = timing.pace * 3 / 2;
  const Duration cut = std::max(absence, seconds(3));
  const auto named = [](const char* name, Events events) {
    return Trial{std::move(events), Method::kScene, name};
  };
  return {
      // The wait shows what a steady load does.
      {named("restart", {timed(seconds(5), kBrief, {"kill", "", "one"})})},
      {named("restart of all", one_fault(kBrief, {"kill", "", "all"}))},
      {named("outage", one_fault(std::max(absence, seconds(5)), {"kill", "", "one"}))},
      {named("power loss", one_fault(kBrief, {"power", "", "one"}))},
      {named("power loss of all", one_fault(kBrief, {"power", "", "all"}))},
      {named("isolation", one_fault(absence, {"partition", "isolate-one", "one"}))},
      {named("loss of the leader", one_fault(kBrief, {"kill", "", "leader"}))},
      {named("read error", fail_a_read_of_the_restart(absence))},
      {named("pause of the leader", one_fault(cut, {"pause", "", "leader"})), kForReads},
      {named("isolation of the leader", one_fault(cut, {"partition", "isolate-one", "leader"})), kForReads},
      {named("deaf leader", one_fault(cut, {"partition", "inbound", "leader"})), kForWrites, kPatient},
      {named("mute leader", one_fault(cut, {"partition", "outbound", "leader"})), kForWrites, kPatient},
      {named("removal of the leader", one_fault(kBrief, {"members", "remove", "leader"})), kForReads},
      {named("change of members in a partition", change_during_isolation(cut)), kForWrites},
      {named("one failed sync", fail_once_then_lose_power("sync-error", nodes)), kForWrites},
      {named("full disk", fail_for_seconds_then_restart("full", nodes)), kForWrites},
      {named("one failed call", fail_once_then_lose_power("error", nodes)), kForWrites},
      {named("one short write", fail_once_then_lose_power("short-write", nodes)), kForWrites},
      {named("one write without space", fail_once_then_lose_power("full", nodes)), kForWrites},
      {named("failing syncs", fail_for_seconds_then_restart("sync-error", nodes))},
      {named("failing calls", fail_for_seconds_then_restart("error", nodes))},
      {named("short writes", fail_for_seconds_then_restart("short-write", nodes))},
  };
}

void add_own_trials(const Repertoire& repertoire, const Timing& timing, std::vector<OpeningTrial>& trials) {
  std::set<std::string> names;
  const auto add = [&](const std::string& name, Duration length, const FaultRequest& request) {
    if (names.insert(name).second) trials.push_back({{one_fault(length, request), Method::kScene, name}});
  };
  for (FaultRequest request : repertoire.requests) {
    if (fault_traits(request.fault).kind == FaultKind::kUnknown) add(request.fault, timing.pace, request);
    if (request.is(FaultKind::kKill) && !request.role.empty())
      add("outage of " + request.role, timing.pace, request);
    // Retries and error paths between components are the likeliest to be wrong, and other faults mask them.
    const bool loses_replies =
        request.is(FaultShape::kRequestLoseReply) && (request.target == "all" || !request.role.empty());
    if (loses_replies) request.figures[std::string(kShareKey)] = 500;
    if (loses_replies || request.reject)
      add(fmt::format("{} from {}", label_of(request), request.role), timing.pace + seconds(1), request);
  }
}

}  // namespace

std::vector<OpeningTrial> opening(const Repertoire& repertoire, const Timing& timing, const Plan& base) {
  // Most containers of an application write no file that matters.
  const std::uint32_t nodes = base.system.node_names.empty() ? std::min(base.nodes, kNodesInTurnMax) : 0;
  std::vector<OpeningTrial> trials = expert_trials(timing, nodes);
  std::erase_if(trials, [&](const OpeningTrial& each) {
    const auto is_possible = [&](const FaultEvent& event) { return repertoire.has(event.request); };
    return each.trial.events.empty() || !std::ranges::all_of(each.trial.events, is_possible);
  });
  add_own_trials(repertoire, timing, trials);
  return trials;
}

}  // namespace ordeal::search
