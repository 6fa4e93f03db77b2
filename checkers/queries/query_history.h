#pragma once
// A history of transactions on rows, with numbers in place of keys and predicates.

#include "checkers/history_table.h"
#include "checkers/queries/query_step.h"
#include "checkers/transactions/interner.h"
#include "checkers/transactions/transaction_table.h"
#include "common/result.h"

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace ordeal::queries {

inline constexpr std::uint32_t kNone = UINT32_MAX;

/// A row as a step found it.
struct FoundRow {
  std::uint32_t row = 0;
  std::uint32_t begin = 0;  ///< Its values are [begin, end) in QueryHistory::values, oldest first.
  std::uint32_t end = 0;    ///< Only a write can find a row without values.
  bool is_list = false;     ///< Whether these are all its values. Otherwise there is only the current one.
};

struct QueryAccess {
  StepKind kind = StepKind::kRead;
  std::uint32_t subject = 0;  ///< The number of a row or of a predicate.
  std::int64_t value = 0;     ///< The value of an insert or an update.
  std::uint32_t begin = 0;    ///< It found [begin, end) in QueryHistory::found, sorted by row.
  std::uint32_t end = 0;
};

struct QueryTransaction {
  ProcessId process;
  TransactionOutcome outcome = TransactionOutcome::kCommitted;
  bool is_final = false;     ///< Whether it ran after the load had stopped.
  std::uint64_t number = 0;  ///< The file's number of its invocation.
  OperationRow operation;
  std::uint32_t begin = 0;  ///< Its steps are [begin, end) in QueryHistory::accesses.
  std::uint32_t end = 0;

  /// Only a committed transaction has results.
  [[nodiscard]] bool committed() const { return outcome == TransactionOutcome::kCommitted; }
};

struct QueryHistory {
  std::vector<QueryTransaction> transactions;  ///< In order of invocation.
  std::vector<QueryAccess> accesses;
  std::vector<FoundRow> found;
  std::vector<std::int64_t> values;
  std::vector<Predicate> predicates;
  std::map<std::uint32_t, std::int64_t> initial;  ///< The rows that exist at the start.
  std::vector<OperationRow> inits;                ///< The operations that gave them.
  Interner rows;
  Interner predicate_names;

  [[nodiscard]] std::span<const FoundRow> found_by(const QueryAccess& access) const {
    return std::span(found).subspan(access.begin, access.end - access.begin);
  }
  [[nodiscard]] std::span<const std::int64_t> values_of(const FoundRow& row) const {
    return std::span(values).subspan(row.begin, row.end - row.begin);
  }
  /// Returns null if the step did not find the row.
  [[nodiscard]] const FoundRow* find(const QueryAccess& access, std::uint32_t row) const;
  /// Whether a read must return the row if it has this value.
  [[nodiscard]] bool covers(const QueryAccess& read, std::uint32_t row, std::int64_t value) const;
  /// The transaction's last write of the row before one of its steps, or kNone.
  [[nodiscard]] std::uint32_t own_write(std::uint32_t transaction, std::uint32_t before,
                                        std::uint32_t row) const;
};

/// Whether the operations are transactions on rows, and not on registers or lists.
[[nodiscard]] bool is_of_queries(const HistoryTable& history, std::span<const OperationRow> operations);

/// The error names the first malformed operation. Requires: `operations` are in order of invocation.
[[nodiscard]] Result<QueryHistory> read_query_history(const HistoryTable& history,
                                                      std::span<const OperationRow> operations);

}  // namespace ordeal::queries
