#pragma once
// Looks for one explanation of each choice, so that the dependencies have no cycle that the level forbids.
// The problem is NP-complete. But a recorded history nearly always fits the order in which it ran, so the
// search tries that first, and then takes about linear time.

#include "checkers/checker.h"
#include "checkers/queries/constraints.h"

#include <cstdint>
#include <set>
#include <vector>

namespace ordeal::queries {

struct OrderFinding {
  Verdict verdict = Verdict::kValid;
  std::vector<DependencyEdge> cycle = {};  ///< For invalid: the cycle of one explanation.
  std::set<std::uint32_t> involved = {};   ///< The transactions of all cycles, if there were several.
};

[[nodiscard]] OrderFinding search_order(const Constraints& constraints, const QueryLevel& level,
                                        const Budget& budget);

}  // namespace ordeal::queries
