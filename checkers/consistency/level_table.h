#pragma once
// The consistency levels, each with the code that decides it.

#include "checkers/consistency/consistency.h"
#include "checkers/consistency/list_levels.h"
#include "checkers/transactions/isolation.h"
#include "checkers/transactions/level_finding.h"
#include "checkers/transactions/reads_from.h"
#include "checkers/transactions/version_claims.h"

#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace ordeal::consistency {

/// Writers of a key that follow each other by what the server said.
using Versions = std::span<const DependencyEdge>;
using RegisterCheck =
    std::function<LevelFinding(const TransactionTable&, const ReadsFrom&, Versions, const Budget&)>;

struct Level {
  ConsistencyLevelInfo info;
  RegisterCheck registers;  ///< empty: registers tell it by their isolation, if at all
  std::optional<std::pair<IsolationLevel, SessionOrder>>
      isolation;  ///< of lists, and of registers for which there is nothing else
  /// Which of the server's versions all agree with; nothing: each may have an order of its own.
  std::optional<ClaimsOf> versions = ClaimsOf::kEveryWrite;
  std::optional<ListLevel> lists = {};  ///< for lists, if they are not judged by their isolation
  bool monotonic_view = false;          ///< beyond its isolation, it forbids a non-monotonic view
  bool allows_phantoms = false;         ///< Its isolation does not extend to predicates.
};

[[nodiscard]] const std::vector<Level>& levels();
/// Null: there is none of that name.
[[nodiscard]] const Level* find_level(std::string_view name);

}  // namespace ordeal::consistency
