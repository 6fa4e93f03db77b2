#pragma once
// A proposer's count of answers: who has promised, and who has accepted which open slot. A bit for each node,
// so that counting a quorum for a slot costs no search, and slots may be chosen out of order.

#include "common/ids.h"
#include "node/identity/identity.h"
#include "node/multipaxos/membership.h"
#include "node/multipaxos/quorum.h"

#include <cstdint>
#include <deque>
#include <vector>

namespace ordeal::multipaxos {

class Tally {
 public:
  /// Slots up to `chosen` are decided; nothing is proposed yet. `identity` says whose answers count, and
  /// outlives this.
  Tally(LogIndex chosen, const Identity& identity) : identity_(&identity), first_(chosen + 1) {}

  void promised(NodeId node) { promises_ |= bit(node); }
  [[nodiscard]] bool has_promised(NodeId node) const { return (promises_ & known_bit(node)) != 0; }
  /// Whether a phase 1 quorum of these members has promised.
  [[nodiscard]] bool leads(const Members& members, QuorumRule rule) const;

  /// Slots up to `last` were proposed. Requires: not fewer than before.
  void proposed(LogIndex last);
  /// Counts acceptances of those of these slots that are open.
  void accepted(NodeId node, LogIndex first, LogIndex last);
  /// Whether a phase 2 quorum of these members has accepted the oldest open slot.
  [[nodiscard]] bool oldest_is_chosen(const Members& members, QuorumRule rule) const;
  /// Everything up to `chosen` is decided.
  void close(LogIndex chosen);
  /// Takes back the promise and the acceptances of this node.
  void forget(NodeId node);

 private:
  [[nodiscard]] std::uint64_t bit(NodeId node);
  [[nodiscard]] std::uint64_t known_bit(NodeId node) const;
  [[nodiscard]] std::size_t count(std::uint64_t answers, const Members& members) const;

  const Identity* identity_;
  std::vector<NodeId> seats_;  ///< seat i has bit i; at most 64 in one leadership, later ones do not count
  std::uint64_t promises_ = 0;
  LogIndex first_;                  ///< of open_
  std::deque<std::uint64_t> open_;  ///< acceptances, slot by slot
};

}  // namespace ordeal::multipaxos
