#pragma once
// What the swarm (swarm.h) draws for clients that take locks.

#include "common/prng.h"
#include "controller/plan/plan.h"

namespace ordeal::sim {

/// For a lease it adds lock settings and faults of clients to the plan. For lock servers it also replaces
/// cluster, load and faults, since elections and links between nodes mean nothing to them. Three seeds in
/// four stay within what mutual exclusion assumes; the fourth does not, and tests fencing alone.
void draw_locking(Rng rng, Plan& plan);

}  // namespace ordeal::sim
