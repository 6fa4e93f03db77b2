#pragma once
// The lines of the nodes' logs on the clock of the history, for the timeline of a report.

#include "common/ids.h"
#include "common/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

struct TimedLine {
  std::uint64_t number = 0;  ///< in its log, from 1
  /// When Ordeal first saw it, which is a little after it was written. None: after the history had ended.
  std::optional<Duration> seen;
  std::string text;  ///< printable, and cut short
};

struct TimedLog {
  NodeId node;
  std::string file;                   ///< within the folder of logs
  std::vector<TimedLine> lines = {};  ///< in order. Of a long log, some are left out
};

struct NodeLogs {
  std::optional<WallTime> zero = {};  ///< the wall time at the history's time 0
  std::vector<TimedLog> logs = {};
};

}  // namespace ordeal::report
