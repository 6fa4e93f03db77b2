// Rule 3 of the verdict, for models that allow stale reads: the final reads must show each acknowledged
// write.

#include "checkers/final_reads.h"
#include "checkers/simple/finding_builder.h"
#include "controller/run/acknowledged_writes.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

class LostWritesChecker final : public Checker {
 public:
  explicit LostWritesChecker(Plan plan) : plan_(std::move(plan)) {}

  [[nodiscard]] std::string_view name() const override { return kLostWritesChecker; }

  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& /*budget*/) const override {
    AcknowledgedWrites writes(plan_);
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
    FindingBuilder builder(name());
    for (const auto& [keys, at] : last_reads) judge(history, writes, at, *began, builder);
    return std::move(builder).finish(
        fmt::format("the final reads of {} keys show no lost write", last_reads.size()));
  }

 private:
  void judge(const HistoryTable& history, const AcknowledgedWrites& writes,
             const std::map<NodeId, OperationRow>& reads, Duration began, FindingBuilder& builder) const {
    OperationRow last = reads.begin()->second;
    for (const auto& [node, read] : reads) {
      if (result_of(history, read) != result_of(history, last)) return;
      if (read.invoke > last.invoke) last = read;
    }
    const auto missing = writes.missing_from(history.op(last.complete));
    if (!missing || missing->write.complete > last.invoke) return;
    const Duration waited = history.time(last.invoke) - began;
    if (waited < plan_.expect_recovery) return;
    const OperationRow write{static_cast<std::uint32_t>(missing->write.invoke),
                             static_cast<std::uint32_t>(missing->write.complete)};
    const std::string value = to_text(missing->write.value);
    Witness witness;
    witness.stuck = {
        step_of(last, fmt::format("{} read {}", who_and_when(history, last), to_text(missing->state))),
        step_of(write,
                fmt::format("{} wrote {}, which was acknowledged", who_and_when(history, write), value))};
    builder.about(missing->key);
    builder.accuse(
        "lost-write", std::move(witness),
        fmt::format("the write of {} was acknowledged at {:.3f} s, but every node that answered still "
                    "read {} after {:.1f}s of final reads. If the replicas are only slow, raise "
                    "expect.recovery",
                    value, history.time(write.complete).seconds(), to_text(missing->state),
                    waited.seconds()));
  }

  const Plan plan_;
};

}  // namespace

std::unique_ptr<Checker> make_lost_writes_checker(const Plan& plan) {
  return std::make_unique<LostWritesChecker>(plan);
}

}  // namespace ordeal::verdict
