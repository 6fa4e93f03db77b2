#pragma once
// The plan of a seed when the user gives none. Most seeds get a dense plan, and some a long one. Some search
// for their plan with feedback: they keep the plans that reach a new abstract state of the cluster, and vary
// what comes after it. A seed learns only from its own runs, so seeds can run in any order on any machine.

#include "controller/plan/plan.h"
#include "controller/sim/simulation.h"

#include <cstdint>

namespace ordeal::sim {

struct RandomPlanOptions {
  const Plan& given;  ///< has the protocol, the planted bugs, the fencing and `stop_at_violation`
  SimOptions judged_by = {};
  bool keeps_workload = false;    ///< that of `given`
  bool keeps_time_limit = false;  ///< likewise. All plans are then long ones
};

/// The same options and seed give the same plan on every machine. A seed with feedback returns the first of
/// its plans that is not valid, or else its last.
[[nodiscard]] Plan random_plan(const RandomPlanOptions& options, std::uint64_t seed);

}  // namespace ordeal::sim
