#pragma once
// Checks an isolation level over transactions that write rows, and read them by key or by a predicate.
// It is sound: a history is invalid only if every explanation of its unknown outcomes, of its version order
// and of its omitted rows fails. README.md gives the steps.

#include "checkers/checker.h"
#include "checkers/queries/query_anomalies.h"
#include "checkers/queries/query_history.h"
#include "common/result.h"

#include <vector>

namespace ordeal::queries {

struct QueryFinding {
  Verdict verdict = Verdict::kValid;  ///< It is unknown if the search exceeded its budget.
  std::vector<TransactionAnomaly> anomalies;
  std::vector<Value> keys;  ///< The keys that the anomalies and their edges refer to by number.
};

/// The error names a value that was written twice to one row.
[[nodiscard]] Result<QueryFinding> check_queries(const QueryHistory& history, const QueryLevel& level,
                                                 const Budget& budget);

}  // namespace ordeal::queries
