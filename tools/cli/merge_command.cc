#include "tools/cli/merge_command.h"

#include "common/byte_text.h"
#include "tools/cli/experiment_command.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/run_printer.h"
#include "tools/cli/search_results.h"
#include "tools/cli/sim_search.h"
#include "tools/cli/terminal.h"
#include "tools/shards/experiment_shards.h"
#include "tools/shards/run_shards.h"

#include <fmt/format.h>

#include <memory>
#include <set>

namespace ordeal::cli {
namespace {

using shards::FoundShard;
using shards::ShardSet;

int refuse_merge(std::string message) {
  return exit_with("merge", invalid_argument(std::move(message)), Stage::kNoRun);
}

/// Prints and records the run as its shard did.
TableRow replay_run(const shards::LoggedRun& logged, const std::optional<Result<campaign::RunResult>>& copy) {
  TableRow row{logged.seed, kExitUnknown, "", "", ""};
  if (copy && copy->ok()) {
    row = record_run(**copy, logged.length);
    print_run_result(**copy);
  } else if (copy) {
    print_error("merge",
                fmt::format("cannot use the run with seed {}: {}", logged.seed, copy->error().message));
  }
  if (!logged.error.empty()) print_error("run", logged.error);
  row.exit_code = worst_exit(logged.exit_code, row.exit_code);
  return row;
}

int merge_run_shards(const ShardSet& set, const MergeOptions& options) {
  const Result<shards::ShardedRuns> runs = shards::sharded_runs(set);
  if (!runs.ok()) return refuse_merge(runs.error().message);
  std::vector<TableRow> rows;
  for (std::uint64_t offset = 0; offset < runs->count; ++offset)
    rows.push_back({runs->first + offset, kExitUnknown, "missing", "", ""});
  const Status replayed =
      shards::replay_runs(set, *runs, options.store, [&](const auto& logged, const auto& copy) {
        const std::uint64_t offset = logged.seed - runs->first;
        if (runs->count > 1) fmt::print("run {} of {}\n", offset + 1, runs->count);
        rows[offset] = replay_run(logged, copy);
      });
  if (!replayed.ok()) print_error("merge", replayed.error().message);
  int worst = replayed.ok() ? kExitValid : kExitUnknown;
  for (const TableRow& row : rows) worst = worst_exit(worst, row.exit_code);
  fmt::print("{}", run_table(std::move(rows)));
  return worst;
}

int merge_experiment_shards(const ShardSet& set, const MergeOptions& options) {
  ShardPrinter printer;
  Result<shards::MergedExperiments> merged = shards::import_experiments(set, options.store, printer);
  if (!merged.ok()) return experiment_failed(merged.error(), Stage::kRun);
  for (experiments::ChosenExperiment& one : merged->chosen) {
    if (const auto own = options.commands.find(one.experiment->name); own != options.commands.end())
      one.command = own->second;
  }
  ExperimentOptions how;
  how.command = merged->command;
  if (!options.argv.empty()) how.command.argv = options.argv;
  how.store = options.store;
  how.judge = true;
  how.merged = !set.is_of_another_build();
  how.shards_missing = !set.gaps.empty();
  return run_experiments(merged->chosen, how);
}

int merge_searches(const ShardSet& set, const MergeOptions& options) {
  return options.own ? options.own(set) : merge_search_shards(set, options.store);
}

/// Returns the best exit code that the merge can still have.
int report_shard_troubles(const ShardSet& set) {
  int code = set.gaps.empty() ? kExitValid : kExitUnknown;
  std::set<std::string> said;
  for (const FoundShard& shard : set.shards) {
    for (const std::string& error : shard.record.errors) {
      if (said.insert(error).second) print_error("merge", error);
      code = worst_exit(code, worst_exit(shard.record.exit_code, kExitUnknown));
    }
  }
  for (const std::string& gap : set.gaps) print_error("merge", gap);
  return code;
}

}  // namespace

int merge_shards(const MergeOptions& options) {
  const Result<ShardSet> set = shards::collect_shards(options.stores);
  if (!set.ok()) return refuse_merge(set.error().message);
  const std::string& command = set->first().command;
  const auto merge = command == "sim"                                 ? merge_sim_shards
                     : command == "run"                               ? merge_run_shards
                     : command == "search"                            ? merge_searches
                     : command == "experiment" || command == "claims" ? merge_experiment_shards
                                                                      : nullptr;
  if (merge == nullptr)
    return refuse_merge(fmt::format("{} names an unknown command", set->shards.front().file.string()));
  if (command != "sim" && (options.hashes || options.shrink))
    return refuse_merge(
        fmt::format("{} applies to shards of `ordeal sim`, but these are of `ordeal {}`. "
                    "Remove the flag",
                    options.hashes ? "--hashes" : "--shrink", command));
  if (set->is_of_another_build()) {
    const std::string origin = printable("the shards were written by Ordeal " + set->first().build);
    if (options.shrink)
      return refuse_merge(origin + ", whose runs this build may not repeat. Remove --shrink");
    fmt::print(stderr, "note: {}. The results are those of that build\n", origin);
  }
  rename_results(command);
  const int code = merge(*set, options);
  std::fflush(stdout);
  // Last, where a reader looks first.
  return worst_exit(code, report_shard_troubles(*set));
}

void add_merge_command(CLI::App& app, std::function<int()>& chosen) {
  const auto options = std::make_shared<MergeOptions>();  // The callback keeps it.
  CLI::App* command = app.add_subcommand(
      "merge",
      "Combine the results of commands that ran with --shard. The summary and the exit code are those of the "
      "command without --shard.");
  command->add_option("STORE", options->stores, "Read the shards in these stores.")->required();
  add_text(*command, "--store", "FOLDER", options->store, "Save the reports in this folder. Default: store.");
  add_value(*command, "--hashes", "FILE", options->hashes,
            "For shards of sim, write one line per seed to FILE, as `ordeal sim --hashes` does.");
  add_value(*command, "--shrink", "FILE", options->shrink,
            "For shards of sim, shrink the first failing seed, and write the small plan to FILE.");
  add_verbose_flag(*command);
  command->footer(
      "Exit codes: those of the sharded command. A missing or unfinished shard turns 0 into 2.\n"
      "A duplicate shard, or shards of different commands or builds, give 254. See "
      "docs/guides/scaling-out.md.");
  command->callback([options, &chosen] { chosen = [options] { return merge_shards(*options); }; });
}

}  // namespace ordeal::cli
