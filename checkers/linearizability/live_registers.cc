#include "checkers/linearizability/live_registers.h"

#include "checkers/mix.h"
#include "common/check.h"

#include <fmt/format.h>

#include <cstring>

namespace ordeal {
namespace {

using MonitoredKind = MonitoredAction::Kind;

/// Of a compare-and-set that saw the value it expected and yet did not match: nobody writes this.
constexpr std::uint64_t kNeverWritten = 0;

std::uint64_t word_of(std::string_view text, std::uint64_t kind) {
  std::uint64_t word = mix(text.size() << 1 | kind);
  for (; text.size() > sizeof(word); text.remove_prefix(sizeof(word))) {
    std::uint64_t part = 0;
    std::memcpy(&part, text.data(), sizeof(part));
    word = mix(word ^ part);
  }
  std::uint64_t rest = 0;
  std::memcpy(&rest, text.data(), text.size());
  return mix(word ^ rest);
}

std::uint64_t word_of(const Value& value) {
  if (const std::string* text = value.as_string()) return word_of(*text, 1);
  if (const Value::List* list = value.as_list()) {
    std::uint64_t word = mix(list->size() << 2 | 2);
    for (const Value& item : *list) word = mix(word ^ word_of(item));
    return word;
  }
  if (const Value::Map* map = value.as_map()) {
    std::uint64_t word = mix(map->size() << 2 | 3);
    for (const auto& [key, item] : *map) word = mix(mix(word ^ word_of(key, 1)) ^ word_of(item));
    return word;
  }
  return word_of(to_text(value), 0);
}

MonitoredAction action_of(const Op& invoke) {
  if (invoke.f == "read") return {};
  if (invoke.f == "write") return {.kind = MonitoredKind::kWrite, .gives = word_of(invoke.value)};
  const Value::List* pair = invoke.value.as_list();
  ORDEAL_CHECK(invoke.f == "cas" && pair != nullptr && pair->size() == 2);
  return {.kind = MonitoredKind::kCas, .expects = word_of(pair->front()), .gives = word_of(pair->back())};
}

/// What a failed compare-and-set says that the register held.
std::optional<std::uint64_t> seen_by(const Op& answer, const MonitoredAction& action) {
  const auto seen = answer.extra.find("seen");
  if (answer.error != "mismatch" || seen == answer.extra.end()) return std::nullopt;
  const std::uint64_t word = word_of(seen->second);
  return word == action.expects ? kNeverWritten : word;
}

/// In the words of somebody who sees the answer and not what the monitor makes of it.
std::string_view name_of(MonitorViolation::Kind kind, const Op& answer) {
  using Kind = MonitorViolation::Kind;
  const bool updates = answer.f == "cas" && answer.type == OpType::kOk;
  switch (kind) {
    case Kind::kStale:
    case Kind::kOrder:
      return updates ? "lost update" : "stale read";
    case Kind::kUnwritten:  // What is over for certain is forgotten.
      return updates ? "update of a stale or never-written value" : "read of a stale or never-written value";
    case Kind::kLostUpdate:
    case Kind::kCasCircle:
    case Kind::kAbortedRead:
      return to_text(kind);
  }
  return to_text(kind);
}

}  // namespace

std::string to_text(const LiveViolation& violation) {
  const std::string* name = violation.answer.key.as_string();
  return fmt::format("{}: {} of key {}", to_text(violation.answer.time), violation.what,
                     name == nullptr ? to_text(violation.answer.key) : *name);
}

LiveRegisters::Register::Register() : monitor(word_of(Value())) {}

void LiveRegisters::take(const Op& op) {
  if (violation_ || op.process == kNemesisProcess) return;
  if (op.type == OpType::kInvoke) return invoke(op);
  complete(op);
}

void LiveRegisters::invoke(const Op& op) {
  const auto on = registers_.try_emplace(word_of(op.key)).first;
  Open open{.on = on, .invoke = op.index, .action = action_of(op)};
  if (has_deletes_ && op.f == "write" && op.value.is_nil()) {
    on->second.had_delete = true;
    open.action.gives = word_of(fmt::format("delete {}", op.index), 0);
  }
  // A delete that is invoked later may be what it finds.
  if (has_deletes_ && op.f == "cas" && open.action.expects == word_of(Value()))
    open.action.kind = MonitoredKind::kWrite;
  on->second.monitor.invoke(static_cast<std::uint64_t>(op.index), open.action);
  ++on->second.open;
  open_.insert(static_cast<std::uint64_t>(op.process.value()), open);
}

void LiveRegisters::complete(const Op& op) {
  const auto process = static_cast<std::uint64_t>(op.process.value());
  ORDEAL_CHECK(open_.find(process) != nullptr);
  Open open = *open_.find(process);
  open_.erase(process);
  Register& on = open.on->second;
  const auto invoke = static_cast<std::uint64_t>(open.invoke);
  const auto at = static_cast<std::uint64_t>(op.index);
  const bool reads_nil = op.type == OpType::kOk && op.f == "read" && op.value.is_nil();
  if (op.type == OpType::kInfo || (on.had_delete && reads_nil)) {
    on.monitor.info(invoke);
  } else if (op.type == OpType::kFail) {
    const std::optional<std::uint64_t> seen = seen_by(op, open.action);
    on.monitor.fail(invoke, at, open.action, on.had_delete && seen == word_of(Value()) ? std::nullopt : seen);
  } else {
    if (open.action.kind == MonitoredKind::kRead) open.action.expects = word_of(op.value);
    on.monitor.ok(invoke, at, open.action);
  }
  if (const auto& wrong = on.monitor.violation())
    violation_ = {.what = name_of(wrong->kind, op), .answer = op, .invoke = open.invoke};
  if (--on.open == 0 && on.retired) registers_.erase(open.on);
}

void LiveRegisters::retire(const Value& key) {
  const auto on = registers_.find(word_of(key));
  if (on == registers_.end()) return;
  on->second.retired = true;
  if (on->second.open == 0) registers_.erase(on);
}

std::uint64_t LiveRegisters::bytes() const {
  std::uint64_t bytes = open_.bytes();
  for (const auto& [key, on] : registers_) bytes += sizeof(key) + sizeof(on) + on.monitor.bytes();
  return bytes;
}

}  // namespace ordeal
