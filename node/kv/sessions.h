#pragma once
// The session table (Raft thesis 6.3): for each client the last sequence number and its reply, so that a
// retry is answered and not applied again. It is part of the replicated state and of every snapshot, and what
// is forgotten is decided by log indexes alone, so all replicas forget the same client at the same entry.
//
//   "sc" client (8, big endian)               u64 sequence, u64 index of last use, bytes reply
//   "su" index (8) client (8)                 empty; the clients in order of their last use
//   "sn"                                      u64 number of clients in the table
//   "so"                                      u64 index: no client in the table was last used before it
//   "se"                                      u64 number of clients that were ever forgotten
//   "sf" last client (8)                      u64 first client: all from first to last were forgotten
//
// A client that is not in the table begins at any sequence while nobody was ever forgotten, because then
// nothing of it was applied. After that it begins at sequence 1, and a higher one is answered
// kSessionExpired. So is everything from a client that was forgotten, since that may be a retry; its number
// is used up. Numbers that follow each other share a record, so a billion of them may take a few bytes, and
// numbers drawn at random 18 bytes each.
//
// Commands of version 1 (codec.h) are of nodes that did not note who was forgotten: to them a forgotten
// client was new when it came with sequence 1. They are applied as they were then.

#include "common/kv_api.h"
#include "common/result.h"
#include "node/store.h"

#include <cstdint>
#include <optional>

namespace ordeal::kv {

/// A client's row before a command, and what it means for that command.
struct SessionLookup {
  /// Set: this is the answer, and the command is not applied.
  std::optional<Reply> answer;
  /// Index of the client's last use; 0 for a client that is new.
  LogIndex last_use;
};

/// `notes_forgotten`: the command is of version 2 or later.
[[nodiscard]] Result<SessionLookup> look_up_session(const StoreView& state, LogIndex index,
                                                    const SessionStamp& stamp, bool notes_forgotten);

/// How a command treats the clients for which there is no room.
struct SessionLimits {
  std::uint64_t sessions_max = 0;  ///< beyond, the client that is idle longest is forgotten
  bool notes_forgotten = true;     ///< as in look_up_session
};

/// Adds to `batch` what remembers `reply` for a command that was applied at `index`: the row, its place in
/// the order of use and, when the client is new and the table full, the end of the client that is idle
/// longest.
[[nodiscard]] Status remember_reply(const StoreView& state, LogIndex index, const SessionStamp& stamp,
                                    const SessionLookup& lookup, std::string_view reply,
                                    const SessionLimits& limits, Batch& batch);

}  // namespace ordeal::kv
