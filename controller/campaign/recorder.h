#pragma once
// What a run leaves in the store while it goes on: the history line by line, who led when, and
// live.json. The history is on disk only, so that a long run does not fill the memory.

#include "checkers/history_table.h"
#include "common/environment.h"
#include "controller/run/run_loop.h"
#include "controller/store/health_log.h"
#include "controller/store/leaders.h"
#include "controller/store/store.h"

#include <optional>
#include <span>
#include <vector>

namespace ordeal::campaign {

/// Reads a run's history file. It is an error if somebody has removed or added lines.
[[nodiscard]] Result<HistoryTable> read_recorded_history(const std::filesystem::path& run,
                                                         std::size_t events);

class Recorder {
 public:
  Recorder(report::HistoryWriter writer, std::filesystem::path run, MonotonicTime start)
      : writer_(std::move(writer)), run_(std::move(run)), start_(start) {}

  /// Appends to the file. An error (a full disk) stays: the run has to end.
  void append(std::span<const Op> operations);
  void observe(const NodeObservation& observation, MonotonicTime now);
  /// Writes live.json once a second, and when the phase has changed.
  void progress(const RunProgress& progress, MonotonicTime now);

  [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }
  [[nodiscard]] std::size_t events() const { return events_; }
  [[nodiscard]] Result<HistoryTable> read_history() const { return read_recorded_history(run_, events_); }
  [[nodiscard]] std::vector<report::LeaderInterval> leaders(MonotonicTime end) const;
  [[nodiscard]] const std::vector<report::HealthChange>& health() const { return health_.changes(); }

 private:
  report::HistoryWriter writer_;
  std::filesystem::path run_;
  MonotonicTime start_;
  std::size_t events_ = 0;
  report::LeaderLog leaders_;
  report::HealthLog health_;
  std::optional<MonotonicTime> last_live_;
  RunPhase live_phase_ = RunPhase::kStarting;
  std::optional<Error> failure_;  ///< set once
};

}  // namespace ordeal::campaign
