#include "nemesis/agent/cpu_quota.h"

#include <algorithm>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr Duration kQuotaPeriod = milliseconds(100);

}  // namespace

CpuQuota::CpuQuota(std::uint32_t share, MonotonicTime now)
    : share_(share), begin_(now), period_end_(now + kQuotaPeriod) {}

Duration CpuQuota::take_used(const std::vector<ProcessRef>& processes) {
  Duration used;
  const std::map<pid_t, std::int64_t> before = std::exchange(last_ns_, {});
  for (const ProcessRef& process : processes) {
    const auto time = cpu_time_ns(process.pid);
    if (!time) continue;
    last_ns_[process.pid] = *time;
    if (const auto last = before.find(process.pid); last != before.end())
      used += Duration(std::max<std::int64_t>(*time - last->second, 0));
  }
  return used;
}

bool CpuQuota::is_spent(const std::vector<ProcessRef>& processes, MonotonicTime now) {
  const Duration quota = kQuotaPeriod * share_ / 1'000'000;
  const Duration used = take_used(processes);
  charged_ += used;
  used_ += used;
  if (now >= period_end_) {
    ++seen_.periods;
    if (is_spent_) ++seen_.held;
    seen_.used_permille = used_.us() * 1000 / (now - begin_).us();
    charged_ = std::max(charged_ - quota, Duration());
    period_end_ = now + kQuotaPeriod;
  }
  is_spent_ = charged_ >= quota;
  return is_spent_;
}

}  // namespace ordeal::agent
