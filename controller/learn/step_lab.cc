// The two kinds of step that run the student's nodes on Maelstrom's protocol.

#include "controller/campaign/campaign.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/pipes/pipes.h"
#include "controller/env/places.h"
#include "controller/learn/lab_program.h"
#include "controller/learn/play.h"
#include "os/files.h"
#include "os/percent.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::learn {
namespace {

/// For a failure that a stall of the machine could explain.
constexpr int kLabTries = 2;

std::string player_link(const std::filesystem::path& folder) {
  return fmt::format("\nWatch it: file://{}#violation",
                     os::percent_encode((folder / player::kPlayerFile).string(), os::Slash::kKeep));
}

StepResult explain_scenario(const std::string& name, const script::Failure& failure, const std::string& page,
                            const std::filesystem::path& keep) {
  if (failure.problem.empty()) return cannot_run(failure.text);
  StepResult result =
      failed(failure.problem, fmt::format("Scenario: {}\n{}\n{}", name, failure.rule, failure.text), name);
  if (keep.empty()) return result;
  const Status written = os::replace_file(keep / player::kPlayerFile, page, os::Durable::kNo);
  result.message += written.ok() ? player_link(keep) : "\n" + written.error().message;
  return result;
}

StepResult explain_cluster_run(const campaign::RunResult& run, bool kept) {
  const report::VerdictRecord& record = run.verdict;
  std::string text =
      fmt::format("With seed {}, the run is {}.\n{}\n{}", run.info.seed, to_text(record.verdict),
                  record.headline.text, fmt::join(texts_of(record.vacuous), "\n"));
  for (const Finding& finding : record.findings) {
    if (record.headline.text.empty() && finding.verdict != Verdict::kValid) text += "\n" + finding.why;
  }
  if (kept)
    text += fmt::format("{}\nReport and logs: {}", player_link(run.directory), run.directory.string());
  return failed(std::string(to_text(record.verdict)), text, record.headline.kind);
}

}  // namespace

Result<StepResult> run_step(const ScriptStep& step, const StepContext& context) {
  std::vector<std::string> command;
  Result<StepResult> result = build_lab_program(context, command);
  if (!result.ok() || result->outcome != Outcome::kPassed) return result;
  int plays = 0;
  for (const script::Scenario& scenario : step.scenarios) {
    for (int tries = 1;; ++tries) {
      const script::Played played = script::play_scenario(
          scenario, command, context.scratch / fmt::format("data-{}", ++plays), context.work.sweep_seed);
      if (!played.failure) break;
      if (!played.failure->timed || tries == kLabTries)
        return explain_scenario(scenario.name, *played.failure, played.page, context.keep);
      result->message += fmt::format("'{}' passed only at the second try. The first ended so:\n{}\n",
                                     scenario.name, played.failure->text);
    }
  }
  return result;
}

Result<StepResult> run_step(const ClusterStep& step, const StepContext& context) {
  const std::filesystem::path file = context.work.lesson->folder / "start" / step.plan;
  const Result<campaign::MadePlan> made = campaign::make_plan({.plan_file = file});
  if (!made.ok()) return cannot_run(made.error().message);
  campaign::CampaignOptions options;
  options.plan = made->plan;
  if (!options.plan.maelstrom) return cannot_run(file.string() + " needs the section `maelstrom`.");
  std::vector<std::string> command;
  Result<StepResult> built = build_lab_program(context, command);
  if (!built.ok() || built->outcome != Outcome::kPassed) return built;
  options.plan.maelstrom->bin = command.front();
  options.plan.maelstrom->args.assign(command.begin() + 1, command.end());
  options.plan.seed = context.work.sweep_seed;
  options.place = env::find_place(env::pipes::kPlaceName);
  options.store = (context.keep.empty() ? context.scratch : context.keep) / "store";
  std::string notes;
  int inconclusive = 0;
  for (std::uint64_t valid = 0; valid < step.runs; options.plan.seed = options.seed() + 1) {
    const Result<campaign::RunResult> run = campaign::run_campaign(options);
    if (!run.ok()) return cannot_run(run.error().message);
    const report::RunVerdict verdict = run->verdict.verdict;
    if (verdict == report::RunVerdict::kValid) {
      ++valid;
    } else if (verdict == report::RunVerdict::kInvalid || ++inconclusive == kLabTries) {
      return explain_cluster_run(*run, !context.keep.empty());
    }
    notes += fmt::format("With seed {}, the run is {}.\n", options.seed(), to_text(verdict));
  }
  return passed(notes);
}

}  // namespace ordeal::learn
