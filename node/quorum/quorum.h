#pragma once
// The multi-writer register of Attiya, Bar-Noy and Dolev (1995), as extended by Lynch and Shvartsman (1997).
// Each node stores a stamp and a value for every key. An operation asks a read quorum for the newest stamp,
// and then makes sure that a write quorum has its value. If the quorums overlap, each key is linearizable.

#include "common/ids.h"
#include "common/prng.h"
#include "common/result.h"
#include "common/time.h"
#include "node/protocol.h"
#include "node/store.h"

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::quorum {

struct Config {
  NodeId self;
  std::vector<NodeId> nodes;  ///< all; the same on each node, for ever
  std::size_t read_quorum = 1;
  std::size_t write_quorum = 1;
  /// A write takes the time of day as its stamp, and asks nobody. No client hears of it until
  /// `commit_wait` later, as in Spanner (Corbett and others, 2012).
  bool clock_stamps = false;
  Duration commit_wait = {};
  Duration retry_every = milliseconds(100);
  Duration request_timeout = seconds(5);
  std::vector<std::string> plants = {};
};

/// `store` must outlive the core. kInvalidArgument: a setting or a planted bug. Requires: each quorum is from
/// 1 to the number of nodes.
[[nodiscard]] Result<std::unique_ptr<Protocol>> make_quorum(Config config, const StoreView& store, Rng& rng);

}  // namespace ordeal::quorum
