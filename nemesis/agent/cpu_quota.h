#pragma once
// What a processor quota of the kernel does, without a control group, which would outlive a killed agent. In
// each tenth of a second, processes run until they have used their share of one processor together, and stand
// still for the rest. This class only measures and decides. Its caller stops the processes.

#include "common/time.h"
#include "nemesis/agent/proc.h"

#include <cstdint>
#include <map>
#include <vector>

namespace ordeal::agent {

struct Throttling {
  std::uint64_t periods = 0;
  std::uint64_t held = 0;          ///< of these, in which the processes had to stand still
  std::int64_t used_permille = 0;  ///< of one processor, over all periods
};

class CpuQuota {
 public:
  /// `share` is in millionths.
  CpuQuota(std::uint32_t share, MonotonicTime now);

  /// Whether the processes must stand still until the period ends. If not, call again within milliseconds. A
  /// process that ends before it is seen counts through its parent.
  [[nodiscard]] bool is_spent(const std::vector<ProcessRef>& processes, MonotonicTime now);
  [[nodiscard]] MonotonicTime period_end() const { return period_end_; }
  [[nodiscard]] std::uint32_t share() const { return share_; }
  [[nodiscard]] const Throttling& seen() const { return seen_; }

 private:
  /// What a process had used when it was last looked at.
  struct Account {
    Duration own;
    Duration reaped;  ///< by the children that it has waited for
  };

  [[nodiscard]] Duration take_used(const std::vector<ProcessRef>& processes);
  [[nodiscard]] Duration take_reaped();

  std::uint32_t share_;
  MonotonicTime begin_;
  MonotonicTime period_end_;
  std::map<pid_t, Account> accounts_;
  Duration of_ended_;  ///< accounted for already, though their parents will report it again
  Duration charged_;   ///< to this period, with what earlier ones used beyond their quota
  Duration used_;      ///< since `begin_`
  bool is_spent_ = false;
  Throttling seen_;
};

}  // namespace ordeal::agent
