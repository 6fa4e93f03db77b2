// Whether a run needs a control, and how long that must last to show each of the run's symptoms.

#include "checkers/shown_at.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/stall_times.h"
#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"
#include "controller/run/examiner/cold_reads.h"
#include "controller/run/examiner/round_reads.h"
#include "controller/verdict/commands/command_doubts.h"
#include "controller/verdict/commands/control.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

namespace ordeal::verdict {
namespace {

/// A control goes on for a tenth more than the run needed, and then for these.
constexpr Duration kControlSpareTime = seconds(2);
constexpr std::uint64_t kControlSpareWrites = 16;

/// When a control would show a symptom that began at `began` and showed at `shown`. If later writes came
/// right, no quota or page was full. So its cause cannot be older than Ordeal's latest restart of all nodes.
Duration time_in_control(const RoundFacts& facts, const Footprints& footprints, Duration began,
                         Duration shown) {
  const std::int64_t right = footprints.right_example();
  if (right == 0 || footprints.write(right).began <= shown) return shown;
  Duration skipped;
  for (const report::TimeBounds& restart : restart_times(facts)) {
    if (restart.latest <= began) skipped = std::max(skipped, restart.earliest - load_phase(facts.info)->from);
  }
  return shown - skipped;
}

/// When each kind of wrong write first showed. A range of the oldest writes is a kind of its own, and so is
/// one of the newest.
void add_wrong_write_times(const RoundFacts& facts, Footprints footprints, std::vector<Duration>& times) {
  const bool has_window = footprints.checked() != footprints.right();
  footprints.stop_guessing();
  const std::vector<report::TimeBounds> restarts = restart_times(facts);
  std::map<std::tuple<Footprints::Counts, bool>, Duration> first;
  for (const Footprints::WrongWrite& wrong : footprints.wrong()) {
    const auto is_cause = [&](const auto& restart) { return may_come_from(restart, wrong.from, wrong.to); };
    if (!wrong.is_violation || std::ranges::any_of(restarts, is_cause)) continue;
    const bool is_old = wrong.number <= footprints.last_of_baseline();
    const bool never_came = !wrong.last_seen && wrong.defect != Footprints::Defect::kDoubled;
    // A cleanup that runs by the clock comes at another moment of the control.
    const Duration phase = is_old && has_window ? facts.plan.expect_recovery * 2 : Duration();
    const auto [kind, is_new] = first.try_emplace({footprints.counts_of(wrong.number), is_old});
    if (is_new)
      kind->second = time_in_control(facts, footprints, footprints.write(wrong.number).began,
                                     never_came ? wrong.from : wrong.to + phase);
  }
  for (const auto& [kind, time] : first) times.push_back(time);
  if (!first.empty() && footprints.count_pending(Duration(INT64_MAX)) > 0)
    times.push_back(footprints.pending_since());
}

void add_outage_times(const RoundFacts& facts, const Decision& decision, const Footprints& footprints,
                      std::vector<Duration>& times) {
  for (const Finding& finding : decision.findings) {
    for (const Witness& witness : finding.witnesses) {
      if (!is_outage(witness.anomaly) || shown_at(witness) >= facts.history.size()) continue;
      if (facts.history.f_text(shown_at(witness)) != kWorkStalled)
        times.push_back(outage_start(facts, witness) + facts.plan.expect_recovery);
    }
  }
  // Otherwise a busy machine would be blamed for a rate limit or a full page, in every run.
  for (const Duration from : decision.stalled) times.push_back(from + facts.plan.expect_recovery);
  for (const std::size_t line : nemesis_lines(facts.history, kWorkStalled)) {
    const Duration since(detail_number(facts.history.op(line).value, "since"));
    if (!footprints.is_stated()) times.push_back(time_in_control(facts, footprints, since, since));
  }
}

/// A login may be rate limited, or may renew what would expire, so each call of `setup` is repeated.
std::vector<Duration> heal_times(const RoundFacts& facts) {
  std::vector<Duration> times;
  for (const std::size_t position : nemesis_lines(facts.history, kCommandRun)) {
    const Value call = facts.history.op(position).value;
    if (detail_text(call, "command") == "setup") times.emplace_back(detail_number(call, "began"));
  }
  if (!times.empty()) return times;
  for (const FaultRecord& fault : facts.faults) {
    if (fault.ended) times.push_back(fault.ended->latest);
  }
  std::ranges::sort(times);
  return times;
}

Plan with_control(Plan plan, ControlPlan control) {
  constexpr Duration kLoadMax = seconds(std::int64_t{24} * 3600);
  // A system that refuses or hangs may never take that many writes.
  plan.time_limit = std::min(control.length * 2 + kControlSpareTime + plan.expect_recovery, kLoadMax);
  plan.control = std::move(control);
  plan.may_play_control = false;
  plan.claims = nullptr;
  plan.random_faults.reset();
  plan.fault_events.clear();
  plan.standing_faults.clear();
  plan.rounds_repeat = 1;
  plan.stop_at_violation = plan.expect_drain = false;
  plan.expect_faults = plan.expect_served = 0;
  plan.expect_limits = {};
  plan.expect_operations = 1;
  return plan;
}

/// When each symptom of a system's commands first showed.
std::vector<Duration> command_symptom_times(const RoundFacts& facts, const Footprints& footprints,
                                            const Decision& decision) {
  std::vector<Duration> times;
  if (facts.history.find_name(kMarksSettled) && !footprints.is_stated())
    add_wrong_write_times(facts, footprints, times);
  // A crash explains an outage, and is invalid by itself.
  if (crashes(facts.history).empty()) add_outage_times(facts, decision, footprints, times);
  return times;
}

}  // namespace

std::optional<Plan> plan_control(const RoundFacts& facts, const Decision& decision) {
  const report::PhaseSpan* load = load_phase(facts.info);
  if (!system_kind(facts.plan).has_client_programs || plays_races(facts.plan) || facts.plan.control ||
      load == nullptr)
    return std::nullopt;
  std::vector<Duration> times;
  if (uses_commands(facts.plan)) {
    const Footprints footprints = follow_footprints(facts.history);
    if (doubt_exit_code(facts, footprints)) return std::nullopt;
    times = command_symptom_times(facts, footprints, decision);
  }
  ControlPlan control;
  // These can only add to a violation that is certain already.
  if (!times.empty() || decision.verdict != RunVerdict::kInvalid || decision.without_known) {
    std::ranges::copy(excess_times(facts), std::back_inserter(times));
    if (const std::optional<ColdSymptom> cold = find_cold_symptom(facts.history)) {
      control.restarts = cold->restarted;
      // Data may expire, so the fresh copy must get as old as the run was.
      times.push_back(facts.history.time(cold->line));
    }
  }
  if (control.restarts.empty() && decision.vacuous.empty() && decision.verdict != RunVerdict::kInvalid &&
      lost_only_logs(facts.faults)) {
    // Together, because peers may refill a node.
    for (std::uint32_t number = 1; number <= facts.plan.nodes; ++number) {
      if (!is_stand_in(facts.plan, NodeId(number))) control.restarts.emplace_back(number);
    }
    control.empties = true;
    times.push_back(load->from);
  }
  if (times.empty()) return std::nullopt;
  const Duration until = std::max(std::ranges::max(times), load->from);
  const auto is_early = [&](const OperationRow& row) { return facts.history.time(row.invoke) <= until; };
  control.length = (until - load->from) * 11 / 10 + kControlSpareTime;
  control.operations = std::ranges::count_if(facts.operations, is_early) * 11 / 10 + kControlSpareWrites;
  for (const Duration time : heal_times(facts)) {
    if (time <= until) control.heals.push_back(time - load->from);
  }
  control.test_cut = test_cut_short(facts);
  control.holds_load =
      (facts.plan.random_faults && facts.plan.random_faults->in_rounds) || judges_written_rounds(facts.plan);
  return with_control(facts.plan, std::move(control));
}

}  // namespace ordeal::verdict
