#pragma once
// `ordeal merge`: prints the results of shards as the unsharded command would have.

#include <CLI/CLI.hpp>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "tools/shards/shard_set.h"

namespace ordeal::cli {

struct MergeOptions {
  std::vector<std::string> stores;         ///< of the shards, in any order; one may hold several shards
  std::string store = "store";             ///< gets the reports
  std::optional<std::string> hashes = {};  ///< as `sim --hashes`
  std::optional<std::string> shrink = {};  ///< as `sim --shrink`
  /// The unsharded command as the user would type it, for "to shrink the failure, run: ..." and run.json.
  /// Empty: that of the shards.
  std::vector<std::string> argv = {};
  /// By an experiment's name, the command that repeats it, for its report. Default: that of the shards.
  std::map<std::string, std::string> commands = {};
  /// Optional. Merges in place of the shards' command, and returns the exit code.
  std::function<int(const shards::ShardSet&)> own = nullptr;
};

/// Prints and records (results.h) what the unsharded command would have, and returns its exit code. It needs
/// neither the plan, the system nor the experiment's file. The shards' stores may be deleted afterwards.
/// A shard that is missing, unfinished or damaged turns 0 into 2. Shards that do not belong together give
/// 254.
[[nodiscard]] int merge_shards(const MergeOptions& options);

/// If the command is parsed, it leaves its work in `chosen`.
void add_merge_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace ordeal::cli
