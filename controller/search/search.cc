#include "controller/search/search.h"

#include "controller/campaign/interrupt.h"
#include "controller/search/scope.h"
#include "controller/search/worker.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>

namespace ordeal::search {
namespace {

constexpr int kLookEveryMs = 100;
/// After so many runs in a row whose load never began, more will not help.
constexpr int kFalseStartsMax = 3;

class Search {
 public:
  Search(const Options& options, const Hooks& hooks, Setting setting, Folder folder)
      : options_(options),
        hooks_(hooks),
        setting_(std::move(setting)),
        folder_(std::move(folder)),
        planner_(setting_.scope, fitting(folder_.read_earlier_problems())) {}

  Result<Outcome> run() {
    Result<std::vector<Record>> records = folder_.read_records();
    if (!records.ok()) return records.error();
    planner_.add(*std::move(records));
    folder_.remove_unrecorded(planner_.records());
    if (!planner_.records().empty()) hooks_.note("continuing: " + summarise(planner_).text());
    Status status = publish();
    hooks_.note("page: " + page().string());
    const MonotonicTime began = os::monotonic_now();
    for (bool goes_on = true; goes_on || !workers_.empty(); ::poll(nullptr, 0, kLookEveryMs)) {
      const Duration elapsed = os::monotonic_now() - began;
      goes_on = status.ok() && elapsed < options_.length && !campaign::interrupted();
      // One at a time, because clusters that start together starve each other.
      if (goes_on && workers_.size() < options_.jobs) status = start_worker();
      if ((campaign::interrupted() || !status.ok()) && !std::exchange(stopping_, true)) {
        for (const auto& [worker, job] : workers_) ::kill(worker, SIGTERM);
      }
      if (Status taken = take_ended(); status.ok()) status = std::move(taken);
      hooks_.progress(summary_, elapsed);
    }
    folder_.remove_unrecorded(planner_.records());
    Outcome found = outcome();
    found.status = std::move(status);
    return found;
  }

 private:
  [[nodiscard]] std::filesystem::path page() const { return folder_.path() / report::file_names::kReport; }
  [[nodiscard]] std::string flags() const {
    return options_.place->name == env::kDefaultPlace ? "" : fmt::format(" --env {}", options_.place->name);
  }

  /// A stored plan lacks what system.yaml adds to it.
  [[nodiscard]] const campaign::CampaignOptions* find_run(const Job& job) const {
    const auto found = std::ranges::find_if(setting_.runs, [&](const campaign::CampaignOptions& run) {
      return run.plan.workload.name == job.base.workload.name &&
             run.plan.system.options == job.base.system.options;
    });
    return found == setting_.runs.end() ? nullptr : &*found;
  }

  /// Requires: it has a run.
  [[nodiscard]] Plan base_of(const Job& job) const {
    Plan base = find_run(job)->plan;
    base.expect_recovery = job.base.expect_recovery;
    return base;
  }

  [[nodiscard]] std::vector<Job> fitting(std::vector<Job> jobs) const {
    std::erase_if(jobs, [&](const Job& job) { return find_run(job) == nullptr; });
    for (Job& job : jobs) job.base = base_of(job);
    std::erase_if(jobs, [&](const Job& job) {
      const Plan plan = lay_out(job.base, job.rounds);
      return !check_plan(plan).ok() || std::ranges::any_of(plan.fault_events, [&](const FaultEvent& event) {
        return !setting_.scope.repertoire.has(event.request.fault);
      });
    });
    return jobs;
  }

  Status start_worker() {
    std::vector<Job> running;
    for (const auto& [worker, job] : workers_) running.push_back(job);
    Job job = planner_.next(running);
    const campaign::CampaignOptions* known = find_run(job);
    if (known == nullptr)
      return invalid_argument(
          fmt::format("{} has records of another search. Remove that folder", folder_.path().string()));
    campaign::CampaignOptions run = *known;
    job.base = base_of(job);
    run.store = folder_.kept();
    run.argv = options_.argv;
    // A plan must repeat as its user will run it.
    run.watches_file_calls = run.watches_file_calls && job.explores;
    std::fflush(nullptr);
    const pid_t parent = ::getpid();
    const pid_t worker = ::fork();
    if (worker < 0) return Error{ErrorCode::kResourceExhausted, "cannot start a worker. Lower --jobs"};
    if (worker == 0) work(parent, job, std::move(run));
    workers_.emplace(worker, std::move(job));
    return {};
  }

  [[noreturn]] void work(pid_t parent, const Job& job, campaign::CampaignOptions run) const noexcept {
    ::setpgid(0, 0);  // A terminal's signals come through the search alone, once.
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(1);
    const Record record = run_job(job, std::move(run), folder_.path());
    if (campaign::interrupted() && !record.failed()) ::_exit(0);
    const Status written = folder_.write_record(record);
    if (!written.ok()) std::fprintf(stderr, "ordeal search: %s\n", written.error().message.c_str());
    ::_exit(written.ok() ? 0 : 1);
  }

  Status take_ended() {
    const auto ended = std::ranges::find_if(
        workers_, [](const auto& each) { return ::waitpid(each.first, nullptr, WNOHANG) != 0; });
    if (ended == workers_.end()) return {};
    const Job job = workers_.extract(ended).mapped();
    Result<Record> record = folder_.read_record(job.number);
    if (!record.ok()) {
      if (stopping_) return {};
      Record lost;
      lost.job = job;
      lost.says = "its worker process ended without a result, perhaps for lack of memory";
      lost.ended = os::now().wall;
      if (Status written = folder_.write_record(lost); !written.ok()) return written;
      record = std::move(lost);
    }
    false_starts_ = record->load == Duration() ? false_starts_ + 1 : 0;
    const std::string says = record->says;
    planner_.add({*std::move(record)});
    if (Status published = publish(); !published.ok() || false_starts_ < kFalseStartsMax) return published;
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{} runs in a row did not begin their load: {}", kFalseStartsMax, says)};
  }

  Status publish() {
    summary_ = summarise(planner_);
    const std::vector<Problem>& problems = planner_.problems();
    for (std::size_t i = 0; i < problems.size(); ++i) {
      if (told_.insert(problems[i].sentence()).second)
        hooks_.note(fmt::format("problem {}: {}", i + 1, problems[i].sentence()));
    }
    folder_.prune(planner_.records(), problems, options_.bytes_max);
    if (Status written = folder_.write_problems(problems); !written.ok()) return written;
    return os::replace_file(page(),
                            render_search_page(setting_.name, planner_, folder_, setting_.notes, flags()),
                            os::Durable::kNo);
  }

  [[nodiscard]] Outcome outcome() const {
    Outcome outcome{setting_.name, summary_, {}, setting_.notes, page()};
    for (const Problem& problem : planner_.problems()) {
      const Record& example = *problem.shrunk.example;
      outcome.problems.push_back(
          {problem.cause.name(), problem.sentence(),
           example.says + (example.last_words ? " Its log says: " + *example.last_words : ""),
           problem.repeat_text(), replay_command(folder_, outcome.problems.size(), flags()),
           problem.shrunk.repeats, problem.known});
    }
    return outcome;
  }

  const Options& options_;
  const Hooks& hooks_;
  const Setting setting_;
  const Folder folder_;
  Planner planner_;
  Summary summary_;
  std::map<pid_t, Job> workers_;
  std::set<std::string> told_;
  int false_starts_ = 0;
  bool stopping_ = false;
};

}  // namespace

Result<Outcome> run_search(const Options& options, const Hooks& hooks) {
  Result<Setting> setting = find_setting(options.plan, *options.place);
  if (!setting.ok()) return setting.error();
  setting->scope.shard = options.shard;
  setting->scope.shards = options.shards;
  setting->scope.seed = options.plan.seed ? *options.plan.seed + options.shard : campaign::draw_seed();
  Result<Folder> folder = Folder::open(
      options.store, setting->name, fmt::format("{} {}/{}", setting->identity, options.shard, options.shards),
      setting->scope.bases.front().system.folder);
  if (!folder.ok()) return folder.error();
  for (const std::string& note : setting->notes) hooks.note("note: " + note);
  return Search(options, hooks, *std::move(setting), *std::move(folder)).run();
}

}  // namespace ordeal::search
