#include "controller/campaign/finish.h"

#include "controller/campaign/round_logs.h"
#include "controller/report/headline/headline.h"
#include "controller/systems/builtin/builtin_system.h"
#include "controller/systems/system_under_test.h"

#include <utility>

namespace ordeal::campaign {
namespace {

/// The phase of a run that was cut short, in run.json.
constexpr std::string_view kLoadCutShort = "load, ended by a violation";

std::vector<report::PhaseSpan> phase_spans(const RunSummary& summary) {
  std::vector<report::PhaseSpan> spans;
  for (const PhaseTime& time : summary.phases) {
    const bool cut_short = time.phase == RunPhase::kLoad && summary.stopped_at_violation;
    spans.push_back({std::string(cut_short ? kLoadCutShort : to_text(time.phase)), time.from, time.to});
  }
  return spans;
}

Status write_result(const report::RunDirectory& run, report::ReportInput& input,
                    const report::VerdictRecord& verdict, const FinishOptions& options) {
  const PlayerSource& player = options.player;
  Status status = run.write_run_info(input.info);
  if (status.ok())
    status = run.write_verdict(
        verdict, options.join ? report::file_names::kHeldVerdict : report::file_names::kVerdict);
  if (!status.ok() || !options.reports ||
      (!options.reports_valid && verdict.verdict == report::RunVerdict::kValid))
    return status;
  // Before the report, which links to it. A run whose player fails still gets its report.
  const Status played = player.plan != nullptr
                            ? write_player(run.path(), player, input.history, verdict, input.info)
                            : Status();
  for (const report::RunFile& file : report::list_files(run.path())) input.files.push_back(file.path);
  const std::filesystem::path logs = env::RunFolders{run.path(), ""}.logs();
  input.logs = RoundLogs::read(run.path(), logs, input.info.node_names).timed_lines(verdict.headline.time);
  if (options.join) {
    // The other copies have reports of their own, and their folders are about to move.
    std::erase_if(input.files,
                  [](const std::string& file) { return file.starts_with(report::file_names::kCopies); });
    input.files.emplace_back(report::file_names::kVerdict);
  }
  const Result<std::string> html = report::render_report(input);
  status = html.ok() ? run.write_report(*html) : Status(html.error());
  return status.ok() ? played : status;
}

}  // namespace

void describe_system(const Plan& plan, report::ReportInput& input) {
  input.options = plan.system.options;
  input.options.insert(plan.node_flags.begin(), plan.node_flags.end());
  for (const std::string& plant : plan.plants) {
    if (const std::string_view text = env::plant_text(plant); !text.empty()) input.plant_texts[plant] = text;
  }
}

verdict::Decision decide_run(const Plan* plan, report::ReportInput& input) {
  // A stored history that is checked again has no run loop, and keeps the phases that it has.
  if (!input.summary.phases.empty()) input.info.phases = phase_spans(input.summary);
  if (!input.summary.rounds.empty()) input.info.rounds = input.summary.rounds;
  return verdict::decide(plan, input.history, input);
}

Result<RunResult> finish_run(report::ReportInput input, verdict::Decision decision,
                             const FinishOptions& options) {
  RunResult result;
  if (options.plan != nullptr) describe_system(*options.plan, input);
  if (const std::optional<verdict::NewSymptom>& told = decision.new_symptom) {
    input.headline =
        report::make_headline(input.history, {told->finding}, input.info.leaders, input.info.nodes);
    if (told->finding.witnesses.size() <= 1) input.headline->witness = told->witness;
  }
  input.without_known = decision.without_known;
  input.findings = std::move(decision.findings);
  input.excused = std::move(decision.excused);
  input.rounds = std::move(decision.rounds);
  input.summary.vacuous = std::move(decision.vacuous);
  input.summary.unchecked = std::move(decision.unchecked);
  input.beyond_promise = input.beyond_promise || decision.beyond_promise;
  result.agreement = decision.agreement;
  result.verdict = report::make_verdict(input);
  if (options.join) input.joined = result.verdict = options.join(std::move(result.verdict));
  if (options.directory != nullptr) {
    if (Status written = write_result(*options.directory, input, result.verdict, options); !written.ok())
      return written.error();
    result.directory = options.directory->path();
  }
  result.beyond_promise = input.beyond_promise;
  result.info = std::move(input.info);
  result.history = std::move(input.history);
  return result;
}

}  // namespace ordeal::campaign
