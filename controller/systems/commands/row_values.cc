#include "controller/systems/commands/row_values.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/credentials.h"
#include "controller/guesses/guesses.h"
#include "controller/run/commands/command_terms.h"

#include <algorithm>

namespace ordeal::commands {
namespace {

constexpr std::size_t kValueBytesMax = 80;
constexpr int kMemberDepthMax = 4;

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
    // The members of a map by ids are one column.
    std::string path = column.empty() ? "" : column + ".";
    path += guesses::is_id_of_member(name) ? guesses::pattern_of(name) : name;
    add_members(path, member, depth + 1, cells);
  }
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
  if (cell.is_id || cell.text.size() > kValueBytesMax || guesses::is_named_like_id(cell.column))
    return kNotNull;
  const std::string text = without_marks(cell.text, prefix);
  const bool is_secret = text.find_first_of(":=") != std::string::npos && env::mask_credentials(text) != text;
  return is_secret || guesses::looks_like_time_or_id(text) ? kNotNull : printable(text);
}

std::optional<double> amount_in(const Cell& cell) {
  const std::optional<double> number = to_number<double>(cell.text);
  if (!number || cell.is_id || guesses::is_named_like_id(cell.column)) return std::nullopt;
  return guesses::may_be_time_or_id(*number) ? std::nullopt : number;
}

}  // namespace ordeal::commands
