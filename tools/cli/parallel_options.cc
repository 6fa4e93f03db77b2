#include "tools/cli/parallel_options.h"

#include "tools/cli/kubernetes.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/shard_printer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal::cli {
namespace {

constexpr const char* kClusterGroup = "Kubernetes";

struct ParallelConflict {
  const char* flag;
  const char* why;
};

constexpr std::array<ParallelConflict, 9> kParallelConflicts = {{
    {"--attach", "parallel runs would inject faults into the same nodes"},
    {"--statefulset", "each pod needs nodes of its own"},
    {"--shard", "--parallel gives each pod its shard"},
    {"--campaigns", "only --seeds can be split"},
    {"--no-store", "the pods' results are collected in the store"},
    {"--judge", "--judge starts no runs"},
    {"--controller", "the controllers always run in the pods"},
    {"--metrics", "the controllers run in the pods"},
    {"--secret", "the nodes that Ordeal starts on Kubernetes cannot get secrets"},
}};

/// Empty if the command lacks the flag, or it was not given.
std::string value_given(const CLI::App& command, const char* flag) {
  const CLI::Option* option = command.get_option_no_throw(flag);
  return option == nullptr || option->results().empty() ? "" : option->results().front();
}

Status check_parallel_environment(const CLI::App& command) {
  const std::string environment = value_given(command, "--env");
  if (command.get_name() == "sim") {
    if (environment.empty())
      return invalid_argument("--parallel needs --env k8s. To use the cores of this machine, use --jobs");
    if (!value_given(command, "--seeds").empty()) return {};
    return invalid_argument("--parallel splits a range of seeds. Add --seeds FIRST..LAST");
  }
  if (environment == "k8s") return {};
  if (command.get_option_no_throw("--judge") == nullptr)
    return invalid_argument("--parallel needs --env k8s. To use other machines, use --shard");
  if (environment == "sim") return {};
  return invalid_argument(
      "--parallel runs in pods on Kubernetes. Use --env sim to simulate in the pods, or --env k8s for real "
      "nodes");
}

/// A cluster that does not answer is not the input's fault. A refusal is.
int pods_failed(std::string_view command, const Status& status) {
  const bool silent = !status.ok() && status.error().code == ErrorCode::kUnavailable;
  return exit_with(command, status, silent ? Stage::kRun : Stage::kBeforeRun);
}

/// The shards that were fetched may hold a violation, which must be shown.
int conclude_unfinished(std::string_view command, MergeOptions merge, std::uint32_t pods,
                        const shards::ParallelState& state, const Status& collected) {
  merge.hashes.reset();
  merge.shrink.reset();
  const int found = merge.stores.empty() ? kExitUnknown : merge_shards(merge);
  const int code = worst_exit(kExitUnknown, pods_failed(command, collected));
  if (!collected.ok() && collected.error().code == ErrorCode::kUnavailable) {
    print_error(command,
                "the Job was kept. To continue, repeat the command. To remove the Job, run `ordeal doctor "
                "--clean` with --namespace");
  } else if (!merge.stores.empty()) {
    print_error(command, fmt::format("{} of {} shards are kept in {}. To run the others, repeat the command",
                                     merge.stores.size(), pods, state.folder().string()));
  } else {
    if (collected.ok()) print_error(command, "interrupted before any shard had finished");
    state.remove();
  }
  return found == kExitInvalid ? kExitInvalid : worst_exit(found, code);
}

}  // namespace

void add_parallel_option(CLI::App& command, ParallelOptions& options, const std::string& work) {
  const auto take = [&command, &options](std::uint32_t pods) { options = {pods, &command}; };
  command
      .add_option_function<std::uint32_t>(
          "--parallel", take,
          fmt::format(
              "Spread {} over N pods of a Kubernetes Job, and merge the results. Requires --image. See "
              "docs/guides/scaling-out.md.",
              work))
      ->check(whole_number(1, kParallelPodsMax))
      ->group(kClusterGroup);
}

void add_sim_parallel_options(CLI::App& command, ParallelOptions& options, env::PlaceSettings& all) {
  auto& settings = all.of<env::k8s::Settings>();
  add_parallel_option(command, options, "the seeds");
  std::vector<CLI::Option*> added = {
      command
          .add_option("--env", "Run the simulations of --parallel in this environment, which must be k8s.")
          ->type_name("ENV")
          ->check(one_of({"k8s"})),
      add_value(command, "--image", "IMAGE", settings.image,
                "Use this image of Ordeal's programs, which `ordeal image` creates.")};
  for (CLI::Option* option : add_namespace_options(command, settings)) added.push_back(option);
  for (CLI::Option* option : add_pod_options(command, settings.pods)) added.push_back(option);
  for (CLI::Option* option : added) option->group(kClusterGroup)->needs("--parallel");
}

Status check_parallel_flags(const ParallelOptions& options) {
  if (options.pods == 0) return {};
  for (const auto& [flag, why] : kParallelConflicts) {
    if (!value_given(*options.command, flag).empty())
      return invalid_argument(
          fmt::format("{} cannot be combined with --parallel, because {}. Remove one of them", flag, why));
  }
  return check_parallel_environment(*options.command);
}

std::vector<std::string> given_flags(const CLI::App& command, const std::vector<std::string>& except) {
  std::vector<std::string> flags;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_lnames().empty() || option->get_group() == kClusterGroup) continue;
    const std::string flag = "--" + option->get_lnames().front();
    if (std::find(except.begin(), except.end(), flag) != except.end()) continue;
    for (const std::string& value : option->results()) flags.push_back(fmt::format("{}={}", flag, value));
  }
  return flags;
}

std::vector<std::string> without_cluster_flags(const CLI::App& command,
                                               const std::vector<std::string>& argv) {
  std::set<std::string> flags;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group() != kClusterGroup) continue;
    flags.insert(option->get_name());
    for (const std::string& letter : option->get_snames()) flags.insert("-" + letter);
  }
  return shards::without_flags(argv, flags);
}

int run_in_pods(std::string_view command, const ParallelOptions& options, env::PlaceSettings settings,
                const MergeOptions& merge,
                const std::function<Status(shards::ParallelWork&, shards::Observer&)>& add) {
  shards::ParallelWork work;
  work.pods = options.pods;
  work.pod.settings = settings.of<env::k8s::Settings>();
  work.store = merge.store;
  ShardPrinter printer;
  if (const Status added = add(work, printer); !added.ok())
    return exit_with(command, added, Stage::kBeforeRun);
  printer.set_unit(work.unit);
  const Result<int> code =
      shards::run_parallel(work, printer, [&](const shards::ParallelState& state, const Status& collected) {
        printer.erase();
        MergeOptions fetched = merge;
        fetched.stores = state.stores();
        if (fetched.stores.size() < work.pods)
          return conclude_unfinished(command, fetched, work.pods, state, collected);
        const int merged = merge_shards(fetched);
        // After an error of the merge, such as a full disk, the same command can merge again.
        if (merged != kExitInternal && merged != kExitArguments) state.remove();
        return merged;
      });
  return code.ok() ? *code : pods_failed(command, code.error());
}

}  // namespace ordeal::cli
