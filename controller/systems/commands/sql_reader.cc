#include "controller/systems/commands/sql_reader.h"

#include <algorithm>
#include <ranges>

namespace ordeal::commands {
namespace {

/// With more rows than this above its oldest mark, a table's keys do not follow the order of its writes.
constexpr std::int64_t kNewerRowsMax = 1000;

Error not_rows() {
  return {ErrorCode::kUnavailable, "its client program printed something other than rows"};
}

/// True: the table has turned out to lead to marks, so its children must be read once more.
bool note_marks(Table& table, const std::vector<Fields>& rows, const std::string& prefix) {
  const TableFindings before = table.found;
  std::set<std::int64_t> tied;
  for (const Fields& row : rows) {
    const bool has_own = !marks_in(row[kOwnText], prefix).empty();
    table.found.holds_marks = table.found.holds_marks || has_own;
    if (!has_own && tied.size() < 2) tied.merge(marks_in(row[kParentsText] + row[kAncestorsText], prefix));
  }
  // A user's row that refers to the latest order must not give all that the user has to this one write.
  table.found.is_tied = table.found.is_tied || tied.size() > 1;
  return table.found.holds_marks != before.holds_marks || table.found.is_tied != before.is_tied;
}

/// `values` has a field for each column.
Row row_of(const Table& table, std::size_t index, std::span<const std::string> values) {
  Row row{index, {}, {}};
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const Column& column = table.columns[i];
    const auto has_column = [&](const ForeignKey& key) {
      return std::ranges::any_of(key.columns, [&](const auto& each) { return each.first == column.name; });
    };
    const bool is_id = column.kind == "key" || column.kind == "object" || column.kind == "opaque" ||
                       std::ranges::any_of(table.keys, has_column);
    if (const std::string& value = values[i]; value.starts_with('v'))
      row.cells.push_back({column.name, value.substr(1), is_id});
    if (table.primary_key.contains(column.name)) row.id += values[i] + '\0';
  }
  return row;
}

std::optional<std::string> text_at(const Row& row, const std::string& column) {
  const auto cell = std::ranges::find(row.cells, column, &Cell::column);
  return cell == row.cells.end() ? std::nullopt : std::optional(cell->text);
}

/// Whether no two of the first writes have the same value in this column. Later ones do not count, so that
/// all counts of a run get the same answer.
bool is_own_to_each_write(std::span<const Row> rows, const std::string& column, const std::string& prefix) {
  constexpr std::size_t kFirstWrites = 8;
  std::map<std::int64_t, std::set<std::string>> by_write;
  for (const Row& row : rows) {
    const std::optional<std::string> value = text_at(row, column);
    for (const std::int64_t number : value ? marks_in(row.texts.front(), prefix) : std::set<std::int64_t>())
      by_write[number].insert(*value);
  }
  std::set<std::string> seen;
  for (const auto& [number, values] : by_write | std::views::take(kFirstWrites)) {
    if (!std::ranges::all_of(values, [&](const std::string& value) { return seen.insert(value).second; }))
      return false;
  }
  return by_write.size() > 1;
}

}  // namespace

Result<std::vector<Table>> SqlReader::list_tables(const Database& database) {
  const Result<std::string> output = query(database, schema_query(engine_));
  if (!output.ok()) return output.error();
  return parse_schema(parse_rows(*output));
}

Status SqlReader::find_floor(const Database& database, Table& table, const std::vector<Fields>& rows) {
  if (table.found.floor || table.bytes < kLargeTableBytes || table.key() == nullptr || rows.empty())
    return {};
  std::int64_t oldest = INT64_MAX;
  for (const Fields& row : rows) oldest = std::min(oldest, integer_in(row[kKey]).value_or(INT64_MIN + 1));
  const Result<std::string> output = query(database, newer_rows_query(engine_, table, oldest));
  if (!output.ok()) return output.error();
  const std::vector<Fields> newer = parse_rows(*output);
  if (!newer.empty() && integer_in(newer.front().front()).value_or(INT64_MAX) <= kNewerRowsMax)
    table.found.floor = oldest;
  return {};
}

Status SqlReader::add_own_parents(const Database& database, const std::vector<Table>& tables,
                                  const Scan& scan, std::span<Row> rows) {
  if (rows.empty() || scan.dumps) return {};
  const std::size_t index = rows.front().table;
  for (const ForeignKey& key : tables[index].keys) {
    const Table& parent = tables[key.parent];
    const auto& [from, to] = key.columns.front();
    // A parent that leads to marks has its own values. One that writes share, such as a user, changes with
    // each.
    if (key.columns.size() > 1 || parent.place.empty() || parent.found.holds_marks || parent.found.is_tied ||
        !is_own_to_each_write(rows, from, scan.prefix))
      continue;
    const Result<std::string> output = query(database, parents_query(engine_, tables, index, key, scan));
    if (!output.ok()) return output.error();
    std::map<std::optional<std::string>, std::vector<Cell>> parents;
    for (const Fields& values : parse_rows(*output)) {
      if (values.size() != parent.columns.size()) return not_rows();
      const Row found = row_of(parent, key.parent, values);
      for (const Cell& cell : found.cells) {
        if (cell.column != to)
          parents[text_at(found, to)].push_back({from + "." + cell.column, cell.text, cell.is_id});
      }
    }
    for (Row& row : rows) row.cells.append_range(parents[text_at(row, from)]);
  }
  return {};
}

Result<std::vector<Row>> SqlReader::scan(const Database& database, std::vector<Table>& tables,
                                         const Scan& scan) {
  std::map<std::size_t, std::vector<Fields>> found;
  for (std::set<std::size_t> due = scan.due; !due.empty();) {
    std::string sql;
    for (const std::size_t i : due) {
      sql += scan_query(engine_, tables, i, scan);
      found[i].clear();
    }
    const Result<std::string> output = sql.empty() ? sql : query(database, sql);
    if (!output.ok()) return output.error();
    for (Fields& row : parse_rows(*output)) {
      const auto index = static_cast<std::size_t>(integer_in(row.front()).value_or(-1));
      if (!due.contains(index) || row.size() != kFirstColumn + tables[index].columns.size())
        return not_rows();
      found[index].push_back(std::move(row));
    }
    for (const std::size_t parent : std::exchange(due, {})) {
      if (!note_marks(tables[parent], found[parent], scan.prefix)) continue;
      std::ranges::copy_if(scan.due, std::inserter(due, due.end()), [&](std::size_t child) {
        return std::ranges::count(tables[child].keys, parent, &ForeignKey::parent) > 0;
      });
    }
  }
  std::vector<Row> rows;
  for (auto& [index, its] : found) {
    if (Status status = scan.finds_floors ? find_floor(database, tables[index], its) : Status(); !status.ok())
      return status.error();
    for (Fields& fields : its) {
      rows.push_back(row_of(tables[index], index, std::span(fields).subspan(kFirstColumn)));
      rows.back().texts = {std::move(fields[kOwnText]), std::move(fields[kParentsText]),
                           std::move(fields[kAncestorsText])};
    }
    if (Status status = add_own_parents(database, tables, scan, std::span(rows).last(its.size()));
        !status.ok())
      return status.error();
  }
  return rows;
}

}  // namespace ordeal::commands
