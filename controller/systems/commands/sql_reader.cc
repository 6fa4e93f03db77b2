#include "controller/systems/commands/sql_reader.h"

#include <algorithm>

namespace ordeal::commands {
namespace {

/// With more rows than this above its oldest mark, a table's keys do not follow the order of its writes.
constexpr std::int64_t kNewerRowsMax = 1000;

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

Row row_of(const Table& table, std::size_t index, Fields fields) {
  Row row{index,
          {std::move(fields[kOwnText]), std::move(fields[kParentsText]), std::move(fields[kAncestorsText])},
          {}};
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const Column& column = table.columns[i];
    const auto has_column = [&](const ForeignKey& key) {
      return std::ranges::any_of(key.columns, [&](const auto& each) { return each.first == column.name; });
    };
    const bool is_id = column.kind == "key" || column.kind == "object" || column.kind == "opaque" ||
                       std::ranges::any_of(table.keys, has_column);
    if (const std::string& value = fields[kFirstColumn + i]; value.starts_with('v'))
      row.cells.push_back({column.name, value.substr(1), is_id});
    if (table.primary_key.contains(column.name)) row.id += fields[kFirstColumn + i] + '\0';
  }
  return row;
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
        return Error{ErrorCode::kUnavailable, "its client program printed something other than rows"};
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
    for (Fields& fields : its) rows.push_back(row_of(tables[index], index, std::move(fields)));
  }
  return rows;
}

}  // namespace ordeal::commands
