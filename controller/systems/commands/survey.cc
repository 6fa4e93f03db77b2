#include "controller/systems/commands/survey.h"

#include "common/user_text.h"
#include "controller/systems/commands/place_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::commands {
namespace {

Error too_large(const std::string& name, std::uint64_t bytes, const std::string& largest) {
  return invalid_argument(fmt::format(
      "{} has {} MiB, but Ordeal reads at most {} MiB of a database. Start with less data, or list "
      "{} under `ignore`",
      terminal_text(name), bytes >> 20U, kDatabaseBytesMax >> 20U, terminal_text(largest)));
}

/// SQLite and volumes have no server, and so no port.
bool reads_files(const Reader& reader) {
  return reader.traits().port.empty();
}

/// Two components, such as a web server and its worker, may mount the same volume.
bool is_shared_file(const Database& one, const Database& other) {
  return !one.inode.empty() && one.inode == other.inode &&
         one.container.component != other.container.component &&
         std::filesystem::path(one.name).filename() == std::filesystem::path(other.name).filename();
}

/// Whether the server should have tables, but has none.
bool lacks_tables(const Source& source) {
  return source.tables.empty() && source.traits().has_schema;
}

class Surveyor {
 public:
  Surveyor(const ContainerShell& shell, const std::vector<std::unique_ptr<Reader>>& readers,
           const Settings& settings, const Survey& earlier)
      : shell_(shell), readers_(readers), settings_(settings), earlier_(earlier) {}

  Result<Survey> survey() && {
    for (const Container& container : settings_.containers) {
      if (!may_hold_data(settings_, container)) continue;
      if (Status status = survey_container(container); !status.ok()) return status.error();
    }
    if (Status whole = check_replicas(); !whole.ok()) return whole.error();
    return std::move(survey_);
  }

 private:
  /// Lets each reader in turn look for its kind of store.
  Status survey_container(const Container& container) {
    Result<Sighting> sighting = shell_.look_at(container);
    const bool has_shell = sighting.ok();
    if (!has_shell && sighting.error().code != ErrorCode::kNotFound)
      return unreadable(container.component, sighting.error());
    if (!has_shell) sighting = Sighting();
    spare_application(*sighting);
    const bool may_serve =
        std::ranges::any_of(readers_, [&](const auto& reader) { return reader->is_named_in(*sighting); });
    const std::set<std::string> ports = sighting->ports;
    if (!may_serve) spare_foreign_ports(container, *sighting);
    bool has_server = false;
    bool has_database = false;
    for (const std::unique_ptr<Reader>& reader : readers_) {
      // The servers of SQL come before SQLite. Beside one of them, no file is searched for.
      if (reads_files(*reader) ? has_server : !has_shell) continue;
      const Result<bool> found = try_reader(*reader, container, *sighting);
      if (!found.ok()) return found.error();
      if (*found && !reads_files(*reader)) has_server = true;
      if (*found && !reader->traits().reads_volumes) has_database = true;
    }
    // A server is asked by its own client, which only a shell can find.
    if (!has_shell && !has_database) survey_.unread[container.component] = "its image has no shell";
    if (!may_serve && !has_server && !survey_.unread.contains(container.component))
      survey_.foreign_ports.emplace_back(container, ports);
    return {};
  }

  void spare_foreign_ports(const Container& container, Sighting& sighting) const {
    for (const auto& [tried, ports] : earlier_.foreign_ports) {
      if (tried == container)
        std::erase_if(sighting.ports, [&](const std::string& port) { return ports.contains(port); });
    }
  }

  /// A reader tries every port that it is offered, and the application itself must get no stray requests.
  void spare_application(Sighting& sighting) const {
    const auto port = settings_.options.find("port");
    if (port != settings_.options.end() && usual_reader_at(port->second) == nullptr)
      sighting.ports.erase(port->second);
  }

  /// Returns the reader whose servers have this port by default, or null.
  [[nodiscard]] const Reader* usual_reader_at(const std::string& port) const {
    const auto usual =
        std::ranges::find_if(readers_, [&](const auto& reader) { return reader->traits().port == port; });
    return usual == readers_.end() ? nullptr : usual->get();
  }

  /// Adds the databases that the reader finds, and returns whether there were any.
  Result<bool> try_reader(Reader& reader, const Container& container, Sighting& sighting) {
    const bool is_required =
        (reads_files(reader) && !reader.traits().reads_volumes) || reader.is_named_in(sighting);
    const Result<std::vector<Database>> databases = find_databases(reader, container, sighting);
    if (!databases.ok()) {
      if (is_required) return unreadable(container.component, databases.error());
      survey_.unread[container.component] = databases.error().message;
      return false;
    }
    for (const Database& database : *databases) {
      if (Status added = add_source(database, is_required); !added.ok()) return added.error();
    }
    return !databases->empty();
  }

  /// Offers the reader every port that is not the usual one of another reader. The ports at which its servers
  /// answer leave the sighting, so that no later reader tries them.
  Result<std::vector<Database>> find_databases(Reader& reader, const Container& container,
                                               Sighting& sighting) const {
    Sighting offered = sighting;
    std::erase_if(offered.ports, [&](const std::string& port) {
      const Reader* usual = usual_reader_at(port);
      return usual != nullptr && usual != &reader;
    });
    Sighting unclaimed = offered;
    Result<std::vector<Database>> databases = reader.find(container, unclaimed);
    for (const std::string& port : offered.ports) {
      if (!unclaimed.ports.contains(port)) sighting.ports.erase(port);
    }
    return databases;
  }

  Status add_source(const Database& database, bool is_required) {
    const std::string name = full_name(database);
    if (is_ignored(settings_, name)) return {};
    const auto has_same_file = [&](const Source& other) { return is_shared_file(database, other.database); };
    if (std::ranges::any_of(survey_.sources, has_same_file)) {
      // It gets no tables, or its rows would count twice. It stays to show that its component has a store.
      survey_.sources.push_back({database, {}});
      return {};
    }
    if (database.bytes > kDatabaseBytesMax) return too_large(name, database.bytes, name);
    Result<std::vector<Table>> tables = database.reader->list_tables(database);
    if (tables.ok()) {
      survey_.sources.push_back({database, *std::move(tables), is_required});
      return {};
    }
    // Many images hold some file of SQLite that has nothing to do with the writes.
    if (is_required && (database.inode.empty() || tables.error().code != ErrorCode::kNotFound))
      return unreadable(name, tables.error());
    survey_.unread[name] = tables.error().message;
    return {};
  }

  /// Whether another replica of the database's component lacks that server, or its tables.
  [[nodiscard]] bool is_missing_in_a_replica(const Database& database) const {
    return std::ranges::any_of(settings_.containers, [&](const Container& replica) {
      const auto is_its_server = [&](const Source& source) {
        return source.database.container == replica && source.database.reader == database.reader &&
               !lacks_tables(source);
      };
      return replica.component == database.container.component &&
             std::ranges::none_of(survey_.sources, is_its_server);
    });
  }

  /// A server is read in all replicas or in none, because the rows of a replica that is left out would be
  /// missing from the sum.
  Status check_replicas() {
    // The loop removes sources, so it goes over a copy.
    for (const Source& source : std::vector(survey_.sources)) {
      const Database& database = source.database;
      if (!database.inode.empty() || lacks_tables(source) || !is_missing_in_a_replica(database)) continue;
      const Error error{ErrorCode::kUnavailable, "a replica has no server or no tables"};
      if (source.is_required) return unreadable(database.container.component, error);
      survey_.unread.emplace(database.container.component, error.message);
      std::erase_if(survey_.sources, [&](const Source& each) { return each.database == database; });
    }
    return {};
  }

  const ContainerShell& shell_;
  const std::vector<std::unique_ptr<Reader>>& readers_;
  const Settings& settings_;
  const Survey& earlier_;
  Survey survey_;
};

/// Only the tables that a count reads add to the size. The error suggests to ignore the largest.
Status check_size(const Source& source) {
  std::uint64_t bytes = 0;
  const Table* largest = nullptr;
  for (const Table& table : source.tables) {
    if (table.place.empty() || (!table.hidden.empty() && table.columns.empty())) continue;
    bytes += table.bytes;
    if (largest == nullptr || table.bytes > largest->bytes) largest = &table;
  }
  if (largest == nullptr || bytes <= kDatabaseBytesMax) return {};
  return too_large(full_name(source.database), bytes, largest->place);
}

}  // namespace

Result<Survey> survey_containers(const ContainerShell& shell,
                                 const std::vector<std::unique_ptr<Reader>>& readers,
                                 const Settings& settings, const Survey& earlier) {
  return Surveyor(shell, readers, settings, earlier).survey();
}

Status check_sizes(Survey& survey) {
  for (auto source = survey.sources.begin(); source != survey.sources.end();) {
    Status fits = check_size(*source);
    if (fits.ok()) {
      ++source;
      continue;
    }
    if (source->is_required) return fits;
    survey.unread[full_name(source->database)] = fits.error().message;
    source = survey.sources.erase(source);
  }
  return {};
}

bool may_hold_data(const Settings& settings, const Container& container) {
  return !is_ignored(settings, container.component) &&
         std::ranges::count(settings.stand_ins, container.component) == 0;
}

Error unreadable(const std::string& name, const Error& error) {
  return {error.code == ErrorCode::kInvalidArgument ? error.code : ErrorCode::kUnavailable,
          fmt::format("cannot read the data of {0}: {1}. To do without it, list {0} under `ignore`",
                      terminal_text(name), error.message)};
}

}  // namespace ordeal::commands
