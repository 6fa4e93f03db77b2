#pragma once
// Numbers with a point or an exponent, as text formats write them. Equal numbers become equal Values, however
// they are written: 1.0, 1e0 and 1 are the integer 1, so a client that answers in floating point is believed.

#include "common/value.h"

#include <optional>
#include <string_view>

namespace ordeal {

/// An integer if it is whole and fits into 64 bits, floating point if that prints these digits, and else a
/// long number (common/long_number.h). Nothing when the text is no number, or one too large or too small.
[[nodiscard]] std::optional<Value> parse_real(std::string_view text);

/// A number of any precision: the same where floating point prints the same digits, else a long number. One
/// that is too large or too small stays text. Nothing when the text is no number.
[[nodiscard]] std::optional<Value> parse_exact_decimal(std::string_view text);

}  // namespace ordeal
