#include "tools/serve/run_views.h"

#include "controller/campaign/run_so_far.h"
#include "controller/campaign/stored_run.h"
#include "tools/compare/page.h"
#include "tools/serve/pages.h"

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal::report {
namespace {

/// The readers of runs follow symbolic links, and the server must not.
bool has_linked_file(const std::filesystem::path& folder) {
  constexpr std::array kRead = {file_names::kHistory, file_names::kRunInfo, file_names::kVerdict,
                                file_names::kPlanExecuted};
  return std::ranges::any_of(kRead, [&](const char* name) {
    std::error_code ignored;  // Ignored: its reader reports a file that is missing.
    return std::filesystem::is_symlink(folder / name, ignored);
  });
}

}  // namespace

std::optional<std::string> report_so_far(const std::filesystem::path& folder, const RunEntry& entry,
                                         const LiveRecord& live) {
  const std::optional<Plan> plan = has_linked_file(folder) ? std::nullopt : campaign::executed_plan(folder);
  if (!plan) return std::nullopt;
  const Result<ReportInput> input = campaign::read_run_so_far(folder, *plan);
  if (!input.ok()) return std::nullopt;
  Result<std::string> page = render_report_so_far(*input, running_html(entry, list_files(folder), live));
  return page.ok() ? std::optional(*std::move(page)) : std::nullopt;
}

std::optional<RunEntry> find_previous_run(const Store& store, const RunEntry& entry, WallTime now) {
  const Result<std::vector<RunEntry>> runs = store.list(now);
  if (!runs.ok() || !entry.info || !entry.verdict) return std::nullopt;
  const RunInfo& info = *entry.info;
  const auto self = std::ranges::find(*runs, entry.id, &RunEntry::id);
  const auto is_alike = [&](const RunEntry& other) {
    return other.id != entry.id && other.verdict && other.info && other.info->protocol == info.protocol &&
           other.info->workload == info.workload && other.info->environment == info.environment;
  };
  const auto previous = std::find_if(self, runs->end(), is_alike);
  return previous == runs->end() ? std::nullopt : std::optional(*previous);
}

Result<std::string> comparison_with(const Store& store, const RunEntry& previous, const RunEntry& entry) {
  std::vector<compare::MeasuredRun> runs;
  for (const RunEntry* each : {&previous, &entry}) {
    if (has_linked_file(store.path_of(*each)))
      return Error{ErrorCode::kNotFound, "a file of one of the runs is a symbolic link"};
    Result<compare::MeasuredRun> run = compare::measure_run(store.path_of(*each));
    if (!run.ok()) return run.error();
    run->label = each == &entry ? "this run" : "previous run";
    runs.push_back(*std::move(run));
  }
  return compare::comparison_page(compare::compare_runs(std::move(runs)),
                                  store.path_of(entry) / kPreviousRunPage);
}

}  // namespace ordeal::report
