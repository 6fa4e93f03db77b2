#pragma once
// Whether a simulated cluster, or one of Maelstrom nodes, serves: an operation was answered. Asked before the
// load, and after the heal before the final reads. What this probe asks is no part of the history.

#include "controller/run/client_pool.h"

#include <optional>
#include <string>

namespace ordeal {

class Readiness {
 public:
  /// Adds a slot of its own to the pool, which must outlive this. The workload says what is asked.
  Readiness(ClientPool& pool, const Plan& plan, const Workload& workload);

  /// Starts anew.
  void reset(MonotonicTime now);
  /// Asks again when it is time to. Does nothing once the cluster was seen to serve. `may_serve` false: it is
  /// known not to yet, and is not asked.
  void run_due(Now now, bool may_serve, RunOutput& output);
  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return slot == slot_; }
  void ended(const ClientPool::Ended& ended, MonotonicTime now);

  [[nodiscard]] bool ready() const { return ready_; }
  /// What the last client that was not served was told; empty: nothing.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }
  /// When to ask again; none while an answer is awaited or when ready.
  [[nodiscard]] std::optional<MonotonicTime> next_due() const;

 private:
  ClientPool& pool_;
  ClientPool::Slot slot_;
  const Op probe_;
  ProcessId next_;
  MonotonicTime again_;
  bool ready_ = false;
  std::string refusal_;
};

}  // namespace ordeal
