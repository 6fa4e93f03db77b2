#pragma once
// results.edn, with Maelstrom's names and in its order, because people's scripts search the text.

#include "checkers/checker.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::maelstrom {

/// The members of `:workload` that list elements, reads or anomalies, with their counts. They can be long, so
/// verdict.json does not repeat them. A string in the result is EDN text.
[[nodiscard]] Value::Map workload_details(std::string_view workload, const HistoryTable& history,
                                          const std::vector<Finding>& findings);

/// A string in `results` is EDN text. The last line is ` :valid? true}` for a valid run.
[[nodiscard]] std::string print_results(const Value& results);

}  // namespace ordeal::maelstrom
