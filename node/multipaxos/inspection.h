#pragma once
// What the invariants see of a core.

#include "common/ids.h"
#include "node/multipaxos/entry.h"
#include "node/multipaxos/quorum.h"
#include "node/protocol.h"

#include <cstdint>
#include <vector>

namespace ordeal::multipaxos {

/// A slot without its data.
struct Mark {
  LogIndex index;
  Ballot ballot;
  std::uint64_t value = 0;
  bool durable = false;

  friend bool operator==(const Mark&, const Mark&) = default;
};

struct Inspection {
  NodeId node;
  FolderId folder;
  bool leader = false;
  Ballot ballot;  ///< of its proposer; none: it proposes nothing
  Ballot promised;
  bool promise_durable = false;
  LogIndex chosen;
  Chain chain = 0;  ///< at `chosen`
  LogIndex applied;
  bool installing = false;    ///< a snapshot: what it replaces is still on disk
  LogIndex start;             ///< everything up to here is in the state alone
  LogIndex last;              ///< the highest slot in which something was accepted
  std::uint64_t accepts = 0;  ///< how often something was accepted since the process started
  Ticket durable;
  std::vector<Era> eras;
  QuorumRule quorum;
  std::uint64_t malformed = 0;  ///< messages dropped because they made no sense
  /// The slots from the one asked for, as far as they are in memory and not empty; ascending.
  std::vector<Mark> marks;

  friend bool operator==(const Inspection&, const Inspection&) = default;
};

// All require: `core` was made by make_multipaxos.

[[nodiscard]] Inspection inspect(const Protocol& core, LogIndex marks_from);
/// The same into `seen`, whose memory is used again: the simulator looks after every step.
void inspect(const Protocol& core, LogIndex marks_from, Inspection& seen);

}  // namespace ordeal::multipaxos
