#include "controller/campaign/run_so_far.h"

#include "checkers/driver/load_history.h"
#include "controller/campaign/stored_run.h"
#include "controller/store/store.h"
#include "controller/verdict/rounds.h"
#include "os/files.h"

#include <set>
#include <utility>

namespace ordeal::campaign {
namespace {

/// The run loop stores these only in the end. A round begins with a fault of another round, or with one that
/// has come in this round before.
std::vector<RoundSpan> written_rounds_so_far(const Plan& plan, const HistoryTable& history) {
  std::vector<RoundSpan> spans;
  std::set<std::size_t> played;
  for (const report::FaultRecord& fault : report::faults_of(history)) {
    if (!fault.event || *fault.event >= plan.fault_events.size() || fault.came_back) continue;
    const bool goes_on = !played.empty() && !played.contains(*fault.event) &&
                         plan.fault_events[*played.begin()].round == plan.fault_events[*fault.event].round;
    if (!goes_on) {
      played.clear();
      spans.push_back({fault.asked});
    }
    played.insert(*fault.event);
  }
  return spans;
}

}  // namespace

Result<report::ReportInput> read_run_so_far(const std::filesystem::path& run, const Plan& plan) {
  Result<report::RunInfo> info = read_run_info(run);
  if (!info.ok()) return info.error();
  Result<std::string> text = os::read_file(run / report::file_names::kHistory, kHistorySoFarBytesMax);
  if (!text.ok()) return text.error();
  text->resize(text->rfind('\n') + 1);  // The run may be writing the last line.
  if (text->empty()) return Error{ErrorCode::kNotFound, "the history has not begun"};
  Result<LoadedHistory> loaded = load_history(*text, {.format = "jsonl", .check_names = false});
  if (!loaded.ok()) return loaded.error();
  report::ReportInput input;
  input.info = *std::move(info);
  input.history = std::move(loaded->history);
  input.info.rounds = written_rounds_so_far(plan, input.history);
  input.rounds = verdict::measure_rounds_so_far({plan, input.history, input.info});
  return input;
}

}  // namespace ordeal::campaign
