#pragma once
// Checks the places and columns that the user has named in `footprint` and `values`. A misspelt name would
// otherwise make every write look wrong.

#include "controller/systems/commands/place_names.h"

namespace ordeal::commands {

/// kInvalidArgument: a key names a place or a column that cannot exist.
[[nodiscard]] Status check_stated_places(const Settings& settings, const std::vector<Source>& sources,
                                         const PlaceNames& names);

}  // namespace ordeal::commands
