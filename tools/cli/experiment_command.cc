#include "tools/cli/experiment_command.h"

#include "common/shell_word.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/shipped_files.h"
#include "controller/env/places.h"
#include "controller/statistics/intervals.h"
#include "controller/store/store.h"
#include "tools/cli/confirmation.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/numbers.h"
#include "tools/cli/progress_line.h"
#include "tools/cli/results.h"
#include "tools/cli/terminal.h"
#include "tools/shards/parallel_commands.h"

#include <fmt/format.h>

#include <memory>

namespace ordeal::cli {
namespace {

using experiments::Experiment;
using experiments::time_words;

constexpr const char* kExperimentExitCodes =
    "Exit codes: 0 supported (or the verdict that a claim expects), 1 any other decided verdict,\n"
    "2 inconclusive, void or incomplete, 254 bad arguments or file,\n"
    "255 internal error or something missing on this machine.";

struct ExperimentFlags {
  ExperimentOptions run;
  experiments::ExperimentFile file;
  ClaimsOptions claims;
};

void add_store_flag(CLI::App& command, ExperimentOptions& options) {
  add_text(command, "--store", "FOLDER", options.store,
           "Keep runs and results in this folder. Default: store");
}

void add_running_flags(CLI::App& command, ExperimentOptions& options) {
  const std::vector<std::string> environments = {experiments::kSimulator, "local", "docker", "k8s"};
  add_value(command, "--env", "ENV", options.command.environment,
            "Use only this environment: sim, local, docker or k8s. Default: sim and "
            "then local, unless the file excludes one")
      ->check(one_of(environments));
  CLI::Option* dry = command.add_flag(
      "--dry-run", options.dry_run,
      "Check every plan, and list the runs with an estimate of their time, without running them");
  add_number(command, "--runs", {kMedianSamplesMin, experiments::kSimulatedRunsMax}, options.command.runs,
             "Run each plan at most N times, and decide from those runs");
  CLI::Option* shard = add_shard_option(
      command, options.shard,
      "Start only the runs whose seed is I modulo N. Afterwards, combine the stores with `ordeal merge`",
      /*from_zero=*/true);
  command.add_flag("--judge", options.judge, "Decide from the runs in the store, without starting new ones")
      ->excludes(dry, shard);
  add_number(command, "--jobs", {1, 1024}, options.jobs,
             "Simulate N runs at once. Default: one for each core");
  add_store_flag(command, options);
  add_parallel_option(command, options.parallel, "the runs, simulated (--env sim) or real (--env k8s),");
  add_kubernetes_options(command, options.places);
  command.footer(kExperimentExitCodes);
}

void add_claims_commands(CLI::App& app, const std::shared_ptr<ExperimentFlags>& flags,
                         std::function<int()>& chosen) {
  CLI::App* claims =
      app.add_subcommand("claims", "List, test and report the included claims about distributed systems");
  claims->require_subcommand(0, 1);
  claims->footer("See docs/guides/experiments.md.");
  CLI::App* list =
      claims->add_subcommand("list", "List the claims by episode, with the published results and yours");
  CLI::App* run = claims->add_subcommand("run", "Test claims, and write a page for each");
  CLI::App* report = claims->add_subcommand("report", "Write an index page of the results in the store");
  for (CLI::App* command : {claims, list, run, report}) {
    if (command != run) add_store_flag(*command, flags->run);
    add_value(*command, "--folder", "FOLDER", flags->claims.folder,
              "Read the claims from this folder. Default: those that come with Ordeal")
        ->check(CLI::ExistingDirectory);
  }
  CLI::Option* names = run->add_option("name", flags->claims.names, "Test these claims");
  CLI::Option* episode = add_value(*run, "--episode", "ID", flags->claims.episode,
                                   "Test the claims of this episode, such as S1.E12");
  episode->check(not_empty());
  run->add_flag("--all", flags->claims.all, "Test all claims")->excludes(names, episode);
  run->add_flag("--rival", flags->claims.rival,
                "Test each claim's rival in its place: the setting in which its result could turn");
  add_running_flags(*run, flags->run);
  report->add_flag(
      "--other-builds", flags->run.other_builds,
      "Use the results of another build of Ordeal for each claim that this build has not measured");
  add_text(*report, "--markdown", "FILE.md", flags->claims.markdown,
           "Also write the index to FILE.md, and a page for each claim to the folder FILE");
  CLI::Option* published =
      report
          ->add_flag("--published", flags->claims.published,
                     "Report only the published results, to experiments/published.html in the store")
          ->excludes("--other-builds");
  report
      ->add_flag("--publish", flags->claims.publish,
                 "Also copy the store's complete results to published/ in the folder of the claims")
      ->excludes(published);
  // Last, because CLI11 2.4 refuses to add --episode below a command that has an argument of that name.
  for (CLI::App* command : {claims, list}) {
    command->add_option("episode", flags->claims.episode,
                        "Show the claims of this episode, such as S1.E12, or those that have this word");
    command->add_flag("--setup", flags->claims.setup, "Also print each claim's plans, with every setting");
  }
  claims->callback([flags, list, run, report, &chosen] {
    flags->claims.details = list->parsed();
    const auto command = run->parsed()      ? run_claims_command
                         : report->parsed() ? report_claims_command
                                            : list_claims_command;
    flags->run.command.name = "claims";
    chosen = [flags, command] { return command(flags->claims, flags->run); };
  });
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

experiments::Runner::OnProgress show_runs(const std::string& environment, double later_seconds) {
  const auto line = std::make_shared<ProgressLine>(stdout, seconds(5), /*at_once=*/rewrites_lines(stdout));
  return [=](const experiments::RunnerProgress& progress) {
    if (!line->is_due()) return;
    const double left = progress.seconds_left;
    line->show(
        fmt::format("  {}: {} of {} runs, about {} left{}", environment, progress.done,
                    progress.done + progress.left, time_words(left),
                    later_seconds < 1 ? "" : fmt::format(" ({} in all)", time_words(left + later_seconds))));
  };
}

/// The command that repeats it, for its report.
std::string experiment_command_line(const experiments::ExperimentFile& file, const std::string& environment) {
  std::string command = "ordeal experiment " + shell_word(file.path);
  if (!file.system.empty()) command += " --system " + shell_word(file.system);
  for (const std::string& setting : file.settings) command += " --set " + shell_word(setting);
  return environment.empty() ? command : command + " --env " + environment;
}

int experiment_command(const experiments::ExperimentFile& file, const ExperimentOptions& options) {
  Result<Experiment> experiment = load_experiment(file);
  if (!experiment.ok()) return experiment_failed(experiment.error());
  const std::string own_hash = experiment->hash;
  if (options.judge &&
      experiments::ResultFolder(options.store, *experiment).read_results().leading() == nullptr &&
      adopt_other_build(file, *experiment, options.store)) {
    if (options.other_builds) {
      print_other_build(*experiment);
    } else {
      experiment->hash = own_hash;
      print_line(
          "The store has results of this experiment only from another build of Ordeal. To use them, add "
          "--other-builds.");
    }
  }
  return run_experiments({{&*experiment, experiment_command_line(file, options.command.environment), file}},
                         options);
}

}  // namespace

void add_experiment_commands(CLI::App& app, const std::vector<std::string>& argv,
                             std::function<int()>& chosen) {
  const auto flags = std::make_shared<ExperimentFlags>();  // The callbacks keep it.
  flags->run.command.argv = argv;
  CLI::App* command = app.add_subcommand(
      "experiment", "Run a plan many times with some settings changed, and decide a question");
  command
      ->add_option("file", flags->file.path,
                   "Read the experiment from this file. See docs/formats/experiment.md")
      ->required();
  add_text(*command, "--system", "SYSTEM", flags->file.system,
           "Test this external system in place of the plan's")
      ->transform(found_by(campaign::find_system));
  add_value(*command, "--set", "KEY=VALUE", flags->file.settings,
            "Set an option of the external system, such as reads=serializable. May be repeated")
      ->allow_extra_args(false);
  add_running_flags(*command, flags->run);
  command
      ->add_flag("--other-builds", flags->run.other_builds,
                 "With --judge, use the results of another build of Ordeal if this build has none")
      ->needs("--judge");
  command->callback(
      [flags, &chosen] { chosen = [flags] { return experiment_command(flags->file, flags->run); }; });
  add_claims_commands(app, flags, chosen);
}

int experiment_failed(const Status& status, Stage stage) {
  return exit_with("", status, stage);
}

void print_other_build(const Experiment& experiment) {
  print_line(experiment.name + ": measured by another build of Ordeal");
}

int run_experiments(const std::vector<ChosenExperiment>& chosen, const ExperimentOptions& options) {
  if (const Status usable = report::check_store_folder(options.store); options.dry_run && !usable.ok())
    return experiment_failed(usable, Stage::kBeforeRun);
  if (options.parallel.pods > 0) return experiments_in_pods(chosen, options);
  const Result<env::Place> real = real_place(options);
  if (!real.ok()) return experiment_failed(real.error(), Stage::kRun);
  ShardPrinter printer;
  const auto record = [](CommandResult result) { record_result(std::move(result)); };
  Result<experiments::BatchResult> batch =
      run_all(chosen, options, *real, {print_line, experiment_failed, record, show_runs, printer});
  if (!batch.ok()) return experiment_failed(batch.error(), Stage::kRun);
  int worst = batch->exit_code;
  // An error concerns one experiment, whose runs a merge then finds missing. The others keep their verdicts.
  if (batch->shard)
    worst = finish_shard(*batch->shard, shards::ShardState::kFinished, worst, recorded_errors());
  if (campaign::interrupted()) {
    print_error("", "Interrupted. The finished runs are kept. Repeat the command to resume.");
    return worst_exit(worst, kExitUnknown);
  }
  for (const std::string& line : batch->summary) print_line(line);
  return worst;
}

}  // namespace ordeal::cli
