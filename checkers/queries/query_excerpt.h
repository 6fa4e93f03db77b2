#pragma once
// Reduces an invalid history of queries to a minimal counterexample. It first leaves out rows, and then
// transactions together with the reads that may have seen them. Neither can make a valid history invalid.

#include "checkers/checker.h"
#include "common/history.h"

#include <optional>

namespace ordeal::queries {

/// Returns nothing if none was found within the budget. Requires: `finding` is the invalid finding of `level`
/// on the history.
[[nodiscard]] std::optional<History> minimise_queries(const HistoryTable& history, const Checker& level,
                                                      const Finding& finding, const Budget& budget);

}  // namespace ordeal::queries
