#pragma once
// Finds the databases in the containers of the private copy, and lists their tables. A database is required
// if the container plainly runs its server. The run stops if a required one cannot be read, and only names
// any other.

#include "controller/systems/commands/reader.h"

namespace ordeal::commands {

/// A database in one replica, with its tables.
struct Source {
  Database database;
  std::vector<Table> tables;
  bool is_required = false;  ///< The run cannot go on if it is not readable.
  bool is_scanned = false;   ///< All of its tables have been scanned since the survey.

  [[nodiscard]] const Reader::Traits& traits() const { return database.reader->traits(); }
};

/// Maps the name of a component, a database or a table to the reason why it is not read.
using Unread = std::map<std::string, std::string>;

struct Survey {
  std::vector<Source> sources;
  Unread unread;
  /// The ports of a container without a database at which no reader found its server. A web server may keep
  /// each reader's client waiting for seconds, so the next survey leaves them alone.
  std::vector<std::pair<Container, std::set<std::string>>> foreign_ports = {};
};

/// The tables of the result have no places yet. It points to the readers, so they must outlive it.
/// kInvalidArgument: trying again will not help.
[[nodiscard]] Result<Survey> survey_containers(const ContainerShell& shell,
                                               const std::vector<std::unique_ptr<Reader>>& readers,
                                               const Settings& settings, const Survey& earlier);
/// Moves each database whose tables are too large together to the unread ones, or fails if it is required.
/// Requires: the tables have their places, because an ignored table does not count.
[[nodiscard]] Status check_sizes(Survey& survey);

/// Whether the container is part of the application's data, and so is surveyed.
[[nodiscard]] bool may_hold_data(const Settings& settings, const Container& container);
/// Returns the error for a required component or database, with advice.
[[nodiscard]] Error unreadable(const std::string& name, const Error& error);

}  // namespace ordeal::commands
