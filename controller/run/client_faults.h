#pragma once
// Faults of lock clients (nemesis/faults/client.h). The fault runner asks for one, and it waits until a
// client reaches its stage. A client with a place of its own is then struck by the environment
// (holder_faults.h). For one inside the run loop the fault is emulated here, at once: the client pool looks
// up what each client may do.

#include "common/environment.h"
#include "controller/run/holder_faults.h"
#include "controller/run/run_loop.h"
#include "nemesis/faults/client.h"

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

namespace ordeal {

class ClientFaults {
 public:
  using Slot = std::size_t;

  ClientFaults() = default;
  ClientFaults(ClientHosting hosting, std::uint32_t nodes, std::uint32_t clients);

  // For the fault runner. Each request gets one result.
  void apply(EnvironmentRequestId request, FaultId id, const ClientFault& fault, MonotonicTime now);
  void remove(EnvironmentRequestId request, FaultId id, MonotonicTime now);
  /// The load is over: faults that have caught nobody are declined.
  void stop_waiting(MonotonicTime now);
  [[nodiscard]] std::vector<EnvironmentResult> take_results(MonotonicTime now);
  [[nodiscard]] std::optional<MonotonicTime> next_due() const;
  /// What the environment is to do. Its results go through `settle`.
  [[nodiscard]] std::vector<EnvironmentRequest> take_requests();
  [[nodiscard]] EnvironmentResult settle(EnvironmentResult result);
  /// A partition of all clients is on its way.
  [[nodiscard]] bool cutting_all() const { return holders_ && holders_->applying(std::nullopt); }

  // For the client pool.
  void reached(Slot slot, ProcessId process, HolderStage stage, MonotonicTime now);
  /// None: the clients are inside the run loop.
  [[nodiscard]] const std::optional<HolderFaults>& holders() const { return holders_; }
  /// Whether the client must stay at its stage. A holder only stays until its fault is in force.
  [[nodiscard]] bool holds_back(Slot slot, ProcessId process) const;
  [[nodiscard]] bool reaches(Slot slot, NodeId node) const;
  [[nodiscard]] bool hears(Slot slot, NodeId node) const;
  /// What the client's clocks show at the true time `now`.
  [[nodiscard]] Now clock(Slot slot, Now now) const;

 private:
  struct Armed {
    ClientFault fault;
    EnvironmentRequestId request;
    MonotonicTime give_up;
  };
  struct InForce {
    ClientFault fault;
    std::optional<Slot> slot;  ///< none: every client
    MonotonicTime since;

    [[nodiscard]] Duration gained(MonotonicTime now) const;
  };

  template <class Test>
  [[nodiscard]] bool any_on(Slot slot, Test test) const;
  void strike(EnvironmentRequestId request, FaultId id, const InForce& struck,
              std::optional<ProcessId> process);
  void verify(EnvironmentRequestId request, MonotonicTime now, Value measured);

  ClientHosting hosting_ = ClientHosting::kSimulated;
  std::optional<HolderFaults> holders_;
  std::map<FaultId, Armed> armed_;
  std::map<FaultId, InForce> in_force_;
  std::map<Slot, Duration> gained_;  ///< under faults that are over: a monotonic clock does not go back
  std::vector<EnvironmentResult> results_;
};

}  // namespace ordeal
