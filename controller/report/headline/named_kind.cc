#include "controller/report/headline/named_kind.h"

#include "checkers/micro_op.h"
#include "controller/report/headline/subject.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace ordeal::report {
namespace {

/// Of a transaction that contradicts itself on this key. A list may have all of the transaction's own
/// elements and still differ from what it should be, by an element of another transaction.
NamedKind internal_kind(const Value& steps, const Value& key) {
  std::vector<Value> appended;
  bool was_read = false;
  bool read_again = false;
  if (steps.as_list() == nullptr) return named_kind("internal");
  for (const Value& step : *steps.as_list()) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (!micro || *micro->key != key) continue;
    if (micro->f == "w") return named_kind("not-my-own-write");
    if (micro->f == "append") {
      appended.push_back(*micro->value);
      continue;
    }
    const Value::List* list = micro->value->as_list();
    const auto is_read = [&](const Value& own) {
      return list != nullptr && std::ranges::count(*list, own) > 0;
    };
    if (!std::ranges::all_of(appended, is_read)) return named_kind("not-my-own-write");
    read_again = std::exchange(was_read, true);
  }
  return named_kind(read_again ? "non-repeatable-read" : "internal");
}

}  // namespace

NamedKind named_kind(const HistoryTable& history, const Witness& witness) {
  const auto answered = [&](const WitnessStep& step) {
    return step.complete && *step.complete < history.size();
  };
  const auto failed = [&](const WitnessStep& step) {
    return answered(step) && history.type(*step.complete) == OpType::kFail;
  };
  // The value does come from somewhere: from a write that failed.
  if ((witness.anomaly == "unexpected" || witness.anomaly == "phantom") &&
      std::ranges::any_of(witness.stuck, failed))
    return {"dirty read", ""};
  const WitnessStep* step = witness.anomaly == "internal" ? offending_step(history, witness) : nullptr;
  if (step != nullptr && answered(*step))
    return internal_kind(history.pool().value(history.value(*step->complete)), witness.key);
  return named_kind(witness.anomaly, witness.edges.size());
}

}  // namespace ordeal::report
