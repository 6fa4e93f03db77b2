#include "nemesis/agent/cpu_quota.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr Duration kQuotaPeriod = milliseconds(100);

Duration reaped_by(pid_t process) {
  return seconds(1) / sysconf(_SC_CLK_TCK) * read_thread_stat(process).value_or(ProcessStat()).reaped_ticks;
}

}  // namespace

CpuQuota::CpuQuota(std::uint32_t share, MonotonicTime now)
    : share_(share), begin_(now), period_end_(now + kQuotaPeriod) {}

Duration CpuQuota::take_used(const std::vector<ProcessRef>& processes) {
  const bool is_first = accounts_.empty();
  Duration used;
  std::map<pid_t, Account> before = std::exchange(accounts_, {});
  for (const ProcessRef& process : processes) {
    const auto time = cpu_time_ns(process.pid);
    if (!time) continue;
    Account account = is_first ? Account{Duration(*time), reaped_by(process.pid)} : before[process.pid];
    before.erase(process.pid);
    used += std::max(Duration(*time) - account.own, Duration());
    account.own = Duration(*time);
    accounts_[process.pid] = account;
  }
  for (const auto& [process, account] : before) of_ended_ += account.own + account.reaped;
  return used;
}

Duration CpuQuota::take_reaped() {
  Duration reaped;
  for (auto& [process, account] : accounts_) {
    const Duration now = std::max(reaped_by(process), account.reaped);
    reaped += now - std::exchange(account.reaped, now);
  }
  const Duration known = std::min(reaped, of_ended_);
  of_ended_ = of_ended_ - known;
  return reaped - known;
}

bool CpuQuota::is_spent(const std::vector<ProcessRef>& processes, MonotonicTime now) {
  const Duration quota = kQuotaPeriod * share_ / 1'000'000;
  Duration used = take_used(processes);
  if (now >= period_end_) used += take_reaped();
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
