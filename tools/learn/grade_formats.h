#pragma once
// Grades as text, JUnit XML, CSV, or the results.json of Gradescope. Students' text is escaped for each.

#include "tools/learn/grade.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::learn {

[[nodiscard]] std::vector<std::string> grade_formats();

/// Requires: `format` is one of grade_formats(). There is at least one grade, and for gradescope exactly one.
[[nodiscard]] std::string print_grades(const std::vector<Grade>& grades, std::string_view format);

/// Safe in a terminal, and unable to imitate a further line: for names.
[[nodiscard]] std::string printable_line(std::string_view text);
/// Safe in a terminal. Lines may end as Windows ends them.
[[nodiscard]] std::string printable_text(std::string text);

/// The message and the hint of a result as printable lines, each indented by `indent` spaces.
[[nodiscard]] std::string explain(const StepResult& result, std::size_t indent);

}  // namespace ordeal::learn
