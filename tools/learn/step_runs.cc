#include "controller/campaign/campaign.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/places.h"
#include "controller/timeline/faults.h"
#include "os/files.h"
#include "tools/learn/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

namespace ordeal::learn {
namespace {

/// A busy machine can starve a run of operations. This many inconclusive runs are repeated.
constexpr std::uint64_t kSpareRuns = 2;

std::uint64_t count_outcomes(const HistoryTable& history, OpType type, const std::string& name) {
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.type(i) == type && history.f_text(i) == name) ++count;
  }
  return count;
}

/// Such as "stale read during partition with writes". Different mistakes show at different moments.
std::string circumstances_of(const campaign::RunResult& run) {
  const report::Headline& headline = run.verdict.headline;
  if (!headline.time) return headline.kind;
  const Duration shown = *headline.time;
  std::vector<report::FaultRecord> faults = report::faults_of(run.history);
  std::erase_if(faults, [&](const report::FaultRecord& fault) { return fault.asked > shown; });
  if (faults.empty()) return headline.kind + " before faults";
  const report::FaultRecord& last = faults.back();
  const History history = run.history.to_history();
  const bool wrote = std::ranges::any_of(history, [&](const Op& op) {
    return op.type == OpType::kOk && op.f == "write" && op.time > last.probed && op.time <= shown;
  });
  return fmt::format("{} {} {} {} writes", headline.kind,
                     last.stop_asked.value_or(shown) < shown ? "after" : "during", last.kind,
                     wrote ? "with" : "without");
}

/// Why a run does not count as valid.
std::optional<StepResult> find_flaw(const RunsStep& step, const campaign::RunResult& run) {
  const report::VerdictRecord& record = run.verdict;
  if (record.verdict == report::RunVerdict::kVacuous)
    return failed("vacuous",
                  fmt::format("The run is vacuous: {}.", fmt::join(texts_of(record.vacuous), "; ")));
  if (record.verdict != report::RunVerdict::kValid) {
    return failed(std::string(to_text(record.verdict)),
                  fmt::format("The run is {}. {}", to_text(record.verdict), record.headline.text),
                  circumstances_of(run));
  }
  for (const OpType type : {OpType::kOk, OpType::kFail}) {
    for (const auto& [name, least] : type == OpType::kOk ? step.ok_min : step.fail_min) {
      const std::uint64_t count = count_outcomes(run.history, type, name);
      if (count >= least) continue;
      const char* word = type == OpType::kOk ? "ok" : "fail";
      return failed(fmt::format("too-few-{}", word),
                    fmt::format("The run has {} `{}` operations with the outcome `{}`. It needs at least {}.",
                                count, name, word, least),
                    name);
    }
  }
  return std::nullopt;
}

StepResult explain_refusal(const Error& error) {
  if (error.code != ErrorCode::kUnsupported && error.code != ErrorCode::kPermissionDenied)
    return failed("no-run", "The run could not be completed: " + error.message);
  return cannot_run(fmt::format(
      "This machine cannot run real nodes: {}\n`ordeal doctor` says what is missing.", error.message));
}

StepResult run_real(const RunsStep& step, campaign::CampaignOptions options, bool kept) {
  if (const Status fit = campaign::prepare_campaign(options); !fit.ok()) {
    // None of the student's programs has run yet, so only a wrong file is the student's fault.
    const bool wrong_file = fit.error().code == ErrorCode::kInvalidArgument;
    return explain_refusal(wrong_file ? fit.error() : Error{ErrorCode::kUnsupported, fit.error().message});
  }
  const bool seeks_bug = step.verdict == report::RunVerdict::kInvalid;
  for (std::uint64_t valid = 0, inconclusive = 0;; options.plan.seed = options.seed() + 1) {
    const Result<campaign::RunResult> run = campaign::run_campaign(options);
    if (!run.ok()) return explain_refusal(run.error());
    const bool invalid = run->verdict.verdict == report::RunVerdict::kInvalid;
    if (invalid && seeks_bug) return passed(run->verdict.headline.text);
    const std::optional<StepResult> flaw = find_flaw(step, *run);
    if (!invalid && (flaw ? ++inconclusive <= kSpareRuns : ++valid < step.runs)) continue;
    if (!flaw && !seeks_bug)
      return passed(step.runs == 1 ? "The run is valid." : fmt::format("{} runs are valid.", step.runs));
    StepResult result =
        flaw.value_or(failed("missed", fmt::format("The bug did not appear in {} runs.", step.runs)));
    if (seeks_bug) result.evidence = print_plan(options.plan);
    if (kept) result.message += fmt::format("\nReport: {}", (run->directory / "report.html").string());
    return result;
  }
}

}  // namespace

Result<StepResult> run_step(const RunsStep& step, const StepContext& context) {
  StepContext system = context;
  system.scratch /= "system";
  if (Status assembled = assemble_files(system, step.files); !assembled.ok()) return assembled.error();
  campaign::PlanOptions wanted{.plan_file = step.plan.file, .text = "", .system = system.scratch};
  for (const auto& [name, value] : step.options) wanted.settings.push_back(fmt::format("{}={}", name, value));
  if (step.plan.may_change.empty()) {
    const Result<std::string> text = os::read_file(system.scratch / step.plan.file, 1 << 20);
    if (!text.ok()) return cannot_run(text.error().message);
    if (const auto plan = parse_plan_for(*text, step.plan.file, system.scratch.string()); !plan.ok())
      return cannot_run(plan.error().message);
    wanted.text = *text;
  } else {
    Result<StepResult> read = read_edited_plan(step.plan, context, *wanted.text);
    if (!read.ok() || read->outcome != Outcome::kPassed) return read;
  }
  const Result<campaign::MadePlan> made = campaign::make_plan(wanted);
  if (!made.ok()) return explain_refusal(made.error());
  campaign::CampaignOptions options;
  options.plan = made->plan;
  options.system = made->system;
  if (!options.plan.random_faults && options.plan.fault_events.size() < step.faults_min) {
    return failed("too-few-faults", fmt::format("{} lists {} faults. It needs at least {}.", step.plan.file,
                                                options.plan.fault_events.size(), step.faults_min));
  }
  options.plan.seed = context.work.sweep_seed;
  options.place = env::find_place(env::kDefaultPlace);
  options.store = (context.keep.empty() ? context.scratch : context.keep) / "store";
  StepResult result = run_real(step, std::move(options), !context.keep.empty());
  if (std::error_code ignored; result.outcome == Outcome::kCannotRun &&
                               std::filesystem::exists(system.scratch / "recorded.jsonl", ignored))
    result.message += "\nYou can study a recorded run instead: ordeal check recorded.jsonl";
  return result;
}

}  // namespace ordeal::learn
