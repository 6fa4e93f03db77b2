#pragma once
// Draws the components of an application, the connections between them, and the faults that each has met.

#include "controller/report/sections.h"

#include <string>
#include <vector>

namespace ordeal::report {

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

/// Empty if the system is not an application.
[[nodiscard]] SectionContent application_section(const ReportFacts& facts);

}  // namespace ordeal::report
