#include "controller/systems/commands/database_access.h"

#include "common/user_text.h"
#include "controller/systems/commands/command_shell.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>

#include <unistd.h>

#include <array>
#include <set>
#include <sstream>

namespace ordeal::commands {
namespace {

constexpr std::uint64_t kQueryBytesMax = std::uint64_t{512} << 20U;

/// Prints `postgres` or `mysql` if such a server runs, and otherwise `sqlite INODE BYTES PATH` for each file.
constexpr std::string_view kFindScript = R"sh(
for file in /proc/[0-9]*/comm; do
  read -r name < "$file" || continue
  case $name in postgres | postmaster) echo postgres; exit ;; mysqld | mariadbd) echo mysql; exit ;; esac
done 2> /dev/null
{
  ls -l /proc/[0-9]*/fd | while read -r line; do case $line in *'-> /'*) printf '%s\n' "${line#*-> }" ;; esac; done
  while read -r _ folder _; do
    case $folder in /proc | /proc/* | /sys | /sys/* | /dev | /dev/*) continue ;; esac
    find "$folder" -xdev -maxdepth 6 \( -name node_modules -o -name site-packages -o -path /usr/lib -o \
      -path /usr/share -o -path /usr/include -o -path /var/lib/rpm -o -path /etc/pki \) -prune -o \
      -type f \( -name '*.db' -o -name '*.db3' -o -name '*.sqlite' -o -name '*.sqlite3' \) -print
  done < /proc/mounts
} 2> /dev/null | while read -r file; do
  [ -f "$file" ] && [ "$(head -c 15 "$file")" = 'SQLite format 3' ] || continue
  set -- $(ls -iL "$file")
  printf 'sqlite %s %s %s\n' "$1" "$(wc -c < "$file")" "$file"
done 2> /dev/null
exit 0)sh";

/// `first NAME...` prints the first of these variables that is set, directly or as NAME_FILE.
constexpr std::string_view kFirstVariable = R"sh(
first() {
  for name; do
    eval "value=\${$name:-} file=\${${name}_FILE:-}"
    if [ -n "$value" ]; then printf %s "$value"; return; elif [ -n "$file" ] && cat "$file"; then return; fi
  done
  return 1
}
)sh";

// Both take the login and the database. They never leave the container, whatever host its variables name.
constexpr std::string_view kPostgresScript = R"sh(
unset PGHOST PGHOSTADDR PGSERVICE
case $1 in
  admin*) PGUSER=postgres PGPASSWORD=$(first POSTGRES_POSTGRES_PASSWORD POSTGRESQL_POSTGRES_PASSWORD \
    POSTGRESQL_ADMIN_PASSWORD POSTGRES_PASSWORD POSTGRESQL_PASSWORD PGPASSWORD) ;;
  *) PGUSER=$(first POSTGRES_USER POSTGRES_USERNAME POSTGRESQL_USERNAME POSTGRESQL_USER PGUSER || echo postgres)
    PGPASSWORD=$(first POSTGRES_PASSWORD POSTGRESQL_PASSWORD PGPASSWORD) ;;
esac
case $1 in *tcp) export PGHOST=127.0.0.1 ;; esac
PGDATABASE=${2:-$(first POSTGRES_DB POSTGRES_DATABASE POSTGRESQL_DATABASE || echo postgres)}
export PGUSER PGPASSWORD PGDATABASE PGCONNECT_TIMEOUT=10 PGCLIENTENCODING=UTF8
for psql in psql /usr/lib/postgresql/*/bin/psql; do command -v "$psql" > /dev/null && break; done
exec "$psql" -X -w -q -A -t -F "$(printf '\t')" -v ON_ERROR_STOP=1 -f -)sh";

constexpr std::string_view kMysqlScript = R"sh(
unset MYSQL_HOST
case $1 in
  admin*) user=root MYSQL_PWD=$(first MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD) ;;
  *) user=$(first MARIADB_USER MYSQL_USER) MYSQL_PWD=$(first MARIADB_PASSWORD MYSQL_PASSWORD) ;;
esac
case $1 in *tcp) host=127.0.0.1 ;; *) host=localhost ;; esac
export MYSQL_PWD
client=$(command -v mariadb || echo mysql)
exec "$client" --user="${user:-root}" --host="$host" --default-character-set=utf8mb4 --binary-mode --batch -N)sh";

/// Prints the sizes of the file, its log and its journal, and then the three. A write meanwhile makes it
/// fail.
constexpr std::string_view kCopyScript = R"sh(
set -- "$1" "$1-wal" "$1-journal"
sum=$(command -v cksum || echo md5sum)
before=$(cat "$@" 2> /dev/null | "$sum") && [ -r "$1" ] || exit 1
for file; do [ -f "$file" ] && wc -c < "$file" || echo 0; done
cat "$@" 2> /dev/null
[ "$(cat "$@" 2> /dev/null | "$sum")" = "$before" ] || { echo 'the file changed while it was copied' >&2; exit 1; })sh";

/// Compiling a query takes longer than these run.
constexpr std::string_view kPostgresSettings =
    "DO $$ BEGIN PERFORM set_config(name, 'off', false) FROM pg_settings WHERE name = 'jit'; END $$;\n";

}  // namespace

std::string_view engine_name(Engine engine) {
  constexpr std::array kNames = {"PostgreSQL", "MySQL or MariaDB", "SQLite"};
  return kNames.at(static_cast<std::size_t>(engine));
}

Result<std::string> DatabaseAccess::run(std::vector<std::string> command, const std::string& input,
                                        std::uint64_t bytes_max) const {
  CommandResult result{env::run_batch_program({std::move(command), scratch_, environment_}, input, bytes_max,
                                              [&] { return os::monotonic_now() >= deadline_; })};
  if (result.ok()) return std::move(result.batch.output);
  // The cause of psql's errors stands on the first of several lines.
  std::istringstream words(result.batch.errors);
  std::string text = result.batch.problem + (result.batch.errors.empty() ? "" : ":");
  for (std::string word; words >> word;) text += " " + word;
  return Error{result.batch.is_missing ? ErrorCode::kNotFound : ErrorCode::kUnavailable,
               terminal_text(text, 400)};
}

Result<std::string> DatabaseAccess::run_in(const Container& container, std::string_view script,
                                           const std::vector<std::string>& arguments,
                                           const std::string& input) const {
  std::vector<std::string> command = container.exec;
  command.insert(command.end(), {"sh", "-c", std::string(script), "sh"});
  command.insert(command.end(), arguments.begin(), arguments.end());
  return run(std::move(command), input, script == kCopyScript ? kDatabaseBytesMax * 2 : kQueryBytesMax);
}

Result<std::vector<Database>> DatabaseAccess::log_in(Database server) const {
  const bool is_postgres = server.engine == Engine::kPostgres;
  std::optional<Error> first_error;
  // MySQL's own user sees less than root. PostgreSQL's is the administrator in the usual image.
  for (const char* login : is_postgres ? std::array{"user", "user-tcp", "admin", "admin-tcp"}
                                       : std::array{"admin", "user", "admin-tcp", "user-tcp"}) {
    server.login = login;
    const Result<std::vector<Fields>> names =
        query(server, is_postgres ? postgres_databases_query() : "DO 1;");
    if (!names.ok()) {
      first_error = first_error.value_or(names.error());
      continue;
    }
    if (!is_postgres) return std::vector{server};
    std::vector<Database> all;
    for (const Fields& row : *names) all.emplace_back(server).name = row.front();
    return all;
  }
  return first_error.value_or(Error());
}

Result<std::vector<Database>> DatabaseAccess::find(const Container& container) const {
  if (!os::find_program(container.exec.front()))
    return invalid_argument(fmt::format("{} is not installed", container.exec.front()));
  const Result<std::string> output = run_in(container, kFindScript, {});
  if (!output.ok() && output.error().code == ErrorCode::kNotFound) return std::vector<Database>();
  if (!output.ok()) return output.error();
  if (*output == "postgres\n") return log_in({container, Engine::kPostgres, "", ""});
  if (*output == "mysql\n") return log_in({container, Engine::kMysql, "", ""});
  std::vector<Database> files;
  std::set<std::string> seen;
  std::istringstream lines(*output);
  Database file{container, Engine::kSqlite, "", ""};
  for (std::string word;
       lines >> word >> file.inode >> file.bytes && std::getline(lines >> std::ws, file.name);) {
    if (seen.insert(file.name).second) files.push_back(file);
  }
  return files;
}

Result<std::string> DatabaseAccess::query_copy(const Database& file, const std::string& sql) const {
  if (!os::find_program("sqlite3"))
    return Error{ErrorCode::kNotFound, "this machine lacks the program sqlite3. Install it"};
  constexpr int kCopiesMax = 5;
  Result<std::string> copy = run_in(file.container, kCopyScript, {file.name});
  for (int i = 1; i < kCopiesMax && !copy.ok(); ++i) copy = run_in(file.container, kCopyScript, {file.name});
  if (!copy.ok()) return Error{ErrorCode::kUnavailable, copy.error().message};
  std::string_view rest = *copy;
  std::array<std::uint64_t, 3> sizes{};
  for (std::uint64_t& size : sizes) {
    std::istringstream(std::string(rest.substr(0, rest.find('\n')))) >> size;
    rest.remove_prefix(rest.find('\n') + 1);
  }
  const std::filesystem::path folder = fmt::format("{}/sqlite-{}", scratch_, ::getpid());
  Status status = os::make_folder(folder);
  constexpr std::array kSuffixes = {"", "-wal", "-journal"};
  for (std::size_t i = 0; i < sizes.size() && status.ok(); ++i) {
    if (sizes.at(i) > 0)
      status = os::replace_file(folder / fmt::format("copy{}", kSuffixes.at(i)), rest.substr(0, sizes.at(i)),
                                os::Durable::kNo);
    rest.remove_prefix(std::min<std::size_t>(sizes.at(i), rest.size()));
  }
  Result<std::string> output =
      status.ok()
          ? run({"sqlite3", "-init", "/dev/null", "-batch", "-bail", "-separator", "\t", folder / "copy"},
                sql, kQueryBytesMax)
          : status.error();
  std::error_code ignored;  // Ignored: it goes with the run's work folder.
  std::filesystem::remove_all(folder, ignored);
  return output;
}

Result<std::vector<Fields>> DatabaseAccess::query(const Database& database, const std::string& sql) const {
  const bool is_postgres = database.engine == Engine::kPostgres;
  const Result<std::string> output =
      database.engine == Engine::kSqlite
          ? query_copy(database, sql)
          : run_in(database.container,
                   fmt::format("{}{}", kFirstVariable, is_postgres ? kPostgresScript : kMysqlScript),
                   {database.login, database.name}, is_postgres ? std::string(kPostgresSettings) + sql : sql);
  if (!output.ok()) return output.error();
  return parse_rows(*output);
}

}  // namespace ordeal::commands
