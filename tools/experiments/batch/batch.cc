#include "tools/experiments/batch/batch.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/store/store.h"
#include "tools/experiments/finding.h"
#include "tools/experiments/pages/experiment_page.h"
#include "tools/experiments/result_json.h"
#include "tools/experiments/tree.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <list>

namespace ordeal::experiments {
namespace {

/// One experiment, in the environments that were asked for.
class ExperimentWork {
 public:
  ExperimentWork(const ChosenExperiment& chosen, const BatchOptions& options, const env::Place& real,
                 const BatchObserver& observer)
      : experiment_(*chosen.experiment),
        command_(chosen.command),
        options_(options),
        observer_(observer),
        folder_(options.store, experiment_) {
    add_runner(nullptr, kSimulator);
    add_runner(&real, real.name);
  }

  [[nodiscard]] const std::string& name() const { return experiment_.name; }
  /// False: the file is not for the environment that was asked for.
  [[nodiscard]] bool applies() const { return !runners_.empty(); }
  /// In a word or two, for the table at the end.
  [[nodiscard]] const std::string& outcome() const { return outcome_; }
  void set_outcome(std::string outcome) { outcome_ = std::move(outcome); }

  [[nodiscard]] double seconds_left() const {
    double sum = 0;
    for (const Runner& runner : runners_) sum += runner.estimate_seconds(runner.missing());
    return sum;
  }

  [[nodiscard]] std::uint64_t runs_left() const {
    std::uint64_t sum = 0;
    for (const Runner& runner : runners_) sum += runner.missing().size();
    return sum;
  }

  [[nodiscard]] Status prepare() {
    for (Runner& runner : runners_) {
      const bool simulates = runner.environment() == kSimulator;
      if (options_.judge ? !(repeats_examples() && simulates) : runner.missing().empty() && !simulates)
        continue;
      const Status prepared = runner.prepare();
      if (prepared.ok()) continue;
      const bool could_simulate = &runner != &runners_.front();
      return Error{prepared.error().code,
                   fmt::format("{}: {}{}", name(), prepared.error().message,
                               could_simulate ? "\nTo use the simulator alone, add --env sim." : "")};
    }
    return {};
  }

  /// Returns the exit code. `later_seconds`: of the experiments after this one. `shard` may be null.
  [[nodiscard]] Result<int> run(double later_seconds, shards::ShardWriter* shard) {
    const std::optional<Claim>& claim = experiment_.claim;
    const bool has_cure = claim && claim->outage && claim->expect == Answer::kRefuted;
    observer_.say(fmt::format("{}: {}{}", name(), has_cure ? "The cure should refute this: " : "",
                              experiment_.statement));
    if (has_cure) {
      const Tree written = read_tree(experiment_.text, name()).value();
      for (const Tree& change : written.at("rival").at("with").items)
        observer_.say(terminal_text(fmt::format("  the cure sets {} to {}", change.key, tree_words(change))));
    }
    if (std::error_code ignored;
        !exists(folder_.path(), ignored) && exists(folder_.path().parent_path(), ignored))
      observer_.say(
          "  note: the stored results are of other plans, another build, or other files in the system's "
          "folder. To leave a file out, list it in .ordealignore");
    if (options_.dry_run) print_plans();
    for (Runner& runner : runners_) {
      for (const std::string& note : runner.damaged()) observer_.say("  note: " + note);
      if (repeats_examples() && runner.missing().empty()) {
        if (const Status stored = runner.store_examples(); !stored.ok()) return stored.error();
      }
      if (options_.judge || campaign::interrupted()) continue;
      const std::vector<RunKey> missing = runner.missing();
      const double estimate = runner.estimate_seconds(missing);
      observer_.say(missing.empty() ? fmt::format("  {}: all runs are in the store", runner.environment())
                                    : fmt::format("  {}: {} runs to do, about {}", runner.environment(),
                                                  missing.size(), time_words(estimate)));
      if (options_.dry_run) continue;
      const Status made = shard != nullptr ? run_missing_of_shard(runner, *shard)
                                           : run_missing(runner, later_seconds + seconds_left() - estimate);
      if (!made.ok()) {
        (void)write_report();  // Ignored: the first error is the one to tell.
        return made.error();
      }
    }
    return options_.dry_run ? kExitValid : conclude();
  }

 private:
  /// A shard may come from someone else, so a merge never starts the program that its record names.
  [[nodiscard]] bool repeats_examples() const {
    return options_.merged && std::ranges::none_of(experiment_.plans, [](const Variant& one) {
             return one.plan.maelstrom.has_value();
           });
  }

  void add_runner(const env::Place* place, std::string_view environment) {
    const std::uint32_t planned = experiment_.rounds_in(environment);
    if (planned == 0 ||
        (!options_.command.environment.empty() && options_.command.environment != environment))
      return;
    const std::uint32_t rounds =
        options_.command.runs == 0 ? planned : std::min(planned, options_.command.runs);
    runners_.emplace_back(
        experiment_, folder_,
        RunnerOptions{place, rounds, options_.shard.value_or(Shard()), options_.jobs, options_.command.argv});
  }

  void print_plans() const {
    for (std::size_t i = 0; i < experiment_.plans.size(); ++i) {
      const Variant& plan = experiment_.plans[i];
      observer_.say(fmt::format("  plan {} ({} of load){}{}", i + 1,
                                time_words(plan.plan.time_limit.seconds()), plan.label.empty() ? "" : ": ",
                                plan.label));
    }
  }

  Status run_missing(Runner& runner, double later_seconds) const {
    Status status = folder_.create();
    const Runner::OnProgress show = observer_.watch(runner.environment(), later_seconds);
    if (status.ok()) status = runner.run(show);
    return status.ok() ? runner.store_examples() : status;
  }

  Status run_missing_of_shard(Runner& runner, shards::ShardWriter& shard) const {
    const shards::ShardProgress before = shard.progress();
    const std::uint64_t elsewhere = before.total - runner.missing().size();
    Status status = folder_.create();
    if (status.ok()) {
      status = runner.run([&](const RunnerProgress& progress) {
        shard.show(before.done + progress.done, elsewhere + progress.done + progress.left, 0);
      });
    }
    shard.show(before.done + runner.done(), elsewhere + runner.done() + runner.missing().size(), 0);
    return status.ok() && !is_part() ? runner.store_examples() : status;
  }

  /// The only shard of one has all runs, and gives the verdict too.
  [[nodiscard]] bool is_part() const { return options_.shard && options_.shard->count > 1; }

  [[nodiscard]] Result<Results> write_report() const {
    Results results = folder_.read_results();
    if (results.leading() == nullptr) return results;
    const Status written =
        folder_.write_results(results, render_experiment_page(experiment_, results, command_));
    if (!written.ok()) return written.error();
    return results;
  }

  Result<int> conclude() {
    if (is_part() && !campaign::interrupted()) {
      outcome_ = "shard done";
      return kExitValid;
    }
    const Result<Results> results = write_report();
    if (!results.ok()) return results.error();
    const Judgement* counting = nullptr;
    bool complete = !options_.shards_missing;
    for (const Runner& runner : runners_) {
      const std::size_t missing = runner.missing().size();
      complete = complete && missing == 0;
      if (missing > 0) observer_.say(fmt::format("  {}: {} runs are missing", runner.environment(), missing));
      for (const Judgement& judgement : results->environments) {
        if (missing > 0 || judgement.environment != runner.environment()) continue;
        // A void result must be seen, or nobody would repair the experiment.
        const bool is_outranked = counting != nullptr && counting->is_decisive && !judgement.is_decisive;
        if (!is_outranked || judgement.answer == Answer::kVoid) counting = &judgement;
        print_judgement(judgement);
      }
    }
    const std::string disagreement = disagreement_sentence(*results);
    if (!disagreement.empty()) observer_.say("  " + disagreement);
    complete = complete && counting != nullptr;
    outcome_ = complete ? verdict_words(*counting) : "incomplete";
    if (complete) print_finding(*counting);
    observer_.say("verdict: " + outcome_);
    if (results->leading() != nullptr)
      observer_.say("report: " + (folder_.path() / report::file_names::kReport).string());
    const int code = complete ? exit_code(experiment_, counting->answer) : kExitUnknown;
    record(*results, complete ? counting : nullptr, code);
    return code;
  }

  void print_finding(const Judgement& judgement) const {
    const std::optional<Claim>& claim = experiment_.claim;
    if (!claim) return;
    const bool is_expected = claim->expect == judgement.answer;
    std::string_view lead;
    if (claim->outage && is_expected) {
      lead = judgement.answer == Answer::kSupported ? "the outage showed" : "the cure prevented the outage";
    } else if (has_stance(experiment_)) {
      const Outcome outcome = outcome_of(experiment_, judgement.answer);
      lead = outcome == Outcome::kBeyond ? "the episode does not answer this" : to_text(outcome);
    } else if (!is_expected || claim->finding.empty()) {
      return;
    }
    observer_.say(fmt::format("{}{}{}", lead, lead.empty() ? "" : ": ", finding_of(experiment_, judgement)));
  }

  /// `judgement` is null if runs are missing.
  void record(const Results& results, const Judgement* judgement, int code) const {
    report::CommandResult result{name(), code,
                                 judgement != nullptr ? std::string(to_text(judgement->answer)) : outcome_,
                                 fmt::format("{}: {}", outcome_, experiment_.statement)};
    if (judgement != nullptr) {
      for (const std::string& sentence : finding_sentences(experiment_, *judgement))
        result.text += sentence + "\n";
    }
    if (results.leading() != nullptr) {
      result.report = folder_.path() / report::file_names::kReport;
      if (Result<Value> details = parse_json(print_results(experiment_, results)); details.ok())
        result.details = *std::move(details);
    }
    observer_.concluded(std::move(result));
  }

  void print_judgement(const Judgement& judgement) const {
    const std::uint32_t planned = experiment_.rounds_in(judgement.environment);
    const bool reduced = judgement.rounds > 0 && judgement.rounds < planned;
    observer_.say(fmt::format(
        "  {}: {}{}", judgement.environment, to_text(judgement.answer),
        reduced ? fmt::format(" (from {} of the {} planned runs per plan)", judgement.rounds, planned) : ""));
    for (const std::string& sentence : finding_sentences(experiment_, judgement))
      observer_.say("    " + sentence);
    if (const std::string other = violations_sentence(experiment_, judgement); !other.empty())
      observer_.say("    note: " + other);
  }

  [[nodiscard]] std::string verdict_words(const Judgement& judgement) const {
    std::string words(to_text(judgement.answer));
    if (!experiment_.claim || !experiment_.claim->expect) return words;
    const Answer expect = *experiment_.claim->expect;
    return words + (expect == judgement.answer ? ", as predicted"
                                               : fmt::format(", but the prediction was {}", to_text(expect)));
  }

  const Experiment& experiment_;
  std::string command_;
  const BatchOptions& options_;
  const BatchObserver& observer_;
  ResultFolder folder_;
  std::list<Runner> runners_;  ///< the simulator first
  std::string outcome_;        ///< empty: it has not run yet
};

/// Returns the worst exit code of those that cannot run, and gives each of them its outcome.
int prepare_all(std::list<ExperimentWork>& all, const BatchOptions& options, const BatchObserver& observer) {
  const bool any =
      std::any_of(all.begin(), all.end(), [](const ExperimentWork& work) { return work.applies(); });
  if (!any) {
    return observer.failed(invalid_argument(fmt::format(
                               "{} cannot run with --env {}. Its 'environments' or its system rule that out.",
                               all.front().name(), options.command.environment)),
                           Stage::kBeforeRun);
  }
  int worst = kExitValid;
  for (ExperimentWork& work : all) {
    if (!work.applies()) {
      work.set_outcome("skipped: not for --env " + options.command.environment);
    } else if (const Status prepared = work.prepare(); !prepared.ok()) {
      worst = worst_exit(worst, observer.failed(prepared.error(), Stage::kRun));
      work.set_outcome("cannot run here");
    }
  }
  return worst;
}

}  // namespace

std::string time_words(double seconds) {
  if (seconds < 100) return fmt::format("{:.0f} s", std::ceil(seconds));
  return seconds < 6000 ? fmt::format("{:.0f} min", seconds / 60) : fmt::format("{:.1f} h", seconds / 3600);
}

Result<BatchResult> run_all(const std::vector<ChosenExperiment>& chosen, const BatchOptions& options,
                            const env::Place& real, const BatchObserver& observer) {
  std::list<ExperimentWork> all;  // Runners refer to their folders, so nothing may move.
  for (const ChosenExperiment& one : chosen) all.emplace_back(one, options, real, observer);
  int worst = prepare_all(all, options, observer);
  const auto is_ready = [](const ExperimentWork& work) { return work.applies() && work.outcome().empty(); };
  double later = 0;
  for (const ExperimentWork& work : all) later += is_ready(work) ? work.seconds_left() : 0;
  const double total = later;

  campaign::end_at_next_chance();
  std::optional<shards::ShardWriter> shard;
  if (options.shard && !options.dry_run) {
    std::uint64_t runs = 0;
    for (const ExperimentWork& work : all) runs += is_ready(work) ? work.runs_left() : 0;
    Result<shards::ShardWriter> begun = begin_experiment_shard(chosen, options.command, options.store,
                                                               *options.shard, runs, observer.of_shard);
    if (!begun.ok()) return begun.error();
    shard.emplace(*std::move(begun));
  }
  for (ExperimentWork& work : all) {
    if (!is_ready(work) || campaign::interrupted()) continue;
    later -= work.seconds_left();
    const Result<int> code = work.run(later, shard ? &*shard : nullptr);
    if (!code.ok()) work.set_outcome("error");
    worst = worst_exit(worst, code.ok() ? *code : observer.failed(code.error(), Stage::kRun));
    if (all.size() > 1) observer.say("");
  }
  BatchResult result{worst, std::move(shard), {}};
  if (all.size() == 1) return result;
  for (const ExperimentWork& work : all) {
    if (!work.outcome().empty())
      result.summary.push_back(fmt::format("{:<32} {}", work.name(), work.outcome()));
  }
  if (options.dry_run) result.summary.push_back(fmt::format("In all, about {}.", time_words(total)));
  return result;
}

}  // namespace ordeal::experiments
