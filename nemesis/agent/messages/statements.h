#pragma once
// Names the calls that an application makes to PostgreSQL, MySQL, MongoDB or Redis. A name has no values, so
// a request makes calls of the same names each time, and no password is kept. Pure, and safe for any bytes.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::agent {

struct Statement {
  std::string text;        ///< such as "UPDATE stock SET count = ? WHERE id = ?"
  bool may_write = false;  ///< or commit. True if that cannot be seen
};

enum class SqlDialect : std::uint8_t { kPostgres, kMysql };

/// None: it is empty or only a comment, as the pings of some drivers are.
[[nodiscard]] std::optional<Statement> sql_statement(std::string_view sql, SqlDialect dialect);
/// Stands for a statement that was prepared before the agent began to watch.
[[nodiscard]] Statement earlier_statement();
/// None: the command only logs in, or looks after the connection. `collection` and `key` may be empty.
[[nodiscard]] std::optional<Statement> mongo_statement(std::string_view command, std::string_view collection);
[[nodiscard]] std::optional<Statement> redis_statement(std::string_view command, std::string_view key);

}  // namespace ordeal::agent
