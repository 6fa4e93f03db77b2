#pragma once
// What a student types: `ordeal learn`, and its `start`, `check` and `hint`.

#include "common/result.h"
#include "controller/cli/learn_command.h"

namespace ordeal::cli {

/// The exit code.
[[nodiscard]] Result<int> learn_as_student(const LearnCommandOptions& options);

}  // namespace ordeal::cli
