#pragma once
// When a violation came to light: the first in time is the one to tell first.

#include "checkers/checker.h"

#include <algorithm>
#include <cstddef>
#include <limits>

namespace ordeal {

/// The position in the history of the last answer of the guilty, with which their contradiction was there;
/// the largest number when the witness names nobody.
[[nodiscard]] inline std::size_t shown_at(const Witness& witness) {
  std::size_t last = 0;
  bool named = false;
  for (const WitnessStep& step : witness.stuck) {
    if (step.bystander) continue;
    last = std::max(last, step.complete.value_or(step.invoke));
    named = true;
  }
  return named ? last : std::numeric_limits<std::size_t>::max();
}

/// Whether what the witness misses came back later. That must not hide what is gone for good, so such a
/// witness is told after the others of its finding, however early it is.
[[nodiscard]] inline bool is_transient(const Witness& witness) {
  return witness.anomaly == "stale";
}

}  // namespace ordeal
