#pragma once
// Watches how many threads wait for this machine's processors. The controller mostly sleeps, so the scheduler
// may keep it punctual while it starves the nodes.

#include "common/time.h"

#include <optional>

namespace ordeal::env {

class RunQueue {
 public:
  explicit RunQueue(MonotonicTime now) : looked_(now) {}

  /// Looks once a second. Returns the time since the last look, if the machine is overloaded.
  [[nodiscard]] std::optional<Duration> run_due(MonotonicTime now);

 private:
  MonotonicTime looked_;
  double length_ = 0;  ///< the mean of about ten looks, so that the start of many programs does not count
};

}  // namespace ordeal::env
