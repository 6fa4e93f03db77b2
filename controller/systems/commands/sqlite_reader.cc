// Reads a file of SQLite from a copy, because a reader would lock it against the application.

#include "controller/systems/commands/sql_reader.h"
#include "os/files.h"

#include <fmt/format.h>

#include <unistd.h>

#include <fstream>
#include <sstream>

namespace ordeal::commands {
namespace {

/// Writes the files of node/supervisor/snapshot.h.
Status unpack_snapshot(std::string_view rest, const std::filesystem::path& copy) {
  std::map<std::string, std::ofstream> files;
  std::error_code error;
  while (!rest.empty() && !error) {
    const std::size_t end = rest.find('\n');
    std::istringstream head{std::string(rest.substr(0, end))};
    std::string part;
    std::uint64_t offset = 0;
    std::uint64_t size = 0;
    if (!(head >> part >> offset >> size) || end == std::string_view::npos || size > rest.size() - end - 1 ||
        offset > kDatabaseBytesMax * 2 || (part != "db" && part != "db-wal" && part != "db-journal"))
      return Error{ErrorCode::kUnavailable, "its copy is damaged"};
    const std::string path = copy.parent_path() / part;
    std::ofstream& file = files.try_emplace(part, path, std::ios::binary).first->second;
    file.seekp(static_cast<std::streamoff>(offset)) << rest.substr(end + 1, size) << std::flush;
    if (!file) return Error{ErrorCode::kUnavailable, "cannot write its copy " + path};
    if (size == 0) std::filesystem::resize_file(path, offset, error);
    rest.remove_prefix(end + 1 + size);
  }
  return error ? Status(os::path_error("write", copy, error.value())) : Status();
}

class SqliteReader final : public SqlReader {
 public:
  explicit SqliteReader(const ContainerShell& shell) : SqlReader(shell, {"SQLite"}, Engine::kSqlite) {}

  Result<std::vector<Database>> find(const Container& container, Sighting& /*sighting*/) override {
    const Result<std::string> output = shell_.ask_supervisor(container, {"--list", "sqlite"});
    if (!output.ok()) return output.error();
    std::vector<Database> files;
    for (const Fields& file : parse_rows(*output)) {
      if (file.size() != 3) continue;
      files.push_back({.container = container,
                       .reader = this,
                       .name = file[2],
                       .inode = file[0],
                       .bytes = static_cast<std::uint64_t>(integer_in(file[1]).value_or(0))});
    }
    return files;
  }

  Result<std::vector<Table>> list_tables(const Database& file) override {
    return with_copy<Table>(file, [&] { return SqlReader::list_tables(file); });
  }

  Result<std::vector<Row>> scan(const Database& file, std::vector<Table>& tables, const Scan& scan) override {
    if (scan.due.empty()) return std::vector<Row>();
    return with_copy<Row>(file, [&] { return SqlReader::scan(file, tables, scan); });
  }

 private:
  [[nodiscard]] std::filesystem::path copy() const {
    return fmt::format("{}/sqlite-{}/db", shell_.scratch(), ::getpid());
  }

  template <class Item>
  Result<std::vector<Item>> with_copy(const Database& file,
                                      const std::function<Result<std::vector<Item>>()>& read) {
    if (!os::find_program("sqlite3"))
      return Error{ErrorCode::kNotFound, "this machine lacks the program sqlite3. Install it"};
    const Result<std::string> snapshot = shell_.ask_supervisor(file.container, {"--snapshot", file.name});
    if (!snapshot.ok()) return Error{ErrorCode::kUnavailable, snapshot.error().message};
    Status copied = os::make_folder(copy().parent_path());
    if (copied.ok()) copied = unpack_snapshot(*snapshot, copy());
    Result<std::vector<Item>> items = copied.ok() ? read() : copied.error();
    std::error_code ignored;  // Ignored: it goes with the run's work folder.
    std::filesystem::remove_all(copy().parent_path(), ignored);
    return items;
  }

  Result<std::string> query(const Database& /*file*/, const std::string& sql) override {
    return shell_.run_here({"sqlite3", "-init", "/dev/null", "-batch", "-bail", "-separator", "\t", copy()},
                           sql);
  }
};

}  // namespace

std::unique_ptr<Reader> make_sqlite_reader(const ContainerShell& shell) {
  return std::make_unique<SqliteReader>(shell);
}

}  // namespace ordeal::commands
