#include "tools/shards/parallel.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/job/job.h"
#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "controller/env/k8s/preflight/briefing.h"
#include "controller/env/namespaces.h"
#include "controller/store/machine.h"
#include "os/clocks.h"
#include "tools/shards/shard_pod.h"

#include <fmt/format.h>

#include <map>

namespace ordeal::shards {
namespace {

/// A Job that ends without a failure may still lack shards, if its pods got tired of waiting for us.
constexpr int kJobsPerCommandMax = 3;

/// Sums up the shards' progress.
class PodsTally {
 public:
  PodsTally(const ParallelWork& work, Observer& observer) : work_(work), observer_(observer) {}

  void note(const std::string& text) const { observer_.note(text); }
  void restart(std::uint32_t shard) { shards_.erase(shard); }

  void take(std::uint32_t shard, const std::string& line) {
    if (work_.on_line) work_.on_line(line);
    if (const std::optional<ShardProgress> progress = parse_shard_progress(line)) {
      shards_[shard] = *progress;
    } else if (line.starts_with(kSeedLinePrefix) && work_.unit == "seeds" && told_.insert(shard).second) {
      // The merge lists all failures, but that may be hours away.
      note(fmt::format("shard {} found {}", shard, line));
    }
  }

  [[nodiscard]] std::string last_of(std::uint32_t shard) { return print_shard_progress(shards_[shard]); }

  void note_fetched(std::uint32_t shard) {
    const ShardProgress& last = shards_[shard];
    const std::string unit = work_.unit.substr(0, work_.unit.size() - (last.done == 1 ? 1 : 0));
    note(fmt::format("shard {} of {} fetched: {} {}, {} failed", shard, work_.pods, last.done, unit,
                     last.failed));
  }

  void show(std::size_t running, std::size_t missing) {
    ShardProgress sum;
    for (const auto& [shard, progress] : shards_) {
      sum.done += progress.done;
      sum.total += progress.total;
      sum.failed += progress.failed;
    }
    // Work that ends at a time has no total.
    observer_.pods({sum, shards_.size() == work_.pods && !work_.length, running,
                    missing - std::min(missing, running), work_.pods - missing});
  }

 private:
  const ParallelWork& work_;
  Observer& observer_;
  std::map<std::uint32_t, ShardProgress> shards_;
  std::set<std::uint32_t> told_;  ///< shards whose first failure was shown
};

/// Two commands with the same text here may share their Job and their shards.
std::string identity_of(const ParallelWork& work, const env::k8s::Access& access) {
  const env::k8s::Settings& settings = work.pod.settings;
  std::vector<std::string> parts = {report::build_name(), access.server, access.name_space, settings.image,
                                    work.folder};
  for (const std::string& flag : env::k8s::pod_flags(settings.pods)) parts.push_back(flag);
  for (const std::string& word : work.pod.orders.command) parts.push_back(word);
  for (const auto& [path, content] : work.pod.orders.files) parts.insert(parts.end(), {path, content});
  if (const env::Application* application = work.pod.application) {
    // Its other values may be new at each rendering.
    for (const env::Component& each : application->components)
      parts.push_back(fmt::format("{} {} {}", each.name, each.replicas, each.image));
  }
  std::string text;
  for (const std::string& part : parts) text += fmt::format("{}:{}", part.size(), part);
  return text;
}

env::k8s::ShardWork work_of_pods(const ParallelWork& work, const std::vector<std::uint32_t>& shards) {
  const std::vector<std::string> program = work.pod.settings.client_image.empty()
                                               ? std::vector<std::string>{"ordeal"}
                                               : env::k8s::copied_ordeal(env::k8s::kCopiedPrograms);
  ShardPodOrders orders{report::build_name(), work.folder, env::k8s::kJobStore, work.pods, shards, program};
  for (const std::string& word : work.pod.orders.command) orders.command.push_back(word);
  env::k8s::ShardWork pod = work.pod;
  pod.orders.command = program;
  pod.orders.command.emplace_back(kShardPodCommand);
  for (const std::string& word : shard_pod_words(orders)) pod.orders.command.push_back(word);
  if (work.folder != "/data") pod.orders.folders.push_back(work.folder);
  return pod;
}

/// Brings the missing shards into the state, with as many Jobs as that takes.
class ShardCollector {
 public:
  ShardCollector(env::k8s::Api& api, const ParallelWork& work, const ParallelState& state, Observer& observer)
      : api_(api), work_(work), state_(state), line_(work, observer), wanted_(state.missing()) {}

  /// Also ok at an interrupt. kUnavailable: the Job was kept.
  Status collect() {
    for (std::uint32_t shard = 1; shard <= work_.pods; ++shard) {
      if (!wanted_.contains(shard)) line_.take(shard, state_.progress_of(shard));
    }
    if (wanted_.size() < work_.pods)
      line_.note(fmt::format("{} of {} shards were fetched before", work_.pods - wanted_.size(), work_.pods));
    Status status = resume();
    for (int jobs = 0; status.ok() && !wanted_.empty() && env::interrupts() == 0; ++jobs) {
      if (jobs == kJobsPerCommandMax)
        return Error{ErrorCode::kInternal, "the pods keep ending before their results can be fetched"};
      status = start();
    }
    return status;
  }

 private:
  Status resume() {
    const std::optional<env::k8s::ShardJob> job = state_.job();
    if (!job) return {};
    const Result<bool> adopted = env::k8s::adopt_shard_job(api_, job->name);
    if (!adopted.ok()) return env::k8s::not_yet(adopted.error().message);
    if (*adopted) {
      line_.note(fmt::format("continuing with Job {}", job->name));
      return follow(*job);
    }
    remove(job->name);
    return {};
  }

  Status start() {
    const env::k8s::ShardJob job{env::docker::draw_run_name(), {wanted_.begin(), wanted_.end()}};
    if (Status kept = state_.keep_job(job); !kept.ok()) return kept;
    if (const Status made = env::k8s::create_shard_job(api_, job, work_of_pods(work_, job.shards));
        !made.ok()) {
      remove(job.name);
      const bool ours = made.error().code == ErrorCode::kUnavailable;  // That code means a Job that was kept.
      return Error{ours ? ErrorCode::kInternal : made.error().code, made.error().message};
    }
    line_.note(fmt::format("started Job {} with {} pod{}", job.name, job.shards.size(),
                           job.shards.size() == 1 ? "" : "s"));
    return follow(job);
  }

  Status follow(const env::k8s::ShardJob& job) {
    env::k8s::ShardObserver observer;
    observer.on_note = [&](const std::string& text) { line_.note(text); };
    observer.on_start = [&](std::uint32_t shard) { line_.restart(shard); };
    observer.on_line = [&](std::uint32_t shard, const std::string& text) { line_.take(shard, text); };
    observer.on_tick = [&](std::size_t running) { line_.show(running, wanted_.size()); };
    observer.on_store = [&](std::uint32_t shard, const env::k8s::FolderReceiver& store) -> Status {
      // A full disk here must not cost the results there.
      if (const Status kept = state_.keep_shard(shard, store, line_.last_of(shard)); !kept.ok())
        return env::k8s::not_yet(kept.error().message);
      line_.note_fetched(shard);
      return {};
    };
    Status status = env::k8s::follow_shard_job(api_, job, wanted_, observer);
    if (env::interrupts() > 0) {
      line_.note(fmt::format("interrupted: removing Job {}", job.name));
      status = {};
    }
    if (status.ok() || status.error().code != ErrorCode::kUnavailable) remove(job.name);
    return status;
  }

  void remove(const std::string& name) {
    if (const Status removed = env::k8s::remove_shard_job(api_, name); !removed.ok())
      line_.note(fmt::format("note: {}. To remove the remaining objects, run `ordeal doctor --clean -n {}`",
                             removed.error().message, api_.access().name_space));
  }

  env::k8s::Api& api_;
  const ParallelWork& work_;
  const ParallelState& state_;
  PodsTally line_;
  std::set<std::uint32_t> wanted_;
};

/// `room`: whether the quotas admit another pod.
Result<int> collect_and_merge(env::k8s::Api& api, ParallelWork work, const Status& room, Observer& observer,
                              const MergeFetched& merge) {
  const Result<ParallelState> state =
      ParallelState::open(work.store, identity_of(work, api.access()), work.pods);
  if (!state.ok()) return state.error();
  // The pods of an earlier start may be what fills the quota.
  if (!room.ok() && !state->job()) {
    state->remove();
    return room.error();
  }
  if (work.needs_seed) {
    const Result<std::uint64_t> seed = state->keep_seed(campaign::draw_seed());
    if (!seed.ok()) return seed.error();
    work.pod.orders.command.push_back(fmt::format("--seed={}", *seed));
    observer.note(fmt::format("the first seed is {}", *seed));
  }
  if (work.length)
    work.pod.orders.command.push_back(
        fmt::format("--until={}", (os::now().wall + *work.length).ns() / 1'000'000'000));
  return merge(*state, ShardCollector(api, work, *state, observer).collect());
}

}  // namespace

Result<int> run_parallel(ParallelWork work, Observer& observer, const MergeFetched& merge) {
  if (work.pod.settings.image.empty())
    return invalid_argument(
        "--image is missing. Give an image of this build of Ordeal "
        "that the cluster can pull. `ordeal image` packs one");
  const Result<env::k8s::Access> access = env::k8s::find_access(work.pod.settings);
  if (!access.ok()) return access.error();
  for (const auto& [name, value] : env::k8s::location_of(*access)) {
    if (!work.location_shown) observer.note(fmt::format("{}: {}", name, terminal_text(value, 1000)));
  }
  env::k8s::Api api(*access);
  const Status fit = env::k8s::check_shard_job(api, work_of_pods(work, {1}));
  if (!fit.ok() && (work.dry_run || fit.error().code != ErrorCode::kResourceExhausted)) return fit.error();
  if (work.dry_run) {
    observer.note(fmt::format("the work would run in {} pods", work.pods));
    return kExitValid;
  }
  env::catch_interrupts();
  return collect_and_merge(api, std::move(work), fit, observer, merge);
}

}  // namespace ordeal::shards
