#pragma once
// Plans with locks: what they may say, and what the lock promises under their settings and faults
// (docs/guides/locks.md). A violation is reported in any case; this decides whether it is called a broken
// promise.

#include "checkers/checker.h"
#include "checkers/simple/lock_safety.h"
#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// Whether the plan's clients take locks.
[[nodiscard]] bool uses_locks(const Plan& plan);
/// Whether they do it by Redlock; else by a lease in a replicated store. Requires: uses_locks.
[[nodiscard]] bool has_lock_servers(const Plan& plan);

/// Of the section `lock`, the workload and faults of clients. Requires: protocol and faults exist.
[[nodiscard]] std::optional<PlanProblem> find_problem_of_locks(const Plan& plan);

/// Whether this checker of the workload has a say in the verdict.
[[nodiscard]] bool lock_plan_asks_for(const Plan& plan, std::string_view checker);
/// The plan's faults that may explain a violation of this checker; none: no fault does. Full fencing is there
/// to make a second holder harmless, so with it a violation that a fault explains is forgiven.
[[nodiscard]] std::optional<LockExcuses> lock_excuses(const Plan& plan, std::string_view checker);

/// Why the plan's lock does not promise what these findings call invalid. None: nothing is invalid, the plan
/// has no locks, or a promise is broken.
[[nodiscard]] std::optional<std::string> beyond_lock_promise(const Plan& plan,
                                                             const std::vector<Finding>& findings);

/// Adds the reason to each invalid finding, and returns the words that it added.
std::string note_beyond_promise(std::string_view reason, std::vector<Finding>& findings);

}  // namespace ordeal
