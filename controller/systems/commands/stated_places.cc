#include "controller/systems/commands/stated_places.h"

#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::commands {
namespace {

/// The output of `read` is a place too, but it has no table, so its value is null.
using TablesByPlace = std::map<std::string, const Table*>;

TablesByPlace tables_by_place(const Settings& settings, const std::vector<Source>& sources) {
  TablesByPlace tables;
  if (settings.commands.contains("read")) tables[kReadPlace] = nullptr;
  for (const Source& source : sources) {
    for (const Table& table : source.tables) {
      if (!table.place.empty()) tables[table.place] = &table;
    }
  }
  return tables;
}

Error unknown_place(const char* key, const std::string& place, const TablesByPlace& tables) {
  std::vector<std::string_view> places;
  places.reserve(tables.size());
  for (const auto& each : tables) places.emplace_back(each.first);
  return invalid_argument(fmt::format("`{}` has '{}', which is neither a table nor `read`{}", key,
                                      terminal_text(place), did_you_mean(place, places)));
}

Status check_column(const std::string& column, const Table& table) {
  // A store without a schema lists no columns, so any name may be right.
  if (table.columns.empty()) return {};
  std::vector<std::string_view> columns;
  columns.reserve(table.columns.size());
  for (const Column& each : table.columns) columns.emplace_back(each.name);
  // A name such as `address.city` is a member of the JSON in the column `address`.
  const std::string outer = column.substr(0, column.find('.'));
  if (std::ranges::count(columns, column) > 0 || std::ranges::count(columns, outer) > 0) return {};
  return invalid_argument(fmt::format("`values` has '{}', which is not a column of {}{}",
                                      terminal_text(column), terminal_text(table.place),
                                      did_you_mean(column, columns)));
}

}  // namespace

Status check_stated_places(const Settings& settings, const std::vector<Source>& sources,
                           const PlaceNames& names) {
  const TablesByPlace tables = tables_by_place(settings, sources);
  const auto may_exist = [&](const std::string& place) {
    // A collection may come only with its first document.
    const auto may_have = [&](const Source& source) {
      return names.is_in(source, place) ||
             (source.traits().kind == kLenientPlace && !source.traits().has_schema);
    };
    return tables.contains(place) || std::ranges::any_of(sources, may_have);
  };
  for (const auto& [place, count] : settings.footprint) {
    if (!may_exist(place)) return unknown_place("footprint", place, tables);
  }
  for (const auto& [place, columns] : settings.values) {
    if (!may_exist(place)) return unknown_place("values", place, tables);
    const Table* table = tables.contains(place) ? tables.at(place) : nullptr;
    if (table == nullptr) continue;
    for (const auto& [column, value] : columns) {
      if (Status known = check_column(column, *table); !known.ok()) return known;
    }
  }
  return {};
}

}  // namespace ordeal::commands
