#include "controller/campaign/recorder.h"

#include "checkers/driver/load_history.h"
#include "checkers/formats/jsonl.h"
#include "controller/store/live.h"

#include <fmt/format.h>

namespace ordeal::campaign {

void Recorder::append(std::span<const Op> operations) {
  if (failure_ || operations.empty()) return;
  std::string lines;
  for (const Op& op : operations) {
    lines += print_jsonl(op);
    lines += '\n';
  }
  if (Status status = writer_.append(lines); !status.ok()) {
    failure_ = status.error();
    return;
  }
  events_ += operations.size();
}

Result<HistoryTable> read_recorded_history(const std::filesystem::path& run, std::size_t events) {
  if (events == 0) return HistoryTable();
  const std::string file = run / report::file_names::kHistory;
  Result<LoadedHistory> loaded =
      load_history_file(file, {.format = "jsonl", .memory_bytes = UINT64_MAX, .check_names = false});
  if (loaded.ok() && loaded->history.size() == events) return std::move(loaded->history);
  const std::string problem =
      loaded.ok() ? fmt::format("{} has {} of {} events", file, loaded->history.size(), events)
                  : loaded.error().message;
  return Error{
      ErrorCode::kCorruption,
      fmt::format("the history cannot be read back: {}. Do not change the store while a run is writing to it",
                  problem)};
}

void Recorder::observe(const NodeObservation& observation, MonotonicTime now) {
  health_.observe(now - start_, observation);
  leaders_.observe(now - start_, observation);
}

void Recorder::progress(const RunProgress& progress, MonotonicTime now) {
  if (last_live_ && now - *last_live_ < seconds(1) && progress.phase == live_phase_) return;
  live_phase_ = progress.phase;
  last_live_ = now;
  if (Status status = report::write_live(run_, progress); !status.ok() && !failure_)
    failure_ = status.error();
}

std::vector<report::LeaderInterval> Recorder::leaders(MonotonicTime end) const {
  return leaders_.intervals(end - start_);
}

}  // namespace ordeal::campaign
