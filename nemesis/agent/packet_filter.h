#pragma once
// Puts drop rules into the kernel and takes them out: one iptables-restore transaction per family, read back
// after writing. A listing that cannot be read is an error, never "nothing there".

#include "common/time.h"
#include "nemesis/agent/chain.h"
#include "nemesis/agent/peers.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::agent {

/// Packets from a peer are dropped on account of a fault, until the fault's deadline.
struct DropRule {
  NodeId from;
  std::string fault;
  MonotonicTime deadline;

  friend auto operator<=>(const DropRule&, const DropRule&) = default;
};

/// Packets dropped on account of a fault from a peer, in each family; only grows while the fault is in force.
using DropCounts = std::map<std::pair<std::string, NodeId>, std::map<Family, std::uint64_t>>;

/// What the kernel holds just now.
struct FilterObservation {
  std::map<Family, ChainState> chains;  ///< of the families that are covered
  DropCounts dropped;
  DropCounts dropped_of_system = {};  ///< without the agents' probes
};

/// Reads one family's chain of the network namespace that the caller is in.
[[nodiscard]] Result<ChainState> read_chain(Family family);

class PacketFilter {
 public:
  /// `families`: those that the kernel and the tools can do. Without `kernel_expiry` rules stay until they
  /// are removed.
  PacketFilter(Peers peers, std::vector<Family> families, bool kernel_expiry, std::uint16_t probe_port = 0)
      : peers_(std::move(peers)),
        families_(std::move(families)),
        kernel_expiry_(kernel_expiry),
        probe_port_(probe_port) {}

  /// Makes exactly these drops be in force; an empty list removes the chain. After an error the state is
  /// unknown: call again, also with an empty list.
  [[nodiscard]] Status write(const std::vector<DropRule>& drops, Now now);

  /// For the next write.
  void set_peers(Peers peers) { peers_ = std::move(peers); }

  [[nodiscard]] Result<FilterObservation> observe() const;
  /// Whether these drops are in force as rules, by what was observed.
  [[nodiscard]] Status check(const FilterObservation& observed, const std::string& fault,
                             const std::vector<DropRule>& drops) const;

  [[nodiscard]] const std::vector<Family>& families() const { return families_; }
  [[nodiscard]] bool kernel_expiry() const { return kernel_expiry_; }

 private:
  [[nodiscard]] Status write_family(Family family, const std::vector<ChainRule>& rules);
  [[nodiscard]] std::vector<ChainRule> rules_of(Family family, const std::vector<DropRule>& drops,
                                                Now now) const;
  void add_counts(FilterObservation& counts, Family family, const ChainState& state) const;
  [[nodiscard]] NodeId owner_of(Family family, const std::string& address) const;

  Peers peers_;
  Peers written_for_;  ///< whose addresses the rules in the kernel have
  std::vector<Family> families_;
  bool kernel_expiry_;
  std::uint16_t probe_port_;
  FilterObservation
      counted_before_;  ///< of rules that were rewritten since; a rewritten rule counts from zero
};

}  // namespace ordeal::agent
