#include "tools/compare/measured_run.h"

#include "checkers/driver/load_history.h"
#include "common/user_text.h"
#include "controller/campaign/stored_run.h"
#include "controller/plan/system_kind.h"
#include "controller/store/store.h"
#include "controller/timeline/events.h"
#include "tools/compare/properties.h"
#include "tools/compare/round_figures.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::compare {
namespace {

namespace fs = std::filesystem;

Error refuse_folder(const fs::path& folder, std::string_view why) {
  return invalid_argument(fmt::format("{} {}", terminal_text(folder.string(), 4096), why));
}

Error damaged_run(const fs::path& folder, std::string_view why) {
  return refuse_folder(folder, fmt::format("cannot be compared: {}. Name another run", why));
}

Status check_run_folder(const fs::path& folder) {
  std::error_code error;
  if (fs::exists(folder / report::file_names::kRunInfo, error)) {
    if (fs::exists(folder / report::file_names::kVerdict, error)) return {};
    return refuse_folder(folder, "has no verdict. Wait until the run ends, or repeat it if it was killed");
  }
  if (error) return damaged_run(folder, error.message());
  const fs::path latest = folder / report::file_names::kLatest;
  return refuse_folder(
      folder,
      fmt::format("{}. Name the folder of one run, such as {}",
                  fs::exists(folder, error) ? "is not a run, because it has no run.json" : "does not exist",
                  fs::exists(latest, error) ? terminal_text(latest.string(), 4096) : "store/latest"));
}

/// A history that was cut or replaced would give figures that the verdict does not speak of.
bool belong_together(const HistoryTable& history, const report::VerdictRecord& record) {
  const auto is_beyond = [&](const WitnessStep& step) { return step.invoke >= history.size(); };
  for (const Finding& finding : record.findings) {
    for (const Witness& witness : finding.witnesses) {
      if (std::ranges::any_of(witness.stuck, is_beyond)) return false;
    }
  }
  return report::last_time(history) == record.length && (history.empty() || history.time(0) >= Duration());
}

Result<Plan> plan_of_run(const MeasuredRun& run) {
  if (std::optional<Plan> plan = campaign::executed_plan(run.folder)) return *std::move(plan);
  return damaged_run(run.folder, campaign::has_schedule(run.folder)
                                     ? "a run of `ordeal sim --bin` has a schedule instead of rounds"
                                     : "plan.executed.yaml is missing or damaged");
}

}  // namespace

Result<MeasuredRun> measure_run(const fs::path& folder) {
  if (const Status found = check_run_folder(folder); !found.ok()) return found.error();
  Result<report::RunInfo> info = campaign::read_run_info(folder);
  if (!info.ok()) return damaged_run(folder, info.error().message);
  Result<report::VerdictRecord> stored = campaign::read_verdict(folder);
  if (!stored.ok()) return damaged_run(folder, stored.error().message);
  MeasuredRun run;
  run.folder = folder;
  run.info = *std::move(info);
  run.stored = *std::move(stored);
  const Result<Plan> plan = plan_of_run(run);
  if (!plan.ok()) return plan.error();
  const Result<LoadedHistory> loaded = load_history_file(folder, {.format = "jsonl", .check_names = false});
  if (!loaded.ok()) return damaged_run(folder, loaded.error().message);
  if (!belong_together(loaded->history, run.stored))
    return damaged_run(folder, "history.jsonl is not the history that verdict.json describes");
  run.is_built_in = !system_kind(*plan).has_folder && !plan->maelstrom;
  measure_rounds(*plan, loaded->history, run);
  list_properties(*plan, *loaded, run);
  // No two copies play rounds of the same name.
  for (const report::CopyResult& copy : run.stored.copies) {
    const Result<MeasuredRun> other = measure_run(report::copy_folder(folder, copy.number));
    if (!other.ok()) return other.error();
    run.named.append_range(other->named);
    for (const Property& property : other->properties) {
      const auto same = std::ranges::find(run.properties, property.checker, &Property::checker);
      if (same == run.properties.end()) {
        run.properties.push_back(property);
      } else if (property.verdict > same->verdict) {
        *same = property;
      }
    }
  }
  return run;
}

}  // namespace ordeal::compare
