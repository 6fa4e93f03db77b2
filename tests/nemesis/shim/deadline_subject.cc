// Gives a time of the wall clock to each call that takes one. It prints its process id, and begins at
// SIGUSR1. Then it prints the name of each call that did not go by the clock that it reads, and "done".

#include <fcntl.h>
#include <linux/futex.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <threads.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <functional>
#include <future>
#include <string>
#include <thread>

namespace {

using namespace std::chrono_literals;

// Older kernel headers lack these.
constexpr long kFutexWaitv = 449;
constexpr long kFutexWait = 455;
constexpr int kLockPi2 = 13;
constexpr std::uint32_t kWordOf32Bits = 2;

std::chrono::nanoseconds now(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

timespec to_timespec(std::chrono::nanoseconds time) {
  return {time / 1s, (time % 1s).count()};
}

void expect(bool holds, const std::string& name) {
  if (!holds) std::puts(name.c_str());
}

/// `wait` says whether it timed out. It does not if this kernel lacks the call.
void try_wait(const char* name, const std::function<bool(const timespec*)>& wait,
              clockid_t clock = CLOCK_REALTIME) {
  const auto end = now(clock) + 2ms;
  const timespec until = to_timespec(end);
  expect(!wait(&until) || now(clock) >= end, name);
}

bool timed_out(long result) {
  return result == -1 && errno == ETIMEDOUT;
}

/// `set` also gives the timer's previous setting.
void try_timer(const std::string& name, clockid_t clock,
               const std::function<long(int flags, const itimerspec*, itimerspec*)>& set) {
  const auto lasts_ten_minutes = [&](int flags, timespec value) {
    const itimerspec wanted{{7, 0}, value};
    const itimerspec off{};
    itimerspec was{};
    itimerspec after_off{};
    return set(flags, &wanted, nullptr) == 0 && set(flags, &off, &was) == 0 &&
           set(flags, &off, &after_off) == 0 && was.it_value.tv_sec > 300 && was.it_value.tv_sec <= 600 &&
           was.it_interval.tv_sec == 7 && after_off.it_value.tv_sec == 0;
  };
  expect(lasts_ten_minutes(TIMER_ABSTIME, to_timespec(now(clock) + 10min)), name);
  expect(lasts_ten_minutes(0, {600, 0}), name + ", relative");
  if (clock == CLOCK_REALTIME)
    expect(lasts_ten_minutes(TIMER_ABSTIME, {std::time(nullptr) + 600, 0}), name + ", by time()");
  if (name.starts_with("SYS_")) expect(set(TIMER_ABSTIME, nullptr, nullptr) == -1, name + ", without a time");
}

void try_timers(clockid_t clock) {
  const std::string on = " on clock " + std::to_string(clock);
  if (const int file = timerfd_create(clock, 0); file >= 0) {
    try_timer("timerfd_settime" + on, clock, [&](auto... rest) { return timerfd_settime(file, rest...); });
    try_timer("SYS_timerfd_settime" + on, clock,
              [&](auto... rest) { return syscall(SYS_timerfd_settime, file, rest...); });
  }
  sigevent event{};
  event.sigev_signo = SIGUSR1;  // It is blocked.
  if (timer_t timer{}; timer_create(clock, &event, &timer) == 0)
    try_timer("timer_settime" + on, clock, [&](auto... rest) { return timer_settime(timer, rest...); });
  if (int id = 0; syscall(SYS_timer_create, clock, &event, &id) == 0)
    try_timer("SYS_timer_settime" + on, clock,
              [&](auto... rest) { return syscall(SYS_timer_settime, id, rest...); });
}

void try_sleeps(clockid_t clock) {
  try_wait(
      "clock_nanosleep", [&](auto* end) { return clock_nanosleep(clock, TIMER_ABSTIME, end, nullptr) == 0; },
      clock);
  try_wait(
      "SYS_clock_nanosleep",
      [&](auto* end) { return syscall(SYS_clock_nanosleep, clock, TIMER_ABSTIME, end, nullptr) == 0; },
      clock);
}

void try_futexes(clockid_t clock, pid_t other_thread) {
  const auto try_call = [&](const char* name, auto call) {
    try_wait(
        name, [&](auto* end) { return timed_out(call(end)); }, clock);
  };
  const int flags = FUTEX_PRIVATE_FLAG | (clock == CLOCK_REALTIME ? FUTEX_CLOCK_REALTIME : 0);
  std::uint32_t word = 0;
  auto lock = static_cast<std::uint32_t>(other_thread);
  try_call("FUTEX_WAIT_BITSET", [&](auto* end) {
    return syscall(SYS_futex, &word, FUTEX_WAIT_BITSET | flags, 0, end, nullptr, ~0U);
  });
  try_call("FUTEX_WAIT_REQUEUE_PI", [&](auto* end) {
    return syscall(SYS_futex, &word, FUTEX_WAIT_REQUEUE_PI | flags, 0, end, &lock);
  });
  try_call("FUTEX_LOCK_PI2", [&](auto* end) { return syscall(SYS_futex, &lock, kLockPi2 | flags, 0, end); });
  if (clock == CLOCK_REALTIME)
    try_call("FUTEX_LOCK_PI",
             [&](auto* end) { return syscall(SYS_futex, &lock, FUTEX_LOCK_PI_PRIVATE, 0, end); });
  const std::array<std::uint64_t, 3> waiter = {0, reinterpret_cast<std::uintptr_t>(&word), kWordOf32Bits};
  try_call("futex_waitv", [&](auto* end) { return syscall(kFutexWaitv, waiter.data(), 1, 0, end, clock); });
  try_call("futex_wait",
           [&](auto* end) { return syscall(kFutexWait, &word, 0L, 1L, kWordOf32Bits, end, clock); });
}

void try_message_queue() {
  const std::string name = "/deadline_subject." + std::to_string(getpid());
  mq_attr one_byte{};
  one_byte.mq_maxmsg = one_byte.mq_msgsize = 1;
  const mqd_t queue = mq_open(name.c_str(), O_CREAT | O_RDWR, 0600, &one_byte);
  if (queue < 0) return;
  mq_unlink(name.c_str());
  char byte = 0;
  try_wait("mq_timedreceive",
           [&](auto* end) { return timed_out(mq_timedreceive(queue, &byte, 1, nullptr, end)); });
  try_wait("SYS_mq_timedreceive", [&](auto* end) {
    return timed_out(syscall(SYS_mq_timedreceive, queue, &byte, 1L, nullptr, end));
  });
  const timespec past{};
  expect(mq_timedsend(queue, &byte, 1, 0, &past) == 0, "mq_timedsend with room");
  try_wait("mq_timedsend", [&](auto* end) { return timed_out(mq_timedsend(queue, &byte, 1, 0, end)); });
  try_wait("SYS_mq_timedsend",
           [&](auto* end) { return timed_out(syscall(SYS_mq_timedsend, queue, &byte, 1L, 0, end)); });
  expect(mq_timedreceive(queue, &byte, 1, nullptr, &past) == 1, "mq_timedreceive with a message");
}

void try_threads(pthread_t other) {
  try_wait("pthread_timedjoin_np",
           [&](auto* end) { return pthread_timedjoin_np(other, nullptr, end) == ETIMEDOUT; });
  sem_t semaphore;
  sem_init(&semaphore, 0, 0);
  try_wait("sem_timedwait", [&](auto* end) { return timed_out(sem_timedwait(&semaphore, end)); });
  mtx_t mutex;
  cnd_t condition;
  expect(mtx_init(&mutex, mtx_timed) == thrd_success && mtx_lock(&mutex) == thrd_success &&
             cnd_init(&condition) == thrd_success,
         "threads.h");
  try_wait("mtx_timedlock", [&](auto* end) { return mtx_timedlock(&mutex, end) == thrd_timedout; });
  try_wait("cnd_timedwait",
           [&](auto* end) { return cnd_timedwait(&condition, &mutex, end) == thrd_timedout; });
}

}  // namespace

int main() {
  setlinebuf(stdout);
  sigset_t begin;
  sigemptyset(&begin);
  sigaddset(&begin, SIGUSR1);
  pthread_sigmask(SIG_BLOCK, &begin, nullptr);
  std::promise<pid_t> other_id;
  std::thread other([&] {
    other_id.set_value(gettid());
    for (;;) pause();
  });
  const pid_t other_thread = other_id.get_future().get();
  const auto start = now(CLOCK_REALTIME);
  std::printf("%d\n", getpid());
  int signal = 0;
  sigwait(&begin, &signal);

  expect(std::chrono::abs(now(CLOCK_REALTIME) - start) > 30min, "the clock has not jumped");
  expect(std::chrono::abs(now(CLOCK_TAI) - now(CLOCK_REALTIME)) < 30min, "CLOCK_TAI");
  for (const clockid_t clock : {CLOCK_REALTIME, CLOCK_TAI, CLOCK_MONOTONIC, CLOCK_BOOTTIME}) {
    try_timers(clock);
    try_sleeps(clock);
  }
  try_timers(CLOCK_PROCESS_CPUTIME_ID);
  for (const clockid_t clock : {CLOCK_REALTIME, CLOCK_MONOTONIC}) try_futexes(clock, other_thread);
  try_message_queue();
  try_threads(other.native_handle());
  std::puts("done");
  _exit(0);
}
