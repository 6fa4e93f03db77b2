#pragma once
// What the simple checkers have in common: judging key by key, counting, and naming the guilty operations.

#include "checkers/checker.h"
#include "checkers/keyed_checker.h"
#include "common/result.h"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {

class FindingBuilder {
 public:
  explicit FindingBuilder(std::string_view checker) { finding_.checker = checker; }

  /// From now on everything concerns this key; nil: none in particular.
  void about(Value key) { key_ = std::move(key); }
  /// Something is wrong, shown by these operations. The first few in time and the first of each kind are
  /// kept, the transient ones last, and the first is the finding's reason. All are counted under `name`,
  /// which also gives the anomaly's code.
  void accuse(std::string_view name, Witness witness, const std::string& why);
  /// A figure of `details`; one that is 0 is there too.
  void count(std::string_view name, std::int64_t number) { details_[std::string(name)] = number; }
  /// Adds to a figure, which is 0 at first: for sums over keys.
  void add(std::string_view name, std::int64_t number) { count(name, figure(name) + number); }
  [[nodiscard]] std::int64_t figure(std::string_view name) const;
  /// Another member of `details`.
  void note(std::string_view name, Value value) { details_[std::string(name)] = std::move(value); }
  /// Nothing can be said, and why; unless something is wrong. The first reason stays.
  void give_up(const std::string& why);
  /// The verdict stands, but does not cover this.
  void leave_unchecked(std::string code, std::string text) {
    finding_.unchecked.push_back({std::move(code), std::move(text)});
  }

  /// Valid with this sentence if nothing was wrong.
  [[nodiscard]] Finding finish(const std::string& valid_why) &&;

 private:
  [[nodiscard]] std::string about_key(const std::string& why) const;

  Finding finding_{.checker = {}, .verdict = Verdict::kValid, .why = {}, .witnesses = {}, .details = {}};
  Value::Map details_;
  Value key_;
};

/// The names of the operations that a model knows.
using KnownNames = std::initializer_list<std::string_view>;

/// Gives up, and says so, when one of the operations may have happened and has another name: nobody knows
/// what it did.
[[nodiscard]] bool knows_all(const HistoryTable& history, const std::vector<OperationRow>& operations,
                             KnownNames names, FindingBuilder& builder);

/// Each key is an object of its own: `judge` gets the operations of one after the other, except those that
/// `knows_all` gives up. What it does not know and has no key may concern any of them, so then none is
/// judged.
void judge_keys(const HistoryTable& history, const Budget& budget, KnownNames names, FindingBuilder& builder,
                const std::function<void(const std::vector<OperationRow>&)>& judge);

[[nodiscard]] WitnessStep step_of(const OperationRow& operation, std::string text);

/// Whether the operation succeeded, failed for certain, or nobody knows.
[[nodiscard]] OpType outcome_of(const HistoryTable& history, const OperationRow& operation);
/// The value that it returned, if it succeeded. Requires: it is completed.
[[nodiscard]] Value result_of(const HistoryTable& history, const OperationRow& operation);
/// The value that it was invoked with.
[[nodiscard]] Value argument_of(const HistoryTable& history, const OperationRow& operation);
/// By how much an `add`, `increment` or `decrement` changes a counter: by its value, the last two without one
/// by one. The error says that it is no integer.
[[nodiscard]] Result<std::int64_t> delta_of(const HistoryTable& history, const OperationRow& operation);

/// "p3 at 1.203444s": for sentences.
[[nodiscard]] std::string who_and_when(const HistoryTable& history, const OperationRow& operation);

}  // namespace ordeal
