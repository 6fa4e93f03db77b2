#pragma once
// Measures the rounds of a stored run, and adds up those that have the same name.

#include "controller/plan/plan.h"
#include "tools/compare/measured_run.h"

namespace ordeal::compare {

/// Sets `rounds`, `named`, `baseline` and `slices`. Requires: the run has its `info` and `stored`.
void measure_rounds(const Plan& plan, const HistoryTable& history, MeasuredRun& run);

}  // namespace ordeal::compare
