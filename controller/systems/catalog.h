#pragma once
// Picks the SystemUnderTest of a plan.

#include "common/result.h"
#include "controller/plan/plan.h"
#include "controller/systems/system_under_test.h"

#include <memory>

namespace ordeal::env {

/// Completes the plan with what the system guarantees. kNotFound, kInvalidArgument: the system's description
/// is missing or wrong, or the plan asks for a planted bug or an option that the system lacks. `secrets`: as
/// for load_external_system.
[[nodiscard]] Result<std::shared_ptr<const SystemUnderTest>> load_system_under_test(
    Plan& plan, const SecretValues& secrets = {});

}  // namespace ordeal::env
