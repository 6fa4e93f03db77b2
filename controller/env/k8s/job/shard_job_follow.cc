#include "controller/env/k8s/job/shard_job.h"

#include "common/byte_text.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/log_stream.h"
#include "controller/env/k8s/job/store_transfer.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "controller/env/namespaces.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <map>
#include <sstream>
#include <thread>

namespace ordeal::env::k8s {
namespace {

constexpr int kShardCrashesMax = 3;
constexpr Duration kFetchPatience = seconds(60);
/// Longer than the Job's longest delay before a retry, and than a cluster takes to add a node.
constexpr Duration kShardStallLimit = seconds(600);
constexpr Duration kShardSilenceLimit = seconds(120);  ///< of the API server

class ShardFollower {
 public:
  ShardFollower(Api& api, const ShardJob& job, std::set<std::uint32_t>& wanted, const ShardObserver& observer)
      : api_(api),
        job_(job),
        wanted_(wanted),
        observer_(observer),
        watch_(api, run_selector(job.name)),
        obstacles_(api, job.name, observer.on_note) {}

  Status follow() {
    while (!wanted_.empty() && !ended_ && interrupts() == 0) {
      watch_.poll();
      Status status = look_at_job();
      if (status.ok() && outbox_) status = look_at_pods(*outbox_);
      if (status.ok()) status = obstacles_.look(watch_);
      if (!status.ok()) return status;
      // Each stream's poll visits all streams, so many pods are looked at less often.
      std::this_thread::sleep_for(std::chrono::milliseconds(20 + 2 * job_.shards.size()));
    }
    return {};
  }

 private:
  struct Followed {
    std::optional<LogStream> log;
    bool finished = false;
    bool released = false;
    bool end_noted = false;
    bool forced = false;
    std::optional<MonotonicTime> first_failed_fetch;
  };

  /// The pods of an Indexed Job are called JOB-INDEX-RANDOM.
  [[nodiscard]] std::optional<std::uint32_t> shard_of(const std::string& pod) const {
    std::size_t index = 0;
    if (!pod.starts_with(job_.name + "-")) return std::nullopt;
    const auto read = std::from_chars(pod.data() + job_.name.size() + 1, pod.data() + pod.size(), index);
    if (read.ec != std::errc() || index >= job_.shards.size()) return std::nullopt;
    return job_.shards[index];
  }

  Status look_at_job() {
    const MonotonicTime now = os::monotonic_now();
    if (now < next_look_) return {};
    next_look_ = now + seconds(1);
    const auto answer = api_.get("jobs/" + job_.name);
    if (!answer.ok() && answer.error().code == ErrorCode::kNotFound)
      return Error{ErrorCode::kInternal, fmt::format("Job {} was deleted before it had finished", job_.name)};
    if (!answer.ok()) {
      // Counted from the first failure, because this machine may have been asleep.
      if (!silent_since_) observer_.on_note("note: " + answer.error().message + ". Trying again");
      silent_since_ = silent_since_.value_or(now);
      worked_ = now;
      return now < *silent_since_ + kShardSilenceLimit ? Status() : not_yet(answer.error().message);
    }
    silent_since_.reset();
    const json::value& job = *answer;
    if (!outbox_) outbox_.emplace(api_, Owner{job_.name, text_at(job, "/metadata/ownerReferences/0/uid")});
    if (flag_at(job, "/spec/suspend")) {  // A queue, such as Kueue, holds it back.
      if (!std::exchange(suspension_noted_, true))
        observer_.on_note("note: the Job is suspended, so it waits");
      worked_ = now;
    }
    for (const json::value& condition : list_at(job, "/status/conditions")) {
      const std::string type = text_at(condition, "/status") == "True" ? text_at(condition, "/type") : "";
      if (type == "Failed" || type == "FailureTarget") return failure(text_at(condition, "/message"));
      ended_ = ended_ || type == "Complete";
    }
    return {};
  }

  Status look_at_pods(Outbox& outbox) {
    std::size_t running = 0;
    for (const auto& [name, followed] : followed_) {
      if (followed.released && !watch_.pod(name).runs(kShardContainer)) outbox.forget(name);
    }
    std::erase_if(followed_, [&](const auto& entry) { return !watch_.pods().contains(entry.first); });
    for (const auto& [name, pod] : watch_.pods()) {
      const std::optional<std::uint32_t> shard = shard_of(name);
      if (!shard || interrupts() > 0) continue;
      if (Status status = look_at_pod(outbox, *shard, pod); !status.ok()) return status;
      if (pod.runs(kShardContainer) && wanted_.contains(*shard)) ++running;
    }
    observer_.on_tick(running);
    if (running > 0) worked_ = os::monotonic_now();
    if (os::monotonic_now() < worked_ + kShardStallLimit) return {};
    std::string why;
    for (const Obstacle& obstacle : find_obstacles(api_, job_.name, watch_)) why = "\n" + obstacle.text;
    return Error{ErrorCode::kInternal,
                 fmt::format("no pod of Job {} has run for {}{}", job_.name, to_text(kShardStallLimit), why)};
  }

  Status look_at_pod(Outbox& outbox, std::uint32_t shard, const Pod& pod) {
    Followed& followed = followed_[pod.name];
    if (pod.stranded && !std::exchange(followed.forced, true)) force_deletion(pod);
    if (!wanted_.contains(shard)) {
      followed.log.reset();
      if (pod.runs(kShardContainer) && !followed.released) followed.released = release(outbox, pod);
      return {};
    }
    if (pod.failed || pod.deleted) {
      followed.log.reset();
      return std::exchange(followed.end_noted, true) ? Status() : note_end(shard, pod);
    }
    // It has no readiness probe, so a pod that runs and is not ready is on a machine that does not answer.
    if (!pod.runs(kShardContainer) || !pod.ready) return {};
    if (!followed.finished) read_log(shard, pod, followed);
    return followed.finished ? fetch(outbox, shard, pod, followed) : Status();
  }

  void read_log(std::uint32_t shard, const Pod& pod, Followed& followed) {
    if (!followed.log) {
      followed.log.emplace(api_);
      observer_.on_start(shard);
    }
    for (const std::string& line : followed.log->take(pod, kShardContainer)) {
      followed.finished = followed.finished || line == kShardFinishedLine;
      if (!followed.finished) observer_.on_line(shard, line);
    }
    if (followed.finished) followed.log.reset();
  }

  Status fetch(Outbox& outbox, std::uint32_t shard, const Pod& pod, Followed& followed) {
    const Result<FolderReceiver> store = receive_store(api_, outbox, pod, kShardContainer, pod.name);
    if (!store.ok()) {
      // The pod may have gone meanwhile. Then its successor does the shard.
      // Kubernetes takes up to a minute to miss a machine.
      followed.first_failed_fetch = followed.first_failed_fetch.value_or(os::monotonic_now());
      if (os::monotonic_now() < *followed.first_failed_fetch + kFetchPatience) return {};
      return not_yet(fmt::format("cannot fetch the results of pod {}: {}", pod.name, store.error().message));
    }
    if (Status kept = observer_.on_store(shard, *store); !kept.ok()) return kept;
    wanted_.erase(shard);
    worked_ = os::monotonic_now();
    followed.released = release(outbox, pod);
    return {};
  }

  /// The pod ends, which makes room for one that waits for a node or a quota.
  static bool release(Outbox& outbox, const Pod& pod) {
    const auto sent = outbox.send(pod.name, kShardRelease);
    // Ignored: a refusal would be repeated, and the pod goes with the Job.
    return sent.ok() || sent.error().code != ErrorCode::kInternal;
  }

  /// No kubelet will confirm its end. The nodes of its run go with it.
  void force_deletion(const Pod& pod) {
    // Ignored: the permission is optional, and the shard's next pod does not depend on this.
    static_cast<void>(api_.tell("DELETE", "pods/" + pod.name, R"({"gracePeriodSeconds":0})").ok());
  }

  /// It failed by itself, and was not evicted, preempted or refused by its machine.
  static bool has_crashed(const Pod& pod) {
    const auto failed = [](const auto& container) {
      return container.second.exit_code != 0 && container.second.exit_code != kShardDisturbed;
    };
    return pod.failed && !pod.deleted && !pod.disrupted && std::ranges::any_of(pod.containers, failed);
  }

  static std::string end_of(const Pod& pod) {
    const Container& container = pod.container(kShardContainer);
    if (pod.stranded) return fmt::format("is on machine {}, which does not answer", printable(pod.machine));
    if (pod.deleted) return "was deleted";
    if (container.end_reason == "OOMKilled") return "ran out of memory (raise --limits memory=SIZE)";
    if (container.ended_id.empty()) return "failed before it started (see `kubectl get events`)";
    if (container.exit_code == kShardDisturbed) return "was stopped or evicted";
    return fmt::format("ended with exit code {}", container.exit_code);
  }

  Status note_end(std::uint32_t shard, const Pod& pod) {
    last_end_ = fmt::format("Pod {} of shard {} {}.", pod.name, shard, end_of(pod));
    const bool refused = pod.container(kShardContainer).exit_code == kShardRefused;
    if (has_crashed(pod) && (refused || ++crashes_[shard] == kShardCrashesMax))
      return failure(fmt::format("shard {} cannot finish", shard));
    observer_.on_note(fmt::format("shard {}: pod {} {}", shard, pod.name, end_of(pod)));
    return {};
  }

  /// Lists the pods afresh, since the watch may lag behind the Job.
  Error failure(const std::string& words) {
    PodWatch pods(api_, run_selector(job_.name));
    // Ignored: the Job's own words remain.
    static_cast<void>(pods.wait_until(seconds(10), [] { return Status(); }).ok());
    std::map<std::uint32_t, int> failures;
    const Pod* worst = nullptr;
    int worst_rank = 0;
    for (const auto& [name, pod] : pods.pods()) {
      const std::optional<std::uint32_t> shard = shard_of(name);
      if (!shard || !has_crashed(pod)) continue;
      const int rank = pod.container(kShardContainer).exit_code == kShardRefused ? 1000 : ++failures[*shard];
      if (rank > worst_rank) worst = &pod;
      worst_rank = std::max(worst_rank, rank);
    }
    if (worst == nullptr)
      return {ErrorCode::kInternal,
              fmt::format("Job {} failed: {}. {}", job_.name, printable(words), last_end_)};
    if (const Status pulled = worst->check_image(kShardContainer); !pulled.ok()) return pulled.error();
    const bool refused = worst->container(kShardContainer).exit_code == kShardRefused;
    return {refused ? ErrorCode::kInvalidArgument : ErrorCode::kInternal,
            fmt::format("shard {} {}. Its pod {} {}.{}", shard_of(worst->name).value_or(0),
                        refused ? "cannot run" : "keeps failing", worst->name, end_of(*worst),
                        last_lines_of(*worst))};
  }

  std::string last_lines_of(const Pod& pod) {
    const auto log = api_.ask(
        {"GET", api_.path(fmt::format("pods/{}/log?container={}&tailLines=15", pod.name, kShardContainer))});
    if (!log.ok() || log->empty()) return {};
    std::string text = " Its last lines were:";
    std::istringstream lines(*log);
    for (std::string line; std::getline(lines, line);) text += "\n  " + printable(line);
    if (pod.container(kShardContainer).exit_code != kShardRefused) return text;
    return text +
           "\nIf the image has an older build of Ordeal, pack a new one with `ordeal image`, under a new "
           "tag.";
  }

  Api& api_;
  const ShardJob& job_;
  std::set<std::uint32_t>& wanted_;
  const ShardObserver& observer_;
  PodWatch watch_;
  ObstacleWatch obstacles_;
  std::optional<Outbox> outbox_;              ///< none until the Job has been read
  std::map<std::string, Followed> followed_;  ///< by the pod's name
  std::map<std::uint32_t, int> crashes_;      ///< by shard; only grows
  std::string last_end_;                      ///< a sentence on the pod that was lost last
  MonotonicTime next_look_;
  MonotonicTime worked_ = os::monotonic_now();  ///< when a pod was last seen running
  std::optional<MonotonicTime> silent_since_;
  bool suspension_noted_ = false;
  bool ended_ = false;
};

}  // namespace

Status follow_shard_job(Api& api, const ShardJob& job, std::set<std::uint32_t>& wanted,
                        const ShardObserver& observer) {
  return ShardFollower(api, job, wanted, observer).follow();
}

}  // namespace ordeal::env::k8s
