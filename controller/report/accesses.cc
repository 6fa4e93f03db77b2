#include "controller/report/accesses.h"

#include "checkers/micro_op.h"
#include "checkers/queries/query_step.h"
#include "common/byte_text.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <optional>
#include <string_view>

namespace ordeal::report {
namespace {

constexpr std::size_t kElementsShown = 5;

std::optional<Access::Kind> kind_of(std::string_view f) {
  if (f == "r" || f == "read") return Access::Kind::kRead;
  if (f == "w" || f == "write") return Access::Kind::kWrite;
  if (f == "append") return Access::Kind::kAppend;
  return std::nullopt;
}

/// A long list by its end: where it stops is what decides about an append.
std::string read_words(const Value& value) {
  const Value::List* list = value.as_list();
  if (list == nullptr || list->size() <= kElementsShown + 1) return value_words(value);
  std::string text = "[…";
  for (std::size_t i = list->size() - kElementsShown; i < list->size(); ++i)
    text += " " + value_words((*list)[i]);
  return text + "]";
}

Access make_access(Access::Kind kind, const Value& key, const Value& value, bool answered) {
  Access access{kind, key, value, {}};
  const std::string name = value_words(key);
  switch (kind) {
    case Access::Kind::kRead:
    case Access::Kind::kQuery:
      access.text = fmt::format("read {}", name) + (answered ? " → " + read_words(value) : "");
      break;
    case Access::Kind::kWrite:
      access.text = fmt::format("write {} = {}", name, value_words(value));
      break;
    case Access::Kind::kAppend:
      access.text = fmt::format("append {} to {}", value_words(value), name);
      break;
  }
  return access;
}

std::vector<Access> accesses_of_rows(const Value::List& steps, bool answered) {
  std::vector<Access> accesses;
  for (const Value& each : steps) {
    const std::optional<queries::Step> step = queries::as_step(each);
    if (!step) return {};
    const Access::Kind kind = is_write(step->kind)        ? Access::Kind::kWrite
                              : has_predicate(step->kind) ? Access::Kind::kQuery
                                                          : Access::Kind::kRead;
    accesses.push_back({kind, *step->subject, *step->value, printable(step_words(*step, answered))});
  }
  return accesses;
}

}  // namespace

std::vector<Access> accesses_of(const Op& invoke, const Op* complete) {
  const bool answered = complete != nullptr && complete->type == OpType::kOk;
  const Value& value = answered ? complete->value : invoke.value;
  if (!invoke.key.is_nil()) {
    const std::optional<Access::Kind> kind = kind_of(invoke.f);
    if (!kind) return {};
    const bool read = *kind == Access::Kind::kRead;
    return {make_access(*kind, invoke.key, read ? value : invoke.value, answered)};
  }
  std::vector<Access> accesses;
  const Value::List* parts = value.as_list();
  if (parts == nullptr) return {};
  if (queries::has_query_step(value)) return accesses_of_rows(*parts, answered);
  for (const Value& part : *parts) {
    const std::optional<MicroOp> micro = as_micro_op(part);
    const std::optional<Access::Kind> kind = micro ? kind_of(micro->f) : std::nullopt;
    if (!kind) return {};
    accesses.push_back(make_access(*kind, *micro->key, *micro->value, answered));
  }
  return accesses;
}

std::string transaction_words(const Op& invoke, const Op* complete) {
  constexpr std::size_t kCharactersMax = 160;
  const std::vector<Access> accesses =
      invoke.key.is_nil() ? accesses_of(invoke, complete) : std::vector<Access>();
  if (accesses.empty()) return operation_words(invoke, complete);
  std::string words;
  for (const Access& access : accesses) words += (words.empty() ? "" : ", ") + access.text;
  return clip(words, kCharactersMax);
}

}  // namespace ordeal::report
