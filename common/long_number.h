#pragma once
// A number that neither a 64-bit integer nor floating point holds exactly. Its Value is the map
// {"#number": DIGITS}, which JSON, EDN and messages print as the bare number, with every digit.

#include "common/value.h"

#include <string>

namespace ordeal {

/// Requires: `digits` is a JSON number.
[[nodiscard]] Value long_number(std::string digits);
/// The digits, or null if this is any other map.
[[nodiscard]] const std::string* as_long_number(const Value::Map& map);

}  // namespace ordeal
