#pragma once
// ordeal-node, with any of its protocols, as a SystemUnderTest.

#include "common/plant.h"
#include "controller/systems/system_under_test.h"

#include <memory>
#include <string_view>

namespace ordeal::env {

/// kInvalidArgument: the plan names a planted bug that its protocol lacks. Requires: check_plan(plan).
[[nodiscard]] Result<std::shared_ptr<const SystemUnderTest>> load_builtin_system(const Plan& plan);

/// The planted bugs of all protocols, of the storage and of the state machine.
[[nodiscard]] std::vector<Plant> all_plants();
/// What the planted bug with this ID does. Empty: the ID is unknown.
[[nodiscard]] std::string_view plant_text(std::string_view id);

}  // namespace ordeal::env
