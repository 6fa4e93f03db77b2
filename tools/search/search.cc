#include "tools/search/search.h"

#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/store/machine.h"
#include "os/clocks.h"
#include "tools/search/pacer.h"
#include "tools/search/worker.h"

#include <fmt/format.h>

#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <ranges>

namespace ordeal::search {
namespace {

constexpr int kLookEveryMs = 100;
/// After so many runs in a row whose load never began, more will not help.
constexpr int kFalseStartsMax = 3;

/// Clusters that start together starve each other.
constexpr Duration kStartsApart = milliseconds(400);
constexpr Duration kRemindEvery = seconds(10);
/// After the search's time, its last runs are told to end, and later killed.
constexpr Duration kStopAfter = seconds(8);
constexpr Duration kKillAfter = seconds(27);
/// The exit code of an interrupted worker whose run has shown nothing.
constexpr int kUnrecorded = 3;

/// Workers that are forked later count in it too. It lasts as long as the process.
std::atomic<std::uint64_t>* shared_counter() {
  void* const page =
      ::mmap(nullptr, sizeof(std::uint64_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  ORDEAL_CHECK(page != MAP_FAILED);
  return new (page) std::atomic<std::uint64_t>(0);
}

/// A stored plan lacks what system.yaml adds to it, so this gives the job today's base. Returns the run of
/// that base. Null: the system no longer has its workload.
const campaign::CampaignOptions* fit_base(const Setting& setting, Job& job) {
  const campaign::CampaignOptions* found = nullptr;
  std::ptrdiff_t most = -1;
  for (const campaign::CampaignOptions& run : setting.runs) {
    // Another version of the system may have other options.
    const std::ptrdiff_t shared =
        std::ranges::count_if(
            run.plan.system.options,
            [&](const auto& option) { return std::ranges::contains(job.base.system.options, option); }) +
        (run.plan.system.options == job.base.system.options ? 1 : 0);
    if (run.plan.workload.name != job.base.workload.name || shared <= most) continue;
    found = &run;
    most = shared;
  }
  if (found == nullptr) return nullptr;
  Plan base = found->plan;
  base.expect_recovery = job.base.expect_recovery;
  base.time_limit = job.base.time_limit;
  if (job.base.load.concurrency == setting.scope.crowd) base.load.concurrency = setting.scope.crowd;
  if (setting.scope.low_rate > 0) base.load.rate = job.base.load.rate;
  if (job.is_patient()) base.client.operation_timeout = kPatientTimeout;
  base.workload.value_size = job.base.workload.value_size;
  base.stop_at_violation = job.base.stop_at_violation;
  job.base = std::move(base);
  return found;
}

/// The folder's name does not change with a program that is rebuilt outside the system's folder. So a recheck
/// always begins a new search, which inherits from the latest that has problems.
Result<Folder> begin_recheck(Folder folder, const Setting& setting, const Hooks& hooks) {
  for (const Folder& version : folder.versions()) {
    Planner earlier({{}, {}, setting.scope.known}, {});
    if (Status loaded = version.load(earlier); !loaded.ok()) return loaded.error();
    std::vector<Record> legacy = earlier.legacy();
    if (legacy.empty() || !legacy.front().origin) continue;
    for (const std::uint32_t number : setting.scope.rechecked) {
      if (std::ranges::none_of(
              legacy, [&](const Record& each) { return each.origin && each.origin->number == number; }))
        return invalid_argument(fmt::format("the search in {} has no problem {}. Its page lists the numbers",
                                            version.path().string(), number));
    }
    for (Record& record : legacy) fit_base(setting, record.job);
    hooks.note("rechecking the problems of " + version.path().string());
    return std::move(folder).begin_anew(legacy);
  }
  return invalid_argument(fmt::format(
      "{} has no search with a problem to recheck. Name its store with --store, or remove --recheck",
      folder.path().parent_path().string()));
}

class Search {
 public:
  Search(const Options& options, const Hooks& hooks, Setting setting, Folder folder,
         const report::MachineInfo& machine)
      : options_(options),
        hooks_(hooks),
        setting_(std::move(setting)),
        replays_(fitting(folder.read_earlier_problems())),
        ledger_(setting_.heading, std::move(folder), setting_.scope, replays_, options.bytes_max, hooks.note),
        pacer_(options.jobs, machine.cores, machine.memory_bytes) {}

  Result<Outcome> run() {
    if (Status opened = ledger_.open(); !opened.ok()) return opened.error();
    Status status;
    const MonotonicTime began = os::monotonic_now();
    MonotonicTime next_start = began;
    for (bool goes_on = true; goes_on || !workers_.empty(); ::poll(nullptr, 0, kLookEveryMs)) {
      const MonotonicTime now = os::monotonic_now();
      goes_on = status.ok() && now - began < options_.length && !campaign::interrupted();
      pacer_.observe(now, workers_.size(), report::read_processor_time());
      const Duration left = options_.length - (now - began);
      // Another run would hardly get beyond its start.
      if (next_start > began && left < ledger_.planner().experience().overhead() / 2) goes_on = false;
      const bool has_room = goes_on && workers_.size() < pacer_.jobs() && now >= next_start;
      if (has_room && options_.rechecks && !ledger_.planner().next_recheck(running_jobs())) {
        goes_on = !workers_.empty();
      } else if (has_room) {
        status = start_worker(left);
        next_start = now + kStartsApart;
      }
      const Duration overtime = options_.ends_on_time ? Duration() - left : Duration();
      if (campaign::interrupted() || !status.ok() || overtime > kStopAfter)
        stop_workers(now, overtime > kStopAfter);
      if (overtime > kKillAfter && !std::exchange(has_cut_off_, true)) signal_workers(SIGKILL);
      if (Status taken = take_ended(); status.ok()) status = std::move(taken);
      hooks_.progress(ledger_.summary(), now - began, workers_.size(), *faults_);
    }
    ledger_.folder().remove_unrecorded(ledger_.planner().records());
    Outcome found = ledger_.outcome();
    found.status = std::move(status);
    return found;
  }

 private:
  void signal_workers(int signal) const {
    for (const auto& [worker, job] : workers_) ::kill(worker, signal);
  }

  /// A run heals its faults and reads its data back before it ends, which may take a minute.
  /// After a second signal, which `insists` sends, it does not wait for those reads.
  void stop_workers(MonotonicTime now, bool insists) {
    if (told_to_stop_ && now < *told_to_stop_ + kRemindEvery) return;
    if (!told_to_stop_ || insists) signal_workers(SIGTERM);
    told_to_stop_ = now;
    if (!workers_.empty())
      hooks_.note(fmt::format("stopping: waiting for {} to heal and end. Press Ctrl-C to skip this",
                              plural(workers_.size(), "run")));
  }

  [[nodiscard]] std::vector<Job> fitting(std::vector<Job> jobs) const {
    for (Job& job : jobs) fit_base(setting_, job);
    std::erase_if(jobs, [&](const Job& job) { return !setting_.scope.can_replay(job); });
    return jobs;
  }

  [[nodiscard]] std::vector<Job> running_jobs() const {
    return workers_ | std::views::values | std::ranges::to<std::vector>();
  }

  Status start_worker(Duration left) {
    Job job = ledger_.planner().next(running_jobs(), left);
    const campaign::CampaignOptions* known = fit_base(setting_, job);
    if (known == nullptr)
      return invalid_argument(fmt::format("{} has records of another search. Remove that folder",
                                          ledger_.folder().path().string()));
    campaign::CampaignOptions run = *known;
    run.store = ledger_.folder().kept();
    run.argv = options_.argv;
    // A plan must repeat as its user will run it.
    run.watches_file_calls = run.watches_file_calls && job.explores;
    run.lists_sends =
        run.watches_file_calls && std::ranges::any_of(job.trials, [](const Trial& trial) {
          const auto needs_sends = [](const FaultEvent& event) { return watch_of(event) == Watch::kSends; };
          return trial.method == Method::kScene || std::ranges::any_of(trial.events, needs_sends);
        });
    run.is_brief = true;
    std::fflush(nullptr);
    const pid_t parent = ::getpid();
    const pid_t worker = ::fork();
    if (worker < 0) return Error{ErrorCode::kResourceExhausted, "cannot start a worker. Lower --jobs"};
    if (worker == 0) work(parent, job, std::move(run));
    workers_.emplace(worker, std::move(job));
    return {};
  }

  [[noreturn]] void work(pid_t parent, const Job& job, campaign::CampaignOptions run) noexcept {
    ::setpgid(0, 0);  // A terminal's signals come through the search alone, once.
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(1);
    const Record record = run_job(job, std::move(run), ledger_.folder().path(), ledger_.planner(), *faults_);
    // A plan that must be played to its end gets another turn.
    const bool is_fresh = job.explores && !is_repetition(job);
    if (campaign::interrupted() && !record.failed() &&
        !(is_fresh && (record.had_effect() || record.was_cut_off)))
      ::_exit(kUnrecorded);
    const Status written = ledger_.folder().write_record(record);
    if (!written.ok()) std::fprintf(stderr, "ordeal search: %s\n", written.error().message.c_str());
    ::_exit(written.ok() ? 0 : 1);
  }

  Status take_ended() {
    int status = 0;
    const auto ended = std::ranges::find_if(
        workers_, [&](const auto& each) { return ::waitpid(each.first, &status, WNOHANG) != 0; });
    if (ended == workers_.end()) return {};
    const Job job = workers_.extract(ended).mapped();
    if (WIFEXITED(status) && WEXITSTATUS(status) == kUnrecorded) return {};
    Result<Record> record = ledger_.folder().read_record(job.number);
    if (!record.ok()) {
      if (told_to_stop_ && !job.explores) return {};
      Record lost;
      lost.job = job;
      lost.was_cut_off = true;
      lost.says = has_cut_off_ ? "their run had not ended when the search's time was up"
                               : "its worker process ended without a result, perhaps for lack of memory";
      lost.ended = os::now().wall;
      if (Status written = ledger_.folder().write_record(lost); !written.ok()) return written;
      record = std::move(lost);
    }
    false_starts_ = record->load == Duration() && !told_to_stop_ ? false_starts_ + 1 : 0;
    const std::string says = record->says;
    if (record->was_starved) pacer_.starved();
    if (hooks_.recorded) hooks_.recorded(*record);
    if (Status published = ledger_.add(*std::move(record));
        !published.ok() || false_starts_ < kFalseStartsMax)
      return published;
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{} runs in a row did not begin their load: {}", kFalseStartsMax, says)};
  }

  const Options& options_;
  const Hooks& hooks_;
  const Setting setting_;
  const std::vector<Job> replays_;
  Ledger ledger_;
  Pacer pacer_;
  std::map<pid_t, Job> workers_;
  std::atomic<std::uint64_t>* const faults_ = shared_counter();
  int false_starts_ = 0;
  bool has_cut_off_ = false;
  std::optional<MonotonicTime> told_to_stop_;  ///< when the user was last reminded of that
};

}  // namespace

std::filesystem::path folder_of(const Setting& setting, std::uint32_t shard, std::uint32_t shards) {
  return Folder::place_of(setting.heading.system, fmt::format("{} {}/{}", setting.identity, shard, shards));
}

Result<Outcome> run_search(Setting setting, const Options& options, const Hooks& hooks) {
  setting.scope.shard = options.shard;
  setting.scope.shards = options.shards;
  setting.scope.without = options.without;
  setting.scope.only_rechecks = options.rechecks;
  setting.scope.rechecked = options.problems;
  setting.scope.seed = options.seed ? *options.seed + options.shard : campaign::draw_seed();
  Result<Folder> folder =
      Folder::open(options.store / folder_of(setting, options.shard, options.shards),
                   setting.scope.bases.front().system.folder, setting.runs.front().system->secrets());
  if (folder.ok() && options.rechecks) folder = begin_recheck(*std::move(folder), setting, hooks);
  if (!folder.ok()) return folder.error();
  for (const std::string& note : setting.heading.notes) hooks.note("note: " + note);
  return Search(options, hooks, std::move(setting), *std::move(folder), report::describe_machine()).run();
}

}  // namespace ordeal::search
