#include "controller/cli/sim_flags.h"

#include "common/quantity.h"
#include "controller/sim/simulation.h"
#include "controller/store/machine.h"
#include "os/files.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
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
                    "changes a plan, and without one each seed draws its own cluster, load and faults; "
                    "add --plan FILE or leave it out");
}

Status check_campaigns(const SimCommandOptions& options) {
  if (Status status = refuse_any(
          {{"--seed", options.plan.seed.has_value()}, {"--seeds", options.seeds.has_value()}},
          "says which seeds to run, and each hunt of --campaigns has its own; leave one of them out");
      !status.ok())
    return status;
  return refuse_any({{"--keep-going", options.keep_going},
                     {"--shrink", options.shrink.has_value()},
                     {"--hashes", options.hashes.has_value()},
                     {"--store", options.store.has_value()}},
                    "is for a single hunt: those of --campaigns end at the first seed that fails and keep "
                    "nothing; give --seeds FIRST..LAST instead, or leave it out");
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
               fmt::format("{} cannot be written: '{}'; give a file in a folder that is there", flag, *path)};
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
                  "memory, and there are "
                  "{:.0f} MiB. Use --time-limit {:.0f} or less, or a lower --rate. To cover more time, run "
                  "more seeds with "
                  "--seeds",
                  print_duration(plan.time_limit), rate, rate * length * operation_bytes / (1 << 20),
                  memory / (1 << 20), std::max(1.0, operations_max / rate / 2)));
}

Status check_sim_flags(const SimCommandOptions& options) {
  if (Status status = check_writable("--hashes", options.hashes); !status.ok()) return status;
  if (Status status = check_writable("--shrink", options.shrink); !status.ok()) return status;
  if (options.plan.plan_file.empty()) {
    if (Status status = check_without_plan(options.plan); !status.ok()) return status;
  }
  if (options.no_store) {
    if (Status status =
            refuse_any({{"--store", options.store.has_value()}},
                       "says where to keep a run, and --no-store to keep none; leave one of them out");
        !status.ok())
      return status;
  }
  if (options.campaigns) return check_campaigns(options);
  if (options.seeds)
    return refuse_any({{"--seed", options.plan.seed.has_value()}},
                      "runs one seed, and --seeds hunts over many; leave one of them out");
  return refuse_any({{"--jobs", options.jobs.has_value()},
                     {"--budget", options.budget_seconds.has_value()},
                     {"--keep-going", options.keep_going},
                     {"--hashes", options.hashes.has_value()}},
                    "is for a hunt; add --seeds FIRST..LAST, such as --seeds 1..1000, or leave it out");
}

}  // namespace ordeal::cli
