#pragma once
// Turns the faults that a run has met into trials, whether its plan had them at random, at times or in
// rounds.

#include "tools/reproduce/failed_run.h"
#include "tools/search/planner.h"

#include <vector>

namespace ordeal::reproduce {

/// The run as a search would have recorded it, in several ways. The likeliest to repeat the failure comes
/// first. Each has one symptom. `base` is the run's plan with its system loaded.
[[nodiscard]] std::vector<search::Record> replays_of(const FailedRun& run, const Plan& base,
                                                     const search::Planner& planner);

}  // namespace ordeal::reproduce
