#pragma once
// The defaults of `faults.random` that depend on the rest of the plan and on its system. A plan file gets the
// same ones as a run without a file. The completed plan states them all, so a stored run keeps its schedule
// when a later release has other defaults.

#include "controller/campaign/make_plan.h"
#include "controller/systems/external/description.h"

#include <optional>
#include <string>

namespace ordeal::campaign {

/// Sets `rounds`, `outage` and `overtime` where they fit, unless the plan file states them. `system_plan` is
/// the text of the plan in system.yaml, whose values come before Ordeal's own.
void complete_rounds(const PlanOptions& options, const std::string& system_plan, MadePlan& made);

/// Lists the shapes of each kind for which the plan lists none. Those of `system_plan` come first.
/// Requires: the system's own faults are in the plan.
void complete_shapes(const std::optional<SystemDescription>& system, const std::string& system_plan,
                     Plan& plan);

/// For the plan of a stored run. Up to release 0.5 it listed no shapes, and random faults picked fewer.
void restore_stored_shapes(Plan& plan);

}  // namespace ordeal::campaign
