#pragma once
// The faults that a plan spells out, standing faults and events alike, for rules that apply to both.

#include "controller/plan/plan.h"

#include <string>
#include <vector>

namespace ordeal {

struct ListedFault {
  std::string path;  ///< in the plan: "faults.standing[0]", "faults.events[2]"
  FaultRequest request;
};

/// Standing faults come first. Random faults are not listed.
[[nodiscard]] std::vector<ListedFault> listed_faults(const Plan& plan);
/// Of any kind, random ones too.
[[nodiscard]] bool has_faults(const Plan& plan);

}  // namespace ordeal
