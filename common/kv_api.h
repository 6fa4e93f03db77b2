#pragma once
// What the replicated key-value store is asked and what it answers, as types. The JSON form of the same is
// docs/formats/node-api.md; the binary form in the log is node/kv. Keys and values are bytes.

#include "common/ids.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal::kv {

inline constexpr std::size_t kKeySizeMax = 1024;           ///< bytes; an empty key is refused
inline constexpr std::size_t kValueSizeMax = 1024 * 1024;  ///< bytes, also of a whole list
inline constexpr std::size_t kStepsMax = 128;              ///< steps of one command
inline constexpr std::int64_t kTtlMsMax = 86'400'000;      ///< of a lock: a day

enum class StepKind : std::uint8_t {
  kGet = 1,
  kPut = 2,
  kDelete = 3,
  kCas = 4,
  kAppend = 5,
  kAdd = 6,
  kRemove = 7,
  kRaise = 8,  ///< writes the number `value` if the key holds a smaller one: a resource's fencing check
  // For lock servers (node/redlock), one step a command. The key is the lock; on any other node they are not
  // ok.
  kAcquire = 9,   ///< for the owner `value` and `expected` milliseconds, if it is free; answers its counter
  kExtend = 10,   ///< for `expected` milliseconds from now, if `value` owns it
  kRelease = 11,  ///< if `value` owns it
  kAdvance = 12,  ///< its counter becomes at least `value`
};

/// One step of a command. `value` is what put writes, cas writes on success, append puts at the end of a
/// list, add adds to a number and remove takes out of a list. `expected` is what cas compares with, none
/// meaning "the key must be absent or deleted"; of add it is the least that may come out, none meaning
/// anything.
struct Step {
  StepKind kind = StepKind::kGet;
  Bytes key;
  Bytes value;
  std::optional<Bytes> expected;

  friend bool operator==(const Step&, const Step&) = default;
};

/// Identifies a command of a client so that a retry is applied once (Raft thesis 6.3). Sequence numbers of a
/// client start at 1 and grow by one; a client has one command open at a time.
struct SessionStamp {
  std::uint64_t client = 0;
  std::uint64_t sequence = 0;

  friend bool operator==(const SessionStamp&, const SessionStamp&) = default;
};

/// An atomic transaction: steps take effect in order, all or none. It has no effect when a cas step does not
/// match, an append meets a plain value, an add meets what is no number or would go below its least, or a
/// remove meets no list with its value.
struct Command {
  std::optional<SessionStamp> session;
  std::vector<Step> steps;
  /// Reply::token of what the client has seen, for protocols that give one; empty: nothing that matters.
  Bytes token = {};

  [[nodiscard]] bool read_only() const;
  friend bool operator==(const Command&, const Command&) = default;
};

/// What a key holds: nothing, a plain value, or a list built by append.
using Stored = std::variant<std::monostate, Bytes, std::vector<Bytes>>;

/// The answer to one step. For get and for a cas that did not match: the value and version found (a tombstone
/// has no value and the version of its delete; a key never written has version 0). For a step that took
/// effect: the version it gave, and no value except that append gives the list as it is now, and add the sum.
struct StepResult {
  bool ok = false;  ///< the step did what it says, which those that have a condition may not
  Stored value;
  Version version;

  friend bool operator==(const StepResult&, const StepResult&) = default;
};

enum class ReplyCode : std::uint8_t {
  kCommitted = 0,  ///< all steps ok and in effect
  kAborted = 1,    ///< a step was not ok, nothing took effect; results up to and including that step
  kSessionExpired =
      2,  ///< the session was dropped (too many clients): whether an earlier try took effect is unknown
  kSequenceTooOld = 3,  ///< a later command of this session was already applied
  kInvalid = 4,         ///< refused before any effect: sizes, empty key, no steps
};

struct Reply {
  ReplyCode code = ReplyCode::kCommitted;
  bool duplicate = false;  ///< answered from the session table: the command had been applied before
  LogIndex index;          ///< state the answer was computed from
  std::vector<StepResult> results;
  /// Of a protocol whose nodes may lag behind each other: what the client has seen, for its next command.
  Bytes token = {};

  friend bool operator==(const Reply&, const Reply&) = default;
};

/// "get", "put", "delete", "cas", "append", "add", "remove", "raise", "acquire", ...
[[nodiscard]] std::string_view to_text(StepKind kind);
[[nodiscard]] std::optional<StepKind> parse_step_kind(std::string_view text);

/// Whether a step of this kind carries a `value`.
[[nodiscard]] bool has_value(StepKind kind);
/// Whether it may carry `expected`.
[[nodiscard]] bool has_expected(StepKind kind);
/// What JSON calls `expected` in such a step: "expected", "least", "ttl_ms".
[[nodiscard]] std::string_view expected_name(StepKind kind);
/// Whether only a lock server carries it out.
[[nodiscard]] bool is_lock_step(StepKind kind);

/// A whole number of 64 bits as add reads it: decimal digits, perhaps with a minus before them.
[[nodiscard]] std::optional<std::int64_t> read_number(std::string_view text);

/// Nothing, or why a command is refused: no steps, too many, an empty or too long key, a too long value, an
/// add, raise or advance of what is no number, a lock without a time to live.
[[nodiscard]] std::optional<std::string> find_fault(const Command& command);

}  // namespace ordeal::kv
