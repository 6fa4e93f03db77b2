#include "controller/verdict/rounds.h"

#include "checkers/simple/fault_times.h"
#include "checkers/simple/finding_builder.h"
#include "checkers/simple/platform_ends.h"
#include "checkers/simple/probe_times.h"
#include "checkers/simple/round_terms.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "common/byte_text.h"
#include "controller/plan/round_choice.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/examiner/backlog.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/run/examiner/served_share.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/events.h"
#include "controller/verdict/release/change_causes.h"
#include "controller/verdict/release/steady_users.h"

#include <fmt/format.h>

#include <cmath>

namespace ordeal::verdict {
namespace {

const char* unverified_words(const FaultRecord& fault) {
  if (fault.has_upgraded) return "restarted its nodes, but was not verified: ";
  return fault.members.empty() ? "did not take effect: " : "has an unknown outcome: ";
}

using report::RoundOutcome;
using report::RoundResult;

/// The examiner's limit begins with its first request, which may come this long after the heal.
constexpr Duration kRecoverySlack = seconds(1);

class RoundTable {
 public:
  explicit RoundTable(const RoundFacts& facts)
      : facts_(facts), history_(facts.history), end_(report::last_time(history_)), users_(facts) {}

  std::vector<RoundResult> judge(const Decision& decision) && {
    for (const FaultRecord& fault : facts_.faults) add_fault(fault);
    for (RoundResult& round : rounds_) round.name = round_name(facts_, round);
    for (const report::TimeBounds& restart : restart_times(facts_)) {
      if (RoundResult* round = round_at(restart.earliest)) round->ended = restart.earliest;
    }
    for (const std::size_t line : nemesis_lines(history_, kLongOutage)) {
      if (RoundResult* round = round_at(history_.time(line))) {
        round->name.insert(0, kLongRound);
        round->fault.insert(0, kLongRound);
      }
    }
    for (const auto& [time, why] : decision.doubts) {
      if (RoundResult* round = round_at(time)) lower(*round, RoundOutcome::kInconclusive, why);
    }
    are_errors_usual_ = std::ranges::any_of(decision.findings, [](const Finding& finding) {
      return finding.checker == kQuietTimeChecker && finding.verdict == Verdict::kValid;
    });
    measure_shares();
    measure_recoveries();
    wait_for_commands();
    doubt_recoveries();
    count_exits();
    for (const UnexplainedExit& exit : unexplained_exits(facts_)) {
      // An older run that was stored as valid keeps its rounds.
      if (RoundResult* round = round_at(exit.time);
          round != nullptr && decision.verdict != RunVerdict::kValid)
        lower(*round, RoundOutcome::kInconclusive, exit.why);
    }
    for (const Duration time : decision.stalled) {
      if (RoundResult* round = round_at(time))
        lower(*round, RoundOutcome::kInconclusive, "Ordeal itself was stalled");
    }
    // The examiner's last checks belong to the last round.
    if (!rounds_.empty() && !decision.vacuous.empty())
      lower(rounds_.back(), RoundOutcome::kInconclusive, "the run is vacuous");
    // Nobody knows whether a checker program looks at data. Marks are counted before any later restart.
    bool data_checked =
        (counts_marks(facts_.plan) || (decision.vacuous.empty() && restart_times(facts_).empty())) &&
        (!has_own_workload(facts_.plan) || !facts_.plan.system.level.empty()) &&
        facts_.plan.system.level != kTestChecker;
    Duration examples_from = end_;
    for (const Finding& finding : decision.findings) {
      data_checked = data_checked && finding.verdict != Verdict::kUnknown;
      // The live checker repeats another one.
      if (finding.verdict != Verdict::kInvalid || finding.checker == "live") continue;
      for (const TimedAnomaly& anomaly : time_anomalies(facts_, finding)) {
        data_checked = data_checked && (anomaly.exact || !anomaly.of_data);
        if (anomaly.of_data && !anomaly.exact) examples_from = std::min(examples_from, anomaly.to);
        assign(anomaly);
      }
    }
    for (const TimedAnomaly& each : time_differences(facts_, /*are_stated=*/false)) assign(each);
    if (history_.find_name(kMarksSettled)) {
      for (const TimedAnomaly& each : time_wrong_writes(history_, /*are_violations=*/false)) assign(each);
    }
    const Duration checked_until = counts_marks(facts_.plan) ? marks_checked_until(history_, decision) : end_;
    for (RoundResult& round : rounds_) {
      round.data_checked =
          data_checked && round.recovered_in && round.healed + *round.recovered_in <= checked_until;
      if (round.began > examples_from)
        lower(round, RoundOutcome::kInconclusive,
              "the checker names only the first anomalies, which came earlier");
    }
    return std::move(rounds_);
  }

  std::vector<RoundResult> judge_races(const Decision& decision) && {
    rounds_ = race_rounds(history_);
    for (const RoundResult& round : rounds_) harmful_until_.push_back(round.healed);
    count_exits();
    for (const Finding& finding : decision.findings) {
      if (finding.verdict != Verdict::kInvalid) continue;
      for (const TimedAnomaly& each : time_anomalies(facts_, finding)) assign(each);
    }
    for (const TimedAnomaly& each : time_races(history_, /*are_violations=*/false)) assign(each);
    return std::move(rounds_);
  }

 private:
  static void lower(RoundResult& round, RoundOutcome outcome, std::string why) {
    if (outcome <= round.outcome) return;
    round.outcome = outcome;
    round.why = std::move(why);
  }

  /// Null: before the first fault, or after the examiner's restart.
  RoundResult* round_at(Duration time) {
    const auto later = std::ranges::upper_bound(rounds_, time, {}, &RoundResult::began);
    return later == rounds_.begin() || time > std::prev(later)->ended ? nullptr : &*std::prev(later);
  }

  [[nodiscard]] bool begins_round(const FaultRecord& fault) const {
    if (rounds_.empty()) return true;
    const auto written = [&](Duration time) {
      return std::ranges::upper_bound(facts_.info.rounds, time, {}, &RoundSpan::began);
    };
    return !fault.came_back &&
           (facts_.info.rounds.empty() ? fault.asked >= rounds_.back().healed
                                       : written(fault.asked) != written(rounds_.back().began));
  }

  void add_fault(const FaultRecord& fault) {
    constexpr std::size_t kFaultTextMax = 120;
    const bool is_first = begins_round(fault);
    if (is_first) {
      if (!rounds_.empty()) rounds_.back().ended = fault.asked;
      rounds_.emplace_back().began = fault.asked;
    }
    RoundResult& round = rounds_.back();
    round.number = static_cast<std::uint32_t>(rounds_.size());
    round.ended = end_;
    round.healed = std::max(round.healed, fault.to(end_));
    if (!round.fault.ends_with("...")) {
      round.fault += is_first ? "" : ", ";
      round.fault += round.fault.size() > kFaultTextMax ? "..." : fault_words(facts_, fault);
    }
    const auto [requests, served] = served_during(facts_, fault);
    round.requests += requests;
    round.served += served;
    round.forced_stop = round.forced_stop || was_forced_to_stop(fault);
    const report::PhaseSpan* load = load_phase(facts_.info);
    const std::optional<std::string> idle = fault.began
                                                ? why_without_effect(fault, load != nullptr ? load->to : end_)
                                                : unverified_words(fault) + printable(fault.apply_error);
    if (idle && is_first) lower(round, RoundOutcome::kInconclusive, "the fault " + *idle);
    if (idle) return;
    round.outcome = RoundOutcome::kPassed;
    round.why = uncounted_losses(facts_, fault);
  }

  /// Each fault of a round weighs as much as it lasted.
  void measure_shares() {
    std::map<RoundResult*, std::pair<double, double>> seconds;  // served, and all
    for (const FaultRecord& fault : facts_.faults) {
      const std::optional<double> share = users_.share_served(fault);
      if (!share || round_at(fault.asked) == nullptr) continue;
      const double length = std::max(fault.proven_to(end_) - fault.proven_from(), nanoseconds(1)).seconds();
      auto& [served, all] = seconds[round_at(fault.asked)];
      served += *share * length;
      all += length;
    }
    for (const auto& [round, time] : seconds)
      round->served_share = std::round(1000 * time.first / time.second) / 1000;
  }

  /// After a failed call of `setup` or `read`, the recovery lasts until that command's first success.
  void wait_for_commands() {
    std::map<std::pair<RoundResult*, std::string>, std::optional<Duration>> back;
    for (std::size_t i = 0; i < history_.size() && uses_commands(facts_.plan); ++i) {
      RoundResult* round = round_at(history_.time(i));
      if (round == nullptr || (history_.f_text(i) != kCommandRun && history_.f_text(i) != kMarkCount))
        continue;
      const Op line = history_.op(i);
      if (line.value.find("awaits_others") != nullptr) continue;
      const std::string command = line.f == kMarkCount ? "read" : detail_text(line.value, "command");
      const auto [entry, is_first] = back.try_emplace({round, command});
      if (line.value.find("overdue") != nullptr) entry->second.reset();
      if (line.error.empty() && !entry->second)
        entry->second = is_first ? round->healed : Duration(detail_number(line.value, "began"));
    }
    for (const auto& [which, time] : back) {
      std::optional<Duration>& recovery = which.first->recovered_in;
      if (recovery)
        recovery = time ? std::optional(std::max(*recovery, *time - which.first->healed)) : std::nullopt;
    }
  }

  /// A recovery ends with the first answer after the heal, or with the last wait of the examiner.
  void measure_recoveries() {
    for (RoundResult& round : rounds_) {
      for (std::size_t i = report::first_event_from(history_, round.healed);
           i < history_.size() && history_.time(i) <= round.ended && !round.recovered_in; ++i) {
        if (history_.process(i) != kNemesisProcess && is_served(history_, static_cast<std::uint32_t>(i)))
          round.recovered_in = history_.time(i) - round.healed;
      }
    }
    const auto waited = [&](std::size_t line, std::optional<Duration> until) {
      RoundResult* round = round_at(history_.time(line) - nanoseconds(1));
      if (round == nullptr || !round->recovered_in || history_.time(line) < round->healed) return;
      round->recovered_in =
          until ? std::optional(std::max(*round->recovered_in, *until - round->healed)) : std::nullopt;
    };
    for (const RecoveryProbe& probe : recovery_probes(history_)) {
      // A probe that is answered at once shows only that the load had not asked. A timeout in so short a
      // time is that of an older request.
      constexpr Duration kAtOnce = milliseconds(500);
      const Duration ended = probe.row.completed() ? history_.time(probe.row.complete) : end_;
      const bool was_refused = !probe.told.empty() && probe.told != "timeout";
      if (!was_refused && ended < history_.time(probe.row.invoke) + kAtOnce) continue;
      const OpType outcome = outcome_of(history_, probe.row);
      // A short wait long after the recovery has nothing to do with the fault.
      const Duration began = history_.time(probe.row.invoke);
      const RoundResult* round = round_at(began);
      if (round != nullptr && round->recovered_in &&
          began > round->healed + *round->recovered_in + seconds(2) &&
          ended < began + facts_.plan.expect_recovery)
        continue;
      // The examiner gives a probe up if the workload has no such operation for the moment.
      if (outcome == OpType::kInfo && round != nullptr &&
          ended < std::min(round->ended, began + facts_.plan.expect_recovery))
        continue;
      waited(probe.row.invoke, outcome == OpType::kOk ? std::optional(ended) : std::nullopt);
    }
    for (const std::size_t line : nemesis_lines(history_, kHealthProbe)) {
      if (history_.type(line) == OpType::kOk)
        waited(line, Duration(detail_number(history_.op(line).value, "well_since")));
      if (history_.type(line) == OpType::kFail) waited(line, std::nullopt);
    }
    for (const std::size_t line : nemesis_lines(history_, kShareProbe)) {
      if (!are_errors_usual_) waited(line, std::nullopt);
    }
    for (const std::size_t line : nemesis_lines(history_, kWorkStalled)) waited(line, std::nullopt);
    for (const std::size_t line : nemesis_lines(history_, kTestRun)) {
      if (history_.op(line).value.find("overdue") != nullptr) waited(line, std::nullopt);
    }
    // A write that only waits behind a backlog is out of the fault's reach.
    for (const RoundResult& round : rounds_)
      harmful_until_.push_back(round.recovered_in ? round.healed + *round.recovered_in : round.ended);
    for (const std::size_t line : nemesis_lines(history_, kCaughtUp)) waited(line, history_.time(line));
    for (RoundResult& round : rounds_) {
      if (round.recovered_in && !are_errors_usual_)
        round.recovered_in = std::max(*round.recovered_in, users_.back_at(round) - round.healed);
    }
  }

  void doubt_recoveries() {
    const StallTimes stalls(history_);
    std::map<const RoundResult*, Duration> extra;
    for (const std::size_t line : nemesis_lines(history_, kLongOutage))
      extra[round_at(history_.time(line))] = Duration(detail_number(history_.op(line).value, "extra_ns"));
    std::set<const RoundResult*> with_backlog;
    for (const std::size_t line : nemesis_lines(history_, kCaughtUp))
      with_backlog.insert(round_at(history_.time(line) - nanoseconds(1)));
    for (RoundResult& round : rounds_) {
      if (history_.find_name(kNoBaseline))
        lower(round, RoundOutcome::kInconclusive, "the system hardly worked before the first fault");
      const SystemPlan& system = facts_.plan.system;
      const Duration limit = facts_.plan.expect_recovery + extra[&round] +
                             (system.declares_start_timeout ? system.start_timeout : Duration());
      const bool is_in_time = round.recovered_in && *round.recovered_in <= limit;
      if (!is_in_time && stalls.disturb(round.began, round.ended))
        lower(round, RoundOutcome::kInconclusive, "Ordeal itself was stalled");
      if (system_kind(facts_.plan).has_client_programs && !are_errors_usual_ &&
          users_.back_at(round) > round.healed + limit + kRecoverySlack)
        lower(round, RoundOutcome::kInconclusive, "some requests were still refused after the limit");
      // Only a backlog that keeps shrinking may outlast the limit.
      if (round.recovered_in > limit + kRecoverySlack && !with_backlog.contains(&round))
        lower(round, RoundOutcome::kInconclusive, "the full recovery was seen only after the limit");
      if (!round.recovered_in)
        lower(round, RoundOutcome::kInconclusive, "no full recovery was seen before the round ended");
    }
  }

  void count_exits() {
    using Fate = std::pair<std::string_view, std::string>;
    for (const Fate& fate :
         {Fate("crash", "crashed"), Fate(kNodeRestarted, "restarted"), Fate(kNodeEnded, "restarted"),
          Fate(kNodeExited, "excused"), Fate(kNodeStopped, "excused")}) {
      for (const std::size_t line : nemesis_lines(history_, fate.first)) {
        RoundResult* round = round_at(history_.time(line));
        if (round == nullptr) continue;
        const Value value = history_.op(line).value;
        const std::string node = detail_text(value, "node");
        auto exit = std::ranges::find_if(
            round->exits, [&](const auto& each) { return each.node == node && each.fate == fate.second; });
        if (exit == round->exits.end()) exit = round->exits.insert(exit, {node, fate.second, 0});
        exit->count += std::max<std::int64_t>(detail_number(value, "times"), 1);
      }
    }
  }

  /// To each round whose fault, or whose recovery from it, falls into the anomaly's time. If none does, to
  /// the one in which it showed.
  void assign(const TimedAnomaly& anomaly) {
    const auto last = std::ranges::upper_bound(rounds_, anomaly.to, {}, &RoundResult::began);
    if (last == rounds_.begin()) return;
    const auto first = std::find_if(rounds_.begin(), last - 1, [&](const RoundResult& round) {
      return anomaly.from < harmful_until_[round.number - 1];
    });
    const report::RoundAnomaly entry{anomaly.code,      0, anomaly.exact, anomaly.of_data, first->number,
                                     (last - 1)->number};
    for (RoundResult& round : std::span(first, last)) {
      auto same = std::ranges::find_if(round.anomalies, [&](const report::RoundAnomaly& each) {
        return each.code == entry.code && each.first_round == entry.first_round &&
               each.last_round == entry.last_round;
      });
      if (same == round.anomalies.end()) same = round.anomalies.insert(same, entry);
      ++same->count;
      if (anomaly.code == kDiffers) continue;
      if (first + 1 != last) {
        lower(round, RoundOutcome::kInconclusive,
              fmt::format("an anomaly ({}) may come from any of the rounds {} to {}", entry.code,
                          entry.first_round, entry.last_round));
        continue;
      }
      if (!anomaly.why.empty()) lower(round, RoundOutcome::kFailed, anomaly.why);
      lower(round, RoundOutcome::kFailed,
            fmt::format("{} ({})",
                        is_outage(entry.code) ? "the system did not recover within expect.recovery"
                        : entry.of_data       ? "the data or an answer was wrong"
                                              : "a check failed",
                        entry.code));
      round.never_recovered = round.never_recovered || (is_outage(entry.code) && !round.recovered_in);
    }
  }

  const RoundFacts& facts_;
  const HistoryTable& history_;
  const Duration end_;
  const SteadyUsers users_;
  bool are_errors_usual_ = false;  ///< the control has those that went on after the limit
  std::vector<RoundResult> rounds_;
  std::vector<Duration> harmful_until_;  ///< of each round
};

}  // namespace

std::string fault_words(const RoundFacts& facts, const FaultRecord& fault) {
  return printable(fault.kind + " " + describe_targets(fault, facts.plan.nodes));
}

std::vector<RoundResult> measure_rounds_so_far(const RoundFacts& facts) {
  Decision so_far;
  if (counts_marks(facts.plan) && !time_wrong_writes(facts.history).empty())
    so_far.findings.push_back({kFootprintsChecker, Verdict::kInvalid, "", {}, {}});
  if (plays_races(facts.plan) && !time_races(facts.history, /*are_violations=*/true).empty())
    so_far.findings.push_back({kRaces, Verdict::kInvalid, "", {}, {}});
  return judge_rounds(facts, so_far);
}

void require_passed_round(const RoundFacts& facts, Decision& decision) {
  const report::PhaseSpan* load = load_phase(facts.info);
  // The built-in nodes also play plans from which they are not meant to recover.
  if (load == nullptr || !system_kind(facts.plan).has_client_programs || plays_races(facts.plan) ||
      std::ranges::count(decision.rounds, RoundOutcome::kPassed, &RoundResult::outcome) > 0)
    return;
  const auto effective = std::ranges::find_if(facts.faults, [&](const FaultRecord& fault) {
    return fault.began && !why_without_effect(fault, load->to);
  });
  if (effective == facts.faults.end()) return;
  const RoundResult& round =
      *std::prev(std::ranges::upper_bound(decision.rounds, effective->asked, {}, &RoundResult::began));
  decision.vacuous.emplace_back("no-round-passed", fmt::format("no round has passed. In round {} ({}), {}",
                                                               round.number, round.fault, round.why));
  decision.verdict = RunVerdict::kVacuous;
}

std::vector<RoundResult> judge_rounds(const RoundFacts& facts, const Decision& decision) {
  return plays_races(facts.plan) ? RoundTable(facts).judge_races(decision)
                                 : RoundTable(facts).judge(decision);
}

}  // namespace ordeal::verdict
