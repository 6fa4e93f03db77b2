// When each anomaly happened: when the wrong answer was given, or between the last sign of a write and the
// first sign of its loss. A checker keeps only a few witnesses, so sets, outages and crashes are counted
// again here.

#include "checkers/anomaly_table.h"
#include "checkers/final_reads.h"
#include "checkers/shown_at.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/finding_builder.h"
#include "checkers/simple/probe_times.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/examiner/cold_reads.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/run/examiner/served_share.h"
#include "controller/timeline/events.h"
#include "controller/verdict/assertions.h"
#include "controller/verdict/limits/limits.h"
#include "controller/verdict/rounds.h"

namespace ordeal::verdict {
namespace {

struct SetElement {
  Duration added;
  std::optional<Duration> acknowledged = {};
  std::optional<Duration> first_seen = {};
  std::optional<Duration> last_seen = {};
  std::optional<Duration> missed = {};  ///< by the first read after that
  std::optional<Duration> doubled = {};
};

/// In the order of their additions.
std::vector<SetElement> follow_elements(const RoundFacts& facts) {
  const HistoryTable& history = facts.history;
  std::vector<SetElement> elements;
  std::map<Value, std::map<Value, std::size_t>> sets;
  for (const OperationRow& row : facts.operations) {
    const bool is_ok = outcome_of(history, row) == OpType::kOk;
    const Op invoke = history.op(row.invoke);
    if (invoke.f == "add") {
      sets[invoke.key][invoke.value] = elements.size();
      elements.push_back({invoke.time, is_ok ? std::optional(history.time(row.complete)) : std::nullopt});
    }
    if (invoke.f != "read" || !is_ok) continue;
    const Op answer = history.op(row.complete);
    std::multiset<Value> read;
    if (const Value::List* list = answer.value.as_list()) read.insert(list->begin(), list->end());
    for (const auto& [value, index] : sets[invoke.key]) {
      SetElement& element = elements[index];
      if (read.count(value) > 1 && !element.doubled) element.doubled = answer.time;
      if (read.contains(value)) {
        element.first_seen = element.first_seen.value_or(answer.time);
        element.last_seen = invoke.time;
        element.missed.reset();
      } else if (!element.missed && std::min(element.first_seen.value_or(answer.time),
                                             element.acknowledged.value_or(answer.time)) < invoke.time) {
        element.missed = answer.time;
      }
    }
  }
  return elements;
}

void time_elements(const RoundFacts& facts, const std::string& code, std::vector<TimedAnomaly>& all) {
  const std::vector<SetElement> elements = follow_elements(facts);
  Duration overtaken = report::last_time(facts.history);
  for (auto element = elements.rbegin(); element != elements.rend(); ++element) {
    if (code == "duplicated" && element->doubled) all.push_back({code, element->added, *element->doubled});
    if (code == "lost" && element->missed) {
      // One that was never read may have waited in a queue, until a later one came through.
      const Duration due = std::min(overtaken, element->added + facts.plan.expect_recovery);
      all.push_back({code, element->last_seen.value_or(element->added),
                     element->last_seen ? *element->missed : std::max(*element->missed, due)});
    }
    overtaken = std::min(overtaken, element->first_seen.value_or(overtaken));
  }
}

/// When the latest operation before `position` began that succeeded and that `fits`. Zero: there is none.
template <class Fits>
Duration last_success(const RoundFacts& facts, std::size_t position, Fits fits) {
  for (auto row = facts.operations.rbegin(); row != facts.operations.rend(); ++row) {
    if (outcome_of(facts.history, *row) == OpType::kOk && row->complete < position &&
        fits(facts.history.op(row->invoke)))
      return facts.history.time(row->invoke);
  }
  return {};
}

void time_outages(const RoundFacts& facts, std::vector<TimedAnomaly>& all) {
  const HistoryTable& history = facts.history;
  for (const NodeEnd& crash : crashes(history)) {
    all.push_back({"crashed", history.time(crash.position), history.time(crash.position), false});
    const auto name = facts.info.crashes.find(std::to_string(crash.position));
    all.back().places = {name == facts.info.crashes.end() ? crash.words : name->second.place()};
  }
  for (const RecoveryProbe& probe : recovery_probes(history)) {
    const Duration began = history.time(probe.row.invoke);
    const Duration limit = began + facts.plan.expect_recovery;
    if (!probe.row.completed() || history.time(probe.row.complete) <= limit ||
        is_excused_outage(facts, began, probe.row.invoke))
      continue;
    const Value goal = history.op(probe.row.invoke).value;
    const Value* key = goal.find("key");
    const Duration from = last_success(facts, probe.row.invoke, [&](const Op& op) {
      return (probe.kind.empty() || kind_of(op) == probe.kind) &&
             (probe.node.empty() || node_name(op.node) == probe.node) &&
             (key == nullptr || std::ranges::count(keys_touched(op.key, op.value), *key) > 0);
    });
    all.push_back({!probe.node.empty()  ? "node-not-recovered"
                   : probe.kind.empty() ? "recovery-too-long"
                                        : "kind-not-recovered",
                   from, began, false});
  }
}

TimedAnomaly time_witness(const RoundFacts& facts, const Witness& witness) {
  const HistoryTable& history = facts.history;
  if (shown_at(witness) >= history.size())
    return {witness.anomaly, Duration(), report::last_time(history), true, false};
  TimedAnomaly anomaly{witness.anomaly, history.time(shown_at(witness)), history.time(shown_at(witness)),
                       false, false};
  std::size_t last = 0;
  for (const WitnessStep& step : witness.stuck) {
    if (step.bystander) continue;
    last = std::max(last, step.invoke);
    anomaly.from = std::min(anomaly.from, history.time(step.invoke));
    const auto row = std::ranges::lower_bound(facts.operations, step.invoke, {}, &OperationRow::invoke);
    if (row == facts.operations.end() || row->invoke != step.invoke || !row->completed() ||
        !is_served(history, row->complete) || is_outage(witness.anomaly))
      continue;
    anomaly.of_data = true;
    anomaly.to = std::max(anomaly.to, history.time(row->complete));
  }
  if (witness.anomaly == "lost" && witness.stuck.size() == 1) {
    anomaly.to = report::last_time(history);  // It names only the write.
  } else if (anomaly.of_data && !witness.key.is_nil() && witness.stuck.size() == 1) {
    anomaly.from = last_success(facts, last, [&](const Op& op) { return op.key == witness.key; });
  }
  // Without rounds, the examiner looks at these only in the end.
  const bool in_rounds = facts.plan.random_faults && facts.plan.random_faults->in_rounds;
  if (const auto since = report::integer_member(history.op(shown_at(witness)).value, "since");
      since && !in_rounds && witness.anomaly == "work-not-recovered")
    anomaly.from = Duration(*since);
  if (!in_rounds && (witness.anomaly == "unhealthy" || witness.anomaly == "share-not-recovered"))
    anomaly.from = Duration();
  return anomaly;
}

/// What shows only after the examiner's restart of a node was done by the faults that failed its writes.
void date_back_to_disk_faults(const RoundFacts& facts, std::vector<TimedAnomaly>& all) {
  std::optional<Duration> restarted;
  std::optional<report::TimeBounds> cause;
  for (const std::size_t line : nemesis_lines(facts.history, "start-shutdown")) {
    if (detail_text(facts.history.op(line).value, "restart") == "read-disk")
      restarted = restarted.value_or(facts.history.time(line));
  }
  for (const FaultRecord& fault : facts.faults) {
    if (fault.began && fault.traits().kind == FaultKind::kDisk && fault.shape_traits().may_restart_node())
      cause = {cause ? cause->earliest : fault.asked, fault.asked};
  }
  for (TimedAnomaly& each : all) {
    if (!restarted || !cause || each.to < *restarted) continue;
    // An outage may also come from a later fault.
    each.from = cause->earliest;
    if (!is_outage(each.code)) each.to = cause->latest;
  }
}

}  // namespace

bool is_outage(std::string_view code) {
  return code == "recovery-too-long" || code == "unhealthy" || code.ends_with("-not-recovered");
}

std::vector<report::TimeBounds> restart_times(const RoundFacts& facts) {
  std::vector<report::TimeBounds> times;
  for (const std::size_t line : nemesis_lines(facts.history, "start-kill")) {
    const Op event = facts.history.op(line);
    if (event.type != OpType::kInvoke || detail_text(event.value, "restart") != "failed-round") continue;
    const auto next = std::ranges::upper_bound(facts.faults, event.time, {}, &FaultRecord::asked);
    times.push_back(
        {event.time, next == facts.faults.end() ? report::last_time(facts.history) : next->asked});
  }
  // Without `since`, nothing was read into the history after that restart.
  for (const std::size_t line : nemesis_lines(facts.history, kOldWritesGone)) {
    if (const auto since = report::integer_member(facts.history.op(line).value, "since"))
      times.push_back({Duration(*since), report::last_time(facts.history)});
  }
  return times;
}

std::vector<TimedAnomaly> time_anomalies(const RoundFacts& facts, const Finding& finding) {
  std::vector<TimedAnomaly> all;
  // The control has cleared the restart, and any earlier fault may have done the damage.
  if (finding.checker == kColdReadChecker) {
    all = {{"lost", Duration(), report::last_time(facts.history), true, false}};
    date_back_to_disk_faults(facts, all);
    return all;
  }
  if (finding.checker == "availability") time_outages(facts, all);
  if (finding.checker == kFootprintsChecker) {
    all = time_wrong_writes(facts.history);
    std::ranges::copy(time_differences(facts, /*are_stated=*/true), std::back_inserter(all));
  }
  if (finding.checker == kRaces) all = time_races(facts.history, /*are_violations=*/true);
  if (finding.checker == kCheckCommand) all = time_broken_invariant(facts.history);
  if (finding.checker == kLatencyChecker || finding.checker == kMetricsChecker)
    all = time_broken_limits(finding);
  if (finding.checker == kAssertionsChecker) time_breaches(finding, all);
  const auto is_counted = [&](const std::string& code) {
    return std::ranges::any_of(all,
                               [&](const TimedAnomaly& each) { return each.exact && each.code == code; });
  };
  for (const Witness& witness : finding.witnesses) {
    if (finding.checker.starts_with("set") && !is_counted(witness.anomaly))
      time_elements(facts, witness.anomaly, all);
    if (!is_counted(witness.anomaly)) all.push_back(time_witness(facts, witness));
  }
  for (const AnomalyRow& row : anomaly_table(finding)) {
    Witness example;
    example.anomaly = anomaly_code(row.name);
    example.stuck = row.transactions;
    if (std::ranges::count(row.rules_out, finding.checker) > 0 &&
        std::ranges::count(all, example.anomaly, &TimedAnomaly::code) == 0)
      all.push_back(time_witness(facts, example));
  }
  if (all.empty()) return {{finding.anomaly, Duration(), report::last_time(facts.history), false, false}};
  for (const report::TimeBounds& restart : restart_times(facts)) {
    // The next fault came only after the system had served again.
    for (TimedAnomaly& each : all) {
      if (!each.of_data && each.to > restart.latest) each.from = std::max(each.from, restart.latest);
    }
    std::erase_if(all, [&](const TimedAnomaly& each) {
      // Any later answer may follow from that loss, unless it is about a single element of a set.
      const bool may_follow = each.of_data && !each.exact;
      return (may_follow && each.to > restart.earliest) || may_come_from(restart, each.from, each.to);
    });
  }
  date_back_to_disk_faults(facts, all);
  return all;
}

void excuse_restarts(const RoundFacts& facts, Decision& decision) {
  if (restart_times(facts).empty()) return;
  decision.unchecked.push_back(
      {"restart", "anomalies that Ordeal's own restart of the nodes may have caused"});
  std::erase_if(decision.findings, [&](const Finding& finding) {
    if (finding.verdict != Verdict::kInvalid || !time_anomalies(facts, finding).empty()) return false;
    // These count each wrong write by itself.
    const bool counts_all = finding.checker == kFootprintsChecker || finding.checker.starts_with("set");
    const auto is_of_data = [&](const Witness& witness) { return time_witness(facts, witness).of_data; };
    if (!counts_all && std::ranges::any_of(finding.witnesses, is_of_data))
      decision.restart_hides_answers = true;
    mark_excused(anomaly_of(finding), finding.why, "Ordeal's own restart of the nodes may have caused it",
                 decision);
    return true;
  });
}

}  // namespace ordeal::verdict
