#pragma once
// The `sim` section of a plan, for texts that show it also when print_plan leaves it out.

#include "controller/plan/plan.h"

#include <string>

namespace ordeal {

/// One line of YAML with every key.
[[nodiscard]] std::string print_sim_section(const SimPlan& sim);

}  // namespace ordeal
