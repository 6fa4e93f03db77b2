// Reads MySQL and MariaDB by their own client.

#include "controller/systems/commands/sql_reader.h"

namespace ordeal::commands {
namespace {

/// Takes the login and the endpoint. It never leaves the container, whatever host its variables name.
/// Bitnami's secondaries have root's password only under the names with MASTER.
constexpr std::string_view kMysqlScript = R"sh(
unset MYSQL_HOST
case $1 in
  admin) user=root MYSQL_PWD=$(first MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD \
    MARIADB_MASTER_ROOT_PASSWORD MYSQL_MASTER_ROOT_PASSWORD) ;;
  *) user=$(first MARIADB_USER MYSQL_USER) MYSQL_PWD=$(first MARIADB_PASSWORD MYSQL_PASSWORD) ;;
esac
case $2 in
  '') set -- --host=localhost ;;
  /*) set -- --host=localhost --socket="$2" ;;
  *) set -- --host=127.0.0.1 --port="$2" ;;
esac
export MYSQL_PWD
client=$(command -v mariadb || echo mysql)
exec "$client" --user="${user:-root}" "$@" --default-character-set=utf8mb4 --binary-mode --batch -N)sh";

/// The numbers of a server's errors begin at 1000, and those of the client at 2000.
bool is_from_mysql_server(const Error& error) {
  return error.message.contains("ERROR 1");
}

class MysqlReader final : public SqlReader {
 public:
  explicit MysqlReader(const ContainerShell& shell)
      : SqlReader(shell, {"MySQL or MariaDB", "3306", {"mysqld", "mariadbd"}}, Engine::kMysql) {}

  Result<std::vector<Database>> find(const Container& container, Sighting& sighting) override {
    std::vector<std::string> ports;
    for (const std::string& port : sighting.ports) {
      if (port == traits().port || (!sighting.ports.contains(traits().port) && answers(container, port)))
        ports.push_back(port);
    }
    if (ports.empty() && !is_named_in(sighting)) return std::vector<Database>();
    std::vector<std::string> endpoints = {""};
    std::ranges::copy_if(sighting.sockets, std::back_inserter(endpoints), [](const std::string& path) {
      return path.ends_with("/mysql.sock") || path.ends_with("/mysqld.sock");
    });
    endpoints.insert(endpoints.end(), ports.begin(), ports.end());
    for (const std::string& port : ports) sighting.ports.erase(port);
    std::optional<Error> error;
    // The application's user sees less than root.
    for (const char* login : {"admin", "user"}) {
      for (const std::string& endpoint : endpoints) {
        const Database server{container, this, "", endpoint, login};
        const Result<std::string> output = query(server, "DO 1;");
        if (output.ok()) return std::vector{server};
        // A refused login tells more than a socket that is not in its usual place.
        if (!error || (!is_from_mysql_server(*error) && is_from_mysql_server(output.error())))
          error = output.error();
      }
    }
    return error.value_or(Error());
  }

 private:
  [[nodiscard]] bool answers(const Container& container, const std::string& port) const {
    const Result<std::string> said = shell_.probe(container, kMysqlScript, {"admin", port});
    return said.ok() || is_from_mysql_server(said.error());
  }

  Result<std::string> query(const Database& database, const std::string& sql) override {
    return shell_.run(database.container, kMysqlScript, {database.login, database.endpoint}, sql);
  }
};

}  // namespace

std::unique_ptr<Reader> make_mysql_reader(const ContainerShell& shell) {
  return std::make_unique<MysqlReader>(shell);
}

}  // namespace ordeal::commands
