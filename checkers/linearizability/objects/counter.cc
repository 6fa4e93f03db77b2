#include <fmt/format.h>

#include <array>

#include "checkers/linearizability/objects/objects.h"
#include "checkers/linearizability/objects/state_table.h"

namespace ordeal {
namespace {

struct CounterAction {
  bool read = false;
  std::int64_t number = 0;                    ///< what is added, or what was read
  std::optional<std::int64_t> returned = {};  ///< the number that an increment or a decrement answered
  bool echoes = false;                        ///< that number is its argument

  friend auto operator<=>(const CounterAction&, const CounterAction&) = default;
};

/// Redis returns the new sum, fetch-and-add the old one, and many clients repeat the argument. All answers of
/// a counter do the same, so the state has a bit for each way that fits the answers so far.
using Ways = std::uint64_t;
constexpr Ways kNewSum = 1;
constexpr Ways kOldSum = 2;
constexpr Ways kArgument = 4;

class Counter final : public SequentialObject {
 public:
  explicit Counter(const HistoryTable& history) : history_(history) {}

  Result<std::optional<ActionId>> translate(const OperationRow& operation, OpType outcome) override {
    const std::string& f = history_.f_text(operation.invoke);
    if (f == "read") {
      if (outcome != OpType::kOk) return std::optional<ActionId>();
      return action(true, operation.complete, std::nullopt, 1);
    }
    if (f == "add") return action(false, operation.invoke, std::nullopt, 1);
    if (f == "increment" || f == "decrement")
      return action(
          false, operation.invoke, 1, f == "increment" ? 1 : -1, returned_by(operation, outcome),
          outcome == OpType::kOk && history_.value(operation.complete) == history_.value(operation.invoke));
    return Error{ErrorCode::kUnsupported,
                 fmt::format("{}, but a counter supports only add, increment, decrement and read", f)};
  }

  StateId initial() override { return number(0, kNewSum | kOldSum | kArgument); }
  [[nodiscard]] bool looks(ActionId id) const override {
    return actions_[id].read || (actions_[id].number == 0 && !actions_[id].returned);
  }
  std::optional<StateId> apply(ActionId id, StateId state) override {
    const CounterAction& action = actions_[id];
    if (action.read) return sum(state) == action.number ? std::optional(state) : std::nullopt;
    const std::int64_t next = sum(state) + action.number;
    if (!action.returned) return number(next, ways(state));
    const Ways fitting =
        ways(state) & ((*action.returned == next ? kNewSum : 0) |
                       (*action.returned == sum(state) ? kOldSum : 0) | (action.echoes ? kArgument : 0));
    return fitting == 0 ? std::nullopt : std::optional(number(next, fitting));
  }
  [[nodiscard]] std::uint64_t bytes() const override { return states_.bytes(); }

  [[nodiscard]] std::optional<std::uint32_t> group(ActionId id) const override {
    return actions_[id].read ? std::optional(id) : std::nullopt;
  }
  [[nodiscard]] std::string state_text(StateId state) const override {
    return fmt::format("the counter is {}", sum(state));
  }
  [[nodiscard]] std::string refusal(ActionId id, StateId state) const override {
    const CounterAction& action = actions_[id];
    if (!action.returned)
      return fmt::format("it returned {}, but the counter is {}", action.number, sum(state));
    return fmt::format("it returned {}, but it takes the counter from {} to {}{}", *action.returned,
                       sum(state), sum(state) + action.number,
                       ways(state) == kNewSum     ? ", and earlier ones returned the new sum"
                       : ways(state) == kOldSum   ? ", and earlier ones returned the old sum"
                       : ways(state) == kArgument ? ", and earlier ones returned their argument"
                                                  : "");
  }

 private:
  [[nodiscard]] std::optional<std::int64_t> returned_by(const OperationRow& operation, OpType outcome) const {
    if (outcome != OpType::kOk) return std::nullopt;
    const Value answer = history_.pool().value(history_.value(operation.complete));
    return answer.as_int() == nullptr ? std::nullopt : std::optional(*answer.as_int());
  }

  /// The number at an event of the history, or `otherwise` when there is none.
  Result<std::optional<ActionId>> action(bool read, std::uint32_t event,
                                         std::optional<std::int64_t> otherwise, std::int64_t sign,
                                         std::optional<std::int64_t> returned = {}, bool echoes = false) {
    Value value = history_.pool().value(history_.value(event));
    if (value.is_nil() && otherwise) value = *otherwise;
    const std::int64_t* number = value.as_int();
    if (number == nullptr || *number == std::numeric_limits<std::int64_t>::min()) {
      return Error{ErrorCode::kInvalidArgument, fmt::format("{} {}, but a counter holds only integers",
                                                            history_.f_text(event), to_text(value))};
    }
    if (!read && __builtin_add_overflow(added_, *number < 0 ? -*number : *number, &added_))
      return Error{ErrorCode::kUnsupported, "an add that may overflow the 64-bit sum"};
    return std::optional<ActionId>(actions_.number(
        {.read = read, .number = sign * *number, .returned = returned, .echoes = returned && echoes}));
  }

  StateId number(std::int64_t sum, Ways ways) {
    return states_.number(std::array{static_cast<std::uint64_t>(sum), ways});
  }
  [[nodiscard]] Ways ways(StateId state) const { return states_[state][1]; }
  [[nodiscard]] std::int64_t sum(StateId state) const { return static_cast<std::int64_t>(states_[state][0]); }

  const HistoryTable& history_;
  std::int64_t added_ = 0;  ///< what was added and subtracted, without signs
  Numbering<CounterAction> actions_;
  StateTable states_;
};

}  // namespace

ObjectFactory make_counter() {
  return [](const HistoryTable& history, const KeySlice&) { return std::make_unique<Counter>(history); };
}

}  // namespace ordeal
