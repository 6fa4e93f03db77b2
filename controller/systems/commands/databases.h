#pragma once
// Counts marks in all stores of the private copy, and names those that it cannot read. A table is one place,
// also if its component has several replicas: their rows add up, which gives each write the same sum with
// standbys and with shards.

#include "controller/systems/commands/found_marks.h"
#include "controller/systems/commands/reader.h"
#include "controller/systems/commands/row_changes.h"

namespace ordeal::commands {

class Databases {
 public:
  explicit Databases(ContainerShell shell) : shell_(std::move(shell)) {}

  /// Finds the databases and their tables. kInvalidArgument: trying again will not help.
  [[nodiscard]] Status survey(const Settings& settings, MonotonicTime deadline);
  /// A sentence for each database that is read. Requires: a survey has succeeded.
  [[nodiscard]] std::vector<std::string> describe() const;
  /// kInvalidArgument: `footprint` or `values` names a place or a column that cannot exist.
  [[nodiscard]] Status check_statements(const Settings& settings) const;

  /// Surveys first if it has to.
  [[nodiscard]] Status count(const Settings& settings, const CountRequest& request, MonotonicTime deadline,
                             FoundMarks& found);
  /// All rows of the tables that are small enough. Surveys first if it has to.
  [[nodiscard]] Result<Dump> dump(const Settings& settings, MonotonicTime deadline);

 private:
  struct Source {
    Database database;
    std::vector<Table> tables;
    bool is_required = false;  ///< the run cannot go on if it is not readable
    bool is_scanned = false;   ///< all of its tables, since the survey
  };
  using Unread = std::map<std::string, std::string>;  ///< why, by name

  [[nodiscard]] Status survey_container(const Container& container, const Settings& settings);
  [[nodiscard]] Status add_source(const Database& database, bool is_required, const Settings& settings);
  [[nodiscard]] Status check_replicas(const Settings& settings);
  void name_places(const Settings& settings);
  [[nodiscard]] Status check_sizes();
  [[nodiscard]] Result<std::vector<Row>> scan(Source& source, const Settings& settings,
                                              const CountRequest& request);
  /// Collections come with their first document.
  [[nodiscard]] Status list_again(Source& source, const Settings& settings);
  [[nodiscard]] Status dump_source(Source& source, const Settings& settings, Dump& dump);
  /// Whether this place is in the source, or would be if it had rows.
  [[nodiscard]] bool has_place(const Source& source, const std::string& place) const;
  void list_unread(const Settings& settings, const Unread& failed, FoundMarks& found) const;
  void load_names();
  [[nodiscard]] Status keep_names(const FoundMarks& found);

  ContainerShell shell_;
  std::vector<std::unique_ptr<Reader>> readers_ = make_readers(shell_);
  std::optional<std::vector<Container>> surveyed_;
  std::vector<Source> sources_;
  Unread unread_;
  std::set<std::string> too_large_;  ///< the places that dumps leave out
  /// The place of each table that has had marks, by its full name. A file shares this with the run's other
  /// programs, so that no table that comes later changes it.
  std::map<std::string, std::string> kept_names_;
};

}  // namespace ordeal::commands
