#include "controller/campaign/check_run.h"

#include "controller/campaign/check_report.h"
#include "controller/campaign/finish.h"
#include "controller/campaign/stored_run.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal::campaign {
namespace {

/// A run that was copied in part may have lost exactly the operations that made it invalid.
std::optional<std::string> find_missing_operations(const report::VerdictRecord& record,
                                                   const HistoryTable& history) {
  const report::OutcomeCounts& counted = record.operations;
  const report::OutcomeCounts found = report::count_outcomes(history);
  if (found.invoked >= counted.invoked && found.ok >= counted.ok) return std::nullopt;
  return fmt::format(
      "the history is incomplete. It has {} operations ({} ok), but the run's verdict, which was {}, counted "
      "{} "
      "({} ok). Copy the whole run again",
      found.invoked, found.ok, report::to_text(record.verdict), counted.invoked, counted.ok);
}

}  // namespace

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
  const Result<report::VerdictRecord> record = run ? read_verdict(*run) : Error();
  Result<CheckReport> file = check_file(history, options);
  if (!file.ok()) return file.error();
  if (record.ok()) {
    if (auto missing = find_missing_operations(*record, file->history))
      input.summary.vacuous.push_back(*std::move(missing));
  }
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
