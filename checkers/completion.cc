#include "checkers/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "checkers/micro_op.h"
#include "checkers/read_step.h"

namespace ordeal {
namespace {

/// Whether both are a read of the same key, whatever it found, or the same write, whatever version the server
/// gave.
bool is_same_step(const Value& asked, const Value& answered) {
  const std::optional<MicroOp> a = as_micro_op(asked);
  const std::optional<MicroOp> b = as_micro_op(answered);
  if (!a || !b) return asked == answered;
  return a->f == b->f && *a->key == *b->key && (is_read_step(a->f) || *a->value == *b->value);
}

Value writes_of(const Value::List& steps) {
  Value::List writes;
  for (const Value& step : steps) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (!micro || is_read_step(micro->f)) continue;
    writes.emplace_back(Value::List{std::string(micro->f), *micro->key, *micro->value});
  }
  return writes;
}

/// The first step of a transaction that no checker knows. Null if there is none.
const Value* find_unknown_step(const Value::List* steps) {
  if (steps == nullptr) return nullptr;
  const auto found = std::ranges::find_if(*steps, [](const Value& step) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    constexpr std::array<std::string_view, 7> kKnown = {"r", "w", "append", "rp", "scan", "insert", "delete"};
    return !micro || std::ranges::count(kKnown, micro->f) == 0;
  });
  return found == steps->end() ? nullptr : &*found;
}

}  // namespace

Status check_completion(const HistoryTable& history, const OperationRow& operation) {
  if (!operation.completed() || history.type(operation.complete) != OpType::kOk) return {};
  const Cell asked = history.value(operation.invoke);
  const Cell answer = history.value(operation.complete);
  if (answer.is_nil() || answer == asked) return {};
  Value asked_copy;
  Value answer_copy;
  const Value& question = history.pool().value(asked, asked_copy);
  const Value& said = history.pool().value(answer, answer_copy);
  if (is_answer_to(question, said)) return {};
  const Value::List* asked_for = question.as_list();
  const Value::List* told = said.as_list();
  for (const Value* step : {find_unknown_step(asked_for), find_unknown_step(told)}) {
    if (step == nullptr || history.f_text(operation.invoke) != "txn") continue;
    return invalid_argument(
        fmt::format("operation {} has the step {}, but a step must be [r KEY VALUE], [w KEY VALUE], "
                    "[append KEY ELEMENT], or one of rp, scan, insert and delete",
                    history.number(operation.invoke), to_text(*step)));
  }
  const bool only_reads = asked_for != nullptr && told != nullptr && !asked_for->empty() &&
                          as_micro_op(asked_for->front()) && writes_of(*asked_for) == writes_of(*told);
  return invalid_argument(fmt::format("operation {} is {} {}, but its completion says {}: {}",
                                      history.number(operation.invoke), history.f_text(operation.invoke),
                                      to_text(question), to_text(said),
                                      only_reads ? "the completion must list the same reads in the same order"
                                                 : "the completion must repeat the written value"));
}

bool is_answer_to(const Value& question, const Value& answer) {
  const Value::List* asked = question.as_list();
  const Value::List* answered = answer.as_list();
  if (asked == nullptr || answered == nullptr) return question == answer;
  return std::ranges::equal(*asked, *answered, is_same_step);
}

void repeat_question(const Op& asked, Op& answer) {
  if (asked.f == "cas" && answer.value.as_list() == nullptr) answer.value = asked.value;
}

}  // namespace ordeal
