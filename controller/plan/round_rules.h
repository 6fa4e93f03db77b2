#pragma once
// The rules for a plan whose events come in rounds (docs/formats/plan.md).

#include "controller/plan/plan_rules.h"

#include <cstdint>
#include <optional>

namespace ordeal {

/// Without the repetitions. 0: the plan has none.
[[nodiscard]] std::uint32_t count_rounds(const Plan& plan);

[[nodiscard]] std::optional<PlanProblem> find_problem_of_rounds(const Plan& plan);
/// The time limit of an application's default plan.
inline constexpr Duration kApplicationTimeLimit = seconds(900);
/// Clients usually retry for 10 to 30 s.
inline constexpr Duration kUsualOutage = seconds(40);

/// The time limit, and what long outages may add to it at most.
[[nodiscard]] Duration longest_load(const Plan& plan);

/// Whether each random fault gets a round of its own, and the load ends when all have had theirs.
[[nodiscard]] bool deals_rounds(const Plan& plan);
/// With --inspect and with several tries, one failure is all that is looked for.
[[nodiscard]] bool ends_at_failed_round(const Plan& plan);

/// Whether RandomFaults::in_rounds may be set.
[[nodiscard]] bool can_play_random_rounds(const Plan& plan);

}  // namespace ordeal
