#pragma once
// The patterns and templates of a lab's script (docs/formats/lesson.md). Both are JSON values, in which a
// text such as "$term" is a variable and a key such as "$not" is an operator.

#include "common/value.h"

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::learn {

inline constexpr std::array<std::string_view, 5> kPatternOperators = {"$is", "$not", "$any", "$above",
                                                                      "$has"};

/// A variable's name, with its dollar sign -> its value.
using Bindings = Value::Map;

/// `known` and the variables that the pattern binds. None if the value does not match.
[[nodiscard]] std::optional<Bindings> match_pattern(const Value& pattern, const Value& value, Bindings known);

/// Replaces the variables that have a value.
[[nodiscard]] Value fill_pattern(Value pattern, const Bindings& known);

/// For a student, who has not seen the script: {term: above 99, success: false}.
[[nodiscard]] std::string describe_pattern(const Value& pattern);

}  // namespace ordeal::learn
