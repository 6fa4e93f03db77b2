#pragma once
// `ordeal learn grade`.

#include "common/result.h"
#include "controller/cli/learn_command.h"

namespace ordeal::cli {

/// The exit code. A low score is not an error.
[[nodiscard]] Result<int> learn_grade(const LearnCommandOptions& options);

}  // namespace ordeal::cli
