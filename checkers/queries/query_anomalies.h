#pragma once
// The level that a history of queries is checked against, and the anomalies that violate it.

#include "checkers/queries/query_history.h"
#include "checkers/transactions/isolation.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::queries {

inline constexpr std::string_view kPhantomRead = "phantom-read";
inline constexpr std::string_view kIndexMismatch = "index-mismatch";

struct QueryLevel {
  IsolationLevel isolation = IsolationLevel::kSerializable;
  SessionOrder order = SessionOrder::kNone;
  bool allows_phantoms = false;  ///< Anti-dependencies of predicates do not count, as in PL-2.99.
  /// No level sets these two. They leave out dependencies of items, to find a cycle that needs a predicate.
  bool ignores_missed_items = false;
  bool ignores_seen_items = false;

  [[nodiscard]] bool reads_committed() const { return isolation >= IsolationLevel::kReadCommitted; }
  [[nodiscard]] bool repeats_reads() const { return isolation >= IsolationLevel::kSnapshotIsolation; }
  [[nodiscard]] bool repeats_queries() const { return repeats_reads() && !allows_phantoms; }
};

/// Keeps the first anomaly of each name.
class QueryAnomalies {
 public:
  explicit QueryAnomalies(const QueryHistory& history) : history_(history) {}

  /// In `text`, {0} is the transaction, {1} the row, {2} the other transaction, and {3} is `detail`.
  /// `other` may be kNone.
  void add(std::string_view name, std::uint32_t transaction, std::uint32_t row, std::uint32_t other,
           std::string_view text, std::string_view detail = {}) {
    if (std::ranges::count(found, name, &TransactionAnomaly::name) > 0) return;
    TransactionAnomaly& anomaly = found.emplace_back();
    anomaly.name = name;
    anomaly.key = row;
    anomaly.transactions = {transaction};
    if (other != kNone && other != transaction) anomaly.transactions.push_back(other);
    anomaly.text = fmt::format(fmt::runtime(text), name_of(transaction), to_text(history_.rows.value(row)),
                               other == kNone ? "" : name_of(other), detail);
  }

  [[nodiscard]] std::string name_of(std::uint32_t transaction) const {
    return fmt::format("T{}", history_.transactions[transaction].number);
  }

  std::vector<TransactionAnomaly> found;

 private:
  const QueryHistory& history_;
};

}  // namespace ordeal::queries
