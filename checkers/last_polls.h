#pragma once
// The last polls of the model `revisions` are to watches what the final reads are to keys. A run and the
// check of a history both refuse to call it valid if all of them failed.

#include "checkers/history_table.h"

#include <optional>
#include <string_view>

namespace ordeal {

inline constexpr std::string_view kLastPollsFailed =
    "no last poll of a watch succeeded, so events may be lost";

/// Whether the history has polls that name a revision to wait for, and none succeeded.
/// Requires: history.check_well_formed().
[[nodiscard]] inline bool have_all_last_polls_failed(const HistoryTable& history) {
  const std::optional<OpName> poll = history.find_name("poll");
  if (!poll || !history.find_name("watch")) return false;
  bool has_any = false;
  for (const OperationRow& operation : history.operations()) {
    if (history.f(operation.invoke) != poll) continue;
    const Value revision = history.pool().value(history.value(operation.invoke));
    if (revision.as_int() == nullptr || *revision.as_int() <= 0) continue;
    if (operation.completed() && history.type(operation.complete) == OpType::kOk) return false;
    has_any = true;
  }
  return has_any;
}

}  // namespace ordeal
