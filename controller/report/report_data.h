#pragma once
// What the scripts of a report draw from, as JSON. The operations are packed columns of numbers and a table
// of texts (pack.h), so that a million of them stay small and load fast.

#include "controller/report/digest.h"
#include "controller/report/node_logs.h"
#include "controller/timeline/faults.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::report {

struct ReportData {
  const HistoryTable& history;
  const Digest& digest;
  const std::vector<FaultRecord>& faults;
  const std::vector<LeaderInterval>& leaders;
  const std::vector<std::size_t>& shown;  ///< positions in digest.operations
  const std::set<std::size_t>& guilty;    ///< positions of invocations
  std::uint32_t nodes = 0;
  std::vector<std::string> node_names = {};   ///< as in RunInfo
  std::optional<std::size_t> offending = {};  ///< the member of `guilty` that the headline names
  const NodeLogs* logs = nullptr;
};

/// JSON, not yet safe inside HTML: see escape_script.
[[nodiscard]] std::string print_report_data(const ReportData& data);

}  // namespace ordeal::report
