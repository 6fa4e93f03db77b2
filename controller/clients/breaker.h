#pragma once
// A circuit breaker. While it is closed, it remembers the results of the latest attempts. Too many failures
// open it, and it then refuses every attempt. When its time is up it admits one trial, whose result closes it
// or opens it again.

#include "common/time.h"
#include "controller/clients/policy.h"

#include <cstdint>
#include <deque>
#include <optional>

namespace ordeal {

class Breaker {
 public:
  /// Identifies the state in which an attempt was admitted.
  using Pass = std::uint64_t;

  explicit Breaker(const BreakerPolicy& policy) : policy_(policy) {}

  [[nodiscard]] bool allows(MonotonicTime now) const;
  /// Requires: `allows`. The attempt's result must be reported to `ended`.
  [[nodiscard]] Pass admit();
  /// Ignores an attempt that was admitted before the breaker last opened.
  void ended(Pass pass, bool failed, MonotonicTime now);

 private:
  void open(MonotonicTime now);

  BreakerPolicy policy_;
  std::deque<bool> results_;  ///< oldest first; true is a failure
  std::uint32_t failures_ = 0;
  std::optional<MonotonicTime> open_until_;  ///< none: closed
  bool on_trial_ = false;
  Pass openings_ = 0;
};

}  // namespace ordeal
