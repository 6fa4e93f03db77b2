#pragma once
// A plan as a file that people keep and pass on.

#include "controller/plan/plan.h"

#include <filesystem>
#include <string>

namespace ordeal::campaign {

/// As print_plan, for a file in `folder`. It names an included system by its name, and any other by a
/// relative path. The plan of an external system has no `protocol`.
[[nodiscard]] std::string print_plan_in(const std::filesystem::path& folder, Plan plan);

}  // namespace ordeal::campaign
