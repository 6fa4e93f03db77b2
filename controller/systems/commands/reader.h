#pragma once
// A reader finds one kind of store in a container, and has its server pick out the rows with marks. To add
// one, write its file and list it in make_readers. Collections and patterns of keys are tables too, and
// documents and entries are rows.

#include "controller/systems/commands/container_shell.h"
#include "controller/systems/commands/tables.h"

namespace ordeal::commands {

class Reader;

struct Database {
  Container container;
  Reader* reader = nullptr;
  std::string name = {};      ///< of a database of PostgreSQL, or a path. Empty: all of the server
  std::string endpoint = {};  ///< a port, or the path of a socket. Empty: the client's default
  std::string login = {};     ///< which of the usual ones works
  // Of a file or a volume.
  std::string inode = {};
  std::uint64_t bytes = 0;

  friend bool operator==(const Database&, const Database&) = default;
};

/// Above this, a database is not read, because each count reads it.
inline constexpr std::uint64_t kDatabaseBytesMax = std::uint64_t{1} << 30U;

class Reader {
 public:
  struct Traits {
    std::string name;       ///< for messages
    std::string port = {};  ///< the usual one. No other reader tries it
    /// A server in a process of such a name must be read, or the run stops. Any other is listed as not read.
    std::set<std::string> processes = {};
    bool has_schema = true;  ///< false: a table exists only while it has rows
    std::string kind = {};   ///< of its places, as in command_terms.h
    /// Its stores are folders. Most hold no writes, and any may hold a database that no reader knows.
    bool reads_volumes = false;
  };

  /// The shell must outlive this.
  Reader(const ContainerShell& shell, Traits traits) : shell_(shell), traits_(std::move(traits)) {}
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;
  virtual ~Reader() = default;

  [[nodiscard]] const Traits& traits() const { return traits_; }
  [[nodiscard]] bool is_named_in(const Sighting& sighting) const {
    return std::ranges::find_first_of(sighting.processes, traits_.processes) != sighting.processes.end();
  }

  /// Takes the ports at which its servers answer out of the sighting. An error: one cannot be read.
  [[nodiscard]] virtual Result<std::vector<Database>> find(const Container& container,
                                                           Sighting& sighting) = 0;
  [[nodiscard]] virtual Result<std::vector<Table>> list_tables(const Database& database) = 0;
  /// The rows with marks in the tables that are due, or all of them for a dump. It may add tables, and notes
  /// in each what speeds up the next scan.
  [[nodiscard]] virtual Result<std::vector<Row>> scan(const Database& database, std::vector<Table>& tables,
                                                      const Scan& scan) = 0;

 protected:
  const ContainerShell& shell_;

 private:
  Traits traits_;
};

[[nodiscard]] std::unique_ptr<Reader> make_postgres_reader(const ContainerShell& shell);
[[nodiscard]] std::unique_ptr<Reader> make_mysql_reader(const ContainerShell& shell);
[[nodiscard]] std::unique_ptr<Reader> make_sqlite_reader(const ContainerShell& shell);
[[nodiscard]] std::unique_ptr<Reader> make_redis_reader(const ContainerShell& shell);
[[nodiscard]] std::unique_ptr<Reader> make_mongo_reader(const ContainerShell& shell);
[[nodiscard]] std::unique_ptr<Reader> make_volume_reader(const ContainerShell& shell);

/// In the order in which they look at a container.
[[nodiscard]] inline std::vector<std::unique_ptr<Reader>> make_readers(const ContainerShell& shell) {
  std::vector<std::unique_ptr<Reader>> readers;
  for (const auto make : {make_postgres_reader, make_mysql_reader, make_sqlite_reader, make_redis_reader,
                          make_mongo_reader, make_volume_reader})
    readers.push_back(make(shell));
  return readers;
}

}  // namespace ordeal::commands
