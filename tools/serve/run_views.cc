#include "tools/serve/run_views.h"

#include "common/text_parts.h"
#include "controller/campaign/run_so_far.h"
#include "controller/campaign/stored_run.h"
#include "tools/compare/page.h"
#include "tools/serve/pages.h"

#include <fmt/format.h>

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

/// The name of its plan. Runs of the same plan are told apart by their times.
std::string label_of(const RunEntry& entry, const std::vector<RunEntry>& all) {
  const auto has_same_name = [&](const RunEntry& other) {
    return other.info && other.info->name == entry.info->name;
  };
  if (entry.info && std::ranges::count_if(all, has_same_name) == 1) return entry.info->name;
  return replace_all(entry.id, "/", " ");
}

}  // namespace

std::optional<std::string> report_so_far(const std::filesystem::path& folder, const RunEntry& entry,
                                         const std::optional<LiveRecord>& live) {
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
    return other.id != entry.id && other.verdict && other.info && other.info->name == info.name &&
           other.info->protocol == info.protocol && other.info->workload == info.workload &&
           other.info->environment == info.environment;
  };
  const auto previous = std::find_if(self, runs->end(), is_alike);
  return previous == runs->end() ? std::nullopt : std::optional(*previous);
}

Result<std::string> comparison_of(const Store& store, const std::vector<std::string>& ids, WallTime now) {
  constexpr std::size_t kRunsMax = 8;
  if (ids.size() < 2 || ids.size() > kRunsMax)
    return invalid_argument(fmt::format("To compare runs, go back and tick 2 to {} of them.", kRunsMax));
  std::vector<RunEntry> entries;
  for (const std::string& id : ids) {
    Result<RunEntry> entry = store.find(id, now);
    if (!entry.ok()) return Error{ErrorCode::kNotFound, "The store has no run " + id};
    if (has_linked_file(store.path_of(*entry)))
      return Error{ErrorCode::kNotFound, "a file of one of the runs is a symbolic link"};
    entries.push_back(*std::move(entry));
  }
  std::ranges::stable_sort(entries, {},
                           [](const RunEntry& entry) { return entry.id.substr(entry.id.find('/')); });
  std::vector<compare::MeasuredRun> runs;
  for (const RunEntry& entry : entries) {
    Result<compare::MeasuredRun> run = compare::measure_run(store.path_of(entry));
    if (!run.ok()) return run.error();
    run->label = label_of(entry, entries);
    runs.push_back(*std::move(run));
  }
  return compare::comparison_page(compare::compare_runs(std::move(runs)),
                                  store.root() / compare::kComparisonFile);
}

}  // namespace ordeal::report
