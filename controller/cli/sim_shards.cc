#include "controller/cli/sim_shards.h"

#include "common/byte_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/cli/results.h"
#include "controller/cli/sim_flags.h"
#include "controller/cli/sim_search.h"
#include "controller/cli/sim_seed.h"
#include "controller/shards/seed_line.h"
#include "controller/store/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>

namespace ordeal::cli {
namespace {

ShardRecord sim_shard_record(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds) {
  const auto flag = [](bool on) { return on ? "yes" : "no"; };
  const bool random_plans = options.plan.plan_file.empty();
  return {
      .command = "sim",
      .shard = *options.shard,
      .work = {{"the plan", work_digest(print_plan(given))},
               {"--plan", flag(!random_plans)},
               {"--time-limit", flag(random_plans && options.plan.time_limit)},
               {"--seeds", fmt::format("{}..{}", seeds.first, seeds.last)},
               {"--budget", fmt::format("{}", options.budget_seconds.value_or(0))},
               {"--keep-going", flag(options.keep_going)},
               {"--for-real-nodes", flag(options.for_real_nodes)}},
      .details = {{"plan", print_plan(given)}, {"argv", report::texts_value(unsharded_words(options.argv))}}};
}

/// The inverse, as far as plan_of_seed and the conclusion of a search look at it.
SimCommandOptions merged_sim_options(const ShardRecord& record, const MergeOptions& merge) {
  std::map<std::string, std::string> work = record.work;
  SimCommandOptions options;
  if (work["--plan"] == "yes") options.plan.plan_file = "the shards' plan";
  if (work["--time-limit"] == "yes") options.plan.time_limit = "that of the shards' plan";
  options.seeds = work["--seeds"];
  options.keep_going = work["--keep-going"] == "yes";
  options.for_real_nodes = work["--for-real-nodes"] == "yes";
  options.store = merge.store;
  options.hashes = merge.hashes;
  options.shrink = merge.shrink;
  options.argv = merge.argv;
  if (!merge.argv.empty()) return options;
  options.argv = report::texts_member(record.details, "argv");
  if (merge.store != MergeOptions().store) options.argv.insert(options.argv.end(), {"--store", merge.store});
  return options;
}

/// Threads end their seeds in any order, but a line's seed must follow from its place in the log.
class OrderedSeedLog {
 public:
  OrderedSeedLog(ShardWriter& writer, std::uint64_t first) : writer_(writer), first_(first) {}

  void add(const sim::SimResult& result) {
    early_.emplace(result.seed, seed_outline(result));
    while (!early_.empty() && early_.begin()->first == first_ + offset_in_shard(writer_.shard(), logged_)) {
      writer_.log(print_seed_line(early_.begin()->second, names_));
      early_.erase(early_.begin());
      ++logged_;
    }
  }

 private:
  ShardWriter& writer_;
  std::uint64_t first_;
  std::uint64_t logged_ = 0;
  std::map<std::uint64_t, sim::SimResult> early_;  ///< by seed
  MarkNames names_;
};

/// The merge itself stores the lowest failure. These are the first failures of the other shards.
void import_later_failures(const ShardSet& set, const MergeOptions& options, std::uint64_t lowest) {
  for (const FoundShard& shard : set.shards) {
    const std::string seed = report::text_member(shard.record.details, "failed_seed");
    const std::string run = report::text_member(shard.record.details, "failed_run");
    if (run.empty() || seed == std::to_string(lowest)) continue;
    const Result<std::string> id = import_run(shard.store, run, options.store);
    const std::string where =
        id.ok()
            ? "Report: " + (std::filesystem::path(options.store) / *id / report::file_names::kReport).string()
            : "Its report is lost: " + id.error().message;
    fmt::print(stderr, "{}\n", printable(fmt::format("note: seed {} failed too. {}", seed, where)));
  }
}

}  // namespace

int run_sim_shard(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds) {
  const Shard shard = *options.shard;
  const std::uint64_t total = share_of_shard(shard, seeds.last - seeds.first);
  campaign::end_at_next_chance();
  fmt::print("seeds {}..{}, shard {}/{}\n", seeds.first, seeds.last, shard.index, shard.count);
  Result<ShardWriter> writer =
      ShardWriter::begin(options.store.value_or("store"), sim_shard_record(options, given, seeds), total);
  if (!writer.ok()) return sim_failed(writer.error());
  OrderedSeedLog log(*writer, seeds.first);
  campaign::HuntOptions how = search_options(options, given);
  how.offset_of = [shard](std::uint64_t number) { return offset_in_shard(shard, number); };
  how.on_seed = [&](const sim::SimResult& result, const sim::HuntTally& tally) {
    log.add(result);
    list_seed(result, tally);
    writer->show(tally.seeds(), total, tally.bad());
  };
  const campaign::HuntResult hunt = campaign::run_hunt_over(how, seeds);
  if (hunt.refused)
    return writer->finish(ShardState::kFailed, sim_failed(*hunt.refused), {hunt.refused->message});
  int code =
      worst_exit(write_hashes(options, hunt.traces), hunt.tally.unknown() > 0 ? kExitUnknown : kExitValid);
  if (const std::optional<std::uint64_t> seed = hunt.first_bad) {
    SimEnding ending;
    code = worst_exit(code, store_seed(options, plan_of_seed(options, given, *seed), *seed, /*explain=*/true,
                                       ending.report));
    code = worst_exit(code, kExitInvalid);
    print_sim_ending(ending);
    writer->details()["failed_seed"] = std::to_string(*seed);
    writer->details()["failed_run"] = run_of_report(ending.report);
  }
  return writer->finish(ShardState::kFinished, code);
}

int merge_sim_shards(const ShardSet& set, const MergeOptions& options) {
  const SimCommandOptions sim = merged_sim_options(set.first(), options);
  if (const Status flags = check_sim_flags(sim); !flags.ok()) return sim_failed(flags.error());
  const Result<Plan> given = parse_plan(report::text_member(set.first().details, "plan"), "the shards' plan");
  if (!given.ok()) return sim_failed(given.error());
  const Result<campaign::SeedRange> seeds = parse_seeds(*sim.seeds);
  if (!seeds.ok()) return sim_failed(seeds.error());
  fmt::print("seeds {}..{}\n", seeds->first, seeds->last);

  campaign::HuntResult hunt;
  std::map<const FoundShard*, MarkNames> names;
  const Status replayed = replay_shard_logs(
      set, [&](const FoundShard& shard, std::uint64_t offset, const Value& line) -> Result<bool> {
        const Result<sim::SimResult> result = parse_seed_line(line, names[&shard]);
        if (!result.ok()) return result.error();
        if (result->seed != seeds->first + offset || result->seed > seeds->last)
          return Error{ErrorCode::kCorruption, fmt::format("seed {} does not belong there", result->seed)};
        hunt.add(*result);
        list_seed(*result, hunt.tally);
        return sim.keep_going || !result->bad();
      });
  if (!replayed.ok()) print_error("merge", replayed.error().message);
  // The shards ran side by side. One that was killed does not say for how long.
  hunt.seconds = 0.001;
  for (const FoundShard& shard : set.shards)
    hunt.seconds = std::max(hunt.seconds, shard.record.length.seconds());

  bool cut_short = !set.gaps.empty() || !replayed.ok();
  const auto budget = set.first().work.find("--budget");
  const bool may_end_early = hunt.first_bad || (budget != set.first().work.end() && budget->second != "0");
  if (!cut_short && !may_end_early && hunt.tally.seeds() != seeds->last - seeds->first + 1) {
    print_error("merge", "the logs of the shards lack some seeds. Run the shards again");
    cut_short = true;
  }
  if (hunt.first_bad) import_later_failures(set, options, *hunt.first_bad);
  return conclude_search(sim, *given, *seeds, hunt, cut_short);
}

}  // namespace ordeal::cli
