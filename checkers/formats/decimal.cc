#include "checkers/formats/decimal.h"

#include "common/long_number.h"
#include "common/text_parts.h"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>

namespace ordeal {
namespace {

/// `digits` times ten to the `exponent`. There is one for each number: digits neither begin nor end with 0.
struct Decimal {
  bool negative = false;
  std::string digits;  ///< empty: 0
  std::int64_t exponent = 0;

  friend bool operator==(const Decimal&, const Decimal&) = default;
};

constexpr std::int64_t kExponentMax = 1'000'000'000'000;
constexpr std::int64_t kZerosWrittenMax = 40;

std::optional<Decimal> parse_decimal(std::string_view text) {
  Decimal out;
  out.negative = text.starts_with('-');
  if (out.negative) text.remove_prefix(1);
  bool any = false;
  bool point = false;
  for (; !text.empty() && text.front() != 'e' && text.front() != 'E'; text.remove_prefix(1)) {
    const char c = text.front();
    if (c == '.' && !point) {
      point = true;
      continue;
    }
    if (c < '0' || c > '9') return std::nullopt;
    any = true;
    if (!out.digits.empty() || c != '0') out.digits += c;
    if (point) --out.exponent;
  }
  if (!any) return std::nullopt;
  if (!text.empty()) {
    text.remove_prefix(text.size() > 1 && text[1] == '+' ? 2 : 1);
    std::int64_t exponent = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), exponent);
    if (failure != std::errc() || end != text.data() + text.size() || std::abs(exponent) > kExponentMax)
      return std::nullopt;
    out.exponent += exponent;
  }
  const std::size_t last = out.digits.find_last_not_of('0');
  if (last == std::string::npos) return Decimal{};
  out.exponent += static_cast<std::int64_t>(out.digits.size() - last - 1);
  out.digits.resize(last + 1);
  return out;
}

/// Nothing when it is not whole, or does not fit into 64 bits.
std::optional<std::int64_t> as_integer(const Decimal& decimal) {
  constexpr std::size_t kDigitsMax = 19;
  if (decimal.exponent < 0 || decimal.exponent > static_cast<std::int64_t>(kDigitsMax)) return std::nullopt;
  const std::string text = (decimal.negative ? "-" : "") + decimal.digits +
                           std::string(static_cast<std::size_t>(decimal.exponent), '0');
  if (decimal.digits.empty()) return 0;
  return to_number<std::int64_t>(text);
}

/// In full, unless that takes many zeros.
std::string to_text(const Decimal& decimal) {
  const std::string sign = decimal.negative ? "-" : "";
  const auto size = static_cast<std::int64_t>(decimal.digits.size());
  const std::int64_t whole = size + decimal.exponent;  // digits before the point
  if (decimal.exponent > kZerosWrittenMax || whole < -kZerosWrittenMax)
    return fmt::format("{}{}e{}", sign, decimal.digits, decimal.exponent);
  if (decimal.exponent >= 0)
    return sign + decimal.digits + std::string(static_cast<std::size_t>(decimal.exponent), '0');
  if (whole <= 0) return sign + "0." + std::string(static_cast<std::size_t>(-whole), '0') + decimal.digits;
  return sign + decimal.digits.substr(0, static_cast<std::size_t>(whole)) + "." +
         decimal.digits.substr(static_cast<std::size_t>(whole));
}

}  // namespace

std::optional<Value> parse_real(std::string_view text) {
  const std::optional<double> real = to_number<double>(text);
  if (!real) return std::nullopt;
  constexpr std::size_t kDigitsKept = 15;     // Floating point tells all such decimals apart.
  constexpr std::size_t kDigitsPrinted = 17;  // So many identify any number of floating point.
  if (text.size() <= kDigitsKept && std::trunc(*real) != *real) return *real;
  const std::optional<Decimal> decimal = parse_decimal(text);
  if (!decimal) return *real;
  if (const std::optional<std::int64_t> integer = as_integer(*decimal)) return Value(*integer);
  // Programs print 0.1 as 0.1 or as 0.10000000000000001.
  const std::size_t digits = decimal->digits.size();
  const bool is_printed =
      digits <= kDigitsPrinted && (parse_decimal(fmt::format("{}", *real)) == decimal ||
                                   parse_decimal(fmt::format("{:.{}e}", *real, digits - 1)) == decimal);
  return is_printed ? Value(*real) : long_number(to_text(*decimal));
}

std::optional<Value> parse_exact_decimal(std::string_view text) {
  const std::optional<Decimal> decimal = parse_decimal(text);
  if (!decimal) return std::nullopt;
  if (const std::optional<std::int64_t> integer = as_integer(*decimal)) return Value(*integer);
  const std::optional<double> real = to_number<double>(text);
  if (!real) return Value(to_text(*decimal));  // JSON's reader would refuse it as a number
  if (decimal->exponent < 0 && parse_decimal(fmt::format("{}", *real)) == decimal) return Value(*real);
  return long_number(to_text(*decimal));
}

}  // namespace ordeal
