#pragma once
// The shards of one command as an Indexed Job. Kubernetes schedules and retries the pods. A pod whose shard
// is complete says so in its log, hands over its store (store_transfer.h), and waits until it is released, so
// a result is never only in a pod that has ended. The Job outlives this process: ShardJob::name is all that
// another one needs to go on.

#include "controller/env/application/application.h"
#include "controller/env/k8s/api/rights.h"
#include "controller/env/k8s/job/folder_lines.h"
#include "controller/env/k8s/objects/bundle.h"
#include "controller/env/own_machine.h"

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// The container of a shard, and the key of its orders.
inline constexpr const char* kShardContainer = "shard";
/// The line by which a pod says that its store can be fetched.
inline constexpr const char* kShardFinishedLine = "@ordeal-shard finished";
/// The letter that releases a pod. A pod gets its letters under its name.
inline constexpr const char* kShardRelease = "done";
/// Has the Job's name in a shard's container.
/// Pods that are deleted or evicted count too.
inline constexpr std::size_t kPodsPerShardMax = 10;
/// "NAME/UID" of the pod in which a run's controller is a shard. That pod owns the run's objects, so its
/// nodes go even if the pod is lost without a chance to remove them.
inline constexpr const char* kOwnerPodVariable = "ORDEAL_OWNER_POD";
// Exit codes of a pod that do not count as a crash.
inline constexpr int kShardRefused = 254;    ///< a retry would not help
inline constexpr int kShardDisturbed = 143;  ///< it was told to end, which is not its fault

/// What every pod does.
struct ShardWork {
  Settings settings;
  Orders orders;
  bool starts_nodes = false;  ///< of real runs; otherwise it only simulates
  std::uint32_t cores = 1;    ///< that a simulating pod requests
  /// Not null: the runs start copies of it, each shard in a namespace of its own. It must outlive the work.
  const Application* application = nullptr;
};

/// Where a shard's pod finds its application, if it has one.
[[nodiscard]] std::string application_file(std::uint32_t shard);

struct ShardJob {
  std::string name;
  std::vector<std::uint32_t> shards;  ///< by completion index
};

struct ShardObserver {
  std::function<void(const std::string& line)> on_note;
  /// A pod has begun the shard, from its start.
  std::function<void(std::uint32_t shard)> on_start;
  /// Of the shard's output. It is not yet safe to print.
  std::function<void(std::uint32_t shard, const std::string& line)> on_line;
  /// Once this has returned ok, the pod and its store may go.
  std::function<Status(std::uint32_t shard, const FolderReceiver& store)> on_store;
  /// Several times a second.
  std::function<void(std::size_t pods_running)> on_tick;
};

/// Checks the permissions, and whether the namespace admits the pods. It creates nothing.
[[nodiscard]] Status check_shard_job(Api& api, const ShardWork& work);
/// After an error, call remove_shard_job.
[[nodiscard]] Status create_shard_job(Api& api, const ShardJob& job, const ShardWork& work);
/// Makes this process the Job's controller, so that `ordeal doctor --clean` keeps it. False: the Job has
/// ended or is gone.
[[nodiscard]] Result<bool> adopt_shard_job(Api& api, const std::string& name);

/// Fetches the stores of the `wanted` shards, and takes each out of the set. Returns ok when the set is
/// empty, at an interrupt, and when the Job has ended without a failure. kUnavailable: the Job may be sound,
/// but we cannot follow it. Any other error is the Job's, with the cluster's reason and the pod's last lines.
[[nodiscard]] Status follow_shard_job(Api& api, const ShardJob& job, std::set<std::uint32_t>& wanted,
                                      const ShardObserver& observer);

/// Waits until the pods are gone. A Job that does not exist is fine.
[[nodiscard]] Status remove_shard_job(Api& api, const std::string& name);

}  // namespace ordeal::env::k8s
