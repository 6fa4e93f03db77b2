#pragma once
// What a level requires of the order of the transactions. The history proves some dependencies. Others come
// as choices: a query that omits a row ran either before the write that moved the row into its predicate, or
// after the write that moved it out (Adya, 1999, section 3.2).
//
// Every transaction with an unknown outcome counts as committed. That accuses nobody, because one that no
// read needs can come last.

#include "checkers/checker.h"
#include "checkers/queries/query_anomalies.h"
#include "checkers/queries/row_versions.h"
#include "checkers/transactions/dependency_graph.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace ordeal::queries {

/// One way to satisfy a choice.
struct Explanation {
  DependencyEdge edge;
  std::optional<DependencyEdge> also = {};
};

/// A row that a predicate read did not return.
struct Omission {
  std::uint32_t row = 0;
  std::uint32_t predicate = 0;
};

/// An edge's key is a row. From the number of rows on, it counts the omissions instead.
struct Constraints {
  std::uint32_t transactions = 0;
  std::uint32_t nodes = 0;  ///< The transactions, and then the waypoints of real time.
  std::vector<DependencyEdge> proven;
  std::vector<Explanation> explanations;
  std::vector<std::uint32_t> choice_begin = {0};  ///< By choice, and one more: its first explanation.
  std::vector<Omission> omissions;
};

/// Uses the reads of the transactions for which `is_sound` holds. Adds an anomaly for an omitted row that
/// always matched. Returns nothing if the constraints exceed the budget.
[[nodiscard]] std::optional<Constraints> find_constraints(const QueryHistory& history,
                                                          const RowVersions& versions,
                                                          const std::vector<bool>& is_sound,
                                                          const QueryLevel& level, const Budget& budget,
                                                          QueryAnomalies& anomalies);

}  // namespace ordeal::queries
