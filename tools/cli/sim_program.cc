#include "tools/cli/sim_program.h"

#include "common/byte_text.h"
#include "common/shell_word.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/report/encode.h"
#include "controller/store/store.h"
#include "controller/verdict/rules.h"
#include "os/clocks.h"
#include "os/files.h"
#include "tools/cli/brief_text.h"
#include "tools/cli/results.h"
#include "tools/cli/sim_search.h"
#include "tools/cli/terminal.h"
#include "tools/experiments/runner/program_run.h"
#include "tools/ticks/explain.h"
#include "tools/ticks/shrink.h"
#include "tools/ticks/variation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <numeric>
#include <sstream>

namespace ordeal::cli {
namespace {

/// Of all tries together. A Python node takes about a minute for them.
constexpr std::uint64_t kProgramShrinkSteps = 500'000;
constexpr std::size_t kStoryStepsMax = 60;

Result<ticks::Schedule> schedule_of(const SimCommandOptions& options, const ticks::OwnParts& own) {
  const PlanOptions& flags = options.plan;
  Result<ticks::Schedule> schedule = flags.plan_file.empty() ? ticks::Schedule{{.invariants = "", .own = own}}
                                                             : ticks::load_schedule(flags.plan_file, own);
  if (!schedule.ok()) return schedule;
  if (schedule->steps && (options.seeds || flags.nodes || flags.workload))
    return invalid_argument(
        "this schedule lists its steps, so --seeds, --nodes and --workload cannot change it. Remove the "
        "flag");
  ticks::Setup& setup = schedule->setup;
  setup.workload = flags.workload.value_or(setup.workload);
  setup.nodes = flags.nodes.value_or(setup.nodes);
  setup.invariants = options.invariants.value_or(setup.invariants);
  if (flags.seed) schedule->seed = flags.seed;
  if (flags.nemesis) {
    setup.nemesis.clear();
    std::istringstream names(*flags.nemesis);
    for (std::string name; std::getline(names >> std::ws, name, ',');) setup.nemesis.push_back(name);
  }
  if (const Status checked = ticks::check_setup(setup); !checked.ok()) return checked.error();
  return schedule;
}

/// The fault-free period of a built-in workload shows that the nodes serve. That of one's own may not.
Result<ticks::Run> judged_seed(ticks::Simulator& simulator, std::uint64_t seed,
                               const std::function<bool()>& is_interrupted) {
  Result<ticks::Run> run = ticks::search_seed(simulator, seed, is_interrupted);
  if (run.ok() && run->result.outcome == sim::Outcome::kGood && simulator.setup().has_own_workload())
    verdict::judge_own_seed(run->ran_out, run->has_served_load(), run->result.summary.vacuous);
  return run;
}

/// Replays the schedule with the nodes' states, prints what happened, and stores it.
Result<ticks::Run> show_run(const SimCommandOptions& options, ticks::Simulator& simulator,
                            const ticks::Run& known, std::string& report_path) {
  Result<ticks::Run> run = simulator.run(known.result.seed, known.schedule.steps, {.debug = true});
  if (!run.ok()) return run;
  if (known.result.kind == "determinism" || run->result.trace_hash != known.result.trace_hash) run = known;
  run->result.summary.vacuous = known.result.summary.vacuous;
  const report::ReportInput input = ticks::report_input(*run);
  const report::VerdictRecord verdict = report::make_verdict(input);
  if (is_verbose() || (run->result.bad() && run->schedule.steps.value().size() <= kStoryStepsMax))
    fmt::print("\n{}", fit_output(ticks::print_story(*run), 9));
  if (run->result.outcome == sim::Outcome::kHistory) {
    fmt::print("{}", violation_text(verdict, input.history, input.info));
  } else if (!run->result.why.empty()) {
    fmt::print("\n{}\n", fit_output(printable(run->result.why) + "\n", 4));
  }
  if (options.no_store) return run;
  const auto folder = ticks::store_run(*run, options.store.value_or("store"), options.argv,
                                       {"ordeal", "sim", "--bin", options.bin.value(), "--plan"});
  if (!folder.ok()) return folder.error();
  report_path = *folder / report::file_names::kReport;
  return run;
}

void print_vacuous(const report::VerdictRecord& verdict) {
  for (const std::string& reason : texts_of(verdict.vacuous))
    fmt::print("{}", fit_output("vacuous: " + reason + "\n"));
}

std::string debug_advice(const SimCommandOptions& options, const std::string& file) {
  return fmt::format("to debug it, run: ordeal serve --bin {} --plan {}", shell_word(options.bin.value()),
                     shell_word(file));
}

int shrink_program_run(const SimCommandOptions& options, ticks::Simulator& simulator,
                       const ticks::Run& failed, SimEnding& ending) {
  const std::string& file = options.shrink.value();
  const MonotonicTime begin = os::monotonic_now();
  campaign::end_at_next_chance();
  fmt::print("shrinking {} steps. Ctrl-C keeps the smallest schedule so far\n", failed.result.events);
  std::fflush(stdout);
  const Result<ticks::Schedule> small = ticks::shrink(simulator, failed, [&](std::uint64_t steps) {
    return campaign::interrupted() || steps > kProgramShrinkSteps;
  });
  Result<ticks::Run> run = small.ok() ? simulator.run(failed.result.seed, small->steps) : small.error();
  if (!run.ok()) return sim_failed(run.error());
  if (run->result.kind != failed.result.kind) run = failed;
  fmt::print("shrunk to {} in {:.1f}s: {}\n", plural(run->schedule.steps.value().size(), "step"),
             wall_seconds_since(begin), printable(file));
  run = show_run(options, simulator, *run, ending.report);
  if (!run.ok()) return sim_failed(run.error());
  const Status written =
      os::replace_file(file, ticks::print_schedule(run->schedule, ticks::describe_turns(*run)));
  if (!written.ok()) return sim_failed(written.error());
  ending.next = debug_advice(options, file);
  return kExitInvalid;
}

int follow_up_run(const SimCommandOptions& options, ticks::Simulator& simulator, const ticks::Run& run,
                  SimEnding& ending) {
  const bool can_shrink = run.result.bad() && ticks::can_shrink(run);
  if (can_shrink && options.shrink) return shrink_program_run(options, simulator, run, ending);
  if (const Result<ticks::Run> shown = show_run(options, simulator, run, ending.report); !shown.ok())
    return sim_failed(shown.error());
  if (!run.result.bad()) nothing_to_shrink(options);
  if (run.result.bad() && options.shrink)
    fmt::print("this failure cannot be shrunk. {} was not written\n", printable(*options.shrink));
  if (can_shrink) {
    ending.next = options.program->schedule.steps
                      ? debug_advice(options, options.plan.plan_file)
                      : fmt::format("to shrink the failure, run: {} --seed {} --shrink small.yaml",
                                    sim_command_without_seeds(options.argv), run.result.seed);
  }
  if (run.result.bad()) return kExitInvalid;
  const bool is_valid = run.result.outcome == sim::Outcome::kGood && run.result.summary.vacuous.empty();
  return is_valid ? kExitValid : kExitUnknown;
}

int run_one_schedule(const SimCommandOptions& options) {
  const ticks::Schedule& schedule = options.program->schedule;
  ticks::Simulator simulator(options.program->program, schedule.setup);
  const std::uint64_t seed = schedule.seed.value_or(1);
  Result<ticks::Run> run = schedule.steps ? simulator.run_checked(seed, schedule.steps)
                                          : judged_seed(simulator, seed, campaign::interrupted);
  if (!run.ok()) return sim_failed(run.error());
  sim::SimResult& result = run->result;
  if (run->skipped > 0) {
    result.summary.unchecked.push_back(
        {"steps",
         fmt::format(
             "{} of the schedule's {} steps, because the nodes no longer send that message or set that timer",
             run->skipped, schedule.steps.value().size())});
  }
  if (!schedule.steps && !result.bad() && !ticks::is_varied_seed(seed))
    result.summary.unchecked.push_back(ticks::no_varied_seed());
  const report::ReportInput input = ticks::report_input(*run);
  const report::VerdictRecord verdict = report::make_verdict(input);
  fmt::print("\n{}\n  {} steps in {} of virtual time, trace {:016x}\n  {}\n",
             result.outcome == sim::Outcome::kGood
                 ? fmt::format("seed {}: {}", result.seed, to_text(verdict.verdict))
                 : failed_seed_words(result),
             result.events, to_text(result.length), result.trace_hash, operations_text(verdict.operations));
  print_vacuous(verdict);
  SimEnding ending{verdict.unchecked, std::string(to_text(verdict.verdict)), "", "", ""};
  const int code = follow_up_run(options, simulator, *run, ending);
  if (code == kExitValid && !schedule.steps)
    ending.next =
        fmt::format("to try more seeds, run: {} --seeds 1..1000", sim_command_without_seeds(options.argv));
  CommandResult outcome = result_of(input.info, verdict, "");
  outcome.report = ending.report;
  record_result(std::move(outcome));
  print_sim_ending(ending);
  return code;
}

}  // namespace

Result<std::shared_ptr<UsersProgram>> open_program(const std::string& bin, const ScheduleReader& read) {
  const Result<ticks::ProgramFile> file = ticks::read_program(bin);
  if (!file.ok()) return file.error();
  Result<ticks::Schedule> schedule = read(file->own);
  if (!schedule.ok()) return schedule.error();
  auto opened = std::make_shared<UsersProgram>();
  opened->schedule = *std::move(schedule);
  const Result<std::filesystem::path> scratch = opened->scratch.make();
  if (!scratch.ok()) return scratch.error();
  opened->program = {file->command, *scratch};
  if (const Status prepared = ticks::prepare_program(bin, *file, *scratch); !prepared.ok())
    return prepared.error();
  return opened;
}

campaign::SeedRunner make_seed_runner(const SimCommandOptions& options) {
  const auto simulator =
      std::make_shared<ticks::Simulator>(options.program->program, options.program->schedule.setup);
  return [simulator](std::uint64_t seed) -> Result<sim::SimResult> {
    Result<ticks::Run> run = judged_seed(*simulator, seed, campaign::interrupted);
    if (!run.ok()) return run.error();
    return std::move(run->result);
  };
}

int follow_up_program_failure(const SimCommandOptions& options, std::uint64_t seed, SimEnding& ending) {
  ticks::Simulator simulator(options.program->program, options.program->schedule.setup);
  const Result<ticks::Run> run = judged_seed(simulator, seed, [] { return false; });
  if (!run.ok()) return sim_failed(run.error());
  if (run->result.bad()) return follow_up_run(options, simulator, *run, ending);
  fmt::print(
      "{}",
      fit_output(fmt::format(
          "Seed {} does not fail by itself. The node may keep state that `init` does not reset, such as a "
          "global variable.\n",
          seed)));
  return kExitInvalid;
}

int sim_timed_command(const SimCommandOptions& options, const campaign::MadePlan& made) {
  campaign::CampaignOptions run;
  run.plan = made.plan;
  run.plan.seed = run.seed();
  run.plan_given = made.given;
  run.store = options.no_store ? "" : options.store.value_or("store");
  run.argv = options.argv;
  Status status = experiments::fit_program_plan(run.plan, options.plan.plan_file);
  if (options.seeds || options.campaigns || options.shrink)
    status = invalid_argument(
        "a plan with the section maelstrom runs one --seed. Repeat it with `ordeal experiment`, or search "
        "and "
        "shrink with --bin");
  if (status.ok()) status = experiments::prepare_program(run.plan);
  if (!status.ok()) return exit_with("sim", status, Stage::kNoRun);
  const Result<experiments::ProgramResult> result =
      experiments::run_program(run, /*checks_determinism=*/true);
  if (!result.ok()) return sim_failed(result.error());
  const report::VerdictRecord& verdict = result->run.verdict;
  fmt::print("seed {}: {} of virtual time\n  {}\n", run.seed(), to_text(result->run.info.phases.back().to),
             operations_text(verdict.operations));
  std::map<std::string, std::vector<double>> measures;
  for (const NodeSample& sample : result->samples) measures[sample.name].push_back(sample.value);
  for (const auto& [name, values] : measures) {
    fmt::print("  {}: {} from {:.4g} to {:.4g}, mean {:.4g}\n", terminal_text(name),
               plural(values.size(), "value"), std::ranges::min(values), std::ranges::max(values),
               std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size()));
  }
  fmt::print("{}", result->broken.empty()
                       ? violation_text(verdict, result->run.history, result->run.info) + checks_text(verdict)
                       : fit_output(printable(result->broken) + "\n", 4));
  print_vacuous(verdict);
  CommandResult outcome = result_of(result->run.info, verdict, "");
  if (!options.no_store) outcome.report = result->run.directory / report::file_names::kReport;
  print_sim_ending({verdict.unchecked, std::string(to_text(verdict.verdict)), outcome.report, "", ""});
  record_result(std::move(outcome));
  return verdict.exit_code;
}

int sim_program_command(SimCommandOptions options) {
  const auto refuse = [](const Error& error) { return exit_with("sim", error, Stage::kNoRun); };
  const Result<campaign::SeedRange> seeds = parse_seeds(options.seeds.value_or("1..1"));
  if (!seeds.ok()) return refuse(seeds.error());
  const Result<std::shared_ptr<UsersProgram>> program = open_program(
      options.bin.value(), [&](const ticks::OwnParts& own) { return schedule_of(options, own); });
  if (!program.ok()) return refuse(program.error());
  options.program = *program;
  const ticks::Schedule* schedule = &options.program->schedule;
  const ticks::Setup& setup = schedule->setup;
  print_line(fmt::format("{} on {} of {}, with {}", setup.workload, plural(setup.nodes, "node"), *options.bin,
                         schedule->steps
                             ? plural(schedule->steps->size(), "given step")
                             : fmt::format("delays and the nemesis {}", fmt::join(setup.nemesis, ","))));
  if (!options.seeds) return run_one_schedule(options);
  Plan unused;  // A shard records one, and the merge reads it.
  unused.expect_faults = 0;
  return (options.shard ? run_sim_shard : run_search)(options, unused, *seeds);
}

}  // namespace ordeal::cli
