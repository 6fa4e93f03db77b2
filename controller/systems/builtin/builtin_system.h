#pragma once
// ordeal-node, with any of its protocols, as a SystemUnderTest.

#include "controller/systems/system_under_test.h"

#include <memory>
#include <string_view>

namespace ordeal::env {

/// kInvalidArgument: the plan names a planted bug that its protocol lacks. Requires: check_plan(plan).
[[nodiscard]] Result<std::shared_ptr<const SystemUnderTest>> load_builtin_system(const Plan& plan);

/// What the planted bug with this ID does. Empty: the ID is unknown.
[[nodiscard]] std::string_view plant_text(std::string_view id);

}  // namespace ordeal::env
