#pragma once
// The faults of a program that no supervisor of ours has started (--target-pid). Whoever owns the program
// starts it again: removing a kill does nothing. A process has only one tracer, so a kill or a pause suspends
// the faults of the TargetTracer.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/replica_faults.h"
#include "nemesis/agent/trace/holder.h"
#include "nemesis/agent/trace/target_tracer.h"

#include <string>
#include <vector>

namespace ordeal::agent {

/// kInvalidArgument: there is no such process, or the agent is one of its descendants and would stop itself.
[[nodiscard]] Result<ProcessRef> find_target(pid_t pid);

class TargetFaults : public Mechanism {
 public:
  /// Without a target every kind is unsupported. `state` is the agent's folder.
  TargetFaults(ProcessRef target, const std::string& state)
      : target_(target), record_(state + "/tracer-record"), tracer_(target, record_) {}

  [[nodiscard]] std::string_view name() const override { return "target"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override;
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  /// Ends the holder of an agent that hangs, and restores the clocks that a killed one has left.
  [[nodiscard]] Status undo(std::string_view what) const override;
  [[nodiscard]] bool may_strike_late(std::string_view) const override { return false; }

 private:
  [[nodiscard]] Status hold(ReplicaTarget wanted, const Guard& guard);

  const ProcessRef target_;
  const std::string record_;
  TargetTracer tracer_;
  Holder holder_;
  std::vector<WantedFault> wanted_;  ///< since the last set()
  ReplicaTarget in_force_ = ReplicaTarget::kRunning;
};

}  // namespace ordeal::agent
