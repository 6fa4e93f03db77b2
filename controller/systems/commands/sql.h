#pragma once
// The queries that read a database's schema and find the rows with marks, in each dialect. Every field of
// their output is in hexadecimal, so no content can break a line, and the three client programs print the
// same. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::commands {

enum class Engine : std::uint8_t { kPostgres, kMysql, kSqlite };

struct Column {
  std::string name;
  /// "text" and "bytes" may hold a mark. "key" is an integer that is the whole primary key.
  std::string kind;
};

struct ForeignKey {
  std::string name;
  std::size_t parent = 0;                                    ///< index of a table
  std::vector<std::pair<std::string, std::string>> columns;  ///< of the child, and of the parent
};

struct Table {
  std::string schema;
  std::string name;
  std::uint64_t bytes = 0;
  std::vector<Column> columns = {};
  std::vector<ForeignKey> keys = {};

  std::string place = {};    ///< empty: it is ignored
  bool holds_marks = false;  ///< in its own columns, at any time so far
  /// Of a large table: the rows below this key are older than the run.
  std::optional<std::int64_t> floor = {};

  /// Null: it has no column of the kind "key".
  [[nodiscard]] const Column* key() const;
};

using Fields = std::vector<std::string>;

[[nodiscard]] std::optional<std::int64_t> integer_in(const std::string& text);
/// The lines of a client program's output, decoded.
[[nodiscard]] std::vector<Fields> parse_rows(std::string_view output);

/// PostgreSQL needs a connection for each database. Each row has the name of one.
[[nodiscard]] std::string postgres_databases_query();
[[nodiscard]] std::string schema_query(Engine engine);
/// From the output of schema_query.
[[nodiscard]] std::vector<Table> parse_schema(const std::vector<Fields>& rows);

struct Scan {
  std::string prefix;  ///< of the marks: lower-case letters
  bool all_rows = true;
  bool shows_columns = false;
};
/// The fields of a row of scan_query. With `shows_columns`, the start of each column follows.
enum ScanField : std::uint8_t { kTableIndex, kOwnText, kParentsText, kKey, kFirstColumn };

/// The rows that hold a mark, or that refer to such a row in a table that `holds_marks`.
[[nodiscard]] std::string scan_query(Engine engine, const std::vector<Table>& tables, std::size_t index,
                                     const Scan& scan);
/// One row with the number of rows from this key on. Requires: table.key().
[[nodiscard]] std::string newer_rows_query(Engine engine, const Table& table, std::int64_t key);

}  // namespace ordeal::commands
