#include "checkers/simple/queue.h"

#include "checkers/elements.h"
#include "checkers/simple/judging.h"
#include "checkers/transactions/interner.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace ordeal {
namespace {

struct QueueItem {
  std::int64_t attempts = 0;                    ///< enqueues that may have happened
  std::int64_t certain = 0;                     ///< enqueues that did
  std::int64_t dequeues = 0;                    ///< that returned it
  std::uint32_t invoked = OperationRow::kOpen;  ///< position of the first of those attempts
  std::uint32_t there = 0;                      ///< position since which all that did have happened
  std::optional<OperationRow> enqueue;          ///< one that did, or else may have, or else failed
  std::optional<OperationRow> dequeue;          ///< the first to be over
  std::optional<OperationRow> again;            ///< one that got more than there can have been
};

/// One queue.
class TotalQueueRun {
 public:
  /// `duplicate`: where to say which value was the first that came out more than once.
  TotalQueueRun(const HistoryTable& history, Deliveries deliveries, MissingValues missing,
                FindingBuilder& builder, std::string& duplicate)
      : history_(history),
        deliveries_(deliveries),
        missing_(missing),
        builder_(builder),
        duplicate_(duplicate) {}

  void judge(const std::vector<OperationRow>& operations) && {
    for (const OperationRow& operation : operations) take(operation);
    std::vector<std::uint32_t> missing;
    std::int64_t missing_count = 0;
    std::optional<std::uint32_t> waiting;
    std::int64_t certain = 0;
    std::int64_t dequeues = 0;
    for (std::uint32_t i = 0; i < items_.size(); ++i) {
      const QueueItem& item = items_[i];
      judge_origin(i);
      certain += item.certain;
      dequeues += item.dequeues;
      if (item.dequeues > item.attempts && item.attempts > 0) judge_duplicate(i);
      if (item.dequeues >= item.certain) continue;
      if (missing_ == MissingValues::kLostWhenEmpty && item.there > empty_) {
        waiting = i;
        continue;
      }
      missing.push_back(i);
      missing_count += item.certain - item.dequeues;
    }
    builder_.add("enqueued", certain);
    builder_.add("dequeued", dequeues);
    if (problem_) return builder_.give_up(*problem_);
    if (missing_count > static_cast<std::int64_t>(takers_.size())) {
      for (const std::uint32_t i : missing) accuse_lost(i);
    } else if (!missing.empty()) {
      builder_.give_up(
          fmt::format("{} was enqueued and never dequeued, but operation {}, a dequeue with an unknown "
                      "outcome, may have taken it",
                      text(missing.front()), history_.number(takers_.front().invoke)));
    }
    if (waiting) {
      builder_.give_up(fmt::format(
          "{} was enqueued, and the queue was never seen empty afterwards, so it may still be there",
          text(*waiting)));
    }
  }

 private:
  QueueItem& item(const Value& value) {
    const std::uint32_t number = values_.index_of(value);
    if (number == items_.size()) items_.emplace_back();
    return items_[number];
  }
  [[nodiscard]] std::string text(std::uint32_t number) const { return to_text(values_.value(number)); }

  void take(const OperationRow& operation) {
    const std::string& f = history_.f_text(operation.invoke);
    const OpType outcome = outcome_of(history_, operation);
    if (f == "enqueue") {
      enqueue(operation, outcome);
    } else if (f == "dequeue" && outcome == OpType::kOk) {
      const Value value = result_of(history_, operation);
      if (value.is_nil()) empty_ = std::max(empty_, operation.invoke);
      dequeue(operation, value);
    } else if (f == "dequeue" && outcome == OpType::kInfo) {
      takers_.push_back(operation);
    } else if (f == "drain" && outcome != OpType::kFail) {
      drain(operation, outcome);
    }
  }

  void enqueue(const OperationRow& operation, OpType outcome) {
    const Value value = argument_of(history_, operation);
    if (value.is_nil())
      return give_up(
          fmt::format("operation {} enqueues nil, but nil is reserved for a dequeue from an empty queue",
                      history_.number(operation.invoke)));
    QueueItem& added = item(value);
    if (outcome == OpType::kFail) {
      if (!added.enqueue) added.enqueue = operation;
      return;
    }
    const bool ok = outcome == OpType::kOk;
    if (added.attempts == 0 || (ok && added.certain == 0)) added.enqueue = operation;
    ++added.attempts;
    added.certain += ok ? 1 : 0;
    if (ok) added.there = std::max(added.there, operation.complete);
    added.invoked = std::min(added.invoked, operation.invoke);
  }

  void dequeue(const OperationRow& operation, const Value& value) {
    if (value.is_nil()) return;  // the queue was empty
    QueueItem& taken = item(value);
    ++taken.dequeues;
    if (taken.dequeue) taken.again = operation;
    if (taken.dequeue && operation.complete < taken.dequeue->complete) taken.again = taken.dequeue;
    if (!taken.dequeue || operation.complete < taken.dequeue->complete) taken.dequeue = operation;
  }

  void drain(const OperationRow& operation, OpType outcome) {
    const Value result = outcome == OpType::kOk ? result_of(history_, operation) : Value();
    const Value::List* list = elements_of(result);
    if (list == nullptr) {
      return give_up(fmt::format(
          "operation {} drained the queue with an unknown outcome, so it may have taken the missing elements",
          history_.number(operation.invoke)));
    }
    empty_ = std::max(empty_, operation.invoke);
    for (const Value& value : *list) dequeue(operation, value);
  }

  void judge_origin(std::uint32_t number) {
    const QueueItem& item = items_[number];
    if (!item.dequeue || item.dequeue->complete > item.invoked) return;
    accuse("unexpected", number,
           fmt::format("{} was dequeued, but {}", text(number),
                       item.attempts > 0 ? "its enqueue had not been invoked yet"
                       : item.enqueue    ? "its enqueue had failed"
                                         : "it was never enqueued"));
  }

  void judge_duplicate(std::uint32_t number) {
    const QueueItem& item = items_[number];
    const std::string why = fmt::format("{} was dequeued {} times, but enqueued {}", text(number),
                                        item.dequeues, item.attempts == 1 ? "once" : "less often");
    if (deliveries_ == Deliveries::kOnce) return accuse("duplicated", number, why);
    builder_.add("duplicated", 1);
    if (duplicate_.empty()) duplicate_ = why;
  }

  void accuse_lost(std::uint32_t number) {
    const std::string others =
        takers_.empty()
            ? std::string()
            : fmt::format(
                  ", and more elements are missing than {} dequeues with an unknown outcome could have taken",
                  takers_.size());
    accuse("lost", number, fmt::format("{} was enqueued and never dequeued{}", text(number), others));
  }

  void accuse(std::string_view name, std::uint32_t number, const std::string& why) {
    const QueueItem& item = items_[number];
    std::vector<WitnessStep> steps;
    if (item.enqueue) {
      const bool failed = outcome_of(history_, *item.enqueue) == OpType::kFail;
      steps.push_back(
          step_by(history_, *item.enqueue, (failed ? "failed to enqueue " : "enqueued ") + text(number)));
    }
    if (item.dequeue) steps.push_back(step_by(history_, *item.dequeue, "dequeued " + text(number)));
    if (item.again && name == "duplicated")
      steps.push_back(step_by(history_, *item.again, "dequeued it too"));
    ordeal::accuse(builder_, name, std::move(steps), why);
  }

  void give_up(const std::string& why) {
    if (!problem_) problem_ = why;
  }

  const HistoryTable& history_;
  const Deliveries deliveries_;
  const MissingValues missing_;
  FindingBuilder& builder_;
  std::string& duplicate_;
  std::uint32_t empty_ = 0;  ///< position where the last dequeue began that found nothing
  Interner values_;
  std::vector<QueueItem> items_;
  std::vector<OperationRow> takers_;  ///< dequeues of unknown outcome
  std::optional<std::string> problem_;
};

std::string judge_queues(Deliveries deliveries, MissingValues missing, const HistoryTable& history,
                         const Budget& budget, FindingBuilder& builder) {
  for (const char* figure : {"lost", "unexpected", "duplicated", "enqueued", "dequeued"})
    builder.count(figure, 0);
  std::string duplicate;
  judge_keys(history, budget, {"enqueue", "dequeue", "drain"}, builder, [&](const auto& operations) {
    TotalQueueRun(history, deliveries, missing, builder, duplicate).judge(operations);
  });
  const std::int64_t enqueued = builder.figure("enqueued");
  const std::int64_t dequeued = builder.figure("dequeued");
  if (enqueued + dequeued == 0) builder.give_up("no enqueue or dequeue succeeded: nothing was checked");
  const std::int64_t duplicated = builder.figure("duplicated");
  const std::string twice = duplicated == 0 ? std::string()
                                            : fmt::format(
                                                  "; {} were dequeued more than once, which at-least-once "
                                                  "delivery allows and exactly-once-queue does not: {}",
                                                  duplicated, duplicate);
  return fmt::format("{} definitely enqueued, {} dequeued, none lost{}", enqueued, dequeued, twice);
}

}  // namespace

std::unique_ptr<Checker> make_total_queue_checker(Deliveries deliveries, MissingValues missing) {
  const char* name = missing == MissingValues::kLostWhenEmpty ? "emptied-queue"
                     : deliveries == Deliveries::kOnce        ? "exactly-once-queue"
                                                              : "total-queue";
  return make_judging_checker(name, std::bind_front(judge_queues, deliveries, missing));
}

}  // namespace ordeal
