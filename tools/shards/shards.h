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
// All shards of `run` need the same --seed. `sim --shard` refuses --shrink and --no-store. All shards must be
// of one build.

#include "tools/experiments/schedule.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::shards {

/// In this folder, `index` counts from 1 to `count`.
using Shard = experiments::Shard;
inline constexpr std::uint32_t kShardsMax = 100'000;
/// Below the store.
inline constexpr const char* kShardsFolder = "shards";

/// Of "I/N". `from_zero`: 0/N is accepted too, and stands for N/N.
[[nodiscard]] std::optional<Shard> parse_shard(std::string_view text, bool from_zero);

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

/// How the line of a seed that is not valid begins, on the standard output of `ordeal sim`.
inline constexpr std::string_view kSeedLinePrefix = "seed ";

/// The shards of `--parallel`, summed up.
struct PodsProgress {
  ShardProgress sum;
  bool all_began = false;  ///< only then is the total known
  std::size_t running = 0;
  std::size_t waiting = 0;
  std::size_t done = 0;
};

/// Nothing in this folder prints. The texts may quote a user's own. This class itself ignores everything.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  virtual void note(const std::string& /*text*/) {}
  /// Something is lost or has failed.
  virtual void warn(const std::string& /*text*/) {}
  /// Of the shard that this process runs. One thread at a time calls it.
  virtual void progress(const ShardProgress& /*progress*/) {}
  /// A few times a second.
  virtual void pods(const PodsProgress& /*progress*/) {}
};

}  // namespace ordeal::shards
