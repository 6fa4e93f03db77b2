#pragma once
// The deletions that are remembered. A deleted key keeps its version as a tombstone, until a fixed number of
// later deletions have come. Then its record goes, and it reads like a key that was never written.
//
//   "dq" index (8, big endian) key   empty; the deletions in their order. The key may have a value again.
//   "dn"                             u64 number of these
//   "do"                             u64 index: none of these is older

#include "node/store.h"

#include <cstdint>
#include <span>
#include <vector>

namespace ordeal::kv {

struct Deletion {
  LogIndex index;
  Bytes key;
};

/// Adds the deletions of the entry at `index` to `batch`. Returns the oldest ones beyond `remembered_max`,
/// which it forgets.
[[nodiscard]] Result<std::vector<Deletion>> remember_deletions(const StoreView& state, LogIndex index,
                                                               std::span<const Bytes> keys,
                                                               std::uint64_t remembered_max, Batch& batch);

}  // namespace ordeal::kv
