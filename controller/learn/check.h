#pragma once
// Checks one step of a student's work, and finds the hints for it.

#include "controller/learn/step.h"

#include <cstdint>
#include <string>

namespace ordeal::learn {

enum class Leave : std::uint8_t {
  kNothing,   ///< for grading
  kFeedback,  ///< reports and misjudged histories stay in the folder `feedback` of the lesson
};

/// Never fails: whatever the student's work does becomes a result. Requires: no other thread.
[[nodiscard]] StepResult check_step(const Work& work, const Step& step, const Variables& variables,
                                    Leave leave);

/// Fails if this process was started by a student's program that may not call `ordeal`, and tells its step.
[[nodiscard]] Status refuse_call_from_homework();

/// The parts of solution/ that this step checks. Empty if the lesson has no solution.
[[nodiscard]] std::string solution_of(const Work& work, const Step& step, const Variables& variables);

}  // namespace ordeal::learn
