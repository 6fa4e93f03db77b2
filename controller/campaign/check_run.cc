#include "controller/campaign/check_run.h"

#include "controller/campaign/check_report.h"
#include "controller/campaign/finish.h"
#include "controller/campaign/stored_run.h"

#include <utility>

namespace ordeal::campaign {

Result<CheckedRun> check_run(const std::string& history, CheckOptions options) {
  const std::optional<std::filesystem::path> run = run_directory(history);
  // Whoever names a model wants to know that alone.
  const bool as_planned = run && options.model.empty();
  std::vector<std::unique_ptr<Checker>> checkers;
  if (as_planned) {
    options.model = model_of_workload(*run);
    checkers = checkers_of_workload(*run);
    options.checkers = checkers;
  }
  report::ReportInput input;
  // Before the history is read: a run that ends meanwhile must not lend its verdict to a part of its history.
  if (run) input.summary.vacuous = vacuous_reasons(*run);
  Result<CheckReport> file = check_file(history, options);
  if (!file.ok()) return file.error();
  if (as_planned && !file->transactions) {
    for (Finding& finding : judge_cluster(*run, file->history)) file->findings.push_back(std::move(finding));
  }
  input.info = describe_checked(*file, history);
  input.findings = file->findings;
  input.history = std::exchange(file->history, {});
  const std::optional<Plan> plan = run ? executed_plan(*run) : std::nullopt;
  Result<RunResult> result = finish_run(std::move(input), {.plan = plan ? &*plan : nullptr});
  if (!result.ok()) return result.error();
  if (run && read_run_info(*run).ok()) result->directory = run->empty() ? "." : *run;
  return CheckedRun{*std::move(result), *std::move(file)};
}

}  // namespace ordeal::campaign
