#include "controller/report/headline/register_operations.h"

#include <algorithm>
#include <set>

namespace ordeal::report {
namespace {

/// False: this is nothing that a register does.
bool read_values(const Op& invoke, const Op* complete, RegisterOperation& operation) {
  const bool ok = operation.outcome == OpType::kOk;
  if (invoke.f == "read") {
    // Maelstrom's nodes say by an error that a key is empty.
    const bool is_absent =
        operation.outcome == OpType::kFail && complete->error.starts_with("key-does-not-exist");
    if (is_absent) operation.outcome = OpType::kOk;
    if (ok || is_absent) operation.saw = ok ? complete->value : Value();
    return true;
  }
  if (invoke.f == "write") {
    operation.gives = invoke.value;
    return true;
  }
  const Value::List* pair = invoke.value.as_list();
  if (invoke.f != "cas" || pair == nullptr || pair->size() != 2) return false;
  operation.gives = (*pair)[1];
  if (ok) operation.saw = (*pair)[0];
  if (operation.outcome == OpType::kFail && complete != nullptr) {
    const auto seen = complete->extra.find("seen");
    if (seen != complete->extra.end()) operation.saw = seen->second;
  }
  return true;
}

}  // namespace

std::vector<RegisterOperation> register_operations(const HistoryTable& history, std::size_t guilty) {
  std::vector<RegisterOperation> operations;
  if (guilty >= history.size()) return operations;
  const Cell key = history.key(guilty);
  for (const OperationRow& row : history.operations()) {
    if (history.key(row.invoke) != key) continue;
    const Op invoke = history.op(row.invoke);
    const std::optional<Op> complete =
        row.completed() ? std::optional(history.op(row.complete)) : std::nullopt;
    RegisterOperation operation;
    operation.row = row;
    operation.process = invoke.process;
    operation.node = complete && complete->node != kNoNode ? complete->node : invoke.node;
    operation.from = invoke.time;
    operation.to = complete ? complete->time : invoke.time;
    operation.outcome = complete ? complete->type : OpType::kInfo;
    if (complete) operation.version = complete->version;
    if (complete) operation.attempts = complete->attempt.value_or(1);
    if (!read_values(invoke, complete ? &*complete : nullptr, operation)) return {};
    operations.push_back(std::move(operation));
  }
  return operations;
}

void mark_witnessed(const Witness& witness, std::vector<RegisterOperation>& operations) {
  std::set<Value> seen;
  for (const std::vector<WitnessStep>* steps : {&witness.stuck, &witness.longest}) {
    for (const WitnessStep& step : *steps) {
      const auto operation = std::ranges::find_if(
          operations, [&](const RegisterOperation& each) { return each.row.invoke == step.invoke; });
      if (operation == operations.end()) continue;
      operation->witnessed = step.bystander ? Witnessed::kContext : Witnessed::kProof;
      if (!step.bystander && operation->saw) seen.insert(*operation->saw);
    }
  }
  for (const Value& value : seen) {
    if (std::ranges::count(operations, value, &RegisterOperation::gives) == 1)
      std::ranges::find(operations, value, &RegisterOperation::gives)->witnessed = Witnessed::kProof;
  }
}

}  // namespace ordeal::report
