#pragma once
// The entries of `known` in system.yaml, as a search matches and prints them. Pure.

#include "controller/plan/known_symptom.h"
#include "tools/search/cause.h"

#include <string>
#include <vector>

namespace ordeal::search {

[[nodiscard]] bool is_known(const Cause& cause, const std::vector<KnownSymptom>& known);
/// The line of YAML that accepts this cause and little else.
[[nodiscard]] std::string known_entry(const Cause& cause);
/// The error for a system that still has these names under `search.known`. It has the entries to write.
[[nodiscard]] Error refuse_old_names(const std::vector<std::string>& names);

}  // namespace ordeal::search
