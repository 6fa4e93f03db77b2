#pragma once
// `--shard I/N` and `ordeal merge`, as a scheduler sees them (docs/formats/shards.md). `sim --seeds`,
// `run --test-count`, `experiment` and `claims run` take the flag. The scheduler starts the same command N
// times, collects the stores, and merges them.
//
// A shard keeps its record in STORE/shards/I-of-N.json, and a log beside it. Its runs and experiments are in
// their usual places, and a merge needs all of these files, but no symbolic link and no data/ folder.
// A shard that finds a violation exits with 1 and is complete, so the exit code does not say whether to
// retry.
//
// All shards of `run` need the same --seed. `sim --shard` refuses --shrink and --no-store. The program that
// merges must be the build that ran the shards.

#include "controller/experiments/schedule.h"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::cli {

/// In this folder, `index` counts from 1 to `count`.
using Shard = experiments::Shard;
inline constexpr std::uint32_t kShardsMax = 100'000;
/// Below the store.
inline constexpr const char* kShardsFolder = "shards";

/// `from_zero`: 0/N is accepted too, and stands for N/N.
CLI::Option* add_shard_option(CLI::App& command, std::optional<Shard>& shard, const std::string& help,
                              bool from_zero = false);

/// Whether the shard did all of its work, whatever it found, and its record and log are whole. Otherwise it
/// has to run again.
[[nodiscard]] bool shard_is_complete(const std::filesystem::path& store, Shard shard);

/// Counts seeds or runs. A shard that stops at a failure or at its budget ends with `done` below `total`.
/// The total of an experiment grows when it has to repeat a vacuous run.
struct ShardProgress {
  Shard shard;
  std::uint64_t done = 0;
  std::uint64_t total = 0;
  std::uint64_t failed = 0;
};
/// "progress: shard=2/4 done=17 total=500 failed=0", without a line feed. A shard prints it on standard
/// output when it starts, when it ends, and in between at most every two seconds.
[[nodiscard]] std::string print_shard_progress(const ShardProgress& progress);
/// None: it is some other line.
[[nodiscard]] std::optional<ShardProgress> parse_shard_progress(std::string_view line);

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
};

/// Prints and records (results.h) what the unsharded command would have, and returns its exit code. It needs
/// neither the plan, the system nor the experiment's file. The shards' stores may be deleted afterwards.
/// A shard that is missing, unfinished or damaged turns 0 into 2. Duplicate or foreign shards give 254.
[[nodiscard]] int merge_shards(const MergeOptions& options);

}  // namespace ordeal::cli
