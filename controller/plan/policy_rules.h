#pragma once
// The rules for a plan's client policies: ranges, and settings that contradict each other.

#include "controller/plan/plan_rules.h"

#include <optional>

namespace ordeal {

/// Requires: the plan's protocol exists.
[[nodiscard]] std::optional<PlanProblem> find_problem_of_policy(const Plan& plan);

}  // namespace ordeal
