#pragma once
// What a finding of the workload `races` is called, and the sentence that tells it.

#include "controller/run/races/race_evidence.h"

namespace ordeal::verdict {

/// Returns the finding's code, for Witness::anomaly.
[[nodiscard]] std::string race_code(const RaceDifference& difference);
[[nodiscard]] std::string race_sentence(const RacePlay& play, const RaceDifference& difference);

}  // namespace ordeal::verdict
