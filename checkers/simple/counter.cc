#include "checkers/simple/counter.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// What a counter may hold at one moment.
struct Bounds {
  std::int64_t low = 0;
  std::int64_t high = 0;
};

/// The least value since any moment, or with std::greater the greatest: those that no later one has outdone.
template <class Better>
class BestSince {
 public:
  void add(std::uint32_t at, std::int64_t value) {
    while (!values_.empty() && !Better()(values_.back().second, value)) values_.pop_back();
    values_.emplace_back(at, value);
  }
  /// Requires: one was added at the moment or later.
  [[nodiscard]] std::int64_t find(std::uint32_t moment) const {
    return std::lower_bound(values_.begin(), values_.end(), moment,
                            [](const auto& value, std::uint32_t at) { return value.first < at; })
        ->second;
  }

 private:
  std::vector<std::pair<std::uint32_t, std::int64_t>> values_;  ///< with their moments, the best first
};

/// One counter.
class CounterRun {
 public:
  CounterRun(const HistoryTable& history, const std::vector<OperationRow>& operations, bool has_results,
             FindingBuilder& builder)
      : history_(history), operations_(operations), has_results_(has_results), builder_(builder) {}

  void judge() && {
    const auto events = events_in_order(operations_);
    for (std::size_t i = 0; i < events.size() && !failed_; ++i) event(events[i].first, *events[i].second);
    builder_.add("reads", reads_);
    builder_.add("adds", adds_);
  }

 private:
  void event(std::uint32_t at, const OperationRow& operation) {
    const OpType outcome = outcome_of(history_, operation);
    const bool begins = at == operation.invoke;
    if (history_.f_text(operation.invoke) != "read") {
      if (outcome != OpType::kFail) change(operation, begins, outcome == OpType::kOk);
    } else if (outcome != OpType::kOk) {
      return;
    } else if (!begins) {
      read(operation);
    }
    lowest_.add(at, bounds_.low);
    highest_.add(at, bounds_.high);
  }

  void change(const OperationRow& operation, bool begins, bool succeeds) {
    const Result<std::int64_t> delta = delta_of(history_, operation);
    if (!delta.ok()) return give_up(delta.error().message);
    adds_ += begins ? 1 : 0;
    // From its invocation on it may count, from its success on it does.
    if (begins) {
      move(*delta >= 0 ? bounds_.high : bounds_.low, *delta);
    } else if (succeeds) {
      move(*delta >= 0 ? bounds_.low : bounds_.high, *delta);
    }
  }

  void move(std::int64_t& bound, std::int64_t delta) {
    if (__builtin_add_overflow(bound, delta, &bound)) give_up("the sum does not fit into 64 bits");
  }

  void read(const OperationRow& operation) {
    ++reads_;
    const Value result = result_of(history_, operation);
    // A counter that nobody has added to does not exist yet.
    const std::int64_t zero = 0;
    const std::int64_t* seen = result.is_nil() ? &zero : result.as_int();
    if (seen == nullptr)
      return give_up(fmt::format("operation {} read {}, which is not a 64-bit integer",
                                 history_.number(operation.invoke), to_text(result)));
    // It may have read at any moment while it was open, so the widest bounds count.
    const Bounds allowed = {.low = lowest_.find(operation.invoke), .high = highest_.find(operation.invoke)};
    if (*seen >= allowed.low && *seen <= allowed.high) return;
    if (result.is_nil() && !has_results_)
      return give_up("every read returned nil. Put the counter's value into the completion of each read");
    const std::string text =
        fmt::format("{} read {}, but the counter was between {} and {} at that time",
                    who_and_when(history_, operation), to_text(result), allowed.low, allowed.high);
    accuse_one(builder_, "out-of-bounds", operation, text);
  }

  void give_up(const std::string& why) {
    failed_ = true;
    builder_.give_up(why);
  }

  const HistoryTable& history_;
  const std::vector<OperationRow>& operations_;
  bool has_results_;  ///< some read of some key returned a value, so nil is not a slip of the client
  Bounds bounds_;
  BestSince<std::less<>> lowest_;
  BestSince<std::greater<>> highest_;
  std::int64_t reads_ = 0;
  std::int64_t adds_ = 0;
  bool failed_ = false;
  FindingBuilder& builder_;
};

std::string judge_counters(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  for (const char* figure : {"out-of-bounds", "reads", "adds"}) builder.count(figure, 0);
  bool has_results = false;
  for (std::size_t i = 0; i < history.size() && !has_results; ++i)
    has_results = history.type(i) == OpType::kOk && history.f_text(i) == "read" && !history.value(i).is_nil();
  judge_keys(history, budget, {"add", "increment", "decrement", "read"}, builder,
             [&](const auto& operations) { CounterRun(history, operations, has_results, builder).judge(); });
  const std::int64_t reads = builder.figure("reads");
  if (reads == 0) builder.give_up("no read succeeded: nothing was checked");
  return fmt::format("{} reads, each within the bounds set by acknowledged and indeterminate updates", reads);
}

}  // namespace

std::unique_ptr<Checker> make_counter_checker() {
  return make_judging_checker("counter", judge_counters);
}

}  // namespace ordeal
