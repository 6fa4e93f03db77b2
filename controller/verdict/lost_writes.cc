// Rule 3 of the verdict, for models that allow stale reads: the final reads must show each acknowledged
// write.

#include "checkers/final_reads.h"
#include "checkers/simple/judging.h"
#include "controller/run/examiner/acknowledged_writes.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

void judge_last_reads(const Plan& plan, const HistoryTable& history, const AcknowledgedWrites& writes,
                      const std::map<NodeId, OperationRow>& reads, Duration began, FindingBuilder& builder) {
  OperationRow last = reads.begin()->second;
  for (const auto& [node, read] : reads) {
    if (result_of(history, read) != result_of(history, last)) return;
    if (read.invoke > last.invoke) last = read;
  }
  const auto missing = writes.missing_from(history.op(last.complete));
  if (!missing || missing->write.complete > last.invoke) return;
  const Duration waited = history.time(last.invoke) - began;
  if (waited < plan.expect_recovery) return;
  const OperationRow write{static_cast<std::uint32_t>(missing->write.invoke),
                           static_cast<std::uint32_t>(missing->write.complete)};
  const std::string value = to_text(missing->write.value);
  builder.about(missing->key);
  accuse(
      builder, "lost-write",
      {step_by(history, last, "read " + to_text(missing->state)),
       step_by(history, write, "wrote " + value + ", which was acknowledged")},
      fmt::format("the write of {} was acknowledged at {:.3f} s, but every node that answered still "
                  "read {} after {:.1f}s of final reads. If the replicas are only slow, raise "
                  "expect.recovery",
                  value, history.time(write.complete).seconds(), to_text(missing->state), waited.seconds()));
}

std::string judge_lost_writes(const Plan& plan, const HistoryTable& history, const Budget& /*budget*/,
                              FindingBuilder& builder) {
  AcknowledgedWrites writes(plan);
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess) writes.add(history.op(i));
  }
  std::optional<Duration> began;
  std::map<std::vector<Value>, std::map<NodeId, OperationRow>> last_reads;
  for (const OperationRow& read : history.operations()) {
    if (!is_marked_final(history, read.invoke) || !is_marked_examiner(history, read.invoke)) continue;
    if (!began) began = history.time(read.invoke);
    if (outcome_of(history, read) != OpType::kOk) continue;
    const Op question = history.op(read.invoke);
    last_reads[keys_touched(question.key, question.value)][question.node] = read;
  }
  for (const auto& [keys, at] : last_reads) judge_last_reads(plan, history, writes, at, *began, builder);
  return fmt::format("the final reads of {} keys show no lost write", last_reads.size());
}

}  // namespace

std::unique_ptr<Checker> make_lost_writes_checker(const Plan& plan) {
  return make_judging_checker(kLostWritesChecker, std::bind_front(judge_lost_writes, plan));
}

}  // namespace ordeal::verdict
