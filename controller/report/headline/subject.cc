#include "controller/report/headline/subject.h"

#include "checkers/shown_at.h"
#include "controller/timeline/faults.h"

#include <algorithm>
#include <limits>
#include <tuple>

namespace ordeal::report {
namespace {

std::size_t last_event(const WitnessStep& step) {
  return step.complete.value_or(step.invoke);
}

/// The invalid finding and witness with the lowest rank; of equals, the first.
template <class Rank>
Subject best_subject(const std::vector<Finding>& findings, const Rank& rank) {
  Subject best;
  const auto consider = [&](const Subject& subject) {
    if (best.finding == nullptr || rank(subject) < rank(best)) best = subject;
  };
  for (const Finding& finding : findings) {
    if (finding.verdict != Verdict::kInvalid) continue;
    if (finding.witnesses.empty()) consider({&finding, nullptr});
    for (const Witness& witness : finding.witnesses) consider({&finding, &witness});
  }
  return best;
}

/// The transaction that read from all the others, if the witness has no other dependencies.
std::optional<std::size_t> only_reader(const Witness& witness) {
  const auto to_same_reader = [&](const WitnessEdge& edge) {
    return edge.reason == OrderReason::kWriteRead && edge.to == witness.edges.front().to;
  };
  if (witness.edges.empty() || !std::ranges::all_of(witness.edges, to_same_reader)) return std::nullopt;
  return witness.edges.front().to;
}

bool is_among(const std::vector<WitnessStep>& steps, std::size_t invoke) {
  return std::ranges::find(steps, invoke, &WitnessStep::invoke) != steps.end();
}

/// The latest write of the value that this read returned.
std::optional<std::size_t> write_seen_by(const HistoryTable& history, std::size_t read) {
  const std::optional<std::size_t> answer =
      is_operation(history, read) ? completion_of(history, read) : std::nullopt;
  if (!answer) return std::nullopt;
  const Op seen = history.op(*answer);
  for (std::size_t i = *answer; i-- > 0;) {
    if (!is_operation(history, i) || history.f_text(i) != "write") continue;
    if (const Op write = history.op(i); write.key == seen.key && write.value == seen.value) return i;
  }
  return std::nullopt;
}

/// Those that matter most come first.
std::vector<std::size_t> operations_of(const HistoryTable& history, const Witness& witness) {
  std::vector<std::size_t> operations;
  for (const WitnessStep& step : witness.stuck) {
    if (!step.bystander) operations.push_back(step.invoke);
  }
  // The last update in the order that the checker built has left what the offending operations contradict.
  const auto update = std::find_if(witness.longest.rbegin(), witness.longest.rend(), [&](const auto& step) {
    return step.invoke < history.size() && history.f_text(step.invoke) != "read";
  });
  if (update != witness.longest.rend()) operations.push_back(update->invoke);
  // Concurrent updates have no order until a read shows one.
  if (!witness.longest.empty() && update != witness.longest.rbegin()) {
    const std::size_t read = witness.longest.back().invoke;
    operations.push_back(read);
    if (const std::optional<std::size_t> source = write_seen_by(history, read)) operations.push_back(*source);
  }
  for (const WitnessStep& step : witness.stuck) {
    if (step.bystander) operations.push_back(step.invoke);
  }
  return operations;
}

/// The cycle of a transaction that missed an earlier one's write. Empty if the headline tells something else.
std::vector<WitnessEdge> missed_write_edges(const HistoryTable& history, const Headline& headline) {
  const std::vector<std::size_t>& told = headline.operations;
  if (headline.kind != "lost write" || told.size() != 2 || !is_operation(history, told[1]) ||
      history.f_text(told[1]) != "txn")
    return {};
  return {{told[0], told[1], OrderReason::kRealTime, {}, {}},
          {told[1], told[0], OrderReason::kReadWrite, headline.key, {}}};
}

}  // namespace

bool is_operation(const HistoryTable& history, std::size_t invoke) {
  return invoke < history.size() && history.type(invoke) == OpType::kInvoke &&
         history.process(invoke) != kNemesisProcess;
}

std::optional<std::size_t> completion_of(const HistoryTable& history, std::size_t invoke) {
  for (std::size_t i = invoke + 1; i < history.size(); ++i) {
    if (history.process(i) == history.process(invoke)) return i;
  }
  return std::nullopt;
}

std::size_t came_to_light(const Subject& subject) {
  if (subject.witness != nullptr) return shown_at(*subject.witness);
  // What was seen during the load names its answer in the details.
  const auto complete = integer_member(subject.finding->details, "complete");
  return complete ? static_cast<std::size_t>(*complete) : std::numeric_limits<std::size_t>::max();
}

Subject choose_subject(const std::vector<Finding>& findings) {
  return best_subject(findings, [](const Subject& subject) {
    const std::string& checker = subject.finding->checker;
    const int silence = checker == "liveness" ? 2 : checker == "availability" ? 1 : 0;
    const bool hides_worse = subject.witness != nullptr && is_transient(*subject.witness) &&
                             !is_transient(subject.finding->witnesses.front());
    return std::tuple(silence, checker == "live", hides_worse, came_to_light(subject));
  });
}

const WitnessStep* offending_step(const HistoryTable& history, const Witness& witness) {
  std::vector<const WitnessStep*> accused;
  for (const WitnessStep& step : witness.stuck) {
    if (!step.bystander) accused.push_back(&step);
  }
  if (accused.empty()) return nullptr;
  // Where a value should not have been read, the reader offends, even if the writer completes later.
  const std::string& anomaly = witness.anomaly;
  if (anomaly == "non-linearizable" && witness.longest.empty() && witness.state.empty())
    return accused.front();
  // The read that lacks an element comes first. The addition may time out after it.
  if (anomaly == "stale" || anomaly == "lost") return accused.front();
  const auto reader = std::ranges::find(accused, only_reader(witness), &WitnessStep::invoke);
  if (reader != accused.end()) return *reader;
  // Without real time, the last operation of the cycle may be a write. The one that missed a write offends.
  const auto missed = std::ranges::find(witness.edges, OrderReason::kReadWrite, &WitnessEdge::reason);
  if (anomaly == "g-single-process" && missed != witness.edges.end()) {
    const auto stale = std::ranges::find(accused, missed->from, &WitnessStep::invoke);
    if (stale != accused.end()) return *stale;
  }
  std::ranges::stable_sort(accused, {}, [](const WitnessStep* step) { return last_event(*step); });
  if (anomaly == "unexpected" || anomaly == "phantom" || anomaly == "g1a") {
    for (const WitnessStep* step : accused) {
      if (last_event(*step) < history.size() && history.type(last_event(*step)) == OpType::kOk) return step;
    }
  }
  return accused.back();
}

void record_subject(const HistoryTable& history, const Subject& subject, Headline& headline) {
  headline.checker = subject.finding->checker;
  headline.witness.reset();
  if (subject.witness == nullptr)
    return record_operations(history, integer_member(subject.finding->details, "invoke"), {}, headline);
  headline.witness = static_cast<std::size_t>(subject.witness - subject.finding->witnesses.data());
  const WitnessStep* offending = offending_step(history, *subject.witness);
  record_operations(history, offending != nullptr ? std::optional(offending->invoke) : std::nullopt,
                    operations_of(history, *subject.witness), headline);
}

void record_operations(const HistoryTable& history, std::optional<std::size_t> offending,
                       const std::vector<std::size_t>& others, Headline& headline) {
  headline.offending = offending && is_operation(history, *offending) ? offending : std::nullopt;
  std::vector<std::size_t>& operations = headline.operations;
  operations.clear();
  if (headline.offending) operations.push_back(*headline.offending);
  for (const std::size_t invoke : others) {
    if (operations.size() == kHeadlineOperationsMax) break;
    if (is_operation(history, invoke) && std::ranges::count(operations, invoke) == 0)
      operations.push_back(invoke);
  }
  std::ranges::sort(operations);
}

Headline with_subject(const HistoryTable& history, const std::vector<Finding>& findings, Headline headline) {
  if (!headline.checker.empty()) return headline;
  const Subject subject = best_subject(findings, [&](const Subject& each) {
    const std::size_t shown = came_to_light(each);
    const bool same_time = shown < history.size() && headline.time == history.time(shown);
    return std::tuple(each.witness == nullptr, each.finding->checker == "availability",
                      each.witness == nullptr || each.witness->key != headline.key, !same_time, shown);
  });
  if (subject.finding != nullptr) record_subject(history, subject, headline);
  return headline;
}

std::optional<Witness> told_witness(const HistoryTable& history, const VerdictRecord& verdict) {
  const Headline& headline = verdict.headline;
  const Subject subject = subject_of(verdict);
  if (subject.witness == nullptr && headline.operations.empty()) return std::nullopt;
  Witness witness = subject.witness != nullptr ? *subject.witness : Witness();
  if (!headline.key.is_nil()) witness.key = headline.key;
  for (const std::size_t invoke : headline.operations) {
    if (!is_operation(history, invoke) || is_among(witness.stuck, invoke) ||
        is_among(witness.longest, invoke))
      continue;
    witness.stuck.push_back({invoke, completion_of(history, invoke), "", invoke != headline.offending});
  }
  if (subject.witness == nullptr) witness.edges = missed_write_edges(history, headline);
  // A picture has room for only the first steps.
  std::stable_partition(witness.stuck.begin(), witness.stuck.end(), [&](const WitnessStep& step) {
    return std::ranges::count(headline.operations, step.invoke) > 0;
  });
  return witness;
}

}  // namespace ordeal::report
