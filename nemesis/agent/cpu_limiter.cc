#include "nemesis/agent/cpu_limiter.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"

#include <signal.h>

#include <algorithm>
#include <map>
#include <vector>

namespace ordeal::agent {
namespace {

constexpr Duration kPeriod = milliseconds(100);
constexpr Duration kLook = milliseconds(2);

/// The processes of a replica, and the processor time that they use together.
class MeteredFamily {
 public:
  void refresh(const Replica& replica) {
    const auto root = replica.find_replica();
    members_ = root ? family_of(*root) : std::vector<ProcessRef>();
  }

  /// Since the last call. A process counts from when it is first seen.
  Duration take_used() {
    Duration used;
    std::map<pid_t, std::int64_t> now;
    for (const ProcessRef& process : members_) {
      const auto time = cpu_time_ns(process.pid);
      if (!time) continue;
      now[process.pid] = *time;
      if (const auto last = last_ns_.find(process.pid); last != last_ns_.end())
        used += Duration(std::max<std::int64_t>(*time - last->second, 0));
    }
    last_ns_ = std::move(now);
    return used;
  }

  void signal(int number) const {
    // Ignored: a process that has ended needs no signal.
    for (const ProcessRef& process : members_) static_cast<void>(send_signal(process, number));
  }

 private:
  std::vector<ProcessRef> members_;
  std::map<pid_t, std::int64_t> last_ns_;
};

}  // namespace

void CpuLimiter::start(std::uint32_t share) {
  stop();
  stopping_ = false;
  seen_ = {};
  used_ = passed_ = Duration();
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
  const Duration quota = kPeriod * share / 1'000'000;
  MeteredFamily family;
  // What it uses beyond its quota between two looks is taken from the next periods.
  Duration debt;
  bool stopped = false;
  for (bool goes_on = true; goes_on;) {
    const MonotonicTime begin = os::monotonic_now();
    const MonotonicTime end = begin + kPeriod;
    family.refresh(replica_);
    Duration used = family.take_used();
    if (stopped && debt + used < quota) family.signal(SIGCONT);
    while (goes_on && debt + used < quota && os::monotonic_now() < end) {
      goes_on = wait(std::min(kLook, end - os::monotonic_now()));
      used += family.take_used();
    }
    stopped = debt + used >= quota;
    if (stopped) {
      family.signal(SIGSTOP);
      goes_on = wait(end - os::monotonic_now());
    }
    debt = std::max(debt + used - quota, Duration());
    const std::scoped_lock lock(mutex_);
    ++seen_.periods;
    if (stopped) ++seen_.held;
    used_ += used;
    passed_ += os::monotonic_now() - begin;
  }
  family.signal(SIGCONT);
}

CpuLimiter::Seen CpuLimiter::seen() const {
  const std::scoped_lock lock(mutex_);
  Seen seen = seen_;
  if (passed_ > Duration()) seen.used_permille = used_.us() * 1000 / std::max<std::int64_t>(passed_.us(), 1);
  return seen;
}

}  // namespace ordeal::agent
