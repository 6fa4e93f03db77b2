#pragma once
// Request: single requests lose their reply, get an error, come late or come twice. Dns: a node's lookups
// fail or come late. Real nodes only.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Request : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kRequest; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

class Dns : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kDns; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

/// Whether the request's kind and shape take its MessageKeys, and whether those can match anything.
[[nodiscard]] Status check_message_keys(const FaultRequest& request);

}  // namespace ordeal
