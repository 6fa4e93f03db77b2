#pragma once
// A program whose system calls pass through our hands: each can be let through, held for a while, or refused.
// By ptrace, so that the program goes on by itself as soon as the tracing process is gone, however that
// ended.

#include "common/result.h"
#include "common/time.h"

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>

namespace ordeal::agent {

/// What a thread is about to ask the kernel for.
struct SystemCall {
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
  Duration delay;  ///< it waits for so long first
  int error = 0;   ///< it fails with this and does nothing; 0: it is let through
  std::optional<CallDeadline> deadline{};
};

/// Whether CallVerdict::error has an effect on this architecture.
#if defined(__x86_64__)
inline constexpr bool kCanFailCalls = true;
#else
inline constexpr bool kCanFailCalls = false;
#endif

class Tracee {
 public:
  using Judge = std::function<CallVerdict(const SystemCall&)>;

  /// Requires: this process has one thread, blocks SIGCHLD, and has no other children.
  explicit Tracee(pid_t process) : process_(process) {}
  Tracee(const Tracee&) = delete;
  Tracee& operator=(const Tracee&) = delete;

  /// Takes hold of every thread. kUnsupported: we may not. kNotFound: there is no such process.
  [[nodiscard]] Status seize();
  /// The program goes on alone. Calls that are held go through.
  void let_go();
  /// False: it was not seized, was let go, or has ended.
  [[nodiscard]] bool is_held() const { return !threads_.empty(); }

  /// Has `judge` look at every call until `end`, or until the program has ended.
  void run(MonotonicTime end, const Judge& judge);
  /// Does `change` while every thread stands still and none is where `forbidden` says, or will return there
  /// from a signal handler. kUnavailable: there was always one.
  [[nodiscard]] Status while_still(const std::function<bool(std::uint64_t address)>& forbidden,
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

  [[nodiscard]] Status seize_new_threads(bool& found);
  /// Stops all, and gives the wait status of each. False: some would not stop in time.
  bool stop_all(std::map<pid_t, int>& stopped);
  void handle(pid_t thread, int status, const Judge& judge);
  void called(pid_t thread, const Judge& judge);
  void release_due(MonotonicTime now);
  void end_call(pid_t thread, int error);
  void move_deadline(pid_t thread, const CallDeadline& deadline, std::uint64_t address, std::uint64_t stack);
  void restore_deadline(pid_t thread);

  pid_t process_;
  std::set<pid_t> threads_;
  std::map<pid_t, Held> held_;
  std::map<pid_t, MovedDeadline> moved_;  ///< of the calls that are under way
};

}  // namespace ordeal::agent
