// Which share of the requests must be served: after a fault as in the baseline, and during one as the plan
// expects.

#include "checkers/simple/judging.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/plan/system_kind.h"
#include "controller/run/examiner/served_share.h"
#include "controller/timeline/events.h"
#include "controller/timeline/members.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

void accuse_at(std::size_t line, std::string_view code, const std::string& why, FindingBuilder& builder) {
  accuse(builder, code, {{line, std::nullopt, fmt::format("see event {} of the history", line)}}, why);
}

void judge_share_probe(const RoundFacts& facts, std::size_t line, FindingBuilder& builder,
                       Decision& decision) {
  const Op probe = facts.history.op(line);
  const auto [before, after] = counts_of_share_probe(probe.value);
  // A control decides that, in quiet_time.cc.
  if (after.served > 0 && !refuses_more(before, after) && system_kind(facts.plan).has_client_programs) return;
  const std::string what =
      fmt::format("{} served only {} of {} {} requests, but {} of {} before the first fault ({})",
                  detail_text(probe.value, "node"), after.served, after.all(), detail_text(probe.value, "f"),
                  before.served, before.all(), terminal_text(probe.error));
  if (after.served > 0 && !refuses_more(before, after) && refuses_many(after)) {
    decision.vacuous.emplace_back(
        "share-unproven",
        what + ". That is too little evidence for a violation. Raise the rate or expect.recovery");
    return;
  }
  if (after.served == 0 || !refuses_more(before, after))
    return decision.unchecked.push_back(
        {"served-share", "whether the system recovered fully. " + what + ". That is too little evidence"});
  accuse_at(line, "share-not-recovered",
            fmt::format(
                "{}. It still refused at {:.1f}s, more than {} after the heal. The limit is expect.recovery",
                what, probe.time.seconds(), print_duration(facts.plan.expect_recovery)),
            builder);
}

std::vector<std::vector<NodeId>> members_during(const RoundFacts& facts, const FaultRecord& fault) {
  return report::possible_members(facts.faults, facts.plan.nodes, fault.from(),
                                  fault.to(report::last_time(facts.history)));
}

bool has_half(const std::set<NodeId>& nodes, const std::vector<NodeId>& members) {
  return std::ranges::count_if(members, [&](NodeId node) { return nodes.contains(node); }) * 2 >=
         std::ssize(members);
}

/// The nodes that need not serve while this fault, or one that overlaps it, is active.
std::set<NodeId> nodes_hit(const RoundFacts& facts, const FaultRecord& fault) {
  const Duration end = report::last_time(facts.history);
  std::set<NodeId> hit;
  std::map<NodeId, std::set<NodeId>> lost_peers;
  for (const FaultRecord& other : facts.faults) {
    if (other.from() > fault.to(end) || other.to(end) < fault.from()) continue;
    const std::vector<Cut>& links = other.cuts.empty() ? other.links : other.cuts;
    if (links.empty()) hit.insert(other.nodes.begin(), other.nodes.end());
    for (const Cut& link : links) {
      lost_peers[link.from].insert(link.to);
      lost_peers[link.to].insert(link.from);
    }
  }
  for (const std::vector<NodeId>& members : members_during(facts, fault)) {
    for (const auto& [node, lost] : lost_peers) {
      if (has_half(lost, members)) hit.insert(node);
    }
  }
  return hit;
}

bool is_tolerable(const RoundFacts& facts, const FaultRecord& fault, const std::set<NodeId>& hit) {
  if (facts.info.components.empty())
    return std::ranges::none_of(members_during(facts, fault),
                                [&](const auto& members) { return has_half(hit, members); });
  return std::ranges::none_of(facts.info.components, [&](const report::ComponentInfo& component) {
    return std::ranges::all_of(component.nodes, [&](NodeId node) { return hit.contains(node); });
  });
}

/// The nodes that refused every request before the first fault, without naming a leader.
std::set<NodeId> cold_standbys(const RoundFacts& facts) {
  std::set<NodeId> asked;
  std::set<NodeId> answering;
  for (const OperationRow& row : facts.operations) {
    if (facts.history.time(row.invoke) > facts.faults.front().asked) break;
    if (!row.completed()) continue;
    const Op end = facts.history.op(row.complete);
    (is_answer(end) || is_redirect(end) ? answering : asked).insert(facts.history.node(row.invoke));
  }
  std::erase_if(asked, [&](NodeId node) { return answering.contains(node); });
  return asked;
}

/// False: the fault cannot show it.
bool judge_served(const RoundFacts& facts, const FaultRecord& fault, FindingBuilder& builder) {
  const std::set<NodeId> hit = nodes_hit(facts, fault);
  std::set<NodeId> ignored = cold_standbys(facts);
  ignored.insert(hit.begin(), hit.end());
  const auto [requests, served] = served_during(facts, fault, ignored);
  if (requests == 0 || !fault.clients.empty() || !is_tolerable(facts, fault, hit)) return false;
  if (served * 1000 >= requests * facts.plan.expect_served) return true;
  accuse_at(report::first_event_from(facts.history, fault.probed), "too-few-served",
            fmt::format("during the fault {} {}, the other nodes served {} of {} requests. The plan expects "
                        "{:g}% (expect.served)",
                        fault.kind, describe_targets(fault, facts.plan.nodes), served, requests,
                        facts.plan.expect_served / 10.0),
            builder);
  return true;
}

}  // namespace

std::pair<std::uint64_t, std::uint64_t> served_during(const RoundFacts& facts, const FaultRecord& fault,
                                                      const std::set<NodeId>& ignored) {
  if (!fault.began) return {};
  const HistoryTable& history = facts.history;
  const Duration from = fault.proven_from();
  const Duration to = fault.proven_to(report::last_time(history));
  // A request that began just before the heal has had no chance to end.
  const Duration had_time = to - std::min(seconds(1), (to - from) / 2);
  std::uint64_t requests = 0;
  std::uint64_t served = 0;
  std::uint64_t redirected = 0;
  std::set<NodeId> spared = ignored;
  for (const std::vector<NodeId>& members : members_during(facts, fault)) {
    for (NodeId node(1); node.value() <= facts.plan.nodes; ++node) {
      if (std::ranges::count(members, node) == 0) spared.insert(node);
    }
  }
  // Clients that hang from the first moment send nothing later.
  auto row = std::ranges::lower_bound(facts.operations, report::first_event_from(history, fault.from()), {},
                                      &OperationRow::invoke);
  for (; row != facts.operations.end() && history.time(row->invoke) <= to; ++row) {
    if (is_marked_examiner(history, row->invoke) || spared.contains(history.node(row->invoke))) continue;
    const bool has_ended = row->completed() && history.time(row->complete) <= to;
    if (has_ended ? history.time(row->complete) < from : history.time(row->invoke) > had_time) continue;
    const bool is_answered = has_ended && is_served(history, row->complete);
    served += is_answered ? 1 : 0;
    ++(has_ended && !is_answered && is_redirect(history.op(row->complete)) ? redirected : requests);
  }
  // A redirect is a standby's normal answer, as long as somebody serves.
  return {requests + (served == 0 ? redirected : 0), served};
}

void judge_shares(const RoundFacts& facts, Decision& decision) {
  FindingBuilder builder(kSharesChecker);
  for (const std::size_t line : nemesis_lines(facts.history, kShareProbe))
    judge_share_probe(facts, line, builder, decision);
  const bool is_expected = facts.plan.expect_served > 0;
  std::size_t judged = 0;
  for (const FaultRecord& fault : facts.faults)
    judged += is_expected && judge_served(facts, fault, builder) ? 1 : 0;
  if (is_expected && judged == 0)
    builder.give_up(
        "expect.served was not checked, because no fault left a majority of the nodes, or a replica of each "
        "component, untouched and asked. Add replicas, or remove it");
  Finding finding =
      std::move(builder).finish(fmt::format("at least {:g}% of the requests were served during {}",
                                            facts.plan.expect_served / 10.0, plural(judged, "fault")));
  if (is_expected || finding.verdict != Verdict::kValid) decision.findings.push_back(std::move(finding));
}

}  // namespace ordeal::verdict
