#pragma once
// The versions of each row, and what the history shows of their order. A row's list says which versions
// directly follow each other. Such versions form a chain. The chain that begins with the row's initial state
// comes first, and the order of the other chains is open.

#include "checkers/queries/query_anomalies.h"
#include "checkers/queries/query_history.h"
#include "common/result.h"

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace ordeal::queries {

/// The result of one write, or a row's initial state.
struct Version {
  std::uint32_t row = 0;
  std::uint32_t transaction = kNone;  ///< kNone for the initial state.
  std::uint32_t access = kNone;
  bool exists = false;  ///< False after a delete, and before an insert.
  bool is_aborted = false;
  bool is_intermediate = false;  ///< Its transaction wrote the row again.
  std::int64_t value = 0;
  std::uint32_t chain = kNone;  ///< kNone if it is aborted or intermediate.
  std::uint32_t place = kNone;  ///< Its position in RowVersions::order.

  [[nodiscard]] bool matches(const Predicate& predicate) const { return exists && predicate.matches(value); }
};

struct RowVersions {
  std::vector<Version> all;                ///< Sorted by row, and then by value.
  std::vector<std::uint32_t> row_begin;    ///< By row, and one more: its first position in `all`.
  std::vector<std::uint32_t> order;        ///< The versions of each chain, one chain after the other.
  std::vector<std::uint32_t> chain_begin;  ///< By chain, and one more: its first position in `order`.
  std::vector<std::uint32_t> first_chain;  ///< By row, and one more. It begins with the initial state.
  std::vector<std::pair<std::int64_t, std::uint32_t>> by_value;  ///< The value and row of each in `order`.
  bool is_contradictory = false;  ///< The lists fit no order, so the chains mean nothing.

  [[nodiscard]] std::span<const Version> of_row(std::uint32_t row) const {
    return std::span(all).subspan(row_begin[row], row_begin[row + 1] - row_begin[row]);
  }
  [[nodiscard]] const Version& at(std::uint32_t place) const { return all[order[place]]; }
  [[nodiscard]] const Version& first(std::uint32_t chain) const { return at(chain_begin[chain]); }
  [[nodiscard]] const Version& last(std::uint32_t chain) const { return at(chain_begin[chain + 1] - 1); }
  /// Returns null if nobody wrote the value. An aborted write is returned only if there is no other.
  [[nodiscard]] const Version* find(std::uint32_t row, std::int64_t value) const;
};

/// Adds the anomalies that the found values show by themselves. The error names a value that was written
/// twice to one row.
[[nodiscard]] Result<RowVersions> order_versions(const QueryHistory& history, const QueryLevel& level,
                                                 QueryAnomalies& anomalies);

}  // namespace ordeal::queries
