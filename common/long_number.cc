#include "common/long_number.h"

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr const char* kNumberTag = "#number";

/// Anybody can write such a map, and its text must not break the JSON around it.
bool is_json_number(std::string_view text) {
  const auto skip = [&](char c) {
    const bool there = text.starts_with(c);
    if (there) text.remove_prefix(1);
    return there;
  };
  const auto skip_digits = [&] {
    const std::size_t count = std::min(text.find_first_not_of("0123456789"), text.size());
    text.remove_prefix(count);
    return count > 0;
  };
  skip('-');
  if (!skip('0') && !skip_digits()) return false;
  if (skip('.') && !skip_digits()) return false;
  if (!skip('e')) return text.empty();
  skip('-');
  return skip_digits() && text.empty();
}

}  // namespace

Value long_number(std::string digits) {
  return Value::Map{{kNumberTag, std::move(digits)}};
}

const std::string* as_long_number(const Value::Map& map) {
  if (map.size() != 1 || map.begin()->first != kNumberTag) return nullptr;
  const std::string* digits = map.begin()->second.as_string();
  return digits != nullptr && is_json_number(*digits) ? digits : nullptr;
}

}  // namespace ordeal
