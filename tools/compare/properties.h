#pragma once
// The properties that a stored run has, and which of them its system guarantees. The registers of a built-in
// protocol are checked for both linearizability and causal consistency, whichever the run itself checked.

#include "checkers/driver/load_history.h"
#include "controller/plan/plan.h"
#include "tools/compare/measured_run.h"

namespace ordeal::compare {

/// Sets `properties` and `by_promise`. Requires: the run has its `stored`.
void list_properties(const Plan& plan, const LoadedHistory& loaded, MeasuredRun& run);

}  // namespace ordeal::compare
