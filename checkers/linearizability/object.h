#pragma once
// What a correct object does when it does one operation at a time: the sequential specification that
// linearizability is judged against. One object judges one key of one history; its operations are translated
// to actions first, then the search asks what they do.

#include "checkers/keyed_checker.h"
#include "checkers/linearizability/register_action.h"
#include "checkers/linearizability/search_result.h"
#include "checkers/linearizability/timeline.h"
#include "common/result.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

/// What an operation does and what it answered, as a number. Operations with equal actions do the same.
using ActionId = std::uint32_t;

/// A state that no remaining operation looks at.
inline constexpr StateId kForgotten = ~StateId{0};

struct ObjectOp {
  std::uint32_t operation = 0;  ///< position in the key's slice
  ActionId action = 0;
  std::uint32_t invoke = 0;  ///< position in the history
  std::uint32_t response = kNever;

  [[nodiscard]] bool definite() const { return response != kNever; }
};

/// Operations in order of invocation.
using ObjectProblem = std::vector<ObjectOp>;

/// Operations of an object told as those of a register: an order of the ones is an order of the others.
struct RegisterView {
  std::vector<Action> actions;  ///< one for each
  ValueId initial = kUnobserved;
  ValueId values = 0;  ///< all numbers of values are below
};

/// What was decided without a search.
struct Decided {
  bool valid = false;
  std::vector<std::uint32_t> order;  ///< of valid: positions in the problem
};

class SequentialObject {
 public:
  SequentialObject() = default;
  SequentialObject(const SequentialObject&) = delete;
  SequentialObject& operator=(const SequentialObject&) = delete;
  virtual ~SequentialObject() = default;

  /// The user's model may give any meaning to an operation's name, and has its own words for a violation.
  [[nodiscard]] virtual bool is_own_model() const { return false; }

  // Translation.

  /// Whether an operation that failed shows something of the state. It is then translated too, as kFail.
  [[nodiscard]] virtual bool learns_from(const OperationRow& /*failed*/) const { return false; }
  /// The action of an operation that did not fail; nothing when it constrains nothing. `outcome` is kOk or
  /// kInfo. The error says what is wrong, without the operation's position.
  [[nodiscard]] virtual Result<std::optional<ActionId>> translate(const OperationRow& operation,
                                                                  OpType outcome) = 0;
  /// Operations of different parts have nothing to do with each other, so each part is judged by itself;
  /// asked when all operations are translated.
  [[nodiscard]] virtual std::uint32_t part(ActionId /*action*/) const { return 0; }
  /// Told of every operation with a known outcome, before the search: how many events there are up to its
  /// response.
  virtual void looked_at_until(ActionId /*action*/, std::uint32_t /*event*/) {}

  /// All operations of a problem as those of a register whose written values are all different, which can be
  /// decided without a search; nothing when they are none, or it cannot tell.
  [[nodiscard]] virtual std::optional<RegisterView> as_register(const ObjectProblem& /*problem*/) const {
    return std::nullopt;
  }

  /// The same for objects that have another way to be decided without a search.
  [[nodiscard]] virtual std::optional<Decided> decide(const ObjectProblem& /*problem*/) const {
    return std::nullopt;
  }
  /// The first answer that shows what nobody had made by then, so that no order explains it, by position in
  /// the problem; nothing when there is none, or it cannot tell. See impossible.h.
  [[nodiscard]] virtual std::optional<std::size_t> first_impossible(const ObjectProblem& /*problem*/) const {
    return std::nullopt;
  }

  // The search.

  /// Told before the search, for an object that takes long to answer.
  virtual void limit(const Budget& /*budget*/) {}
  /// After an error, `apply` refuses all that it was not asked before, and a search proves nothing.
  [[nodiscard]] virtual Status status() const { return {}; }
  /// Each search begins with this.
  [[nodiscard]] virtual StateId initial() = 0;
  /// Whether the action never changes any state.
  [[nodiscard]] virtual bool looks(ActionId action) const = 0;
  /// The state after the action; nothing when its answer would be wrong.
  [[nodiscard]] virtual std::optional<StateId> apply(ActionId action, StateId state) = 0;
  /// kForgotten, when nothing looks at the state from this event on; else the state.
  [[nodiscard]] virtual StateId forget(StateId state, std::uint32_t /*event*/) const { return state; }
  /// Whether operations of unknown outcome can wait until directly before the first answer that shows what
  /// they did, and come there in any order.
  [[nodiscard]] virtual bool unknown_can_wait() const { return false; }
  /// Requires: unknown_can_wait().
  [[nodiscard]] virtual bool shows(ActionId /*answer*/, ActionId /*unknown*/) const { return true; }
  /// Memory of the states, in bytes.
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;

  // The story.

  /// Operations with the same number can be left out together: if all have an order, the rest has one.
  /// Nothing: it has to stay.
  [[nodiscard]] virtual std::optional<std::uint32_t> group(ActionId action) const = 0;
  /// Whether the story is still true without the group, and a certificate has a step that leaves it out. If
  /// not, only a minimised history does without.
  [[nodiscard]] virtual bool story_does_without(ActionId /*action*/) const { return true; }
  /// Whether the action is legal in some state that the latest search came to. Requires: is_own_model().
  [[nodiscard]] virtual bool fits_a_reached_state(ActionId /*action*/) { return false; }
  /// "the queue holds [1 2]".
  [[nodiscard]] virtual std::string state_text(StateId state) const = 0;
  /// "it returned 3, but the first element is 2". Requires: !apply(action, state).
  [[nodiscard]] virtual std::string refusal(ActionId action, StateId state) const = 0;
};

/// Makes the object for one key of a history; both outlive it.
using ObjectFactory =
    std::function<std::unique_ptr<SequentialObject>(const HistoryTable& history, const KeySlice& slice)>;

}  // namespace ordeal
