#pragma once
// Kill, loss of power, pause and a shortage of processor: the replica is dead while any kill is wanted, else
// stopped while any pause is, else it runs, with the smallest share of a processor that is wanted.

#include "nemesis/agent/cpu_limiter.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/power_loss.h"
#include "nemesis/agent/replica.h"
#include "nemesis/agent/silence.h"

#include <optional>
#include <vector>

namespace ordeal::agent {

enum class ReplicaTarget : std::uint8_t { kRunning, kStopped, kDead };

/// What these faults together want of the replica. A shortage of processor wants it to run.
[[nodiscard]] ReplicaTarget replica_target(const std::vector<WantedFault>& faults);

/// The least share of a processor that any fault leaves, in millionths. 0: none limits it.
[[nodiscard]] std::uint32_t least_share(const std::vector<WantedFault>& faults);
[[nodiscard]] boost::json::object read_cpu(JsonObject& body);
[[nodiscard]] FaultSeen throttling_seen(const Throttling& limited);

enum class ReplicaAction : std::uint8_t { kStart, kContinue, kStop, kKill };
/// From one to the other, in order: a dead replica is let go before it is struck again.
[[nodiscard]] std::vector<ReplicaAction> plan_actions(ReplicaTarget in_force, ReplicaTarget wanted);

/// What is left to undo; the text is that of the undo note.
struct ReplicaUndo {
  ProcessRef paused;      ///< SIGCONT
  ProcessRef supervisor;  ///< SIGUSR1, so that it starts the killed replica
  bool silenced = false;  ///< the rules of a power loss may be there

  [[nodiscard]] bool empty() const { return paused.pid == 0 && supervisor.pid == 0 && !silenced; }
};
[[nodiscard]] std::string undo_text(const ReplicaUndo& undo);
[[nodiscard]] Result<ReplicaUndo> parse_undo(std::string_view text);

class ReplicaFaults : public Mechanism {
 public:
  ReplicaFaults(Replica replica, PowerLoss power, Silence silence = {})
      : replica_(replica),
        limiter_(std::move(replica)),
        power_(std::move(power)),
        silence_(std::move(silence)) {}

  [[nodiscard]] std::string_view name() const override { return "replica"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override {
    return {{"kill"}, {"power", {}, power_.possible()}, {"pause"}, {"cpu"}};
  }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  /// Refuses a pause while another fault keeps the replica dead.
  [[nodiscard]] Status check(const WantedFault& fault, const std::vector<WantedFault>& others) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status make_durable() override { return power_.make_durable(replica_); }
  [[nodiscard]] Status undo(std::string_view what) const override;
  /// A supervisor that has not noticed the death of its replica yet has nothing to start.
  [[nodiscard]] bool may_strike_late(std::string_view what) const override;

 private:
  [[nodiscard]] Status carry_out(ReplicaAction action, const Guard& guard);
  [[nodiscard]] Status stop(const Guard& guard);
  [[nodiscard]] Status kill(const Guard& guard);
  [[nodiscard]] Status finish_kill();
  /// Silences the node's network until the last deadline. Requires: none of its processes runs.
  [[nodiscard]] Status hold_silence(const Guard& guard);
  /// Requires: the replica is dead.
  [[nodiscard]] Status keep_power_off(const Guard& guard);
  [[nodiscard]] Status tell(const Guard& guard) const;
  /// Requires: the replica runs.
  [[nodiscard]] Status limit(std::uint32_t share, const Guard& guard);

  Replica replica_;
  CpuLimiter limiter_;
  PowerLoss power_;
  Silence silence_;
  std::optional<MonotonicTime> silent_until_;  ///< by the rules that were written last
  std::optional<boost::json::object> loss_;    ///< counters, from the loss of power until the replica starts
  std::optional<std::pair<ProcessRef, MonotonicTime>>
      ending_;                       ///< the replica that was told to end, and when
  bool obeyed_ = false;              ///< the last clean stop needed no SIGKILL
  std::uint64_t dropped_bytes_ = 0;  ///< of failed syncs, by the last stop that asked for it
  std::uint32_t share_ = 0;          ///< of the limiter that runs; 0: none does
  std::vector<WantedFault> wanted_;  ///< since the last set()
  MonotonicTime deadline_;           ///< the last of those
  ReplicaTarget in_force_ = ReplicaTarget::kRunning;
  ReplicaUndo undo_;
};

}  // namespace ordeal::agent
