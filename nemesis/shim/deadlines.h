#pragma once
// Which system calls take a time of the wall clock. The kernel compares that time with the true clock, so the
// library and the tracer both move it by the error of the program's clock. The library links no C++ runtime,
// so this header uses none.

#include <linux/futex.h>
#include <sys/syscall.h>
#include <time.h>

#include <cstdint>

namespace ordeal::shim {

/// Seconds since 1970 are more than this, and seconds since a machine's start are fewer.
inline constexpr std::int64_t kOldestWallSecond = 500'000'000;

/// Whether a jump of the machine's clock would move this one.
constexpr bool is_wall(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

struct DeadlineArgument {
  static constexpr int kNone = -1;

  int position = kNone;  ///< of the pointer among the call's arguments
  /// It points to an itimerspec and not to a timespec. The timer is the first argument. The call does not
  /// name the timer's clock, which may therefore be any.
  bool sets_timer = false;
};

/// `arguments`: all six.
constexpr DeadlineArgument wall_deadline_of(std::uint64_t number, const std::uint64_t* arguments) {
  // Older kernel headers lack these. Each architecture has the same numbers.
  constexpr std::uint64_t kFutexWaitv = 449;
  constexpr std::uint64_t kFutexWait = 455;
  constexpr int kLockPi2 = 13;
  const auto names_wall = [&](int position) { return is_wall(static_cast<clockid_t>(arguments[position])); };
  const auto only_if = [](bool holds, DeadlineArgument found) { return holds ? found : DeadlineArgument(); };
  const bool is_absolute = (arguments[1] & TIMER_ABSTIME) != 0;  // TFD_TIMER_ABSTIME is the same bit.
  switch (number) {
    case SYS_clock_nanosleep:
      return only_if(is_absolute && names_wall(0), {2});
    case SYS_timerfd_settime:
    case SYS_timer_settime:
      return only_if(is_absolute, {2, true});
    case SYS_mq_timedsend:
    case SYS_mq_timedreceive:
      return {4};
    case kFutexWaitv:
      return only_if(names_wall(4), {3});
    case kFutexWait:
      return only_if(names_wall(5), {4});
    case SYS_futex: {
      const auto operation = static_cast<int>(arguments[1]);
      const int command = operation & FUTEX_CMD_MASK;
      // FUTEX_WAIT takes a length of time, and FUTEX_LOCK_PI knows only the wall clock.
      const bool has_choice =
          command == FUTEX_WAIT_BITSET || command == FUTEX_WAIT_REQUEUE_PI || command == kLockPi2;
      return only_if(command == FUTEX_LOCK_PI || (has_choice && (operation & FUTEX_CLOCK_REALTIME) != 0),
                     {3});
    }
    default:
      return {};
  }
}

/// The true time at which a wall clock that is `error` nanoseconds ahead shows `time`.
constexpr timespec true_wall_time(const timespec& time, std::int64_t error) {
  constexpr std::int64_t kBillion = 1'000'000'000;
  const bool is_refused = time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= kBillion;
  const bool stops_timer = time.tv_sec == 0 && time.tv_nsec == 0;
  const bool means_never = time.tv_sec > INT64_MAX / kBillion;
  if (is_refused || stops_timer || means_never) return time;
  const std::int64_t rest = time.tv_nsec - error % kBillion + kBillion;
  const timespec moved{time.tv_sec - error / kBillion - 1 + rest / kBillion, rest % kBillion};
  return moved.tv_sec > 0 ? moved : timespec{0, 1};
}

}  // namespace ordeal::shim
