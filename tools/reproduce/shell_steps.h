#pragma once
// The faults and the requests that show a violation, as shell commands and comments for a reader. Pure.

#include "controller/systems/external/description.h"
#include "tools/reproduce/failed_run.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::reproduce {

struct Scenario {
  const FailedRun& run;
  const SystemDescription* system;      ///< null: its nodes are built in
  std::map<std::int64_t, Value> calls;  ///< as read_requests gives them
  std::size_t faults_max;               ///< the last ones are told, and those around the first request

  /// Whether its nodes are processes that a script can start in network namespaces.
  [[nodiscard]] bool has_processes() const;
  /// Whether its client, too, runs without Ordeal.
  [[nodiscard]] bool has_script() const;
  [[nodiscard]] std::vector<const report::FaultRecord*> faults() const;
  [[nodiscard]] std::string fault_words(const report::FaultRecord& fault) const;

  // The placeholders, as the script has them. Each requires `system`.
  [[nodiscard]] std::vector<NodeWords> nodes() const;
  [[nodiscard]] Words options() const;
  [[nodiscard]] Words words_of(NodeId node) const;
};

/// Each line of the text as a comment of a shell.
[[nodiscard]] std::string comment(std::string_view text, std::string_view indent = "");
/// The faults and the requests that show the violation, in order of time.
[[nodiscard]] std::string steps_script(const Scenario& scenario);

}  // namespace ordeal::reproduce
