#pragma once
// Clocks and disk of the node's program, through libordeal_shim.so inside it, or through the tracer when it
// is static or in Go. If the node's file calls are filtered, the listener does the disk instead. The
// machine's own are not touched, and what is in force ends by itself at its deadline. A fault counts as seen
// only when the program has met it.

#include "nemesis/agent/calls/listener.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/recorded_faults.h"
#include "nemesis/agent/replica.h"
#include "nemesis/agent/shim_record.h"
#include "nemesis/agent/trace/tracer_process.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::agent {

/// The node's program, if it is one that a preloaded library does not reach.
[[nodiscard]] std::optional<ProcessRef> find_traced(const Replica& node);

/// What can be done to such a program on this machine. `own_disk`: its data is on a disk that can lose power.
/// `file_calls`: why the listener cannot reach it.
[[nodiscard]] std::vector<FaultKind> traced_kinds(bool own_disk, const Status& file_calls);

class ProgramFaults : public Mechanism {
 public:
  /// `record`: the file that the program was started with; `folder`: of its data. `possible`: why not, if
  /// not.
  ProgramFaults(std::string record, std::string folder, Replica replica,
                std::shared_ptr<FileCallListener> calls, Status possible)
      : path_(std::move(record)),
        folder_(std::move(folder)),
        replica_(std::move(replica)),
        calls_(std::move(calls)),
        possible_(std::move(possible)) {}

  [[nodiscard]] std::string_view name() const override { return "program"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override;
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status check(const WantedFault& fault, const std::vector<WantedFault>&) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;
  [[nodiscard]] bool may_strike_late(std::string_view) const override { return false; }

 private:
  /// Has a tracer follow the record for a program that the library does not reach.
  [[nodiscard]] Status trace(const std::vector<WantedFault>& faults);

  std::string path_;
  std::string folder_;
  Replica replica_;
  std::shared_ptr<FileCallListener> calls_;
  Status possible_;
  std::optional<ShimRecord> record_;  ///< since the first fault
  TracerProcess tracer_;
  std::vector<WantedFault> wanted_;    ///< of the library or the tracer
  std::vector<WantedFault> of_calls_;  ///< of the listener
  ProgramEvidence evidence_;
};

}  // namespace ordeal::agent
