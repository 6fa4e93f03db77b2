#include "checkers/simple/leave_out.h"

#include "checkers/elements.h"
#include "checkers/find_needed.h"
#include "checkers/simple/finding_builder.h"
#include "checkers/simple/lock_safety.h"
#include "checkers/transactions/interner.h"
#include "common/check.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// Names the part of the history that an operation goes with; nothing: it stays.
using PartOf = std::function<std::optional<Value>(const OperationRow&)>;

struct Step {
  std::function<PartOf(const HistoryTable&)> parts;
  std::string_view lists = {};  ///< operations of this name answer with parts, and lose those that go
  /// The step keeps a history good only for this part of the checker, and is left out if that finds nothing.
  std::optional<LockPart> only_for = {};
};

/// Objects of their own, each with all that is done to it.
PartOf keys(const HistoryTable& history) {
  return [&](const OperationRow& operation) { return history.pool().value(history.key(operation.invoke)); };
}

/// Each operation of these names by itself.
Step each(std::set<std::string_view> names) {
  return {.parts = [names = std::move(names)](const HistoryTable& history) -> PartOf {
    return [&](const OperationRow& operation) -> std::optional<Value> {
      if (!names.contains(history.f_text(operation.invoke))) return std::nullopt;
      return static_cast<std::int64_t>(operation.invoke);
    };
  }};
}

/// Elements of sets with their additions.
PartOf added_elements(const HistoryTable& history) {
  return [&](const OperationRow& operation) -> std::optional<Value> {
    const std::string& f = history.f_text(operation.invoke);
    if (f != "add" && f != "write") return std::nullopt;
    return argument_of(history, operation);
  };
}

/// What the last read of an element says decides whether it is lost. Other reads may go.
PartOf reads_but_the_last(const HistoryTable& history) {
  std::map<std::pair<Cell, Value>, std::uint32_t> last;
  for (const OperationRow& operation : history.operations()) {
    if (history.f_text(operation.invoke) != "read" || outcome_of(history, operation) != OpType::kOk) continue;
    const Value result = result_of(history, operation);
    if (elements_of(result) == nullptr) continue;
    for (const Value& element : *elements_of(result))
      last[{history.key(operation.invoke), element}] = operation.invoke;
  }
  std::set<std::uint32_t> stay;
  for (const auto& [element, read] : last) stay.insert(read);
  return [&history, stay = std::move(stay)](const OperationRow& operation) -> std::optional<Value> {
    if (history.f_text(operation.invoke) != "read" || stay.contains(operation.invoke)) return std::nullopt;
    return static_cast<std::int64_t>(operation.invoke);
  };
}

/// What was enqueued with all that took it out; and those that took nothing. Who may have taken something has
/// to stay, for it explains what is missing.
PartOf queued_elements(const HistoryTable& history) {
  return [&](const OperationRow& operation) -> std::optional<Value> {
    const std::string& f = history.f_text(operation.invoke);
    const OpType outcome = outcome_of(history, operation);
    if (f == "dequeue" && outcome == OpType::kOk) return result_of(history, operation);
    if (f == "dequeue" && outcome == OpType::kFail) return Value();
    if (f != "enqueue" || argument_of(history, operation).is_nil()) return std::nullopt;
    return argument_of(history, operation);
  };
}

/// What begins when the last read is over, and what did not happen, changes no read of a counter.
PartOf changes_unseen(const HistoryTable& history) {
  std::uint32_t last = 0;
  for (const OperationRow& operation : history.operations()) {
    if (history.f_text(operation.invoke) == "read" && outcome_of(history, operation) == OpType::kOk)
      last = std::max(last, operation.complete);
  }
  return [&history, last](const OperationRow& operation) -> std::optional<Value> {
    if (operation.invoke < last && outcome_of(history, operation) != OpType::kFail) return std::nullopt;
    return Value();
  };
}

/// Locks with what they guard: together, if one resource is guarded by several. Who was lost sight of may
/// have lost all its locks, so that stays.
PartOf locks(const HistoryTable& history) {
  std::map<Cell, Cell> guard;
  const auto first_of = [](const std::map<Cell, Cell>& guards, Cell lock) {
    for (auto at = guards.find(lock); at != guards.end(); at = guards.find(lock)) lock = at->second;
    return lock;
  };
  for (const OperationRow& operation : history.operations()) {
    const Cell key = first_of(guard, history.key(operation.invoke));
    const Cell lock = first_of(guard, history.extra(operation.invoke, "lock").value_or(key));
    if (key != lock) guard[key] = lock;
  }
  return
      [&history, guard = std::move(guard), first_of](const OperationRow& operation) -> std::optional<Value> {
        if (outcome_of(history, operation) == OpType::kInfo) return std::nullopt;
        return history.pool().value(first_of(guard, history.key(operation.invoke)));
      };
}

/// Each hold of a lock, from the first acquisition to the release, and each other operation. Of holds that
/// overlap, two are enough; but what was done under the others may explain what a resource says.
PartOf holds(const HistoryTable& history) {
  std::map<std::pair<Cell, std::int64_t>, std::int64_t> releases;  // so far, by lock and process
  std::map<std::uint32_t, Value> holds;
  for (const OperationRow& operation : history.operations()) {
    const std::string& f = history.f_text(operation.invoke);
    if (f != "acquire" && f != "release") continue;
    const Cell lock = history.key(operation.invoke);
    const std::int64_t process = history.process(operation.invoke).value();
    std::int64_t& released = releases[{lock, process}];
    holds[operation.invoke] = Value::List{history.pool().value(lock), process, released};
    if (f == "release" && outcome_of(history, operation) == OpType::kOk) ++released;
  }
  return [&history, holds = std::move(holds)](const OperationRow& operation) -> std::optional<Value> {
    if (outcome_of(history, operation) == OpType::kInfo) return std::nullopt;
    const auto hold = holds.find(operation.invoke);
    return hold != holds.end() ? hold->second : Value(static_cast<std::int64_t>(operation.invoke));
  };
}

const std::vector<Step>* steps_of(std::string_view checker) {
  static const std::map<std::string_view, std::vector<Step>> steps = {
      {"unique-ids", {{keys}, each({"generate"})}},
      {"monotonic-timestamps", {{keys}, each({"generate", "read"})}},
      {"counter", {{keys}, each({"read"}), {changes_unseen}}},
      {"counter-order", {{keys}, each({"read"}), {changes_unseen}}},
      {"set-full", {{keys}, {added_elements, "read"}, {reads_but_the_last}}},
      {"set-full-linearizable", {{keys}, {added_elements, "read"}, each({"read"})}},
      {"total-queue", {{keys}, {queued_elements, "drain"}}},
      {"emptied-queue", {{keys}, {queued_elements, "drain"}}},
      {"exactly-once-queue", {{keys}, {queued_elements, "drain"}}},
      {"bank", {{keys}, each({"read", "transfer"})}},
      {"lock-safety", {{locks}, {.parts = holds, .only_for = LockPart::kOverlap}}},
      {"lock-overlap", {{locks}, {holds}}},
      {"lock-overrun", {{locks}}},
      {"lock-fencing", {{locks}}},
      {"lock-harm", {{locks}}},
  };
  const auto found = steps.find(checker);
  return found == steps.end() ? nullptr : &found->second;
}

/// A history and what may go in one step.
class Parts {
 public:
  Parts(const HistoryTable& history, const Step& step)
      : history_(history), lists_(step.lists), part_(history.size(), kGone) {
    const PartOf part_of = step.parts(history);
    for (const OperationRow& operation : history.operations()) {
      const std::optional<Value> part = part_of(operation);
      part_[operation.invoke] = part ? numbers_.index_of(*part) : kStays;
      if (operation.completed()) part_[operation.complete] = part_[operation.invoke];
    }
    changed_ = numbers_.size();
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      if (!has_list(i)) continue;
      const Value value = history.pool().value(history.value(i));
      if (elements_of(value) == nullptr) continue;
      for (const Value& element : *elements_of(value)) (void)numbers_.index_of(element);
    }
  }

  /// All, in the order in which they are suspected: first what was read and comes from nowhere.
  [[nodiscard]] std::vector<std::uint32_t> order(const std::vector<std::uint32_t>& suspects) const {
    std::vector<std::uint32_t> order;
    for (std::uint32_t part = changed_; part < numbers_.size(); ++part) order.push_back(part);
    std::vector<std::uint32_t> positions;
    for (std::uint32_t i = 0; i < part_.size(); ++i) {
      if (part_[i] < kStays && history_.type(i) == OpType::kInvoke) positions.push_back(i);
    }
    std::vector<bool> there(changed_);
    for (const std::uint32_t position : by_distance(positions, suspects)) {
      if (!there[part_[position]]) order.push_back(part_[position]);
      there[part_[position]] = true;
    }
    return order;
  }

  /// The history without all other parts.
  [[nodiscard]] HistoryTable only(const std::vector<std::uint32_t>& parts) {
    std::vector<bool> kept(numbers_.size());
    for (const std::uint32_t part : parts) kept[part] = true;
    HistoryTable out;
    for (std::uint32_t i = 0; i < part_.size(); ++i) {
      if (part_[i] == kGone || (part_[i] != kStays && !kept[part_[i]])) continue;
      Op op = history_.op(i);
      op.index = static_cast<std::int64_t>(out.size());
      if (has_list(i) && elements_of(op.value) != nullptr) {
        Value::List elements = *elements_of(op.value);
        std::erase_if(elements, [&](const Value& element) { return !kept[numbers_.index_of(element)]; });
        op.value = std::move(elements);
      }
      ORDEAL_CHECK(out.add(op).ok());
    }
    return out;
  }

  /// Where these events are in only(parts). Those that it lacks are left out. Requires: `parts` ascends.
  [[nodiscard]] std::vector<std::uint32_t> follow(const std::vector<std::uint32_t>& parts,
                                                  std::vector<std::uint32_t> positions) const {
    std::ranges::sort(positions);
    std::vector<std::uint32_t> moved;
    std::uint32_t next = 0;
    for (std::uint32_t i = 0; i < part_.size(); ++i) {
      if (part_[i] != kStays && !std::ranges::binary_search(parts, part_[i])) continue;
      if (std::ranges::binary_search(positions, i)) moved.push_back(next);
      ++next;
    }
    return moved;
  }

 private:
  static constexpr std::uint32_t kGone = UINT32_MAX;  ///< faults
  static constexpr std::uint32_t kStays = kGone - 1;

  [[nodiscard]] bool has_list(std::uint32_t i) const {
    return part_[i] != kGone && history_.type(i) == OpType::kOk && history_.f_text(i) == lists_;
  }

  const HistoryTable& history_;
  const std::string_view lists_;
  std::vector<std::uint32_t> part_;  ///< by event
  Interner numbers_;                 ///< of the parts, by their names
  std::uint32_t changed_ = 0;        ///< so many parts have operations; the others were only read
};

}  // namespace

bool can_leave_out(std::string_view checker) {
  return steps_of(checker) != nullptr;
}

History leave_out(const HistoryTable& history, const Checker& checker, const Finding& finding,
                  const Budget& budget) {
  HistoryTable left;
  const HistoryTable* before = &history;
  std::vector<std::uint32_t> suspects = suspects_of(finding);
  const std::string anomaly = finding.witnesses.empty() ? "" : finding.witnesses.front().anomaly;
  const auto shows_anomaly = [&](const Finding& found) {
    return found.verdict == Verdict::kInvalid &&
           (anomaly.empty() || std::ranges::count(found.witnesses, anomaly, &Witness::anomaly) > 0);
  };
  for (const Step& step : *steps_of(checker.name())) {
    const std::unique_ptr<Checker> narrow =
        step.only_for ? make_lock_safety_checker(*step.only_for) : nullptr;
    const Checker& judge = narrow ? *narrow : checker;
    if (narrow && !shows_anomaly(judge.check(*before, budget))) continue;
    Parts parts(*before, step);
    const std::vector<std::uint32_t> order = parts.order(suspects);
    const auto is_bad = [&](const std::vector<std::uint32_t>& some) {
      return shows_anomaly(judge.check(parts.only(some), budget));
    };
    const auto needed = find_needed(
        order, is_bad, [&] { return budget.stopped(); }, true);
    if (needed->size() == order.size()) continue;
    suspects = parts.follow(*needed, std::move(suspects));
    left = parts.only(*needed);
    before = &left;
  }
  return before->to_history();
}

}  // namespace ordeal
