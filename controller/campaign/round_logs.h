#pragma once
// What each node logged during each round. Lines have no common form of time, so this notes when each log had
// which size. A log that is not there from the start, or that shrinks, has no known times.

#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace ordeal::campaign {

class RoundLogs {
 public:
  RoundLogs() = default;
  /// Follows the logs that are in this folder now, at time zero of the history.
  RoundLogs(std::filesystem::path folder, const std::vector<std::string>& node_names);
  /// Those of a stored run, ready for `excerpts`.
  [[nodiscard]] static RoundLogs read(const std::filesystem::path& run, const std::filesystem::path& folder);

  void note_sizes(Duration now);
  /// Call it after the last note, and before secrets are masked, which changes the sizes.
  void count_lines();
  /// As kLogLinesFile has them. Requires: count_lines.
  [[nodiscard]] std::string print_times() const;
  /// For ReportInput::round_logs. `stored` is the folder of the masked logs.
  [[nodiscard]] std::map<std::uint32_t, std::vector<report::LogQuote>> excerpts(
      const std::filesystem::path& stored, const std::vector<report::RoundResult>& rounds) const;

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

  std::filesystem::path folder_;
  std::vector<Log> logs_;
};

}  // namespace ordeal::campaign
