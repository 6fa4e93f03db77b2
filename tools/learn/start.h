#pragma once
// Puts the files of a lesson into the student's folder. A file that exists is never replaced.

#include "common/result.h"
#include "tools/learn/course.h"
#include "tools/learn/variables.h"

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::learn {

struct Copied {
  std::vector<std::string> created;
  std::vector<std::string> kept;  ///< they existed already
};

/// Copies the files directly in `from`, with their variables expanded. Creates `to`.
[[nodiscard]] Result<Copied> copy_missing(const std::filesystem::path& from, const std::filesystem::path& to,
                                          const Variables& variables);

/// The lesson's text for a terminal: variables expanded, and relative links made absolute.
[[nodiscard]] Result<std::string> lesson_text(const Work& work, const Variables& variables);

/// Creates lesson.md, the files of start/, and for each sample NAME.jsonl and a NAME.html without spoilers.
[[nodiscard]] Result<Copied> start_lesson(const Work& work, const Variables& variables);

/// Writes the full report of each sample to the folder `feedback`, and returns their paths.
[[nodiscard]] Result<std::vector<std::filesystem::path>> reveal_reports(const Work& work);

}  // namespace ordeal::learn
