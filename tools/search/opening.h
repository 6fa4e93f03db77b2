#pragma once
// The fixed trials with which a search begins: those that an expert would write first for any store, and one
// for each fault and each connection that only this system has. Pure.

#include "tools/search/scenes.h"

#include <string_view>
#include <vector>

namespace ordeal::search {

struct OpeningTrial {
  Trial trial;
  std::string_view workload = {};  ///< that shows its usual failure best; empty: any
  bool is_patient = false;         ///< its clients should wait for kPatientTimeout
};

/// Those whose faults the repertoire has.
[[nodiscard]] std::vector<OpeningTrial> opening(const Repertoire& repertoire, const Timing& timing,
                                                const Plan& base);

}  // namespace ordeal::search
