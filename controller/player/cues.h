#pragma once
// What a run's history and verdict add to a recording: operations, faults, the violation and the window.

#include "controller/player/recording.h"
#include "controller/timeline/faults.h"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::player {

struct Violation {
  std::optional<Duration> at = {};  ///< none: the run is not invalid
  /// The operations that show it, by the position of their invocation. True: it is the offending one.
  std::map<std::size_t, bool> operations = {};
};

/// The one that the headline describes. A violation that has no time of its own is put at the history's end.
[[nodiscard]] Violation find_violation(const HistoryTable& history, const report::VerdictRecord& verdict);

/// Begins at `from` if that is given. Otherwise it is around the violation, or else the first fault.
[[nodiscard]] Window choose_window(const HistoryTable& history, const Violation& violation,
                                   std::optional<Duration> from);

struct Cast {
  std::vector<std::string> nodes;  ///< the names of NodeId 1, 2 and so on
  std::function<std::string(ProcessId)> client;
  /// Nobody else tells the recording which links are cut and which nodes are down.
  bool faults_have_effects = false;
  /// What an answer says beside its value, such as a lock's token. It may be null, or return nothing.
  std::function<std::string(Duration invoked, const Op& answer)> remark = nullptr;
};

class Cues {
 public:
  /// The history and the recording must outlive this.
  Cues(const HistoryTable& history, Violation violation, Cast cast, Recording& recording);

  /// Records the lines of the history up to and including this time, each once.
  void play_until(Duration time);

 private:
  void operation(std::size_t line);
  void follow_faults(std::size_t line);
  void record_effects(Duration at);
  [[nodiscard]] std::string name(NodeId node) const;

  const HistoryTable& history_;
  const Violation violation_;
  const Cast cast_;
  Recording& recording_;
  const std::vector<report::FaultRecord> faults_;
  std::size_t next_line_ = 0;
  std::size_t next_fault_ = 0;
  std::set<std::size_t> active_;              ///< positions in `faults_`
  std::map<ProcessId, std::size_t> invoked_;  ///< the line of each open operation
};

}  // namespace ordeal::player
