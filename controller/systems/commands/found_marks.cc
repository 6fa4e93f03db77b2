#include "controller/systems/commands/found_marks.h"

#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/row_values.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fnmatch.h>

namespace ordeal::commands {
namespace {

constexpr std::size_t kRowsShownMax = 5;
/// The index in Row::texts from which on a row is further from its mark than one foreign key.
constexpr std::size_t kFirstFarText = 2;

std::string row_text(const std::vector<Cell>& cells) {
  std::string text;
  for (const Cell& cell : cells) {
    if (cell.text.empty()) continue;
    const std::string shown = terminal_text(cell.text, 80);
    text += fmt::format("{}{}={}", text.empty() ? "" : ", ", terminal_text(cell.column),
                        cell.text.size() > 80 ? shown.substr(0, shown.rfind(" (")) : shown);
  }
  return text;
}

bool is_ignored_column(const Settings& settings, const std::string& name) {
  return std::ranges::any_of(settings.ignore, [&](const std::string& pattern) {
    return pattern == name || name.starts_with(pattern + ".") ||
           (pattern.find('.') != std::string::npos && ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0);
  });
}

}  // namespace

bool is_ignored(const Settings& settings, const std::string& name, bool is_table) {
  return std::ranges::any_of(settings.ignore, [&](const std::string& pattern) {
    const bool may_match = is_table || pattern.find('/') != std::string::npos;
    return pattern == name || (may_match && ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0);
  });
}

void add_to_runs(Value::List& runs, std::int64_t number, Value value) {
  Value::List* last = runs.empty() ? nullptr : runs.back().as_list();
  if (last != nullptr && (*last)[1] == Value(number - 1) && (*last)[2] == value) {
    (*last)[1] = number;
  } else {
    runs.emplace_back(Value::List{number, number, std::move(value)});
  }
}

void FoundMarks::add(const std::string& place, const std::string& kind, const Row& row) {
  std::set<std::int64_t> numbers;
  std::size_t text = 0;
  while (text < row.texts.size() && (numbers = marks_in(row.texts[text], settings_.mark_prefix)).empty())
    ++text;
  if (numbers.empty()) return;
  Place& into = places_[place];
  into.kind = kind;
  into.is_near = into.is_near || text < kFirstFarText;
  const std::vector<Cell> cells = flatten(row.cells);
  for (const std::int64_t number : numbers) {
    ++into.counts[number];
    if (!request_.shows_rows || std::ranges::count(request_.marks, number) == 0) continue;
    std::vector<std::string>& shown = rows_[std::to_string(number)][place];
    if (shown.size() < kRowsShownMax) shown.push_back(row_text(cells));
  }
  if (!request_.values || request_.values->contains(place)) add_values(place, numbers, cells);
}

void FoundMarks::add_values(const std::string& place, const std::set<std::int64_t>& numbers,
                            const std::vector<Cell>& cells) {
  const auto stated = settings_.values.find(place);
  for (const Cell& cell : cells) {
    const std::string column = terminal_text(cell.column);
    const bool is_stated = stated != settings_.values.end() && stated->second.contains(column);
    const bool is_vague = is_stated
                              ? stated->second.at(column) == kNotNull
                              : request_.values && std::ranges::count(request_.values->at(place), column) > 0;
    const std::string text = is_vague ? kNotNull
                                      : value_text(cell, settings_.mark_prefix,
                                                   is_stated && stated->second.at(column) != kNullText);
    std::map<std::int64_t, Values>& writes = places_[place].columns[column];
    for (const std::int64_t number : numbers) {
      writes[number].texts.insert(text);
      ++writes[number].rows;
    }
  }
}

void FoundMarks::set_unread(std::map<std::string, std::string> unread, const std::set<std::string>& silent) {
  unread_ = std::move(unread);
  silent_.assign(silent.begin(), silent.end());
}

/// A write whose rows are all null in a column is left out there.
Value::Map FoundMarks::values_of(const std::string& name, const Place& place) const {
  Value::Map columns;
  const auto stated = settings_.values.find(name);
  for (const auto& [column, writes] : place.columns) {
    const bool is_stated = stated != settings_.values.end() && stated->second.contains(column);
    if (!is_stated && is_ignored_column(settings_, fmt::format("{}.{}", name, column))) continue;
    Value::List runs;
    for (auto [number, values] : writes) {
      if (values.rows < place.counts.at(number)) values.texts.insert(kNullText);
      if (number <= request_.last)
        add_to_runs(runs, number, fmt::to_string(fmt::join(values.texts, kValueSeparator)));
    }
    columns[column] = std::move(runs);
  }
  return columns;
}

Value::Map FoundMarks::answer() const {
  Value::Map counts;
  Value::Map values;
  Value::Map kinds;
  for (const auto& [name, place] : places_) {
    Value::List runs;
    for (std::int64_t n = 1; n <= request_.last; ++n)
      add_to_runs(runs, n, place.counts.contains(n) ? place.counts.at(n) : 0);
    counts[name] = std::move(runs);
    if (!place.columns.empty()) values[name] = values_of(name, place);
    if (!place.counts.empty() && (!place.kind.empty() || !place.is_near))
      kinds[name] = place.kind.empty() ? kLenientPlace : place.kind;
  }
  for (const std::string& place : settings_.soft_places) kinds[place] = kSoftPlace;
  const Value::Map statement{{"footprint", JsonFields::value_of(settings_.footprint)},
                             {"values", JsonFields::value_of(settings_.values)},
                             {"ignore", JsonFields::value_of(settings_.ignore)}};
  return {{"places", std::move(counts)},
          {"values", std::move(values)},
          {"kinds", std::move(kinds)},
          {"statement", statement},
          {"rows", JsonFields::value_of(rows_)},
          {"unread", JsonFields::value_of(unread_)},
          {"silent", JsonFields::value_of(silent_)},
          {"with_volumes", JsonFields::value_of(settings_.with_volumes)}};
}

}  // namespace ordeal::commands
