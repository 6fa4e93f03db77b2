#pragma once
// Gives each table its place, which is the name by which the user and the verdict know it. That is the
// table's own name, such as "orders", or its full name if another table has the same.

#include "controller/systems/commands/found_marks.h"
#include "controller/systems/commands/survey.h"

namespace ordeal::commands {

/// Returns a name such as "db/shop" or "web/app.db".
[[nodiscard]] std::string full_name(const Database& database);
/// Returns a name such as "db/shop.orders" or "cache/order:*".
[[nodiscard]] std::string full_name(const Database& database, const Table& table);

/// A table that has had marks keeps its place for the rest of the run, even if a later table has the same
/// name. A file shares those places with the run's other client programs.
class PlaceNames {
 public:
  explicit PlaceNames(const std::string& scratch) : file_(scratch + "/places.json") {}

  /// Reads the places that any of the programs has kept.
  void load();
  /// Sets the place of every table. That of an ignored table is empty.
  void assign(const Settings& settings, std::vector<Source>& sources) const;
  /// Keeps the places of the tables in which marks were found.
  [[nodiscard]] Status keep(const std::vector<Source>& sources, const FoundMarks& found);

  /// Whether this place is in the source, or would be if it had rows.
  [[nodiscard]] bool is_in(const Source& source, const std::string& place) const;

 private:
  std::string file_;
  std::map<std::string, std::string> kept_;  ///< The key is a table's full name, and the value is its place.
};

}  // namespace ordeal::commands
