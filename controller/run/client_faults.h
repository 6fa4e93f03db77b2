#pragma once
// The environment of the clients. Clients are state machines inside the run loop, so their faults
// (nemesis/faults/client.h) are carried out here, alike in the simulator and beside real nodes: the fault
// runner asks for them, and the client pool looks up what each client may do. A fault waits until a client
// reaches its stage and is in force from that moment.

#include "common/environment.h"
#include "nemesis/faults/client.h"

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

namespace ordeal {

class ClientFaults {
 public:
  using Slot = std::size_t;

  // For the fault runner. Each request gets one result.
  void apply(EnvironmentRequestId request, FaultId id, const ClientFault& fault, MonotonicTime now);
  void remove(EnvironmentRequestId request, FaultId id, MonotonicTime now);
  /// The load is over: faults that have caught nobody are declined.
  void stop_waiting(MonotonicTime now);
  [[nodiscard]] std::vector<EnvironmentResult> take_results(MonotonicTime now);
  [[nodiscard]] std::optional<MonotonicTime> next_due() const;

  // For the client pool.
  void reached(Slot slot, ProcessId process, HolderStage stage, MonotonicTime now);
  [[nodiscard]] bool paused(Slot slot) const;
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
  void verify(EnvironmentRequestId request, MonotonicTime now, Value measured);

  std::map<FaultId, Armed> armed_;
  std::map<FaultId, InForce> in_force_;
  std::map<Slot, Duration> gained_;  ///< under faults that are over: a monotonic clock does not go back
  std::vector<EnvironmentResult> results_;
};

}  // namespace ordeal
