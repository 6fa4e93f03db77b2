#include "tools/cli/sim_command.h"

#include "common/byte_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/run_needs.h"
#include "controller/campaign/sim_run.h"
#include "controller/results/verdict_text.h"
#include "controller/sim/search/setup.h"
#include "controller/sim/simulation.h"
#include "os/clocks.h"
#include "tools/cli/brief_text.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/sim_program.h"
#include "tools/cli/sim_search.h"
#include "tools/cli/sim_seed.h"
#include "tools/cli/terminal.h"
#include "tools/shards/parallel_commands.h"
#include "tools/ticks/message_rules.h"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <cstdio>

namespace ordeal::cli {
namespace {

constexpr std::size_t kNotesShownMax = 3;
constexpr std::uint64_t kJobsMax = 256;  ///< more threads than cores only wait for each other

/// Of flags and plans: nothing was run.
int refuse(const Error& error) {
  return exit_with("sim", error, Stage::kNoRun);
}

/// A random plan offers many more faults than can strike, so its notes about the others are noise.
void print_notes(const std::vector<std::string>& notes, bool is_random_plan) {
  if (is_random_plan && !is_verbose()) return;
  const std::size_t shown = is_verbose() ? notes.size() : std::min(notes.size(), kNotesShownMax);
  for (std::size_t i = 0; i < shown; ++i) fmt::print("{}", fit_output(fmt::format("  {}\n", notes[i]), 4));
  if (shown < notes.size()) fmt::print("  and {} more notes, which --verbose lists\n", notes.size() - shown);
}

void print_result(const campaign::RunResult& run, double seconds, bool is_random_plan) {
  const sim::SimResult& result = run.simulation.value();
  const RunProgress& progress = result.summary.progress;
  fmt::print("\n{}\n", result.outcome == sim::Outcome::kGood
                           ? fmt::format("seed {}: {}", result.seed, report::to_text(run.verdict.verdict))
                           : failed_seed_words(result));
  const bool says_why = !result.why.empty() && (is_verbose() || run.verdict.headline.text.empty());
  if (says_why) fmt::print("{}", fit_output(fmt::format("  {}\n", printable(result.why)), 4));
  fmt::print("  {} virtual in {:.2f}s ({:.0f}x), {} events ({:.0f}/s), trace {:016x}\n",
             to_text(result.length), seconds, result.length.seconds() / seconds, result.events,
             static_cast<double>(result.events) / seconds, result.trace_hash);
  fmt::print("  {}  faults: {} requested, {} took effect, {} healed\n",
             operations_text(run.verdict.operations), progress.faults_asked, progress.faults_verified,
             progress.faults_healed);
  if (is_verbose()) {
    if (progress.violation)
      fmt::print("  violation at {}{}\n", to_text(*progress.violation),
                 result.summary.stopped_at_violation ? "; the load stopped there" : "");
    for (const sim::Mark mark : result.marks) fmt::print("  reached: {}\n", to_text(mark));
  }
  print_notes(result.notes, is_random_plan);
  // The sentence of a failure ends with it.
  if (result.beyond_promise && !(result.bad() && says_why))
    fmt::print("{}", fit_output(fmt::format("note: the plan exceeds the system's guarantees: {}\n",
                                            *result.beyond_promise)));
  fmt::print("{}", violation_text(run.verdict, run.history, run.info));
  if (!is_verbose() && result.outcome == sim::Outcome::kHistory) fmt::print("{}", checks_text(run.verdict));
  for (const Finding& finding : run.verdict.findings) {
    if (is_verbose() && finding.verdict == Verdict::kInvalid) fmt::print("{}", report::finding_text(finding));
  }
}

int run_one(const SimCommandOptions& options, const Plan& given, std::uint64_t seed) {
  const Plan plan = plan_of_seed(options, given, seed);
  // Before anything happens: whatever comes of it, it can be repeated.
  fmt::print("{}", is_verbose() ? print_plan(plan) : plan_line(plan, seed, plan.protocol));
  std::fflush(stdout);
  const auto begin = os::monotonic_now();
  const auto seen = simulate_seed(options, plan, seed, "");
  if (!seen.ok()) return sim_failed(seen.error());
  const sim::SimResult* const result = &seen->simulation.value();
  SimEnding ending;
  ending.verdict = report::to_text(seen->verdict.verdict);
  ending.unchecked = seen->verdict.unchecked;
  print_result(*seen, wall_seconds_since(begin), options.plan.plan_file.empty());
  const int stored = store_seed(options, plan, seed, /*explain=*/false, ending.report);
  for (const std::string& reason : texts_of(seen->verdict.vacuous))
    fmt::print("{}", fit_output(fmt::format("vacuous: {}\n", reason)));
  int code =
      seen->verdict.exit_code == kExitInvalid ? kExitInvalid : worst_exit(seen->verdict.exit_code, stored);
  CommandResult outcome = result_of(seen->info, seen->verdict, "");
  outcome.report = ending.report;
  record_result(std::move(outcome));
  if (!seen->agreement.ok()) {
    ending.verdict.clear();
    print_sim_ending(ending);
    return sim_failed(seen->agreement.error());
  }
  if (result->bad()) {
    code = worst_exit(code, follow_up_failure(options, plan, seed, ending));
  } else {
    nothing_to_shrink(options);
  }
  if (code == kExitValid)
    ending.next =
        fmt::format("to try more seeds, run: {} --seeds 1..100", sim_command_without_seeds(options.argv));
  print_sim_ending(ending);
  return code;
}

void note_unusual_workload(const Plan& plan) {
  const std::vector<std::string_view> usual = sim::promised_workloads(*find_protocol(plan.protocol));
  if (std::ranges::count(usual, plan.workload.name) > 0) return;
  fmt::print("{}", fit_output(fmt::format(
                       "note: {} may not guarantee what {} checks, so a failure need not be a bug. Its own "
                       "workloads are {}\n",
                       plan.protocol, plan.workload.name, fmt::join(usual, ", "))));
}

int sim_in_pods(const SimCommandOptions& options, const campaign::MadePlan& made, campaign::SeedRange seeds) {
  const CLI::App& command = *options.parallel.command;
  const MergeOptions merge{{},
                           options.store.value_or("store"),
                           options.hashes,
                           options.shrink,
                           without_cluster_flags(command, options.argv)};
  return run_in_pods("sim", options.parallel, options.places, merge,
                     [&](shards::ParallelWork& work, shards::Observer& observer) {
                       std::vector<std::string>& words = work.pod.orders.command;
                       // The values of --plant may include the plan's file.
                       words = given_flags(command, {"--plan", "--plant", "--jobs", "--store", "--hashes",
                                                     "--shrink", "--json", "--junit", "--verbose"});
                       words.insert(words.begin(), "sim");
                       for (const std::string& plant : options.plan.plants)
                         words.push_back("--plant=" + plant);
                       shards::add_seeds(work, seeds, made.given, options.jobs.value_or(1), observer);
                       return Status();
                     });
}

}  // namespace

void add_sim_options(CLI::App& command, SimCommandOptions& options) {
  add_plan_options(command, options.plan);
  command.get_option("--seed")->description("Run this seed. Default: 1.");
  add_text(command, "--bin", "PROGRAM", options.bin,
           "Run your own node: a program, or a folder with a program.yaml. It changes the meaning of --plan, "
           "--workload, "
           "--nodes and --nemesis. See docs/guides/your-own-node.md.");
  add_value(command, "--invariants", "NAME", options.invariants,
            fmt::format(
                "With --bin, also check the nodes' messages against these rules. The only choice is {}, for "
                "the messages of the labs.",
                ticks::kRulesName));
  add_value(command, "--seeds", "FIRST..LAST", options.seeds,
            "Run these seeds until one fails, such as 1..1000.");
  add_number(command, "--jobs", {0, kJobsMax}, options.jobs,
             "Run N seeds at once. Default: 0, which means one per core. With --parallel, the default is 1.");
  command
      .add_option("--budget", options.budget_seconds,
                  "End the search after this time. With --campaigns, it counts CPU time per search. Default: "
                  "0, which means no limit.")
      ->transform(seconds_from(0, false));
  add_number(command, "--campaigns", {1, 10'000}, options.campaigns,
             "Repeat the search N times, and report how many seeds each took to find a failure.");
  add_text(command, "--store", "FOLDER", options.store,
           "Save the single seed, or the first failing seed, in this folder. Default: store.");
  command.add_flag("--no-store", options.no_store, "Do not save a run or write a report.");
  add_value(command, "--shrink", "FILE", options.shrink,
            "Shrink the failing seed to a small plan that still fails, and write that plan to FILE.");
  command.add_flag("--for-real-nodes", options.for_real_nodes,
                   "Check only the history, as a real run does. With --shrink, find a plan that `ordeal run` "
                   "accepts and that fails with many seeds.");
  add_value(command, "--hashes", "FILE", options.hashes,
            "Write one line per seed to FILE: the seed, trace hash, number of events and outcome.");
  command.add_flag("--keep-going", options.keep_going, "Continue the search after a seed fails.");
  add_verbose_flag(command);
  add_shard_option(command, options.shard,
                   "Run only part I of N of the seeds. Afterwards, combine the stores with `ordeal merge`.");
  add_sim_parallel_options(command, options.parallel, options.places);
  command.footer(
      "The defaults above are those of `ordeal run`. A plan's settings, or those of the random plan,\n"
      "replace them. Flags that shape the cluster, the load or the faults need a plan or --bin.\n"
      "See docs/guides/simulator.md.\n" +
      command.get_footer());
}

int sim_command(const SimCommandOptions& options) {
  if (const Status status = check_parallel_flags(options.parallel); !status.ok())
    return refuse(status.error());
  if (const Status status = check_sim_flags(options); !status.ok()) return refuse(status.error());
  if (options.bin) return sim_program_command(options);
  PlanOptions plan = options.plan;
  // The swarm draws the faults: those of the default plan must not be held against a short --time-limit.
  if (plan.plan_file.empty()) plan.nemesis = "none";
  plan.simulated = true;
  const auto made = campaign::make_plan(plan);
  if (!made.ok() && !plan.plan_file.empty() && ticks::load_schedule(plan.plan_file).ok())
    return refuse(invalid_argument(plan.plan_file + " is a schedule for your own node. Add --bin PROGRAM"));
  if (!made.ok()) return refuse(made.error());
  if (made->plan.maelstrom) return sim_timed_command(options, *made);
  const Plan typical = plan_of_seed(options, made->plan, made->plan.seed.value_or(1));
  const bool with_report = !options.no_store && !options.seeds && !options.campaigns;
  if (const Status fits = campaign::check_sim_memory(typical, with_report); !fits.ok())
    return refuse(fits.error());
  if (plan.plan_file.empty() && plan.workload) note_unusual_workload(made->plan);
  if (options.campaigns) return run_campaigns(options, made->plan);
  if (!options.seeds) return run_one(options, made->plan, made->plan.seed.value_or(1));
  const auto seeds = parse_seeds(*options.seeds);
  if (!seeds.ok()) return refuse(seeds.error());
  if (options.parallel.pods > 0) return sim_in_pods(options, *made, *seeds);
  return (options.shard ? run_sim_shard : run_search)(options, made->plan, *seeds);
}

void add_sim_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("sim",
                                          "Run a test in the deterministic simulator, for one seed or a "
                                          "range. Without --plan, each seed generates a random plan.");
  const auto options = std::make_shared<SimCommandOptions>();
  options->argv = argv;
  add_sim_options(command, *options);
  add_plan_word(command);
  command.callback([options, &command, &chosen] {
    take_plan_word(command, options->plan);
    chosen = [options] { return sim_command(*options); };
  });
}

}  // namespace ordeal::cli
