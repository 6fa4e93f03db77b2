#include "checkers/consistency/operation_text.h"

#include "checkers/micro_op.h"
#include "checkers/queries/query_step.h"

#include <fmt/format.h>

#include <optional>

namespace ordeal {
namespace {

constexpr std::size_t kMicroOpsMax = 6;
constexpr std::size_t kElementsMax = 6;

std::string value_text(const Value& value) {
  const Value::List* list = value.as_list();
  if (list == nullptr || list->size() <= kElementsMax) return to_text(value);
  const Value end = Value::List(list->end() - kElementsMax, list->end());
  return fmt::format("[{} more, {}", list->size() - kElementsMax, to_text(end).substr(1));
}

/// To the millisecond, or as far as it takes, to the microsecond.
std::string seconds_text(Duration time) {
  std::string text = fmt::format("{:.6f}", time.seconds());
  while (text.ends_with('0') && text[text.size() - 4] != '.') text.pop_back();
  return text;
}

}  // namespace

std::string describe_time(const HistoryTable& history, const OperationRow& operation) {
  const std::string process = fmt::format("process {}", history.process(operation.invoke));
  if (!history.has_times()) return process;
  const std::string begin = fmt::format("{}, {} s", process, seconds_text(history.time(operation.invoke)));
  if (!operation.completed()) return begin + ", no answer";
  return fmt::format("{} to {} s", begin, seconds_text(history.time(operation.complete)));
}

std::string describe_operation(const HistoryTable& history, const OperationRow& operation) {
  // What failed, or nobody knows of, was told when it was asked for.
  const bool succeeded = operation.completed() && history.type(operation.complete) == OpType::kOk;
  const std::uint32_t told = succeeded ? operation.complete : operation.invoke;
  const Value value = history.pool().value(history.value(told));
  std::string text = describe_time(history, operation);
  if (const auto words = queries::transaction_words(value, succeeded)) return text + ": " + *words;
  const Value::List* list = value.as_list();
  std::size_t count = 0;
  for (const Value& each : list == nullptr ? Value::List() : *list) {
    const std::optional<MicroOp> micro = as_micro_op(each);
    if (!micro) break;
    if (++count > kMicroOpsMax) continue;
    text += fmt::format("{}{} {} {}", count == 1 ? ": " : ", ", micro->f, to_text(*micro->key),
                        value_text(*micro->value));
  }
  if (count == 0) text += fmt::format(": {} {}", history.f_text(operation.invoke), value_text(value));
  if (count > kMicroOpsMax) text += fmt::format(", and {} more", count - kMicroOpsMax);
  return text;
}

}  // namespace ordeal
