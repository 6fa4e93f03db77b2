#pragma once
// The commands that test nothing: `ordeal doctor`, `ordeal init` and `ordeal list`.

#include "common/plant.h"

#include <string>
#include <vector>

namespace ordeal::cli {

/// Prints the checks. 0 when everything that `ordeal run` needs is there, else 2.
[[nodiscard]] int doctor_command(const std::string& store);
/// Removes what killed runs have left outside of the store, and says what. 0, or 255 when something stays.
[[nodiscard]] int clean_command();

/// Copies the bundled system `starter`, as the beginning of the user's own. Refuses a folder that is not
/// empty. Returns the exit code.
[[nodiscard]] int init_command(const std::string& folder, const std::string& from);

[[nodiscard]] std::vector<std::string> list_topics();
/// A line for each topic.
[[nodiscard]] std::string topics_text();
/// Requires: one of list_topics(). Lines to print.
[[nodiscard]] std::string list_text(const std::string& topic);

/// The planted bugs of all protocols, of the storage and of the state machine.
[[nodiscard]] std::vector<Plant> all_plants();

}  // namespace ordeal::cli
