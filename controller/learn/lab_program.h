#pragma once
// The student's program in a lab. It is all files of their folder, in any language, and program.yaml says how
// to build and start it.

#include "controller/learn/step.h"

#include <string>
#include <vector>

namespace ordeal::learn {

/// Copies the program into `context.scratch` and builds it. If that is passed, `command` starts one node.
[[nodiscard]] Result<StepResult> build_lab_program(const StepContext& context,
                                                   std::vector<std::string>& command);

}  // namespace ordeal::learn
