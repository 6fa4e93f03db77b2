#pragma once
// What a play has changed, from a dump of the stores before it and one after it. Values are made comparable
// between plays as in row_values.h. A number that changes is known by its step. Pure.

#include "controller/run/races/race_play.h"
#include "controller/systems/commands/command_settings.h"
#include "controller/systems/commands/tables.h"

namespace ordeal::commands {

struct DumpedTable {
  std::multimap<std::string, std::vector<Cell>> rows;  ///< by Row::id
  bool is_cache = false;
  bool is_too_large = false;  ///< so it has no rows here
};

struct Dump {
  std::map<std::string, DumpedTable> tables;    ///< by place
  std::map<std::string, std::string> left_out;  ///< why, by name
  bool has_database = false;
};

/// Adds the output of a `read`. Its rows are the items of a JSON array, or else its lines. In a JSON object,
/// each array is a table. The id of a row is its member `id`, or else its first word.
void add_read_output(std::string_view output, Dump& dump);

/// `marks`: those of the first and the second request.
[[nodiscard]] ChangeReading change_between(const Dump& before, const Dump& after,
                                           const std::vector<std::string>& marks, const Settings& settings);

}  // namespace ordeal::commands
