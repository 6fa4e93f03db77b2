#pragma once
// The binary form of commands and replies: what a log entry carries and what the session table keeps. A
// command is made by the node that took the request, a reply by the state machine. Both forms start with a
// version byte.
//
//   command: u8 version (1 to 3), [bytes token: 3], bool has session, [u64 client, u64 sequence], u32 steps,
//   then for each step
//            u8 kind, bytes key, [bytes value: all but get and delete], [bool has expected, [bytes]: cas,
//            add]
//            or u8 4, i64 timeout in nanoseconds, and a command of version 2, 3 or 5
//            or u8 5, and a command of version 2 or 3 that deletes a key
//   reply:   u8 version (1 or 2), [bytes token: 2], u8 code, bool duplicate, u64 index, u32 results, then for
//   each result
//            bool ok, u64 version, stored
//   stored:  u8 0 (nothing) | u8 1, bytes | u8 2, u32 count, bytes each
//
// Version 2 of a command says the same; what differs is sessions.h. Only version 5 has tombstones that end
// (tombstones.h). What has no token has a version without one. An entry keeps its meaning for ever, whichever
// release applies it, or replicas part. A kind of step that a release does not know is no command to it, so
// nobody may ask for a new one before every node has the release that knows it.

#include "common/codec.h"
#include "common/kv_api.h"
#include "common/result.h"
#include "common/time.h"

#include <optional>
#include <string_view>

namespace ordeal::kv {

/// Fields that a step's kind does not use are left out, so they come back empty.
[[nodiscard]] Bytes encode(const Command& command);
[[nodiscard]] Bytes encode(const Reply& reply);

/// The longest timeout that a command may carry.
inline constexpr Duration kTimeoutMax = seconds(86'400);
/// The command together with how long its client will wait. The timeout does not change what the command
/// does, so decode_command skips it. Requires: 0 < timeout <= kTimeoutMax.
[[nodiscard]] Bytes encode(const Command& command, Duration timeout);
/// None: the encoded command carries no timeout.
[[nodiscard]] std::optional<Duration> timeout_of(std::string_view command);

/// kCorruption for bytes that no encoder made; says nothing about sizes (see find_fault).
[[nodiscard]] Result<Command> decode_command(std::string_view bytes);
/// Its version is 1. Requires: decode_command takes it.
[[nodiscard]] bool is_first_version(std::string_view command);
/// Its version is 5. Requires: decode_command takes it.
[[nodiscard]] bool ends_tombstones(std::string_view command);
[[nodiscard]] Result<Reply> decode_reply(std::string_view bytes);

void encode_stored(Encoder& encoder, const Stored& stored);
/// Fails the decoder on bytes that no encoder made.
[[nodiscard]] Stored decode_stored(Decoder& decoder);

}  // namespace ordeal::kv
