#pragma once
// Transactions as Maelstrom judges them, with Elle 0.2.2. A model there forbids only the anomalies that Elle
// can detect, so many models are weaker than their names, and some forbid nothing. consistency.h has the
// exact levels.

#include "checkers/checker.h"

#include <memory>
#include <string_view>
#include <vector>

namespace ordeal {

/// With their aliases, such as PL-2 for read-committed.
[[nodiscard]] std::vector<std::string_view> elle_model_names();

/// The strongest level of consistency.h that the model implies. Requires: Elle has this model.
[[nodiscard]] std::string_view level_of_elle_model(std::string_view model);

/// For lists and registers. The checker is called `name`. Requires: Elle has this model.
[[nodiscard]] std::unique_ptr<Checker> make_elle_checker(std::string_view model, std::string_view name);

/// Forbids two things that Elle's weak models allow: a read of a value that nobody wrote, and a read that
/// misses a write of its own transaction.
[[nodiscard]] std::unique_ptr<Checker> make_plausible_reads_checker();

}  // namespace ordeal
