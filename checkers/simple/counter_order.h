#pragma once
// A counter that only grows must not go back at one node. Each addition of unknown outcome widens the bounds
// of counter.h for good, so that they can hide a loss. The order of the reads still shows it.

#include "checkers/checker.h"

#include <memory>

namespace ordeal {

/// Named "counter-order". O(n log n). A read must not be lower than one that the same node answered before it
/// began. It leaves keys that may have shrunk, and reads that are not integers, to the checker "counter".
[[nodiscard]] std::unique_ptr<Checker> make_counter_order_checker();

}  // namespace ordeal
