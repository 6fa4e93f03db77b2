#include "common/quantity.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <numeric>
#include <optional>
#include <string>

namespace ordeal {
namespace {

constexpr std::string_view kDecimalCharacters = "0123456789_.";

Error refuse_quantity(std::string_view text, std::string_view why) {
  return invalid_argument(fmt::format("'{}' {}", terminal_text(text), why));
}

/// `number` * `times` / `over`, where `number` is such as "1_000.5". None unless that is a whole number that
/// fits 64 bits.
std::optional<std::uint64_t> scale_exactly(std::string_view number, std::uint64_t times, std::uint64_t over) {
  if (number.empty() || number.front() == '_' || number.back() == '_' || number.back() == '.')
    return std::nullopt;
  std::uint64_t digits = 0;
  bool fraction = false;
  for (const char c : number) {
    if (c == '.' && fraction) return std::nullopt;
    if (c == '.') fraction = true;
    if (c == '.' || c == '_') continue;
    if (__builtin_mul_overflow(digits, 10U, &digits) || __builtin_add_overflow(digits, c - '0', &digits) ||
        (fraction && __builtin_mul_overflow(over, 10U, &over)))
      return std::nullopt;
  }
  const std::uint64_t shared = std::gcd(times, over);
  if (digits % (over / shared) != 0) return std::nullopt;
  if (__builtin_mul_overflow(digits / (over / shared), times / shared, &digits)) return std::nullopt;
  return digits;
}

/// The size of a unit in bits. 0 if it is unknown or ambiguous.
std::uint64_t bits_in_unit(std::string_view unit) {
  if (unit.ends_with("/s")) unit.remove_suffix(2);
  if (unit.empty()) return 8;
  const std::string lower = ascii_lower(unit);
  const std::size_t power = std::string_view("kmgt").find(lower[0]) + 1;  // 0 without a prefix
  const bool binary = power > 0 && lower.size() > 1 && lower[1] == 'i';
  std::uint64_t factor = 1;
  for (std::size_t i = 0; i < power; ++i) factor *= binary ? 1024U : 1000U;
  const std::size_t prefix = power == 0 ? 0 : binary ? 2 : 1;
  const std::string_view name = std::string_view(lower).substr(prefix);
  if (name == "bit" || name == "bits") return factor;
  if (name == "bps") return unit[prefix] == 'B' ? factor * 8 : factor;
  // "Mb" means megabits to some and megabytes to others. "mb" is only ever a lazy "MB".
  const bool ambiguous = power > 0 && !binary && unit.substr(1) == "b" && unit[0] != lower[0];
  if ((name == "b" && !ambiguous) || name == "byte" || name == "bytes" || (binary && name.empty()))
    return factor * 8;
  return 0;
}

}  // namespace

Result<std::uint64_t> parse_whole_number(std::string_view text) {
  std::string_view rest = without_blanks(text);
  if (rest.starts_with('+')) rest.remove_prefix(1);
  const bool hexadecimal = rest.starts_with("0x") || rest.starts_with("0X");
  if (hexadecimal) rest.remove_prefix(2);
  std::string digits(rest);
  if (!rest.starts_with('_') && !rest.ends_with('_')) std::erase(digits, '_');
  std::uint64_t number = 0;
  const char* end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, number, hexadecimal ? 16 : 10);
  if (error == std::errc::invalid_argument || stop != end)
    return refuse_quantity(text, "is not a non-negative integer");
  if (error != std::errc()) return refuse_quantity(text, fmt::format("is larger than {}", UINT64_MAX));
  return number;
}

Result<std::uint64_t> parse_size(std::string_view text) {
  const std::string_view rest = without_blanks(text);
  const std::string_view number = rest.substr(0, rest.find_first_not_of(kDecimalCharacters));
  const std::uint64_t bits = bits_in_unit(without_blanks(rest.substr(number.size())));
  if (number.empty() || bits == 0)
    return refuse_quantity(text, "is not a size. Write bytes, or a unit as in 64KiB, 1.5MB or 10Mbit");
  const std::optional<std::uint64_t> bytes = scale_exactly(number, bits, 8);
  if (!bytes) return refuse_quantity(text, "is not a whole number of bytes, or is too large");
  return *bytes;
}

Result<std::uint64_t> parse_share(std::string_view text, std::uint32_t whole) {
  const std::string_view rest = without_blanks(text);
  const std::string_view number = rest.substr(0, rest.find_first_not_of(kDecimalCharacters));
  if (without_blanks(rest.substr(number.size())) == "%") {
    if (const std::optional<std::uint64_t> parts = scale_exactly(number, whole, 100)) return *parts;
    return refuse_quantity(text, whole == 100 ? "is not a whole percentage such as 10%"
                                              : "is not a percentage in steps of 0.1%, such as 0.5%");
  }
  if (Result<std::uint64_t> parts = parse_whole_number(rest); parts.ok()) return parts;
  return refuse_quantity(text, fmt::format("is not a percentage. Write it with a percent sign, as in 50% for "
                                           "one half, or as a whole number of parts in {}",
                                           whole));
}

Result<bool> parse_boolean(std::string_view text) {
  const std::string word = ascii_lower(without_blanks(text));
  if (word == "true" || word == "yes" || word == "on") return true;
  if (word == "false" || word == "no" || word == "off") return false;
  return refuse_quantity(text, "is not true or false");
}

Result<std::vector<NodeId>> parse_node_list(std::string_view text) {
  std::vector<NodeId> nodes;
  std::string_view rest = without_blanks(text);
  for (bool more = true; more;) {
    const std::string_view name = rest.substr(0, rest.find_first_of(", \t"));
    nodes.push_back(parse_node_name(ascii_lower(name)));
    if (nodes.back() == kNoNode) return refuse_quantity(text, "is not a list of nodes such as \"n1,n2\"");
    rest = without_blanks(rest.substr(name.size()));
    more = !rest.empty();
    if (rest.starts_with(',')) rest = without_blanks(rest.substr(1));
  }
  return nodes;
}

}  // namespace ordeal
