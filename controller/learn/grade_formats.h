#pragma once
// Grades as text, JUnit XML, CSV, or the results.json of Gradescope. Students' text is escaped for each.

#include "controller/learn/grade.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::learn {

[[nodiscard]] std::vector<std::string> grade_formats();

/// Requires: `format` is one of grade_formats(). There is at least one grade, and for gradescope exactly one.
[[nodiscard]] std::string print_grades(const std::vector<Grade>& grades, std::string_view format);

/// Valid UTF-8 with no control character but the line feed, so that it is safe in a terminal and in XML.
[[nodiscard]] std::string printable(std::string_view text);

/// The message and the hint of a result as printable lines, each indented by `indent` spaces.
[[nodiscard]] std::string explain(const StepResult& result, std::size_t indent);

}  // namespace ordeal::learn
