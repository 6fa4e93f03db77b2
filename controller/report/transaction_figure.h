#pragma once
// Transactions that contradict each other, drawn and told: each a box with its reads and writes at its place
// in time, and an arrow for each dependency.

#include "checkers/checker.h"
#include "controller/timeline/faults.h"

#include <string>
#include <vector>

namespace ordeal::report {

struct WitnessHtml {
  std::string figure;  ///< empty when there is nothing to draw
  std::string steps;   ///< the same as text
};

/// Requires: is_about_transactions(history, witness).
[[nodiscard]] WitnessHtml transactions_html(const HistoryTable& history, const Witness& witness,
                                            const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                                            std::size_t id);

}  // namespace ordeal::report
