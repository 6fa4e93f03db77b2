#include "tools/cli/sim_seed.h"

#include "common/shell_word.h"
#include "common/user_text.h"
#include "controller/campaign/campaign.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/env/fault_support.h"
#include "controller/report/page.h"
#include "controller/results/verdict_text.h"
#include "controller/sim/search/explore.h"
#include "controller/sim/search/shrink.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "tools/cli/brief_text.h"
#include "tools/cli/progress_line.h"
#include "tools/cli/results.h"
#include "tools/cli/sim_command.h"
#include "tools/cli/terminal.h"
#include "tools/shards/shards.h"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace ordeal::cli {
namespace {

constexpr double kShrinkSeconds = 60;
constexpr Duration kWorkPeriod = seconds(10);

std::string commented(const std::string& lines) {
  std::string comment;
  std::istringstream stream(lines);
  for (std::string line; std::getline(stream, line);) comment += "# " + line + "\n";
  return comment;
}

class SimulationProgress final : public campaign::Observer {
 public:
  SimulationProgress(std::string_view work, Duration time_limit) : work_(work), time_limit_(time_limit) {}

  void progress(const RunProgress& progress) override {
    if (!line_.is_due()) return;
    line_.show(fmt::format("{}, {:.0f}s, {:.0f}s of {:.0f}s virtual, {} operations", work_,
                           line_.age().seconds(), progress.elapsed.seconds(), time_limit_.seconds(),
                           progress.invoked));
  }

 private:
  ProgressLine line_{stderr, kWorkPeriod, /*at_once=*/false};
  std::string_view work_;
  Duration time_limit_;
};

/// Writes the plan that remains, says what it is, and stores a run of it beside the original.
int shrink_to_file(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed,
                   SimEnding& ending) {
  const auto begin = os::monotonic_now();
  sim::ShrinkOptions how;
  how.for_real_nodes = options.for_real_nodes;
  how.possible = env::is_for_real_nodes;
  if (how.for_real_nodes) {
    how.seeds_per_try = 40;  // With few, chance lets through what seldom fails.
    how.seeds_that_fail = how.seeds_per_try / 2;
  }
  how.stop = [&] { return campaign::interrupted() || wall_seconds_since(begin) > kShrinkSeconds; };
  campaign::end_at_next_chance();
  fmt::print("shrinking seed {}, for at most {:.0f}s\n", seed, kShrinkSeconds);
  std::fflush(stdout);
  ProgressLine line(stderr, kWorkPeriod, /*at_once=*/false);
  how.progress = [&](const std::string& text) {
    if (line.is_due()) line.show(fmt::format("shrinking, {:.0f}s, {}", line.age().seconds(), text));
  };
  const auto shrunk = sim::shrink(plan, seed, how);
  line.erase();
  if (!shrunk.ok()) return sim_failed(shrunk.error());
  const std::string text = sim::describe(*shrunk);
  // Its first line is the checker's sentence, which the headline of the stored run replaces.
  const bool is_told = !ending.report.empty() && !is_verbose();
  fmt::print("shrunk in {} runs and {:.1f}s: {}\n{}", shrunk->runs, wall_seconds_since(begin),
             *options.shrink, fit_output(is_told ? text.substr(text.find('\n') + 1) : text));
  // The same words at the head of the file, for whoever finds it later.
  const std::string content =
      commented(text + fmt::format("found with seed {}\n", seed)) + print_plan(shrunk->plan);
  std::ofstream file(*options.shrink);
  file << content;
  file.close();
  if (!file) {
    fmt::print(stderr, "ordeal sim: cannot write {}. The shrunk plan is:\n{}", *options.shrink, content);
    return kExitInternal;
  }
  const std::string path = shell_word(*options.shrink);
  ending.next = options.for_real_nodes
                    ? fmt::format("to try it on real nodes, run: ordeal run --plan {} --test-count 10", path)
                    : fmt::format("to replay the shrunk plan, run: ordeal sim --plan {}", path);
  if (!ending.report.empty() && !campaign::interrupted())
    store_seed(options, shrunk->plan, shrunk->plan.seed.value_or(seed), /*explain=*/true,
               ending.shrunk_report);
  return kExitInvalid;
}

}  // namespace

std::string failed_seed_words(const sim::SimResult& result) {
  const std::string outcome =
      result.bad() && !is_verbose() ? "failed the check" : fmt::format("{}:", to_text(result.outcome));
  return fmt::format("{}{}: {} {}", shards::kSeedLinePrefix, result.seed, outcome, result.kind);
}

void print_sim_ending(const SimEnding& ending) {
  const auto line = [](std::string_view label, const std::string& text) {
    if (!text.empty()) fmt::print("{}: {}\n", label, terminal_text(text, text.size()));
  };
  fmt::print("{}", fit_output(report::unchecked_text(ending.unchecked)));
  const std::filesystem::path player =
      std::filesystem::path(ending.report).replace_filename(report::kPlayerFile);
  // Ignored: a player that cannot be asked about is not named.
  if (std::error_code ignored;
      ending.verdict == "invalid" && !ending.report.empty() && exists(player, ignored))
    line("player", player.string());
  if (!ending.verdict.empty()) fmt::print("{}", verdict_line(ending.verdict));
  line("report", ending.report);
  line("shrunk report", ending.shrunk_report);
  line("next", ending.next);
  std::fflush(stdout);
}

double wall_seconds_since(MonotonicTime begin) {
  return (os::monotonic_now() - begin).seconds();
}

int sim_failed(const Error& error) {
  return exit_with("sim", error, Stage::kRun);
}

Plan plan_of_seed(const SimCommandOptions& options, const Plan& given, std::uint64_t seed) {
  if (!options.plan.plan_file.empty()) return given;
  sim::RandomPlanOptions random{.given = given, .judged_by = sim::judged_by(options.for_real_nodes)};
  random.keeps_workload = options.plan.workload.has_value();
  random.keeps_time_limit = options.plan.time_limit.has_value();
  return sim::random_plan(random, seed);
}

Result<campaign::RunResult> simulate_seed(const SimCommandOptions& options, const Plan& plan,
                                          std::uint64_t seed, const std::string& store) {
  campaign::CampaignOptions run;
  run.plan = plan;
  run.plan.seed = seed;
  run.store = store;
  run.argv = options.argv;
  run.for_real_nodes = options.for_real_nodes;
  SimulationProgress progress(store.empty() ? "simulating" : "simulating for the report", plan.time_limit);
  return campaign::run_campaign(std::move(run), progress);
}

int store_seed(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed, bool explain,
               std::string& report_path) {
  if (options.no_store) return kExitValid;
  const auto stored = simulate_seed(options, plan, seed, options.store.value_or("store"));
  if (!stored.ok()) return sim_failed(stored.error());
  if (explain) fmt::print("{}", violation_text(stored->verdict, stored->history, stored->info));
  report_path = (stored->directory / report::file_names::kReport).string();
  return kExitValid;
}

int follow_up_failure(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed,
                      SimEnding& ending) {
  if (options.shrink && !campaign::interrupted()) return shrink_to_file(options, plan, seed, ending);
  if (options.shrink)
    fmt::print("interrupted: seed {} was not shrunk, and {} was not written\n", seed, *options.shrink);
  // The plans that shrinking writes have this name.
  if (plan.name == "shrunk") return kExitInvalid;
  ending.next = fmt::format("to shrink the failure, run: {} --seed {} --shrink {}",
                            sim_command_without_seeds(options.argv), seed,
                            shell_word(options.shrink.value_or("small.yaml")));
  return kExitInvalid;
}

void nothing_to_shrink(const SimCommandOptions& options) {
  if (options.shrink)
    fmt::print("nothing failed, so there is nothing to shrink. {} was not written\n", *options.shrink);
}

}  // namespace ordeal::cli
