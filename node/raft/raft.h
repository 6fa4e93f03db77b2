#pragma once
// Raft (Ongaro and Ousterhout, USENIX ATC 2014; Ongaro, PhD thesis, 2014) as a protocol core: what a host
// needs to make one. Papers are cited as "Raft 5.4.2" and "thesis 4.2.1". Everything else in this folder is
// private.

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

namespace ordeal::raft {

/// How a read becomes linearizable (thesis 6.4).
enum class ReadMode {
  kReadIndex,  ///< a heartbeat round confirms leadership; many reads share a round
  kLease,      ///< no round while the lease holds: trusts that clocks drift less than `clock_drift_max`
  kLog,        ///< as an entry of the log
  kLocal,      ///< not at all: any node answers from its own state, as a read model does
};

struct RaftConfig : LogReplicaConfig {
  bool pre_vote = true;      ///< thesis 9.6
  bool check_quorum = true;  ///< a leader that hears from no majority steps down (thesis 6.2)
  ReadMode read_mode = ReadMode::kReadIndex;

  std::uint64_t inflight_messages_max = 256;               ///< unanswered appends per peer
  std::uint64_t inflight_bytes_max = 16 * 1024 * 1024;     ///< and their bytes
  std::uint64_t uncommitted_bytes_max = 64 * 1024 * 1024;  ///< beyond: kOverloaded
};

/// Makes a core from what the store holds: a new one when it is empty, else as it was before the stop.
/// `store` must outlive the core; `applied` is the applied index of the state in the store. Errors:
/// kInvalidArgument (configuration; the message says which field), kCorruption (the log does not fit together
/// or ends before `applied`), whatever `store` reports.
///
/// A read error of the store later on ends the core's part in the protocol: one Event "storage-error", then
/// it sends nothing, grants nothing and refuses every request with kNoLeader. The host is expected to stop.
[[nodiscard]] Result<std::unique_ptr<Protocol>> make_raft(RaftConfig config, const StoreView& store,
                                                          LogIndex applied, Now now, Rng& rng);

/// As ProtocolRow::refound. The whole log is kept, and the node commits it once it starts.
[[nodiscard]] Result<Refounding> refound(NodeId self, const StoreView& store, LogIndex applied, Rng& rng);

}  // namespace ordeal::raft
