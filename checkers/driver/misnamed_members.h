#pragma once
// A history may leave out a `key` or a `value` that is null, and may have members of its own. So a writer
// that calls the value `result` produces a well-formed history in which everything is null, and gets a wrong
// verdict.

#include "checkers/history_table.h"
#include "common/result.h"

namespace ordeal {

/// kInvalidArgument: an operation seems to have its key or its value in another member, which the message
/// names. `by_line`: the event at position N is on line N + 1 of the file.
[[nodiscard]] Status check_member_names(const HistoryTable& history, bool by_line);

}  // namespace ordeal
