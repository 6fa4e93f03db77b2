#include "controller/cli/merge_command.h"

#include "controller/campaign/exit_code.h"
#include "controller/cli/numbers.h"
#include "controller/cli/results.h"
#include "controller/cli/sim_shards.h"
#include "controller/shards/experiment_shards.h"
#include "controller/shards/run_shards.h"
#include "controller/shards/shard_set.h"
#include "controller/shards/shards.h"

#include <fmt/format.h>

#include <memory>
#include <set>

namespace ordeal::cli {
namespace {

int refuse_merge(std::string_view message) {
  print_error("merge", message);
  return kExitArguments;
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
  const Result<ShardSet> set = collect_shards(options.stores);
  if (!set.ok()) return refuse_merge(set.error().message);
  const std::string& command = set->first().command;
  const auto merge = command == "sim"                                 ? merge_sim_shards
                     : command == "run"                               ? merge_run_shards
                     : command == "experiment" || command == "claims" ? merge_experiment_shards
                                                                      : nullptr;
  if (merge == nullptr)
    return refuse_merge(fmt::format("{} names an unknown command", set->shards.front().file.string()));
  if (command != "sim" && (options.hashes || options.shrink))
    return refuse_merge(
        fmt::format("{} applies to shards of `ordeal sim`, but these are of `ordeal {}`. "
                    "Remove the flag",
                    options.hashes ? "--hashes" : "--shrink", command));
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
  command->add_option("--store", options->store, "Save the reports in this folder. Default: store.")
      ->type_name("FOLDER")
      ->check(not_empty());
  command
      ->add_option("--hashes", options->hashes,
                   "For shards of sim, write one line per seed to FILE, as `ordeal sim --hashes` does.")
      ->type_name("FILE");
  command
      ->add_option("--shrink", options->shrink,
                   "For shards of sim, shrink the first failing seed, and write the small plan to FILE.")
      ->type_name("FILE");
  command->footer(
      "Exit codes: those of the sharded command. A missing or unfinished shard turns 0 into 2.\n"
      "A duplicate shard, or one of another command or build, gives 254. See docs/guides/scaling-out.md.");
  command->callback([options, &chosen] { chosen = [options] { return merge_shards(*options); }; });
}

}  // namespace ordeal::cli
