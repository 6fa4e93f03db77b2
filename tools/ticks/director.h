#pragma once
// Short runs in which one node after the other takes charge. Messages arrive in order and at once, unless a
// partition holds them, so few steps are spent on waiting. The director knows majorities and clients, but no
// protocol and no bug. variation.h varies its runs.

#include "tools/ticks/world.h"

namespace ordeal::ticks {

/// One change to a recorded run. The director then tries to make its damage visible, with old messages, an
/// election and reads at the changed node.
struct Variation {
  enum class Change : std::uint8_t {
    kCrashInside,  ///< the node crashes after `lines` lines of its reaction
    kCrash,        ///< it crashes after the step, and loses what it has not synced
    kCrashAll,     ///< so do all nodes
    kHold,         ///< the step's message comes late or never, and so do the next ones of its link and type
    kRepeat,       ///< after the step, the node gets old messages and requests
  };

  Change change = Change::kCrash;
  std::uint32_t lines = 0;
  std::size_t turn = 0;    ///< 0: none
  std::uint64_t seed = 0;  ///< of all choices from this turn on
};

/// Up to the variation's turn, the run is the same as without it. It has only faults of the world's setup.
void direct_run(World& world, std::uint64_t seed, const Variation& variation);

}  // namespace ordeal::ticks
