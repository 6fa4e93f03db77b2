#include "controller/systems/commands/databases.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::commands {
namespace {

/// "db/shop", or "web/app.db".
std::string full_name(const Database& database) {
  const std::string own = std::filesystem::path(database.name).filename();
  return database.container.component + (own.empty() ? "" : "/") + own;
}

/// "db/shop.orders", or "cache/order:*".
std::string full_name(const Database& database, const Table& table) {
  if (database.name.empty())
    return fmt::format("{}/{}{}{}", full_name(database), table.schema, table.schema.empty() ? "" : ".",
                       table.name);
  const bool is_usual = table.schema == "public" || table.schema == "main";
  return fmt::format("{}.{}{}", full_name(database), is_usual ? "" : table.schema + ".", table.name);
}

Error unreadable(const std::string& name, const Error& error) {
  return {error.code == ErrorCode::kInvalidArgument ? error.code : ErrorCode::kUnavailable,
          fmt::format("cannot read the data of {0}: {1}. To do without it, list {0} under `ignore`",
                      terminal_text(name), error.message)};
}

Error too_large(const std::string& name, std::uint64_t bytes, const std::string& largest) {
  return invalid_argument(fmt::format(
      "{} has {} MiB, but Ordeal reads at most {} MiB of a database. Start with less data, or list "
      "{} under `ignore`",
      terminal_text(name), bytes >> 20U, kDatabaseBytesMax >> 20U, terminal_text(largest)));
}

/// To find these again would read each large table twice.
void keep_findings(const std::vector<Table>& old, std::vector<Table>& tables) {
  for (Table& table : tables) {
    const auto same = std::ranges::find_if(
        old, [&](const Table& each) { return each.name == table.name && each.schema == table.schema; });
    if (same == old.end()) continue;
    table.found = same->found;
    if (!table.columns.empty() && table.key() == nullptr) table.found.floor.reset();
  }
}

bool may_hold_data(const Settings& settings, const Container& container) {
  return !is_ignored(settings, container.component) &&
         std::ranges::count(settings.stand_ins, container.component) == 0;
}

}  // namespace

Status Databases::add_source(const Database& database, bool is_required, const Settings& settings) {
  const std::string name = full_name(database);
  const auto is_same_file = [&](const Source& other) {
    return !database.inode.empty() && other.database.inode == database.inode &&
           other.database.container.component != database.container.component &&
           std::filesystem::path(other.database.name).filename() ==
               std::filesystem::path(database.name).filename();
  };
  if (is_ignored(settings, name)) return {};
  if (std::ranges::any_of(sources_, is_same_file)) {
    sources_.push_back({database, {}});
    return {};
  }
  if (database.bytes > kDatabaseBytesMax) return too_large(name, database.bytes, name);
  Result<std::vector<Table>> tables = database.reader->list_tables(database);
  if (tables.ok()) {
    sources_.push_back({database, *std::move(tables), is_required});
    return {};
  }
  // Many images hold some file of SQLite that has nothing to do with the writes.
  if (is_required && (database.inode.empty() || tables.error().code != ErrorCode::kNotFound))
    return unreadable(name, tables.error());
  unread_[name] = tables.error().message;
  return {};
}

Status Databases::survey_container(const Container& container, const Settings& settings) {
  Result<Sighting> sighting = shell_.look_at(container);
  if (!sighting.ok() && sighting.error().code != ErrorCode::kNotFound)
    return unreadable(container.component, sighting.error());
  if (!sighting.ok()) {
    unread_[container.component] = "its image has no shell";
    return {};
  }
  const auto is_usual = [&](const std::string& port, const Reader* except) {
    return std::ranges::any_of(
        readers_, [&](const auto& each) { return each.get() != except && each->traits().port == port; });
  };
  // The application itself must get no stray requests.
  if (const auto entry = settings.options.find("port");
      entry != settings.options.end() && !is_usual(entry->second, nullptr))
    sighting->ports.erase(entry->second);
  bool has_sql_server = false;
  for (const std::unique_ptr<Reader>& reader : readers_) {
    const bool is_file = reader->traits().port.empty();
    if (is_file && has_sql_server) continue;
    Sighting own = *sighting;
    std::erase_if(own.ports, [&](const std::string& port) { return is_usual(port, reader.get()); });
    const std::set<std::string> offered = own.ports;
    const Result<std::vector<Database>> databases = reader->find(container, own);
    std::erase_if(sighting->ports, [&](const std::string& port) {
      return offered.contains(port) && !own.ports.contains(port);
    });
    const bool is_required = is_file || reader->is_named_in(own);
    if (!databases.ok() && is_required) return unreadable(container.component, databases.error());
    if (!databases.ok()) unread_[container.component] = databases.error().message;
    for (const Database& database : databases.ok() ? *databases : std::vector<Database>()) {
      if (Status added = add_source(database, is_required, settings); !added.ok()) return added;
      has_sql_server = has_sql_server || !is_file;
    }
  }
  return {};
}

/// The rows of a replica that is left out would be missing from the sum.
Status Databases::check_replicas(const Settings& settings) {
  for (const Source& source : std::vector(sources_)) {
    const Database& database = source.database;
    const auto lacks_it = [&](const Container& replica) {
      return replica.component == database.container.component &&
             std::ranges::none_of(sources_, [&](const Source& each) {
               return each.database.container == replica && each.database.reader == database.reader &&
                      (!each.tables.empty() || !database.reader->traits().has_schema);
             });
    };
    const bool is_empty = source.tables.empty() && database.reader->traits().has_schema;
    if (!database.inode.empty() || is_empty || std::ranges::none_of(settings.containers, lacks_it)) continue;
    const Error error{ErrorCode::kUnavailable, "a replica has no server or no tables"};
    if (source.is_required) return unreadable(database.container.component, error);
    unread_.emplace(database.container.component, error.message);
    std::erase_if(sources_, [&](const Source& each) { return each.database == database; });
  }
  return {};
}

/// A table is known by its own name, unless another one has the same. A collection yields its name to a
/// table.
void Databases::name_places(const Settings& settings) {
  std::map<std::string, std::set<std::string>> full_names{{kReadPlace, {kReadPlace}}};
  for (const auto& [full, place] : kept_names_) full_names[place].insert(full);
  for (const bool has_schema : {true, false}) {
    const auto each_table = [&](const std::function<void(Table&, const std::string&)>& act) {
      for (Source& source : sources_) {
        if (source.database.reader->traits().has_schema != has_schema) continue;
        for (Table& table : source.tables) act(table, full_name(source.database, table));
      }
    };
    each_table([&](const Table& table, const std::string& full) {
      if (!table.schema.empty()) full_names[terminal_text(table.name)].insert(full);
    });
    each_table([&](Table& table, const std::string& full) {
      const bool is_unique = !table.schema.empty() && full_names[terminal_text(table.name)].size() == 1;
      table.place =
          kept_names_.contains(full) ? kept_names_.at(full) : terminal_text(is_unique ? table.name : full);
      if (is_ignored(settings, table.name, /*is_table=*/true) || is_ignored(settings, full))
        table.place.clear();
    });
  }
}

Status Databases::check_sizes() {
  for (auto source = sources_.begin(); source != sources_.end();) {
    std::uint64_t bytes = 0;
    const Table* largest = nullptr;
    for (const Table& table : source->tables) {
      if (table.place.empty() || (!table.hidden.empty() && table.columns.empty())) continue;
      bytes += table.bytes;
      if (largest == nullptr || table.bytes > largest->bytes) largest = &table;
    }
    if (largest == nullptr || bytes <= kDatabaseBytesMax) {
      ++source;
      continue;
    }
    const Error error = too_large(full_name(source->database), bytes, largest->place);
    if (source->is_required) return error;
    unread_[full_name(source->database)] = error.message;
    source = sources_.erase(source);
  }
  return {};
}

Status Databases::survey(const Settings& settings, MonotonicTime deadline) {
  shell_.set_deadline(deadline);
  surveyed_.reset();
  unread_.clear();
  const std::vector<Source> before_survey = std::exchange(sources_, {});
  for (const Container& container : settings.containers) {
    if (!may_hold_data(settings, container)) continue;
    if (Status status = survey_container(container, settings); !status.ok()) return status;
  }
  if (Status whole = check_replicas(settings); !whole.ok()) return whole;
  load_names();
  name_places(settings);
  for (Source& source : sources_) {
    const auto old = std::ranges::find(before_survey, source.database, &Source::database);
    if (old != before_survey.end()) keep_findings(old->tables, source.tables);
  }
  if (Status fits = check_sizes(); !fits.ok()) return fits;
  surveyed_ = settings.containers;
  return {};
}

std::vector<std::string> Databases::describe() const {
  std::set<std::string> sentences;
  for (const auto& [name, why] : unread_)
    sentences.insert(fmt::format("{} is not read: {}", terminal_text(name), why));
  std::set<std::string> ignored;
  for (const auto& [database, tables, is_required, is_scanned] : sources_) {
    const Reader::Traits& traits = database.reader->traits();
    const auto count = std::ranges::count_if(tables, [](const Table& each) { return !each.place.empty(); });
    if (!tables.empty() || !traits.has_schema)
      sentences.insert(fmt::format("Ordeal looks for marks in {}{} ({})",
                                   traits.has_schema ? plural(count, "table") + " of " : "",
                                   terminal_text(full_name(database)), traits.name));
    for (const Table& table : tables) {
      if (table.place.empty()) ignored.insert(terminal_text(table.name));
    }
  }
  if (!ignored.empty()) sentences.insert(fmt::format("`ignore` leaves out {}", fmt::join(ignored, ", ")));
  return {sentences.begin(), sentences.end()};
}

bool Databases::has_place(const Source& source, const std::string& place) const {
  if (std::ranges::count(source.tables, place, &Table::place) > 0) return true;
  const std::string own = full_name(source.database) + "/";
  const auto was_here = [&](const auto& kept) { return kept.second == place && kept.first.starts_with(own); };
  return !source.database.reader->traits().has_schema &&
         (place.starts_with(own) || std::ranges::any_of(kept_names_, was_here));
}

Status Databases::check_statements(const Settings& settings) const {
  std::map<std::string, const Table*> tables;
  if (settings.commands.contains("read")) tables[kReadPlace] = nullptr;
  for (const Source& source : sources_) {
    for (const Table& table : source.tables) tables[table.place] = &table;
  }
  tables.erase("");
  const auto check_place = [&](const char* key, const std::string& place) -> Status {
    // A collection may come only with its first document.
    const auto may_have = [&](const Source& each) {
      return has_place(each, place) || each.database.reader->traits().kind == kLenientPlace;
    };
    if (tables.contains(place) || std::ranges::any_of(sources_, may_have)) return {};
    std::vector<std::string_view> names;
    names.reserve(tables.size());
    for (const auto& each : tables) names.emplace_back(each.first);
    return invalid_argument(fmt::format("`{}` has '{}', which is neither a table nor `read`{}", key,
                                        terminal_text(place), did_you_mean(place, names)));
  };
  for (const auto& [place, count] : settings.footprint) {
    if (Status known = check_place("footprint", place); !known.ok()) return known;
  }
  for (const auto& [place, columns] : settings.values) {
    if (Status known = check_place("values", place); !known.ok()) return known;
    const Table* table = tables.contains(place) ? tables.at(place) : nullptr;
    std::vector<std::string_view> names;
    for (std::size_t i = 0; table != nullptr && i < table->columns.size(); ++i)
      names.emplace_back(table->columns[i].name);
    for (const auto& stated : columns) {
      const std::string& column = stated.first;
      if (!names.empty() &&
          std::ranges::count(names, column) + std::ranges::count(names, column.substr(0, column.find('.'))) ==
              0)
        return invalid_argument(fmt::format("`values` has '{}', which is not a column of {}{}",
                                            terminal_text(column), terminal_text(place),
                                            did_you_mean(column, names)));
    }
  }
  return {};
}

void Databases::load_names() {
  const Result<std::string> text = os::read_file(shell_.scratch() + "/places.json");
  if (const Result<Value> json = parse_json(text.ok() ? *text : ""); json.ok() && json->as_map() != nullptr)
    kept_names_ = JsonFields::member<decltype(kept_names_)>(*json->as_map(), "places");
}

Status Databases::keep_names(const FoundMarks& found) {
  load_names();
  const std::size_t before = kept_names_.size();
  for (const Source& source : sources_) {
    for (const Table& table : source.tables) {
      if (found.has_marks(table.place) && !table.schema.empty())
        kept_names_.emplace(full_name(source.database, table), table.place);
    }
  }
  if (kept_names_.size() == before) return {};
  return os::replace_file(shell_.scratch() + "/places.json",
                          print_json(Value::Map{{"places", JsonFields::value_of(kept_names_)}}),
                          os::Durable::kNo);
}

Status Databases::list_again(Source& source, const Settings& settings) {
  Reader& reader = *source.database.reader;
  if (reader.traits().kind != kLenientPlace) return {};
  Result<std::vector<Table>> now = reader.list_tables(source.database);
  if (!now.ok()) return now.error();
  keep_findings(std::exchange(source.tables, *std::move(now)), source.tables);
  name_places(settings);
  return {};
}

Result<std::vector<Row>> Databases::scan(Source& source, const Settings& settings,
                                         const CountRequest& request) {
  Reader& reader = *source.database.reader;
  if (Status listed = list_again(source, settings); !listed.ok()) return listed.error();
  Scan scan{settings.mark_prefix, {}, request.all_rows, request.all_tables};
  for (std::size_t i = 0; i < source.tables.size(); ++i) {
    // Only a scan of all tables shows which of them lead to marks.
    const bool is_needed = !source.is_scanned && reader.traits().has_schema;
    if (!source.tables[i].place.empty() && (request.wants(source.tables[i].place) || is_needed))
      scan.due.insert(i);
  }
  const std::size_t known = source.tables.size();
  Result<std::vector<Row>> rows = reader.scan(source.database, source.tables, scan);
  source.is_scanned = rows.ok();
  if (source.tables.size() > known) name_places(settings);
  return rows;
}

void Databases::list_unread(const Settings& settings, const Unread& failed, FoundMarks& found) const {
  Unread all = unread_;
  all.insert(failed.begin(), failed.end());
  std::set<std::string> silent;
  for (const Container& container : settings.containers) {
    if (may_hold_data(settings, container)) silent.insert(container.component);
  }
  for (const Source& source : sources_) {
    silent.erase(source.database.container.component);
    for (const Table& table : source.tables) {
      if (!table.hidden.empty() && !table.place.empty()) all["the table " + table.place] = table.hidden;
    }
  }
  if (const auto read = settings.commands.find("read"); read != settings.commands.end()) {
    silent.erase(read->second.component);
    all.erase(read->second.component);
  }
  for (const auto& [name, why] : all) silent.erase(name.substr(0, name.find('/')));
  found.set_unread(std::move(all), silent);
}

Status Databases::count(const Settings& settings, const CountRequest& request, MonotonicTime deadline,
                        FoundMarks& found) {
  shell_.set_deadline(deadline);
  if (Status status =
          surveyed_ == settings.containers && !request.surveys ? Status() : survey(settings, deadline);
      !status.ok())
    return status;
  // After a failure, the schema may have changed.
  std::optional<std::vector<Container>> surveyed = std::exchange(surveyed_, std::nullopt);
  std::map<const Source*, std::vector<Row>> scanned;
  Unread failed;
  for (Source& source : sources_) {
    const auto is_here = [&](const std::string& place) { return has_place(source, place); };
    const bool is_checked = std::ranges::any_of(request.places, is_here);
    if (!request.all_tables && !is_checked && std::ranges::none_of(request.watched, is_here)) continue;
    Result<std::vector<Row>> rows = scan(source, settings, request);
    if (!rows.ok() && (source.is_required || is_checked))
      return unreadable(full_name(source.database), rows.error());
    if (!rows.ok()) failed[full_name(source.database)] = rows.error().message;
    if (rows.ok()) scanned[&source] = *std::move(rows);
  }
  for (const auto& [source, rows] : scanned) {
    if (failed.contains(full_name(source->database))) continue;
    for (const std::vector<std::string>* places : {&request.places, &request.watched}) {
      for (const std::string& place : *places) {
        if (has_place(*source, place)) found.add_place(place);
      }
    }
    for (const Row& row : rows) {
      const Table& table = source->tables[row.table];
      if (!table.place.empty() && request.wants(table.place))
        found.add(table.place, table.expires ? kExpiringPlace : source->database.reader->traits().kind, row);
    }
  }
  for (const std::string& place : request.places) {
    // No answer is not the same as no marks.
    if (place != kReadPlace && !found.has_place(place))
      return Error{ErrorCode::kUnavailable, fmt::format("no database has the table {} now", place)};
  }
  surveyed_ = std::move(surveyed);
  list_unread(settings, failed, found);
  return keep_names(found);
}

Status Databases::dump_source(Source& source, const Settings& settings, Dump& dump) {
  Reader& reader = *source.database.reader;
  if (Status listed = list_again(source, settings); !listed.ok()) return listed;
  Scan scan{.prefix = settings.mark_prefix, .due = {}, .dumps = true};
  for (std::size_t i = 0; i < source.tables.size(); ++i) {
    const Table& table = source.tables[i];
    if (table.place.empty()) continue;
    if (table.bytes > kLargeTableBytes) too_large_.insert(table.place);
    if (!too_large_.contains(table.place)) scan.due.insert(i);
    if (!table.hidden.empty()) dump.left_out["the table " + table.place] = table.hidden;
  }
  Result<std::vector<Row>> rows = reader.scan(source.database, source.tables, scan);
  if (!rows.ok()) return rows.error();
  if (!reader.traits().has_schema) name_places(settings);
  for (Row& row : *rows) {
    const Table& table = source.tables[row.table];
    if (table.place.empty()) continue;
    DumpedTable& own = dump.tables[table.place];
    own.is_cache =
        (table.expires || reader.traits().kind == kSoftPlace) && !settings.footprint.contains(table.place);
    // The rows of a standby have the same ids.
    own.rows.emplace(row.id.empty() ? "" : source.database.container.node + row.id, std::move(row.cells));
    if (own.rows.size() > kDumpRowsMax) too_large_.insert(table.place);
  }
  return {};
}

Result<Dump> Databases::dump(const Settings& settings, MonotonicTime deadline) {
  shell_.set_deadline(deadline);
  if (Status status = surveyed_ == settings.containers ? Status() : survey(settings, deadline); !status.ok())
    return status.error();
  Dump dump{{}, unread_, !sources_.empty()};
  for (Source& source : sources_) {
    if (Status status = dump_source(source, settings, dump); !status.ok()) {
      surveyed_.reset();
      return unreadable(full_name(source.database), status.error());
    }
  }
  for (const std::string& place : too_large_) {
    dump.tables[place] = {.rows = {}, .is_too_large = true};
    dump.left_out["the table " + place] = fmt::format("it has over {} rows or {} MiB. Start with less data",
                                                      kDumpRowsMax, kLargeTableBytes >> 20U);
  }
  return dump;
}

}  // namespace ordeal::commands
