// Says in turns what it sees of its clocks and of a file, one line each: shim_subject FILE
//
//   steady_ns wall_ns wait_ns write_errno sync_ns sync_errno room
//
// With SIGNALS in its environment, a second thread reads the clock, and spends most of its time in a handler.
// With WALL, it waits and sleeps until a time of the wall clock.

#include "os/steady_condition.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <sys/time.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <mutex>
#include <thread>

namespace {

using Steady = std::chrono::steady_clock;

long long ns(Steady::duration length) {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(length).count();
}

int error_of(bool failed) {
  return failed ? errno : 0;
}

void read_clock_between_signals() {
  // The timer begins anew after each handler, so that the thread makes progress on a slow machine too.
  static constexpr itimerval kSoon{{0, 0}, {0, 2000}};
  std::signal(SIGALRM, [](int) {
    usleep(3000);
    setitimer(ITIMER_REAL, &kSoon, nullptr);
  });
  std::thread([] {
    for (;;) {
      static_cast<void>(std::chrono::system_clock::now());
      getppid();
    }
  }).detach();
  sigset_t alarm;
  sigemptyset(&alarm);
  sigaddset(&alarm, SIGALRM);
  pthread_sigmask(SIG_BLOCK, &alarm, nullptr);
  setitimer(ITIMER_REAL, &kSoon, nullptr);
}

void wait_by_wall_clock(std::unique_lock<std::mutex>& lock) {
  const auto now = std::chrono::system_clock::now();
  std::condition_variable().wait_until(lock, now + std::chrono::milliseconds(10), [] { return false; });
  const long long end = ns(now.time_since_epoch() + std::chrono::milliseconds(20));
  const timespec until{end / 1'000'000'000, end % 1'000'000'000};
  while (clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, nullptr) == EINTR) continue;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  if (std::getenv("SIGNALS") != nullptr) read_clock_between_signals();
  const std::string folder = std::filesystem::path(argv[1]).parent_path();
  const int file = open(argv[1], O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0600);
  std::mutex mutex;
  ordeal::os::SteadyCondition wake;
  for (;;) {
    const auto begin = Steady::now();
    std::unique_lock lock(mutex);
    if (std::getenv("WALL") != nullptr) {
      wait_by_wall_clock(lock);
    } else {
      wake.wait_for(lock, std::chrono::milliseconds(20), [] { return false; });
    }
    const auto waited = Steady::now() - begin;
    const int write_error = error_of(write(file, "x", 1) != 1);
    const auto before = Steady::now();
    const int sync_error = error_of(fdatasync(file) != 0);
    const auto synced = Steady::now() - before;
    struct statvfs room {};
    statvfs(folder.c_str(), &room);
    std::printf("%lld %lld %lld %d %lld %d %d\n", ns(Steady::now().time_since_epoch()),
                static_cast<long long>(std::chrono::system_clock::now().time_since_epoch().count()),
                ns(waited), write_error, ns(synced), sync_error, room.f_bavail > 0 ? 1 : 0);
    std::fflush(stdout);
  }
}
