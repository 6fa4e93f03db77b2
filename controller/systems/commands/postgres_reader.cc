// Reads PostgreSQL by `psql`.

#include "controller/systems/commands/sql_reader.h"

namespace ordeal::commands {
namespace {

/// Takes the login, the database and the endpoint. It never leaves the container, whatever host its variables
/// name.
constexpr std::string_view kPostgresScript = R"sh(
unset PGHOST PGHOSTADDR PGSERVICE
case $1 in
  admin*) PGUSER=postgres PGPASSWORD=$(first POSTGRES_POSTGRES_PASSWORD POSTGRESQL_POSTGRES_PASSWORD \
    POSTGRESQL_ADMIN_PASSWORD POSTGRES_PASSWORD POSTGRESQL_PASSWORD PGPASSWORD) ;;
  *) PGUSER=$(first POSTGRES_USER POSTGRES_USERNAME POSTGRESQL_USERNAME POSTGRESQL_USER PGUSER || echo postgres)
    PGPASSWORD=$(first POSTGRES_PASSWORD POSTGRESQL_PASSWORD PGPASSWORD) ;;
esac
case $3 in /*) export PGHOST="${3%/*}" PGPORT="${3##*.}" ;; ?*) export PGHOST=127.0.0.1 PGPORT="$3" ;; esac
case $1 in *tcp) export PGHOST=127.0.0.1 ;; esac
PGDATABASE=${2:-$(first POSTGRES_DB POSTGRES_DATABASE POSTGRESQL_DATABASE || echo postgres)}
export PGUSER PGPASSWORD PGDATABASE PGCONNECT_TIMEOUT=10 PGCLIENTENCODING=UTF8
for psql in psql /usr/lib/postgresql/*/bin/psql; do command -v "$psql" > /dev/null && break; done
exec "$psql" -X -w -q -A -t -F "$(printf '\t')" -v ON_ERROR_STOP=1 -f -)sh";

/// Compiling a query takes longer than these run.
constexpr std::string_view kPostgresSettings =
    "DO $$ BEGIN PERFORM set_config(name, 'off', false) FROM pg_settings WHERE name = 'jit'; END $$;\n";

class PostgresReader final : public SqlReader {
 public:
  explicit PostgresReader(const ContainerShell& shell)
      : SqlReader(shell, {"PostgreSQL", "5432", {"postgres", "postmaster"}}, Engine::kPostgres) {}

  Result<std::vector<Database>> find(const Container& container, Sighting& sighting) override {
    std::map<std::string, std::string> endpoints;  // by port
    for (const std::string& path : sighting.sockets) {
      if (path.find("/.s.PGSQL.") != std::string::npos)
        endpoints.emplace(path.substr(path.rfind('.') + 1), path);
    }
    for (const std::string& port : sighting.ports) {
      if (port == traits().port || (endpoints.empty() && answers(container, port)))
        endpoints.emplace(port, port);
    }
    if (endpoints.empty() && is_named_in(sighting)) endpoints[""] = "";
    std::vector<Database> all;
    Error refusal;
    for (const auto& [port, endpoint] : endpoints) {
      sighting.ports.erase(port);
      // A pooler beside the server would show the same rows again.
      if (!all.empty()) continue;
      Result<std::vector<Database>> databases = log_in({container, this, "", endpoint});
      if (!databases.ok() && refusal.message.empty()) refusal = databases.error();
      if (databases.ok()) all = *std::move(databases);
    }
    if (all.empty() && !refusal.message.empty()) return refusal;
    return all;
  }

 private:
  /// A server names the severity of its refusal.
  [[nodiscard]] bool answers(const Container& container, const std::string& port) const {
    const Result<std::string> said = shell_.probe(container, kPostgresScript, {"user", "", port});
    return said.ok() || said.error().message.find("FATAL") != std::string::npos;
  }

  /// Prefers a superuser, from whom nothing is hidden. In Bitnami's image, the application's user is none.
  Result<std::vector<Database>> log_in(Database server) {
    std::vector<Database> all;
    std::optional<Error> first_error;
    for (const std::string login : {"user", "user-tcp", "admin", "admin-tcp"}) {
      server.login = login;
      if (!all.empty() && login == "user-tcp") continue;
      const Result<std::string> output = query(server, postgres_databases_query());
      if (!output.ok()) first_error = first_error.value_or(output.error());
      if (!output.ok()) continue;
      const std::vector<Fields> rows = parse_rows(*output);
      const bool is_superuser = rows.empty() || rows.front().back() == "true";
      if (!all.empty() && !is_superuser) continue;
      all.clear();
      for (const Fields& row : rows) all.emplace_back(server).name = row.front();
      if (is_superuser) return all;
    }
    if (all.empty()) return first_error.value_or(Error());
    return all;
  }

  Result<std::string> query(const Database& database, const std::string& sql) override {
    return shell_.run(database.container, kPostgresScript, {database.login, database.name, database.endpoint},
                      std::string(kPostgresSettings).append(sql));
  }
};

}  // namespace

std::unique_ptr<Reader> make_postgres_reader(const ContainerShell& shell) {
  return std::make_unique<PostgresReader>(shell);
}

}  // namespace ordeal::commands
