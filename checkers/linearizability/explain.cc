#include "checkers/linearizability/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kUnusedMax = 6;

/// "read -> 5", "write 5", "cas [1 2]".
std::string what(const HistoryTable& history, const OperationRow& operation) {
  const Op invoke = history.op(operation.invoke);
  if (invoke.f == "write" && invoke.value.is_nil()) return "delete";
  if (invoke.f != "read")
    return invoke.value.is_nil() ? invoke.f : fmt::format("{} {}", invoke.f, to_text(invoke.value));
  if (!operation.completed() || history.type(operation.complete) != OpType::kOk) return "read";
  return fmt::format("read -> {}", to_text(history.pool().value(history.value(operation.complete))));
}

/// Where a value that somebody looked for comes from, in the whole history of the key.
struct Origin {
  const OperationRow* writer = nullptr;   ///< the last that could have written it before the answer
  const OperationRow* aborted = nullptr;  ///< else one that wrote it and failed
  const OperationRow* late = nullptr;     ///< else the first that wrote it after the answer
};

/// The core lacks what the violation does not need. Sentences are about the history, so they look for writers
/// in all of the key.
class Explainer {
 public:
  Explainer(const HistoryTable& history, const KeySlice& slice, const ViolationCore& core)
      : history_(history),
        names_(history),
        slice_(slice),
        problem_(core.problem),
        furthest_(core.furthest),
        answer_(operation(furthest_.returning)),
        action_(problem_.ops[furthest_.returning].action),
        mutex_(problem_.values[problem_.initial] == kMutexFree ||
               problem_.values[problem_.initial] == kMutexHeld),
        state_text_(subject() + value_text(state()) + ' ' + since() + or_later()) {}

  Witness run() const {
    Witness witness;
    witness.key = slice_.key;
    if (contradicts_itself()) {
      constexpr std::string_view kText =
          "{} cannot be right: it reports a mismatch, but it saw the expected value {}";
      witness.stuck.push_back(step(answer_, fmt::format(kText, describe(history_, answer_), wanted_text())));
      return witness;
    }
    const bool tells_value = action_.kind != ActionKind::kDeny && !mutex_;
    const Origin origin = tells_value ? find_origin() : Origin();
    if (tells_value && origin.writer == nullptr && !wants_initial()) {
      add_impossible(witness, origin);
      return witness;
    }
    for (const std::size_t i : furthest_.tail) witness.longest.push_back(step(operation(i), placed_text(i)));
    witness.state = state_text_;
    witness.stuck.push_back(step(answer_, stuck_text()));
    for (const std::size_t i : unused()) add_bystander(witness, operation(i), unused_text(i));
    if (origin.writer != nullptr) {
      add_writer(witness, *origin.writer);
    } else if (tells_value) {
      add_beginning(witness);
    }
    return witness;
  }

 private:
  [[nodiscard]] const OperationRow& operation(std::size_t i) const {
    return slice_.operations[problem_.ops[i].operation];
  }
  [[nodiscard]] std::string name(std::size_t i) const { return describe(history_, operation(i)); }
  [[nodiscard]] std::string value_text(ValueId value) const {
    return ordeal::value_text(history_, problem_, value);
  }
  [[nodiscard]] std::string subject() const { return mutex_ ? "the mutex is " : "the register holds "; }
  [[nodiscard]] std::string wanted_text() const { return value_text(action_.expects); }
  [[nodiscard]] bool wants_initial() const {
    return problem_.values[action_.expects] == problem_.values[problem_.initial];
  }

  /// kUnobserved: a value from before the window that no operation of it looks at.
  [[nodiscard]] ValueId state() const {
    if (furthest_.last_change) return problem_.ops[*furthest_.last_change].action.gives;
    return problem_.any_initial ? furthest_.initial : problem_.initial;
  }
  [[nodiscard]] std::string since() const {
    if (furthest_.last_change) return "since " + name(*furthest_.last_change);
    if (!problem_.any_initial) return "from the beginning";
    const OperationRow* writer = state() == kUnobserved ? nullptr : only_writer(problem_.values[state()]);
    return writer == nullptr ? "from before these operations" : "since " + describe(history_, *writer);
  }
  /// What the core does without may have written over that state, too.
  [[nodiscard]] std::string or_later() const {
    if (mutex_ || state() == kUnobserved) return "";
    const std::size_t begin = furthest_.last_change  ? operation(*furthest_.last_change).invoke
                              : problem_.any_initial ? problem_.begin
                                                     : 0;
    for (const OperationRow& other : slice_.operations) {
      if (other.invoke > answer_.complete) break;
      const std::optional<Cell> value = written_by(history_, names_, other);
      if (!value || *value == problem_.values[state()] || failed(other)) continue;
      if (other.completed() && other.complete < begin) continue;
      const bool in_core = std::ranges::binary_search(problem_.ops, other.invoke, {}, &RegisterOp::invoke);
      if (!in_core) return ", or a later value";
    }
    return "";
  }

  [[nodiscard]] static WitnessStep step(const OperationRow& operation, std::string text) {
    return {.invoke = operation.invoke,
            .complete = operation.completed() ? std::optional<std::size_t>(operation.complete) : std::nullopt,
            .text = std::move(text)};
  }
  static void add_bystander(Witness& witness, const OperationRow& operation, std::string text) {
    witness.stuck.push_back(step(operation, std::move(text)));
    witness.stuck.back().bystander = true;
  }

  [[nodiscard]] std::string placed_text(std::size_t i) const {
    const Action& action = problem_.ops[i].action;
    if (!action.changes()) return name(i);
    return fmt::format("{}: {}{}", name(i), subject(), value_text(action.gives));
  }

  /// "it returned 5".
  [[nodiscard]] std::string claim() const {
    const std::string& f = history_.f_text(answer_.invoke);
    if (mutex_) return fmt::format("it {}d the mutex", f);
    const std::string_view verb = f == "read" ? "returned" : failed(answer_) ? "saw" : "expected";
    return fmt::format("it {} {}", verb, wanted_text());
  }

  [[nodiscard]] std::string stuck_text() const {
    const std::string start = describe(history_, answer_) + " cannot come next: ";
    if (action_.kind != ActionKind::kDeny) return fmt::format("{}{}, but {}", start, claim(), state_text_);
    constexpr std::string_view kText =
        "{}its mismatch implies that the register did not hold {} at some point during the operation, but "
        "{}, and no other operation could have changed it";
    return fmt::format(kText, start, wanted_text(), state_text_);
  }

  [[nodiscard]] bool failed(const OperationRow& operation) const {
    return operation.completed() && history_.type(operation.complete) == OpType::kFail;
  }
  [[nodiscard]] bool writes(const OperationRow& operation, Cell value) const {
    return written_by(history_, names_, operation) == value;
  }
  /// A compare-and-set that saw what it expected, and says that it did not.
  [[nodiscard]] bool contradicts_itself() const {
    if (action_.kind != ActionKind::kObserve || !failed(answer_)) return false;
    const auto pair = history_.pool().as_pair(history_.value(answer_.invoke));
    return pair && pair->first == problem_.values[action_.expects];
  }

  /// Nothing: none or several wrote it, or it was there at the beginning.
  [[nodiscard]] const OperationRow* only_writer(Cell value) const {
    if (value == problem_.values[problem_.initial]) return nullptr;
    const OperationRow* writer = nullptr;
    for (const OperationRow& other : slice_.operations) {
      if (!writes(other, value) || failed(other)) continue;
      if (writer != nullptr) return nullptr;
      writer = &other;
    }
    return writer;
  }

  [[nodiscard]] Origin find_origin() const {
    Origin origin;
    for (const OperationRow& other : slice_.operations) {
      if (other.invoke == answer_.invoke || !writes(other, problem_.values[action_.expects])) continue;
      if (failed(other)) {
        origin.aborted = &other;
      } else if (other.invoke < answer_.complete) {
        origin.writer = &other;
      } else if (origin.late == nullptr) {
        origin.late = &other;
      }
    }
    return origin;
  }

  /// The value was never there, whatever the order.
  void add_impossible(Witness& witness, const Origin& origin) const {
    const std::string value = wanted_text();
    const std::string why = origin.aborted != nullptr
                                ? fmt::format("only a failed operation ever wrote {}", value)
                            : origin.late != nullptr ? fmt::format("{} was first written later", value)
                                                     : fmt::format("no operation ever wrote {}", value);
    witness.stuck.push_back(step(
        answer_, fmt::format("{} cannot be right: {}, but {}", describe(history_, answer_), claim(), why)));
    if (origin.aborted != nullptr) {
      witness.stuck.push_back(
          step(*origin.aborted, describe(history_, *origin.aborted) + " failed, so it did not happen"));
    } else if (origin.late != nullptr) {
      add_bystander(witness, *origin.late,
                    describe(history_, *origin.late) + " was invoked after that response");
    }
  }

  /// Says who wrote what the answer is about, and why that is no longer there.
  void add_writer(Witness& witness, const OperationRow& writer) const {
    const auto is_writer = [&](const WitnessStep& step) { return step.invoke == writer.invoke; };
    if (std::any_of(witness.stuck.begin(), witness.stuck.end(), is_writer)) return;  // It has its sentence.
    const std::string name_of_writer = describe(history_, writer);
    std::string& why = witness.stuck.front().text;
    why += fmt::format("; {} was written by {}", wanted_text(), name_of_writer);
    if (std::any_of(witness.longest.begin(), witness.longest.end(), is_writer)) {
      why += ", and then overwritten";
      return;
    }
    const bool over = furthest_.last_change && writer.completed() &&
                      writer.complete < operation(*furthest_.last_change).invoke;
    add_bystander(
        witness, writer,
        over ? fmt::format("{} completed before {} began", name_of_writer, name(*furthest_.last_change))
             : name_of_writer + " is ordered before these operations");
  }

  /// The answer is the value of the beginning: says who had written over it by then.
  void add_beginning(Witness& witness) const {
    std::string& why = witness.stuck.front().text;
    why += fmt::format("; {} was only the initial value", wanted_text());
    const OperationRow* first = nullptr;
    for (const OperationRow& other : slice_.operations) {
      if (other.invoke > answer_.invoke) break;
      if (!other.completed() || other.complete > answer_.invoke || failed(other)) continue;
      if (history_.type(other.complete) != OpType::kOk || !written_by(history_, names_, other)) continue;
      if (first == nullptr || other.complete < first->complete) first = &other;
    }
    const auto is_first = [&](const WitnessStep& step) { return step.invoke == first->invoke; };
    if (first == nullptr || std::any_of(witness.longest.begin(), witness.longest.end(), is_first)) return;
    why += ", and was overwritten by " + describe(history_, *first);
    add_bystander(witness, *first, describe(history_, *first) + " overwrote the initial value");
  }

  /// The values that would lead to the one that the stuck operation looks for, by operations of the core.
  [[nodiscard]] std::vector<bool> find_useful() const {
    std::vector<bool> useful(problem_.values.size());
    useful[action_.expects] = true;
    for (bool grown = true; grown;) {
      grown = false;
      for (const RegisterOp& op : problem_.ops) {
        if (op.action.kind != ActionKind::kCas || !useful[op.action.gives] || useful[op.action.expects])
          continue;
        grown = useful[op.action.expects] = true;
      }
    }
    return useful;
  }

  /// Operations that could have led there, had they fitted, and are not in the order.
  [[nodiscard]] std::vector<std::size_t> unused() const {
    std::vector<std::size_t> out;
    if (furthest_.placed > furthest_.tail.size()) return out;
    const std::vector<bool> useful = find_useful();
    const std::size_t end = problem_.ops[furthest_.returning].response;
    for (std::size_t i = 0; i < problem_.ops.size() && out.size() < kUnusedMax; ++i) {
      const RegisterOp& op = problem_.ops[i];
      if (op.definite() || op.invoke > end || !op.action.changes() || !useful[op.action.gives]) continue;
      const auto& tail = furthest_.tail;
      if (std::find(tail.begin(), tail.end(), i) == tail.end()) out.push_back(i);
    }
    return out;
  }

  [[nodiscard]] std::string unused_text(std::size_t i) const {
    const Action& action = problem_.ops[i].action;
    if (!action.fits(state())) {
      return fmt::format("{} cannot come next: it expects {}, but {}{}", name(i), value_text(action.expects),
                         subject(), value_text(state()));
    }
    return fmt::format("{} may come next, but no order that continues from there explains the response above",
                       name(i));
  }

  const HistoryTable& history_;
  const RegisterNames names_;
  const KeySlice& slice_;
  const RegisterProblem& problem_;
  const Furthest& furthest_;
  const OperationRow& answer_;  ///< the one that no order explains
  const Action& action_;        ///< what it says of the register
  const bool mutex_;
  const std::string state_text_;  ///< "the register holds 5 since ..."
};

}  // namespace

std::string describe(const HistoryTable& history, const OperationRow& operation) {
  std::string out = fmt::format("p{} {} (invoked {}, ", history.process(operation.invoke),
                                what(history, operation), history.when(operation.invoke));
  if (!operation.completed()) return out + "never answered)";
  const OpType type = history.type(operation.complete);
  if (type == OpType::kInfo) return out + "outcome unknown)";
  return out + fmt::format("{} {})", type == OpType::kOk ? "ok" : "failed", history.when(operation.complete));
}

Witness explain(const HistoryTable& history, const KeySlice& slice, const ViolationCore& core) {
  return Explainer(history, slice, core).run();
}

}  // namespace ordeal
