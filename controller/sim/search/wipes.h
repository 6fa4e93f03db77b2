#pragma once
// Adds emptied and damaged nodes to a random plan. The simulator declines each one that comes before the
// earlier ones are repaired far enough, so the run stays within the protocol's guarantee.

#include "common/prng.h"
#include "controller/plan/plan.h"

namespace ordeal::sim {

/// Leaves the plan as it is, unless its cluster guarantees to survive the loss of a node's data.
void add_wipes(Rng rng, Plan& plan);

}  // namespace ordeal::sim
