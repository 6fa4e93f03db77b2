
#include "common/byte_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/stored_run.h"
#include "controller/results/verdict_text.h"
#include "controller/store/document.h"
#include "tools/cli/results.h"
#include "tools/cli/sim_command.h"
#include "tools/cli/sim_program.h"
#include "tools/cli/sim_search.h"
#include "tools/cli/sim_seed.h"
#include "tools/cli/terminal.h"
#include "tools/shards/seed_line.h"

#include <fmt/format.h>

#include <cstdio>
#include <map>

namespace ordeal::cli {
namespace {

shards::ShardRecord sim_shard_record(const SimCommandOptions& options, const Plan& given,
                                     campaign::SeedRange seeds) {
  const auto flag = [](bool on) { return on ? "yes" : "no"; };
  const bool random_plans = options.plan.plan_file.empty();
  shards::ShardRecord record{
      .command = "sim",
      .shard = *options.shard,
      .work = {{"the plan", shards::work_digest(print_plan(given))},
               {"--plan", flag(!random_plans)},
               {"--time-limit", flag(random_plans && options.plan.time_limit)},
               {"--seeds", fmt::format("{}..{}", seeds.first, seeds.last)},
               {"--budget", fmt::format("{}", options.budget_seconds.value_or(0))},
               {"--keep-going", flag(options.keep_going)},
               {"--for-real-nodes", flag(options.for_real_nodes)}},
      .details = {{"plan", print_plan(given)},
                  {"argv", JsonFields::value_of(shards::unsharded_words(options.argv))}}};
  if (options.program)
    record.work["--bin"] = shards::work_digest(ticks::print_schedule(options.program->schedule));
  // Older shards lack this, and ran the workload of their plan.
  if (random_plans && !options.plan.workload) record.work["--workload"] = "none";
  return record;
}

/// The inverse, as far as plan_of_seed and the conclusion of a search look at it.
SimCommandOptions merged_sim_options(const shards::ShardRecord& record, const MergeOptions& merge) {
  std::map<std::string, std::string> work = record.work;
  SimCommandOptions options;
  if (work["--plan"] == "yes") options.plan.plan_file = "the shards' plan";
  if (work["--time-limit"] == "yes") options.plan.time_limit = "that of the shards' plan";
  if (work["--workload"] != "none") options.plan.workload = "that of the shards' plan";
  if (work.contains("--bin")) options.bin = "the shards' program";
  options.seeds = work["--seeds"];
  options.keep_going = work["--keep-going"] == "yes";
  options.for_real_nodes = work["--for-real-nodes"] == "yes";
  options.store = merge.store;
  options.hashes = merge.hashes;
  options.shrink = merge.shrink;
  options.argv = merge.argv;
  if (!merge.argv.empty()) return options;
  options.argv = JsonFields::member<std::vector<std::string>>(record.details, "argv");
  if (merge.store != MergeOptions().store) options.argv.insert(options.argv.end(), {"--store", merge.store});
  return options;
}

/// A merge never starts a user's program.
bool can_repeat_seeds(const shards::ShardSet& set) {
  return !set.is_of_another_build() && !set.first().work.contains("--bin");
}

/// Imports the first failure of each shard. The merge itself stores the lowest, if it can repeat it.
/// Otherwise this returns that one's report.
std::string import_failures(const shards::ShardSet& set, const MergeOptions& options, std::uint64_t lowest) {
  std::string lowest_report;
  for (const shards::FoundShard& shard : set.shards) {
    const auto seed = JsonFields::member<std::string>(shard.record.details, "failed_seed");
    const auto run = JsonFields::member<std::string>(shard.record.details, "failed_run");
    const bool is_lowest = seed == std::to_string(lowest);
    if (run.empty() || (is_lowest && can_repeat_seeds(set))) continue;
    const Result<std::string> id = shards::import_run(shard.store, run, options.store);
    const std::string page =
        id.ok() ? std::filesystem::path(options.store) / *id / report::file_names::kReport : "";
    if (is_lowest) lowest_report = page;
    if (is_lowest && id.ok()) continue;
    const std::string where = id.ok() ? "Report: " + page : "Its report is lost: " + id.error().message;
    fmt::print(stderr, "{}\n", printable(fmt::format("note: seed {} failed too. {}", seed, where)));
  }
  return lowest_report;
}

}  // namespace

int run_sim_shard(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds) {
  const Shard shard = *options.shard;
  const std::uint64_t total = shards::share_of_shard(shard, seeds.last - seeds.first);
  campaign::end_at_next_chance();
  fmt::print("seeds {}..{}, shard {}/{}\n", seeds.first, seeds.last, shard.index, shard.count);
  ShardPrinter printer;
  Result<shards::ShardWriter> writer = shards::ShardWriter::begin(
      options.store.value_or("store"), sim_shard_record(options, given, seeds), total, printer);
  if (!writer.ok()) return sim_failed(writer.error());
  shards::OrderedSeedLog log(*writer, seeds.first);
  campaign::HuntOptions how = search_options(options, given);
  how.offset_of = [shard](std::uint64_t number) { return shards::offset_in_shard(shard, number); };
  how.on_seed = [&](const sim::SimResult& result, const sim::HuntTally& tally) {
    log.add(result);
    list_seed(result, tally);
    writer->show(tally.seeds(), total, tally.bad());
  };
  const campaign::HuntResult hunt = campaign::run_hunt_over(how, seeds);
  if (hunt.refused)
    return finish_shard(*writer, shards::ShardState::kFailed, sim_failed(*hunt.refused),
                        {hunt.refused->message});
  int code =
      worst_exit(write_hashes(options, hunt.traces), hunt.tally.unknown() > 0 ? kExitUnknown : kExitValid);
  if (const std::optional<std::uint64_t> seed = hunt.first_bad) {
    SimEnding ending;
    if (options.program) {
      (void)follow_up_program_failure(options, *seed, ending);  // Ignored: the failure outranks its errors.
    } else {
      store_seed(options, plan_of_seed(options, given, *seed), *seed, /*explain=*/true, ending.report);
    }
    code = kExitInvalid;
    print_sim_ending(ending);
    writer->details()["failed_seed"] = std::to_string(*seed);
    writer->details()["failed_run"] = shards::run_of_report(ending.report);
  }
  return finish_shard(*writer, shards::ShardState::kFinished, code);
}

int merge_sim_shards(const shards::ShardSet& set, const MergeOptions& options) {
  SimCommandOptions sim = merged_sim_options(set.first(), options);
  if (const Status flags = check_sim_flags(sim); !flags.ok()) return sim_failed(flags.error());
  if (sim.bin && sim.shrink)
    return sim_failed(invalid_argument(
        "a merge does not run your program. Remove --shrink, and it prints a command that shrinks"));
  const Result<Plan> given =
      parse_plan(JsonFields::member<std::string>(set.first().details, "plan"), "the shards' plan");
  if (!given.ok()) return sim_failed(given.error());
  const Result<campaign::SeedRange> seeds = parse_seeds(*sim.seeds);
  if (!seeds.ok()) return sim_failed(seeds.error());
  fmt::print("seeds {}..{}\n", seeds->first, seeds->last);

  campaign::HuntResult hunt;
  const Status replayed = shards::replay_seeds(set, *seeds, sim.keep_going, hunt, list_seed);
  if (!replayed.ok()) print_error("merge", replayed.error().message);
  SimEnding ending;
  if (hunt.first_bad) ending.report = import_failures(set, options, *hunt.first_bad);
  if (const auto verdict = campaign::read_verdict(std::filesystem::path(ending.report).parent_path());
      !ending.report.empty() && verdict.ok())
    fmt::print("{}", fit_output(headline_text(verdict->headline), 0));
  sim.no_store = !can_repeat_seeds(set);
  return conclude_search(sim, *given, *seeds, hunt, !set.gaps.empty() || !replayed.ok(), ending);
}

}  // namespace ordeal::cli
