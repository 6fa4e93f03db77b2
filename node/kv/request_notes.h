#pragma once
// Duplicate detection for writes that one node asks another to execute. A message may arrive twice, also
// after a restart. So the executing node stores the request's number in the same batch as the write, and
// keeps it until the sender no longer waits for it.

#include "common/ids.h"
#include "common/result.h"
#include "node/store.h"

#include <cstdint>

namespace ordeal::kv {

struct RequestStamp {
  NodeId node;               ///< the sender
  std::uint64_t life = 0;    ///< of the sender's process
  std::uint64_t number = 0;  ///< within that life
  std::uint64_t floor = 0;   ///< requests with lower numbers were answered or given up

  friend bool operator==(const RequestStamp&, const RequestStamp&) = default;
};

/// Whether the request is new. If so, a note of it is added to `batch`, in Space::kLog.
[[nodiscard]] Result<bool> note_request(const StoreView& store, const RequestStamp& stamp, Batch& batch);

}  // namespace ordeal::kv
