#pragma once
// A condition variable whose time limits no change of the wall clock can stretch. std::condition_variable
// waits by the wall clock wherever libstdc++ was built for a glibc before 2.30, as conda-forge's is.

#include <pthread.h>

#include <cerrno>
#include <chrono>
#include <mutex>

namespace ordeal::os {

class SteadyCondition {
 public:
  using Clock = std::chrono::steady_clock;

  SteadyCondition() {
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&condition_, &attributes);
    pthread_condattr_destroy(&attributes);
  }
  SteadyCondition(const SteadyCondition&) = delete;
  SteadyCondition& operator=(const SteadyCondition&) = delete;
  ~SteadyCondition() { pthread_cond_destroy(&condition_); }

  void notify_one() { pthread_cond_signal(&condition_); }

  /// Whether `holds` came true in time. Requires: `lock` is held.
  template <class Predicate>
  bool wait_until(std::unique_lock<std::mutex>& lock, Clock::time_point end, Predicate holds) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(end.time_since_epoch());
    const timespec limit{seconds.count(), (end.time_since_epoch() - seconds).count()};
    while (!holds()) {
      if (pthread_cond_timedwait(&condition_, lock.mutex()->native_handle(), &limit) == ETIMEDOUT)
        return holds();
    }
    return true;
  }

  template <class Predicate>
  bool wait_for(std::unique_lock<std::mutex>& lock, Clock::duration length, Predicate holds) {
    return wait_until(lock, Clock::now() + length, holds);
  }

 private:
  pthread_cond_t condition_{};
};

}  // namespace ordeal::os
