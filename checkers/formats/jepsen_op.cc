#include "checkers/formats/jepsen_op.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kValueShownMax = 200;
constexpr std::array<std::string_view, 8> kJepsenMembers = {"process", "type",  "f",    "key",
                                                            "value",   "error", "time", "index"};

std::string without_colon(const std::string& text) {
  return text.starts_with(':') ? text.substr(1) : text;
}

/// Takes the members of one operation's map.
class JepsenMembers {
 public:
  JepsenMembers(Value::Map members, JepsenSyntax syntax, EdnValues values)
      : members_(std::move(members)), colon_(syntax == JepsenSyntax::kEdn ? ":" : ""), values_(values) {}

  /// Before `read`: the operation's index, if it has one.
  [[nodiscard]] std::optional<std::int64_t> index() const {
    const auto index = members_.find(colon_ + "index");
    const std::int64_t* number = index == members_.end() ? nullptr : index->second.as_int();
    // Some write -1 where there is none.
    return number == nullptr || *number < 0 ? std::nullopt : std::optional(*number);
  }

  [[nodiscard]] bool has_process() const { return members_.contains(colon_ + "process"); }

  /// `processes`: whether the operation has to have one.
  Result<JepsenOp> read(std::int64_t position, bool processes) {
    JepsenOp out;
    Op& op = out.op;
    op.process = processes ? process() : kUnknownProcess;
    op.type = type("type");
    op.key = take("key").value_or(Value());
    op.value = take("value").value_or(Value());
    op.f = f(op.value);
    if (values_ == EdnValues::kIndependent && op.process != kNemesisProcess) expect_pair(op);
    if (const std::optional<Value> error = take("error"); error && !error->is_nil()) {
      op.error = error->as_string() != nullptr ? without_colon(*error->as_string()) : to_full_text(*error);
    }
    out.time = time();
    own_members(op);
    if (problem_) return Error{ErrorCode::kInvalidArgument, *problem_};
    out.indexed = index().has_value();
    op.extra = rest(position);
    return out;
  }

 private:
  std::optional<Value> take(std::string_view name) {
    const auto it = members_.find(colon_ + std::string(name));
    if (it == members_.end()) return std::nullopt;
    Value value = std::move(it->second);
    members_.erase(it);
    return value;
  }
  void fail(std::string_view name, const std::optional<Value>& found, const std::string& what) {
    if (problem_) return;
    const std::string key = colon_.empty() ? fmt::format("\"{}\"", name) : fmt::format(":{}", name);
    problem_ = fmt::format("{} is {}, expected {}", key, found ? quote_briefly(*found) : "missing", what);
  }

  ProcessId process() {
    const std::optional<Value> value = take("process");
    if (value == Value(colon_ + "nemesis")) return kNemesisProcess;
    const std::int64_t* n = value ? value->as_int() : nullptr;
    if (n != nullptr && *n >= 0) return ProcessId(*n);
    fail("process", value, fmt::format("a non-negative integer or {}nemesis", colon_));
    return ProcessId(0);
  }

  /// What our own printer adds.
  void own_members(Op& op) {
    if (members_.lower_bound(colon_ + "ordeal/") == members_.end()) return;
    if (members_.contains(colon_ + "ordeal/type")) op.type = type("ordeal/type");
    if (const std::optional<Value> node = take("ordeal/node")) {
      const std::string* name = node->as_string();
      op.node = name != nullptr ? parse_node_name(*name) : kNoNode;
      if (op.node == kNoNode) fail("ordeal/node", node, "a node name such as n1");
    }
    if (const std::optional<Value> intended = take("ordeal/intended")) {
      if (intended->as_int() == nullptr) fail("ordeal/intended", intended, "an integer");
      if (intended->as_int() != nullptr) op.intended = Duration(*intended->as_int());
    }
    op.session = number("ordeal/session");
    op.version = number("ordeal/version");
    op.attempt = number("ordeal/attempt");
  }
  std::optional<std::uint64_t> number(std::string_view name) {
    const std::optional<Value> value = take(name);
    if (!value) return std::nullopt;
    const std::int64_t* n = value->as_int();
    if (n != nullptr && *n >= 0) return static_cast<std::uint64_t>(*n);
    fail(name, value, "a non-negative integer");
    return std::nullopt;
  }

  OpType type(std::string_view name) {
    const std::optional<Value> value = take(name);
    const std::string* text = value ? value->as_string() : nullptr;
    const std::optional<OpType> type = text != nullptr ? parse_op_type(without_colon(*text)) : std::nullopt;
    if (!type) fail(name, value, fmt::format("{0}invoke, {0}ok, {0}fail or {0}info", colon_));
    return type.value_or(OpType::kInvoke);
  }

  /// Elle's own files leave out what all their operations have in common.
  std::string f(const Value& value_of_op) {
    const std::optional<Value> value = take("f");
    const std::string* text = value ? value->as_string() : nullptr;
    if (text != nullptr && !without_colon(*text).empty()) return without_colon(*text);
    if ((!value || value->is_nil()) && value_of_op.as_list() != nullptr) return "txn";
    fail("f", value, colon_.empty() ? "a non-empty string" : "a keyword");
    return {};
  }

  void expect_pair(const Op& op) {
    const Value::List* pair = op.value.as_list();
    if (op.type == OpType::kInvoke && !op.value.is_nil() && (pair == nullptr || pair->size() != 2))
      fail("value", op.value, "[key value], as the format edn-independent requires");
  }

  std::optional<Duration> time() {
    const std::optional<Value> value = take("time");
    if (!value || value->is_nil()) return std::nullopt;
    if (value->as_int() == nullptr) {
      fail("time", value, "a whole number of nanoseconds");
      return std::nullopt;
    }
    return Duration(*value->as_int());
  }

  /// What is left. An index that is the position says nothing new.
  Value::Map rest(std::int64_t position) {
    const std::optional<Value> index = take("index");
    Value::Map extra;
    if (index && *index != Value(position)) extra.emplace("source-index", *index);
    for (auto& [key, value] : members_) extra.emplace(without_colon(key), std::move(value));
    return extra;
  }

  Value::Map members_;
  std::string colon_;
  EdnValues values_;
  std::optional<std::string> problem_;
};

}  // namespace

bool is_jepsen_member(std::string_view name) {
  return name.starts_with("ordeal/") || std::ranges::find(kJepsenMembers, name) != kJepsenMembers.end();
}

Status JepsenOps::follow_index(std::int64_t index, ProcessId process) {
  const std::optional<std::int64_t> last = std::exchange(last_index_, index);
  const ProcessId other = std::exchange(last_process_, process);
  if (!last || index > *last || (index == *last && process == other)) return {};
  constexpr std::string_view kLogs =
      "if the file joins several logs with separate indexes, remove the index so that operations are ordered "
      "by time";
  if (index == *last) return invalid_argument(fmt::format("the index {} appears twice; {}", index, kLogs));
  return invalid_argument(fmt::format(
      "the index decreases from {} to {}. Sort the operations by index or, {}", *last, index, kLogs));
}

Result<JepsenOp> JepsenOps::read(Value::Map members) {
  JepsenMembers operation(std::move(members), syntax_, values_);
  const std::optional<std::int64_t> index = operation.index();
  const bool has_process = operation.has_process();
  Result<JepsenOp> read = operation.read(position_++, has_process || processes_.value_or(false));
  if (!read.ok()) return read;
  const ProcessId process = read->op.process;
  if (!processes_ && process != kNemesisProcess) processes_ = has_process;
  if (process != kNemesisProcess && has_process != *processes_)
    return invalid_argument(
        fmt::format("it has process {}, but earlier operations have no process", process));
  if (!index) return read;
  if (Status follows = follow_index(*index, process); !follows.ok()) return follows.error();
  return read;
}

bool JepsenOps::follow(ProcessId process, std::optional<std::int64_t> index) {
  if (!processes_.value_or(true) || (index && last_index_ && *index <= *last_index_)) return false;
  processes_ = true;
  ++position_;
  if (index) {
    last_index_ = index;
    last_process_ = process;
  }
  return true;
}

std::string quote_briefly(const Value& value) {
  std::string text = to_text(value);
  return text.size() > kValueShownMax ? "a long value" : text;
}

}  // namespace ordeal
