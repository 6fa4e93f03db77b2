#include "controller/cli/sim_command.h"

#include "controller/campaign/exit_code.h"
#include "controller/cli/numbers.h"
#include "controller/cli/results.h"
#include "controller/cli/sim_flags.h"
#include "controller/cli/sim_search.h"
#include "controller/cli/sim_seed.h"
#include "controller/cli/sim_shards.h"
#include "controller/cli/verdict_text.h"
#include "controller/shards/parallel_commands.h"
#include "controller/sim/settings.h"
#include "controller/sim/simulation.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <cstdio>

namespace ordeal::cli {
namespace {

constexpr std::uint64_t kJobsMax = 256;  ///< more threads than cores only wait for each other

/// Of flags and plans: nothing was run.
int refuse(const Error& error) {
  print_error("sim", error.message);
  return kExitArguments;
}

void print_result(const sim::SimResult& result, std::string_view verdict, double seconds) {
  const RunProgress& progress = result.summary.progress;
  fmt::print("\nseed {}: {}{}{}\n", result.seed,
             result.outcome == sim::Outcome::kGood ? verdict : to_text(result.outcome),
             result.kind.empty() ? "" : ": ", result.kind);
  if (!result.why.empty()) fmt::print("  {}\n", result.why);
  fmt::print("  {} virtual in {:.2f}s ({:.0f}x), {} events ({:.0f}/s), trace {:016x}\n",
             to_text(result.length), seconds, result.length.seconds() / seconds, result.events,
             static_cast<double>(result.events) / seconds, result.trace_hash);
  fmt::print("  operations: {} ok, {} fail, {} info; faults: {} requested, {} took effect, {} healed\n",
             progress.ok, progress.fail, progress.info, progress.faults_asked, progress.faults_verified,
             progress.faults_healed);
  if (progress.violation)
    fmt::print("  violation at {}{}\n", to_text(*progress.violation),
               result.summary.stopped_at_violation ? "; the load stopped there" : "");
  for (const sim::Mark mark : result.marks) fmt::print("  reached: {}\n", to_text(mark));
  for (const std::string& note : result.notes) fmt::print("  {}\n", note);
  if (result.beyond_promise && !result.bad())
    fmt::print("note: the plan exceeds the system's guarantees: {}\n", *result.beyond_promise);
}

int run_one(const SimCommandOptions& options, const Plan& given, std::uint64_t seed) {
  const Plan plan = plan_of_seed(options, given, seed);
  // Before anything happens: whatever comes of it, it can be repeated.
  fmt::print("{}", print_plan(plan));
  std::fflush(stdout);
  const auto begin = os::monotonic_now();
  const auto seen = simulate_seed(options, plan, seed, "");
  if (!seen.ok()) return sim_failed(seen.error());
  const sim::SimResult* const result = &seen->simulation.value();
  SimEnding ending;
  ending.verdict = report::to_text(seen->verdict.verdict);
  print_result(*result, ending.verdict, wall_seconds_since(begin));
  fmt::print("{}", headline_text(seen->verdict.headline));
  for (const std::string& reason : texts_of(seen->verdict.vacuous)) fmt::print("vacuous: {}\n", reason);
  int code =
      worst_exit(seen->verdict.exit_code, store_seed(options, plan, seed, /*explain=*/false, ending.report));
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

}  // namespace

void add_sim_options(CLI::App& command, SimCommandOptions& options) {
  add_plan_options(command, options.plan);
  command.get_option("--seed")->description("Run this seed. Default: 1.");
  command.add_option("--seeds", options.seeds, "Run these seeds until one fails, such as 1..1000.")
      ->type_name("FIRST..LAST");
  command.add_option("--jobs", options.jobs, "Run N seeds at once. Default: 0, which means one per core.")
      ->check(whole_number(0, kJobsMax));
  command
      .add_option("--budget", options.budget_seconds,
                  "End the search after this time. With --campaigns, it counts CPU time per search. Default: "
                  "0, which means no limit.")
      ->transform(seconds_from(0, false));
  command
      .add_option("--campaigns", options.campaigns,
                  "Repeat the search N times, and report how many seeds each took to find a failure.")
      ->check(whole_number(1, 10'000));
  command
      .add_option("--store", options.store,
                  "Save the single seed, or the first failing seed, in this folder. Default: store.")
      ->type_name("FOLDER")
      ->check(not_empty());
  command.add_flag("--no-store", options.no_store, "Do not save a run or write a report.");
  command
      .add_option("--shrink", options.shrink,
                  "Shrink the failing seed to a small plan that still fails, and write that plan to FILE.")
      ->type_name("FILE");
  command.add_flag("--for-real-nodes", options.for_real_nodes,
                   "Check only the history, as a real run does. With --shrink, find a plan that `ordeal run` "
                   "accepts and that fails with many seeds.");
  command
      .add_option("--hashes", options.hashes,
                  "Write one line per seed to FILE: the seed, trace hash, number of events and outcome.")
      ->type_name("FILE");
  command.add_flag("--keep-going", options.keep_going, "Continue the search after a seed fails.");
  add_shard_option(command, options.shard,
                   "Run only part I of N of the seeds. Afterwards, combine the stores with `ordeal merge`.");
  add_sim_parallel_options(command, options.parallel, options.kubernetes);
  command.footer(
      "The defaults above are those of `ordeal run`. A plan's settings, or those of the random plan,\n"
      "replace them. See docs/guides/simulator.md.\n" +
      command.get_footer());
}

int sim_command(const SimCommandOptions& options) {
  if (const Status status = check_parallel_flags(options.parallel); !status.ok())
    return refuse(status.error());
  if (const Status status = check_sim_flags(options); !status.ok()) return refuse(status.error());
  PlanOptions plan = options.plan;
  // The swarm draws the faults: those of the default plan must not be held against a short --time-limit.
  if (plan.plan_file.empty()) plan.nemesis = "none";
  const auto made = make_plan(plan);
  if (!made.ok()) return refuse(made.error());
  const auto settings = sim::Settings::read(made->plan);
  if (!settings.ok()) return refuse(settings.error());
  const Plan typical = plan_of_seed(options, made->plan, made->plan.seed.value_or(1));
  const bool with_report = !options.no_store && !options.seeds && !options.campaigns;
  if (const Status fits = check_sim_memory(typical, with_report); !fits.ok()) return refuse(fits.error());
  if (options.campaigns) return run_campaigns(options, made->plan);
  if (!options.seeds) return run_one(options, made->plan, made->plan.seed.value_or(1));
  const auto seeds = parse_seeds(*options.seeds);
  if (!seeds.ok()) return refuse(seeds.error());
  if (options.parallel.pods > 0) return sim_in_pods(options, *made, *seeds);
  return (options.shard ? run_sim_shard : run_search)(options, made->plan, *seeds);
}

}  // namespace ordeal::cli
