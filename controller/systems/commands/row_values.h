#pragma once
// The values of a row, as a run compares them. Times and ids differ from write to write, or agree only by
// chance, so of those it counts only whether they are null. So it does of passwords, which must not reach the
// store. Pure.

#include "controller/systems/commands/tables.h"

namespace ordeal::commands {

/// Each member of a JSON object becomes a cell of its own, such as `data.status`.
[[nodiscard]] std::vector<Cell> flatten(const std::vector<Cell>& cells);

/// Its text, with $MARK for each mark, or kNotNull. `is_stated`: the user has named a value, so it is never
/// taken for a time or an id.
[[nodiscard]] std::string value_text(const Cell& cell, const std::string& prefix, bool is_stated);

/// Its number, unless it may be a time or an id.
[[nodiscard]] std::optional<double> amount_in(const Cell& cell);

}  // namespace ordeal::commands
