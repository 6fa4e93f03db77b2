#pragma once
// Why operations did not end ok, grouped so that one cause is one row.

#include "controller/report/sections.h"

#include <string>

namespace ordeal::report {

/// The error of an answer, with the node's name in place of its address: "Failed to connect to n5" for
/// "Failed to connect to 10.118.0.5 port 8000". It is printable and short.
[[nodiscard]] std::string reason_words(const Op& complete);

/// A table: outcome, reason, nodes, how often, first and last time. `same_error.h` decides which errors share
/// a row.
[[nodiscard]] Html reasons_table(const ReportFacts& facts);

}  // namespace ordeal::report
