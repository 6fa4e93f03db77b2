#pragma once
// A fault as calls of the functions in script/cluster.sh. Pure.

#include "tools/reproduce/shell_steps.h"

#include <string>
#include <vector>

namespace ordeal::reproduce {

struct FaultCommands {
  std::vector<std::string> inject;
  std::vector<std::string> heal;
  std::string tool;   ///< a program that they need; empty: none in particular
  std::string limit;  ///< how they differ from the run's fault, as a sentence; empty: they do not
  bool needs_disk = false;
};

/// `all` are the faults that the script plays. Requires: scenario.has_script().
[[nodiscard]] FaultCommands commands_of(const report::FaultRecord& fault,
                                        const std::vector<report::FaultRecord>& all,
                                        const Scenario& scenario);

}  // namespace ordeal::reproduce
