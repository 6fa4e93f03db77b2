#pragma once
// Dense plans: a small cluster under a light load, for a few dozen election timeouts, with one short fault
// after another. A plan has a few rules, such as "isolate the node that has just voted", and repeats each.
// A bug that needs the same step three times, or two steps in order, is then likely in some plans.

#include "common/prng.h"
#include "controller/plan/plan.h"
#include "controller/sim/search/swarm.h"

#include <cstdint>

namespace ordeal::sim {

/// It chooses the time limit itself. Requires: the protocol exists, and the workload is not one of locks.
[[nodiscard]] Plan draw_dense_plan(const SwarmOptions& options, std::uint64_t seed);

/// A plan that takes the same course until `time` of the load, and then has other faults for a short while.
[[nodiscard]] Plan with_other_ending(Plan plan, Duration time, Rng& rng);

}  // namespace ordeal::sim
