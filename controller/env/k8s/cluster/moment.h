#pragma once
// A short wait for coroutines that have only the transport.

#include "controller/env/wire/transport.h"
#include "os/fd.h"

#include <sys/timerfd.h>

#include <coroutine>

namespace ordeal::env::k8s {

/// `co_await Moment(transport)` lets the run go on for a twentieth of a second.
class Moment {
 public:
  explicit Moment(Transport& transport)
      : transport_(transport), timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC)) {}
  Moment(const Moment&) = delete;
  Moment& operator=(const Moment&) = delete;
  ~Moment() {
    if (timer_.open()) transport_.unwatch(timer_.get());
  }

  [[nodiscard]] bool await_ready() const { return !timer_.open(); }
  void await_suspend(std::coroutine_handle<> handle) {
    const itimerspec once{{}, {0, milliseconds(50).ns()}};
    ::timerfd_settime(timer_.get(), 0, &once, nullptr);
    transport_.watch(timer_.get(), [handle] { handle.resume(); });
  }
  void await_resume() const {}

 private:
  Transport& transport_;
  os::Fd timer_;
};

}  // namespace ordeal::env::k8s
