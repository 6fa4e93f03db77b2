#pragma once
// Finds the lines in the nodes' logs that may tell why a run failed. Lines are compared by their shape, which
// leaves out numbers and folders.

#include "checkers/history_table.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::campaign {

/// In a run's folder: when each log had how many lines.
inline constexpr const char* kLogLinesFile = "log-lines.jsonl";
/// A line is dated at most this much after it was written.
inline constexpr Duration kLogDelay = milliseconds(500);

/// Removes zeros, carriage returns and the codes for colours.
void clean_log_line(std::string& line);
[[nodiscard]] std::string line_shape(std::string_view line);

/// The logs of the nodes' own programs in a run's folder of logs.
[[nodiscard]] std::map<std::filesystem::path, NodeId> node_logs(const std::filesystem::path& logs,
                                                                const std::vector<std::string>& node_names);

/// The first line of its shape in one log.
struct LogLine {
  report::LogQuote quote;
  std::string shape;
  std::optional<Duration> at;  ///< on the history's clock. None: its log has no times
  /// 2 if it speaks of an exception, corruption or the like, and 1 for a mere error.
  int alarm = 0;
  std::uint64_t number = 0;  ///< in its log
  bool is_late = false;      ///< among the last lines of its log, perhaps again
};
/// In the order of each log. Ordeal's own lines, the frames of stack traces and lines before `from` are left
/// out.
[[nodiscard]] std::vector<LogLine> read_log_lines(const std::filesystem::path& logs,
                                                  const std::vector<std::string>& node_names,
                                                  Duration from = Duration());

/// Puts the most telling first: alarms, and what a crashed node said last.
void rank_log_lines(std::vector<LogLine>& lines, const HistoryTable& history);

/// The lines between two times whose shape no log had before the first fault. The most telling come first,
/// and each shape comes once. Of logs without times, it takes the alarms that only one node has.
[[nodiscard]] std::vector<LogLine> unusual_log_lines(const std::filesystem::path& run,
                                                     const HistoryTable& history,
                                                     const std::vector<std::string>& node_names,
                                                     Duration from, Duration to);

/// A few of those, from the first round that failed. They include the last words before a crash.
[[nodiscard]] std::vector<report::LogQuote> quote_logs(const std::filesystem::path& run,
                                                       const HistoryTable& history,
                                                       const std::vector<std::string>& node_names,
                                                       const std::vector<report::RoundResult>& rounds = {});

/// For RunInfo::crashes.
[[nodiscard]] std::map<std::string, report::CrashName> name_crashes(
    const std::filesystem::path& run, const HistoryTable& history,
    const std::vector<std::string>& node_names);

}  // namespace ordeal::campaign
