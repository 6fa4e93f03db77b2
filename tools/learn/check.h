#pragma once
// Checks one step of a student's work, and finds the hints for it.

#include "tools/learn/step.h"

#include <cstdint>
#include <filesystem>
#include <string>

namespace ordeal::learn {

enum class Leave : std::uint8_t {
  kNothing,   ///< for grading
  kFeedback,  ///< reports and misjudged histories stay in the folder `feedback` of the lesson
};

/// Never fails: whatever the student's work does becomes a result. Requires: no other thread.
[[nodiscard]] StepResult check_step(const Work& work, const Step& step, const Variables& variables,
                                    Leave leave);

/// In a checkout, people call `ordeal` by its path, which a script in PATH cannot notice. This fails if the
/// current folder or that of `history` belongs to a step that forbids the call, and tells that step.
[[nodiscard]] Status refuse_call_from_homework(const std::filesystem::path& history);

/// The parts of solution/ that this step checks. Empty if the lesson has no solution.
[[nodiscard]] std::string solution_of(const Work& work, const Step& step, const Variables& variables);

}  // namespace ordeal::learn
