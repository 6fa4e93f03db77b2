#pragma once
// Partitions: packets from the named peers are dropped. A peer is dropped while any partition names it.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/packet_filter.h"

#include <optional>
#include <set>
#include <vector>

namespace ordeal::agent {

/// By peer, then fault.
[[nodiscard]] std::vector<DropRule> drop_rules(const std::vector<WantedFault>& partitions);

class Partitions : public Mechanism {
 public:
  /// `possible`: why this machine cannot, if it cannot. `others`: the peers without this node itself.
  Partitions(PacketFilter filter, std::set<NodeId> others, Status possible, Metrics& metrics)
      : filter_(std::move(filter)),
        others_(std::move(others)),
        possible_(std::move(possible)),
        metrics_(metrics) {}

  [[nodiscard]] std::string_view name() const override { return "partitions"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override { return {{"partition", {}, possible_}}; }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  void set_peers(const Peers& peers) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;

 private:
  PacketFilter filter_;
  std::set<NodeId> others_;
  Status possible_;
  Metrics& metrics_;
  std::vector<WantedFault> wanted_;                       ///< since the last set()
  std::map<std::string, std::uint64_t> received_before_;  ///< the node's packets when each of those began
  /// What the kernel holds; none: not known, and to be written at the next occasion.
  std::optional<std::vector<DropRule>> in_force_ = std::vector<DropRule>{};
};

}  // namespace ordeal::agent
