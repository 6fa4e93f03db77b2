#pragma once
// Tests a lesson for its author: the starter must not pass, the solution must, and each wrong answer must
// not.

#include "tools/learn/course.h"

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace ordeal::learn {

struct Trial {
  enum class Kind : std::uint8_t { kStarter, kSolution, kWrong };

  const Lesson* lesson = nullptr;
  std::string language;
  Kind kind = Kind::kStarter;
  std::string name = {};  ///< of a wrong answer

  // A wrong answer is the solution with other files, or with edits.
  std::filesystem::path files = {};
  std::map<std::string, std::string> edits = {};  ///< a text that the solution has once -> its replacement
  std::string says = {};                          ///< what the student must be told

  /// "14 go: wrong answer 'votes twice'".
  [[nodiscard]] std::string title() const;
};

struct TrialResult {
  bool is_expected = false;
  bool could_run = true;
  std::string text;  ///< one line if it is as expected
};

/// kInvalidArgument: the lesson has no solution, or a mistake in its list of edits.
[[nodiscard]] Result<std::vector<Trial>> trials_of(const Lesson& lesson);
/// Requires: no other thread, and the folder `course` is empty.
[[nodiscard]] TrialResult run_trial(const Syllabus& syllabus, const Trial& trial,
                                    const std::filesystem::path& course, const std::string& salt);

}  // namespace ordeal::learn
