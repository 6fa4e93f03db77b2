#include "tools/reproduce/failed_run.h"

#include "checkers/detail_members.h"
#include "checkers/driver/load_history.h"
#include "controller/campaign/check_run.h"
#include "controller/campaign/run_needs.h"
#include "controller/campaign/stored_run.h"
#include "controller/report/headline/headline.h"
#include "controller/report/headline/situation.h"
#include "controller/run/commands/command_terms.h"
#include "controller/store/store.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

/// A killed run has stored none, so it is checked now.
Result<report::VerdictRecord> verdict_of_run(const std::filesystem::path& run) {
  const auto stored = campaign::stored_evidence(run, campaign::executed_plan(run));
  if (!stored || !stored->was_killed) return campaign::read_verdict(run);
  CheckOptions options;
  options.limits.memory_bytes = campaign::check_memory_bytes({});
  Result<campaign::CheckedRun> checked = campaign::check_run(run / report::file_names::kHistory, options);
  if (!checked.ok()) return checked.error();
  return std::move(checked->run.verdict);
}

}  // namespace

bool FailedRun::is_attached() const {
  return std::ranges::count(info.repeat, "--attach") > 0;
}

std::string FailedRun::anomaly() const {
  const auto [finding, witness] = report::subject_of(verdict);
  return witness != nullptr ? witness->anomaly : finding != nullptr ? std::string(anomaly_of(*finding)) : "";
}

bool FailedRun::is_told_by_write() const {
  const report::Headline& headline = verdict.headline;
  return headline.checker == "footprints" ||
         (headline.checker.ends_with("-queue") && headline.kind == "lost write");
}

Duration FailedRun::shown_at() const {
  const Duration told = verdict.headline.time.value_or(verdict.length);
  if (!is_told_by_write()) return told;
  const auto round = std::ranges::find_if(verdict.rounds, [&](const report::RoundResult& each) {
    return each.outcome == report::RoundOutcome::kFailed && each.ended > told;
  });
  // The next fault begins where a round ends.
  return round == verdict.rounds.end() ? verdict.length : round->ended - milliseconds(1);
}

NodeId FailedRun::leader_at(Duration time) const {
  const auto leader = report::Situation(history, faults, info.leaders, info.nodes).leader(time);
  return leader ? leader->node : kNoNode;
}

Result<FailedRun> read_failed_run(std::filesystem::path path) {
  std::error_code error;
  if (std::filesystem::is_regular_file(path, error)) path = std::filesystem::absolute(path).parent_path();
  FailedRun run;
  // `latest` may be another run a moment later.
  run.directory = std::filesystem::canonical(path, error);
  Result<report::RunInfo> info = campaign::read_run_info(error ? path : run.directory);
  Result<report::VerdictRecord> verdict = info.ok() ? verdict_of_run(run.directory) : info.error();
  if (!verdict.ok())
    return invalid_argument(
        fmt::format("{}. Name the folder of a finished run, such as store/latest", verdict.error().message));
  if (verdict->verdict != report::RunVerdict::kInvalid)
    return invalid_argument(fmt::format("the run {} is {}. Name an invalid one", path.string(),
                                        report::to_text(verdict->verdict)));
  std::optional<Plan> plan = campaign::exact_plan(run.directory);
  if (!plan)
    return invalid_argument(
        fmt::format("{} has no {} that this Ordeal can read. Name a run of `ordeal run` or `ordeal search`",
                    path.string(), report::file_names::kPlanExecuted));
  if (plays_races(*plan))
    return invalid_argument(
        "a run of races cannot be shrunk or exported. Its report has the requests of each violation, their "
        "calls, and the command that repeats it");
  Result<LoadedHistory> loaded =
      load_history_file(run.directory / report::file_names::kHistory,
                        {.format = "jsonl", .memory_bytes = UINT64_MAX, .check_names = false});
  if (!loaded.ok()) return invalid_argument(loaded.error().message);
  run.history = std::move(loaded->history);
  run.info = *std::move(info);
  run.verdict = *std::move(verdict);
  run.plan = *std::move(plan);
  if (run.history.empty() || run.history.time(run.history.size() - 1) < run.verdict.length)
    return invalid_argument(
        fmt::format("the history of {} is incomplete. Copy the whole run", path.string()));
  // Earlier releases stored less of it.
  if (run.verdict.headline.checker.empty())
    run.verdict.headline =
        report::make_headline(run.history, run.verdict.findings, run.info.leaders, run.info.nodes);
  run.faults = report::faults_of(run.history);
  std::erase_if(run.faults, [](const report::FaultRecord& fault) { return !fault.began || fault.came_back; });
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    if (run.history.process(i) != kNemesisProcess || run.history.type(i) != OpType::kInvoke) continue;
    const Value value = run.history.op(i).value;
    run.requests.try_emplace(std::to_string(detail_number(value, "fault")), value);
  }
  std::erase_if(run.faults,
                [&](const report::FaultRecord& fault) { return !run.requests.contains(fault.id); });
  return run;
}

}  // namespace ordeal::reproduce
