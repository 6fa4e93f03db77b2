#pragma once
// How a cause is told: by a title, and by a list of its faults. Pure.

#include "tools/search/cause.h"

#include <string>
#include <vector>

namespace ordeal::search {

/// "Killing the leader leads to a lost write.", "A clock fault and a pause may lead to a stale read."
[[nodiscard]] std::string title_of(const Cause& cause, bool is_proven);
/// One for each fault: "Isolating the leader, for 1.5 s", "Meanwhile, pausing that node, for 2 s".
[[nodiscard]] std::vector<std::string> steps_of(const Cause& cause);

}  // namespace ordeal::search
