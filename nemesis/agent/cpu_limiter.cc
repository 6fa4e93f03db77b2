#include "nemesis/agent/cpu_limiter.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"

#include <signal.h>

#include <algorithm>
#include <vector>

namespace ordeal::agent {
namespace {

constexpr Duration kLook = milliseconds(2);

}  // namespace

void CpuLimiter::start(std::uint32_t share) {
  stop();
  stopping_ = false;
  seen_ = {};
  thread_ = std::thread([this, share] { run(share); });
}

void CpuLimiter::stop() {
  if (!thread_.joinable()) return;
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

bool CpuLimiter::wait(Duration length) {
  std::unique_lock lock(mutex_);
  return !wake_.wait_for(lock, to_chrono(length), [this] { return stopping_; });
}

void CpuLimiter::run(std::uint32_t share) {
  std::vector<ProcessRef> family;
  const auto signal = [&](int number) {
    // Ignored: a process that has ended needs no signal.
    for (const ProcessRef& process : family) static_cast<void>(send_signal(process, number));
  };
  CpuQuota quota(share, os::monotonic_now());
  bool stopped = false;
  Duration rest;
  do {
    const MonotonicTime now = os::monotonic_now();
    if (family.empty() || now >= quota.period_end()) {
      const auto root = replica_.find_replica();
      family = root ? family_of(*root) : std::vector<ProcessRef>();
    }
    const bool is_spent = quota.is_spent(family, now);
    if (is_spent || stopped) signal(is_spent ? SIGSTOP : SIGCONT);
    stopped = is_spent;
    rest = quota.period_end() - now;
    const std::scoped_lock lock(mutex_);
    seen_ = quota.seen();
  } while (wait(stopped || family.empty() ? rest : std::min(kLook, rest)));
  signal(SIGCONT);
}

Throttling CpuLimiter::seen() const {
  const std::scoped_lock lock(mutex_);
  return seen_;
}

}  // namespace ordeal::agent
