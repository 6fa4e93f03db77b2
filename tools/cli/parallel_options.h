#pragma once
// The flag `--parallel`, the flags that it cannot be combined with, and the end of such a command.

#include "common/result.h"
#include "controller/env/place.h"
#include "tools/cli/merge_command.h"
#include "tools/shards/parallel.h"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::cli {

/// Each running pod takes a connection to the API server, and so a file descriptor.
inline constexpr std::uint32_t kParallelPodsMax = 500;

struct ParallelOptions {
  std::uint32_t pods = 0;             ///< 0: the command runs in this process
  const CLI::App* command = nullptr;  ///< that has the flag
};

/// `work`: "the seeds". Each command that is added to shares `options`, and the one that is parsed sets it.
void add_parallel_option(CLI::App& command, ParallelOptions& options, const std::string& work);
/// For `ordeal sim`, which needs a cluster only with --parallel. It also adds --env and the cluster's flags.
void add_sim_parallel_options(CLI::App& command, ParallelOptions& options, env::PlaceSettings& all);

/// Call it before anything is asked of a cluster. It says ok without --parallel.
[[nodiscard]] Status check_parallel_flags(const ParallelOptions& options);

/// The flags that were given, each as --NAME=VALUE, without those of the cluster and those in `except`.
[[nodiscard]] std::vector<std::string> given_flags(const CLI::App& command,
                                                   const std::vector<std::string>& except);
/// The command line for one process: `argv` without --parallel, --env and the flags of the cluster.
[[nodiscard]] std::vector<std::string> without_cluster_flags(const CLI::App& command,
                                                             const std::vector<std::string>& argv);

/// Runs the shards in pods, merges them, and returns the exit code. It is 0 only if every shard was merged.
/// `command`: "sim", for messages. `add` completes the work (shards/parallel_commands.h).
[[nodiscard]] int run_in_pods(std::string_view command, const ParallelOptions& options,
                              env::PlaceSettings settings, const MergeOptions& merge,
                              const std::function<Status(shards::ParallelWork&, shards::Observer&)>& add);

}  // namespace ordeal::cli
