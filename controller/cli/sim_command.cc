#include "controller/cli/sim_command.h"

#include "common/quantity.h"
#include "common/user_text.h"
#include "controller/campaign/campaign.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/sim_hunt.h"
#include "controller/cli/exit_code.h"
#include "controller/cli/numbers.h"
#include "controller/cli/progress_line.h"
#include "controller/cli/results.h"
#include "controller/cli/sim_flags.h"
#include "controller/cli/verdict_text.h"
#include "controller/env/fault_support.h"
#include "controller/report/encode.h"
#include "controller/sim/search/shrink.h"
#include "controller/sim/search/swarm.h"
#include "controller/sim/settings.h"
#include "controller/sim/simulation.h"
#include "controller/store/store.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <fstream>
#include <optional>
#include <sstream>

namespace ordeal::cli {
namespace {

constexpr double kShrinkSeconds = 60;
constexpr double kProgressSeconds = 1.0;
constexpr std::size_t kLineWidthMax = 79;  ///< of a line that is rewritten: it must not wrap
constexpr std::uint64_t kSeedsOfACampaign = 1'000'000;
constexpr std::uint64_t kSeedResultsMax = 100;  ///< failing seeds that --json and --junit list
constexpr std::uint64_t kJobsMax = 256;         ///< more threads than cores only wait for each other

using campaign::end_at_next_chance;
using campaign::HuntResult;
using campaign::interrupted;
using campaign::SeedRange;
using campaign::SeedTrace;
using Clock = std::chrono::steady_clock;

double seconds_since(Clock::time_point begin) {
  return std::chrono::duration<double>(Clock::now() - begin).count();
}

Result<SeedRange> parse_seeds(const std::string& text) {
  const std::size_t dots = text.find("..");
  const auto number = [](std::string_view part, std::uint64_t& into) {
    const Result<std::uint64_t> read = parse_whole_number(part);
    if (read.ok()) into = *read;
    return read.ok();
  };
  SeedRange seeds;
  const std::string_view all = text;
  const bool good = dots != std::string::npos && number(all.substr(0, dots), seeds.first) &&
                    number(all.substr(dots + 2), seeds.last) && seeds.first <= seeds.last;
  if (good) return seeds;
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("--seeds is '{}'. Write FIRST..LAST, such as 1..1000", terminal_text(text))};
}

/// Of flags and plans: nothing was run.
int refuse(const Error& error) {
  print_error("sim", error.message);
  return kExitArguments;
}

/// Of what came up meanwhile.
int fail(const Error& error) {
  print_error("sim", error.message);
  return error.code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
}

/// The last lines of the output, where a reader looks first. Empty members are left out.
struct SimEnding {
  std::string verdict;
  std::string report;
  std::string shrunk_report;
  std::string next;  ///< what to do, with the command
};

void print_ending(const SimEnding& ending) {
  const auto line = [](std::string_view label, const std::string& text) {
    if (!text.empty()) fmt::print("{}: {}\n", label, terminal_text(text, text.size()));
  };
  line("verdict", ending.verdict);
  line("report", ending.report);
  line("shrunk report", ending.shrunk_report);
  line("next", ending.next);
  std::fflush(stdout);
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

std::string commented(const std::string& lines) {
  std::string comment;
  std::istringstream stream(lines);
  for (std::string line; std::getline(stream, line);) comment += "# " + line + "\n";
  return comment;
}

/// Says that some work goes on: in one line that is rewritten on a terminal, by a line now and then
/// elsewhere.
class WorkLine {
 public:
  WorkLine(std::FILE* out, std::string_view work)
      : out_(out),
        work_(work),
        terminal_(rewrites_lines(out)),
        period_(terminal_ ? 0.25 : 10),
        next_(period_) {}
  WorkLine(const WorkLine&) = delete;
  WorkLine& operator=(const WorkLine&) = delete;
  ~WorkLine() {
    if (terminal_) fmt::print(out_, "\r\x1b[K");
    std::fflush(out_);
  }

  void show(const std::string& text, double elapsed) {
    if (elapsed < next_) return;
    next_ = elapsed + period_;
    std::string line = fmt::format("{}, {:.0f}s, {}", work_, elapsed, text);
    if (terminal_) line = "\r\x1b[K" + line.substr(0, kLineWidthMax);
    fmt::print(out_, "{}{}", line, terminal_ ? "" : "\n");
    std::fflush(out_);
  }

 private:
  std::FILE* out_;
  std::string_view work_;
  bool terminal_;
  double period_;  ///< seconds between two lines
  double next_;    ///< what is over before needs no line
};

class SimulationProgress final : public campaign::Observer {
 public:
  SimulationProgress(std::string_view work, Duration time_limit)
      : line_(stderr, work), time_limit_(time_limit) {}

  void progress(const RunProgress& progress) override {
    line_.show(fmt::format("{:.0f}s of {:.0f}s virtual, {} operations", progress.elapsed.seconds(),
                           time_limit_.seconds(), progress.invoked),
               seconds_since(begin_));
  }

 private:
  WorkLine line_;
  Duration time_limit_;
  Clock::time_point begin_ = Clock::now();
};

/// Somebody asked for a plan, and there is none to write.
void nothing_to_shrink(const SimCommandOptions& options) {
  if (options.shrink)
    fmt::print("nothing failed, so there is nothing to shrink. {} was not written\n", *options.shrink);
}

/// The plan of a seed: the one that was given, or the swarm's.
Plan plan_of(const SimCommandOptions& options, const Plan& given, std::uint64_t seed) {
  if (!options.plan.plan_file.empty()) return given;
  sim::SwarmOptions swarm;
  swarm.protocol = given.protocol;
  swarm.plants = given.plants;
  swarm.workload = given.workload.name;
  if (options.plan.time_limit) swarm.time_limit = given.time_limit;
  Plan plan = sim::draw_plan(swarm, seed);
  plan.stop_at_violation = given.stop_at_violation;
  plan.lock.fencing = given.lock.fencing;
  return plan;
}

/// `store` empty: nothing is kept.
Result<campaign::RunResult> simulate_seed(const SimCommandOptions& options, const Plan& plan,
                                          std::uint64_t seed, const std::string& store) {
  campaign::CampaignOptions run;
  run.plan = plan;
  run.seed = seed;
  run.store = store;
  run.argv = options.argv;
  run.for_real_nodes = options.for_real_nodes;
  SimulationProgress progress(store.empty() ? "simulating" : "simulating for the report", plan.time_limit);
  return campaign::run_campaign(std::move(run), progress);
}

/// Prints each seed that is not valid, and on a terminal a line of progress.
HuntResult run_hunt_over(const SimCommandOptions& options, const Plan& given, SeedRange seeds) {
  campaign::HuntOptions hunt;
  hunt.plan_of = [&](std::uint64_t seed) { return plan_of(options, given, seed); };
  hunt.jobs = options.jobs.value_or(0);
  hunt.budget_seconds = options.budget_seconds.value_or(0);
  hunt.processor_time = options.campaigns.has_value();
  hunt.keep_going = options.keep_going;
  hunt.for_real_nodes = options.for_real_nodes;
  const auto begin = Clock::now();
  double next_show = 0;
  std::uint64_t recorded = 0;
  const auto erase = [&] {
    if (next_show > 0) fmt::print(stderr, "\r\033[K");
  };
  const auto show = [&](const sim::SimResult& result, const sim::HuntTally& tally) {
    if (result.outcome != sim::Outcome::kGood) {
      erase();
      fmt::print("seed {}: {}: {}: {}\n", result.seed, to_text(result.outcome), result.kind, result.why);
      std::fflush(stdout);
      if (++recorded <= kSeedResultsMax) {
        const int code = result.bad() ? kExitInvalid : kExitUnknown;
        record_result({fmt::format("seed {}", result.seed), code, verdict_of_exit(code),
                       fmt::format("{}: {}", result.kind, result.why), "", result.seed});
      }
    }
    const double elapsed = seconds_since(begin);
    if (!rewrites_lines(stderr) || elapsed < next_show) return;
    next_show = elapsed + kProgressSeconds;
    fmt::print(stderr, "\r\033[K{} seeds, {} failed, {:.0f} s", tally.seeds(), tally.bad(), elapsed);
  };
  if (!options.quiet) hunt.on_seed = show;
  HuntResult result = campaign::run_hunt_over(hunt, seeds);
  erase();
  return result;
}

/// The run in the store, for somebody to look at. `explain` prints its headline.
int store(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed, bool explain,
          std::string& report_path) {
  if (options.no_store) return kExitValid;
  const auto stored = simulate_seed(options, plan, seed, options.store.value_or("store"));
  if (!stored.ok()) return fail(stored.error());
  if (explain) fmt::print("{}", headline_text(stored->verdict.headline));
  report_path = (stored->directory / report::file_names::kReport).string();
  return kExitValid;
}

/// Writes the plan that remains, says what it is, and stores a run of it beside the original.
int shrink_to_file(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed,
                   SimEnding& ending) {
  const auto begin = Clock::now();
  sim::ShrinkOptions how;
  how.for_real_nodes = options.for_real_nodes;
  how.possible = env::is_for_real_nodes;
  if (how.for_real_nodes) {
    how.seeds_per_try = 40;  // With few, chance lets through what seldom fails.
    how.seeds_that_fail = how.seeds_per_try / 2;
  }
  how.stop = [&] { return interrupted() || seconds_since(begin) > kShrinkSeconds; };
  end_at_next_chance();
  fmt::print("shrinking seed {}, for at most {:.0f}s\n", seed, kShrinkSeconds);
  std::fflush(stdout);
  std::optional<WorkLine> line(std::in_place, stderr, "shrinking");
  how.progress = [&](const std::string& text) { line->show(text, seconds_since(begin)); };
  const auto shrunk = sim::shrink(plan, seed, how);
  line.reset();
  if (!shrunk.ok()) return fail(shrunk.error());
  const std::string text = sim::describe(*shrunk);
  fmt::print("shrunk in {} runs and {:.1f}s: {}\n{}", shrunk->runs, seconds_since(begin), *options.shrink,
             text);
  // The same words at the head of the file, for whoever finds it later.
  const std::string content = commented(text) + print_plan(shrunk->plan);
  std::ofstream file(*options.shrink);
  file << content;
  file.close();
  if (!file) {
    fmt::print(stderr, "ordeal sim: cannot write {}. The shrunk plan is:\n{}", *options.shrink, content);
    return kExitInternal;
  }
  const std::string path = report::shell_word(*options.shrink);
  ending.next = options.for_real_nodes
                    ? fmt::format("to try it on real nodes, run: ordeal run --plan {} --test-count 10", path)
                    : fmt::format("to replay the shrunk plan, run: ordeal sim --plan {}", path);
  if (ending.report.empty() || interrupted()) return kExitInvalid;
  return store(options, shrunk->plan, shrunk->plan.seed.value_or(seed), /*explain=*/true,
               ending.shrunk_report);
}

/// Shrinks the failing seed if that was asked for, and otherwise says how to.
int follow_up_failure(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed,
                      SimEnding& ending) {
  if (options.shrink && !interrupted()) return shrink_to_file(options, plan, seed, ending);
  if (options.shrink)
    fmt::print("interrupted: seed {} was not shrunk, and {} was not written\n", seed, *options.shrink);
  // The plans that shrinking writes have this name.
  if (plan.name == "shrunk") return kExitInvalid;
  ending.next = fmt::format("to shrink the failure, run: {} --seed {} --shrink {}",
                            sim_command_without_seeds(options.argv), seed,
                            report::shell_word(options.shrink.value_or("small.yaml")));
  return kExitInvalid;
}

int run_one(const SimCommandOptions& options, const Plan& given, std::uint64_t seed) {
  const Plan plan = plan_of(options, given, seed);
  // Before anything happens: whatever comes of it, it can be repeated.
  fmt::print("{}", print_plan(plan));
  std::fflush(stdout);
  const auto begin = Clock::now();
  const auto seen = simulate_seed(options, plan, seed, "");
  if (!seen.ok()) return fail(seen.error());
  const sim::SimResult* const result = &seen->simulation.value();
  SimEnding ending;
  ending.verdict = report::to_text(seen->verdict.verdict);
  print_result(*result, ending.verdict, seconds_since(begin));
  fmt::print("{}", headline_text(seen->verdict.headline));
  for (const std::string& reason : seen->verdict.vacuous) fmt::print("vacuous: {}\n", reason);
  int code =
      worst_exit(seen->verdict.exit_code, store(options, plan, seed, /*explain=*/false, ending.report));
  CommandResult outcome = result_of(seen->info, seen->verdict, "");
  outcome.report = ending.report;
  record_result(std::move(outcome));
  if (!seen->agreement.ok()) {
    ending.verdict.clear();
    print_ending(ending);
    return fail(seen->agreement.error());
  }
  if (result->bad()) {
    code = worst_exit(code, follow_up_failure(options, plan, seed, ending));
  } else {
    nothing_to_shrink(options);
  }
  if (code == kExitValid)
    ending.next =
        fmt::format("to try more seeds, run: {} --seeds 1..100", sim_command_without_seeds(options.argv));
  print_ending(ending);
  return code;
}

/// A line for each seed, so that two builds can be compared with diff.
int write_hashes(const SimCommandOptions& options, const std::vector<SeedTrace>& traces) {
  if (!options.hashes) return kExitValid;
  std::ofstream file(*options.hashes);
  for (const SeedTrace& trace : traces) {
    file << fmt::format("{} {:016x} {} {}\n", trace.seed, trace.hash, trace.events, to_text(trace.outcome));
  }
  file.close();
  return file ? kExitValid : fail({ErrorCode::kInternal, fmt::format("cannot write {}", *options.hashes)});
}

/// A hunt none of whose seeds could have shown anything proves nothing, nor does one that was cut short. A
/// plan says itself what it expects.
int exit_of_good(const SimCommandOptions& options, const HuntResult& hunt) {
  // One seed is judged as it is without --seeds.
  const bool given = !options.plan.plan_file.empty() || hunt.tally.seeds() == 1;
  if (given && hunt.tally.vacuous() > 0)
    fmt::print("{} of {} seeds are vacuous, such as {}\n", hunt.tally.vacuous(), hunt.tally.seeds(),
               hunt.tally.first_vacuous());
  const bool shown = given ? hunt.tally.vacuous() < hunt.tally.seeds() : hunt.tally.counted() > 0;
  if (!shown && !given)
    fmt::print(
        "inconclusive: no seed reached 60 s, 500 successful operations and 3 faults. Use more seeds or a "
        "longer --time-limit\n");
  return shown && hunt.tally.unknown() == 0 && !interrupted() ? kExitValid : kExitUnknown;
}

int conclude(const SimCommandOptions& options, const Plan& given, const HuntResult& hunt, SimEnding& ending) {
  if (!hunt.first_bad) {
    nothing_to_shrink(options);
    return exit_of_good(options, hunt);
  }
  const std::uint64_t seed = *hunt.first_bad;
  const Plan plan = plan_of(options, given, seed);
  // With --shrink, the shrunk run gives the explanation.
  const int code =
      worst_exit(kExitInvalid, store(options, plan, seed, /*explain=*/!options.shrink, ending.report));
  return worst_exit(code, follow_up_failure(options, plan, seed, ending));
}

/// Without its verdict.
CommandResult result_of_hunt(SeedRange seeds, const HuntResult& hunt) {
  const sim::HuntTally& tally = hunt.tally;
  const auto count = [](std::uint64_t number) { return Value(static_cast<std::int64_t>(number)); };
  return {.name = fmt::format("seeds {}..{}", seeds.first, seeds.last),
          .verdict = "",
          .summary = fmt::format("{} seeds ran: {} failed, {} unknown, {} vacuous", tally.seeds(),
                                 tally.bad(), tally.unknown(), tally.vacuous()),
          .text = tally.text(hunt.seconds),
          .seed = hunt.first_bad,
          .details = Value::Map{{"seeds", count(tally.seeds())},
                                {"failed", count(tally.bad())},
                                {"unknown", count(tally.unknown())},
                                {"vacuous", count(tally.vacuous())}}};
}

int run_hunt(const SimCommandOptions& options, const Plan& given, SeedRange seeds) {
  end_at_next_chance();
  fmt::print("seeds {}..{}\n", seeds.first, seeds.last);
  std::fflush(stdout);
  const HuntResult hunt = run_hunt_over(options, given, seeds);
  if (hunt.refused) return fail(*hunt.refused);
  if (interrupted()) fmt::print("interrupted after {} seeds\n", hunt.tally.seeds());
  fmt::print("{}", hunt.tally.text(hunt.seconds));
  const int written = write_hashes(options, hunt.traces);
  CommandResult result = result_of_hunt(seeds, hunt);
  SimEnding ending;
  result.exit_code = conclude(options, given, hunt, ending);
  result.verdict = ending.verdict = verdict_of_exit(result.exit_code);
  result.report = ending.report;
  print_ending(ending);
  record_result(result);
  return worst_exit(written, result.exit_code);
}

/// How many runs a bug takes to be found: hunts with seeds of their own.
int run_campaigns(SimCommandOptions options, const Plan& given) {
  options.quiet = true;
  options.keep_going = false;
  sim::RunsUntilFound found;
  end_at_next_chance();
  for (std::uint64_t i = 0; i < options.campaigns.value_or(0); ++i) {
    const SeedRange seeds{1 + i * kSeedsOfACampaign, (i + 1) * kSeedsOfACampaign};
    const HuntResult hunt = run_hunt_over(options, given, seeds);
    if (hunt.refused) return fail(*hunt.refused);
    if (interrupted()) break;  // It says neither that many runs are needed nor that few are enough.
    found.add(hunt.tally.seeds(), hunt.seconds,
              hunt.first_bad ? std::optional<std::string>(hunt.first_kind) : std::nullopt);
  }
  if (interrupted()) fmt::print("interrupted: ");
  fmt::print("{}\n", found.text());
  const int code = found.found() > 0 ? kExitInvalid : interrupted() ? kExitUnknown : kExitValid;
  record_result({"campaigns", code, verdict_of_exit(code), found.text()});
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
  command.footer(
      "The defaults above are those of `ordeal run`. A plan's settings, or those of the random plan,\n"
      "replace them. See docs/guides/simulator.md.\n" +
      command.get_footer());
}

int sim_command(const SimCommandOptions& options) {
  if (const Status status = check_sim_flags(options); !status.ok()) return refuse(status.error());
  PlanOptions plan = options.plan;
  // The swarm draws the faults: those of the default plan must not be held against a short --time-limit.
  if (plan.plan_file.empty()) plan.nemesis = "none";
  const auto made = make_plan(plan);
  if (!made.ok()) return refuse(made.error());
  const auto settings = sim::Settings::read(made->plan);
  if (!settings.ok()) return refuse(settings.error());
  const Plan typical = plan_of(options, made->plan, made->plan.seed.value_or(1));
  const bool with_report = !options.no_store && !options.seeds && !options.campaigns;
  if (const Status fits = check_sim_memory(typical, with_report); !fits.ok()) return refuse(fits.error());
  if (options.campaigns) return run_campaigns(options, made->plan);
  if (!options.seeds) return run_one(options, made->plan, made->plan.seed.value_or(1));
  const auto seeds = parse_seeds(*options.seeds);
  if (!seeds.ok()) return refuse(seeds.error());
  return run_hunt(options, made->plan, *seeds);
}

}  // namespace ordeal::cli
