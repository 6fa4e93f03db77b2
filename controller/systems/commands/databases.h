#pragma once
// Counts marks in all stores of the private copy, and names those that it cannot read. A table is one place,
// also if its component has several replicas: their rows add up, which gives each write the same sum with
// standbys and with shards. `survey.h` finds the stores, and `place_names.h` names their tables.

#include "controller/systems/commands/found_marks.h"
#include "controller/systems/commands/place_names.h"
#include "controller/systems/commands/row_changes.h"
#include "controller/systems/commands/survey.h"

namespace ordeal::commands {

class Databases {
 public:
  explicit Databases(ContainerShell shell) : shell_(std::move(shell)) {}

  /// Finds the databases and their tables. kInvalidArgument: trying again will not help.
  [[nodiscard]] Status survey(const Settings& settings, MonotonicTime deadline);
  /// Returns a sentence for each database that is read. Requires: a survey has succeeded.
  [[nodiscard]] std::vector<std::string> describe() const;
  /// kInvalidArgument: `footprint` or `values` names a place or a column that cannot exist.
  [[nodiscard]] Status check_statements(const Settings& settings) const;

  /// Adds the rows with marks to `found`. It surveys first if it has to.
  [[nodiscard]] Status count(const Settings& settings, const CountRequest& request, MonotonicTime deadline,
                             FoundMarks& found);
  /// Returns all rows of the tables that are small enough. It surveys first if it has to.
  [[nodiscard]] Result<Dump> dump(const Settings& settings, MonotonicTime deadline);

 private:
  [[nodiscard]] Result<std::vector<Row>> scan(Source& source, const Settings& settings,
                                              const CountRequest& request);
  /// Lists the collections of a store again, because each appears only with its first document.
  [[nodiscard]] Status list_again(Source& source, const Settings& settings);
  void add_rows(const Source& source, const std::vector<Row>& rows, const CountRequest& request,
                FoundMarks& found) const;
  void list_unread(const Settings& settings, const Unread& failed, FoundMarks& found) const;
  [[nodiscard]] Status dump_source(Source& source, const Settings& settings, Dump& dump);

  ContainerShell shell_;
  std::vector<std::unique_ptr<Reader>> readers_ = make_readers(shell_);
  PlaceNames names_{shell_.scratch()};
  Survey survey_;
  /// The survey holds for these containers. A replaced container or a failed read makes a new one necessary.
  std::optional<std::vector<Container>> surveyed_;
  /// Dumps leave out these places. The set only grows, so that two dumps can be compared.
  std::set<std::string> too_large_;
};

}  // namespace ordeal::commands
