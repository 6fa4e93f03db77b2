#pragma once
// The first process of each pod of `--parallel`. It runs one shard, and then holds its store until the user's
// `ordeal` has fetched it (controller/env/k8s/job/shard_job.h). Its exit code tells the Job whether to retry.
// A shard that is complete succeeds, whatever it found.

#include "tools/shards/shards.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::shards {

/// Only a Job starts this command, so the help does not list it.
inline constexpr const char* kShardPodCommand = "shard-pod";

struct ShardPodOrders {
  std::string build;   ///< that the pod must be
  std::string folder;  ///< to work in
  std::string store;
  std::uint32_t count = 0;            ///< of all shards
  std::vector<std::uint32_t> shards;  ///< by completion index
  std::vector<std::string> command;   ///< with the program, without --shard and --store
};
/// What follows kShardPodCommand. The build comes first, and must in every later version too.
[[nodiscard]] std::vector<std::string> shard_pod_words(const ShardPodOrders& orders);

[[nodiscard]] Result<int> shard_pod_command(const std::vector<std::string>& words, Observer& observer);

}  // namespace ordeal::shards
