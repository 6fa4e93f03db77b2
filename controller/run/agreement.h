#pragma once
// Follows nodes that change their state by themselves and merge it later, and keeps the ReplicaLog. After the
// final heal the final reads wait until all have the same updates, or have had their time.

#include "common/time.h"
#include "controller/run/replica_log.h"

#include <memory>
#include <optional>
#include <set>
#include <string>

namespace ordeal {

class Agreement {
 public:
  /// The history's times count from `start`.
  Agreement(std::uint32_t nodes, MonotonicTime start);

  void observe(MonotonicTime now, const NodeObservation& observation);
  /// To be told during the load. `quiet`: no fault is in force or on its way.
  void follow_faults(MonotonicTime now, bool quiet);
  /// These nodes are down with damaged files now. The others must agree without them.
  void excuse(const std::set<NodeId>& stopped);

  /// `healed`: from when on it counts how long they take. They have `time`, from `now` on.
  void begin(MonotonicTime now, MonotonicTime healed, Duration time);
  /// `idle`: no client waits for an answer. What one has under way may part the nodes again.
  [[nodiscard]] bool is_over(MonotonicTime now, bool idle);
  /// When to look again, beside whenever something happens, such as an answer to a client.
  [[nodiscard]] std::optional<MonotonicTime> next_due(MonotonicTime now) const;
  /// Closes the log, and gives a note for the run's own. `allowed`: as in ReplicaLog. Requires: begin.
  [[nodiscard]] std::string end(MonotonicTime now, std::optional<Duration> allowed);

  /// It grows until `end`.
  [[nodiscard]] std::shared_ptr<const ReplicaLog> log() const { return log_; }

 private:
  [[nodiscard]] bool have_same_updates() const;

  MonotonicTime start_;
  std::shared_ptr<ReplicaLog> log_ = std::make_shared<ReplicaLog>();
  std::optional<Duration> struck_;  ///< since then there have been faults
  MonotonicTime gives_up_;
  std::optional<MonotonicTime> since_;  ///< clients are idle, and all nodes have the same updates
  bool ended_ = false;
};

}  // namespace ordeal
