#pragma once
// The rules of a plan for the fault `members`, and for the spare nodes of an external system.

#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"

#include <optional>
#include <vector>

namespace ordeal {

/// Whether the plan changes the members of an external system.
[[nodiscard]] bool changes_members(const Plan& plan);
/// All nodes but the spares.
[[nodiscard]] std::vector<NodeId> first_members(const Plan& plan);
/// Adds two nodes as spares, if the plan changes members and has none.
void add_usual_spares(Plan& plan);
/// False for the shapes of `members` that are for the other kind of system.
[[nodiscard]] bool fits_members_of(const Plan& plan, FaultShape shape);

[[nodiscard]] std::optional<PlanProblem> find_problem_of_members(const Plan& plan);

}  // namespace ordeal
