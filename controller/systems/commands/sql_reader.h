#pragma once
// What the readers of PostgreSQL, MySQL and SQLite share: all but how a query reaches the database.

#include "controller/systems/commands/reader.h"
#include "controller/systems/commands/sql.h"

#include <span>

namespace ordeal::commands {

class SqlReader : public Reader {
 public:
  SqlReader(const ContainerShell& shell, Traits traits, Engine engine)
      : Reader(shell, std::move(traits)), engine_(engine) {}

  [[nodiscard]] Result<std::vector<Table>> list_tables(const Database& database) override;
  [[nodiscard]] Result<std::vector<Row>> scan(const Database& database, std::vector<Table>& tables,
                                              const Scan& scan) override;

 protected:
  /// The output of the client program.
  [[nodiscard]] virtual Result<std::string> query(const Database& database, const std::string& sql) = 0;

 private:
  [[nodiscard]] Status find_floor(const Database& database, Table& table, const std::vector<Fields>& rows);
  /// A write may keep its state in a parent row without a mark. This adds the columns of such a row to the
  /// rows of one table, under names such as `run_id.finished_at`.
  [[nodiscard]] Status add_own_parents(const Database& database, const std::vector<Table>& tables,
                                       const Scan& scan, std::span<Row> rows);

  Engine engine_;
};

}  // namespace ordeal::commands
