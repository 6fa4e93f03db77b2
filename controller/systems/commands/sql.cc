#include "controller/systems/commands/sql.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace ordeal::commands {
namespace {

/// A select list, and the rest of the query.
struct Select {
  std::vector<std::string> fields;
  std::string rest;
};

/// Each {0} stands for an expression, and each {1} for the prefix of the marks.
struct Dialect {
  char quote;
  const char* hex;
  const char* text;   ///< of a column of that kind
  const char* bytes;  ///< likewise
  const char* contains;
  const char* marked;  ///< the part of a text that may have marks, never null
  const char* glue;    ///< between such parts
  const char* joined;
  const char* value;  ///< its {1} stands for a length
};

// In MySQL, latin1 accepts any bytes, and compares without case. A result above max_allowed_packet is null.
constexpr std::array kDialects = {
    Dialect{'"', "encode(convert_to(({0})::text, 'UTF8'), 'hex')", "{0}::text", "encode({0}, 'escape')",
            "lower({0} COLLATE \"C\") LIKE '%{1}%'", "coalesce({0} COLLATE \"C\", '')", " || ' ' || ",
            "({0})", "'v' || left({0}::text, {1})"},
    Dialect{'`', "HEX(CONCAT({0}))", "CONVERT({0} USING latin1)", "CONVERT({0} USING latin1)",
            "{0} LIKE '%{1}%'", "SUBSTRING({0}, LOCATE('{1}', {0}), 1500000)", ", ", "CONCAT_WS(' ', {0})",
            "CONCAT('v', CONVERT(LEFT({0}, {1}) USING utf8mb4))"},
    Dialect{'"', "hex(CAST({0} AS TEXT))", "CAST({0} AS TEXT)", "CAST({0} AS TEXT)",
            "instr(lower({0}), '{1}') > 0", "coalesce({0}, '')", " || ' ' || ", "({0})",
            "'v' || substr(CAST({0} AS TEXT), 1, {1})"}};

/// Only PostgreSQL has large objects. Their owner may read them.
constexpr const char* kLargeObjectText =
    "(SELECT encode(lo_get(o.oid, 0, 16000000), 'escape') FROM pg_largeobject_metadata o "
    "WHERE o.oid = {0} AND pg_has_role(o.lomowner, 'USAGE'))";
constexpr std::size_t kKeysFollowedMax = 3;
constexpr int kScannedValueMax = 2000;
/// A list in one value grows at its end.
constexpr int kDumpedValueMax = 65536;

struct HiddenRows {
  std::string_view code;
  const char* why;
  bool shows_some;
};
constexpr std::array kHiddenRows = {HiddenRows{"denied", "the login may not read it", false},
                                    HiddenRows{"policy", "row security may hide rows from the login", true},
                                    HiddenRows{"virtual", "it is a virtual table", false}};

const Dialect& dialect_of(Engine engine) {
  return kDialects.at(static_cast<std::size_t>(engine));
}

/// 'c', the schema, the table, the column, its kind, the bytes of the table, and what hides its rows.
Select columns_select(Engine engine) {
  // A domain has the output function of its base type. A parent's rows include those of a table that inherits
  // all of its columns, as a partition or a chunk does. A standby has no unlogged rows.
  if (engine == Engine::kPostgres)
    return {
        {"'c'", "n.nspname", "c.relname", "a.attname", R"sql(CASE
  WHEN t.typoutput = 'byteaout'::regproc THEN 'bytes' WHEN t.typoutput = 'oidout'::regproc THEN 'object'
  WHEN t.typname IN ('int4', 'int8') AND EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid
    AND i.indisprimary AND i.indnatts = 1 AND i.indkey[0] = a.attnum) THEN 'key'
  WHEN t.typcategory IN ('B', 'D', 'G', 'I', 'N', 'T', 'V') OR t.typname = 'uuid' THEN 'other' ELSE 'text' END)sql",
         R"sql(pg_table_size(c.oid) +
  (SELECT coalesce(sum(pg_table_size(inhrelid)), 0) FROM pg_inherits WHERE inhparent = c.oid))sql",
         R"sql(CASE WHEN NOT (has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'))
  THEN 'denied' WHEN row_security_active(c.oid) THEN 'policy' ELSE '' END)sql"},
        R"sql(FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
  WHERE c.relkind IN ('r', 'p') AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'
    AND a.attnum > 0 AND NOT a.attisdropped AND NOT (c.relpersistence = 'u' AND pg_is_in_recovery())
    AND (a.attinhcount = 0 OR EXISTS (SELECT FROM pg_attribute o
      WHERE o.attrelid = c.oid AND o.attnum > 0 AND NOT o.attisdropped AND o.attinhcount = 0))
  ORDER BY n.nspname, c.relname, a.attnum)sql"};
  if (engine == Engine::kMysql)
    return {{"'c'", "c.table_schema", "c.table_name", "c.column_name",
             R"sql(CASE WHEN c.extra LIKE '%auto_increment%' THEN 'key' WHEN c.data_type = 'bit' THEN 'bit'
  WHEN c.data_type REGEXP 'char|text|json' THEN 'text' WHEN c.data_type REGEXP 'blob|binary' THEN 'bytes'
  WHEN c.data_type REGEXP '^((tiny|small|medium|big)?int|decimal|float|double|date.*|time.*|year|enum|set)$'
  THEN 'other' ELSE 'opaque' END)sql",
             "COALESCE(t.data_length, 0)", "''"},
            R"sql(FROM information_schema.columns c JOIN information_schema.tables t
    ON t.table_schema = c.table_schema AND t.table_name = c.table_name
  WHERE t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')
    AND c.table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
  ORDER BY c.table_schema, c.table_name, c.ordinal_position)sql"};
  // The shadow tables of a full-text index hold its words compressed, and move them at each merge. This
  // machine may lack the module of a virtual table.
  return {
      {"'c'", "'main'", "m.name", "c.name", "'text'", "0", "iif(m.type = 'virtual', 'virtual', '')"},
      R"sql(FROM pragma_table_list m, pragma_table_info(iif(m.type = 'virtual', 'sqlite_master', m.name)) c
  WHERE m.schema = 'main' AND m.type IN ('table', 'virtual') AND m.name NOT LIKE 'sqlite\_%' ESCAPE '\'
  ORDER BY m.name, c.cid)sql"};
}

/// 'k', the schema, the table, the key's name, a column, and the parent's schema, table and column.
Select keys_select(Engine engine) {
  if (engine == Engine::kPostgres)
    return {{"'k'", "n.nspname", "c.relname", "k.oid", "a.attname", "pn.nspname", "p.relname", "pa.attname"},
            R"sql(FROM pg_constraint k CROSS JOIN unnest(k.conkey, k.confkey) u(own, parent)
  JOIN pg_class c ON c.oid = k.conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_class p ON p.oid = k.confrelid JOIN pg_namespace pn ON pn.oid = p.relnamespace
  JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = u.own
  JOIN pg_attribute pa ON pa.attrelid = p.oid AND pa.attnum = u.parent WHERE k.contype = 'f')sql"};
  if (engine == Engine::kMysql)
    return {{"'k'", "table_schema", "table_name", "constraint_name", "column_name", "referenced_table_schema",
             "referenced_table_name", "referenced_column_name"},
            "FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL"};
  return {{"'k'", "'main'", "m.name", "k.id", R"(k."from")", "'main'", "p.name",
           R"(coalesce(k."to", (SELECT name FROM pragma_table_info(p.name) WHERE pk = k.seq + 1)))"},
          R"sql(FROM sqlite_master m, pragma_foreign_key_list(m.name) k
  JOIN sqlite_master p ON p.type = 'table' AND p.name = k."table" COLLATE NOCASE WHERE m.type = 'table')sql"};
}

/// 'p', the schema, the table, and a column of its primary key.
Select primary_keys_select(Engine engine) {
  if (engine == Engine::kPostgres)
    return {{"'p'", "n.nspname", "c.relname", "a.attname"},
            R"sql(FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid
  JOIN pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (k.conkey)
  WHERE k.contype = 'p' AND n.nspname !~ '^pg_')sql"};
  if (engine == Engine::kMysql)
    return {{"'p'", "table_schema", "table_name", "column_name"},
            "FROM information_schema.key_column_usage WHERE constraint_name = 'PRIMARY'"};
  return {
      {"'p'", "'main'", "m.name", "c.name"},
      R"sql(FROM pragma_table_list m, pragma_table_info(iif(m.type = 'virtual', 'sqlite_master', m.name)) c
  WHERE m.schema = 'main' AND c.pk > 0)sql"};
}

std::string print(const Dialect& dialect, Select select) {
  for (std::string& field : select.fields) field = fmt::format(fmt::runtime(dialect.hex), field);
  return fmt::format("SELECT {} {};\n", fmt::join(select.fields, ", "), select.rest);
}

std::string quoted_name(const Dialect& dialect, std::string_view name) {
  std::string text(1, dialect.quote);
  for (const char c : name) text.append(c == dialect.quote ? 2 : 1, c);
  return text + dialect.quote;
}

std::string table_name(const Dialect& dialect, const Table& table) {
  return fmt::format("{}.{}", quoted_name(dialect, table.schema), quoted_name(dialect, table.name));
}

std::string joined(const Dialect& dialect, const std::vector<std::string>& texts) {
  return texts.empty() ? "''" : fmt::format(fmt::runtime(dialect.joined), fmt::join(texts, dialect.glue));
}

std::string value_expression(Engine engine, const Column& column, int length) {
  const Dialect& dialect = dialect_of(engine);
  const std::string name = "t." + quoted_name(dialect, column.name);
  if (column.kind == "opaque") return fmt::format("CASE WHEN {} IS NOT NULL THEN 'v' END", name);
  if (column.kind == "bit") return fmt::format("CONCAT('v', {} + 0)", name);
  const bool is_bytes = column.kind == "bytes";
  return fmt::format(fmt::runtime(dialect.value),
                     is_bytes ? fmt::format(fmt::runtime(dialect.bytes), name) : name, length);
}

/// The rows of a table `t` that belong to a write.
struct MarkedRows {
  std::vector<std::string> own;        ///< texts
  std::vector<std::string> parents;    ///< likewise
  std::vector<std::string> ancestors;  ///< likewise
  std::string rest;                    ///< from FROM on. Empty: there can be no such row
};

/// Each parent is filtered before the join, so that a large one is not hashed as a whole. `path`: the tables
/// from the one that is scanned up to this one.
// NOLINTNEXTLINE(misc-no-recursion): kKeysFollowedMax bounds it
MarkedRows marked_rows(const Dialect& dialect, const std::vector<Table>& tables,
                       const std::vector<std::size_t>& path, const Scan& scan) {
  const Table& table = tables.at(path.back());
  const bool is_first = path.size() == 1;
  MarkedRows rows;
  std::vector<std::string> conditions;
  for (const Column& column : is_first || table.found.holds_marks ? table.columns : std::vector<Column>()) {
    if (column.kind != "text" && column.kind != "bytes" && column.kind != "object") continue;
    const char* form = column.kind == "text"    ? dialect.text
                       : column.kind == "bytes" ? dialect.bytes
                                                : kLargeObjectText;
    const std::string text = fmt::format(fmt::runtime(form), "t." + quoted_name(dialect, column.name));
    conditions.push_back(fmt::format(fmt::runtime(dialect.contains), text, scan.prefix));
    rows.own.push_back(fmt::format(fmt::runtime(dialect.marked), text, scan.prefix));
  }
  std::string joins;
  const bool follows_keys = is_first || (table.found.is_tied && path.size() <= kKeysFollowedMax);
  for (std::size_t i = 0; follows_keys && i < table.keys.size(); ++i) {
    const ForeignKey& key = table.keys[i];
    if (!is_first && std::ranges::count(path, key.parent) > 0) continue;
    std::vector<std::size_t> longer = path;
    longer.push_back(key.parent);
    MarkedRows parent = marked_rows(dialect, tables, longer, scan);
    if (parent.rest.empty()) continue;
    std::string keys;
    std::vector<std::string> equal;
    for (const auto& [from, to] : key.columns) {
      keys += fmt::format("t.{} AS k{}, ", quoted_name(dialect, to), equal.size());
      equal.push_back(fmt::format("t.{} = p{}.k{}", quoted_name(dialect, from), i, equal.size()));
    }
    parent.parents.insert(parent.parents.end(), parent.ancestors.begin(), parent.ancestors.end());
    joins += fmt::format(" LEFT JOIN (SELECT {}{} AS own, {} AS up {}) p{} ON {}", keys,
                         joined(dialect, parent.own), joined(dialect, parent.parents), parent.rest, i,
                         fmt::join(equal, " AND "));
    conditions.push_back(fmt::format("p{}.k0 IS NOT NULL", i));
    if (!parent.own.empty()) rows.parents.push_back(fmt::format("coalesce(p{}.own, '')", i));
    if (!parent.parents.empty()) rows.ancestors.push_back(fmt::format("coalesce(p{}.up, '')", i));
  }
  if (conditions.empty()) return rows;
  rows.rest =
      fmt::format("FROM {} t{} WHERE ({})", table_name(dialect, table), joins, fmt::join(conditions, " OR "));
  if (table.found.floor && !scan.all_rows)
    rows.rest += fmt::format(" AND t.{} >= {}", quoted_name(dialect, table.key()->name), *table.found.floor);
  return rows;
}

/// The planner cannot tell how many rows have marks, and a nested loop over a large table takes minutes.
std::string without_nested_loops(Engine engine) {
  return engine == Engine::kPostgres ? "SET enable_nestloop = off; " : "";
}

std::string dump_query(Engine engine, const Table& table, std::size_t index) {
  const Dialect& dialect = dialect_of(engine);
  Select select{{std::to_string(index), "''", "''", "''", "''"},
                fmt::format("FROM {} t LIMIT {}", table_name(dialect, table), kDumpRowsMax + 1)};
  for (const Column& column : table.columns)
    select.fields.push_back(value_expression(engine, column, kDumpedValueMax));
  return table.columns.empty() ? "" : print(dialect, std::move(select));
}

}  // namespace

std::string postgres_databases_query() {
  return print(dialect_of(Engine::kPostgres),
               {{"datname", "current_setting('is_superuser') = 'on'"},
                "FROM pg_database WHERE datallowconn AND NOT datistemplate AND "
                "coalesce(inet_server_addr() <<= '127.0.0.0/8', true) AND "
                "has_database_privilege(oid, 'CONNECT') ORDER BY datname"});
}

std::string schema_query(Engine engine) {
  const Dialect& dialect = dialect_of(engine);
  return print(dialect, columns_select(engine)) + print(dialect, keys_select(engine)) +
         print(dialect, primary_keys_select(engine));
}

std::vector<Table> parse_schema(const std::vector<Fields>& rows) {
  std::vector<Table> tables;
  const auto find = [&](const std::string& schema, const std::string& name) {
    return std::ranges::find_if(
        tables, [&](const Table& each) { return each.name == name && each.schema == schema; });
  };
  for (const Fields& row : rows) {
    if (row.size() == 7 && row[0] == "c") {
      if (tables.empty() || tables.back().name != row[2] || tables.back().schema != row[1])
        tables.push_back({row[1], row[2], static_cast<std::uint64_t>(integer_in(row[5]).value_or(0))});
      const auto* const hidden = std::ranges::find(kHiddenRows, row[6], &HiddenRows::code);
      if (hidden != kHiddenRows.end()) tables.back().hidden = hidden->why;
      if (hidden == kHiddenRows.end() || hidden->shows_some)
        tables.back().columns.push_back({row[3], row[4]});
    }
    if (row.size() == 4 && row[0] == "p" && find(row[1], row[2]) != tables.end())
      find(row[1], row[2])->primary_key.insert(row[3]);
    if (row.size() != 8 || row[0] != "k") continue;
    const auto child = find(row[1], row[2]);
    const auto parent = find(row[5], row[6]);
    if (child == tables.end() || parent == tables.end() || row[7].empty() || child->columns.empty() ||
        parent->columns.empty())
      continue;
    auto key = std::ranges::find(child->keys, row[3], &ForeignKey::name);
    if (key == child->keys.end())
      key = child->keys.insert(key, {row[3], static_cast<std::size_t>(parent - tables.begin()), {}});
    key->columns.emplace_back(row[4], row[7]);
  }
  return tables;
}

std::string scan_query(Engine engine, const std::vector<Table>& tables, std::size_t index, const Scan& scan) {
  const Dialect& dialect = dialect_of(engine);
  const Table& table = tables.at(index);
  if (scan.dumps) return dump_query(engine, table, index);
  const MarkedRows rows = marked_rows(dialect, tables, {index}, scan);
  if (rows.rest.empty()) return {};
  Select select{
      {std::to_string(index), table.key() == nullptr ? "''" : "t." + quoted_name(dialect, table.key()->name),
       joined(dialect, rows.own), joined(dialect, rows.parents), joined(dialect, rows.ancestors)},
      rows.rest};
  for (const Column& column : table.columns)
    select.fields.push_back(value_expression(engine, column, kScannedValueMax));
  return without_nested_loops(engine) + print(dialect, std::move(select));
}

std::string parents_query(Engine engine, const std::vector<Table>& tables, std::size_t index,
                          const ForeignKey& key, const Scan& scan) {
  const Dialect& dialect = dialect_of(engine);
  const Table& parent = tables.at(key.parent);
  const auto& [from, to] = key.columns.front();
  Select select{{},
                fmt::format("FROM {} t WHERE t.{} IN (SELECT t.{} {})", table_name(dialect, parent),
                            quoted_name(dialect, to), quoted_name(dialect, from),
                            marked_rows(dialect, tables, {index}, scan).rest)};
  for (const Column& column : parent.columns)
    select.fields.push_back(value_expression(engine, column, kScannedValueMax));
  return without_nested_loops(engine) + print(dialect, std::move(select));
}

std::string newer_rows_query(Engine engine, const Table& table, std::int64_t key) {
  const Dialect& dialect = dialect_of(engine);
  return print(dialect, {{"count(*)"},
                         fmt::format("FROM {} WHERE {} >= {}", table_name(dialect, table),
                                     quoted_name(dialect, table.key()->name), key)});
}

}  // namespace ordeal::commands
