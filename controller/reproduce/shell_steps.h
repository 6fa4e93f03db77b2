#pragma once
// A run as shell commands for somebody without Ordeal. What no common tool can do is told in a comment. Pure.

#include "controller/reproduce/failed_run.h"
#include "controller/systems/external/description.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::reproduce {

struct Scenario {
  const FailedRun& run;
  const SystemDescription* system;      ///< null: its nodes are built in
  std::map<std::int64_t, Value> calls;  ///< as read_requests gives them
  std::size_t faults_max;               ///< the last ones are told, and those around the first request

  /// Whether its nodes are processes that the steps can start in network namespaces.
  [[nodiscard]] bool has_processes() const;
  [[nodiscard]] std::vector<const report::FaultRecord*> faults() const;
};

/// Starts the nodes and sets them up. Empty: that is left to the reader.
[[nodiscard]] std::string start_script(const Scenario& scenario);
/// The faults and the requests that show the violation, in order of time.
[[nodiscard]] std::string steps_script(const Scenario& scenario);

}  // namespace ordeal::reproduce
