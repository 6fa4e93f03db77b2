#pragma once
// The student's program in a lab. It is all files of their folder, in any language, and program.yaml says how
// to build and start it.

#include "tools/learn/step.h"
#include "tools/ticks/node.h"

#include <string>
#include <vector>

namespace ordeal::learn {

struct LabProgram {
  ticks::Program program;
  std::string why_real_time;  ///< empty: it can run in virtual time
};

/// Copies the student's program into `context.scratch` and builds it. `lab` is set if that is passed.
[[nodiscard]] Result<StepResult> build_lab_program(const StepContext& context, LabProgram& lab);

}  // namespace ordeal::learn
