#pragma once
// The anomalies that the reads of a single transaction show: dirty reads, phantoms, and an index that
// disagrees with its table.

#include "checkers/queries/query_anomalies.h"
#include "checkers/queries/row_versions.h"

#include <vector>

namespace ordeal::queries {

/// Returns, by transaction, whether it committed and its reads show no such anomaly. Only those reads are
/// used to look for cycles, so that no anomaly is reported again as a cycle.
[[nodiscard]] std::vector<bool> check_reads(const QueryHistory& history, const RowVersions& versions,
                                            const QueryLevel& level, QueryAnomalies& anomalies);

}  // namespace ordeal::queries
