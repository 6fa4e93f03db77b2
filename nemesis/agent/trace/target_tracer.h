#pragma once
// Clock skew, slow syncs and a CPU limit for a program that somebody else has started, and for all of its
// descendants. A tracer injects all three, because a process can have only one.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/recorded_faults.h"
#include "nemesis/agent/trace/tracer_process.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::agent {

class TargetTracer {
 public:
  /// `record` is a file of the agent's own.
  TargetTracer(ProcessRef target, std::string record) : target_(target), path_(std::move(record)) {}

  /// `possible`: why the target cannot be traced at all, if so.
  [[nodiscard]] static std::vector<FaultKind> kinds(const Status& possible);
  [[nodiscard]] static bool has_kind(std::string_view kind);
  /// As Mechanism::read.
  [[nodiscard]] static boost::json::object read(std::string_view kind, JsonObject& body);

  /// With `is_suspended`, the faults stay wanted, but the program is free for another tracer.
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, bool is_suspended);
  /// Requires: the last set() had this fault.
  [[nodiscard]] FaultSeen look(const WantedFault& fault);
  /// Takes the code that a killed tracer has left out of the program's clocks. Requires: no fault is set.
  [[nodiscard]] Status restore_clocks();

 private:
  /// Opens the record if this is its first use.
  [[nodiscard]] Result<ShimRecord*> record();
  [[nodiscard]] Status write(const std::vector<WantedFault>& faults);

  ProcessRef target_;
  std::string path_;
  std::optional<ShimRecord> record_;
  ProgramEvidence evidence_;
  std::uint32_t share_ = 0;  ///< of a processor, to which the counts in the record belong
  bool is_healed_ = true;
  TracerProcess tracer_{TracerReach::kFamily};
};

}  // namespace ordeal::agent
