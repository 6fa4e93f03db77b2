#include "tools/learn/pattern.h"

#include "checkers/formats/json_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::learn {
namespace {

bool is_variable(const Value& value) {
  return value.as_string() != nullptr && value.as_string()->starts_with('$');
}

bool unify(const Value& pattern, const Value& value, Bindings& known);

/// Only `$is` and plain members bind variables, so a match binds the same ones whichever branch it takes.
bool unify_member(const std::string& key, const Value& operand, const Value& value, Bindings& known) {
  const auto fits = [&](const Value& pattern, const Value& part) {
    return match_pattern(pattern, part, known).has_value();
  };
  if (key == "$is") return unify(operand, value, known);
  if (key == "$not") return !fits(operand, value);
  if (key == "$any")
    return std::ranges::any_of(*operand.as_list(), [&](const Value& one) { return fits(one, value); });
  if (key == "$above") return value.as_int() != nullptr && value > fill_pattern(operand, known);
  if (key == "$has") {
    return value.as_list() != nullptr &&
           std::ranges::any_of(*value.as_list(), [&](const Value& item) { return fits(operand, item); });
  }
  const Value* member = value.find(key);
  return member != nullptr && unify(operand, *member, known);
}

bool unify(const Value& pattern, const Value& value, Bindings& known) {
  if (is_variable(pattern)) return known.try_emplace(*pattern.as_string(), value).first->second == value;
  if (const Value::Map* members = pattern.as_map()) {
    return std::ranges::all_of(*members, [&](const auto& member) {
      return unify_member(member.first, member.second, value, known);
    });
  }
  const Value::List* items = pattern.as_list();
  if (items == nullptr) return pattern == value;
  if (value.as_list() == nullptr) return value.is_nil() && items->empty();  // Go prints an empty slice so.
  return std::ranges::equal(*items, *value.as_list(),
                            [&](const Value& one, const Value& item) { return unify(one, item, known); });
}

}  // namespace

std::optional<Bindings> match_pattern(const Value& pattern, const Value& value, Bindings known) {
  if (!unify(pattern, value, known)) return std::nullopt;
  return known;
}

Value fill_pattern(Value pattern, const Bindings& known) {
  if (is_variable(pattern) && known.contains(*pattern.as_string())) return known.at(*pattern.as_string());
  if (Value::List* items = pattern.as_list()) {
    for (Value& item : *items) item = fill_pattern(std::move(item), known);
  } else if (Value::Map* members = pattern.as_map()) {
    for (auto& member : *members) member.second = fill_pattern(std::move(member.second), known);
  }
  return pattern;
}

std::string describe_pattern(const Value& pattern) {
  std::vector<std::string> parts;
  if (const Value::List* items = pattern.as_list()) {
    for (const Value& item : *items) parts.push_back(describe_pattern(item));
    return fmt::format("[{}]", fmt::join(parts, ", "));
  }
  if (pattern.as_map() == nullptr) return is_variable(pattern) ? "any" : print_json(pattern);
  bool has_members = false;
  for (const auto& [key, operand] : *pattern.as_map()) {
    if (key == "$is" && is_variable(operand)) continue;
    has_members = has_members || !key.starts_with('$');
    const std::string label = key == "$any" ? "one of" : key.starts_with('$') ? key.substr(1) : key + ":";
    parts.insert(key == "type" ? parts.begin() : parts.end(), label + " " + describe_pattern(operand));
  }
  return has_members ? fmt::format("{{{}}}", fmt::join(parts, ", "))
                     : fmt::format("{}", fmt::join(parts, " and "));
}

}  // namespace ordeal::learn
