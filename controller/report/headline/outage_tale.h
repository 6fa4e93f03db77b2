#pragma once
// A system that did not serve when it had to, told: since when, for how long, after which fault; or who
// crashed.

#include "checkers/simple/outages.h"
#include "controller/timeline/faults.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

struct OutageTale {
  std::string kind;  ///< "no recovery", "long outage", "crash"
  std::string text;
  Duration at;          ///< since when nobody was served; when the node ended
  NodeId node;          ///< that crashed
  std::string anomaly;  ///< the code of its witness
};

/// Of the first in time; nothing when there is none.
[[nodiscard]] std::optional<OutageTale> tell_outage(const Outages& outages,
                                                    const std::vector<FaultRecord>& faults,
                                                    std::uint32_t nodes);

}  // namespace ordeal::report
