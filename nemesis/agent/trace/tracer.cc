#include "nemesis/agent/trace/tracer.h"

#include "common/prng.h"
#include "nemesis/agent/calls/data_root.h"
#include "nemesis/agent/shim_record.h"
#include "nemesis/agent/trace/tracee.h"
#include "nemesis/agent/trace/vdso.h"
#include "nemesis/agent/wait.h"
#include "nemesis/shim/clocks.h"
#include "nemesis/shim/deadlines.h"
#include "nemesis/shim/linkage.h"
#include "os/clocks.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <climits>
#include <cstring>
#include <fstream>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

namespace ordeal::agent {
namespace {

/// How soon a change of the record counts, and how fine a clock strobes.
constexpr Duration kTracerTick = milliseconds(5);

enum class CallKind : std::uint8_t { kOther, kSync, kWrite, kRead, kClock };

CallKind kind_of_call(std::uint64_t number) {
  switch (number) {
    case SYS_fsync:
    case SYS_fdatasync:
    case SYS_sync_file_range:
      return CallKind::kSync;
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_pwritev:
    case SYS_pwritev2:
    case SYS_fallocate:
      return CallKind::kWrite;
    case SYS_read:
    case SYS_readv:
    case SYS_pread64:
    case SYS_preadv:
    case SYS_preadv2:
      return CallKind::kRead;
    case SYS_clock_gettime:
      return CallKind::kClock;
    default:
      return CallKind::kOther;
  }
}

/// The clock of the timer that the call sets. None: the kernel does not tell it.
std::optional<clockid_t> clock_of_timer(pid_t process, const SystemCall& call) {
  const auto timer = static_cast<std::int32_t>(call.arguments[0]);
  const bool is_file = call.number == SYS_timerfd_settime;
  std::ifstream lines(is_file ? fmt::format("/proc/{}/fdinfo/{}", process, timer)
                              : fmt::format("/proc/{}/timers", process));
  const std::string heading = fmt::format("ID: {}", timer);
  const std::string_view label = is_file ? "clockid: " : "ClockID: ";
  bool is_reached = is_file;
  for (std::string line; std::getline(lines, line);) {
    is_reached = is_reached || line == heading;
    if (!is_reached || !line.starts_with(label)) continue;
    clockid_t clock = 0;
    if (std::from_chars(line.data() + label.size(), line.data() + line.size(), clock).ec == std::errc())
      return clock;
  }
  return std::nullopt;
}

/// None: the call takes no time of the wall clock, which is `error` ahead.
std::optional<CallDeadline> deadline_to_move(pid_t process, const SystemCall& call, Duration error) {
  const auto [position, sets_timer] = shim::wall_deadline_of(call.number, call.arguments.data());
  if (position == shim::DeadlineArgument::kNone) return std::nullopt;
  CallDeadline deadline{static_cast<std::size_t>(position), sets_timer, error};
  if (!sets_timer) return deadline;
  const std::optional<clockid_t> clock = clock_of_timer(process, call);
  if (clock && !shim::is_wall(*clock)) return std::nullopt;
  if (!clock) deadline.second_min = shim::kOldestWallSecond;
  return deadline;
}

void count_one(std::atomic<std::uint64_t>& counter) {
  counter.fetch_add(1, std::memory_order_relaxed);
}

class Tracer {
 public:
  Tracer(pid_t process, ShimRecord record)
      : process_(process),
        agent_(getppid()),
        is_go_(shim::linkage_of(fmt::format("/proc/{}/exe", process)) == shim::Linkage::kGo),
        record_(std::move(record)),
        program_(process),
        rng_(static_cast<std::uint64_t>(os::monotonic_now().ns())) {}

  /// Until nothing is to be done any more. The first answer goes to `tell`.
  void run(const std::function<void(const Status&)>& tell) {
    Status done = follow();
    if (done) count_one(record_.evidence().programs);
    tell(done);
    while (done && is_needed()) {
      if (program_.is_held()) {
        program_.run(os::monotonic_now() + kTracerTick,
                     [this](const SystemCall& call) { return judge(call); });
      } else {
        std::this_thread::sleep_for(to_chrono(kTracerTick));
      }
      done = follow();
    }
    if (clock_) done = restore_clock();
  }

 private:
  [[nodiscard]] bool is_needed() const {
    return getppid() == agent_ && kill(process_, 0) == 0 && (disk_ || clocks_);
  }

  /// Makes the program be as the record says now.
  Status follow() {
    const MonotonicTime now = os::monotonic_now();
    shim::Disk disk;
    const bool disk_struck =
        shim::read_part(record_.look(), &shim::Record::disk, disk) && disk.until > now.ns();
    disk_ = disk_struck ? std::optional(disk) : std::nullopt;
    shim::Clocks clocks;
    const bool clocks_struck =
        shim::read_part(record_.look(), &shim::Record::clocks, clocks) && clocks.until > now.ns();
    clocks_ = clocks_struck ? std::optional(clocks) : std::nullopt;

    // Tracing slows the program down. Go never waits until a time of the wall clock, so there it ends as soon
    // as the clock has been looked at.
    const bool traces = disk_ || (clocks_ && !(is_go_ && clock_seen_));
    if (traces && !program_.is_held()) {
      if (Status seized = program_.seize(); !seized) return seized;
    }
    Status done;
    if (clocks_) done = set_clock(*clocks_, now);
    if (done && !clocks_ && clock_) done = restore_clock();
    if (!traces && program_.is_held()) program_.let_go();
    return done;
  }

  Status set_clock(const shim::Clocks& clocks, MonotonicTime now) {
    if (!clock_) {
      auto found = VdsoClock::find(process_);
      if (!found) return found.error();
      const Status replaced = program_.while_still(
          [&](std::uint64_t address) { return found->contains(address); }, [&] { return found->replace(); });
      if (!replaced) return replaced;
      clock_ = *std::move(found);
    }
    if (clocks.since != clock_since_) clock_seen_ = false;
    clock_since_ = clocks.since;
    const std::int64_t error = shim::wall_error_at(clocks, now.ns());
    const WallTime end = os::now().wall + (MonotonicTime(clocks.until) - now);
    const bool lasts =
        error == error_ && end - clock_end_ < milliseconds(100) && clock_end_ - end < milliseconds(100);
    if (lasts) return {};
    error_ = error;
    clock_end_ = end;
    return clock_->set(Duration(error), end);
  }

  Status restore_clock() {
    VdsoClock clock = *std::exchange(clock_, std::nullopt);
    error_ = 0;
    clock_end_ = WallTime();
    // Ignored here and below: a program that is gone needs no clock.
    static_cast<void>(clock.set(Duration(), WallTime()).ok());
    if (!program_.is_held() && !program_.seize()) return {};
    static_cast<void>(program_
                          .while_still([&](std::uint64_t address) { return clock.contains(address); },
                                       [&] { return clock.restore(); })
                          .ok());
    if (!disk_) program_.let_go();
    return {};
  }

  CallVerdict judge(const SystemCall& call) {
    const CallKind kind = kind_of_call(call.number);
    if (kind == CallKind::kClock) {
      see_clock(call);
      return {};
    }
    if (error_ != 0) {
      if (const auto deadline = deadline_to_move(process_, call, Duration(error_))) return {{}, 0, deadline};
    }
    if (kind == CallKind::kOther || !disk_) return {};
    const bool matters = (kind == CallKind::kSync && (disk_->sync_delay > 0 || disk_->sync_fails != 0)) ||
                         (kind == CallKind::kWrite && disk_->full != 0) ||
                         (kind == CallKind::kRead && disk_->read_fails != 0);
    if (!matters || !is_below_folder(call.arguments[0])) return {};
    shim::Evidence& evidence = record_.evidence();
    if (kind == CallKind::kWrite) {
      count_one(evidence.writes_refused);
      return {{}, ENOSPC};
    }
    if (kind == CallKind::kRead) {
      count_one(evidence.reads_failed);
      return {{}, EIO};
    }
    return judge_sync(evidence);
  }

  CallVerdict judge_sync(shim::Evidence& evidence) {
    CallVerdict verdict;
    if (disk_->sync_delay > 0) {
      verdict.delay = Duration(rng_.between(1, disk_->sync_delay));
      evidence.sync_delay.fetch_add(verdict.delay.ns(), std::memory_order_relaxed);
      count_one(evidence.syncs_delayed);
    }
    if (disk_->sync_fails != 0) {
      verdict.error = EIO;
      count_one(evidence.syncs_failed);
    }
    return verdict;
  }

  /// Its own clock never asks the kernel: a call from there is one of the code that we have put in its place.
  void see_clock(const SystemCall& call) {
    const bool wall = shim::is_wall(static_cast<clockid_t>(call.arguments[0]));
    if (!wall || !clock_ || !clock_->contains(call.address) || error_ == 0) return;
    shim::Evidence& evidence = record_.evidence();
    evidence.wall_error.store(error_, std::memory_order_relaxed);
    count_one(evidence.wall_reads);
    record_.wall_readers().note(process_, os::monotonic_now().ns());
    clock_seen_ = true;
  }

  [[nodiscard]] bool is_below_folder(std::uint64_t file) const {
    const std::string link = fmt::format("/proc/{}/fd/{}", process_, static_cast<std::int32_t>(file));
    const std::string_view folder(record_.look().folder);
    return !folder.empty() && link_target(AT_FDCWD, link).starts_with(folder);
  }

  pid_t process_;
  pid_t agent_;
  bool is_go_;
  ShimRecord record_;
  Tracee program_;
  Rng rng_;
  std::optional<shim::Disk> disk_;      ///< as it is struck now
  std::optional<shim::Clocks> clocks_;  ///< the same
  std::optional<VdsoClock> clock_;      ///< with our code in it
  std::int64_t error_ = 0;              ///< that it was given last
  WallTime clock_end_;                  ///< the same
  std::int64_t clock_since_ = 0;        ///< when it became so, as the record says
  bool clock_seen_ = false;             ///< the program has looked at it since then
};

}  // namespace

int run_tracer(const char* process, const char* record, int answer) {
  prctl(PR_SET_NAME, "ordeal-tracer");
  sigset_t child;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child, nullptr);
  const auto tell = [answer](const Status& status) {
    const std::string line = (status ? "" : status.error().message) + "\n";
    // Ignored: without an agent nobody asks.
    static_cast<void>(write(answer, line.data(), line.size()) < 0);
    close(answer);
  };
  pid_t pid = 0;
  std::from_chars(process, process + std::strlen(process), pid);
  auto opened = ShimRecord::open(record);
  if (!opened) {
    tell(opened.error());
    return 1;
  }
  Tracer(pid, *std::move(opened)).run(tell);
  return 0;
}

}  // namespace ordeal::agent
