// The clocks of the program, and its waits until a moment of these. Waits for a length of time need nothing:
// they end when they should, and a program that then asks for the time finds what the false clock says.

#include "nemesis/shim/clocks.h"
#include "nemesis/shim/deadlines.h"
#include "nemesis/shim/library.h"

#include <errno.h>
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <threads.h>
#include <unistd.h>

namespace ordeal::shim {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
/// A wait looks again after so long whether the clocks have been changed meanwhile.
constexpr std::int64_t kLookAgain = kSecond / 20;
constexpr std::int64_t kOldestWallTime = kOldestWallSecond * kSecond;

timespec to_timespec(std::int64_t ns) {
  std::int64_t seconds = ns / kSecond;
  std::int64_t rest = ns % kSecond;
  if (rest < 0) rest += kSecond, --seconds;
  return {seconds, rest};
}

std::int64_t from_timespec(const timespec& time) {
  // Programs wait for ever by naming the largest time, which must not overflow into the past.
  return least(time.tv_sec, 4 * kSecond) * kSecond + time.tv_nsec;
}

bool is_steady(clockid_t clock) {
  return clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_MONOTONIC_RAW ||
         clock == CLOCK_BOOTTIME;
}

std::int64_t false_wall(std::int64_t wall, const Clocks& clocks) {
  const std::int64_t now = true_time(CLOCK_MONOTONIC);
  const std::int64_t error = wall_error_at(clocks, now);
  if (error == 0) return wall;
  record()->wall_readers.note(getpid(), now);
  Evidence& evidence = record()->evidence;
  evidence.wall_error.store(error, std::memory_order_relaxed);
  evidence.wall_reads.fetch_add(1, std::memory_order_relaxed);
  return wall + error;
}

std::int64_t false_steady(std::int64_t now, const Clocks& clocks) {
  const std::int64_t steady = steady_at(clocks, now);
  if (clocks.rate_ppm != 0 && now >= clocks.since && now < clocks.until) {
    Evidence& evidence = record()->evidence;
    evidence.steady_error.store(steady - now - clocks.gained, std::memory_order_relaxed);
    evidence.steady_reads.fetch_add(1, std::memory_order_relaxed);
    record()->steady_readers.note(getpid(), now);
  }
  return steady;
}

std::int64_t wall_now() {
  const std::int64_t wall = true_time(CLOCK_REALTIME);
  Clocks clocks;
  return read_clocks(clocks) ? false_wall(wall, clocks) : wall;
}

/// The true moment that a deadline on a false clock means, on the clock of the deadline.
std::int64_t true_deadline(std::int64_t deadline, bool wall, const Clocks& clocks) {
  const std::int64_t now = true_time(CLOCK_MONOTONIC);
  return wall ? deadline - wall_error_at(clocks, now) : when_steady(clocks, deadline);
}

/// Runs a wait until `deadline` in short steps, so that a clock that is changed meanwhile counts. `wait` gets
/// a true moment and says whether it timed out.
template <class Wait>
int wait_in_steps(const timespec& deadline, bool wall, bool may_wake_early, Wait wait) {
  Clocks clocks;
  if (!read_clocks(clocks)) {
    const int result = wait(deadline);
    // After a fault that began meanwhile, the program's clock may not have reached the deadline.
    if (result != ETIMEDOUT || !read_clocks(clocks)) return result;
    if (may_wake_early) return 0;
  }
  for (;;) {
    const std::int64_t due = true_deadline(from_timespec(deadline), wall, clocks);
    const std::int64_t soon = true_time(wall ? CLOCK_REALTIME : CLOCK_MONOTONIC) + kLookAgain;
    const int result = wait(to_timespec(due < 0 ? 0 : least(due, soon)));
    if (result != ETIMEDOUT || due <= soon) return result;
    // As if woken for no reason, which callers must expect: they look at their clock and wait again.
    if (may_wake_early) return 0;
    if (!read_clocks(clocks)) return wait(deadline);
  }
}

/// For the calls that return -1 and set errno.
template <class Wait>
int wait_with_errno(const timespec& deadline, bool wall, bool may_wake_early, Wait wait) {
  const int error = wait_in_steps(deadline, wall, may_wake_early,
                                  [&](const timespec& until) { return wait(until) == 0 ? 0 : errno; });
  if (error != 0) errno = error;
  return error == 0 ? 0 : -1;
}

std::int64_t wall_error() {
  Clocks clocks;
  return read_clocks(clocks) ? wall_error_at(clocks, true_time(CLOCK_MONOTONIC)) : 0;
}

/// Moves only a time of the wall clock, which its size tells from the others.
itimerspec true_wall_setting(const itimerspec& wanted) {
  if (wanted.it_value.tv_sec <= kOldestWallSecond) return wanted;
  return {wanted.it_interval, true_wall_time(wanted.it_value, wall_error())};
}

/// Makes a system call, with its time of the wall clock moved if it has one.
[[maybe_unused]] long call_by_true_clock(long number, const long (&words)[6]) {
  std::uint64_t passed[6];
  for (int i = 0; i < 6; ++i) passed[i] = static_cast<std::uint64_t>(words[i]);
  const auto [position, sets_timer] = wall_deadline_of(static_cast<std::uint64_t>(number), passed);
  itimerspec moved{};
  if (position != DeadlineArgument::kNone && passed[position] != 0 && wall_error() != 0) {
    // NOLINTBEGIN(performance-no-int-to-ptr): the caller passed a pointer.
    if (sets_timer) {
      moved = true_wall_setting(*reinterpret_cast<const itimerspec*>(passed[position]));
      passed[position] = reinterpret_cast<std::uint64_t>(&moved);
    } else {
      moved.it_value = true_wall_time(*reinterpret_cast<const timespec*>(passed[position]), wall_error());
      passed[position] = reinterpret_cast<std::uint64_t>(&moved.it_value);
    }
    // NOLINTEND(performance-no-int-to-ptr)
  }
  const auto word = [&](int i) { return static_cast<long>(passed[i]); };
  return raw_syscall(number, word(0), word(1), word(2), word(3), word(4), word(5));
}

/// Before 2.34 glibc has the function in librt, which RTLD_NEXT does not search if only a plugin has loaded
/// it.
template <class Function>
Function* next_of_librt(const char* name, const char* version = nullptr) {
  if (auto* const next = next_function<Function>(name, version)) return next;
  void* const library = dlopen("librt.so.1", RTLD_LAZY);
  return library == nullptr ? nullptr : reinterpret_cast<Function*>(dlsym(library, name));
}

/// For the functions of threads.h, which have their own codes.
template <class Wait>
int wait_with_thread_code(const timespec& deadline, bool may_wake_early, Wait wait) {
  static_assert(thrd_success == 0);
  const int code = wait_in_steps(deadline, true, may_wake_early, [&](const timespec& until) {
    const int result = wait(until);
    return result == thrd_timedout ? ETIMEDOUT : result;
  });
  return code == ETIMEDOUT ? thrd_timedout : code;
}

}  // namespace
}  // namespace ordeal::shim

using namespace ordeal::shim;

ORDEAL_HOOK int clock_gettime(clockid_t clock, timespec* time) noexcept {
  if (!is_wall(clock) && !is_steady(clock))
    return static_cast<int>(raw_syscall(SYS_clock_gettime, clock, reinterpret_cast<long>(time)));
  // A machine without a hardware clock lacks this one.
  if (clock == CLOCK_REALTIME_ALARM &&
      raw_syscall(SYS_clock_gettime, clock, reinterpret_cast<long>(time)) != 0)
    return -1;
  std::int64_t now = true_time(clock);
  Clocks clocks;
  if (read_clocks(clocks)) now = is_wall(clock) ? false_wall(now, clocks) : false_steady(now, clocks);
  *time = to_timespec(now);
  return 0;
}

#if __GLIBC_PREREQ(2, 31)
using TimeZone = void;
#else
using TimeZone = struct timezone;
#endif

ORDEAL_HOOK int gettimeofday(timeval* __restrict time, TimeZone* __restrict zone) noexcept {
  if (zone != nullptr) *static_cast<struct timezone*>(zone) = {0, 0};
  const timespec now = to_timespec(wall_now());
  *time = {now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

ORDEAL_HOOK time_t time(time_t* into) noexcept {
  const time_t now = to_timespec(wall_now()).tv_sec;
  if (into != nullptr) *into = now;
  return now;
}

ORDEAL_HOOK int timespec_get(timespec* time, int base) noexcept {
  if (base != TIME_UTC) return 0;
  *time = to_timespec(wall_now());
  return base;
}

ORDEAL_HOOK int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                       const timespec* deadline) {
  using Function = int(pthread_cond_t*, pthread_mutex_t*, const timespec*);
  static Function* const next = next_function<Function>("pthread_cond_timedwait", "GLIBC_2.3.2");
  const bool wall = from_timespec(*deadline) > kOldestWallTime;
  return wait_in_steps(*deadline, wall, true,
                       [&](const timespec& until) { return next(condition, mutex, &until); });
}

ORDEAL_HOOK int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                                       const timespec* deadline) {
  using Function = int(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*);
  static Function* const next = next_function<Function>("pthread_cond_clockwait");
  if (next == nullptr) return ENOSYS;
  return wait_in_steps(*deadline, is_wall(clock), true,
                       [&](const timespec& until) { return next(condition, mutex, clock, &until); });
}

ORDEAL_HOOK int sem_timedwait(sem_t* semaphore, const timespec* deadline) {
  using Function = int(sem_t*, const timespec*);
  static Function* const next = next_function<Function>("sem_timedwait");
  return wait_with_errno(*deadline, true, false,
                         [&](const timespec& until) { return next(semaphore, &until); });
}

ORDEAL_HOOK int sem_clockwait(sem_t* semaphore, clockid_t clock, const timespec* deadline) {
  static auto* const next = next_function<int(sem_t*, clockid_t, const timespec*)>("sem_clockwait");
  if (next == nullptr) return errno = ENOSYS, -1;
  return wait_with_errno(*deadline, is_wall(clock), false,
                         [&](const timespec& until) { return next(semaphore, clock, &until); });
}

// Each pair waits for a lock: the first function by the wall clock, the second by a clock that it is told.
// NOLINTBEGIN(bugprone-macro-parentheses): Lock is a type.
#define ORDEAL_LOCK_HOOKS(Lock, timed, clocked)                                                              \
  ORDEAL_HOOK int timed(Lock* lock, const timespec* deadline) noexcept {                                     \
    static auto* const next = next_function<int(Lock*, const timespec*)>(#timed);                            \
    return wait_in_steps(*deadline, true, false, [&](const timespec& until) { return next(lock, &until); }); \
  }                                                                                                          \
  ORDEAL_HOOK int clocked(Lock* lock, clockid_t clock, const timespec* deadline) noexcept {                  \
    static auto* const next = next_function<int(Lock*, clockid_t, const timespec*)>(#clocked);               \
    if (next == nullptr) return ENOSYS;                                                                      \
    return wait_in_steps(*deadline, is_wall(clock), false,                                                   \
                         [&](const timespec& until) { return next(lock, clock, &until); });                  \
  }
// NOLINTEND(bugprone-macro-parentheses)

ORDEAL_LOCK_HOOKS(pthread_mutex_t, pthread_mutex_timedlock, pthread_mutex_clocklock)
ORDEAL_LOCK_HOOKS(pthread_rwlock_t, pthread_rwlock_timedrdlock, pthread_rwlock_clockrdlock)
ORDEAL_LOCK_HOOKS(pthread_rwlock_t, pthread_rwlock_timedwrlock, pthread_rwlock_clockwrlock)

ORDEAL_HOOK int pthread_clockjoin_np(pthread_t thread, void** result, clockid_t clock,
                                     const timespec* deadline) {
  static auto* const next =
      next_function<int(pthread_t, void**, clockid_t, const timespec*)>("pthread_clockjoin_np");
  if (next == nullptr) return ENOSYS;
  if (deadline == nullptr) return next(thread, result, clock, nullptr);
  return wait_in_steps(*deadline, is_wall(clock), false,
                       [&](const timespec& until) { return next(thread, result, clock, &until); });
}

ORDEAL_HOOK int pthread_timedjoin_np(pthread_t thread, void** result, const timespec* deadline) {
  static auto* const next = next_function<int(pthread_t, void**, const timespec*)>("pthread_timedjoin_np");
  if (deadline == nullptr) return next(thread, result, nullptr);
  return wait_in_steps(*deadline, true, false,
                       [&](const timespec& until) { return next(thread, result, &until); });
}

ORDEAL_HOOK int mtx_timedlock(mtx_t* mutex, const timespec* deadline) {
  static auto* const next = next_function<int(mtx_t*, const timespec*)>("mtx_timedlock");
  return wait_with_thread_code(*deadline, false, [&](const timespec& until) { return next(mutex, &until); });
}

ORDEAL_HOOK int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* deadline) {
  static auto* const next = next_function<int(cnd_t*, mtx_t*, const timespec*)>("cnd_timedwait");
  return wait_with_thread_code(*deadline, true,
                               [&](const timespec& until) { return next(condition, mutex, &until); });
}

// Not as mqueue.h declares these two, because it forbids the null deadline that the kernel allows.
ORDEAL_HOOK int mq_timedsend(int queue, const char* message, size_t size, unsigned priority,
                             const timespec* deadline) {
  static auto* const next =
      next_of_librt<int(int, const char*, size_t, unsigned, const timespec*)>("mq_timedsend");
  if (deadline == nullptr) return next(queue, message, size, priority, nullptr);
  return wait_with_errno(*deadline, true, false,
                         [&](const timespec& until) { return next(queue, message, size, priority, &until); });
}

ORDEAL_HOOK ssize_t mq_timedreceive(int queue, char* message, size_t room, unsigned* priority,
                                    const timespec* deadline) {
  static auto* const next =
      next_of_librt<ssize_t(int, char*, size_t, unsigned*, const timespec*)>("mq_timedreceive");
  if (deadline == nullptr) return next(queue, message, room, priority, nullptr);
  ssize_t size = -1;
  wait_with_errno(*deadline, true, false, [&](const timespec& until) {
    size = next(queue, message, room, priority, &until);
    return size < 0 ? -1 : 0;
  });
  return size;
}

#if defined(ORDEAL_HOOKS_SYSCALL)
// Rust's standard library and libstdc++ wait on futexes this way, and some stores sync this way.
ORDEAL_HOOK long syscall(long number, ...) noexcept {
  long words[6];
  va_list arguments;
  va_start(arguments, number);
  for (long& word : words) word = va_arg(arguments, long);
  va_end(arguments);
  const auto [a, b, c, d, e, f] = words;
  if (record() == nullptr) return raw_syscall(number, a, b, c, d, e, f);
  const auto first = static_cast<int>(a);
  Clocks clocks;
  // NOLINTBEGIN(performance-no-int-to-ptr): the caller passed pointers.
  if (number == SYS_fsync || number == SYS_fdatasync) return sync_by_number(number, first);
  if (number == SYS_syncfs) return sync_file_system(first);
  if (number == SYS_pwritev2) return write_with_flags(first, b, c, d, static_cast<int>(f));
  if (number == SYS_clock_gettime && b != 0 && read_clocks(clocks))
    return clock_gettime(first, reinterpret_cast<timespec*>(b));
  const auto operation = static_cast<int>(b);
  if (number == SYS_futex && (operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET && d != 0) {
    return wait_with_errno(*reinterpret_cast<const timespec*>(d), (operation & FUTEX_CLOCK_REALTIME) != 0,
                           true, [&words](const timespec& until) {
                             return raw_syscall(SYS_futex, words[0], words[1], words[2],
                                                reinterpret_cast<long>(&until), 0, words[5]);
                           });
  }
  // NOLINTEND(performance-no-int-to-ptr)
  return call_by_true_clock(number, words);
}
#endif

ORDEAL_HOOK int clock_nanosleep(clockid_t clock, int flags, const timespec* length, timespec* left) {
  using Function = int(clockid_t, int, const timespec*, timespec*);
  static Function* const next = next_function<Function>("clock_nanosleep");
  Clocks clocks;
  if ((flags & TIMER_ABSTIME) == 0 || !read_clocks(clocks)) return next(clock, flags, length, left);
  if (!is_wall(clock) && !is_steady(clock)) return next(clock, flags, length, left);
  if (clock == CLOCK_TAI) {  // The steps are times of CLOCK_REALTIME, from which this clock differs.
    const timespec until = true_wall_time(*length, wall_error());
    return next(clock, flags, &until, left);
  }
  // A sleep that reaches its end is what others call a time-out.
  const int end = wait_in_steps(*length, is_wall(clock), false, [&](const timespec& until) {
    const int error = next(clock, flags, &until, nullptr);
    return error == 0 ? ETIMEDOUT : error;
  });
  return end == ETIMEDOUT ? 0 : end;
}

ORDEAL_HOOK int timerfd_settime(int timer, int flags, const itimerspec* wanted, itimerspec* before) noexcept {
  using Function = int(int, int, const itimerspec*, itimerspec*);
  static Function* const next = next_function<Function>("timerfd_settime");
  Clocks clocks;
  const std::int64_t deadline = from_timespec(wanted->it_value);
  if ((flags & TFD_TIMER_ABSTIME) == 0 || deadline == 0 || !read_clocks(clocks))
    return next(timer, flags, wanted, before);
  itimerspec moved = *wanted;
  const std::int64_t due = true_deadline(deadline, deadline > kOldestWallTime, clocks);
  moved.it_value = to_timespec(due > 0 ? due : 1);  // zero would switch the timer off
  return next(timer, flags, &moved, before);
}

ORDEAL_HOOK int timer_settime(timer_t timer, int flags, const itimerspec* wanted,
                              itimerspec* before) noexcept {
  using Function = int(timer_t, int, const itimerspec*, itimerspec*);
  static Function* const next = next_of_librt<Function>("timer_settime", "GLIBC_2.3.3");
  if ((flags & TIMER_ABSTIME) == 0 || wanted == nullptr) return next(timer, flags, wanted, before);
  const itimerspec moved = true_wall_setting(*wanted);
  return next(timer, flags, &moved, before);
}
