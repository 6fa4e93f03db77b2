#pragma once
// Replication without a leader: each node takes reads and writes by itself, and tells the others. Whoever can
// be reached serves, on every side of a partition; replicas that have the same updates have the same state.
// What is promised is causal consistency: whoever sees an update also sees what led to it (Lloyd et al.:
// Don't settle for eventual, SOSP 2011). A client that goes from node to node carries a token along (the
// `token` of docs/formats/node-api.md), which gives it the four session guarantees.
//
// What keys hold is in record.h, what nodes say to each other in message.h. Everything else in this folder is
// private.

#include "common/ids.h"
#include "common/plant.h"
#include "common/prng.h"
#include "common/result.h"
#include "common/time.h"
#include "node/protocol.h"
#include "node/store.h"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace ordeal::crdt {

struct CrdtConfig {
  NodeId self;
  std::vector<NodeId> nodes;  ///< all, the same on each node; those that were removed are passed over
  bool damaged = false;       ///< the host has moved damaged data aside

  bool last_writer_wins = true;  ///< false: registers keep what was written at the same time side by side
  Duration heartbeat = milliseconds(100);  ///< how often a node says what it has
  /// Between two pushes of new updates, at least: a busy node's peers then sync once for many.
  Duration push_interval = milliseconds(10);
  Duration catch_up = milliseconds(300);  ///< a request waits so long for what its client has seen elsewhere
  /// An update whose stamp is further ahead of this node's clock waits. A clock that is years ahead would
  /// otherwise take all others along for ever.
  Duration clock_ahead_max = seconds(600);

  std::uint64_t keep =
      10'000;  ///< updates of each actor that are kept for nodes that lag; the others get all
  std::uint64_t message_bytes_max =
      1024 * 1024;                         ///< of updates in one message; a single larger one still goes
  std::uint32_t chunk_bytes = 256 * 1024;  ///< of one message with a piece of the state

  std::vector<std::string> plants;  ///< ids of all_plants()
};

/// `store` must outlive the core. kInvalidArgument: the configuration, as "name: why"; kCorruption: the store
/// is not this protocol's.
[[nodiscard]] Result<std::unique_ptr<Protocol>> make_crdt(CrdtConfig config, const StoreView& store, Now now,
                                                          Rng& rng);

/// What the invariants see of a core.
struct Inspection {
  NodeId node;
  std::uint64_t updates = 0;      ///< how many it has
  std::uint64_t vector_mark = 0;  ///< equal: the same updates
  std::uint64_t digest = 0;       ///< of what clients can read
};
/// Requires: `core` was made by make_crdt.
[[nodiscard]] Inspection inspect(const Protocol& core);

}  // namespace ordeal::crdt
