#pragma once
// A load that reaches no component beyond its entry may go to the wrong one, such as a database's admin page.
// This looks for a better entry in a private copy.

#include "controller/env/application/application.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env {

/// Sends one GET to each other candidate, and gives the first that answers and has connected to a component
/// beyond `entry`. Sends nothing if a component of `entry` has such a connection. `known`: connections that
/// were seen earlier.
[[nodiscard]] std::optional<Entry> find_better_entry(Cluster& cluster, const Application& application,
                                                     const std::set<std::string>& entry,
                                                     const Dependencies& known);

}  // namespace ordeal::env
