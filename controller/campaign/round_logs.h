#pragma once
// What each node logged during each round. Lines have no common form of time, so this notes when each log had
// which size. A log that is not there from the start, or that shrinks, has no known times.

#include "controller/report/node_logs.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::campaign {

class RoundLogs {
 public:
  RoundLogs() = default;
  /// Follows the logs that are in this folder now, at time zero of the history.
  RoundLogs(std::filesystem::path folder, const std::vector<std::string>& node_names,
            std::optional<WallTime> now = std::nullopt);
  /// Those of a stored run, ready for `excerpts` and `timed_lines`.
  [[nodiscard]] static RoundLogs read(const std::filesystem::path& run, const std::filesystem::path& folder,
                                      const std::vector<std::string>& node_names);

  void note_sizes(Duration now);
  /// Call it after the last note, and before secrets are masked, which changes the sizes.
  void count_lines();
  /// As kLogLinesFile has them. Requires: count_lines.
  [[nodiscard]] std::string print_times() const;
  /// For ReportInput::round_logs. `stored` is the folder of the masked logs.
  [[nodiscard]] std::map<std::uint32_t, std::vector<report::LogQuote>> excerpts(
      const std::filesystem::path& stored, const std::vector<report::RoundResult>& rounds) const;
  /// For ReportInput::logs: the lines after time zero. Of long logs it keeps the lines around `focus`, the
  /// rare ones, and an even sample.
  [[nodiscard]] report::NodeLogs timed_lines(std::optional<Duration> focus) const;

 private:
  struct Size {
    Duration at;
    std::uint64_t bytes = 0;
    std::uint64_t lines = 0;
  };
  struct Log {
    std::filesystem::path file;  ///< within the folder
    NodeId node;
    std::vector<Size> sizes = {};  ///< each is larger than the one before

    [[nodiscard]] std::uint64_t lines_at(Duration time) const;
  };

  [[nodiscard]] std::vector<report::TimedLine> choose_lines(const Log& log,
                                                            std::optional<Duration> focus) const;

  std::filesystem::path folder_;
  std::optional<WallTime> zero_;  ///< the wall time at time zero
  std::vector<Log> logs_;
};

}  // namespace ordeal::campaign
