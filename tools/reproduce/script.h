#pragma once
// The script of an export. Without Ordeal, it starts the nodes, sends the run's operations, injects its
// faults, and says whether the bug showed. Pure.

#include "tools/reproduce/shell_steps.h"

#include <map>
#include <set>
#include <string>

namespace ordeal::reproduce {

inline constexpr const char* kScriptFile = "reproduce.sh";

struct Script {
  std::map<std::string, std::string> files;  ///< by their paths in the export; empty: there is no script
  std::set<std::string> limits;              ///< where it differs from the run, as sentences
  bool has_faults = false;
  Duration time_limit;  ///< after which it must be hung
};

/// Requires: scenario.has_script().
[[nodiscard]] Script make_script(const Scenario& scenario);

}  // namespace ordeal::reproduce
