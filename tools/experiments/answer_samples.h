#pragma once
// The own measures of a system's own workload, which its client program puts into its answers. Pure.

#include "tools/experiments/measure.h"

#include <vector>

namespace ordeal::experiments {

/// The numbers in those answers of the load that are maps, each at the time of its request.
[[nodiscard]] std::vector<NodeSample> samples_in_answers(const HistoryTable& history);

}  // namespace ordeal::experiments
