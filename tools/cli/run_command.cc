// `ordeal run`: a plan on a cluster of real processes, from the flags to the report.

#include "common/user_text.h"
#include "controller/campaign/campaign.h"
#include "controller/campaign/copy_runs.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/prometheus.h"
#include "controller/campaign/run_needs.h"
#include "controller/campaign/shipped_files.h"
#include "controller/campaign/stored_run.h"
#include "controller/env/application/application.h"
#include "controller/env/places.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/round_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/report/encode.h"
#include "controller/run/commands/command_terms.h"
#include "controller/sim/settings.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "tools/cli/command_line.h"
#include "tools/cli/commands.h"
#include "tools/cli/confirmation.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/next_step.h"
#include "tools/cli/numbers.h"
#include "tools/cli/parallel_options.h"
#include "tools/cli/results.h"
#include "tools/cli/run_printer.h"
#include "tools/cli/shard_printer.h"
#include "tools/cli/sim_search.h"
#include "tools/cli/ssh_options.h"
#include "tools/cli/terminal.h"
#include "tools/shards/parallel_commands.h"
#include "tools/shards/run_shards.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <unistd.h>

#include <algorithm>

namespace ordeal::cli {
namespace {

constexpr std::uint64_t kRunsMax = 10'000;

struct RunCommandOptions {
  PlanOptions plan;
  std::string environment;  ///< empty: that of the system's application, or else the default
  std::string attach;       ///< a cluster that runs already; empty: one is started
  bool dry_run = false;     ///< say what would be done, and start nothing
  bool yes = false;         ///< use the user's nodes or machines without asking
  bool records_replies = false;
  bool no_control = false;
  bool inspect = false;
  env::PlaceSettings places;
  std::string store = "store";
  std::uint32_t test_count = 1;
  std::uint32_t tries = 1;
  std::uint32_t copies = 0;          ///< as in CampaignOptions
  std::optional<std::string> seeds;  ///< in place of the plan's seed and `test_count`, until one is invalid
  std::optional<Shard> shard;        ///< of those runs; none: all
  ParallelOptions parallel;
  double check_seconds = 120;
  std::uint64_t check_memory_mb = 0;
  MetricsOptions metrics;
  std::vector<std::string> argv;  ///< as typed, for run.json
};

/// Where a run is to take place.
struct Where {
  env::Place place;
  std::string attach;              ///< what runs there already; empty: nothing
  std::vector<std::string> nodes;  ///< the user's own nodes or machines, in words
};

/// The plan gets as many nodes as run there.
Result<Where> find_where(RunCommandOptions& options) {
  const bool is_guessed = options.environment.empty() && options.attach.empty();
  if (options.environment.empty()) options.environment = campaign::usual_environment(options.plan);
  if (options.environment.empty()) options.environment = env::kDefaultPlace;
  const Result<env::Attachment> attachment = options.attach.empty()
                                                 ? env::Attachment{env::find_place(options.environment), ""}
                                                 : env::find_attachment(options.attach);
  if (!attachment.ok()) return attachment.error();
  env::Place place = *attachment->place;
  place.may_tidy = !options.dry_run;
  if (place.configure != nullptr) place.configure(place, options.places, attachment->what, /*here=*/false);
  if (Status fit = check_kubernetes_options(options.places, place, !options.attach.empty()); !fit.ok()) {
    // A plan that cannot be read does not lead to its system's environment either.
    const Result<campaign::MadePlan> made = is_guessed ? campaign::make_plan(options.plan) : fit.error();
    return made.ok() ? fit.error() : made.error();
  }
  if (Status fit = check_ssh_options(options.places, place); !fit.ok()) return fit.error();
  if (!place.nodes_of) return Where{place, "", {}};
  const auto nodes = place.nodes_of(attachment->what);
  if (!nodes.ok()) return nodes.error();
  if (options.plan.nodes && *options.plan.nodes != nodes->size())
    return invalid_argument(
        fmt::format("--nodes is {}, but {} has {}, and Ordeal tests all of them. Remove --nodes",
                    *options.plan.nodes, options.attach.empty() ? "--hosts" : options.attach, nodes->size()));
  options.plan.nodes = static_cast<std::uint32_t>(nodes->size());
  if (place.replicas_of) {
    const auto replicas = place.replicas_of(attachment->what);
    if (!replicas.ok()) return replicas.error();
    options.plan.attached = *replicas;
  }
  return Where{place, attachment->what, *nodes};
}

/// What is to be struck, and with what.
void print_place(const env::FaultSupport& support, const std::vector<std::string>& nodes) {
  for (std::size_t i = 0; i < nodes.size(); ++i) fmt::print("n{} is {}\n", i + 1, nodes[i]);
  for (const auto& [name, kind] : support.kinds_for_users())
    fmt::print("fault {:<10} {}{}{}\n", name, kind.available ? "yes" : "no", kind.detail.empty() ? "" : ": ",
               kind.detail);
  std::fflush(stdout);
}

void print_application(const env::Application& application, const Plan& plan,
                       const env::FaultSupport& support) {
  const std::vector<NodeId> entries = entry_nodes(plan);
  for (const env::Component& component : application.components) {
    const bool has_role = plan.system.roles.contains(component.name);
    const bool is_entry =
        has_role && std::ranges::count(entries, plan.system.roles.at(component.name).front()) > 0;
    fmt::print("{}: {} of {}{}\n", component.name,
               component.is_job ? "a one-off job" : plural(component.replicas, "replica"),
               component.image.empty() ? "an image that is built" : terminal_text(component.image),
               is_entry                       ? ", entry"
               : has_role || component.is_job ? ""
                                              : ", stand-in");
  }
  for (const std::string& note : application.notes) print_line("note: " + note);
  for (const std::string& part : support.unseen) print_line("not checked: " + part);
}

/// kInvalidArgument: the plan has what this place cannot do. `nodes`: those that run there already.
Status check_place(const campaign::MadePlan& made, const RunCommandOptions& run,
                   const campaign::CampaignOptions& loaded, const std::vector<std::string>& nodes) {
  const env::Place& where = *loaded.place;
  const Result<env::FaultSupport> support = campaign::ask_faults(loaded);
  if (!support.ok()) return support.error();
  print_location(where);
  for (const std::string& note : made.notes) print_line("note: " + note);
  const env::Application* application = loaded.system->application();
  if (application != nullptr && run.dry_run) print_application(*application, made.plan, *support);
  if (run.dry_run || !nodes.empty()) print_place(*support, nodes);
  if (!nodes.empty()) fmt::print("planned faults: {}\n", planned_faults_text(made.plan));
  Plan fitted = made.plan;
  support->leave_out_impossible(fitted);
  if (const std::string text = env::left_out_text(fitted); run.dry_run && !text.empty())
    fmt::print("note: {}\n", text);
  const auto problem = support->find_problem(made.plan);
  if (!problem) return where.check_plan && application == nullptr ? where.check_plan(made.plan) : Status();
  const char* advice = system_kind(made.plan).can_be_simulated && sim::Settings::read(made.plan).ok()
                           ? "; run the plan with `ordeal sim --plan`"
                           : "";
  const std::string place = campaign::place_in_plan(run.plan, made, problem->path);
  return invalid_argument(
      fmt::format("{}: {} {}{}", place.empty() ? "plan" : place, problem->path, problem->message, advice));
}

/// Says on standard error what went wrong.
int failed(const Error& error) {
  return exit_with("run", error, Stage::kRun);
}

TableRow run_and_print(const campaign::CampaignOptions& run, const RunCommandOptions& options,
                       MetricsExport& metrics) {
  Duration checking;
  const Result<campaign::RunResult> result = [&] {
    RunPrinter printer(run.plan);
    ExportingObserver observer(printer, metrics);
    Result<campaign::RunResult> ended = campaign::run_campaign(run, observer);
    checking = printer.time_checking();
    return ended;
  }();
  if (!result.ok()) return {run.seed(), failed(result.error()), "", "", ""};
  TableRow row = record_run(*result);
  print_run_result(*result);
  // A try that fails is the last one, and stands for all of them.
  const bool is_whole_result =
      options.test_count == 1 || (options.tries > 1 && row.exit_code == kExitInvalid);
  if (is_whole_result && !campaign::interrupted()) fmt::print("{}", step_after_run(run, *result, checking));
  if (!result->info.inspect.empty())
    print_line("shell before the violation: " + report::command_words(result->info.inspect));
  if (!result->agreement.ok()) row.exit_code = failed(result->agreement.error());
  return row;
}

/// Makes all runs, or those of `shard` if it is not null.
int run_each_seed(campaign::CampaignOptions run, const RunCommandOptions& options, MetricsExport& metrics,
                  shards::ShardWriter* shard) {
  const std::uint32_t count = options.test_count;
  const std::uint64_t first = run.plan.seed ? *run.plan.seed : campaign::draw_seed();
  const Shard part = shard != nullptr ? shard->shard() : Shard{1, 1};
  const std::uint64_t share = shards::share_of_shard(part, count - 1);
  int worst = kExitValid;
  std::vector<TableRow> rows;
  for (std::uint64_t done = 0; done < share; ++done) {
    const std::uint64_t offset = shards::offset_in_shard(part, done);
    run.plan.seed = first + offset;
    if (campaign::interrupted()) {
      fmt::print("{}", run_table(std::move(rows)));
      print_error("run", fmt::format("interrupted after {} of {} runs", done, share));
      return worst_exit(worst, kExitUnknown);
    }
    if (count > 1) fmt::print("run {} of {}\n", offset + 1, count);
    const MonotonicTime began = os::monotonic_now();
    const std::size_t errors = recorded_errors().size();
    rows.push_back(run_and_print(run, options, metrics));
    worst = worst_exit(worst, rows.back().exit_code);
    if (shard != nullptr)
      shards::log_run(*shard, {run.seed(), rows.back().exit_code, shards::run_of_report(rows.back().report),
                               recorded_errors().size() > errors ? recorded_errors().back() : "",
                               os::monotonic_now() - began});
    // A set-up that fails would fail for every seed.
    const bool ends_at_failure = options.seeds || options.tries > 1;
    if (ends_at_failure && (rows.back().exit_code == kExitInvalid || rows.back().verdict.empty())) break;
  }
  fmt::print("{}", run_table(std::move(rows)));
  return worst;
}

int run_here(campaign::CampaignOptions run, const RunCommandOptions& options, MetricsExport& metrics) {
  campaign::end_at_next_chance();  // between two runs
  if (!options.shard) return run_each_seed(std::move(run), options, metrics, nullptr);
  ShardPrinter printer;
  auto shard = shards::begin_run_shard(run, *options.shard, options.test_count, options.attach, printer);
  if (!shard.ok()) return failed(shard.error());
  const int code = run_each_seed(std::move(run), options, metrics, &*shard);
  return finish_shard(*shard, shards::ShardState::kFinished, code);
}

int runs_in_pods(const campaign::CampaignOptions& run, const RunCommandOptions& options) {
  const MergeOptions merge{.stores = {}, .store = options.store, .argv = options.argv};
  return run_in_pods("run", options.parallel, options.places, merge,
                     [&](shards::ParallelWork& work, shards::Observer& observer) {
                       work.dry_run = options.dry_run;
                       work.location_shown = true;
                       return shards::add_runs(work, run, options.test_count, observer);
                     });
}

/// Gives null if the runs are this process's.
Result<env::RemoteRuns> hand_runs_over(const campaign::CampaignOptions& run,
                                       const RunCommandOptions& options) {
  env::HandOver runs;
  if (is_verbose()) runs.flags.emplace_back("--verbose");
  if (options.records_replies) runs.flags.emplace_back("--record-replies");
  if (options.no_control) runs.flags.emplace_back("--no-control");
  if (options.copies > 1) runs.flags.push_back(fmt::format("--copies={}", options.copies));
  runs.dry_run = options.dry_run;
  runs.is_shard = options.shard.has_value();
  runs.exports_metrics = !options.metrics.address.empty();
  // Unlike fmt::print it does not throw when the terminal has gone: the store is still to be fetched then.
  runs.on_line = [](const std::string& line) {
    std::puts(line.c_str());
    std::fflush(stdout);
  };
  runs.flags.push_back(fmt::format(
      "--{}={}", options.tries > 1 && options.test_count > 1 ? "tries" : "test-count", options.test_count));
  return campaign::hand_over(run, options.test_count, std::move(runs),
                             [](const std::filesystem::path& folder) {
                               const Result<report::RunInfo> info = campaign::read_run_info(folder);
                               const Result<report::VerdictRecord> verdict = campaign::read_verdict(folder);
                               // Ignored: a run without a verdict shows in the controller's exit code.
                               if (info.ok() && verdict.ok())
                                 record_result(result_of(*info, *verdict, folder));
                             });
}

/// Turns --seeds into a first seed and a count.
Status take_seeds(RunCommandOptions& options) {
  if (!options.seeds) return {};
  const Result<campaign::SeedRange> seeds = parse_seeds(*options.seeds);
  if (!seeds.ok()) return seeds.error();
  if (seeds->last - seeds->first >= kRunsMax)
    return invalid_argument(fmt::format("--seeds has more than {} seeds. Name fewer", kRunsMax));
  options.plan.seed = seeds->first;
  options.test_count = static_cast<std::uint32_t>(seeds->last - seeds->first + 1);
  return {};
}

void add_round_options(CLI::App& command, RunCommandOptions& options) {
  add_value(command, "--only", "NAME", options.plan.only,
            "Run only the rounds of this name, such as 'kill db' or 'partition *'. May be repeated.")
      ->allow_extra_args(false);
  add_value(command, "--skip", "NAME", options.plan.skip,
            "Leave out the rounds of this name, such as 'long *'. May be repeated.")
      ->allow_extra_args(false);
  command
      .add_flag("--inspect", options.inspect,
                "Keep an application's copy up after the first failed round. Ordeal prints how to open a "
                "shell in each component, and waits for Ctrl-C.")
      ->excludes("--test-count", "--seeds", "--shard", "--parallel");
  add_number(command, "--tries", {1, 100}, options.tries,
             "Run each round up to N times, and stop at the first failure. The rounds of an "
             "application's default plan share one copy. Any other plan gets a run for each try.")
      ->excludes("--test-count", "--seeds");
  add_number(
      command, "--copies", {1, campaign::kCopiesMax}, options.copies,
      "Spread an application's rounds over at most N private copies that run side by side. Default: as "
      "many as the machine has room for if the default plan runs whole in Docker, and otherwise 1.");
}

void take_tries(RunCommandOptions& options, Plan& plan) {
  if (options.tries == 1) return;
  if (deals_rounds(plan)) {
    plan.rounds_repeat = options.tries;
  } else if (!options.inspect) {
    options.test_count = options.tries;
  }
}

Status prepare_inspection(campaign::CampaignOptions& run) {
  if (run.system->application() == nullptr || !run.attach.empty())
    return invalid_argument(
        "--inspect needs the private copy of a compose file or a chart. For any other system, add "
        "--stop-at-violation, and read the logs and .private/saved-data in the run's folder");
  run.plan.is_inspected = run.plan.stop_at_violation = true;
  return {};
}

Status check_copies(const campaign::CampaignOptions& run) {
  const char* obstacle = run.copies > 1 ? campaign::obstacle_to_copies(run) : nullptr;
  if (obstacle == nullptr) return {};
  return invalid_argument(fmt::format("--copies needs {}. Remove --copies", obstacle));
}

void add_check_limits(CLI::App& command, RunCommandOptions& options) {
  command
      .add_option("--check-seconds", options.check_seconds,
                  "Give the checkers this much time per run. Default: 120.")
      ->transform(seconds_from(0, true));
  command
      .add_option("--check-memory", options.check_memory_mb,
                  "Give the history and the checkers N MiB of memory. Default: three quarters of the RAM.")
      ->transform(mebibytes())
      ->check(whole_number(1, 1 << 20));
}

/// Only a dry run is refused. A real one may be meant to be interrupted, or may stay far below its rate.
Status check_needs(const campaign::CampaignOptions& run, bool is_dry_run) {
  if (run.place->is_guest && run.check_memory_mb > 0)
    return invalid_argument("--check-memory does not reach into a virtual machine. Remove it");
  const Status fits = campaign::check_run_needs(run);
  if (is_dry_run) print_line(campaign::describe_needs(run.plan));
  if (!is_dry_run && !fits.ok()) print_line("warning: " + fits.error().message);
  return is_dry_run ? fits : Status();
}

void add_run_options(CLI::App& command, RunCommandOptions& options) {
  add_plan_options(command, options.plan);
  std::vector<std::string> names;
  std::vector<std::string> described;
  for (const env::Place& place : env::places()) {
    names.emplace_back(place.name);
    described.push_back(fmt::format("{} ({})", place.name, place.text));
  }
  add_value(command, "--env", "ENV", options.environment,
            fmt::format("Run the nodes in this environment: {}. Default: local, or the one that can start "
                        "the system's application.",
                        fmt::join(described, ", ")))
      ->check(one_of(names));
  std::vector<std::string> targets;
  for (const env::Place& place : env::attachments())
    targets.push_back(fmt::format("{}{}{}", place.name, place.separator, place.text));
  add_text(command, "--attach", "TARGET", options.attach,
           fmt::format("Test a running cluster, which --system describes. TARGET is {}.",
                       fmt::join(targets, ", or ")));
  command
      .add_option_function<std::string>(
          "-l,--selector", [&options](const std::string& selector) { options.attach = "pods/" + selector; },
          "Attach to the Kubernetes pods that match this label selector. Short for --attach pods/SELECTOR.")
      ->type_name("SELECTOR")
      ->check(not_empty())
      ->excludes("--attach");
  command.add_flag("-y,--yes", options.yes,
                   "Do not ask for confirmation with --attach or --hosts. Ordeal asks only if standard input "
                   "is a terminal.");
  command.add_flag(
      "--record-replies", options.records_replies,
      "With --attach, store the system's real replies to the requests that show a violation. They may "
      "hold real data.");
  command.add_flag("--no-control", options.no_control,
                   "Do not compare a symptom with a fresh copy without faults. Before the last reads, "
                   "restart only the nodes whose disk has failed.");
  command.add_flag("--dry-run", options.dry_run,
                   "Check the plan, estimate its disk and memory, and list the faults that the environment "
                   "supports, without starting a run.");
  add_text(command, "--store", "FOLDER", options.store, "Save runs in this folder. Default: store.");
  add_number(command, "--test-count", {1, kRunsMax}, options.test_count,
             "Run N times, with consecutive seeds. Default: 1.");
  add_shard_option(
      command, options.shard,
      "Make only part I of N of the runs of --test-count. Requires --seed. Afterwards, combine the "
      "stores with `ordeal merge`.");
  add_value(command, "--recovery", "TIME", options.plan.recovery,
            "Give the system this long to recover from each fault, such as 30s. Default: the plan's "
            "expect.recovery.");
  add_check_limits(command, options);
  add_verbose_flag(command);
  add_metrics_options(command, options.metrics);
  add_parallel_option(command, options.parallel, "the runs of --test-count");
  add_value(command, "--seeds", "FIRST..LAST", options.seeds,
            "Run these seeds until one is invalid, such as 1..50. With --env vm, they share one start.")
      ->excludes("--seed", "--test-count", "--shard", "--parallel");
  add_kubernetes_options(command, options.places);
  add_secret_option(command, options.places);
  add_ssh_options(command, options.places);
  command.footer(
      "A protocol, a system or a plan can replace the defaults above. See docs/formats/plan.md.\n" +
      command.get_footer());
}

/// Returns the exit code that outranks those of the other runs.
int run_command(RunCommandOptions options, const char* command) {
  const auto refuse_run = [command](const Error& error) {
    return exit_with(command, error, Stage::kBeforeRun);
  };
  if (Status taken = take_seeds(options); !taken.ok()) return refuse_run(taken.error());
  if (Status fit = check_parallel_flags(options.parallel); !fit.ok()) return refuse_run(fit.error());
  const Result<Where> where = find_where(options);
  if (!where.ok()) return refuse_run(where.error());
  const auto secrets = where->place.read_secrets ? where->place.read_secrets() : env::SecretValues();
  if (!secrets.ok()) return refuse_run(secrets.error());
  options.plan.secrets = *secrets;
  campaign::adopt_prometheus_credentials(options.plan.secrets);
  const Result<campaign::MadePlan> made = campaign::make_plan(options.plan);
  if (!made.ok()) return refuse_run(made.error());
  if (options.shard && !made->plan.seed)
    return refuse_run(invalid_argument(
        "--shard requires --seed, or each shard would pick its own seeds. Give all shards the same --seed"));
  campaign::CampaignOptions run;
  run.plan = made->plan;
  take_tries(options, run.plan);
  run.plan_given = made->given;
  run.system = made->system;
  run.place = &where->place;
  run.attach = where->attach;
  run.store = options.store;
  run.check_seconds = options.check_seconds;
  run.check_memory_mb = options.check_memory_mb;
  run.argv = options.argv;
  run.plays_control = !options.no_control;
  run.records_replies = options.records_replies;
  run.copies = options.copies;
  if (Status status = campaign::load_system(run); !status.ok()) return refuse_run(status.error());
  if (Status status = options.inspect ? prepare_inspection(run) : Status(); !status.ok())
    return refuse_run(status.error());
  if (Status status = check_copies(run); !status.ok()) return refuse_run(status.error());
  if (Status status = check_place(*made, options, run, where->nodes); !status.ok())
    return refuse_run(status.error());
  if (Status status = report::check_store_folder(run.store); !status.ok()) return refuse_run(status.error());
  if (run.system->application() == nullptr) print_warnings(where->place);
  if (options.parallel.pods > 0) return runs_in_pods(run, options);
  if (!where->nodes.empty() && !options.dry_run && !options.yes) {
    const AttachQuestion question{options.attach, where->attach, where->nodes, options.test_count};
    if (Status agreed = confirm_attach(where->place, made->plan, question, STDIN_FILENO); !agreed.ok())
      return refuse_run(agreed.error());
  }
  const Result<env::RemoteRuns> remote = hand_runs_over(run, options);
  if (!remote.ok()) return refuse_run(remote.error());
  if (*remote && options.inspect)
    return refuse_run(invalid_argument(
        "--inspect needs the controller on this machine. Add --controller here, or remove --inspect"));
  if (*remote) {
    const Result<int> code = (*remote)();
    return code.ok() ? *code : failed(code.error());
  }
  if (Status fits = check_needs(run, options.dry_run); !fits.ok()) return refuse_run(fits.error());
  if (options.dry_run) return kExitValid;
  if (made->plan.sim != SimPlan())
    fmt::print(
        "note: the plan's section `sim` is ignored, because this run uses a real network and real disks\n");
  MetricsExport metrics;
  if (Status started = start_metrics(metrics, options.metrics, run.store); !started.ok())
    return refuse_run(started.error());
  const int code = run_here(std::move(run), options, metrics);
  finish_metrics(metrics);
  return code;
}

}  // namespace

void add_run_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command =
      *app.add_subcommand("run",
                          "Run a test on real processes. The default plan tests five built-in "
                          "nodes for 60 seconds, with partitions, kills and pauses.");
  const auto options = std::make_shared<RunCommandOptions>();
  options->argv = argv;
  add_run_options(command, *options);
  add_round_options(command, *options);
  add_plan_word(command);
  command.callback([options, &command, &chosen] {
    take_plan_word(command, options->plan);
    chosen = [options] { return run_command(*options, "run"); };
  });
}

void add_races_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("races",
                                          "Find an application's races. Sends each request twice, holds the "
                                          "first at each call to a database, and "
                                          "compares the data with what the two leave one after the other.");
  const auto options = std::make_shared<RunCommandOptions>();
  options->argv = argv;
  PlanOptions& plan = options->plan;
  plan.workload = kRaces;
  add_value(command, "--system", "SYSTEM", plan.system,
            "Test this system: a folder whose system.yaml has `write` or `requests` under `commands`.")
      ->transform(found_by(campaign::find_system))
      ->required();
  add_value(command, "--set", "KEY=VALUE", plan.settings, "Set an option of the system. May be repeated.");
  add_value(command, "--time-limit", "TIME", plan.time_limit,
            "After this time, hold no more calls that only read. All other rounds always run. Default: 4m.");
  add_value(command, "--only", "NAME", plan.only,
            "Run only the rounds of this name, such as 'sign-up *'. May be repeated.")
      ->allow_extra_args(false);
  add_value(command, "--skip", "NAME", plan.skip,
            "Leave out the rounds of this name, such as '* lose-reply *'. May be repeated.")
      ->allow_extra_args(false);
  add_value(
      command, "--env", "ENV", options->environment,
      "Run the system in local, docker or k8s. Default: local, or the one that can start its application.")
      ->check(one_of({"local", "docker", "k8s"}));
  add_text(command, "--store", "FOLDER", options->store, "Save runs in this folder. Default: store.");
  add_verbose_flag(command);
  add_kubernetes_options(command, options->places);
  add_secret_option(command, options->places);
  command.footer("See docs/guides/races.md.\n" + command.get_footer());
  command.callback([options, &chosen] { chosen = [options] { return run_command(*options, "races"); }; });
}

}  // namespace ordeal::cli
