#pragma once
// The section of a report on nodes that merge their states: how far each was behind and when, how long they
// took to converge after each heal, and two of them side by side where they differed. It needs no script.

#include "checkers/history_table.h"
#include "controller/report/page.h"
#include "controller/run/replica_log.h"

namespace ordeal::report {

/// Empty when `log` is null or the history is empty.
[[nodiscard]] SectionContent replicas_section(const ReplicaLog* log, const HistoryTable& history);

}  // namespace ordeal::report
