#pragma once
// Finds the faults during which every health check passed while clients suffered, and says each in a
// sentence. Pure.

#include "controller/report/health/views.h"

#include <string>
#include <vector>

namespace ordeal::report {

struct Disagreement {
  Duration from;
  Duration to;
  /// False where nodes were cut off or taken out of the cluster: that their clients suffer is no news.
  bool gray = true;
  std::string text;
};

/// By time. Faults that overlap share one.
[[nodiscard]] std::vector<Disagreement> find_disagreements(const std::vector<HealthSpan>& health,
                                                           const ClientView& clients,
                                                           const std::vector<FaultRecord>& faults,
                                                           std::uint32_t nodes);

/// The sentences of those that are gray; none when nobody watched the nodes' health.
[[nodiscard]] std::vector<std::string> gray_failures(const RunInfo& info, const HistoryTable& history);

}  // namespace ordeal::report
