#pragma once
// Compares the refusals of two runs of the same system.

#include "checkers/history_table.h"
#include "controller/run/commands/same_error.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::verdict {

struct Refusal {
  std::string error;           ///< one example
  std::int64_t percent = 100;  ///< of the requests
};

/// Of the clients' requests that ended between these times, the most frequent first. Those that came in one
/// short burst are left out.
[[nodiscard]] std::vector<Refusal> refusals_between(const HistoryTable& history, Duration from, Duration to);

/// Those of any command or health check that went on for a quarter of `limit`, each with its highest share.
[[nodiscard]] std::vector<Refusal> lasting_refusals(const HistoryTable& history, Duration limit);

}  // namespace ordeal::verdict
