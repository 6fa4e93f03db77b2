#pragma once
// A program that speaks Maelstrom's protocol, as a system under test. It runs in the environment `pipes`.

#include "controller/systems/system_under_test.h"

#include <memory>

namespace ordeal::env {

/// Makes the plan's `bin` an absolute path. kInvalidArgument: it cannot be executed.
[[nodiscard]] Result<std::shared_ptr<const SystemUnderTest>> load_maelstrom_system(Plan& plan);

}  // namespace ordeal::env
