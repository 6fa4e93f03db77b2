#include "controller/campaign/copy_runs.h"

#include "controller/campaign/child_run.h"
#include "controller/campaign/copy_board.h"
#include "controller/campaign/interrupt.h"
#include "controller/plan/round_rules.h"
#include "controller/store/machine.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/memory.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <deque>

namespace ordeal::campaign {
namespace {

namespace fs = std::filesystem;

constexpr int kFollowEveryMs = 20;
/// A copy's load is measured at least between these times. The first copy's first round comes after 5 s.
constexpr Duration kMeasuredFrom = milliseconds(500);
constexpr Duration kMeasuredUntil = seconds(4);

/// One copy's process, and what it has last said.
class CopyRun final : public ForwardingObserver {
 public:
  explicit CopyRun(Observer& next) : ForwardingObserver(next) {}

  void started(const report::RunInfo& info, const fs::path& directory) override {
    folder = directory;
    ForwardingObserver::started(info, directory);
  }
  void progress(const RunProgress& latest) override {
    phase = latest.phase;
    elapsed = latest.elapsed;
    left = latest.left;
    ForwardingObserver::progress(latest);
  }

  fs::path folder;
  std::optional<RunPhase> phase;  ///< none: its containers are still starting
  Duration elapsed;
  std::optional<Duration> left;
  bool is_running = true;
  bool is_dismissed = false;
  std::optional<ChildRun> child;
};

Status move_path(const fs::path& from, const fs::path& to) {
  return ::rename(from.c_str(), to.c_str()) == 0 ? Status() : os::path_error("move", from, errno);
}

Status release_verdict(const fs::path& run) {
  return move_path(run / report::file_names::kHeldVerdict, run / report::file_names::kVerdict);
}

/// The run's folder becomes that of `leader`, with the first copy's below it.
Status change_places(const fs::path& run, std::uint32_t leader) {
  const fs::path draft = run.parent_path() / ("." + run.filename().string());
  const fs::path copies = report::file_names::kCopies;
  const std::array<std::pair<fs::path, fs::path>, 4> moves = {{{report::copy_folder(run, leader), draft},
                                                               {run / copies, draft / copies},
                                                               {run, report::copy_folder(draft, 1)},
                                                               {draft, run}}};
  for (const auto& [from, to] : moves) {
    if (Status moved = move_path(from, to); !moved.ok()) return moved;
  }
  return {};
}

class CopyRuns {
 public:
  CopyRuns(const CampaignOptions& options, Observer& observer) : options_(options), observer_(observer) {}
  CopyRuns(const CopyRuns&) = delete;
  CopyRuns& operator=(const CopyRuns&) = delete;
  /// If an observer has thrown, no copy may wait for one whose end nobody would report.
  ~CopyRuns() {
    for (std::uint32_t number = 1; number <= copies_.size(); ++number) {
      if (copies_[number - 1].is_running) board_.lose(number, "the run has lost its terminal");
    }
    stop_all();
  }

  Result<RunResult> run() && {
    if (!board_.open()) return cannot_start_process();
    if (Status started = start(1, observer_); !started.ok()) return started.error();
    while (follow()) {
      measure();
      if (wants_copy()) start_further_copy();
      dismiss_idle_copies();
      ::poll(nullptr, 0, kFollowEveryMs);
    }
    return conclude();
  }

 private:
  Status start(std::uint32_t number, Observer& observer) {
    CampaignOptions own = options_;
    own.board = &board_;
    own.plan.claims = &board_;
    if (number > 1) own.folder = report::copy_folder(copies_.front().folder, number);
    CopyRun& copy = copies_.emplace_back(observer);
    const Status started = copy.child.emplace(copy, *options_.system).start(own, *signals_, nullptr);
    copy.is_running = started.ok();
    if (!started.ok()) board_.lose(number, started.error().message);
    return started;
  }

  void start_further_copy() {
    const std::optional<std::uint32_t> number = board_.begin_copy();
    may_start_ = number && start(*number, observer_.further_copy(*number)).ok();
  }

  /// Returns false once all have ended.
  bool follow() {
    for (std::uint32_t number = 1; number <= copies_.size(); ++number) {
      CopyRun& copy = copies_[number - 1];
      if (!copy.is_running || copy.child->follow()) continue;
      copy.is_running = false;
      const Result<RunResult> outcome = copy.child->outcome();
      if (!outcome.ok()) board_.lose(number, outcome.error().message);
      // What has gone wrong for one copy would go wrong for the next.
      may_start_ = false;
      if (number == 1 && !outcome.ok()) stop_all();
      if (number > 1 && !copy.is_dismissed && !interrupted() && !board_.records().contains(number) &&
          !board_.shares().unclaimed().empty())
        observer_.note(NoteKind::kCleanup,
                       fmt::format("copy {} did not come up, so the others run its rounds. See {}", number,
                                   copy.folder.string()));
    }
    return std::ranges::any_of(copies_, &CopyRun::is_running);
  }

  void stop_all() {
    for (CopyRun& copy : copies_) {
      if (copy.is_running) copy.child->stop();
    }
  }

  /// The first seconds of a load take more than its rounds do. So the figure is renewed once each further
  /// copy has its load, and for as long as no other starts.
  void measure() {
    const CopyRun& latest = copies_.back();
    if (latest.phase != RunPhase::kLoad || latest.elapsed < kMeasuredFrom) {
      processors_.reset();
      return;
    }
    if (!processors_) processors_ = report::read_processor_time();
    if (latest.elapsed < kMeasuredUntil) return;
    if (!needs_) {
      needs_ = {.memory_bytes = memory_before_ - std::min(memory_before_, os::available_memory())};
      start_length_ = os::monotonic_now() - began_ - latest.elapsed;
    }
    const report::ProcessorTime now = report::read_processor_time();
    const std::uint64_t ticks = (now.all - processors_->all) * copies_.size();
    if (ticks > 0)
      needs_->busy_share = static_cast<double>(now.busy - processors_->busy) / static_cast<double>(ticks);
  }

  /// A start takes far more of the machine than the load, so only one copy starts at a time.
  bool wants_copy() {
    const auto count = static_cast<std::uint32_t>(copies_.size());
    if (!may_start_ || copies_.front().phase < RunPhase::kLoad || !copies_.back().phase || interrupted())
      return false;
    const RoundShares& shares = board_.shares();
    if (!shares.players.empty() && shares.unclaimed().empty()) return false;
    if (options_.copies != 0) return count < options_.copies;
    if (!needs_) return false;
    // It would be ready only when the others have played its rounds.
    if (copies_.front().left.value_or(Duration()) < start_length_ * 3 / 2) return false;
    return has_room_for_copy(*needs_, count, cores_, os::available_memory());
  }

  void dismiss_idle_copies() {
    const RoundShares& shares = board_.shares();
    if (shares.players.empty() || !shares.unclaimed().empty()) return;
    for (std::uint32_t number = 2; number <= copies_.size(); ++number) {
      if (!board_.dismiss(number)) continue;
      copies_[number - 1].is_dismissed = true;
      copies_[number - 1].child->stop();
    }
  }

  /// Puts the folders in their places, and lets the verdicts appear. The run's own is the last.
  Status arrange(const fs::path& run, std::uint32_t leader) {
    std::error_code ignored;  // Ignored: such a folder only has the start of a copy.
    for (const CopyRun& copy : copies_) {
      if (copy.is_dismissed && !copy.folder.empty()) fs::remove_all(copy.folder, ignored);
    }
    fs::remove(run / report::file_names::kCopies, ignored);
    if (Status changed = leader == 1 ? Status() : change_places(run, leader); !changed.ok()) return changed;
    static_cast<void>(release_other_verdicts(run));  // Ignored: the run's report links to them.
    return release_verdict(run);
  }

  /// Returns a sentence for each, to append to an error.
  [[nodiscard]] std::string release_other_verdicts(const fs::path& run) const {
    std::string released;
    for (std::uint32_t number = 1; number <= copies_.size(); ++number) {
      const fs::path folder = report::copy_folder(run, number);
      if (release_verdict(folder).ok())
        released += fmt::format(". Copy {} has a verdict, in {}", number,
                                (folder / report::file_names::kReport).string());
    }
    return released;
  }

  [[nodiscard]] Error without_verdict(const Error& error) const {
    return {error.code, error.message + release_other_verdicts(copies_.front().folder)};
  }

  Result<RunResult> conclude() {
    if (Result<RunResult> first = copies_.front().child->outcome(); !first.ok())
      return without_verdict(first.error());
    const std::uint32_t leader = verdict::leading_copy(board_.records());
    Result<RunResult> result = copies_[leader - 1].child->outcome();
    const std::uint64_t events = copies_[leader - 1].child->events();
    // Each child closes its work folder as it ends, so the folder must not have moved yet.
    for (CopyRun& copy : copies_) copy.child.reset();
    if (!result.ok()) return without_verdict(result.error());
    result->directory = copies_.front().folder;
    if (Status arranged = arrange(result->directory, leader); !arranged.ok()) return arranged.error();
    signals_.reset();
    return complete_from_store(*std::move(result), events);
  }

  const CampaignOptions& options_;
  Observer& observer_;
  std::optional<ParentSignals> signals_{std::in_place};
  CopyBoard board_;
  std::deque<CopyRun> copies_;  ///< The first has the index 0.
  bool may_start_ = true;

  const MonotonicTime began_ = os::monotonic_now();
  const std::uint32_t cores_ = report::describe_machine().cores;
  const std::uint64_t memory_before_ = os::available_memory();
  std::optional<report::ProcessorTime> processors_;  ///< when the measurement began
  Duration start_length_;                            ///< of the first copy, until its load
  std::optional<CopyNeeds> needs_;
};

}  // namespace

const char* obstacle_to_copies(const CampaignOptions& options) {
  const Plan& plan = options.plan;
  if (options.system->application() == nullptr || !options.attach.empty())
    return "the private copy of a compose file or a chart";
  if (!deals_rounds(plan)) return "a plan whose random faults have `dependencies: true`, as the default plan";
  if (plan.stop_at_violation || plan.rounds_repeat > 1)
    return "a run in which each round runs once, without --tries, --inspect and --stop-at-violation";
  if (plan.random_faults->outage > Duration() && !plan.random_faults->overtime)
    return "a run without a time limit of your own, because no copy would keep time for the long outages";
  if (plan.expect_limits != LimitsPlan())
    return "a plan without limits on latency or metrics, because the copies would slow each other down";
  if (plan.expect_faults > Plan().expect_faults || plan.expect_operations > Plan().expect_operations)
    return "a plan that raises neither expect.faults nor expect.operations, which count for each copy";
  return nullptr;
}

bool may_use_copies(const CampaignOptions& options) {
  if (options.copies == 1 || options.is_brief || obstacle_to_copies(options) != nullptr) return false;
  // Ordeal cannot measure a cluster's room, and the copies would share the data of an outside host.
  return options.copies > 1 ||
         (options.plan.random_faults->overtime && options.plan.random_faults->only.empty() &&
          options.place->name == "docker" && options.plan.system.allowed_hosts.empty());
}

bool has_room_for_copy(const CopyNeeds& needs, std::uint32_t copies, std::uint32_t cores,
                       std::uint64_t available_bytes) {
  // The rest is for the restarts, and for the backlog after each fault.
  constexpr double kBusyShareMax = 0.8;
  // Other programs may have freed memory while the first copy started.
  constexpr std::uint64_t kMemoryBytesMin = std::uint64_t{512} << 20U;
  return copies < std::min(cores * 2, kCopiesMax) && needs.busy_share * (copies + 1) <= kBusyShareMax &&
         available_bytes >= std::max(needs.memory_bytes, kMemoryBytesMin) * 2;
}

Result<RunResult> run_on_copies(const CampaignOptions& options, Observer& observer) {
  return CopyRuns(options, observer).run();
}

}  // namespace ordeal::campaign
