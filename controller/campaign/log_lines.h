#pragma once
// Finds the lines in the nodes' logs that may tell why a run failed. Lines are compared by their shape, which
// leaves out numbers and folders.

#include "checkers/history_table.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::campaign {

[[nodiscard]] std::string line_shape(std::string_view line);

/// The logs of the nodes' own programs in a run's folder of logs.
[[nodiscard]] std::map<std::filesystem::path, NodeId> node_logs(const std::filesystem::path& logs,
                                                                const std::vector<std::string>& node_names);

/// The first line of its shape in one log.
struct LogLine {
  report::LogQuote quote;
  std::string shape;
  std::filesystem::path file;
  std::uint64_t offset = 0;
  /// 2 if it speaks of an exception, corruption or the like, and 1 for a mere error.
  int alarm = 0;
  bool is_late = false;  ///< among the last lines of its log, perhaps again
};
/// In the order of each log. Ordeal's own lines and the frames of stack traces are left out.
[[nodiscard]] std::vector<LogLine> read_log_lines(const std::filesystem::path& run,
                                                  const std::vector<std::string>& node_names);
/// The size that each log has now.
[[nodiscard]] std::map<std::filesystem::path, std::uint64_t> log_sizes(const std::filesystem::path& run);

/// Puts the most telling first: alarms, and what a crashed node said last.
void rank_log_lines(std::vector<LogLine>& lines, const HistoryTable& history);

/// For a run by itself: a few alarming lines that only one node has, or that a node wrote before it crashed.
[[nodiscard]] std::vector<report::LogQuote> quote_logs(const std::filesystem::path& run,
                                                       const HistoryTable& history,
                                                       const std::vector<std::string>& node_names);

}  // namespace ordeal::campaign
