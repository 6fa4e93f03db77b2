#pragma once
// Names the calls that an application makes to PostgreSQL, MySQL, MongoDB or Redis, from the first packet of
// each. A name has no values, so a request makes calls of the same names each time, and no password is kept.
// Pure, and safe for any bytes.

#include <optional>
#include <string>
#include <string_view>

namespace ordeal::agent {

struct Statement {
  std::string text;        ///< such as "UPDATE stock SET count = ? WHERE id = ?"
  bool may_write = false;  ///< or commit. True if that cannot be seen
};

/// None: the bytes are a login, only prepare a statement, or belong to another protocol. `prepared` keeps the
/// SQL of the connection's previous call, if that prepared it.
[[nodiscard]] std::optional<Statement> read_statement(std::string_view bytes, std::string& prepared);

/// The length of the messages with which the bytes begin, and to which the server sends no reply.
[[nodiscard]] std::size_t unanswered_size(std::string_view bytes);

}  // namespace ordeal::agent
