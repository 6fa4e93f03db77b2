#pragma once
// A plan may ask more of a protocol than it promises. The history is then still invalid, and the verdict says
// why that is no bug.

#include "checkers/checker.h"
#include "controller/plan/plan.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal {

/// Why the protocol does not promise what these findings call invalid. None: nothing is invalid, or a promise
/// is broken.
[[nodiscard]] std::optional<std::string> why_beyond_promise(const Plan& plan,
                                                            const std::vector<Finding>& findings);

}  // namespace ordeal
