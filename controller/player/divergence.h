#pragma once
// Finds the data in which two replicas differed although they had the same updates. The simulator's invariant
// compares only digests, and the other replica has moved on by then. So this runs the seed again up to both
// moments.

#include "controller/sim/simulation.h"
#include "node/kv/state_view.h"

#include <array>
#include <optional>

namespace ordeal::player {

struct Divergence {
  struct Side {
    NodeId node;
    Duration at;
    kv::StateView::Pairs only = {};  ///< by key, the parts of values that the other side lacks
  };
  std::array<Side, 2> sides;  ///< the node that broke the invariant, and the one that had its updates first
};

/// `known` is what `simulate` returned for this plan and `how`. None: the run did not end in a divergence.
[[nodiscard]] std::optional<Divergence> find_divergence(const Plan& plan, sim::SimOptions how,
                                                        const sim::SimResult& known);

}  // namespace ordeal::player
