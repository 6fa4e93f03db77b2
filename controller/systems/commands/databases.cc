#include "controller/systems/commands/databases.h"

#include "common/user_text.h"
#include "controller/run/command_terms.h"
#include "controller/systems/commands/command_shell.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::commands {
namespace {

constexpr std::uint64_t kLargeTableBytes = std::uint64_t{8} << 20U;
/// With more rows than this above its oldest mark, a table's keys do not follow the order of its writes.
constexpr std::int64_t kNewerRowsMax = 1000;
constexpr std::size_t kRowsShownMax = 5;

/// A pattern for tables, such as *log*, must not take a whole component or database with it.
bool is_ignored(const Settings& settings, const std::string& name, bool is_table = false) {
  return std::ranges::any_of(settings.ignore, [&](const std::string& pattern) {
    const bool may_match = is_table || pattern.find('/') != std::string::npos;
    return pattern == name || (may_match && ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0);
  });
}

/// "db/shop", or "web/app.db".
std::string full_name(const Database& database) {
  const std::string own = std::filesystem::path(database.name).filename();
  return database.container.component + (own.empty() ? "" : "/") + own;
}

/// "db/shop.orders".
std::string full_name(const Database& database, const Table& table) {
  if (database.engine == Engine::kMysql)
    return fmt::format("{}/{}.{}", full_name(database), table.schema, table.name);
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

std::set<std::int64_t> marks_in(const std::string& text, const std::string& prefix) {
  std::set<std::int64_t> numbers;
  find_marks(text, prefix, [&](std::int64_t number) { numbers.insert(number); });
  return numbers;
}

std::string row_text(const Table& table, const Fields& row) {
  std::string text;
  for (std::size_t i = 0; i < table.columns.size() && kFirstColumn + i < row.size(); ++i) {
    const std::string& value = row[kFirstColumn + i];
    if (value.empty() || value == "NULL") continue;
    const std::string shown = terminal_text(value, 80);
    text += fmt::format("{}{}={}", text.empty() ? "" : ", ", terminal_text(table.columns[i].name),
                        value.size() > 80 ? shown.substr(0, shown.rfind(" (")) : shown);
  }
  return text;
}

void add_rows(const Table& table, const std::vector<Fields>& rows, const std::string& prefix,
              const CountRequest& request, Found& found) {
  for (const Fields& row : rows) {
    // A parent may name its latest child, so a row that has marks of its own belongs to those alone.
    std::set<std::int64_t> numbers = marks_in(row[kOwnText], prefix);
    if (numbers.empty()) numbers = marks_in(row[kParentsText], prefix);
    for (const std::int64_t number : numbers) {
      ++found.marks[table.place][number];
      if (!request.shows_rows || std::ranges::count(request.marks, number) == 0) continue;
      std::vector<std::string>& shown = found.rows[std::to_string(number)][table.place];
      if (shown.size() < kRowsShownMax) shown.push_back(row_text(table, row));
    }
  }
}

/// To find these again would read each large table twice.
void keep_findings(const std::vector<Table>& old, std::vector<Table>& tables) {
  for (Table& table : tables) {
    const auto same = std::ranges::find(old, table.place, &Table::place);
    if (same == old.end() || table.place.empty()) continue;
    table.holds_marks = same->holds_marks;
    if (table.key() != nullptr) table.floor = same->floor;
  }
}

}  // namespace

Status Databases::survey_container(const Container& container, const Settings& settings) {
  const Result<std::vector<Database>> databases = access_.find(container);
  if (!databases.ok()) return unreadable(container.component, databases.error());
  for (const Database& database : *databases) {
    const std::string name = full_name(database);
    const auto is_same_file = [&](const Source& other) {
      return !database.inode.empty() && other.database.inode == database.inode &&
             other.database.container.component != container.component &&
             std::filesystem::path(other.database.name).filename() ==
                 std::filesystem::path(database.name).filename();
    };
    if (is_ignored(settings, name) || std::ranges::any_of(sources_, is_same_file)) continue;
    if (database.bytes > kDatabaseBytesMax) return too_large(name, database.bytes, name);
    const Result<std::vector<Fields>> schema = access_.query(database, schema_query(database.engine));
    // Many images hold some file of SQLite that has nothing to do with the writes.
    if (!schema.ok() && database.engine == Engine::kSqlite && schema.error().code == ErrorCode::kNotFound) {
      left_out_.insert(
          fmt::format("{} is not read, because {}", terminal_text(name), schema.error().message));
      continue;
    }
    if (!schema.ok()) return unreadable(name, schema.error());
    if (!schema->empty()) sources_.push_back({database, parse_schema(*schema)});
  }
  return {};
}

/// A table is known by its own name, unless another one has the same.
void Databases::name_places(const Settings& settings) {
  std::map<std::string, std::set<std::string>> full_names{{kReadPlace, {kReadPlace}}};
  for (const Source& source : sources_) {
    for (const Table& table : source.tables) full_names[table.name].insert(full_name(source.database, table));
  }
  for (Source& source : sources_) {
    for (Table& table : source.tables) {
      const std::string full = full_name(source.database, table);
      if (!is_ignored(settings, table.name, /*is_table=*/true) && !is_ignored(settings, full))
        table.place = terminal_text(full_names[table.name].size() == 1 ? table.name : full);
    }
  }
}

Status Databases::check_sizes() const {
  for (const Source& source : sources_) {
    std::uint64_t bytes = 0;
    const Table* largest = nullptr;
    for (const Table& table : source.tables) {
      if (table.place.empty()) continue;
      bytes += table.bytes;
      if (largest == nullptr || table.bytes > largest->bytes) largest = &table;
    }
    if (largest != nullptr && bytes > kDatabaseBytesMax)
      return too_large(full_name(source.database), bytes, largest->place);
  }
  return {};
}

Status Databases::survey(const Settings& settings, MonotonicTime deadline) {
  access_.set_deadline(deadline);
  surveyed_.reset();
  knows_marked_tables_ = false;
  const std::vector<Source> before_survey = std::exchange(sources_, {});
  std::map<std::string, std::set<bool>> has_server;  // by component
  for (const Container& container : settings.containers) {
    if (is_ignored(settings, container.component)) continue;
    const std::size_t before = sources_.size();
    if (Status status = survey_container(container, settings); !status.ok()) return status;
    std::set<bool>& answers = has_server[container.component];
    answers.insert(sources_.size() > before && sources_.back().database.engine != Engine::kSqlite);
    // Its rows would be missing from the sum.
    if (answers.size() > 1)
      return unreadable(container.component,
                        {ErrorCode::kUnavailable, "a replica has no server or no tables"});
  }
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
  std::set<std::string> sentences = left_out_;
  for (const Source& source : sources_) {
    const auto count =
        std::ranges::count_if(source.tables, [](const Table& each) { return !each.place.empty(); });
    sentences.insert(fmt::format("Ordeal looks for marks in {} of {} ({})", plural(count, "table"),
                                 terminal_text(full_name(source.database)),
                                 engine_name(source.database.engine)));
  }
  std::set<std::string> ignored;
  for (const Source& source : sources_) {
    for (const Table& table : source.tables) {
      if (table.place.empty()) ignored.insert(terminal_text(table.name));
    }
  }
  if (!ignored.empty()) sentences.insert(fmt::format("`ignore` leaves out {}", fmt::join(ignored, ", ")));
  return {sentences.begin(), sentences.end()};
}

std::set<std::string> Databases::places() const {
  std::set<std::string> names;
  for (const Source& source : sources_) {
    for (const Table& table : source.tables) names.insert(table.place);
  }
  names.erase("");
  return names;
}

Status Databases::find_floor(const Database& database, Table& table, const std::vector<Fields>& rows) {
  if (table.floor || table.bytes < kLargeTableBytes || table.key() == nullptr || rows.empty()) return {};
  std::int64_t oldest = INT64_MAX;
  for (const Fields& row : rows) oldest = std::min(oldest, integer_in(row[kKey]).value_or(INT64_MIN + 1));
  const Result<std::vector<Fields>> newer =
      access_.query(database, newer_rows_query(database.engine, table, oldest));
  if (!newer.ok()) return newer.error();
  if (!newer->empty() && integer_in(newer->front().front()).value_or(INT64_MAX) <= kNewerRowsMax)
    table.floor = oldest;
  return {};
}

Status Databases::count_in(Source& source, const Scan& scan, const CountRequest& request, Found& found) {
  std::vector<Table>& tables = source.tables;
  std::map<std::size_t, std::vector<Fields>> rows;
  std::set<std::size_t> due;
  for (std::size_t i = 0; i < tables.size(); ++i) {
    const bool is_asked = request.all_tables || std::ranges::count(request.places, tables[i].place) > 0;
    if (!tables[i].place.empty() && (is_asked || !knows_marked_tables_)) due.insert(i);
  }
  // A table that turns out to hold marks has its children read once more, with a join.
  while (!due.empty()) {
    std::string sql;
    for (const std::size_t i : std::exchange(due, {})) {
      sql += scan_query(source.database.engine, tables, i, scan);
      rows[i].clear();
    }
    Result<std::vector<Fields>> output = access_.query(source.database, sql);
    if (!output.ok()) return output.error();
    for (Fields& row : *output) {
      const auto index = static_cast<std::size_t>(integer_in(row.front()).value_or(-1));
      if (row.size() < kFirstColumn || !rows.contains(index))
        return Error{ErrorCode::kUnavailable, "its client program printed something other than rows"};
      const bool is_new = !tables[index].holds_marks && !marks_in(row[kOwnText], scan.prefix).empty();
      tables[index].holds_marks = tables[index].holds_marks || is_new;
      rows[index].push_back(std::move(row));
      for (const auto& each : rows) {
        if (is_new && std::ranges::count(tables[each.first].keys, index, &ForeignKey::parent) > 0)
          due.insert(each.first);
      }
    }
  }
  for (const auto& [index, its] : rows) {
    if (request.all_tables || std::ranges::count(request.places, tables[index].place) > 0)
      add_rows(tables[index], its, scan.prefix, request, found);
    if (Status status = request.all_tables ? find_floor(source.database, tables[index], its) : Status();
        !status.ok())
      return status;
  }
  return {};
}

Status Databases::count(const Settings& settings, const CountRequest& request, MonotonicTime deadline,
                        Found& found) {
  access_.set_deadline(deadline);
  if (Status status =
          surveyed_ == settings.containers && !request.surveys ? Status() : survey(settings, deadline);
      !status.ok())
    return status;
  const std::set<std::string> known = places();
  Status status;
  for (const std::string& place : request.places) {
    if (place == kReadPlace) continue;
    found.marks[place];
    // No answer is not the same as no marks.
    if (!known.contains(place))
      status = Error{ErrorCode::kUnavailable, fmt::format("no database has the table {} now", place)};
  }
  for (Source& source : sources_) {
    if (!status.ok()) break;
    status = count_in(source, {settings.mark_prefix, request.all_rows, request.shows_rows}, request, found);
    if (!status.ok()) status = unreadable(full_name(source.database), status.error());
  }
  knows_marked_tables_ = status.ok();
  // The schema may have changed.
  if (!status.ok()) surveyed_.reset();
  return status;
}

}  // namespace ordeal::commands
