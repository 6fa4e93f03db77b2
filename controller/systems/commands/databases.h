#pragma once
// Counts marks in the tables of all databases of the private copy. A table is one place, also if its
// component has several replicas: their rows add up, which gives each write the same sum with standbys and
// with shards.

#include "controller/systems/commands/database_access.h"

#include <set>

namespace ordeal::commands {

/// What one count has found.
struct Found {
  std::map<std::string, std::map<std::int64_t, std::int64_t>> marks;  ///< by place, and by the mark's number
  /// By the mark's number, and by place. Only for the report.
  std::map<std::string, std::map<std::string, std::vector<std::string>>> rows;
};

struct CountRequest {
  std::int64_t last = 0;            ///< the highest number of a mark
  std::vector<std::string> places;  ///< to count in any case
  bool all_tables = false;
  bool all_rows = false;            ///< false: large tables may be read from their floor on
  std::vector<std::int64_t> marks;  ///< for a `read` that takes one at a time, and whose rows are shown
  bool shows_rows = false;
  bool surveys = false;  ///< again
};

class Databases {
 public:
  explicit Databases(DatabaseAccess access) : access_(std::move(access)) {}

  /// Finds the databases and their tables. kInvalidArgument: trying again will not help.
  [[nodiscard]] Status survey(const Settings& settings, MonotonicTime deadline);
  /// A sentence for each database that is read or left out. Requires: a survey has succeeded.
  [[nodiscard]] std::vector<std::string> describe() const;
  [[nodiscard]] std::set<std::string> places() const;

  /// Surveys first if it has to.
  [[nodiscard]] Status count(const Settings& settings, const CountRequest& request, MonotonicTime deadline,
                             Found& found);

 private:
  struct Source {
    Database database;
    std::vector<Table> tables;
  };

  [[nodiscard]] Status survey_container(const Container& container, const Settings& settings);
  void name_places(const Settings& settings);
  [[nodiscard]] Status check_sizes() const;
  [[nodiscard]] Status count_in(Source& source, const Scan& scan, const CountRequest& request, Found& found);
  [[nodiscard]] Status find_floor(const Database& database, Table& table, const std::vector<Fields>& rows);

  DatabaseAccess access_;
  std::optional<std::vector<Container>> surveyed_;
  bool knows_marked_tables_ = false;
  std::vector<Source> sources_;
  std::set<std::string> left_out_;  ///< sentences
};

}  // namespace ordeal::commands
