#pragma once
// Finds the databases in a container of the private copy, and runs queries on them. A server is asked by the
// container's own client program, with the login that its variables hold, so no password leaves it. A file of
// SQLite is copied out, because a reader would lock it against the application.

#include "controller/systems/commands/command_settings.h"
#include "controller/systems/commands/sql.h"

namespace ordeal::commands {

struct Database {
  Container container;
  Engine engine = Engine::kPostgres;
  std::string name;   ///< of a database of PostgreSQL, or the path of a file. Empty: all of the server
  std::string login;  ///< which of the usual ones works
  // Of a file.
  std::string inode = {};
  std::uint64_t bytes = 0;

  friend bool operator==(const Database&, const Database&) = default;
};

/// Above this, a database is refused, because each count reads it.
inline constexpr std::uint64_t kDatabaseBytesMax = std::uint64_t{1} << 30U;

class DatabaseAccess {
 public:
  /// `environment`: the controller's variables, as NAME=VALUE.
  DatabaseAccess(std::vector<std::string> environment, std::string scratch)
      : environment_(std::move(environment)), scratch_(std::move(scratch)) {}

  /// For all that follows.
  void set_deadline(MonotonicTime deadline) { deadline_ = deadline; }

  /// None if the container has no shell.
  [[nodiscard]] Result<std::vector<Database>> find(const Container& container) const;
  /// kNotFound: this machine lacks the program sqlite3.
  [[nodiscard]] Result<std::vector<Fields>> query(const Database& database, const std::string& sql) const;

 private:
  [[nodiscard]] Result<std::string> run(std::vector<std::string> command, const std::string& input,
                                        std::uint64_t bytes_max) const;
  [[nodiscard]] Result<std::string> run_in(const Container& container, std::string_view script,
                                           const std::vector<std::string>& arguments,
                                           const std::string& input = "") const;
  [[nodiscard]] Result<std::vector<Database>> log_in(Database server) const;
  [[nodiscard]] Result<std::string> query_copy(const Database& file, const std::string& sql) const;

  std::vector<std::string> environment_;
  std::string scratch_;
  MonotonicTime deadline_;
};

[[nodiscard]] std::string_view engine_name(Engine engine);

}  // namespace ordeal::commands
