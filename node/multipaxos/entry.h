#pragma once
// What an acceptor has accepted in a slot, what stands before the first slot it still has, and how both are
// stored in Space::kLog:
//
//   "h"                  the promise: the highest ballot that this acceptor answered
//   "i"                  the node's identity (node/identity)
//   "s"                  the log's beginning
//   "e" big-endian index a slot

#include "common/codec.h"
#include "common/ids.h"
#include "node/multipaxos/ballot.h"
#include "node/multipaxos/membership.h"
#include "node/protocol.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal::multipaxos {

enum class EntryKind : std::uint8_t {
  kNoOp = 0,     ///< fills a gap (Paxos Made Simple 3)
  kCommand = 1,  ///< for the state machine
  kMembers = 2,  ///< an Era
};

/// A fingerprint of everything chosen up to a slot: two nodes with the same chain at a slot executed the
/// same. Ballots are not in it: the same value may have been accepted under different ones.
using Chain = std::uint64_t;

struct Entry {
  LogIndex index;
  Ballot ballot;  ///< under which it was accepted; none: nothing was accepted here
  EntryKind kind = EntryKind::kNoOp;
  Bytes data;
  std::uint64_t value = 0;  ///< fingerprint of kind and data
  Ticket written;           ///< in memory only: durable when this write is; 0: it was there at the start

  friend bool operator==(const Entry&, const Entry&) = default;
};

[[nodiscard]] std::uint64_t fingerprint(EntryKind kind, std::string_view data);
[[nodiscard]] Chain link(Chain previous, LogIndex index, std::uint64_t value);

/// Everything up to and including `index` was executed and forgotten. It travels with snapshots.
struct LogStart {
  LogIndex index;
  Chain chain = 0;
  std::vector<Era> eras;  ///< from the one of slot index + 1 on; never empty

  friend bool operator==(const LogStart&, const LogStart&) = default;
};

inline constexpr std::string_view kPromiseKey = "h";
inline constexpr std::string_view kLogStartKey = "s";
/// The end of all slots' keys, excluded.
inline constexpr std::string_view kEntryKeysEnd = "f";
[[nodiscard]] Bytes entry_key(LogIndex index);
[[nodiscard]] std::optional<LogIndex> parse_entry_key(std::string_view key);

[[nodiscard]] Bytes encode_record(const Entry& entry);
[[nodiscard]] std::optional<Entry> decode_record(LogIndex index, std::string_view record);
void encode(Encoder& out, const LogStart& start);
[[nodiscard]] LogStart decode_log_start(Decoder& in);
[[nodiscard]] Bytes encode_promise(const Ballot& ballot);
[[nodiscard]] std::optional<Ballot> decode_promise(std::string_view record);

/// Whether `data` is what an entry of this kind carries.
[[nodiscard]] bool is_sound(EntryKind kind, std::string_view data);

}  // namespace ordeal::multipaxos
