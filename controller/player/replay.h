#pragma once
// Records a simulated run by running its seed again, up to the end of the window. The run that gave the
// verdict and the trace hash is over by then, and a search over seeds records nothing.

#include "controller/player/cues.h"
#include "controller/sim/simulation.h"

#include <optional>

namespace ordeal::player {

/// `known` is what `simulate` returned for this plan and `how`, and `history` is its history.
/// kInternal: the replay differs from it.
[[nodiscard]] Result<Recording> replay(const Plan& plan, sim::SimOptions how, const sim::SimResult& known,
                                       const HistoryTable& history, const report::VerdictRecord& verdict,
                                       std::optional<Duration> from);

}  // namespace ordeal::player
