#include "nemesis/agent/trace/tracer.h"

#include "common/prng.h"
#include "nemesis/agent/calls/data_root.h"
#include "nemesis/agent/cpu_quota.h"
#include "nemesis/agent/family.h"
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
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <climits>
#include <csignal>
#include <cstring>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace ordeal::agent {
namespace {

/// How soon a change of the record counts, and how fine a clock strobes.
constexpr Duration kTracerTick = milliseconds(5);
/// How often it looks for new processes. A clock fault reaches those that it traces without that.
constexpr Duration kProcessListTick = milliseconds(100);
constexpr int kRestorePassesMax = 3;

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
    case SYS_gettimeofday:
      return CallKind::kClock;
    default:
      return CallKind::kOther;
  }
}

/// The clock of the timer that the call sets. None: the kernel does not tell it.
std::optional<clockid_t> clock_of_timer(const SystemCall& call) {
  const auto timer = static_cast<std::int32_t>(call.arguments[0]);
  const bool is_file = call.number == SYS_timerfd_settime;
  std::ifstream lines(is_file ? fmt::format("/proc/{}/fdinfo/{}", call.process, timer)
                              : fmt::format("/proc/{}/timers", call.process));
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
std::optional<CallDeadline> deadline_to_move(const SystemCall& call, Duration error) {
  const auto [position, sets_timer] = shim::wall_deadline_of(call.number, call.arguments.data());
  if (position == shim::DeadlineArgument::kNone) return std::nullopt;
  CallDeadline deadline{static_cast<std::size_t>(position), sets_timer, error};
  if (!sets_timer) return deadline;
  const std::optional<clockid_t> clock = clock_of_timer(call);
  if (clock && !shim::is_wall(*clock)) return std::nullopt;
  if (!clock) deadline.second_min = shim::kOldestWallSecond;
  return deadline;
}

void count_one(std::atomic<std::uint64_t>& counter) {
  counter.fetch_add(1, std::memory_order_relaxed);
}

/// The part of the record, unless it has expired.
template <class Part>
std::optional<Part> active_part(const ShimRecord& record, const Part shim::Record::*part, MonotonicTime now) {
  Part read;
  const bool is_active = shim::read_part(record.look(), part, read) && read.until > now.ns();
  return is_active ? std::optional(read) : std::nullopt;
}

/// One process's wall clock.
struct TracedClock {
  TracedClock(pid_t process, TracerReach reach)
      : keeps_error(reach == TracerReach::kProcess &&
                    shim::linkage_of(fmt::format("/proc/{}/exe", process)) == shim::Linkage::kGo),
        code(VdsoClock::find(process)) {}

  [[nodiscard]] bool is_replaced() const { return code.ok() && code->is_replaced(); }

  /// Go never waits until a time of the wall clock, and C code that it links has the library if Ordeal has
  /// started the node. So there the error can stay in the code, and tracing, which slows the program down,
  /// can end as soon as it has read that clock. Any other program gets the error with each call: if it
  /// outlived the tracer, nobody would move the program's deadlines by it.
  bool keeps_error;
  bool is_stuck =
      false;  ///< a thread stayed in the way of a patch, and each further try would hold up the others
  Result<VdsoClock> code;
  std::int64_t error = 0;       ///< that the code was given last
  WallTime end;                 ///< the same
  std::int64_t seen_since = 0;  ///< Clocks::since of the last fault that it has met
};

class Tracer {
 public:
  Tracer(ProcessRef root, TracerReach reach, ShimRecord record, int to_agent)
      : root_(root),
        reach_(reach),
        to_agent_(to_agent),
        record_(std::move(record)),
        program_(callbacks()),
        rng_(static_cast<std::uint64_t>(os::monotonic_now().ns())) {}

  /// Until nothing is to be done any more. The first answer goes to `tell`.
  void run(const std::function<void(const Status&)>& tell) {
    Status done = follow();
    if (done) count_one(record_.evidence().programs);
    tell(done);
    while (done && is_needed()) {
      if (program_.is_held()) {
        program_.run(os::monotonic_now() + kTracerTick);
      } else {
        std::this_thread::sleep_for(to_chrono(kTracerTick));
      }
      done = follow();
    }
    leave();
  }

 private:
  [[nodiscard]] Tracee::Callbacks callbacks() {
    Tracee::Callbacks made{[this](pid_t process) { return watches(process); },
                           [this](const SystemCall& call) { return judge(call); }};
    if (reach_ == TracerReach::kFamily) made.executed = [this](pid_t process) { executed(process); };
    return made;
  }

  [[nodiscard]] bool is_needed() const {
    pollfd closed{to_agent_, 0, 0};
    return poll(&closed, 1, 0) <= 0 && (disk_ || clocks_ || quota_);
  }

  [[nodiscard]] bool watches(pid_t process) const {
    if (disk_ || !clocks_) return disk_.has_value();
    const auto clock = clocks_by_process_.find(process);
    return clock == clocks_by_process_.end() || !clock->second.keeps_error ||
           clock->second.seen_since != clocks_->since;
  }

  /// Makes the program be as the record says now.
  Status follow() {
    const MonotonicTime now = os::monotonic_now();
    const bool had_clocks = clocks_.has_value();
    disk_ = active_part(record_, &shim::Record::disk, now);
    clocks_ = active_part(record_, &shim::Record::clocks, now);
    error_ = clocks_ ? shim::wall_error_at(*clocks_, now.ns()) : 0;
    const auto cpu = active_part(record_, &shim::Record::cpu, now);
    if (!cpu) quota_.reset();
    if (cpu && (!quota_ || quota_->share() != cpu->share_ppm)) quota_.emplace(cpu->share_ppm, now);

    const bool lists = now >= next_list_ || had_clocks != clocks_.has_value();
    if (lists) list_processes(now);
    if (had_clocks != clocks_.has_value()) {
      for (auto& [process, clock] : clocks_by_process_) clock.is_stuck = false;
    }
    if (processes_.empty()) return Error{ErrorCode::kNotFound, fmt::format("process {} is gone", root_.pid)};
    const bool traces = quota_ || std::ranges::any_of(processes_, [this](const ProcessRef& process) {
                          return watches(process.pid);
                        });
    if (traces && (lists || !program_.is_held())) {
      if (Status seized = seize_all(); !seized) return seized;
    }
    if (Status patched = lists ? patch_clocks() : Status(); !patched) return patched;
    keep_errors_in_code(now);
    if (!traces && program_.is_held()) program_.let_go();
    program_.set_frozen(is_throttled());
    return {};
  }

  void list_processes(MonotonicTime now) {
    next_list_ = now + kProcessListTick;
    processes_ = reach_ == TracerReach::kFamily ? family_of(root_)
                                                : std::vector<ProcessRef>(is_alive(root_) ? 1 : 0, root_);
    std::erase_if(clocks_by_process_, [this](const auto& entry) {
      return !entry.second.code.ok() || !std::ranges::contains(processes_, entry.first, &ProcessRef::pid);
    });
  }

  Status seize_all() {
    for (const ProcessRef& process : processes_) {
      if (Status seized = program_.seize(process.pid); !seized && seized.error().code != ErrorCode::kNotFound)
        return seized;
    }
    return {};
  }

  bool is_throttled() {
    if (!quota_) return false;
    const Throttling before = quota_->seen();
    const bool is_spent = quota_->is_spent(processes_, os::monotonic_now());
    record_.add_throttling(before, quota_->seen());
    return is_spent;
  }

  TracedClock& clock_of(pid_t process) {
    return clocks_by_process_.try_emplace(process, process, reach_).first->second;
  }

  /// Gives each process our code or the kernel's, as the record wants. Another process than the first may be
  /// ending, so its failure only leads to another try. The evidence shows which ones met the fault.
  Status patch_clocks() {
    Status of_root;
    std::vector<pid_t> failed;
    for (const ProcessRef& process : processes_) {
      if (clock_of(process.pid).is_replaced() == clocks_.has_value()) continue;
      // After vfork() a child shares the code with its parent, whose other threads would go on running.
      const auto stat = read_stat(process.pid);
      if (!stat || (stat->only_forked && std::ranges::contains(failed, stat->parent))) continue;
      if (clock_of(process.pid).is_stuck) {
        failed.push_back(process.pid);
        continue;
      }
      const Status patched = patch_clock(process.pid);
      if (!patched) failed.push_back(process.pid);
      clock_of(process.pid).is_stuck = !patched && patched.error().code == ErrorCode::kUnavailable;
      if (process == root_ && clocks_) of_root = patched;
    }
    return of_root;
  }

  Status patch_clock(pid_t process) {
    if (!clock_of(process).code) return clock_of(process).code.error();
    if (Status seized = program_.seize(process); !seized) return seized;
    // The process may execute another program meanwhile, so its clock is looked up each time.
    return program_.while_still(
        process,
        [&](std::uint64_t address) {
          const Result<VdsoClock>& code = clock_of(process).code;
          return code.ok() && code->contains(address);
        },
        [&] { return write_code(clock_of(process)); });
  }

  Status write_code(TracedClock& clock) const {
    if (!clock.code) return clock.code.error();
    clock.error = 0;
    clock.end = WallTime();
    return clock.code->set_replaced(clocks_.has_value());
  }

  void executed(pid_t process) {
    clocks_by_process_.erase(process);
    // Ignored: the next list of processes leads to another try.
    if (clocks_) static_cast<void>(write_code(clock_of(process)).ok());
  }

  void keep_errors_in_code(MonotonicTime now) {
    const WallTime end = clocks_ ? os::now().wall + (MonotonicTime(clocks_->until) - now) : WallTime();
    for (auto& [process, clock] : clocks_by_process_) {
      if (!clock.keeps_error || !clock.is_replaced()) continue;
      if (clock.error == error_ && end - clock.end < milliseconds(100) && clock.end - end < milliseconds(100))
        continue;
      // A process that is gone takes no error, and then it gives no evidence either.
      if (!clock.code->set(Duration(error_), end)) continue;
      clock.error = error_;
      clock.end = end;
    }
  }

  /// A process may fork before its turn, and pass our code on to its child. So this ends with a pass that
  /// finds none.
  void leave() {
    disk_.reset();
    clocks_.reset();
    error_ = 0;
    keep_errors_in_code(os::monotonic_now());
    const auto has_our_code = [this](const ProcessRef& process) {
      return clock_of(process.pid).is_replaced();
    };
    for (int pass = 0; pass < kRestorePassesMax; ++pass) {
      list_processes(os::monotonic_now());
      if (std::ranges::none_of(processes_, has_our_code)) break;
      // Ignored: code of ours that stays tells the true time.
      static_cast<void>(patch_clocks().ok());
    }
    program_.let_go();
  }

  CallVerdict judge(const SystemCall& call) {
    const CallKind kind = kind_of_call(call.number);
    if (kind == CallKind::kClock) return judge_clock(call);
    if (error_ != 0) {
      const auto deadline = deadline_to_move(call, Duration(error_));
      if (deadline && clock_of(call.process).is_replaced()) return {{}, 0, deadline};
    }
    if (kind == CallKind::kOther || !disk_) return {};
    const bool matters = (kind == CallKind::kSync && (disk_->sync_delay > 0 || disk_->sync_fails != 0)) ||
                         (kind == CallKind::kWrite && disk_->full != 0) ||
                         (kind == CallKind::kRead && disk_->read_fails != 0);
    if (!matters || !is_below_folder(call)) return {};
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
  CallVerdict judge_clock(const SystemCall& call) {
    const bool wall =
        call.number == SYS_gettimeofday || shim::is_wall(static_cast<clockid_t>(call.arguments[0]));
    if (!wall || !clocks_ || error_ == 0) return {};
    TracedClock& clock = clock_of(call.process);
    if (!clock.is_replaced() || !clock.code->contains(call.address)) return {};
    if (clock.keeps_error && clock.error != error_) return {};
    shim::Evidence& evidence = record_.evidence();
    evidence.wall_error.store(error_, std::memory_order_relaxed);
    count_one(evidence.wall_reads);
    record_.wall_readers().note(call.process, os::monotonic_now().ns());
    clock.seen_since = clocks_->since;
    return {.clock_error = clock.keeps_error ? Duration() : Duration(error_)};
  }

  [[nodiscard]] bool is_below_folder(const SystemCall& call) const {
    const std::string link =
        fmt::format("/proc/{}/fd/{}", call.process, static_cast<std::int32_t>(call.arguments[0]));
    const std::string_view folder(record_.look().folder);
    return !folder.empty() && link_target(AT_FDCWD, link).starts_with(folder);
  }

  ProcessRef root_;
  TracerReach reach_;
  int to_agent_;
  ShimRecord record_;
  Tracee program_;
  Rng rng_;
  std::vector<ProcessRef> processes_;  ///< parents before their children
  MonotonicTime next_list_;
  std::map<pid_t, TracedClock> clocks_by_process_;
  std::optional<shim::Disk> disk_;      ///< as it is struck now
  std::optional<shim::Clocks> clocks_;  ///< the same
  std::optional<CpuQuota> quota_;       ///< the same
  std::int64_t error_ = 0;              ///< of the wall clock now
};

}  // namespace

std::optional<TracerReach> tracer_reach_of(std::string_view argument) {
  if (argument == kTracerArgument) return TracerReach::kProcess;
  return argument == kFamilyTracerArgument ? std::optional(TracerReach::kFamily) : std::nullopt;
}

int run_tracer(TracerReach reach, const char* process, const char* record, int answer) {
  prctl(PR_SET_NAME, "ordeal-tracer");
  std::signal(SIGPIPE, SIG_IGN);
  sigset_t child;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child, nullptr);
  const auto tell = [answer](const Status& status) {
    const std::string line = (status ? "" : status.error().message) + "\n";
    // Ignored: without an agent nobody asks.
    static_cast<void>(write(answer, line.data(), line.size()) < 0);
  };
  pid_t pid = 0;
  std::from_chars(process, process + std::strlen(process), pid);
  auto opened = ShimRecord::open(record);
  if (!opened) {
    tell(opened.error());
    return 1;
  }
  Tracer({pid, read_stat(pid).value_or(ProcessStat()).start_ticks}, reach, *std::move(opened), answer)
      .run(tell);
  return 0;
}

}  // namespace ordeal::agent
