#pragma once
// The processes of a program whose system calls pass through our hands: each can be let through, held for a
// while, or refused. By ptrace, so that the program goes on by itself as soon as the tracing process is gone,
// however that ended.

#include "common/result.h"
#include "common/time.h"

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace ordeal::agent {

/// What a thread is about to ask the kernel for.
struct SystemCall {
  pid_t process = 0;
  std::uint64_t number = 0;
  std::array<std::uint64_t, 6> arguments{};
  std::uint64_t address = 0;  ///< of the instruction after it
};

/// A time among its arguments, which the kernel must read as earlier.
struct CallDeadline {
  std::size_t argument = 0;  ///< that points to a timespec, or to a timer's itimerspec
  bool sets_timer = false;
  Duration earlier_by;
  std::int64_t second_min = 0;  ///< an earlier time stays as it is
};

/// What becomes of the call.
struct CallVerdict {
  Duration delay{};  ///< it waits for so long first
  int error = 0;     ///< it fails with this and does nothing; 0: it is let through
  std::optional<CallDeadline> deadline{};
  Duration clock_error{};  ///< for a call of VdsoClock's code, which adds it to the time
};

/// Whether CallVerdict::error has an effect on this architecture.
#if defined(__x86_64__)
inline constexpr bool kCanFailCalls = true;
#else
inline constexpr bool kCanFailCalls = false;
#endif

class Tracee {
 public:
  struct Callbacks {
    /// Whether the calls of this process go to `judge`. If not, it runs at its full speed.
    std::function<bool(pid_t process)> watches;
    std::function<CallVerdict(const SystemCall&)> judge;
    /// The process has executed another program, and stands still before its first instruction. Null: the
    /// processes that are forked are not traced.
    std::function<void(pid_t process)> executed = nullptr;
  };

  /// Requires: this process has one thread, blocks SIGCHLD, and has no other children.
  explicit Tracee(Callbacks callbacks) : callbacks_(std::move(callbacks)) {}
  Tracee(const Tracee&) = delete;
  Tracee& operator=(const Tracee&) = delete;

  /// Takes hold of every thread of one more process. kUnsupported: we may not. kNotFound: there is no such
  /// process.
  [[nodiscard]] Status seize(pid_t process);
  /// All processes go on alone. Calls that are held go through.
  void let_go();
  /// False: nothing was seized, or all was let go or has ended.
  [[nodiscard]] bool is_held() const { return !threads_.empty(); }

  /// Serves the threads until `end`, or until all have ended.
  void run(MonotonicTime end);
  /// While frozen, `run` keeps every thread still.
  void set_frozen(bool is_frozen);
  /// Does `change` while every thread of the process stands still and none is where `forbidden` says, or will
  /// return there from a signal handler. kUnavailable: there was always one. It ends a freeze.
  [[nodiscard]] Status while_still(pid_t process, const std::function<bool(std::uint64_t address)>& forbidden,
                                   const std::function<Status()>& change);

 private:
  struct Held {
    MonotonicTime due;
    int error = 0;
  };

  struct MovedDeadline {
    std::size_t argument = 0;
    std::uint64_t address = 0;  ///< of the program's own
  };

  struct Thread {
    pid_t process = 0;
    bool is_watched = true;                   ///< it stops at its next call, if not sooner
    bool is_kept = false;                     ///< while_still wants it still
    bool is_leaving = false;                  ///< it is detached in place of being resumed
    std::optional<int> parked = {};           ///< the wait status of a stop that is not handled yet
    std::optional<Held> held = {};            ///< its call is delayed
    std::optional<MovedDeadline> moved = {};  ///< of the call that is under way

    [[nodiscard]] bool is_still() const { return parked || held; }
  };

  /// Handles one event, or waits a while for one. False: `end` has come, or no thread is left.
  bool step(MonotonicTime end);
  /// False: some thread would not stop in time.
  bool stop(pid_t process);
  void notice(pid_t id, int status);
  /// Resumes the threads that have no reason to stand still any more, and gives the time for the next.
  MonotonicTime resume_due(MonotonicTime end);
  void handle(pid_t id, Thread& thread, int status);
  void called(pid_t id, Thread& thread);
  void resume(pid_t id, Thread& thread, int signal);
  static void move_deadline(pid_t id, Thread& thread, const CallDeadline& deadline, std::uint64_t address,
                            std::uint64_t stack);

  Callbacks callbacks_;
  std::map<pid_t, Thread> threads_;
  std::set<pid_t> still_;  ///< the threads that are parked or held
  bool is_frozen_ = false;
  bool is_leaving_ = false;  ///< each thread is detached at its next stop
};

}  // namespace ordeal::agent
