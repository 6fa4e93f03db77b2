#pragma once
// Multi-Paxos (Lamport: The Part-Time Parliament, 1998; Paxos Made Simple, 2001; van Renesse and Altinbuken:
// Paxos Made Moderately Complex, 2015; Chandra, Griesemer, Redstone: Paxos Made Live, 2007) as a protocol
// core: what a host needs to make one. Papers are cited as "Simple 2.2", "Complex 2.2" and "Live 5.5".
// Everything else in this folder is private.

#include "common/ids.h"
#include "common/plant.h"
#include "common/prng.h"
#include "common/result.h"
#include "common/time.h"
#include "node/log_replica.h"
#include "node/protocol.h"
#include "node/store.h"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace ordeal::multipaxos {

/// How a read becomes linearizable.
enum class ReadMode {
  kConfirm,  ///< a heartbeat round confirms that nobody else leads; many reads share a round
  kLease,    ///< no round while the lease holds: trusts that clocks drift less than `clock_drift_max`
  kLog,      ///< in a slot of its own, like a write
};

struct MultiPaxosConfig : LogReplicaConfig {
  ReadMode read_mode = ReadMode::kConfirm;

  /// Slots that may be open at once, hence also how far after its slot a change of members is in force
  /// (Simple 3: alpha). The same on all nodes.
  std::uint64_t window = 256;
  /// Acceptors that choose a value; leading then takes promises from all but one less than that (Flexible
  /// Paxos). 0: a majority for both. The same on all nodes.
  std::uint32_t accept_quorum = 0;
  /// For teaching: the first two voters both want to lead. Whoever is pre-empted prepares again at once, with
  /// a higher ballot, so that ballots rise and nothing is chosen (Simple 2.4).
  bool duel = false;

  std::uint64_t open_bytes_max =
      64 * 1024 * 1024;  ///< proposed or waiting for the window; beyond: kOverloaded
};

/// Makes a core from what the store holds: a new one when it is empty, else as it was before the stop.
/// `store` must outlive the core; `applied` is the applied index of the state in the store. Errors:
/// kInvalidArgument (configuration; the message says which field), kCorruption (the log does not fit together
/// or ends before `applied`), whatever `store` reports.
///
/// A read error of the store later on ends the core's part in the protocol: one Event "storage-error", then
/// it sends nothing, promises nothing and refuses every request with kNoLeader. The host is expected to stop.
[[nodiscard]] Result<std::unique_ptr<Protocol>> make_multipaxos(MultiPaxosConfig config,
                                                                const StoreView& store, LogIndex applied,
                                                                Now now, Rng& rng);

/// As ProtocolRow::refound. Every accepted command is kept, and the node chooses them once it starts.
[[nodiscard]] Result<Refounding> refound(NodeId self, const StoreView& store, LogIndex applied, Rng& rng);

}  // namespace ordeal::multipaxos
