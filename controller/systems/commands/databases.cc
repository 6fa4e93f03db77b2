#include "controller/systems/commands/databases.h"

#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/stated_places.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::commands {
namespace {

/// Copies what the scans have shown to a new list of the tables. To find it again would read each large table
/// twice.
void keep_findings(const std::vector<Table>& old, std::vector<Table>& tables) {
  for (Table& table : tables) {
    const auto same = std::ranges::find_if(
        old, [&](const Table& each) { return each.name == table.name && each.schema == table.schema; });
    if (same == old.end()) continue;
    table.found = same->found;
    // A floor is a value of the key, which a migration may have dropped.
    if (!table.columns.empty() && table.key() == nullptr) table.found.floor.reset();
  }
}

/// Returns the names of the source's tables that `footprint` has under their full name.
std::vector<std::string> stated_names(const Source& source, const Settings& settings) {
  const std::string own = full_name(source.database) + "/";
  std::vector<std::string> names;
  for (const auto& [place, count] : settings.footprint) {
    if (place.starts_with(own)) names.push_back(place.substr(own.size()));
  }
  return names;
}

}  // namespace

Status Databases::survey(const Settings& settings, MonotonicTime deadline) {
  shell_.set_deadline(deadline);
  surveyed_.reset();
  const Survey earlier = std::exchange(survey_, {});
  Result<Survey> found = survey_containers(shell_, readers_, settings, earlier);
  if (!found.ok()) return found.error();
  survey_ = *std::move(found);
  names_.load();
  names_.assign(settings, survey_.sources);
  for (Source& source : survey_.sources) {
    const auto old = std::ranges::find(earlier.sources, source.database, &Source::database);
    if (old != earlier.sources.end()) keep_findings(old->tables, source.tables);
  }
  if (Status fits = check_sizes(survey_); !fits.ok()) return fits;
  surveyed_ = settings.containers;
  return {};
}

std::vector<std::string> Databases::describe() const {
  std::set<std::string> sentences;
  for (const auto& [name, why] : survey_.unread)
    sentences.insert(fmt::format("{} is not read: {}", terminal_text(name), why));
  std::set<std::string> ignored;
  std::set<std::string> volumes;
  for (const auto& [database, tables, is_required, is_scanned] : survey_.sources) {
    const Reader::Traits& traits = database.reader->traits();
    if (traits.reads_volumes) {
      if (!tables.empty()) volumes.insert(terminal_text(full_name(database)));
      continue;
    }
    const auto count = std::ranges::count_if(tables, [](const Table& each) { return !each.place.empty(); });
    if (!tables.empty() || !traits.has_schema)
      sentences.insert(fmt::format("Ordeal looks for marks in {}{} ({})",
                                   traits.has_schema ? plural(count, "table") + " of " : "",
                                   terminal_text(full_name(database)), traits.name));
    for (const Table& table : tables) {
      if (table.place.empty()) ignored.insert(terminal_text(table.name));
    }
  }
  if (!volumes.empty())
    sentences.insert(fmt::format("Ordeal looks for marks in the files of {}", fmt::join(volumes, ", ")));
  if (!ignored.empty()) sentences.insert(fmt::format("`ignore` leaves out {}", fmt::join(ignored, ", ")));
  return {sentences.begin(), sentences.end()};
}

Status Databases::check_statements(const Settings& settings) const {
  return check_stated_places(settings, survey_.sources, names_);
}

Status Databases::list_again(Source& source, const Settings& settings) {
  Reader& reader = *source.database.reader;
  if (reader.traits().kind != kLenientPlace || reader.traits().has_schema) return {};
  Result<std::vector<Table>> now = reader.list_tables(source.database);
  if (!now.ok()) return now.error();
  keep_findings(std::exchange(source.tables, *std::move(now)), source.tables);
  names_.assign(settings, survey_.sources);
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
  // The scan of a store without a schema adds the tables that it meets.
  if (source.tables.size() > known) names_.assign(settings, survey_.sources);
  return rows;
}

void Databases::list_unread(const Settings& settings, const Unread& failed, FoundMarks& found) const {
  Unread all = survey_.unread;
  all.insert(failed.begin(), failed.end());
  // A component is silent if it shows no store, neither a readable nor an unreadable one.
  std::set<std::string> silent;
  for (const Container& container : settings.containers) {
    if (may_hold_data(settings, container)) silent.insert(container.component);
  }
  for (const Source& source : survey_.sources) {
    if (!source.traits().reads_volumes || found.has_marks(full_name(source.database)))
      silent.erase(source.database.container.component);
    for (const Table& table : source.tables) {
      if (!table.hidden.empty() && !table.place.empty()) all["the table " + table.place] = table.hidden;
    }
  }
  // The user's own `read` covers the component in which it runs.
  if (const auto read = settings.commands.find("read"); read != settings.commands.end()) {
    silent.erase(read->second.component);
    all.erase(read->second.component);
  }
  for (const auto& [name, why] : all) silent.erase(name.substr(0, name.find('/')));
  found.set_unread(std::move(all), silent);
}

void Databases::add_rows(const Source& source, const std::vector<Row>& rows, const CountRequest& request,
                         FoundMarks& found) const {
  for (const std::vector<std::string>* places : {&request.places, &request.watched}) {
    for (const std::string& place : *places) {
      if (names_.is_in(source, place)) found.add_place(place);
    }
  }
  for (const Row& row : rows) {
    const Table& table = source.tables[row.table];
    if (!table.place.empty() && request.wants(table.place))
      found.add(table.place, table.expires ? kExpiringPlace : source.traits().kind, row);
  }
}

Status Databases::count(const Settings& settings, const CountRequest& request, MonotonicTime deadline,
                        FoundMarks& found) {
  shell_.set_deadline(deadline);
  if (surveyed_ != settings.containers || request.surveys) {
    if (Status status = survey(settings, deadline); !status.ok()) return status;
  }
  // After a failure, the schema may have changed. So the survey is void until this count has succeeded.
  std::optional<std::vector<Container>> surveyed = std::exchange(surveyed_, std::nullopt);
  std::map<const Source*, std::vector<Row>> scanned;
  Unread failed;
  for (Source& source : survey_.sources) {
    const auto is_here = [&](const std::string& place) { return names_.is_in(source, place); };
    const bool is_checked = std::ranges::any_of(request.places, is_here);
    if (!request.all_tables && !is_checked && std::ranges::none_of(request.watched, is_here)) continue;
    Result<std::vector<Row>> rows = scan(source, settings, request);
    if (rows.ok()) {
      scanned[&source] = *std::move(rows);
    } else if (source.is_required || is_checked) {
      return unreadable(full_name(source.database), rows.error());
    } else {
      failed[full_name(source.database)] = rows.error().message;
    }
  }
  for (const auto& [source, rows] : scanned) {
    // Replicas have the same name. If one has failed, the rows of the others would be only a part of the sum.
    if (!failed.contains(full_name(source->database))) add_rows(*source, rows, request, found);
  }
  for (const std::string& place : request.places) {
    // No answer is not the same as no marks.
    if (place != kReadPlace && !found.has_place(place))
      return Error{ErrorCode::kUnavailable, fmt::format("no database has the table {} now", place)};
  }
  surveyed_ = std::move(surveyed);
  list_unread(settings, failed, found);
  return names_.keep(survey_.sources, found);
}

Status Databases::dump_source(Source& source, const Settings& settings, Dump& dump) {
  Reader& reader = *source.database.reader;
  if (Status listed = list_again(source, settings); !listed.ok()) return listed;
  Scan scan{
      .prefix = settings.mark_prefix, .due = {}, .dumps = true, .compared = stated_names(source, settings)};
  for (std::size_t i = 0; i < source.tables.size(); ++i) {
    const Table& table = source.tables[i];
    if (table.place.empty()) continue;
    if (table.bytes > kLargeTableBytes) too_large_.insert(table.place);
    if (!too_large_.contains(table.place)) scan.due.insert(i);
    if (!table.hidden.empty()) dump.left_out["the table " + table.place] = table.hidden;
  }
  Result<std::vector<Row>> rows = reader.scan(source.database, source.tables, scan);
  if (!rows.ok()) return rows.error();
  if (!reader.traits().has_schema) names_.assign(settings, survey_.sources);
  for (Row& row : *rows) {
    const Table& table = source.tables[row.table];
    if (table.place.empty()) continue;
    DumpedTable& own = dump.tables[table.place];
    own.is_cache =
        (table.expires || reader.traits().kind == kSoftPlace) && !settings.footprint.contains(table.place);
    // The rows of a standby have the same ids, so the key includes the node.
    own.rows.emplace(row.id.empty() ? "" : source.database.container.node + row.id, std::move(row.cells));
    if (own.rows.size() > kDumpRowsMax) too_large_.insert(table.place);
  }
  return {};
}

Result<Dump> Databases::dump(const Settings& settings, MonotonicTime deadline) {
  shell_.set_deadline(deadline);
  if (Status status = surveyed_ == settings.containers ? Status() : survey(settings, deadline); !status.ok())
    return status.error();
  Dump dump{{}, survey_.unread};
  for (Source& source : survey_.sources) {
    if (source.traits().reads_volumes) continue;
    dump.has_database = true;
    const Status status = dump_source(source, settings, dump);
    if (status.ok()) continue;
    // Rows that are compared must be in each dump, or they would seem to have come or gone.
    if (source.traits().kind != kSoftPlace || !stated_names(source, settings).empty()) {
      surveyed_.reset();
      return unreadable(full_name(source.database), status.error());
    }
    dump.left_out[full_name(source.database)] = status.error().message;
  }
  for (const std::string& place : too_large_) {
    dump.tables[place] = {.rows = {}, .is_too_large = true};
    dump.left_out["the table " + place] = fmt::format("it has over {} rows or {} MiB. Start with less data",
                                                      kDumpRowsMax, kLargeTableBytes >> 20U);
  }
  return dump;
}

}  // namespace ordeal::commands
