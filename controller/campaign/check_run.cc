#include "controller/campaign/check_run.h"

#include "checkers/final_reads.h"
#include "common/user_text.h"
#include "controller/campaign/check_report.h"
#include "controller/campaign/finish.h"
#include "controller/campaign/stored_run.h"
#include "controller/plan/system_kind.h"
#include "controller/report/headline/subject.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/external/foreign.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/program_checker.h"
#include "controller/systems/external/program_model.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/system_under_test.h"
#include "controller/verdict/copies.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::campaign {
namespace {

bool has_stored_program_finding(const std::filesystem::path& run) {
  const Result<report::VerdictRecord> record = read_verdict(run);
  return record.ok() && std::ranges::any_of(record->findings, [](const Finding& finding) {
           return finding.checker == env::kProgramCheckerName;
         });
}

bool had_checker_program(const std::filesystem::path& run, const Plan& plan) {
  if (!system_kind(plan).has_folder) return false;
  return (has_own_workload(plan) && plan.system.level.empty()) ||
         env::load_checker_programs(run / env::kSystemCopy, plan).ok() || has_stored_program_finding(run);
}

std::unique_ptr<Checker> withheld_program(const std::filesystem::path& run) {
  return env::make_withheld_checker(
      fmt::format("this run has a checker program, which was not run, because a store may come from someone "
                  "else. If you trust the run's own copy, add --system {}",
                  terminal_text((run / env::kSystemCopy).string(), 4096)));
}

/// The checkers with which the run judged itself. Sets the model that goes with them.
Result<std::vector<std::unique_ptr<Checker>>> planned_checkers(const std::filesystem::path& run,
                                                               const std::optional<Plan>& plan,
                                                               const std::string& system,
                                                               CheckOptions& options) {
  options.model = model_of_workload(run);
  std::vector<std::unique_ptr<Checker>> checkers = checkers_of_workload(run);
  if (!plan && !has_schedule(run) && has_stored_program_finding(run))
    checkers.push_back(
        env::make_withheld_checker("this run has a checker program, which cannot run, because "
                                   "plan.executed.yaml is missing or damaged"));
  if (!plan) return checkers;
  const Result<std::filesystem::path> folder =
      system.empty() ? std::filesystem::path() : env::exact_system_folder(system);
  if (!folder.ok()) return folder.error();
  const Result<env::CheckerPrograms> programs =
      system.empty() ? env::CheckerPrograms()
                     : env::load_checker_programs(*folder, exact_plan(run).value_or(*plan));
  if (!programs.ok()) return programs.error();
  if (programs->model) checkers.insert(checkers.begin(), env::make_model_program_checker(*programs->model));
  if (programs->check) checkers.push_back(env::make_program_checker(*programs->check));
  if (system.empty() && had_checker_program(run, *plan)) checkers.push_back(withheld_program(run));
  if (has_own_workload(*plan) || programs->model)
    options.model = programs->model ? kOwnModel : plan->system.level;
  if (uses_commands(*plan) && (options.prove || options.minimise))
    return invalid_argument(
        "--certificate and --minimise do not work with a system's commands. Leave them out");
  if (!has_own_workload(*plan)) return checkers;
  if (!options.model.empty()) return checkers;
  if (options.prove || options.minimise)
    return invalid_argument(
        "--certificate and --minimise do not work with a checker program. Leave them out");
  options.model = "availability";  // It assumes nothing about the operations.
  return checkers;
}

/// check_file gives no verdict on such a history, because it cannot know the cause. A run that has ended
/// names the cause in its own verdict, so its checkers speak for themselves.
bool lacks_answers(const CheckReport& file) {
  Finding trial{"", Verdict::kValid, "", {}, {}};
  require_final_reads(file.history, trial);
  return !file.transactions && (file.operations == 0 || trial.verdict != Verdict::kValid);
}

/// Reduces the history to the violation that the headline tells.
Status minimise_headline(const RunResult& run, const CheckOptions& options, CheckReport& file) {
  const report::Subject subject = report::subject_of(run.verdict);
  Finding told = subject.finding != nullptr ? *subject.finding : file.findings.front();
  if (std::optional<Witness> witness = report::told_witness(run.history, run.verdict)) {
    // The minimiser tries hardest to keep the first step.
    std::stable_partition(witness->stuck.begin(), witness->stuck.end(), [&](const WitnessStep& step) {
      return step.invoke == run.verdict.headline.offending;
    });
    told.witnesses = {*std::move(witness)};
  }
  Result<History> small = minimise_finding(file, run.history, told, options);
  if (!small.ok()) return small.error();
  file.minimised = *std::move(small);
  return {};
}

/// Checks the other copies of a run as `own` was checked, and gives that the verdict for all.
void check_copies(const std::filesystem::path& run, const CheckLimits& limits, const std::string& system,
                  report::VerdictRecord& own) {
  const Result<report::VerdictRecord> stored = read_verdict(run);
  if (!stored.ok() || stored->copy == 0) return;
  CheckOptions options;
  options.limits = limits;
  verdict::CopyRecords records{{stored->copy, own}};
  for (const report::CopyResult& copy : stored->copies) {
    const Result<CheckedRun> checked =
        check_run(report::copy_folder(run, copy.number) / report::file_names::kHistory, options, system);
    records.emplace(copy.number,
                    checked.ok() ? Result<report::VerdictRecord>(checked->run.verdict) : checked.error());
  }
  own = verdict::join_copies(stored->copy, records);
}

/// Default limits may accuse or clear the system, so a verdict that rests on them must be the run's own.
Status doubt_default_limits(const std::filesystem::path& run, verdict::Decision& decision) {
  using report::RunVerdict;
  const Result<report::VerdictRecord> own = read_verdict(run);
  const bool is_decided = decision.verdict == RunVerdict::kValid || decision.verdict == RunVerdict::kInvalid;
  if (is_decided && (!own.ok() || own->verdict != decision.verdict))
    return invalid_argument(
        "the run's system/system.yaml is missing or damaged, so its time limits are unknown. Copy the whole "
        "run again, or check only its history with --model");
  decision.unchecked.push_back(
      {"default-limits",
       "the system's own time limits and faults, because the run's system.yaml is missing or damaged"});
  return {};
}

}  // namespace

Result<CheckedRun> check_run(const std::string& history, CheckOptions options, const std::string& system) {
  const std::optional<std::filesystem::path> run = run_directory(history);
  // Whoever names a model wants to know that alone.
  const bool as_planned = run && options.model.empty();
  std::optional<Plan> plan = run ? executed_plan(*run) : std::nullopt;
  const bool lacks_limits = plan && system_kind(*plan).has_folder &&
                            !env::restore_system(*run / env::kSystemCopy, *plan) &&
                            (system.empty() || !env::restore_system(system, *plan));
  if (!system.empty() && (!as_planned || !plan))
    return invalid_argument(
        "--system needs the folder of a stored run, and cannot be combined with --model or --model-program");
  std::vector<std::unique_ptr<Checker>> checkers;
  if (as_planned) {
    auto planned = planned_checkers(*run, plan, system, options);
    if (!planned.ok()) return planned.error();
    checkers = *std::move(planned);
    options.checkers = checkers;
  }
  // The simulator's invariants alone judged such a run, or a node's own checks, or the verdict's own rules.
  const bool has_no_model = as_planned && checkers.empty() &&
                            (has_schedule(*run) || (plan && (plan->maelstrom || uses_commands(*plan))));
  if (has_no_model) options.model = "availability";  // It assumes nothing about the operations.
  // Not by check_file, because the headline chooses the violation.
  const bool minimise = std::exchange(options.minimise, false);
  if (Status fit = minimise ? check_minimisable(options.model) : Status(); !fit.ok()) return fit.error();
  report::ReportInput input;
  // Before the history is read: a run that ends meanwhile must not lend its verdict to a part of its history.
  if (run) input.stored = stored_evidence(*run, plan);
  options.is_cut_short = input.stored && input.stored->was_killed;
  Result<CheckReport> file = check_file(history, options);
  if (!file.ok()) return file.error();
  if (as_planned && plan && has_own_workload(*plan) && plan->system.level.empty() &&
      options.model != kOwnModel)
    file->model = env::kProgramCheckerName;
  if (has_no_model && plan && uses_commands(*plan)) file->model = plan->system.level;
  if (input.stored) {
    input.stored->as_planned = as_planned && !file->transactions;
    input.stored->has_other_checker = !system.empty();
  }
  const bool names_cause = input.stored && input.stored->record.ok() &&
                           input.stored->record->verdict != report::RunVerdict::kValid;
  if (names_cause && !checkers.empty() && lacks_answers(*file))
    file->findings = check_history(file->history, checkers, options.limits);
  input.info = describe_checked(*file, history);
  if (!has_no_model) input.findings = file->findings;
  input.history = std::exchange(file->history, {});
  const FinishOptions finish{.plan = plan ? &*plan : nullptr};
  verdict::Decision decision = decide_run(finish.plan, input);
  if (Status same = as_planned && lacks_limits ? doubt_default_limits(*run, decision) : Status(); !same.ok())
    return same.error();
  Result<RunResult> result = finish_run(std::move(input), std::move(decision), finish);
  if (!result.ok()) return result.error();
  if (run && read_run_info(*run).ok()) result->directory = run->empty() ? "." : *run;
  if (as_planned) check_copies(*run, options.limits, system, result->verdict);
  if (Status made = minimise ? minimise_headline(*result, options, *file) : Status(); !made.ok())
    return made.error();
  return CheckedRun{*std::move(result), *std::move(file)};
}

}  // namespace ordeal::campaign
