#pragma once
// What a command with `--parallel` keeps in the store until it has merged its shards: the name of its Job,
// and the shards that it has fetched. The folder, STORE/.parallel/KEY, is named after the work, so the same
// command finds it again after it was killed. Every change is a rename, so a kill leaves nothing half done.

#include "controller/env/k8s/job/shard_job.h"
#include "os/fd.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::shards {

class ParallelState {
 public:
  /// `identity`: everything that the shards' results depend on. kInvalidArgument: a live process does the
  /// same work in this store.
  [[nodiscard]] static Result<ParallelState> open(const std::filesystem::path& store,
                                                  const std::string& identity, std::uint32_t count);

  /// The seed that an earlier start kept. If it kept none, `drawn` is kept and returned.
  [[nodiscard]] Result<std::uint64_t> keep_seed(std::uint64_t drawn) const;

  [[nodiscard]] std::optional<env::k8s::ShardJob> job() const;
  /// Call it before the Job is created, so that a kill cannot leave a Job that nobody knows.
  [[nodiscard]] Status keep_job(const env::k8s::ShardJob& job) const;

  /// `progress`: the shard's last progress line. kCorruption: the store lacks the complete shard.
  [[nodiscard]] Status keep_shard(std::uint32_t shard, const env::k8s::FolderReceiver& store,
                                  const std::string& progress) const;
  [[nodiscard]] std::string progress_of(std::uint32_t shard) const;
  /// A shard that was damaged after it was kept is missing again.
  [[nodiscard]] std::set<std::uint32_t> missing() const;
  /// Of the shards that are not missing.
  [[nodiscard]] std::vector<std::string> stores() const;

  [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
  void remove() const;

 private:
  [[nodiscard]] std::filesystem::path store_of(std::uint32_t shard) const;

  std::filesystem::path folder_;
  std::uint32_t count_ = 0;
  os::Fd lock_;
};

}  // namespace ordeal::shards
