#pragma once
// The plans that the shrinker makes of a student's own seeds. Shrinking changes seeds, times and settings, so
// a plan cannot be compared with the failing run. But it is deterministic, so we shrink again and compare.

#include "common/result.h"
#include "controller/plan/plan.h"
#include "tools/learn/course.h"
#include "tools/learn/variables.h"

#include <string>

namespace ordeal::learn {

/// Tries the student's seeds that `text`, the file of `plan`, names. An editor may have dropped that comment,
/// so it then tries their first failing seeds. The student may have removed faults and operations, or shrunk
/// the result once more. Requires: the step has `shrunk_from`.
[[nodiscard]] Result<bool> was_shrunk(const Work& work, const SweepStep& step, const Variables& variables,
                                      const Plan& plan, const std::string& text);

/// The text of the first of these plans that is small enough for the step. Requires: the step has
/// `shrunk_from`.
[[nodiscard]] Result<std::string> shrunk_solution(const Work& work, const SweepStep& step,
                                                  const Variables& variables);

}  // namespace ordeal::learn
