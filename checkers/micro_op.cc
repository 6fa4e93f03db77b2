#include "checkers/micro_op.h"

namespace ordeal {

std::optional<MicroOp> as_micro_op(const Value& value) {
  const Value::List* parts = value.as_list();
  if (parts == nullptr || parts->size() < 3 || parts->size() > 4) return std::nullopt;
  const std::string* word = parts->front().as_string();
  if (word == nullptr) return std::nullopt;
  std::string_view f = word->starts_with(':') ? std::string_view(*word).substr(1) : std::string_view(*word);
  if (f == "read" || f == "write") f = f.substr(0, 1);
  return MicroOp{.f = f,
                 .key = &(*parts)[1],
                 .value = &(*parts)[2],
                 .version = parts->size() == 4 ? &(*parts)[3] : nullptr};
}

bool complete_reads(Op& op) {
  if (op.process == kNemesisProcess || op.type == OpType::kOk || op.f != "txn" ||
      op.value.as_list() == nullptr)
    return false;
  bool some = false;
  for (Value& step : *op.value.as_list()) {
    Value::List* parts = step.as_list();
    const std::string* f = parts != nullptr && parts->size() == 2 ? parts->front().as_string() : nullptr;
    if (f == nullptr || (*f != "r" && *f != ":r" && *f != "read" && *f != ":read")) continue;
    parts->emplace_back();
    some = true;
  }
  return some;
}

}  // namespace ordeal
