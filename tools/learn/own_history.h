#pragma once
// Questions about a history that a student wrote or cut by hand. All histories must be well-formed.

#include "checkers/checker.h"
#include "common/history.h"
#include "common/result.h"

#include <string>

namespace ordeal::learn {

/// Whether they differ only in their times, and in the names of processes, keys and values.
[[nodiscard]] bool is_renamed_copy(const History& one, const History& other);

/// As check_model. Some models cannot decide a history that writes a value twice. If it is short and has only
/// reads and writes, this tries each write that each read may have seen.
[[nodiscard]] Result<Finding> check_with_repeated_values(const History& history, const std::string& model);

[[nodiscard]] bool is_same_event(const Op& one, const Op& other);

/// The operations of `part` as they happened in `whole`, with the writes whose values they read. A cut that
/// drops such a write makes any history invalid, so only this shows whether `part` has the real violation.
[[nodiscard]] History with_sources(const History& part, const History& whole);

}  // namespace ordeal::learn
