#pragma once
// Which faults a simulated violation needs. A headline names the faults that were active, and a reader takes
// them for the cause. The simulator can do better: it runs the same seed without each of them.

#include "controller/sim/simulation.h"
#include "controller/store/run_info.h"

#include <string>
#include <vector>

namespace ordeal::player {

/// The headline, without the faults that the same kind of violation happens without. A sentence on what the
/// other runs showed follows it, unless they would take too long. `known` is what `simulate` returned for
/// this plan and `how`, and `history` is its history.
[[nodiscard]] std::string tell_cause(const Plan& plan, const sim::SimOptions& how,
                                     const sim::SimResult& known, const HistoryTable& history,
                                     const report::VerdictRecord& verdict,
                                     const std::vector<report::LeaderInterval>& leaders);

}  // namespace ordeal::player
