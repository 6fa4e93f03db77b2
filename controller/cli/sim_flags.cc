#include "controller/cli/sim_flags.h"

#include "common/quantity.h"
#include "controller/report/encode.h"
#include "controller/sim/simulation.h"
#include "controller/store/machine.h"
#include "os/files.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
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
    if (flag.given) return Error{ErrorCode::kInvalidArgument, fmt::format("{} {}", flag.name, why)};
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
                     {"--nemesis", plan.nemesis.has_value()}},
                    "requires a plan. Without one, each seed generates its own cluster, load and faults. Add "
                    "--plan FILE, or remove the flag");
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
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} cannot be written: '{}'. Give a file in a folder that exists and is writable",
                           flag, *path)};
}

/// The least of the machine's memory, the container's limit and `ulimit -v`.
std::uint64_t usable_memory() {
  std::uint64_t bytes = report::describe_machine().memory_bytes;
  if (rlimit limit{}; ::getrlimit(RLIMIT_AS, &limit) == 0)
    bytes = std::min<std::uint64_t>(bytes, limit.rlim_cur);
  for (const char* file : {"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"}) {
    const Result<std::string> text = os::read_file(file);
    const Result<std::uint64_t> limit =
        parse_whole_number(text.ok() ? text->substr(0, text->find('\n')) : "");
    if (limit.ok()) bytes = std::min(bytes, *limit);
  }
  return bytes;
}

/// Operations in a virtual second without faults. Clients in a closed loop may stay far below the plan's
/// rate.
double sample_rate(Plan plan) {
  plan.time_limit = seconds(1);
  plan.random_faults.reset();
  plan.fault_events.clear();
  plan.expect_faults = 0;
  sim::SimOptions how;
  how.liveness = false;
  how.checker_steps_max = 1;
  const Result<sim::SimResult> sample = sim::simulate(plan, 1, how);
  // Ignored: a plan that cannot be cut to a second is taken at its word.
  return sample.ok() ? static_cast<double>(sample->summary.progress.invoked) : plan.load.rate;
}

}  // namespace

Status check_sim_memory(const Plan& plan, bool with_report) {
  // At the end of a run, when the checkers and the report hold copies of the history (docs/measurements.md).
  const double operation_bytes = with_report ? 4900 : 1600;
  // Such a run may end long before its time limit. A script has only the operations that it lists.
  if (plan.stop_at_violation || plan.workload.name == "script") return {};
  const auto memory = static_cast<double>(usable_memory());
  const double operations_max = memory / operation_bytes;
  const double length = plan.time_limit.seconds();
  if (length <= 10 || (plan.load.rate > 0 && plan.load.rate * length <= operations_max)) return {};
  const double rate = plan.load.open ? plan.load.rate : sample_rate(plan);
  if (rate * length <= operations_max) return {};
  return invalid_argument(
      fmt::format("a simulation of {} at about {:.0f} operations a second would take about {:.0f} MiB of "
                  "memory, but only {:.0f} MiB are available. Use --time-limit {:.0f} or less, or a lower "
                  "--rate. To cover more time, run more seeds with --seeds",
                  print_duration(plan.time_limit), rate, rate * length * operation_bytes / (1 << 20),
                  memory / (1 << 20), std::max(1.0, operations_max / rate / 2)));
}

std::string sim_command_without_seeds(const std::vector<std::string>& argv) {
  constexpr std::array<std::string_view, 7> kWithValue = {"--seed",   "--seeds",  "--jobs", "--budget",
                                                          "--hashes", "--shrink", "--junit"};
  constexpr std::array<std::string_view, 3> kWithoutValue = {"--keep-going", "--json", "--no-store"};
  std::string command = "ordeal";
  for (std::size_t i = 1; i < argv.size(); ++i) {
    const std::string_view word = argv[i];
    const std::string_view flag = word.substr(0, word.find('='));
    if (std::find(kWithValue.begin(), kWithValue.end(), flag) != kWithValue.end()) {
      if (flag == word) ++i;
    } else if (std::find(kWithoutValue.begin(), kWithoutValue.end(), flag) == kWithoutValue.end()) {
      command += " " + report::shell_word(word);
    }
  }
  return command;
}

Status check_sim_flags(const SimCommandOptions& options) {
  if (Status status = check_writable("--hashes", options.hashes); !status.ok()) return status;
  if (Status status = check_writable("--shrink", options.shrink); !status.ok()) return status;
  if (options.plan.plan_file.empty()) {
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
