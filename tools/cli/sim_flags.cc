#include "tools/cli/sim_command.h"

#include "common/shell_word.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace ordeal::cli {
namespace {

struct Flag {
  std::string_view name;
  bool given = false;
};

Status refuse_any(std::initializer_list<Flag> flags, std::string_view why) {
  for (const Flag& flag : flags) {
    if (flag.given) return invalid_argument(fmt::format("{} {}", flag.name, why));
  }
  return {};
}

/// Without a plan the swarm draws everything but the protocol, its planted bugs, the workload and the length.
Status check_without_plan(const PlanOptions& plan) {
  return refuse_any({{"--name", plan.name.has_value()},
                     {"--nodes", plan.nodes.has_value()},
                     {"--concurrency", plan.concurrency.has_value()},
                     {"--rate", plan.rate.has_value()},
                     {"--open-loop", plan.open_loop},
                     {"--model", plan.model.has_value()},
                     {"--nemesis", plan.nemesis.has_value()}},
                    "requires a plan. Without one, each seed generates its own cluster, load and faults. Add "
                    "--plan FILE, or remove the flag");
}

Status check_program_flags(const SimCommandOptions& options) {
  const PlanOptions& plan = options.plan;
  if (!options.bin)
    return refuse_any({{"--invariants", options.invariants.has_value()}},
                      "requires --bin. The built-in protocols always check their own");
  return refuse_any(
      {{"--name", plan.name.has_value()},
       {"--protocol", plan.protocol.has_value()},
       {"--system", !plan.system.empty()},
       {"--set", !plan.settings.empty()},
       {"--plant", !plan.plants.empty()},
       {"--concurrency", plan.concurrency.has_value()},
       {"--rate", plan.rate.has_value()},
       {"--open-loop", plan.open_loop},
       {"--time-limit", plan.time_limit.has_value()},
       {"--stop-at-violation", plan.stop_at_violation},
       {"--model", plan.model.has_value()},
       {"--fencing", plan.fencing.has_value()},
       {"--campaigns", options.campaigns.has_value()},
       {"--for-real-nodes", options.for_real_nodes},
       {"--parallel", options.parallel.pods > 0}},
      "cannot be combined with --bin. Remove it. To search for longer, use --seeds and --budget");
}

Status check_campaigns(const SimCommandOptions& options) {
  if (Status status =
          refuse_any({{"--seed", options.plan.seed.has_value()}, {"--seeds", options.seeds.has_value()}},
                     "cannot be combined with --campaigns, which chooses its own seeds. Remove one of them");
      !status.ok())
    return status;
  return refuse_any({{"--keep-going", options.keep_going},
                     {"--shrink", options.shrink.has_value()},
                     {"--hashes", options.hashes.has_value()},
                     {"--store", options.store.has_value()}},
                    "cannot be combined with --campaigns, whose searches stop at the first failure and save "
                    "nothing. Use --seeds FIRST..LAST instead, or remove the flag");
}

Status check_sim_shard(const SimCommandOptions& options) {
  if (!options.seeds)
    return invalid_argument(
        "--shard requires a range of seeds. Add --seeds FIRST..LAST, such as --seeds 1..1000, or remove the "
        "flag");
  if (options.shrink)
    return invalid_argument(
        "--shrink cannot be combined with --shard, because another shard may find an earlier failure. Give "
        "--shrink to `ordeal merge`");
  return refuse_any(
      {{"--no-store", options.no_store}},
      "cannot be combined with --shard, which saves its results in the store. Remove one of them");
}

/// Before hours of work, and not after them.
Status check_writable(std::string_view flag, const std::optional<std::string>& path) {
  if (!path) return {};
  const std::filesystem::path file(*path);
  std::error_code ignored;
  const bool there = std::filesystem::exists(file, ignored);
  const std::filesystem::path folder = file.has_parent_path() ? file.parent_path() : ".";
  const bool good = there ? !std::filesystem::is_directory(file, ignored) && ::access(file.c_str(), W_OK) == 0
                          : !path->empty() && ::access(folder.c_str(), W_OK) == 0;
  if (good) return {};
  return invalid_argument(fmt::format(
      "{} cannot be written: '{}'. Give a file in a folder that exists and is writable", flag, *path));
}

}  // namespace

std::string sim_command_without_seeds(const std::vector<std::string>& argv) {
  std::string command = "ordeal";
  for (const std::string& word : shards::without_flags(
           {argv.begin() + (argv.empty() ? 0 : 1), argv.end()},
           {"--seed", "--seeds", "--jobs", "--budget", "--hashes", "--shrink", "--junit"})) {
    const std::string flag = word.substr(0, word.find('='));
    if (flag != "--keep-going" && flag != "--json" && flag != "--no-store") command += " " + shell_word(word);
  }
  return command;
}

Status check_sim_flags(const SimCommandOptions& options) {
  if (Status status = check_writable("--hashes", options.hashes); !status.ok()) return status;
  if (Status status = check_writable("--shrink", options.shrink); !status.ok()) return status;
  if (Status status = check_program_flags(options); !status.ok()) return status;
  if (options.plan.plan_file.empty() && !options.bin) {
    if (Status status = check_without_plan(options.plan); !status.ok()) return status;
  }
  if (options.no_store) {
    if (Status status = refuse_any({{"--store", options.store.has_value()}},
                                   "cannot be combined with --no-store. Remove one of them");
        !status.ok())
      return status;
  }
  if (options.shard) {
    if (Status status = check_sim_shard(options); !status.ok()) return status;
  }
  if (options.campaigns) return check_campaigns(options);
  if (options.seeds)
    return refuse_any({{"--seed", options.plan.seed.has_value()}},
                      "cannot be combined with --seeds. Remove one of them");
  return refuse_any(
      {{"--jobs", options.jobs.has_value()},
       {"--budget", options.budget_seconds.has_value()},
       {"--keep-going", options.keep_going},
       {"--hashes", options.hashes.has_value()}},
      "requires a range of seeds. Add --seeds FIRST..LAST, such as --seeds 1..1000, or remove the flag");
}

}  // namespace ordeal::cli
