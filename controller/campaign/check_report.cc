#include "controller/campaign/check_report.h"

#include "common/check.h"
#include "controller/campaign/finish.h"
#include "controller/campaign/stored_run.h"
#include "controller/store/store.h"
#include "controller/timeline/events.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>

namespace ordeal::campaign {
namespace {

namespace fs = std::filesystem;

std::uint32_t highest_node(const HistoryTable& history) {
  std::uint32_t highest = 0;
  for (std::size_t i = 0; i < history.size(); ++i) highest = std::max(highest, history.node(i).value());
  return highest;
}

/// What is known of a history that nothing lies beside.
report::RunInfo describe_history(const CheckReport& report, const fs::path& path) {
  report::RunInfo info;
  info.name = path.filename().string();
  info.workload = report.model;
  info.nodes = highest_node(report.history);
  info.versions = {{"format", std::string(to_text(report.format))}, {"model", report.model}};
  return info;
}

void take_run(const fs::path& run, report::ReportInput& input) {
  const Result<std::string> plan = os::read_file(run / report::file_names::kPlanExecuted);
  if (plan.ok()) input.plan_text = *plan;
  if (const std::optional<Plan> executed = executed_plan(run)) describe_system(*executed, input);
  const Result<report::VerdictRecord> record = read_verdict(run);
  input.summary.healed = record.ok() && record->healed;
}

void change_times(HistoryTable& history, const std::function<void(Op&)>& change) {
  HistoryTable changed;
  changed.reserve(history.size());
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op op = history.op(i);
    change(op);
    const Status added = changed.add(op);
    ORDEAL_CHECK(added.ok());  // It fitted into a table before.
  }
  history = std::move(changed);
}

/// Histories without times have all events at one moment. A picture needs room between them.
void spread_events(report::ReportInput& input) {
  change_times(input.history, [](Op& op) {
    op.time = milliseconds(op.index);
    op.intended.reset();
  });
  input.timed = false;
  input.time_note =
      "This history has no timestamps. Its events are drawn in order, one millisecond apart, so lengths and "
      "distances have no meaning.";
}

/// Other tools count from where they like, such as the time of day; pictures begin at zero. A clock that
/// began shortly before the history stays, so that page and checker give the same times.
Status fit_times(report::ReportInput& input) {
  if (input.history.empty()) return {};
  const Duration first = input.history.time(0);
  const Duration last = report::last_time(input.history);
  if (first == last && input.history.size() > 1) {
    spread_events(input);
    return {};
  }
  std::int64_t length = 0;
  if (__builtin_sub_overflow(last.ns(), first.ns(), &length)) {
    return Error{
        ErrorCode::kInvalidArgument,
        "cannot draw this history, because it spans more than 292 years. Times must be in nanoseconds"};
  }
  if (first >= Duration() && first <= Duration(length)) return {};
  change_times(input.history, [first](Op& op) {
    op.time = op.time - first;
    if (op.intended) op.intended = *op.intended - first;
  });
  input.time_note = fmt::format(
      "Times on this page count from the first event, which is at {} on the history's own clock. The "
      "checker's messages use the history's clock.",
      to_text(first));
  return {};
}

}  // namespace

std::optional<fs::path> run_directory(const fs::path& history) {
  if (history.filename() != report::file_names::kHistory) return {};
  return history.parent_path();
}

report::RunInfo describe_checked(const CheckReport& report, const fs::path& history) {
  if (const std::optional<fs::path> run = run_directory(history)) {
    if (Result<report::RunInfo> info = read_run_info(*run); info.ok()) return *std::move(info);
  }
  return describe_history(report, history);
}

Result<report::ReportInput> report_input(const RunResult& checked) {
  report::ReportInput input;
  input.history = checked.history;
  input.findings = checked.verdict.findings;
  input.info = checked.info;
  if (!checked.directory.empty()) {
    take_run(checked.directory, input);
  } else if (Status fitted = fit_times(input); !fitted.ok()) {
    return fitted.error();
  }
  input.rounds = checked.verdict.rounds;
  if (!checked.verdict.copies.empty()) input.joined = checked.verdict;
  input.beyond_promise = checked.beyond_promise;
  input.summary.vacuous = checked.verdict.vacuous;
  input.summary.unchecked = checked.verdict.unchecked;
  input.headline = checked.verdict.headline;  // The times above may be made up.
  return input;
}

}  // namespace ordeal::campaign
