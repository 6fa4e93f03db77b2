#pragma once
// Small random histories of queries, in a plain form that the reference reads without the product's code.

#include "common/history.h"
#include "common/prng.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::testing {

/// All values that a row has had, oldest first, with kDeleted for each delete.
using RowPast = std::vector<int>;
using Rows = std::map<int, RowPast>;
inline constexpr int kDeleted = -1;

[[nodiscard]] inline bool row_exists(const RowPast& past) {
  return !past.empty() && past.back() != kDeleted;
}

struct RowStep {
  std::string f;
  int row = 0;
  int value = kDeleted;
  int low = 0;  ///< The predicate is a range, or else the values of one parity.
  int high = 0;
  std::optional<int> parity = {};
  Rows found = {};  ///< For a write, its row before it.

  [[nodiscard]] bool writes() const { return f == "insert" || f == "w" || f == "delete"; }
  /// Whether a read returns the row in this state.
  [[nodiscard]] bool selects(int key, const RowPast& past) const {
    if (!row_exists(past)) return false;
    if (f == "r") return key == row;
    return parity ? past.back() % 2 == *parity : low <= past.back() && past.back() <= high;
  }
};

struct RowTransaction {
  std::vector<RowStep> steps;
  OpType outcome = OpType::kOk;
  int process = 0;
  int invoke = 0;  ///< No two events have the same time.
  int complete = 0;
};

struct RowHistory {
  bool has_lists = false;  ///< Otherwise a result shows only each row's current value.
  Rows initial;            ///< It has an entry for every row.
  std::vector<RowTransaction> transactions;
};

[[nodiscard]] RowHistory random_queries(Rng& rng);
[[nodiscard]] History to_history(const RowHistory& history);

}  // namespace ordeal::testing
