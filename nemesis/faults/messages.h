#pragma once
// Request: single requests lose their reply, get an error, come late or come twice. Dns: a node's lookups
// fail or come late. Real nodes only.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Messages : public Fault {
 public:
  /// Requires: kRequest or kDns.
  explicit Messages(FaultKind kind) : kind_(kind) {}

  [[nodiscard]] FaultKind kind() const override { return kind_; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;

 private:
  FaultKind kind_;
};

/// Whether the request's kind and shape take its MessageKeys, and whether those can match anything.
[[nodiscard]] Status check_message_keys(const FaultRequest& request);

}  // namespace ordeal
