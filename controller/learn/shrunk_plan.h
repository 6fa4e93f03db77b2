#pragma once
// Whether a student's plan came from the shrinker. Shrinking changes seeds, times and settings, so the plan
// cannot be compared with the failing run. But it is deterministic, so we shrink again and compare.

#include "common/result.h"
#include "controller/plan/plan.h"

#include <cstdint>
#include <string>

namespace ordeal::learn {

/// Tries the seeds that `text`, the file of `plan`, names. An editor may have dropped that comment, so it
/// then tries the first failing seeds from `first_seed` on. The student may have removed faults and
/// operations, or shrunk the result once more.
[[nodiscard]] Result<bool> was_shrunk_from(const Plan& search, const Plan& plan, const std::string& text,
                                           std::uint64_t first_seed);

}  // namespace ordeal::learn
