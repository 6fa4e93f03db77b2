#include "controller/systems/commands/place_names.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::commands {
namespace {

/// Returns the tables of those stores that have a schema, or of the others, each with its full name.
std::vector<std::pair<Table*, std::string>> named_tables(std::vector<Source>& sources, bool has_schema) {
  std::vector<std::pair<Table*, std::string>> tables;
  for (Source& source : sources) {
    if (source.traits().has_schema != has_schema) continue;
    for (Table& table : source.tables) tables.emplace_back(&table, full_name(source.database, table));
  }
  return tables;
}

}  // namespace

std::string full_name(const Database& database) {
  const std::string own = std::filesystem::path(database.name).filename();
  return database.container.component + (own.empty() ? "" : "/") + own;
}

std::string full_name(const Database& database, const Table& table) {
  if (database.reader->traits().reads_volumes) return full_name(database);
  if (database.name.empty())
    return fmt::format("{}/{}{}{}", full_name(database), table.schema, table.schema.empty() ? "" : ".",
                       table.name);
  const bool is_usual = table.schema == "public" || table.schema == "main";
  return fmt::format("{}.{}{}", full_name(database), is_usual ? "" : table.schema + ".", table.name);
}

void PlaceNames::load() {
  const Result<std::string> text = os::read_file(file_);
  if (const Result<Value> json = parse_json(text.ok() ? *text : ""); json.ok() && json->as_map() != nullptr)
    kept_ = JsonFields::member<decltype(kept_)>(*json->as_map(), "places");
}

void PlaceNames::assign(const Settings& settings, std::vector<Source>& sources) const {
  // For each short name, these are the full names of the tables that want it.
  std::map<std::string, std::set<std::string>> claims{{kReadPlace, {kReadPlace}}};
  for (const auto& [full, place] : kept_) claims[place].insert(full);
  // The tables of SQL get their names first, so that a collection which appears later cannot rename one.
  for (const bool has_schema : {true, false}) {
    const std::vector<std::pair<Table*, std::string>> tables = named_tables(sources, has_schema);
    for (const auto& [table, full] : tables) {
      // A volume or a pattern of keys has no schema, and is always known by its full name.
      if (!table->schema.empty()) claims[terminal_text(table->name)].insert(full);
    }
    for (const auto& [table, full] : tables) {
      const bool is_unique = !table->schema.empty() && claims[terminal_text(table->name)].size() == 1;
      table->place = kept_.contains(full) ? kept_.at(full) : terminal_text(is_unique ? table->name : full);
      if (is_ignored(settings, table->name, /*is_table=*/true) || is_ignored(settings, full))
        table->place.clear();
    }
  }
}

Status PlaceNames::keep(const std::vector<Source>& sources, const FoundMarks& found) {
  // Another program may have added to the file.
  load();
  const std::size_t before = kept_.size();
  for (const Source& source : sources) {
    for (const Table& table : source.tables) {
      if (found.has_marks(table.place) && !table.schema.empty())
        kept_.emplace(full_name(source.database, table), table.place);
    }
  }
  if (kept_.size() == before) return {};
  return os::replace_file(file_, print_json(Value::Map{{"places", JsonFields::value_of(kept_)}}),
                          os::Durable::kNo);
}

bool PlaceNames::is_in(const Source& source, const std::string& place) const {
  if (std::ranges::count(source.tables, place, &Table::place) > 0) return true;
  // Without a schema, a table vanishes with its last row. Its writes are then lost, and not unreadable.
  if (source.traits().has_schema) return false;
  const std::string own = full_name(source.database) + "/";
  const auto was_here = [&](const auto& kept) { return kept.second == place && kept.first.starts_with(own); };
  return place.starts_with(own) || std::ranges::any_of(kept_, was_here);
}

}  // namespace ordeal::commands
