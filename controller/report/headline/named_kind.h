#pragma once
// Violations that a checker has given a name, G-single or wrong-total, in words that need no glossary.

#include "checkers/checker.h"
#include "controller/timeline/anomaly_kinds.h"

namespace ordeal::report {

/// Of a witness. Some codes cover several anomalies, which its operations tell apart.
[[nodiscard]] NamedKind named_kind(const HistoryTable& history, const Witness& witness);

}  // namespace ordeal::report
