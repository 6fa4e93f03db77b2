#include "checkers/dense_numbers.h"
#include "checkers/elements.h"
#include "checkers/simple/convergence.h"
#include "checkers/simple/crdt.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// An addition that may have happened.
struct CrdtAddition {
  OperationRow operation;
  std::optional<OperationRow> remove;  ///< the first that succeeded, of a session that knew of this addition
};

/// What is known of an element of one key.
struct CrdtElement {
  Value value;
  std::vector<CrdtAddition> adds;       ///< in order of invocation
  std::vector<OperationRow> removes;    ///< that may have happened
  std::optional<OperationRow> failed;   ///< an add that did not happen
  std::optional<OperationRow> kept;     ///< the first add that succeeded and that no remove can undo
  std::optional<OperationRow> removed;  ///< the remove that undid the last of all additions
  bool lost = false;
  bool phantom = false;
  bool resurrected = false;
};

Value sorted_set(const Value& value) {
  const Value::List* elements = elements_of(value);
  if (elements == nullptr) return value.is_nil() ? Value(Value::List{}) : value;
  Value::List list = *elements;
  std::sort(list.begin(), list.end());
  list.erase(std::unique(list.begin(), list.end()), list.end());
  return list;
}

class CrdtSetRun {
 public:
  CrdtSetRun(const HistoryTable& history, const Budget& budget, FindingBuilder& builder)
      : history_(history), budget_(budget), builder_(builder) {}

  std::string judge() && {
    for (const char* name : {"lost", "phantom", "resurrected"}) builder_.count(name, 0);
    const FinalReads finals = find_final_reads(history_);
    const std::int64_t compared = judge_convergence(history_, finals, sorted_set, builder_);
    const std::vector<OperationRow> operations = history_.operations();
    if (!knows_all(history_, operations, {"add", "remove", "read"}, builder_)) return {};
    for (const OperationRow& operation : operations) count(operation);
    for (const OperationRow& operation : operations) look_at(operation);
    for (CrdtElement& element : elements_) {
      element.kept = addition_that_stays(element);
      element.removed = removal_of_all(element);
    }
    judge_all(finals);
    const auto is_open = [](const CrdtElement& element) {
      return !element.adds.empty() && !element.removes.empty() && !element.kept && !element.removed;
    };
    if (const auto open = std::ranges::count_if(elements_, is_open); open > 0)
      builder_.leave_unchecked("elements-undecided",
                               fmt::format("whether {} of the elements belong in the set, because their "
                                           "additions and removals may have taken effect in either order",
                                           open));
    builder_.count("elements", static_cast<std::int64_t>(elements_.size()));
    builder_.count("keys", static_cast<std::int64_t>(finals.size()));
    if (problem_) builder_.give_up(*problem_);
    if (compared == 0) builder_.give_up(kNothingCompared);
    return fmt::format("{} elements, and the final reads show no divergence", elements_.size());
  }

 private:
  using Session = std::tuple<std::uint32_t, std::int64_t, NodeId>;  ///< of one element

  std::uint32_t number(Cell key, const Value& value) {
    const std::uint32_t number =
        numbers_.number(pool_.pair(pool_.integer(key_number(key)), pool_.cell(value)).bits);
    if (number == elements_.size()) {
      elements_.emplace_back().value = value;
      of_key_[key].push_back(number);
    }
    return number;
  }
  std::int64_t key_number(Cell key) { return keys_.number(key.bits); }

  void count(const OperationRow& operation) {
    const std::string& f = history_.f_text(operation.invoke);
    if (f != "add" && f != "remove") return;
    const OpType outcome = outcome_of(history_, operation);
    const Value argument = argument_of(history_, operation);
    CrdtElement& element = elements_[number(history_.key(operation.invoke), argument)];
    if (outcome == OpType::kFail) {
      if (f == "add") element.failed = operation;
    } else if (f == "remove") {
      element.removes.push_back(operation);
    } else {
      element.adds.push_back({operation, std::nullopt});
    }
  }

  // A process does one thing after the other, so what it did before comes before in order of invocation.
  void look_at(const OperationRow& operation) {
    if (outcome_of(history_, operation) != OpType::kOk) return;
    const std::string& f = history_.f_text(operation.invoke);
    const Cell key = history_.key(operation.invoke);
    if (f == "add") {
      const std::uint32_t id = number(key, argument_of(history_, operation));
      const std::vector<CrdtAddition>& adds = elements_[id].adds;
      const auto own = std::partition_point(adds.begin(), adds.end(), [&](const CrdtAddition& add) {
        return add.operation.invoke < operation.invoke;
      });
      knows(operation, id, static_cast<std::size_t>(own - adds.begin()));
    } else if (f == "read") {
      read(operation, key);
    } else if (f == "remove") {
      remove(operation, number(key, argument_of(history_, operation)));
    }
  }

  /// It undoes one addition, the latest that its session knows of: a set that is kept as a list, as on the
  /// built-in logs, has a copy of the element for each addition.
  void remove(const OperationRow& operation, std::uint32_t id) {
    const auto known = known_.find(session(operation, id));
    if (known == known_.end() || known->second.empty()) return;
    const std::size_t add = *known->second.rbegin();
    known->second.erase(add);
    std::optional<OperationRow>& first = elements_[id].adds[add].remove;
    if (!first || operation.complete < first->complete) first = operation;
  }

  /// A remove on another node may be concurrent with the addition, and some sets let the remove win then.
  [[nodiscard]] std::optional<OperationRow> addition_that_stays(const CrdtElement& element) const {
    const auto replica = [&](const OperationRow& operation) {
      const NodeId node = node_of(history_, operation);
      return std::pair(node, node == kNoNode ? history_.process(operation.invoke) : ProcessId());
    };
    std::uint32_t last_remove = 0;
    for (const OperationRow& each : element.removes) {
      if (outcome_of(history_, each) != OpType::kOk || replica(each) != replica(element.removes.front()))
        return std::nullopt;
      last_remove = std::max(last_remove, each.complete);
    }
    std::optional<OperationRow> first;
    for (const CrdtAddition& each : element.adds) {
      const OperationRow& add = each.operation;
      const bool follows = element.removes.empty() ||
                           (last_remove < add.invoke && replica(add) == replica(element.removes.front()));
      if (follows && outcome_of(history_, add) == OpType::kOk && (!first || add.complete < first->complete))
        first = add;
    }
    return first;
  }

  [[nodiscard]] static std::optional<OperationRow> removal_of_all(const CrdtElement& element) {
    std::optional<OperationRow> last;
    for (const CrdtAddition& add : element.adds) {
      if (!add.remove) return std::nullopt;
      if (!last || last->complete < add.remove->complete) last = add.remove;
    }
    return last;
  }

  [[nodiscard]] Session session(const OperationRow& operation, std::uint32_t element) const {
    return {element, history_.process(operation.invoke).value(), node_of(history_, operation)};
  }
  void knows(const OperationRow& operation, std::uint32_t element, std::size_t add) {
    if (!elements_[element].removes.empty()) known_[session(operation, element)].insert(add);
  }

  void read(const OperationRow& operation, Cell key) {
    const Value result = result_of(history_, operation);
    if (result.is_nil()) return;
    const Value::List* list = elements_of(result);
    if (list == nullptr) {
      if (!problem_)
        problem_ = fmt::format("operation {} read {}, which is not a list", history_.number(operation.invoke),
                               to_text(result));
      return;
    }
    for (const Value& value : *list) {
      const std::uint32_t id = number(key, value);
      const std::vector<CrdtAddition>& adds = elements_[id].adds;
      if (!adds.empty() && adds.front().operation.invoke < operation.complete) {
        // Of several additions a read does not tell which it saw.
        if (adds.size() == 1 || adds[1].operation.invoke > operation.complete) knows(operation, id, 0);
      } else if (!std::exchange(elements_[id].phantom, true)) {
        accuse_phantom(operation, key, elements_[id]);
      }
    }
  }

  void judge_all(const FinalReads& finals) {
    for (const auto& [key, reads] : finals) {
      for (const FinalRead& read : reads) {
        // Each looks at every element of its key.
        if (budget_.stopped()) {
          problem_ = "the check was stopped before it reached every final read";
          return;
        }
        judge(key, read.operation);
      }
    }
  }

  void judge(Cell key, const OperationRow& read) {
    const Value result = result_of(history_, read);
    std::set<std::uint32_t> present;
    if (const Value::List* list = elements_of(result)) {
      for (const Value& value : *list) present.insert(number(key, value));
    } else if (!result.is_nil()) {
      return;
    }
    for (const std::uint32_t id : of_key_[key]) {
      CrdtElement& element = elements_[id];
      const bool there = present.contains(id);
      if (!there && element.kept && element.kept->complete < read.invoke &&
          !std::exchange(element.lost, true)) {
        const std::string why =
            fmt::format("{} did not see {} in a final read, though it was added {}",
                        who_and_when(history_, read), to_text(element.value),
                        element.removes.empty() ? "and never removed" : "again after its last removal");
        accuse(builder_, "lost", {step_of(read, why), step_by(history_, *element.kept, "added it")}, why,
               history_.pool().value(key));
      }
      if (there && element.removed && element.removed->complete < read.invoke &&
          !std::exchange(element.resurrected, true)) {
        const std::string why = fmt::format("{} saw {} in a final read, though it had been removed",
                                            who_and_when(history_, read), to_text(element.value));
        accuse(builder_, "resurrected",
               {step_of(read, why), step_by(history_, *element.removed, "removed it after observing it")},
               why, history_.pool().value(key));
      }
    }
  }

  void accuse_phantom(const OperationRow& read, Cell key, const CrdtElement& element) {
    const std::string why =
        fmt::format("{} read {}, {}", who_and_when(history_, read), to_text(element.value),
                    element.failed && element.adds.empty() ? "whose add had failed"
                                                           : "which no operation had tried to add");
    std::vector<WitnessStep> steps = {step_of(read, why)};
    if (element.failed) steps.push_back(step_by(history_, *element.failed, "failed to add it"));
    accuse(builder_, "phantom", std::move(steps), why, history_.pool().value(key));
  }

  const HistoryTable& history_;
  const Budget& budget_;
  FindingBuilder& builder_;
  ValuePool pool_;        ///< of elements with the numbers of their keys
  DenseNumbers keys_;     ///< of cells of the history
  DenseNumbers numbers_;  ///< of elements
  std::vector<CrdtElement> elements_;
  std::map<Cell, std::vector<std::uint32_t>> of_key_;
  std::map<Session, std::set<std::size_t>> known_;  ///< additions that the session has not removed yet
  std::optional<std::string> problem_;
};

}  // namespace

std::unique_ptr<Checker> make_crdt_set_checker() {
  return make_judging_checker("crdt-set",
                              [](const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
                                return CrdtSetRun(history, budget, builder).judge();
                              });
}

}  // namespace ordeal
