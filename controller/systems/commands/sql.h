#pragma once
// The queries that read a database's schema and find the rows with marks, in each dialect. Every field of
// their output is in hexadecimal, so the three client programs print the same. Pure.

#include "controller/systems/commands/tables.h"

namespace ordeal::commands {

enum class Engine : std::uint8_t { kPostgres, kMysql, kSqlite };

/// PostgreSQL needs a connection for each database. Each row has the name of one, and "true" if the login is
/// a superuser's. A pooler that leads to another machine gives none.
[[nodiscard]] std::string postgres_databases_query();
[[nodiscard]] std::string schema_query(Engine engine);
/// From the output of schema_query.
[[nodiscard]] std::vector<Table> parse_schema(const std::vector<Fields>& rows);

/// The fields of a row of scan_query. A column is a "v" and the start of its value, or anything else if null.
enum ScanField : std::uint8_t { kTableIndex, kKey, kOwnText, kParentsText, kAncestorsText, kFirstColumn };

/// The rows that hold a mark, or that lead to such a row by up to three foreign keys, as far as the tables'
/// findings go. For a dump, all rows.
[[nodiscard]] std::string scan_query(Engine engine, const std::vector<Table>& tables, std::size_t index,
                                     const Scan& scan);
/// The rows to which this key of the table leads from those of scan_query. Each has only its columns, in the
/// same form. Requires: the key has one column.
[[nodiscard]] std::string parents_query(Engine engine, const std::vector<Table>& tables, std::size_t index,
                                        const ForeignKey& key, const Scan& scan);
/// One row with the number of rows from this key on. Requires: table.key().
[[nodiscard]] std::string newer_rows_query(Engine engine, const Table& table, std::int64_t key);

}  // namespace ordeal::commands
