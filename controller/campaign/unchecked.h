#pragma once
// What a run leaves unchecked because of its plan, its client program, or the course that its faults took.
// The run loop, the simulator and the checkers add what they leave out themselves.

#include "checkers/checker.h"
#include "controller/plan/plan.h"
#include "controller/report/report.h"

#include <vector>

namespace ordeal::campaign {

/// The checks of the workload that the plan switches off, and the faults that the run did not meet.
[[nodiscard]] std::vector<Unchecked> unchecked_by_plan(const Plan& plan, const report::ReportInput& input);

/// `fitted` is `asked` without what the client program or the nodes turned out not to support.
[[nodiscard]] std::vector<Unchecked> unchecked_by_fitting(const Plan& asked, const Plan& fitted);

}  // namespace ordeal::campaign
