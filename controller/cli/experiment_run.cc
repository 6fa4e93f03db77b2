#include "controller/cli/experiment_run.h"

#include "checkers/formats/json_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/cli/confirmation.h"
#include "controller/cli/kubernetes.h"
#include "controller/cli/progress_line.h"
#include "controller/cli/results.h"
#include "controller/env/places.h"
#include "controller/experiments/finding.h"
#include "controller/experiments/result_json.h"
#include "controller/experiments/runner/runner.h"
#include "controller/experiments/words.h"
#include "controller/report/encode.h"
#include "controller/report/experiments/experiment_page.h"
#include "controller/shards/parallel_commands.h"
#include "controller/store/store.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <list>

namespace ordeal::cli {
namespace {

using experiments::Experiment;
using experiments::Runner;

void say(const std::string& line) {
  fmt::print("{}\n", printable(line));
  std::fflush(stdout);
}

std::string time_words(double seconds) {
  if (seconds < 100) return fmt::format("{:.0f} s", std::ceil(seconds));
  return seconds < 6000 ? fmt::format("{:.0f} min", seconds / 60) : fmt::format("{:.1f} h", seconds / 3600);
}

Result<env::Place> real_place(const ExperimentOptions& options) {
  const std::string& asked = options.command.environment;
  env::Place place =
      *env::find_place(asked.empty() || asked == experiments::kSimulator ? env::kDefaultPlace : asked);
  env::PlaceSettings settings = options.places;
  // An experiment goes on after each run, so its controller stays here.
  if (place.configure != nullptr) place.configure(place, settings, "", /*here=*/true);
  if (Status fit = check_kubernetes_options(settings, place, std::nullopt); !fit.ok()) return fit.error();
  if (options.judge) return place;
  print_location(place);
  if (options.dry_run) return place;
  print_warnings(place);
  if (Status reached = place.check_reach ? place.check_reach() : Status(); !reached.ok())
    return reached.error();
  return place;
}

int experiments_in_pods(const std::vector<ChosenExperiment>& chosen, const ExperimentOptions& options) {
  if (const Status fit = check_parallel_flags(options.parallel); !fit.ok()) return experiment_failed(fit);
  MergeOptions merge{.stores = {}, .store = options.store, .argv = options.command.argv};
  for (const ChosenExperiment& one : chosen) merge.commands[one.experiment->name] = one.command;
  return run_in_pods(options.command.name, options.parallel, options.places, merge,
                     [&](shards::ParallelWork& work, shards::Observer& observer) {
                       work.dry_run = options.dry_run;
                       return shards::add_experiments(work, chosen, options.command, options.jobs, observer);
                     });
}

/// One experiment, in the environments that were asked for.
class ExperimentWork {
 public:
  ExperimentWork(const ChosenExperiment& chosen, const ExperimentOptions& options, const env::Place& real)
      : experiment_(*chosen.experiment),
        command_(chosen.command),
        options_(options),
        folder_(options.store, experiment_) {
    add_runner(nullptr, experiments::kSimulator);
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
      const bool simulates = runner.environment() == experiments::kSimulator;
      if (options_.judge ? !(options_.merged && simulates) : runner.missing().empty() && !simulates) continue;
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
    say(fmt::format("{}: {}", name(), experiment_.statement));
    if (std::error_code ignored;
        !exists(folder_.path(), ignored) && exists(folder_.path().parent_path(), ignored))
      say("  note: the stored results are of other plans, another build, or other files in the system's "
          "folder. To leave a file out, list it in .ordealignore");
    if (options_.dry_run) print_plans();
    for (Runner& runner : runners_) {
      for (const std::string& note : runner.damaged()) say("  note: " + note);
      if (options_.merged && runner.missing().empty()) {
        if (const Status stored = runner.store_examples(); !stored.ok()) return stored.error();
      }
      if (options_.judge || campaign::interrupted()) continue;
      const std::vector<experiments::RunKey> missing = runner.missing();
      const double estimate = runner.estimate_seconds(missing);
      say(missing.empty() ? fmt::format("  {}: all runs are in the store", runner.environment())
                          : fmt::format("  {}: {} runs to do, about {}", runner.environment(), missing.size(),
                                        time_words(estimate)));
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
  void add_runner(const env::Place* place, std::string_view environment) {
    const std::uint32_t planned = experiment_.rounds_in(environment);
    if (planned == 0 ||
        (!options_.command.environment.empty() && options_.command.environment != environment))
      return;
    const std::uint32_t rounds =
        options_.command.runs == 0 ? planned : std::min(planned, options_.command.runs);
    runners_.emplace_back(experiment_, folder_,
                          experiments::RunnerOptions{place, rounds, options_.shard.value_or(Shard()),
                                                     options_.jobs, options_.command.argv});
  }

  void print_plans() const {
    for (std::size_t i = 0; i < experiment_.plans.size(); ++i) {
      const experiments::Variant& plan = experiment_.plans[i];
      say(fmt::format("  plan {} ({} of load){}{}", i + 1, time_words(plan.plan.time_limit.seconds()),
                      plan.label.empty() ? "" : ": ", plan.label));
    }
  }

  Status run_missing(Runner& runner, double later_seconds) const {
    Status status = folder_.create();
    ProgressLine line(stdout, seconds(5), /*at_once=*/rewrites_lines(stdout));
    const auto show = [&](const experiments::RunnerProgress& progress) {
      if (!line.is_due()) return;
      const double left = progress.seconds_left;
      line.show(fmt::format(
          "  {}: {} of {} runs, about {} left{}", runner.environment(), progress.done,
          progress.done + progress.left, time_words(left),
          later_seconds < 1 ? "" : fmt::format(" ({} in all)", time_words(left + later_seconds))));
    };
    if (status.ok()) status = runner.run(show);
    return status.ok() ? runner.store_examples() : status;
  }

  Status run_missing_of_shard(Runner& runner, shards::ShardWriter& shard) const {
    const shards::ShardProgress before = shard.progress();
    const std::uint64_t elsewhere = before.total - runner.missing().size();
    Status status = folder_.create();
    if (status.ok()) {
      status = runner.run([&](const experiments::RunnerProgress& progress) {
        shard.show(before.done + progress.done, elsewhere + progress.done + progress.left, 0);
      });
    }
    shard.show(before.done + runner.done(), elsewhere + runner.done() + runner.missing().size(), 0);
    return status.ok() && !is_part() ? runner.store_examples() : status;
  }

  /// The only shard of one has all runs, and gives the verdict too.
  [[nodiscard]] bool is_part() const { return options_.shard && options_.shard->count > 1; }

  [[nodiscard]] Result<experiments::Results> write_report() const {
    experiments::Results results = folder_.read_results();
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
    const Result<experiments::Results> results = write_report();
    if (!results.ok()) return results.error();
    const experiments::Judgement* counting = nullptr;
    bool complete = !options_.shards_missing;
    for (const Runner& runner : runners_) {
      const std::size_t missing = runner.missing().size();
      complete = complete && missing == 0;
      if (missing > 0) say(fmt::format("  {}: {} runs are missing", runner.environment(), missing));
      for (const experiments::Judgement& judgement : results->environments) {
        if (missing > 0 || judgement.environment != runner.environment()) continue;
        // A void result must be seen, or nobody would repair the experiment.
        const bool is_outranked = counting != nullptr && counting->is_decisive && !judgement.is_decisive;
        if (!is_outranked || judgement.answer == experiments::Answer::kVoid) counting = &judgement;
        print_judgement(judgement);
      }
    }
    const std::string disagreement = disagreement_sentence(*results);
    if (!disagreement.empty()) say("  " + disagreement);
    complete = complete && counting != nullptr;
    outcome_ = complete ? verdict_words(*counting) : "incomplete";
    if (complete && has_stance(experiment_))
      say(fmt::format("{}: {}", to_text(outcome_of(experiment_, counting->answer)),
                      finding_of(experiment_, *counting)));
    say("verdict: " + outcome_);
    if (results->leading() != nullptr)
      say("report: " + (folder_.path() / report::file_names::kReport).string());
    const int code = complete ? exit_code(experiment_, counting->answer) : kExitUnknown;
    record(*results, complete ? counting : nullptr, code);
    return code;
  }

  /// `judgement` is null if runs are missing.
  void record(const experiments::Results& results, const experiments::Judgement* judgement, int code) const {
    CommandResult result{name(), code,
                         judgement != nullptr ? std::string(to_text(judgement->answer)) : outcome_,
                         fmt::format("{}: {}", outcome_, experiment_.statement)};
    if (judgement != nullptr) {
      for (const std::string& sentence : finding_sentences(experiment_, *judgement))
        result.text += sentence + "\n";
    }
    if (results.leading() != nullptr) {
      result.report = folder_.path() / report::file_names::kReport;
      if (Result<Value> details = parse_json(experiments::print_results(experiment_, results)); details.ok())
        result.details = *std::move(details);
    }
    record_result(std::move(result));
  }

  void print_judgement(const experiments::Judgement& judgement) const {
    const std::uint32_t planned = experiment_.rounds_in(judgement.environment);
    const bool reduced = judgement.rounds > 0 && judgement.rounds < planned;
    say(fmt::format(
        "  {}: {}{}", judgement.environment, to_text(judgement.answer),
        reduced ? fmt::format(" (from {} of the {} planned runs per plan)", judgement.rounds, planned) : ""));
    for (const std::string& sentence : finding_sentences(experiment_, judgement)) say("    " + sentence);
  }

  [[nodiscard]] std::string verdict_words(const experiments::Judgement& judgement) const {
    std::string words(to_text(judgement.answer));
    if (!experiment_.claim || !experiment_.claim->expect) return words;
    const experiments::Answer expect = *experiment_.claim->expect;
    return words + (expect == judgement.answer ? ", as predicted"
                                               : fmt::format(", but the prediction was {}", to_text(expect)));
  }

  const Experiment& experiment_;
  std::string command_;
  const ExperimentOptions& options_;
  experiments::ResultFolder folder_;
  std::list<Runner> runners_;  ///< the simulator first
  std::string outcome_;        ///< empty: it has not run yet
};

/// Returns the worst exit code of those that cannot run, and gives each of them its outcome.
int prepare_all(std::list<ExperimentWork>& all, const ExperimentOptions& options) {
  const bool any =
      std::any_of(all.begin(), all.end(), [](const ExperimentWork& work) { return work.applies(); });
  if (!any) {
    return experiment_failed(invalid_argument(
        fmt::format("{} cannot run with --env {}. Its 'environments' or its system rule that out.",
                    all.front().name(), options.command.environment)));
  }
  int worst = kExitValid;
  for (ExperimentWork& work : all) {
    if (!work.applies()) {
      work.set_outcome("skipped: not for --env " + options.command.environment);
    } else if (const Status prepared = work.prepare(); !prepared.ok()) {
      worst = worst_exit(worst, experiment_failed(prepared.error(), Stage::kRun));
      work.set_outcome("cannot run here");
    }
  }
  return worst;
}

}  // namespace

int experiment_failed(const Status& status, Stage stage) {
  return exit_with("", status, stage);
}

void print_other_build(const Experiment& experiment) {
  say(experiment.name + ": measured by another build of Ordeal");
}

int run_experiments(const std::vector<ChosenExperiment>& chosen, const ExperimentOptions& options) {
  if (const Status usable = report::check_store_folder(options.store); options.dry_run && !usable.ok())
    return experiment_failed(usable, Stage::kBeforeRun);
  if (options.parallel.pods > 0) return experiments_in_pods(chosen, options);
  const Result<env::Place> real = real_place(options);
  if (!real.ok()) return experiment_failed(real.error(), Stage::kRun);
  std::list<ExperimentWork> all;  // Runners refer to their folders, so nothing may move.
  for (const ChosenExperiment& one : chosen) all.emplace_back(one, options, *real);
  int worst = prepare_all(all, options);
  const auto is_ready = [](const ExperimentWork& work) { return work.applies() && work.outcome().empty(); };
  double later = 0;
  for (const ExperimentWork& work : all) later += is_ready(work) ? work.seconds_left() : 0;
  const double total = later;

  campaign::end_at_next_chance();
  ShardPrinter printer;
  std::optional<shards::ShardWriter> shard;
  if (options.shard && !options.dry_run) {
    std::uint64_t runs = 0;
    for (const ExperimentWork& work : all) runs += is_ready(work) ? work.runs_left() : 0;
    Result<shards::ShardWriter> begun =
        begin_experiment_shard(chosen, options.command, options.store, *options.shard, runs, printer);
    if (!begun.ok()) return experiment_failed(begun.error(), Stage::kRun);
    shard.emplace(*std::move(begun));
  }
  for (ExperimentWork& work : all) {
    if (!is_ready(work) || campaign::interrupted()) continue;
    later -= work.seconds_left();
    const Result<int> code = work.run(later, shard ? &*shard : nullptr);
    if (!code.ok()) work.set_outcome("error");
    worst = worst_exit(worst, code.ok() ? *code : experiment_failed(code.error(), Stage::kRun));
    if (all.size() > 1) say("");
  }
  // An error concerns one experiment, whose runs a merge then finds missing. The others keep their verdicts.
  if (shard) worst = finish_shard(*shard, shards::ShardState::kFinished, worst, recorded_errors());
  if (campaign::interrupted()) {
    print_error("", "Interrupted. The finished runs are kept. Repeat the command to resume.");
    return worst_exit(worst, kExitUnknown);
  }
  if (all.size() == 1) return worst;
  for (const ExperimentWork& work : all) {
    if (!work.outcome().empty()) say(fmt::format("{:<32} {}", work.name(), work.outcome()));
  }
  if (options.dry_run) say(fmt::format("In all, about {}.", time_words(total)));
  return worst;
}

std::string experiment_command_line(const ExperimentFile& file, const std::string& environment) {
  std::string command = "ordeal experiment " + report::shell_word(file.path);
  if (!file.system.empty()) command += " --system " + report::shell_word(file.system);
  for (const std::string& setting : file.settings) command += " --set " + report::shell_word(setting);
  return environment.empty() ? command : command + " --env " + environment;
}

int experiment_command(const ExperimentFile& file, const ExperimentOptions& options) {
  Result<Experiment> experiment = load_experiment(file);
  if (!experiment.ok()) return experiment_failed(experiment.error());
  if (options.other_builds &&
      experiments::ResultFolder(options.store, *experiment).read_results().leading() == nullptr &&
      adopt_other_build(file, *experiment, options.store))
    print_other_build(*experiment);
  return run_experiments({{&*experiment, experiment_command_line(file, options.command.environment), file}},
                         options);
}

}  // namespace ordeal::cli
