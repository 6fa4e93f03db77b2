#pragma once
// Decides by evidence which failures have one cause. The README gives the rules. Pure.

#include "tools/search/problems.h"

#include <vector>

namespace ordeal::search {

/// Whether two plans are so alike that one of them is enough.
[[nodiscard]] bool is_same_cause(const Cause& one, const Cause& other, const Catalogue& catalogue);
/// Whether a failure after these faults needs no shrinking of its own.
[[nodiscard]] bool explains(const Route& route, const Cause& suspect, const Catalogue& catalogue);
/// Whether two crashes with one stack are two problems, if shrinking keeps their faults.
[[nodiscard]] bool need_other_faults(const Cause& one, const Cause& other, const Catalogue& catalogue);
/// Whether they differ at most in how the node is stopped.
[[nodiscard]] bool are_like_actions(Action one, Action other);

/// The confirmed problems come first, and of those the worst. They have no numbers yet.
[[nodiscard]] std::vector<Problem> group_routes(std::vector<Route> routes, const Catalogue& catalogue);

}  // namespace ordeal::search
