#pragma once
// The time for a recovery does not run while a node may be starting, or while clients may be backing off
// after a long outage. This tells from the writes themselves when neither can explain a missing mark.

#include "controller/plan/components.h"
#include "controller/run/commands/footprints.h"

#include <optional>
#include <vector>

namespace ordeal {

/// All times are on the history's clock.
struct WorkDelays {
  Duration healed;               ///< the latest heal
  std::vector<NodeId> starting;  ///< restarted nodes within their start_timeout
  /// While clients may be backing off: when the first long outage began.
  std::optional<Duration> outage_began;
};

/// Whether one of the delays may still be keeping a wrong or pending write from coming right.
[[nodiscard]] bool may_delay_writes(const WorkDelays& delays, const Footprints& footprints, const Plan& plan,
                                    const Dependencies& connections);

}  // namespace ordeal
