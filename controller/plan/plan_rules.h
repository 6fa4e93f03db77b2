#pragma once
// What a plan may say: ranges, names, and settings that contradict each other. The one place for these rules;
// the YAML reader asks here and adds the line.

#include "controller/plan/plan.h"

#include <functional>
#include <optional>
#include <string>

namespace ordeal {

struct PlanProblem {
  std::string path;     ///< of the setting: "workload.keys", "faults.events[1].target"
  std::string message;  ///< goes after the path: "is 0; allowed: 1 to 1024"
};

/// The first thing that is wrong.
[[nodiscard]] std::optional<PlanProblem> find_problem(const Plan& plan);
/// Why a place cannot do a fault of this name and shape (may be empty); none: it can.
using WhyNot = std::function<std::optional<std::string>(const std::string& fault, const std::string& shape)>;
/// The first thing that cannot be done there, or be seen on real nodes. Requires: find_problem finds none.
[[nodiscard]] std::optional<PlanProblem> find_problem_of_place(const Plan& plan, const WhyNot& why_not);

}  // namespace ordeal
