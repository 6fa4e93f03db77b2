#pragma once
// The rows by name, for catalog.cc alone, and what they have in common. Each is a file of its own.

#include "node/protocols/catalog.h"

namespace ordeal {

const ProtocolRow& raft_row();
const ProtocolRow& multipaxos_row();
const ProtocolRow& crdt_row();
[[nodiscard]] const ProtocolRow& redlock_row();
const ProtocolRow& single_copy_row();
[[nodiscard]] const ProtocolRow& service_row();
[[nodiscard]] const ProtocolRow& sharded_row();
[[nodiscard]] const ProtocolRow& tendermint_row();
[[nodiscard]] const ProtocolRow& quorum_row();

/// `ProtocolRow::make_invariants` for a protocol's own ClusterInvariants.
template <class Cluster>
[[nodiscard]] std::unique_ptr<Invariants> make_invariants_of() {
  class Adapter : public Invariants {
   public:
    std::optional<BrokenInvariant> observe(const Protocol& core) override {
      auto violation = cluster_.observe(core);
      if (!violation) return std::nullopt;
      return BrokenInvariant{std::move(violation->invariant), std::move(violation->text)};
    }
    void stopped(NodeId node) override { cluster_.stopped(node); }

   private:
    Cluster cluster_;
  };
  return std::make_unique<Adapter>();
}

}  // namespace ordeal
