#pragma once
// The variables of a lesson, such as {{seed}} or {{run.node}}. Their values differ from student to student.

#include "common/result.h"
#include "tools/learn/course.h"

#include <map>
#include <string>
#include <vector>

namespace ordeal::learn {

/// Name, without braces -> its values. A fact can have several right answers. The first stands in texts.
using Variables = std::map<std::string, std::vector<std::string>>;

/// Simulates the lesson's samples.
[[nodiscard]] Result<Variables> variables_of(const Work& work);

/// Unknown names stay as they are, since a system.yaml has variables of its own.
[[nodiscard]] std::string expand(std::string text, const Variables& variables);

/// All values of a text that is a single variable. Otherwise the expanded text.
[[nodiscard]] std::vector<std::string> expand_all(const std::string& text, const Variables& variables);

}  // namespace ordeal::learn
