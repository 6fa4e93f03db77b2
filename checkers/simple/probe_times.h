#pragma once
// The recovery probes of a history (docs/formats/history.md). Behind `availability`.

#include "checkers/history_table.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal {

/// A time in which the run sent requests beside the load, until one was served.
struct RecoveryProbe {
  OperationRow row;
  std::string kind;  ///< of operation that it asked for; empty: any
  std::string node;  ///< that had to serve; empty: any
  std::string told;  ///< what the nodes said before one served
  bool of_examiner = false;
  std::string key = {};  ///< that had to take a change; empty: any
  std::int64_t nodes =
      0;  ///< that had served before, of which `node` is one; 0: their number does not matter
};

/// In the order of their beginnings.
[[nodiscard]] std::vector<RecoveryProbe> recovery_probes(const HistoryTable& history);

}  // namespace ordeal
