#pragma once
// What each fault did to the system under test, from the totals that the agents counted. A probe shows that a
// mechanism works. Only these totals show that the system met it. A history without them, such as the
// simulator's, has no effects to show and none that are missing.

#include "controller/timeline/faults.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::report {

/// It was verified, and the system met it during the load.
[[nodiscard]] bool had_effect(const FaultRecord& fault, Duration load_end);
/// "dropped 212 of the system's packets". Empty: nothing of the kind was counted.
[[nodiscard]] std::string describe_effect(const FaultRecord& fault);
/// A line for each fault that has such a description, for the terminal.
[[nodiscard]] std::string effects_text(const std::vector<FaultRecord>& faults, std::uint32_t nodes);

/// Completes "the fault ...". None: it had an effect during the load, or nothing was counted.
[[nodiscard]] std::optional<std::string> why_without_effect(const FaultRecord& fault, Duration load_end);
/// "2.5% of the 400 packets that reached its nodes". None: it is not a partition that dropped less than a
/// tenth of them.
[[nodiscard]] std::optional<std::string> small_share_words(const FaultRecord& fault);
[[nodiscard]] bool was_forced_to_stop(const FaultRecord& fault);

/// A component, or the connection from one to another.
struct ApplicationPart {
  const ComponentInfo* component = nullptr;
  std::string to;                   ///< empty: the component itself
  std::vector<std::string> faults;  ///< that took effect, each once: "kill", "reject", "delay"

  /// "web", "web→db".
  [[nodiscard]] std::string name() const;
};
/// Refers into `info`.
[[nodiscard]] std::vector<ApplicationPart> application_parts(const RunInfo& info,
                                                             const std::vector<FaultRecord>& faults);

}  // namespace ordeal::report
