#pragma once
// The shards that `ordeal merge` finds in some stores: whether they belong together, which of them are
// missing, and their logs in the order of the unsharded command.

#include "controller/store/machine.h"
#include "tools/shards/shard_record.h"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::shards {

struct FoundShard {
  std::filesystem::path store;
  std::filesystem::path file;  ///< the record
  ShardRecord record;
};

struct ShardSet {
  std::vector<FoundShard> shards;  ///< by index, unfinished ones too; never empty
  /// A sentence for each shard that is unfinished or damaged, and one for those that are missing.
  std::vector<std::string> gaps;

  /// For what all shards have in common.
  [[nodiscard]] const ShardRecord& first() const { return shards.front().record; }
  /// This build can then report their results, but cannot repeat their runs.
  [[nodiscard]] bool is_of_another_build() const { return first().build != report::build_name(); }
  [[nodiscard]] Error damaged() const;
};

/// kInvalidArgument: the stores have no shard, or one twice, or shards of different commands or builds.
[[nodiscard]] Result<ShardSet> collect_shards(const std::vector<std::string>& stores);

/// Gets a line, and the offset of its seed from the first seed. Returns whether to go on.
using ShardLineVisitor = std::function<Result<bool>(const FoundShard&, std::uint64_t offset, const Value&)>;
/// Visits the lines of all logs by ascending offset. An error names the shard.
[[nodiscard]] Status replay_shard_logs(const ShardSet& set, const ShardLineVisitor& visit);

/// Copies the run `id`, which is NAME/TIME, into `store` and makes it the latest. Returns its id there, which
/// differs if another run began in the same second. A run that is there already is not copied again.
[[nodiscard]] Result<std::string> import_run(const std::filesystem::path& from, const std::string& id,
                                             const std::filesystem::path& store);
/// The id of the run that has this report.
[[nodiscard]] std::string run_of_report(const std::filesystem::path& report);

}  // namespace ordeal::shards
