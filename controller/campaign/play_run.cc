#include "controller/campaign/play_run.h"

#include "checkers/driver/load_history.h"
#include "controller/campaign/stored_run.h"
#include "controller/maelstrom/playback.h"
#include "controller/player/cause.h"
#include "controller/player/lock_calls.h"
#include "controller/player/player.h"
#include "controller/player/replay.h"
#include "controller/sim/search/shrink.h"
#include "controller/store/store.h"
#include "controller/systems/builtin/builtin_system.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::campaign {
namespace {

bool is_same_run(const History& simulated, const HistoryTable& stored) {
  if (simulated.size() != stored.size()) return false;
  for (std::size_t i = 0; i < stored.size(); ++i) {
    if (simulated[i].time != stored.time(i) || simulated[i].type != stored.type(i)) return false;
  }
  return true;
}

Status check_window(std::optional<Duration> from, Duration end) {
  if (!from || *from <= end) return {};
  return invalid_argument(
      fmt::format("the run ends at {}. Give an earlier --from", report::moment_words(end)));
}

}  // namespace

Status write_player(const std::filesystem::path& run, const PlayerSource& source, const HistoryTable& history,
                    const report::VerdictRecord& verdict, const report::RunInfo& info) {
  const Plan& plan = *source.plan;
  Result<player::Recording> recording = source.simulated != nullptr
                                            ? player::replay(plan, sim::judged_by(source.for_real_nodes),
                                                             *source.simulated, history, verdict, source.from)
                                            : maelstrom::play_back(plan, run, history, verdict, source.from);
  if (!recording.ok()) return recording.error();
  player::Caption caption{plan.name, verdict.headline.text, {}, std::string(to_text(verdict.verdict))};
  if (source.simulated != nullptr) {
    caption.violation = player::tell_cause(plan, sim::judged_by(source.for_real_nodes), *source.simulated,
                                           history, verdict, info.leaders);
    if (find_protocol(plan.protocol)->powers.locks)
      caption.violation = player::with_process_names(caption.violation);
    // These name the generator of a random plan, which tells a reader nothing.
    if (plan.name == "swarm" || plan.name == "dense")
      caption.name = fmt::format("{}, random plan of seed {}", plan.protocol, info.seed);
  }
  for (const std::string& plant : plan.plants)
    caption.folded.emplace_back("Planted bug " + plant, env::plant_text(plant));
  return os::replace_file(run / player::kPlayerFile, player::render_player(*std::move(recording), caption),
                          os::Durable::kNo);
}

Status play_stored_run(const std::filesystem::path& run, std::optional<Duration> from) {
  const Result<report::RunInfo> info = read_run_info(run);
  const Result<report::VerdictRecord> verdict = read_verdict(run);
  const std::optional<Plan> plan = executed_plan(run);
  if (std::error_code ignored; !plan && exists(run / report::file_names::kSchedule, ignored)) {
    return invalid_argument(
        "only the node's program can replay this run. Give its schedule.yaml to `ordeal sim --bin PROGRAM "
        "--plan`");
  }
  if (!info.ok() || !verdict.ok() || !plan) {
    return invalid_argument(fmt::format(
        "{} lacks a readable {}. Give the folder of a finished run, such as store/latest", run.string(),
        !info.ok() ? report::file_names::kRunInfo
        : plan     ? report::file_names::kVerdict
                   : report::file_names::kPlanExecuted));
  }
  const bool simulated = info->is_simulated() && !plan->maelstrom;
  if (std::error_code ignored;
      !simulated && !(plan->maelstrom && exists(run / report::file_names::kMessages, ignored))) {
    return invalid_argument(
        "this run has no recorded messages. The player shows runs of `ordeal sim` and `ordeal maelstrom "
        "test`");
  }
  const auto loaded = load_history_file(run / report::file_names::kHistory, {});
  if (!loaded.ok()) return invalid_argument(loaded.error().message);
  const HistoryTable& history = loaded->history;
  if (!simulated) {
    const Status inside = check_window(from, report::last_time(history));
    return inside.ok() ? write_player(run, {.plan = &*plan, .from = from}, history, *verdict, *info) : inside;
  }
  const bool for_real_nodes = std::ranges::count(info->repeat, "--for-real-nodes") > 0;
  const Result<sim::SimResult> again = sim::simulate(*plan, info->seed, sim::judged_by(for_real_nodes));
  if (!again.ok()) return again.error();
  if (!is_same_run(again->history, history)) {
    return invalid_argument(
        "the run's plan and seed now give another history, so it was edited or is from another release. "
        "Simulate its plan.executed.yaml with `ordeal sim --plan` for a new run");
  }
  const Status inside =
      check_window(from, again->broken_at ? Duration(again->broken_at->ns()) : again->length);
  return inside.ok() ? write_player(run, {&*plan, &*again, for_real_nodes, from}, history, *verdict, *info)
                     : inside;
}

}  // namespace ordeal::campaign
