#include "controller/run/examiner/acknowledged_writes.h"

#include "checkers/consistency/consistency.h"
#include "checkers/micro_op.h"
#include "controller/run/commands/command_terms.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace ordeal {

std::vector<KeyAccess> key_accesses(const Op& op) {
  const Value::List* list = op.value.as_list();
  if (op.f == "cas" && list != nullptr && list->size() == 2)
    return {{"r", op.key, list->front()}, {"w", op.key, list->back()}};
  if (!op.key.is_nil() || list == nullptr)
    return {{op.f == "read" ? "r" : op.f == "write" ? "w" : "other", op.key, op.value}};
  std::vector<KeyAccess> accesses;
  for (const Value& step : *list) {
    if (const auto micro = as_micro_op(step))
      accesses.push_back({std::string(micro->f), *micro->key, *micro->value});
  }
  return accesses;
}

bool is_blank(const Value& value) {
  if (const auto step = as_micro_op(value)) return is_blank(*step->value);
  if (const Value::List* list = value.as_list()) return std::ranges::all_of(*list, is_blank);
  return value.is_nil() || value == Value(0);
}

bool model_allows_loss(const Plan& plan, const Workload& workload) {
  if (plan.maelstrom) return false;
  if (uses_commands(plan)) return false;
  if (plan.system.promises_other())
    return !workload.judges_each_key() || find_level_traits(plan.system.level);
  return workload.accepts_empty_keys();
}

AcknowledgedWrites::AcknowledgedWrites(const Plan& plan)
    : orders_session_writes_(
          find_level_traits(plan.system.level).value_or(LevelTraits()).orders_session_writes) {}

void AcknowledgedWrites::add(const Op& event) {
  if (event.type != OpType::kInvoke) {
    const auto invoke = open_.extract(event.process);
    if (!invoke.empty() && event.type == OpType::kOk) acknowledge(invoke.mapped(), event);
    if (!invoke.empty() && event.type == OpType::kFail) withdraw_deletes(invoke.mapped());
    return;
  }
  open_[event.process] = event;
  for (const auto& [f, key, value] : key_accesses(event)) {
    if (f == "w") ++keys_[key].attempts[value];
    if (f == "delete") ++keys_[key].deletes;
    if (f != "r" && f != "w" && f != "append" && f != "insert" && f != "delete") keys_[key].is_opaque = true;
  }
}

void AcknowledgedWrites::withdraw_deletes(const Op& failed) {
  for (const auto& [f, key, value] : key_accesses(failed)) {
    if (f == "delete") --keys_[key].deletes;
  }
}

void AcknowledgedWrites::acknowledge(const Op& invoke, const Op& completion) {
  std::map<Value, Value> seen;  // what this operation has read or written
  for (const auto& [f, name, value] : key_accesses(completion.f == "txn" ? completion : invoke)) {
    // A row that was inserted keeps the list of its values.
    if (f == "append" || f == "insert" || (f == "w" && !keys_[name].appended.empty()))
      keys_[name].appended.try_emplace(value, Write{value, invoke.index, completion.index});
    if (f == "delete") keys_[name].deleted = Write{{}, invoke.index, completion.index};
    if (f == "w") {
      Key& key = keys_[name];
      const Write write{value, invoke.index, completion.index};
      if (!key.first) key.first = write;
      if (seen.contains(name)) key.replaced_by.try_emplace(seen.at(name), write);
      const auto [last, is_first] = key.last_written.try_emplace(invoke.process, value);
      if (!is_first && orders_session_writes_) key.replaced_by.try_emplace(last->second, write);
      last->second = value;
    }
    seen[name] = value;
  }
}

std::optional<AcknowledgedWrites::Missing> AcknowledgedWrites::missing_from(const Op& answer) const {
  for (const auto& [f, key, state] : key_accesses(answer)) {
    if (const auto write = f == "r" ? missing_from(key, state) : std::nullopt) return {{key, state, *write}};
  }
  return std::nullopt;
}

std::optional<AcknowledgedWrites::Write> AcknowledgedWrites::missing_from(const Value& name,
                                                                          const Value& state) const {
  const auto found = keys_.find(name);
  if (found == keys_.end() || found->second.is_opaque) return std::nullopt;
  const Key& key = found->second;
  // The workload never inserts a row again after its delete.
  if (state.is_nil() && key.deletes > 0) return std::nullopt;
  if (key.deleted) return key.deleted;
  const Value::List* list = state.as_list();
  const std::set<Value> elements = list == nullptr ? std::set<Value>() : std::set(list->begin(), list->end());
  for (const auto& [element, write] : key.appended) {
    if (!elements.contains(element)) return write;
  }
  // A value that was written twice, or an emptiness that was written, may be the newest.
  const auto attempts = key.attempts.find(state);
  const std::uint32_t written = attempts == key.attempts.end() ? 0 : attempts->second;
  if (state.is_nil() || (list != nullptr && list->empty())) return written == 0 ? key.first : std::nullopt;
  const auto replaced = key.replaced_by.find(state);
  return written == 1 && replaced != key.replaced_by.end() ? std::optional(replaced->second) : std::nullopt;
}

}  // namespace ordeal
