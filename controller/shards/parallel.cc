#include "controller/shards/parallel.h"

#include "common/byte_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/cli/confirmation.h"
#include "controller/cli/progress_line.h"
#include "controller/cli/results.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/briefing.h"
#include "controller/env/k8s/image.h"
#include "controller/env/k8s/job.h"
#include "controller/env/k8s/pod_settings.h"
#include "controller/env/k8s/pods.h"
#include "controller/env/namespaces.h"
#include "controller/shards/parallel_state.h"
#include "controller/shards/shard_pod.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <random>

namespace ordeal::cli {
namespace {

/// A Job that ends without a failure may still lack shards, if its pods got tired of waiting for us.
constexpr int kJobsPerCommandMax = 3;

/// The sum of the shards' progress: rewritten in place on a terminal, a line every few seconds elsewhere.
class PodsLine {
 public:
  explicit PodsLine(const ParallelWork& work) : work_(work) {}
  PodsLine(const PodsLine&) = delete;
  PodsLine& operator=(const PodsLine&) = delete;
  ~PodsLine() { write(""); }

  void note(const std::string& text) const { write(printable(text) + "\n"); }
  void restart(std::uint32_t shard) { shards_.erase(shard); }

  void take(std::uint32_t shard, const std::string& line) {
    if (const std::optional<ShardProgress> progress = parse_shard_progress(line)) {
      shards_[shard] = *progress;
    } else if (line.starts_with("seed ") && work_.unit == "seeds" && told_.insert(shard).second) {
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
    const MonotonicTime now = os::monotonic_now();
    if (now - shown_ < (in_place_ ? milliseconds(250) : seconds(5))) return;
    shown_ = now;
    ShardProgress sum;
    for (const auto& [shard, progress] : shards_) {
      sum.done += progress.done;
      sum.total += progress.total;
      sum.failed += progress.failed;
    }
    // The total is known once every shard has begun.
    const std::string total = shards_.size() == work_.pods ? fmt::format(" of {}", sum.total) : "";
    const std::string text = fmt::format("{:.0f}s, {}{} {}, {} failed; pods: {} running, {} waiting, {} done",
                                         (now - began_).seconds(), sum.done, total, work_.unit, sum.failed,
                                         running, missing - std::min(missing, running), work_.pods - missing);
    write(in_place_ ? fit_line(text, 80) : text + "\n");
  }

 private:
  /// Not fmt::print, which throws when the terminal has gone. The Job is still to be removed then.
  void write(const std::string& text) const {
    std::fputs(((in_place_ ? "\r\x1b[K" : "") + text).c_str(), stdout);
    std::fflush(stdout);
  }

  const ParallelWork& work_;
  bool in_place_ = rewrites_lines(stdout);
  MonotonicTime began_ = os::monotonic_now();
  MonotonicTime shown_ = began_;
  std::map<std::uint32_t, ShardProgress> shards_;
  std::set<std::uint32_t> told_;  ///< shards whose first failure was shown
};

/// Two commands with the same text here may share their Job and their shards.
std::string identity_of(const ParallelWork& work, const env::k8s::Access& access) {
  const env::k8s::Settings& settings = work.pod.settings;
  std::vector<std::string> parts = {build_name(), access.server, access.name_space, settings.image,
                                    work.folder};
  for (const std::string& flag : env::k8s::pod_flags(settings.pods)) parts.push_back(flag);
  for (const std::string& word : work.pod.orders.command) parts.push_back(word);
  for (const auto& [path, content] : work.pod.orders.files) parts.insert(parts.end(), {path, content});
  std::string text;
  for (const std::string& part : parts) text += fmt::format("{}:{}", part.size(), part);
  return text;
}

env::k8s::ShardWork work_of_pods(const ParallelWork& work, const std::vector<std::uint32_t>& shards) {
  const std::vector<std::string> program = work.pod.settings.client_image.empty()
                                               ? std::vector<std::string>{"ordeal"}
                                               : env::k8s::copied_ordeal(env::k8s::kCopiedPrograms);
  ShardPodOrders orders{build_name(), work.folder, env::k8s::kJobStore, work.pods, shards, program};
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
  ShardCollector(env::k8s::Api& api, const ParallelWork& work, const ParallelState& state)
      : api_(api), work_(work), state_(state), line_(work), wanted_(state.missing()) {}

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
  PodsLine line_;
  std::set<std::uint32_t> wanted_;
};

int parallel_failed(const ParallelWork& work, const Error& error) {
  print_error(work.command, error.message);
  const bool of_input = error.code == ErrorCode::kInvalidArgument ||
                        error.code == ErrorCode::kPermissionDenied || error.code == ErrorCode::kNotFound ||
                        error.code == ErrorCode::kResourceExhausted;
  return of_input ? kExitArguments : kExitInternal;
}

/// The shards that were fetched may hold a violation, which must be shown.
int conclude_unfinished(const ParallelWork& work, const ParallelState& state, const Status& collected) {
  MergeOptions merge = work.merge;
  merge.stores = state.stores();
  merge.hashes.reset();
  merge.shrink.reset();
  const int found = merge.stores.empty() ? kExitUnknown : merge_shards(merge);
  const int code = collected.ok() ? kExitUnknown : parallel_failed(work, collected.error());
  if (!collected.ok() && collected.error().code == ErrorCode::kUnavailable) {
    print_error(work.command,
                "the Job was kept. To continue, repeat the command. To remove the Job, run `ordeal doctor "
                "--clean` with --namespace");
  } else if (!merge.stores.empty()) {
    print_error(work.command,
                fmt::format("{} of {} shards are kept in {}. To run the others, repeat the command",
                            merge.stores.size(), work.pods, state.folder().string()));
  } else {
    if (collected.ok()) print_error(work.command, "interrupted before any shard had finished");
    state.remove();
  }
  return found == kExitInvalid ? kExitInvalid : worst_exit(found, code);
}

/// `room`: whether the quotas admit another pod.
int collect_and_merge(env::k8s::Api& api, ParallelWork work, const Status& room) {
  const Result<ParallelState> state =
      ParallelState::open(work.merge.store, identity_of(work, api.access()), work.pods);
  if (!state.ok()) return parallel_failed(work, state.error());
  // The pods of an earlier start may be what fills the quota.
  if (!room.ok() && !state->job()) {
    state->remove();
    return parallel_failed(work, room.error());
  }
  if (work.needs_seed) {
    const Result<std::uint64_t> seed = state->keep_seed(std::random_device()() % 1'000'000'000);
    if (!seed.ok()) return parallel_failed(work, seed.error());
    work.pod.orders.command.push_back(fmt::format("--seed={}", *seed));
    fmt::print("the first seed is {}\n", *seed);
  }
  const Status collected = ShardCollector(api, work, *state).collect();
  work.merge.stores = state->stores();
  if (work.merge.stores.size() < work.pods) return conclude_unfinished(work, *state, collected);
  const int code = merge_shards(work.merge);
  // After an error of the merge, such as a full disk, the same command can merge again.
  if (code != kExitInternal && code != kExitArguments) state->remove();
  return code;
}

}  // namespace

int run_parallel(ParallelWork work) {
  if (work.pod.settings.image.empty())
    return parallel_failed(work, invalid_argument("--image is missing. Give an image of this build of Ordeal "
                                                  "that the cluster can pull. `ordeal image` packs one"));
  const Result<env::k8s::Access> access = env::k8s::find_access(work.pod.settings);
  if (!access.ok()) return parallel_failed(work, access.error());
  env::Place place{};
  place.location = env::k8s::location_of(*access);
  if (!work.location_shown) print_location(place);
  env::k8s::Api api(*access);
  const Status fit = env::k8s::check_shard_job(api, work_of_pods(work, {1}));
  if (!fit.ok() && (work.dry_run || fit.error().code != ErrorCode::kResourceExhausted))
    return parallel_failed(work, fit.error());
  if (work.dry_run) {
    fmt::print("the work would run in {} pods\n", work.pods);
    return kExitValid;
  }
  const Result<int> code = env::run_in_these_namespaces([&] { return collect_and_merge(api, work, fit); });
  return code.ok() ? *code : parallel_failed(work, code.error());
}

}  // namespace ordeal::cli
