// What a run proves whose controller was killed. It never said whether it had tested anything, so the part
// that is complete must show that by itself.

#include "checkers/simple/stall_times.h"
#include "controller/run/tally.h"
#include "controller/verdict/rounds.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

/// What the history shows of the reasons that the run would have given in the end.
std::vector<VacuousReason> find_disturbances(const RoundFacts& facts) {
  const HistoryTable& history = facts.history;
  std::vector<VacuousReason> reasons;
  if (const std::vector<std::size_t> kills = nemesis_lines(history, "killed"); !kills.empty())
    reasons.emplace_back(
        "killed-from-outside",
        fmt::format("a node ended at {} without a fault, and something else than the system may be the cause",
                    to_text(history.time(kills.front()))));
  Tally tally;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) == kNemesisProcess) continue;
    if (history.type(i) == OpType::kInvoke) {
      tally.invoked(history.op(i), /*final=*/false);
    } else {
      tally.completed(history.op(i), /*final=*/false);
    }
  }
  judge_operations(facts.plan, tally.counts(), reasons);
  return reasons;
}

/// Why the complete part proves nothing. Empty: it proves something.
std::vector<VacuousReason> find_gaps(const RoundFacts& facts, const Decision& decision) {
  const std::vector<report::RoundResult>& rounds = decision.rounds;
  const Plan& plan = facts.plan;
  const auto lacks = [](const std::string& what) {
    return std::vector<VacuousReason>{{"unfinished", "the run's controller was killed before " + what}};
  };
  const std::uint64_t expected = std::max<std::uint64_t>(plan.expect_operations, 1);
  if (report::count_outcomes(facts.history).ok < expected)
    return lacks(fmt::format("{} operations had succeeded", expected));
  if (std::vector<VacuousReason> reasons = find_disturbances(facts); !reasons.empty()) return reasons;
  if (rounds.empty() && !plan.random_faults && plan.fault_events.empty()) return {};
  const auto is_complete = [](const report::RoundResult& round) {
    return round.outcome == report::RoundOutcome::kPassed && round.data_checked;
  };
  if (std::ranges::none_of(rounds, is_complete)) return lacks("a round had passed");
  std::vector<FaultRecord> faults = facts.faults;
  std::erase_if(faults, [&](const FaultRecord& fault) { return fault.asked >= rounds.back().began; });
  RunSummary summary;
  summary.phases.push_back({RunPhase::kLoad, Duration(), rounds.back().began});
  const bool has_peer_traffic = plan.nodes > 1 && !plan.system.independent_nodes;
  judge_faults(plan, has_peer_traffic, faults, summary);
  return summary.vacuous;
}

}  // namespace

void judge_killed_run(const RoundFacts& facts, Decision& decision) {
  if (!decision.rounds.empty() && decision.rounds.back().outcome == report::RoundOutcome::kPassed) {
    decision.rounds.back().outcome = report::RoundOutcome::kInconclusive;
    decision.rounds.back().why = "the controller was killed";
  }
  if (decision.verdict != RunVerdict::kValid) return;
  decision.vacuous = find_gaps(facts, decision);
  decision.verdict = judge(decision.findings, decision.vacuous);
}

}  // namespace ordeal::verdict
