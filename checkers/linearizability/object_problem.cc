#include "checkers/linearizability/object_problem.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "checkers/completion.h"
#include "checkers/linearizability/decide_as_register.h"
#include "checkers/linearizability/explain.h"
#include "checkers/linearizability/search_engine.h"

namespace ordeal {
namespace {

constexpr std::uint64_t kShrinkWorkMax = 20'000'000;  ///< operations looked at over all attempts to shrink
constexpr std::size_t kWaitingMax = 6;

/// An object as the search engine wants it: unknown operations are worth a try wherever they change the state
/// to one that something looks at.
class ObjectRules {
 public:
  /// `impossible`: the first answer that no order explains, if one is known.
  ObjectRules(SequentialObject& object, const ObjectProblem& problem, std::optional<std::size_t> impossible)
      : object_(object) {
    std::vector<Interval> definite;
    for (std::uint32_t i = 0; i < problem.size(); ++i) {
      if (!problem[i].definite()) continue;
      if (impossible == i) impossible_ = static_cast<std::uint32_t>(definite.size());
      definite.push_back({.source = i, .invoke = problem[i].invoke, .response = problem[i].response});
      actions_.push_back(problem[i].action);
    }
    timeline_ = make_timeline(definite);
    std::map<ActionId, std::size_t> numbers;
    for (std::uint32_t i = 0; i < problem.size(); ++i) {
      if (problem[i].definite() || object.looks(problem[i].action)) continue;
      const auto [it, fresh] = numbers.emplace(problem[i].action, classes_.size());
      if (fresh) {
        classes_.emplace_back();
        class_actions_.push_back(problem[i].action);
      }
      classes_[it->second].invoked.push_back(timeline_.events_before(problem[i].invoke));
      classes_[it->second].sources.push_back(i);
    }
    for (std::uint32_t i = 0; i < timeline_.events.size(); ++i) {
      if (timeline_.events[i].response) object.looked_at_until(actions_[timeline_.events[i].op], i + 1);
    }
  }

  [[nodiscard]] const Timeline& timeline() const { return timeline_; }
  [[nodiscard]] const std::vector<UnknownClass>& classes() const { return classes_; }

  [[nodiscard]] bool looks(std::uint32_t op) const { return object_.looks(actions_[op]); }
  [[nodiscard]] std::optional<StateId> apply(std::uint32_t op, StateId state) const {
    return object_.apply(actions_[op], state);
  }
  [[nodiscard]] std::optional<StateId> apply_unknown(std::uint32_t number, StateId state) const {
    return object_.apply(class_actions_[number], state);
  }
  [[nodiscard]] StateId forget(StateId state, std::uint32_t event) const {
    return object_.forget(state, event);
  }
  [[nodiscard]] static bool is_useless(std::uint32_t /*number*/, std::uint32_t /*event*/) { return false; }
  [[nodiscard]] std::uint64_t bytes() const { return object_.bytes(); }
  [[nodiscard]] std::optional<std::uint32_t> impossible() const { return impossible_; }

  template <class View>
  void list_unknown(const View& view, StateId state, std::vector<std::uint32_t>& out) const {
    if (object_.unknown_can_wait()) return list_shown(view, state, out);
    for (std::uint32_t number = 0; number < classes_.size(); ++number) {
      if (is_worth_a_try(view, state, number)) out.push_back(number);
    }
  }

 private:
  template <class View>
  [[nodiscard]] bool is_worth_a_try(const View& view, StateId state, std::uint32_t number) const {
    if (!view.available(number)) return false;
    const std::optional<StateId> next = apply_unknown(number, state);
    return next && *next != state && object_.forget(*next, view.event()) != kForgotten;
  }
  /// For each open answer the first that it shows: it needs all of them, so their order makes no difference.
  template <class View>
  void list_shown(const View& view, StateId state, std::vector<std::uint32_t>& out) const {
    view.for_each_open([&](std::uint32_t op) {
      for (std::uint32_t number = 0; number < classes_.size(); ++number) {
        if (!object_.shows(actions_[op], class_actions_[number]) || !is_worth_a_try(view, state, number))
          continue;
        if (std::ranges::find(out, number) == out.end()) out.push_back(number);
        return;
      }
    });
  }

  SequentialObject& object_;
  Timeline timeline_;
  std::vector<ActionId> actions_;  ///< by position in Timeline::ops
  std::optional<std::uint32_t> impossible_;
  std::vector<UnknownClass> classes_;
  std::vector<ActionId> class_actions_;
};

class ObjectShrinker {
 public:
  /// `further`: also without what the story needs.
  ObjectShrinker(SequentialObject& object, ObjectCore core, const Budget& budget, bool further)
      : object_(object), core_(std::move(core)), budget_(budget), further_(further) {}

  ObjectCore run() && {
    accept(cut_after(object_, core_.problem, core_.end()));
    std::optional<ObjectProblem> smallest;
    if (smaller_ && only_looks_may_go()) smallest = keep_needed_looks(object_, *smaller_);
    if (smallest) {
      smaller_ = std::move(smallest);
    } else {
      leave_out_groups();
    }
    if (smaller_) search_it(*std::exchange(smaller_, std::nullopt));
    return std::move(core_);
  }

 private:
  [[nodiscard]] bool only_looks_may_go() const {
    return std::ranges::none_of(
        problem(), [&](const ObjectOp& op) { return object_.group(op.action) && !object_.looks(op.action); });
  }
  void leave_out_groups() {
    std::vector<std::uint32_t> groups = list_groups();
    for (std::size_t size = std::max<std::size_t>(groups.size() / 2, 1); !groups.empty(); size /= 2) {
      const std::size_t before = groups.size();
      sweep(groups, size);
      if (size == 1 && (groups.size() == before || exhausted())) break;
      if (size == 1) size = 2;  // again, one by one
    }
  }
  [[nodiscard]] std::vector<std::uint32_t> list_groups() const {
    std::vector<std::uint32_t> groups;
    for (const ObjectOp& op : problem()) {
      const auto group = object_.group(op.action);
      if (group && (further_ || object_.story_does_without(op.action))) groups.push_back(*group);
    }
    std::ranges::sort(groups);
    groups.erase(std::unique(groups.begin(), groups.end()), groups.end());
    return groups;
  }

  /// Tries to leave out `size` neighbours at a time; what could be is taken off the list.
  void sweep(std::vector<std::uint32_t>& groups, std::size_t size) {
    std::vector<std::uint32_t> left;
    for (std::size_t begin = 0; begin < groups.size(); begin += size) {
      const auto first = groups.begin() + static_cast<std::ptrdiff_t>(begin);
      const auto last = groups.begin() + static_cast<std::ptrdiff_t>(std::min(begin + size, groups.size()));
      ObjectProblem rest;
      for (const ObjectOp& op : problem()) {
        const auto group = object_.group(op.action);
        if (!group || !std::binary_search(first, last, *group)) rest.push_back(op);
      }
      if (exhausted() || !accept(std::move(rest))) left.insert(left.end(), first, last);
    }
    groups = std::move(left);
  }

  [[nodiscard]] bool exhausted() const {
    return work_ >= kShrinkWorkMax || steps_ >= budget_.steps_max || stopped_;
  }

  [[nodiscard]] const ObjectProblem& problem() const { return smaller_ ? *smaller_ : core_.problem; }

  /// Keeps the problem if it has no order.
  bool accept(ObjectProblem problem) {
    work_ += problem.size() + 1;
    const std::optional<bool> order = has_order(object_, problem);
    if (!order) return search_it(std::move(problem));
    if (!*order) smaller_ = std::move(problem);
    return !*order;
  }
  bool search_it(ObjectProblem problem) {
    Budget rest = budget_;
    rest.steps_max = budget_.steps_max - std::min(steps_, budget_.steps_max);
    SearchResult result = search(object_, problem, rest);
    steps_ += result.steps;
    stopped_ = stopped_ || result.end == SearchEnd::kStopped;
    if (result.end != SearchEnd::kNone) return false;
    const bool is_same =
        !further_ || !object_.is_own_model() || keeps_violation(problem[result.furthest->returning]);
    stopped_ = stopped_ || !object_.status().ok();
    if (!is_same || !object_.status().ok()) return false;
    core_ = {.problem = std::move(problem), .furthest = std::move(*result.furthest)};
    smaller_.reset();
    return true;
  }

  /// Nothing is known of what an own model's operations depend on. Without the write that it saw, a stale
  /// read is still illegal, but for another reason. So an answer that fitted some state must go on to fit
  /// one.
  bool keeps_violation(const ObjectOp& offender) {
    if (offender.response != core_.end()) return false;
    if (!fitted_) fitted_ = object_.fits_a_reached_state(offender.action);
    return !*fitted_ || object_.fits_a_reached_state(offender.action);
  }

  SequentialObject& object_;
  ObjectCore core_;
  std::optional<bool> fitted_;            ///< of the first search, from which nothing was left out yet
  std::optional<ObjectProblem> smaller_;  ///< has no order either; how far one can go was not asked yet
  const Budget& budget_;
  const bool further_;
  std::uint64_t work_ = 0;
  std::uint64_t steps_ = 0;
  bool stopped_ = false;
};

/// Whether a good answer repeats what was written, if it says anything. An add to a set, or a removal, may
/// say whether it changed the set.
bool repeats_argument(const HistoryTable& history, const OperationRow& operation) {
  constexpr std::array<std::string_view, 7> kWriters = {"add",   "append", "enqueue", "put",
                                                        "write", "remove", "txn"};
  if (!operation.completed()) return false;
  const std::string& f = history.f_text(operation.invoke);
  if (std::ranges::find(kWriters, f) == kWriters.end()) return false;
  Value made;
  const bool boolean = history.pool().value(history.value(operation.complete), made).as_bool() != nullptr;
  return !boolean || (f != "add" && f != "remove");
}

}  // namespace

Result<std::vector<ObjectProblem>> make_object_problems(SequentialObject& object, const HistoryTable& history,
                                                        const KeySlice& slice) {
  ObjectProblem all;
  for (std::uint32_t i = 0; i < slice.operations.size(); ++i) {
    const OperationRow& operation = slice.operations[i];
    const OpType outcome = operation.completed() ? history.type(operation.complete) : OpType::kInfo;
    if (outcome == OpType::kFail && !object.learns_from(operation)) continue;
    if (!object.is_own_model() && repeats_argument(history, operation)) {
      if (Status same = check_completion(history, operation); !same.ok()) return same.error();
    }
    Result<std::optional<ActionId>> action = object.translate(operation, outcome);
    if (!action.ok())
      return Error{action.error().code, fmt::format("operation {} is {}", history.number(operation.invoke),
                                                    action.error().message)};
    if (!*action) continue;
    all.push_back({.operation = i,
                   .action = **action,
                   .invoke = operation.invoke,
                   .response = outcome == OpType::kInfo ? kNever : operation.complete});
  }
  std::map<std::uint32_t, ObjectProblem> parts;
  for (const ObjectOp& op : all) parts[object.part(op.action)].push_back(op);
  std::vector<ObjectProblem> problems;
  for (auto& [part, problem] : parts) problems.push_back(std::move(problem));
  return problems;
}

ObjectProblem cut_after(const SequentialObject& object, const ObjectProblem& problem,
                        std::uint32_t position) {
  ObjectProblem prefix;
  prefix.reserve(problem.size());
  for (ObjectOp op : problem) {
    if (op.invoke > position) break;
    if (op.definite() && op.response > position) op.response = kNever;
    if (op.definite() || !object.looks(op.action)) prefix.push_back(op);
  }
  return prefix;
}

SearchResult search(SequentialObject& object, const ObjectProblem& problem, const Budget& budget) {
  std::optional<std::size_t> impossible;
  if (budget.steps_max > 0 && !budget.stopped()) {
    RegisterResult decided = decide_as_register(object, problem);
    if (decided.result) return *std::move(decided.result);
    impossible = decided.impossible;
  }
  if (!impossible) impossible = object.first_impossible(problem);
  ObjectRules rules(object, problem, impossible);
  const StateId initial = object.initial();
  return SearchEngine(rules.timeline(), rules.classes(), rules, budget).run(std::span(&initial, 1));
}

ObjectCore shrink(SequentialObject& object, ObjectCore core, const Budget& budget) {
  return ObjectShrinker(object, std::move(core), budget, false).run();
}

ObjectProblem shrink_further(SequentialObject& object, const ObjectCore& core, const Budget& budget) {
  return ObjectShrinker(object, core, budget, true).run().problem;
}

Witness explain(SequentialObject& object, const HistoryTable& history, const KeySlice& slice,
                const ObjectCore& core) {
  const Furthest& furthest = core.furthest;
  const auto step = [&](std::size_t i, std::string text) {
    const OperationRow& operation = slice.operations[core.problem[i].operation];
    return WitnessStep{
        .invoke = operation.invoke,
        .complete = operation.completed() ? std::optional<std::size_t>(operation.complete) : std::nullopt,
        .text = describe(history, operation) + std::move(text)};
  };
  Witness witness;
  witness.key = slice.key;
  // The states are known when the story begins at the beginning; else only the last one is.
  const bool whole = furthest.placed == furthest.tail.size();
  StateId state = whole ? object.initial() : furthest.state;
  for (const std::size_t i : furthest.tail) {
    if (whole) state = object.apply(core.problem[i].action, state).value_or(state);
    const bool tells = whole && !object.looks(core.problem[i].action);
    witness.longest.push_back(step(i, tells ? ": " + object.state_text(state) : std::string()));
  }
  witness.state = state == kForgotten ? "a state that no response reveals" : object.state_text(state);
  const auto accuse = [&](std::size_t i) {
    const bool fits = state == kForgotten || object.apply(core.problem[i].action, state);
    if (!fits) return " cannot come next: " + object.refusal(core.problem[i].action, state);
    return std::string(
        state == kForgotten
            ? " cannot come next: no order of the concurrent operations produces its response"
            : " may come next, but no order that continues from there explains every response");
  };
  witness.stuck.push_back(step(furthest.returning, accuse(furthest.returning)));
  if (object.is_own_model()) {
    const ActionId action = core.problem[furthest.returning].action;
    witness.is_of_own_model = true;
    witness.why = witness.stuck.front().text;
    if (!object.apply(action, state)) witness.summary = object.refusal(action, state);
  }
  for (std::size_t i = 0; i < furthest.waiting.size() && i < kWaitingMax; ++i) {
    witness.stuck.push_back(step(furthest.waiting[i], accuse(furthest.waiting[i])));
    witness.stuck.back().bystander = true;
  }
  return witness;
}

}  // namespace ordeal
