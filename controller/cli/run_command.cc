#include "controller/cli/run_command.h"

#include "controller/campaign/campaign.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/cli/confirmation.h"
#include "controller/cli/kubernetes.h"
#include "controller/cli/numbers.h"
#include "controller/cli/pod_options.h"
#include "controller/cli/results.h"
#include "controller/cli/run_printer.h"
#include "controller/cli/run_table.h"
#include "controller/env/places.h"
#include "controller/plan/plan_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/shards/parallel_commands.h"
#include "controller/shards/run_shards.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <unistd.h>

#include <random>

namespace ordeal::cli {
namespace {

std::uint64_t draw_seed() {
  std::random_device device;
  return device() % 1'000'000'000;  // Short enough to be typed again.
}

/// The plan gets the system's number of nodes where nobody says another.
Status load_system_of(const PlanOptions& options, campaign::CampaignOptions& run) {
  if (Status loaded = campaign::load_system(run); !loaded.ok()) {
    // Only the system can refuse the name of a fault, and it does not know the plan's file.
    const std::string& message = loaded.error().message;
    if (!message.starts_with("faults.") || run.plan_given.empty() || options.nemesis) return loaded;
    const int line = line_in_plan(run.plan_given, message.substr(0, message.find(' ')));
    return invalid_argument(fmt::format("{}:{}: {}", options.plan_file, line, message));
  }
  if (!options.nodes && (run.plan_given.empty() || !plan_says(run.plan_given, "nodes")))
    run.plan.nodes = run.system->usual_nodes().value_or(run.plan.nodes);
  return check_plan(run.plan);
}

/// Where a run is to take place.
struct Where {
  env::Place place;
  std::string attach;              ///< what runs there already; empty: nothing
  std::vector<std::string> nodes;  ///< of that, in words
};

/// The plan gets as many nodes as run there.
Result<Where> find_where(RunCommandOptions& options) {
  const Result<env::Attachment> attachment = options.attach.empty()
                                                 ? env::Attachment{env::find_place(options.environment), ""}
                                                 : env::find_attachment(options.attach);
  if (!attachment.ok()) return attachment.error();
  env::Place place = *attachment->place;
  if (place.configure != nullptr) place.configure(place, options.kubernetes, attachment->what);
  if (Status fit = check_kubernetes_options(options, place.remote); !fit.ok()) return fit.error();
  pin_location(place, options.kubernetes);
  if (options.attach.empty()) return Where{place, "", {}};
  const auto nodes = place.nodes_of(attachment->what);
  if (!nodes.ok()) return nodes.error();
  if (options.plan.nodes && *options.plan.nodes != nodes->size())
    return invalid_argument(
        fmt::format("--nodes is {}, but {} has {}, and Ordeal tests all of them. Remove --nodes",
                    *options.plan.nodes, options.attach, nodes->size()));
  options.plan.nodes = static_cast<std::uint32_t>(nodes->size());
  return Where{place, attachment->what, *nodes};
}

/// What is to be struck, and with what.
void print_place(const env::FaultSupport& support, const std::vector<std::string>& nodes) {
  for (std::size_t i = 0; i < nodes.size(); ++i) fmt::print("n{} is {}\n", i + 1, nodes[i]);
  for (const auto& [name, kind] : support.kinds)
    fmt::print("fault {:<10} {}{}{}\n", name, kind.available ? "yes" : "no", kind.detail.empty() ? "" : ": ",
               kind.detail);
  std::fflush(stdout);
}

/// kInvalidArgument: the plan has what this place cannot do. `nodes`: those that run there already.
Status check_place(const MadePlan& made, const RunCommandOptions& run,
                   const campaign::CampaignOptions& loaded, const std::vector<std::string>& nodes) {
  const env::Place& where = *loaded.place;
  const PlanOptions& options = run.plan;
  const Result<env::FaultSupport> support = campaign::ask_faults(loaded);
  if (!support.ok()) return support.error();
  print_location(where);
  if (run.dry_run || !nodes.empty()) print_place(*support, nodes);
  if (!nodes.empty()) fmt::print("planned faults: {}\n", planned_faults_text(made.plan));
  Plan fitted = made.plan;
  support->leave_out_impossible(fitted);
  if (const std::string text = env::left_out_text(fitted); run.dry_run && !text.empty())
    fmt::print("note: {}\n", text);
  const auto problem = support->find_problem(made.plan);
  if (!problem) return where.check_plan ? where.check_plan(made.plan) : Status();
  const char* advice =
      system_kind(made.plan).can_be_simulated ? "; run the plan with `ordeal sim --plan`" : "";
  // What flags brought in has no line.
  const bool from_file = !made.given.empty() && !options.nemesis;
  const std::string place =
      from_file ? fmt::format("{}:{}", options.plan_file, line_in_plan(made.given, problem->path)) : "plan";
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{}: {} {}{}", place, problem->path, problem->message, advice)};
}

int refuse_run(const Error& error) {
  print_error("run", error.message);
  return error.code == ErrorCode::kUnsupported || error.code == ErrorCode::kInternal ? kExitInternal
                                                                                     : kExitArguments;
}

/// Says on standard error what went wrong.
int failed(const Error& error) {
  print_error("run", error.message);
  if (error.code == ErrorCode::kUnavailable && campaign::interrupted()) return kExitUnknown;
  return error.code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
}

TableRow run_and_print(const campaign::CampaignOptions& run, MetricsExport& metrics) {
  const Result<campaign::RunResult> result = [&] {
    RunPrinter printer(run.plan);
    ExportingObserver observer(printer, metrics);
    return campaign::run_campaign(run, observer);
  }();
  TableRow row;
  row.seed = run.seed;
  if (!result.ok()) {
    row.exit_code = failed(result.error());
    return row;
  }
  record_result(result_of(result->info, result->verdict, result->directory));
  print_run_result(*result);
  row.exit_code = result->agreement.ok() ? result->verdict.exit_code : failed(result->agreement.error());
  row.verdict = report::to_text(result->verdict.verdict);
  row.headline = result->verdict.headline.text;
  row.report = result->directory / report::file_names::kReport;
  return row;
}

/// Makes all `count` runs, or those of `shard` if it is not null.
int run_each_seed(campaign::CampaignOptions run, std::uint32_t count, MetricsExport& metrics,
                  ShardWriter* shard) {
  const std::uint64_t first = run.plan.seed ? *run.plan.seed : draw_seed();
  const Shard part = shard != nullptr ? shard->shard() : Shard{1, 1};
  const std::uint64_t share = share_of_shard(part, count - 1);
  int worst = kExitValid;
  std::vector<TableRow> rows;
  for (std::uint64_t done = 0; done < share; ++done) {
    const std::uint64_t offset = offset_in_shard(part, done);
    run.seed = first + offset;
    run.plan.seed = run.seed;
    if (campaign::interrupted()) {
      fmt::print("{}", run_table(std::move(rows)));
      print_error("run", fmt::format("interrupted after {} of {} runs", done, share));
      return worst_exit(worst, kExitUnknown);
    }
    if (count > 1) fmt::print("run {} of {}\n", offset + 1, count);
    const MonotonicTime began = os::monotonic_now();
    const std::size_t errors = recorded_errors().size();
    rows.push_back(run_and_print(run, metrics));
    worst = worst_exit(worst, rows.back().exit_code);
    if (shard != nullptr)
      log_run(*shard, rows.back(), recorded_errors().size() > errors ? recorded_errors().back() : "",
              os::monotonic_now() - began);
  }
  fmt::print("{}", run_table(std::move(rows)));
  return worst;
}

int run_here(campaign::CampaignOptions run, const RunCommandOptions& options, MetricsExport& metrics) {
  campaign::end_at_next_chance();  // between two runs
  if (!options.shard) return run_each_seed(std::move(run), options.test_count, metrics, nullptr);
  Result<ShardWriter> shard = begin_run_shard(options, run);
  if (!shard.ok()) return failed(shard.error());
  const int code = run_each_seed(std::move(run), options.test_count, metrics, &*shard);
  return shard->finish(ShardState::kFinished, code);
}

}  // namespace

void add_run_options(CLI::App& command, RunCommandOptions& options) {
  add_plan_options(command, options.plan);
  std::vector<std::string> names;
  std::vector<std::string> described;
  for (const env::Place& place : env::places()) {
    names.emplace_back(place.name);
    described.push_back(fmt::format("{} ({})", place.name, place.text));
  }
  command
      .add_option(
          "--env", options.environment,
          fmt::format("Run the nodes in this environment: {}. Default: local.", fmt::join(described, ", ")))
      ->type_name("ENV")
      ->check(one_of(names));
  std::vector<std::string> targets;
  for (const env::Place& place : env::attachments())
    targets.push_back(fmt::format("{}{}{}", place.name, place.separator, place.text));
  command
      .add_option("--attach", options.attach,
                  fmt::format("Test a running cluster, which --system describes. TARGET is {}.",
                              fmt::join(targets, ", or ")))
      ->type_name("TARGET")
      ->check(not_empty());
  command
      .add_option_function<std::string>(
          "-l,--selector", [&options](const std::string& selector) { options.attach = "pods/" + selector; },
          "Attach to the Kubernetes pods that match this label selector. Short for --attach pods/SELECTOR.")
      ->type_name("SELECTOR")
      ->check(not_empty())
      ->excludes("--attach");
  command.add_flag(
      "-y,--yes", options.yes,
      "Attach without asking for confirmation. Ordeal asks only if standard input is a terminal.");
  command.add_flag(
      "--dry-run", options.dry_run,
      "Check the plan and list the faults that the environment supports, without starting a run.");
  command.add_option("--store", options.store, "Save runs in this folder. Default: store.")
      ->type_name("FOLDER")
      ->check(not_empty());
  command.add_option("--test-count", options.test_count, "Run N times, with consecutive seeds. Default: 1.")
      ->check(whole_number(1, 10'000));
  add_shard_option(
      command, options.shard,
      "Make only part I of N of the runs of --test-count. Requires --seed. Afterwards, combine the "
      "stores with `ordeal merge`.");
  command
      .add_option("--check-seconds", options.check_seconds,
                  "Give the checkers this much time per run. Default: 120.")
      ->transform(seconds_from(0, true));
  add_metrics_options(command, options.metrics);
  add_parallel_option(command, options.parallel, "the runs of --test-count");
  add_kubernetes_options(command, options.kubernetes);
  add_secret_option(command, options.kubernetes);
  command.footer("A plan's settings replace the defaults above. See docs/formats/plan.md.\n" +
                 command.get_footer());
}

int run_command(const RunCommandOptions& given) {
  RunCommandOptions options = given;
  if (Status fit = check_parallel_flags(options.parallel); !fit.ok()) return refuse_run(fit.error());
  const Result<Where> where = find_where(options);
  if (!where.ok()) return refuse_run(where.error());
  Result<MadePlan> made = make_plan(options.plan);
  if (!made.ok()) return refuse_run(made.error());
  if (options.shard && !made->plan.seed)
    return refuse_run(invalid_argument(
        "--shard requires --seed, or each shard would pick its own seeds. Give all shards the same --seed"));
  campaign::CampaignOptions run;
  run.plan = made->plan;
  run.plan_given = made->given;
  run.place = &where->place;
  run.attach = where->attach;
  run.store = options.store;
  run.check_seconds = options.check_seconds;
  run.argv = options.argv;
  const auto sources = env::k8s::read_secret_sources(options.kubernetes);
  if (!sources.ok()) return refuse_run(sources.error());
  for (const env::k8s::SecretSource& source : *sources) run.secrets[source.name] = source.value;
  if (Status status = load_system_of(options.plan, run); !status.ok()) return refuse_run(status.error());
  made->plan = run.plan;
  if (Status status = check_place(*made, options, run, where->nodes); !status.ok())
    return refuse_run(status.error());
  print_warnings(where->place);
  if (options.parallel.pods > 0) return run_in_pods(options, made->plan, !run.system->secrets().empty());
  if (!options.attach.empty() && !options.dry_run && !options.yes) {
    const AttachQuestion question{options.attach, where->attach, where->nodes, options.test_count};
    if (Status agreed = confirm_attach(where->place, made->plan, question, STDIN_FILENO); !agreed.ok())
      return refuse_run(agreed.error());
  }
  if (where->place.remote) {
    const Result<std::optional<int>> code =
        hand_to_job(options, made->plan, where->attach, run.system->secrets(), *sources);
    if (!code.ok()) return refuse_run(code.error());
    if (*code) return **code;
  }
  if (options.dry_run) return kExitValid;
  if (made->plan.sim != SimPlan())
    fmt::print(
        "note: the plan's section `sim` is ignored, because this run uses a real network and real disks\n");
  MetricsExport metrics;
  if (Status started = metrics.start(options.metrics, run.store); !started.ok())
    return refuse_run(started.error());
  const int code = run_here(std::move(run), options, metrics);
  metrics.finish();
  return code;
}

}  // namespace ordeal::cli
