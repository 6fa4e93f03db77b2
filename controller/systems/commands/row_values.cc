#include "controller/systems/commands/row_values.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/credentials.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>

namespace ordeal::commands {
namespace {

constexpr std::size_t kValueBytesMax = 80;
constexpr int kMemberDepthMax = 4;
constexpr std::string_view kDecimalDigits = "0123456789";
constexpr std::string_view kHexDigits = "0123456789abcdefABCDEF";

bool has_run(std::string_view text, std::string_view letters, std::size_t length) {
  std::size_t run = 0;
  return std::ranges::any_of(text, [&](char c) {
    run = letters.find(c) == std::string_view::npos ? 0 : run + 1;
    return run >= length;
  });
}

// NOLINTNEXTLINE(misc-no-recursion): kMemberDepthMax bounds it
void add_members(const std::string& column, const Value& value, int depth, std::vector<Cell>& cells) {
  const Value::Map* members = value.as_map();
  // MongoDB wraps its own types, as in {"$numberLong": "7"} and {"$oid": ...}.
  if (members != nullptr && !members->empty() && members->begin()->first.starts_with('$')) {
    const auto& [type, inner] = *members->begin();
    const bool is_number = type.starts_with("$number") && inner.as_string() != nullptr;
    return cells.push_back({column, is_number ? *inner.as_string() : print_json(inner), !is_number});
  }
  if (members == nullptr || members->empty() || depth == kMemberDepthMax) {
    if (!value.is_nil())
      cells.push_back({column, value.as_string() != nullptr ? *value.as_string() : print_json(value)});
    return;
  }
  for (const auto& [name, member] : *members) {
    // The members of a map by ids are one column. A name such as line2 is no id.
    const bool is_id = name.find_first_not_of(kDecimalDigits) == std::string::npos ||
                       has_run(name, kDecimalDigits, 4) || has_run(name, kHexDigits, 12);
    add_members((column.empty() ? "" : column + ".") + (is_id ? pattern_of(name) : name), member, depth + 1,
                cells);
  }
}

bool looks_like_time_or_id(std::string_view text) {
  std::string shape(text);
  std::ranges::replace_if(
      shape, [](char c) { return c >= '0' && c <= '9'; }, '0');
  return shape.find("0000-00-00") != std::string::npos || shape.find("0:00:00") != std::string::npos ||
         has_run(text, kDecimalDigits, 9) || has_run(text, kHexDigits, 12);
}

/// By the last word of a name such as created_at, ownerId or data.api_token.
bool is_named_like_id(std::string_view name) {
  static constexpr auto kWords = std::to_array<std::string_view>(
      {"at", "date", "digest", "guid", "hash", "id", "ids", "key", "passwd", "password", "salt", "secret",
       "time", "timestamp", "token", "ts", "unix", "uuid"});
  const auto is_lower = [&](std::size_t at) {
    return std::islower(static_cast<unsigned char>(name[at])) != 0;
  };
  std::size_t start = name.size();
  while (start > 0 && std::isalpha(static_cast<unsigned char>(name[start - 1])) != 0) {
    --start;
    if (start > 0 && !is_lower(start) && is_lower(start - 1)) break;
  }
  return std::ranges::count(kWords, ascii_lower(name.substr(start))) > 0;
}

std::string without_marks(std::string text, const std::string& prefix) {
  const std::string lower = ascii_lower(text);
  for (std::size_t at = lower.rfind(prefix); at != std::string::npos;
       at = at == 0 ? std::string::npos : lower.rfind(prefix, at - 1))
    text.replace(at, prefix.size() + kMarkDigits, "$MARK");
  return text;
}

}  // namespace

std::vector<Cell> flatten(const std::vector<Cell>& cells) {
  std::vector<Cell> flat;
  for (const Cell& cell : cells) {
    const Result<Value> json = cell.text.starts_with('{') ? parse_json(cell.text) : Value();
    if (json.ok() && json->as_map() != nullptr) {
      add_members(cell.column, *json, 0, flat);
    } else {
      flat.push_back(cell);
    }
  }
  return flat;
}

std::string value_text(const Cell& cell, const std::string& prefix, bool is_stated) {
  if (is_stated) return printable(without_marks(cell.text.substr(0, 2000), prefix));
  if (cell.is_id || cell.text.size() > kValueBytesMax || is_named_like_id(cell.column)) return kNotNull;
  const std::string text = without_marks(cell.text, prefix);
  const bool is_secret = text.find_first_of(":=") != std::string::npos && env::mask_credentials(text) != text;
  return is_secret || looks_like_time_or_id(text) ? kNotNull : printable(text);
}

std::optional<double> amount_in(const Cell& cell) {
  // Unix times in seconds lie between the first two. Finer times, and dates in digits, are above the last.
  constexpr double kEarliest = 1.5e9;
  constexpr double kLatest = 4.3e9;
  constexpr double kAmountMax = 1e11;
  const std::optional<double> number = to_number<double>(cell.text);
  if (!number || cell.is_id || is_named_like_id(cell.column)) return std::nullopt;
  const bool is_amount = std::abs(*number) < kAmountMax && (*number < kEarliest || *number > kLatest);
  return is_amount ? number : std::nullopt;
}

std::string pattern_of(std::string_view key) {
  constexpr std::size_t kWordBytesMax = 20;
  constexpr std::size_t kHexIdBytesMin = 8;
  std::string pattern;
  bool is_in_id = false;  // An id such as a UUID goes on until the next colon.
  while (!key.empty()) {
    const std::string_view word = key.substr(0, key.find_first_of(":-_./ {}"));
    const bool is_version = word.size() == 2 && word.front() == 'v';
    const bool is_id = (word.find_first_of(kDecimalDigits) != std::string_view::npos && !is_version) ||
                       word.size() > kWordBytesMax || has_run(word, kHexDigits, kHexIdBytesMin);
    if (!is_in_id) pattern += is_id ? "*" : word;
    const std::string_view separator = key.substr(word.size(), 1);
    is_in_id = (is_in_id || is_id) && separator != ":";
    if (!is_in_id) pattern += separator;
    key.remove_prefix(word.size() + separator.size());
  }
  return pattern;
}

}  // namespace ordeal::commands
