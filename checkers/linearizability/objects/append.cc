#include <fmt/format.h>

#include <algorithm>

#include "checkers/dense_numbers.h"
#include "checkers/linearizability/objects/append_writers.h"
#include "checkers/linearizability/objects/objects.h"
#include "checkers/linearizability/objects/state_table.h"
#include "checkers/linearizability/objects/text_parts.h"

namespace ordeal {
namespace {

struct AppendAction {
  TrieOp::Kind kind = TrieOp::Kind::kRead;
  StateId state = 0;                 ///< what was put or read, or what appending to nothing gives
  std::vector<std::uint32_t> units;  ///< what is appended
};

/// States are the nodes of a trie of everything that was put or read, and of what appends make of it: to
/// append is a step down, to compare is to compare numbers. Nearly all states are dead ends that no later
/// read shows. The steps, called units, are elements of lists or parts of texts.
class Append final : public SequentialObject {
 public:
  Append(const HistoryTable& history, const KeySlice& slice)
      : history_(history),
        lists_(has_lists(history, slice)),
        parts_(lists_ ? std::vector<std::string_view>() : texts_written(history, slice)) {}

  Result<std::optional<ActionId>> translate(const OperationRow& operation, OpType outcome) override {
    using Kind = TrieOp::Kind;
    const std::string& f = history_.f_text(operation.invoke);
    if (f == "read" || f == "get") {
      if (outcome != OpType::kOk) return std::optional<ActionId>();
      return whole(Kind::kRead, f, operation.complete);
    }
    if (f == "write" || f == "put") return whole(Kind::kPut, f, operation.invoke);
    if (f != "append")
      return Error{ErrorCode::kUnsupported,
                   fmt::format("{}, but this model supports only append, read (get) and write (put)", f)};
    const Cell value = history_.value(operation.invoke);
    if (lists_) return number(Kind::kAppend, child(kRoot, element(history_.pool().value(value))));
    if (const auto text = history_.pool().as_string(value)) return number(Kind::kAppend, written(*text));
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("append {}, but reads return strings, so only strings can be appended",
                             to_text(history_.pool().value(value)))};
  }

  void looked_at_until(ActionId id, std::uint32_t event) override {
    if (actions_[id].kind != TrieOp::Kind::kRead) return;
    live_until_.resize(trie_.parents.size());
    for (StateId node = actions_[id].state; live_until_[node] < event; node = trie_.parents[node]) {
      live_until_[node] = event;
      if (node == kRoot) break;
    }
  }

  [[nodiscard]] std::optional<RegisterView> as_register(const ObjectProblem& problem) const override {
    std::vector<TrieOp> ops;
    ops.reserve(problem.size());
    for (const ObjectOp& op : problem) {
      const AppendAction& action = actions_[op.action];
      const bool one_unit = action.state != kRoot && trie_.parents[action.state] == kRoot;
      if (action.kind != TrieOp::Kind::kRead && !one_unit) return std::nullopt;
      ops.push_back({.kind = action.kind,
                     .node = action.state,
                     .unit = trie_.units[action.state],
                     .invoke = op.invoke,
                     .response = op.response});
    }
    return view_as_register(trie_, ops);
  }

  [[nodiscard]] std::optional<std::size_t> first_impossible(const ObjectProblem& problem) const override {
    std::vector<std::uint32_t> begun(trie_.unit_count, kNever);  // by unit: when the first began to write it
    StateId last = kRoot;                                        // of what was read
    for (const ObjectOp& op : problem) {
      const AppendAction& action = actions_[op.action];
      if (action.kind == TrieOp::Kind::kRead) {
        last = std::max(last, action.state);
        continue;
      }
      for (const std::uint32_t unit : units_of(action.state)) begun[unit] = std::min(begun[unit], op.invoke);
    }
    std::vector<std::uint32_t> possible(last + 1);  // by node: when all of it had begun
    for (StateId node = kRoot + 1; node <= last; ++node)
      possible[node] = std::max(possible[trie_.parents[node]], begun[trie_.units[node]]);
    std::optional<std::size_t> first;
    for (std::size_t i = 0; i < problem.size(); ++i) {
      const AppendAction& action = actions_[problem[i].action];
      if (action.kind != TrieOp::Kind::kRead || possible[action.state] < problem[i].response) continue;
      if (!first || problem[i].response < problem[*first].response) first = i;
    }
    return first;
  }

  StateId initial() override { return kRoot; }
  [[nodiscard]] bool looks(ActionId id) const override {
    const AppendAction& action = actions_[id];
    return action.kind == TrieOp::Kind::kRead ||
           (action.kind == TrieOp::Kind::kAppend && action.units.empty());
  }
  std::optional<StateId> apply(ActionId id, StateId state) override {
    const AppendAction& action = actions_[id];
    if (action.kind == TrieOp::Kind::kPut) return action.state;
    if (action.kind == TrieOp::Kind::kRead)
      return action.state == state ? std::optional(state) : std::nullopt;
    for (const std::uint32_t unit : action.units) {
      if (state == kForgotten) break;
      state = child(state, unit);
    }
    return state;
  }
  [[nodiscard]] StateId forget(StateId state, std::uint32_t event) const override {
    return state < live_until_.size() && live_until_[state] > event ? state : kForgotten;
  }
  [[nodiscard]] std::uint64_t bytes() const override {
    return trie_.parents.capacity() * 2 * sizeof(StateId) + children_.size() * sizeof(std::uint64_t) * 2;
  }

  [[nodiscard]] std::optional<std::uint32_t> group(ActionId id) const override {
    return looks(id) ? std::optional(id) : std::nullopt;
  }
  [[nodiscard]] std::string state_text(StateId state) const override {
    const std::vector<std::uint32_t> held = shown(state);
    return fmt::format("the {} is {}", lists_ ? "list" : "text",
                       text(held, held.size() > kShown ? held.size() - kShown : 0));
  }
  [[nodiscard]] std::string refusal(ActionId id, StateId state) const override {
    const std::vector<std::uint32_t> read = shown(actions_[id].state);
    const std::vector<std::uint32_t> held = shown(state);
    const auto same = static_cast<std::size_t>(std::ranges::mismatch(read, held).in1 - read.begin());
    return fmt::format("it returned {}, but the {} is {}", around(read, same), lists_ ? "list" : "text",
                       around(held, same));
  }

 private:
  static constexpr StateId kRoot = 0;
  static constexpr std::size_t kShown = 64;  ///< elements or letters in a sentence

  /// Whether what is read, put or appended first is a list, or a part of one. What failed does not count.
  static bool has_lists(const HistoryTable& history, const KeySlice& slice) {
    for (const OperationRow& operation : slice.operations) {
      const OpType outcome = operation.completed() ? history.type(operation.complete) : OpType::kInfo;
      const std::string& f = history.f_text(operation.invoke);
      const bool reads = f == "read" || f == "get";
      if (outcome == OpType::kFail || (reads && outcome != OpType::kOk)) continue;
      const Cell cell = history.value(reads ? operation.complete : operation.invoke);
      const bool is_text = history.pool().as_string(cell).has_value();
      if (is_text && f != "append") return false;
      if (!is_text && !cell.is_nil()) return true;
    }
    return false;
  }
  /// What was put or appended, but for nothing.
  static std::vector<std::string_view> texts_written(const HistoryTable& history, const KeySlice& slice) {
    std::vector<std::string_view> texts;
    for (const OperationRow& operation : slice.operations) {
      const std::string& f = history.f_text(operation.invoke);
      if (f == "read" || f == "get") continue;
      const auto text = history.pool().as_string(history.value(operation.invoke));
      if (text && !text->empty()) texts.push_back(*text);
    }
    return texts;
  }

  Result<std::optional<ActionId>> whole(TrieOp::Kind kind, const std::string& f, std::uint32_t event) {
    const Cell cell = history_.value(event);
    if (cell.is_nil()) return number(kind, kRoot);
    if (const auto text = history_.pool().as_string(cell); text && !lists_)
      return number(kind, kind == TrieOp::Kind::kPut ? written(*text) : spell(*text));
    const Value value = history_.pool().value(cell);
    const Value::List* list = value.as_list();
    if (list == nullptr || !lists_) {
      return Error{ErrorCode::kInvalidArgument, fmt::format("{} {}, but other reads return a {}", f,
                                                            to_text(value), lists_ ? "list" : "text")};
    }
    StateId node = kRoot;
    for (const Value& part : *list) node = child(node, element(part));
    return number(kind, node);
  }

  std::optional<ActionId> number(TrieOp::Kind kind, StateId state) {
    const ActionId id = numbers_.number(std::uint64_t{state} << 2 | static_cast<std::uint64_t>(kind));
    if (id == actions_.size()) {
      actions_.push_back({.kind = kind, .state = state, .units = {}});
      if (kind == TrieOp::Kind::kAppend) actions_.back().units = units_of(state);
    }
    return id;
  }

  std::uint32_t element(const Value& value) { return parts_.size() + elements_.number(value); }

  /// The node of what was put or appended: mostly a single part.
  StateId written(std::string_view text) {
    const std::uint32_t part = parts_.first_of(text);
    return part != TextParts::kNone && parts_[part] == text ? child(kRoot, part) : spell(text);
  }
  /// The node of a text. Most texts begin like the one before, so the walk begins where they part.
  StateId spell(std::string_view text) {
    const auto same = static_cast<std::size_t>(std::ranges::mismatch(text, spelled_).in1 - text.begin());
    const auto parted = std::ranges::upper_bound(path_, same, {}, &Step::end);
    Step at = parted == path_.begin() ? Step{} : *(parted - 1);
    if (at.end == text.size()) return at.node;
    path_.erase(parted, path_.end());
    spelled_ = text;
    while (at.end < text.size()) {
      const std::string_view rest = text.substr(at.end);
      const std::uint32_t part = parts_.first_of(rest);
      // What nobody wrote is a step of its own, and no way to anything longer.
      if (part == TextParts::kNone) return child(at.node, element(Value(std::string(rest))));
      at = {.end = at.end + parts_[part].size(), .node = child(at.node, part)};
      path_.push_back(at);
    }
    return at.node;
  }

  StateId child(StateId node, std::uint32_t unit) {
    const StateId found = children_.number(std::uint64_t{node} << 32 | unit) + 1;
    if (found == trie_.parents.size()) {
      trie_.parents.push_back(node);
      trie_.units.push_back(unit);
      trie_.unit_count = std::max(trie_.unit_count, unit + 1);
    }
    return found;
  }
  [[nodiscard]] std::vector<std::uint32_t> units_of(StateId state) const {
    std::vector<std::uint32_t> units;
    for (StateId node = state; node != kRoot; node = trie_.parents[node]) units.push_back(trie_.units[node]);
    std::ranges::reverse(units);
    return units;
  }

  /// Elements of a list, or the letters of a text.
  [[nodiscard]] std::vector<std::uint32_t> shown(StateId state) const {
    std::vector<std::uint32_t> units = units_of(state);
    if (lists_) return units;
    std::vector<std::uint32_t> letters;
    for (const std::uint32_t unit : units) {
      const std::string_view part = unit < parts_.size()
                                        ? parts_[unit]
                                        : std::string_view(*elements_[unit - parts_.size()].as_string());
      letters.insert(letters.end(), part.begin(), part.end());
    }
    return letters;
  }
  /// With a little of what is before `focus`, if all of it would be too long.
  [[nodiscard]] std::string around(const std::vector<std::uint32_t>& units, std::size_t focus) const {
    constexpr std::size_t kBefore = 24;
    return text(units, focus > kBefore && units.size() > kShown ? focus - kBefore : 0);
  }
  [[nodiscard]] std::string text(const std::vector<std::uint32_t>& units, std::size_t begin) const {
    const std::size_t end = std::min(units.size(), begin + kShown);
    std::string joined = begin > 0 ? "... " : "";
    for (std::size_t i = begin; i < end; ++i) {
      if (!lists_) joined += static_cast<char>(units[i]);
      if (lists_) joined += fmt::format("{}{}", i > begin ? " " : "", to_text(elements_[units[i]]));
    }
    if (end < units.size()) joined += " ...";
    return lists_ ? "[" + joined + "]" : to_text(Value(joined));
  }

  /// Where a part of a text ends, and the node there.
  struct Step {
    std::size_t end = 0;
    StateId node = kRoot;
  };

  const HistoryTable& history_;
  const bool lists_;
  const TextParts parts_;      ///< of texts: units below their number
  Numbering<Value> elements_;  ///< of lists; of texts what nobody wrote; units from there on
  DenseNumbers numbers_;       ///< (state, kind) -> ActionId
  std::vector<AppendAction> actions_;
  DenseNumbers children_;  ///< (node, unit) -> the child's number, less one
  Trie trie_ = {.parents = {kRoot}, .units = {0}, .unit_count = 1};
  std::vector<std::uint32_t>
      live_until_;  ///< by node: events after which no read shows it, or what grows from it

  std::string_view spelled_;  ///< the last text that was looked up
  std::vector<Step> path_;    ///< its parts
};

}  // namespace

ObjectFactory make_append() {
  return [](const HistoryTable& history, const KeySlice& slice) {
    return std::make_unique<Append>(history, slice);
  };
}

}  // namespace ordeal
