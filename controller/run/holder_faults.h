#pragma once
// Faults of lock clients that have places of their own (holder_link.h). To the environment a holder is one
// more node, numbered after the last, so its faults are applied, leased and probed like all others.
// ClientFaults decides whom a fault catches; this asks the environment for it, and knows who has to wait
// meanwhile.

#include "common/environment.h"
#include "nemesis/faults/client.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace ordeal {

class HolderFaults {
 public:
  HolderFaults(std::uint32_t nodes, std::uint32_t holders) : nodes_(nodes), holders_(holders) {}

  /// A process that replaces another stays at its place.
  [[nodiscard]] NodeId holder_of(ProcessId process) const;

  /// `process`: whom it has caught; none: everybody.
  void apply(EnvironmentRequestId request, FaultId id, const ClientFault& fault,
             std::optional<ProcessId> process);
  void remove(EnvironmentRequestId request, FaultId id);
  [[nodiscard]] bool has_requests() const;
  [[nodiscard]] std::vector<EnvironmentRequest> take_requests();
  /// For every result of the environment. One that answers an `apply` gets the process that was caught.
  void settle(EnvironmentResult& result);

  /// Whether a fault of this process (none: of everybody) is on its way, and no probe has seen it yet.
  [[nodiscard]] bool applying(std::optional<ProcessId> process) const;

 private:
  struct Applying {
    EnvironmentRequestId request;
    FaultSpec spec;
    std::optional<ProcessId> process;
    bool asked = false;
  };

  [[nodiscard]] FaultSpec spec_of(const ClientFault& fault, std::optional<ProcessId> process) const;
  [[nodiscard]] bool is_due(const Applying& fault) const;

  std::uint32_t nodes_;
  std::uint32_t holders_;
  std::map<FaultId, Applying> applying_;
  std::vector<EnvironmentRequest> removals_;
};

}  // namespace ordeal
