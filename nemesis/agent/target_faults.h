#pragma once
// Kill and pause of a program that no supervisor of ours has started (--target-pid). Whoever owns the program
// starts it again: removing a kill does nothing.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/replica_faults.h"
#include "nemesis/agent/trace/holder.h"

#include <vector>

namespace ordeal::agent {

/// kInvalidArgument: there is no such process, or the agent is one of its descendants and would stop itself.
[[nodiscard]] Result<ProcessRef> find_target(pid_t pid);

class TargetFaults : public Mechanism {
 public:
  /// Without a target every kind is unsupported.
  explicit TargetFaults(ProcessRef target) : target_(target) {}

  [[nodiscard]] std::string_view name() const override { return "target"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override;
  [[nodiscard]] boost::json::object read(std::string_view, JsonObject&) const override { return {}; }
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  /// Ends the holder of an agent that hangs.
  [[nodiscard]] Status undo(std::string_view what) const override;
  [[nodiscard]] bool may_strike_late(std::string_view) const override { return false; }

 private:
  const ProcessRef target_;
  Holder holder_;
  std::vector<WantedFault> wanted_;  ///< since the last set()
  ReplicaTarget in_force_ = ReplicaTarget::kRunning;
};

}  // namespace ordeal::agent
