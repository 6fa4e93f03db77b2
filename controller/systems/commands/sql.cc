#include "controller/systems/commands/sql.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace ordeal::commands {
namespace {

/// A select list, and the rest of the query.
struct Select {
  std::vector<std::string> fields;
  std::string rest;
};

/// Each {} stands for an expression.
struct Dialect {
  char quote;
  const char* hex;
  const char* text;   ///< of a column of that kind, never null
  const char* bytes;  ///< likewise
  const char* glue;   ///< between texts
  const char* joined;
  const char* contains;  ///< a text and a prefix, in any case
  const char* shown;
};

// In MySQL, latin1 accepts any bytes, and compares without case.
constexpr std::array kDialects = {
    Dialect{'"', "encode(convert_to(({})::text, 'UTF8'), 'hex')", "coalesce({}::text, '')",
            "coalesce(encode({}, 'escape'), '')", " || ' ' || ", "({})",
            "lower({} COLLATE \"C\") LIKE '%{}%'", "left({}::text, 81)"},
    Dialect{'`', "HEX(CONCAT({}))", "CONVERT({} USING latin1)", "CONVERT({} USING latin1)", ", ",
            "CONCAT_WS(' ', {})", "{} LIKE '%{}%'", "LEFT({}, 81)"},
    Dialect{'"', "hex(CAST({} AS TEXT))", "coalesce(CAST({} AS TEXT), '')", "coalesce(CAST({} AS TEXT), '')",
            " || ' ' || ", "({})", "instr(lower({}), '{}') > 0", "substr({}, 1, 81)"}};

const Dialect& dialect_of(Engine engine) {
  return kDialects.at(static_cast<std::size_t>(engine));
}

/// 'c', the schema, the table, the column, its kind, and the bytes of the table.
Select columns_select(Engine engine) {
  if (engine == Engine::kPostgres)
    return {{"'c'", "n.nspname", "c.relname", "a.attname", R"sql(CASE WHEN t.typname = 'bytea' THEN 'bytes'
  WHEN t.typname IN ('int4', 'int8') AND EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid
    AND i.indisprimary AND i.indnatts = 1 AND i.indkey[0] = a.attnum) THEN 'key'
  WHEN t.typcategory IN ('B', 'D', 'G', 'I', 'N', 'T', 'V') OR t.typname = 'uuid' THEN 'other' ELSE 'text' END)sql",
             R"sql(pg_table_size(c.oid) +
  (SELECT coalesce(sum(pg_table_size(inhrelid)), 0) FROM pg_inherits WHERE inhparent = c.oid))sql"},
            R"sql(FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
  WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^pg_'
    AND n.nspname <> 'information_schema' AND a.attnum > 0 AND NOT a.attisdropped
    AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
  ORDER BY n.nspname, c.relname, a.attnum)sql"};
  if (engine == Engine::kMysql)
    return {{"'c'", "c.table_schema", "c.table_name", "c.column_name",
             R"sql(CASE WHEN c.extra LIKE '%auto_increment%' THEN 'key'
  WHEN c.data_type REGEXP 'char|text|blob|binary|json' THEN 'text' ELSE 'other' END)sql",
             "COALESCE(t.data_length, 0)"},
            R"sql(FROM information_schema.columns c JOIN information_schema.tables t
    ON t.table_schema = c.table_schema AND t.table_name = c.table_name
  WHERE t.table_type = 'BASE TABLE'
    AND c.table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
  ORDER BY c.table_schema, c.table_name, c.ordinal_position)sql"};
  // The tables behind a full-text index hold its words compressed, and move them at each merge.
  return {{"'c'", "'main'", "m.name", "c.name", "'text'", "0"},
          R"sql(FROM sqlite_master m, pragma_table_info(m.name) c
  WHERE m.type = 'table' AND m.name NOT LIKE 'sqlite\_%' ESCAPE '\' AND NOT EXISTS (SELECT 1 FROM sqlite_master v
    WHERE v.sql LIKE 'CREATE VIRTUAL%' AND (v.name = m.name OR m.name LIKE v.name || '\_%' ESCAPE '\'))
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

void add_texts(const Dialect& dialect, const Table& table, std::string_view alias,
               std::vector<std::string>& texts) {
  for (const Column& column : table.columns) {
    if (column.kind != "text" && column.kind != "bytes") continue;
    texts.push_back(fmt::format(fmt::runtime(column.kind == "text" ? dialect.text : dialect.bytes),
                                fmt::format("{}.{}", alias, quoted_name(dialect, column.name))));
  }
}

std::string joined(const Dialect& dialect, const std::vector<std::string>& texts) {
  return texts.empty() ? "''" : fmt::format(fmt::runtime(dialect.joined), fmt::join(texts, dialect.glue));
}

std::string decode_field(std::string_view hex) {
  std::string bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2) {
    unsigned byte = 0;
    const std::string_view digits = hex.substr(i, 2);
    // MySQL prints the word NULL.
    if (std::from_chars(digits.begin(), digits.end(), byte, 16).ptr != digits.end()) return std::string(hex);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

}  // namespace

const Column* Table::key() const {
  const auto found = std::ranges::find(columns, "key", &Column::kind);
  return found == columns.end() ? nullptr : &*found;
}

std::optional<std::int64_t> integer_in(const std::string& text) {
  std::int64_t number = 0;
  const std::from_chars_result read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::vector<Fields> parse_rows(std::string_view output) {
  std::vector<Fields> rows;
  for (bool begins_row = true; !output.empty();) {
    const std::size_t end = std::min(output.find_first_of("\t\n"), output.size() - 1);
    (begins_row ? rows.emplace_back() : rows.back()).push_back(decode_field(output.substr(0, end)));
    begins_row = output[end] == '\n';
    output.remove_prefix(end + 1);
  }
  return rows;
}

std::string postgres_databases_query() {
  return print(dialect_of(Engine::kPostgres),
               {{"datname"},
                "FROM pg_database WHERE datallowconn AND NOT datistemplate AND "
                "has_database_privilege(oid, 'CONNECT') ORDER BY datname"});
}

std::string schema_query(Engine engine) {
  return print(dialect_of(engine), columns_select(engine)) + print(dialect_of(engine), keys_select(engine));
}

std::vector<Table> parse_schema(const std::vector<Fields>& rows) {
  std::vector<Table> tables;
  const auto find = [&](const std::string& schema, const std::string& name) {
    return std::ranges::find_if(
        tables, [&](const Table& each) { return each.name == name && each.schema == schema; });
  };
  for (const Fields& row : rows) {
    if (row.size() == 6 && row[0] == "c") {
      if (tables.empty() || tables.back().name != row[2] || tables.back().schema != row[1])
        tables.push_back({row[1], row[2], static_cast<std::uint64_t>(integer_in(row[5]).value_or(0))});
      tables.back().columns.push_back({row[3], row[4]});
    }
    if (row.size() != 8 || row[0] != "k") continue;
    const auto child = find(row[1], row[2]);
    const auto parent = find(row[5], row[6]);
    if (child == tables.end() || parent == tables.end() || row[7].empty()) continue;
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
  std::vector<std::string> own;
  std::vector<std::string> parents;
  add_texts(dialect, table, "t", own);
  std::string rest = fmt::format("FROM {} t", table_name(dialect, table));
  for (std::size_t i = 0; i < table.keys.size(); ++i) {
    const Table& parent = tables.at(table.keys[i].parent);
    if (!parent.holds_marks) continue;
    std::vector<std::string> equal;
    for (const auto& [from, to] : table.keys[i].columns)
      equal.push_back(fmt::format("t.{} = p{}.{}", quoted_name(dialect, from), i, quoted_name(dialect, to)));
    rest += fmt::format(" LEFT JOIN {} p{} ON {}", table_name(dialect, parent), i, fmt::join(equal, " AND "));
    add_texts(dialect, parent, fmt::format("p{}", i), parents);
  }
  std::vector<std::string> all = own;
  all.insert(all.end(), parents.begin(), parents.end());
  if (all.empty()) return {};
  const std::string key = table.key() == nullptr ? "''" : "t." + quoted_name(dialect, table.key()->name);
  rest += " WHERE " + fmt::format(fmt::runtime(dialect.contains), joined(dialect, all), scan.prefix);
  if (table.floor && !scan.all_rows) rest += fmt::format(" AND {} >= {}", key, *table.floor);
  Select select{{std::to_string(index), joined(dialect, own), joined(dialect, parents), key},
                std::move(rest)};
  for (const Column& column : table.columns) {
    if (scan.shows_columns)
      select.fields.push_back(
          fmt::format(fmt::runtime(dialect.shown), "t." + quoted_name(dialect, column.name)));
  }
  return print(dialect, std::move(select));
}

std::string newer_rows_query(Engine engine, const Table& table, std::int64_t key) {
  const Dialect& dialect = dialect_of(engine);
  return print(dialect, {{"count(*)"},
                         fmt::format("FROM {} WHERE {} >= {}", table_name(dialect, table),
                                     quoted_name(dialect, table.key()->name), key)});
}

}  // namespace ordeal::commands
