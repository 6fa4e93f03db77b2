#pragma once
// What a finding of the workload `races` is called, and the sentence that tells it.

#include "controller/run/races/race_evidence.h"

namespace ordeal::verdict {

/// Returns the finding's code, for Witness::anomaly.
[[nodiscard]] std::string race_code(const RacePlay& play, const RaceDifference& difference);
/// Requires: there is a difference.
[[nodiscard]] std::string race_sentence(const RacePlay& play, const std::vector<RaceDifference>& differences);

}  // namespace ordeal::verdict
