#pragma once
// What nodes say to each other, and its binary form. Every message carries a ballot: a proposer's messages
// and the answers to them the proposer's, all others the highest one that the sender promised. Decoding
// trusts nothing: anything that does not parse to the last byte gives no message, and allocates no more than
// the message is long.

#include "common/time.h"
#include "node/log_replica.h"
#include "node/multipaxos/entry.h"
#include "node/protocol.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal::multipaxos {

/// "Has your leader gone silent too?" Promises nothing on either side.
struct Survey {
  std::uint64_t number = 0;
  LogIndex chosen;
  friend bool operator==(const Survey&, const Survey&) = default;
};
struct SurveyReply {
  std::uint64_t number = 0;
  bool willing = false;
  LogIndex chosen;
  friend bool operator==(const SurveyReply&, const SurveyReply&) = default;
};

/// Phase 1a for all slots from `from` on (Paxos Made Simple 3).
struct Prepare {
  LogIndex from;
  bool transfer = false;  ///< asked for by the leader: not withheld because of its lease
  /// The proposer has values of this ballot or of higher ones in the slots from `from` to `known_to`: only
  /// what is above that can make a difference there.
  Ballot known = {};
  LogIndex known_to = {};
  friend bool operator==(const Prepare&, const Prepare&) = default;
};
/// A slot as an acceptor has it. `ballot` is that under which it was accepted.
struct Accepted {
  LogIndex index;
  Ballot ballot;
  EntryKind kind = EntryKind::kNoOp;
  Bytes data;
  friend bool operator==(const Accepted&, const Accepted&) = default;
};
/// Phase 1b: "I promise, and this is what I have accepted from `from` on." What is too much for a message
/// comes in several, and after some of them is asked for by another Prepare, from `next` on.
struct Promise {
  LogIndex from;    ///< of the Prepare
  LogIndex first;   ///< the oldest slot that this acceptor still has; older ones are in its state
  LogIndex chosen;  ///< every slot up to here is chosen
  LogIndex next;    ///< 0: that is all
  std::vector<Accepted> slots;
  bool follows = false;  ///< what begins at `next` is under way, and need not be asked for
  friend bool operator==(const Promise&, const Promise&) = default;
};
/// "I promised the ballot of this message, which is higher than yours."
struct Preempted {
  friend bool operator==(const Preempted&, const Preempted&) = default;
};

/// Phase 2a for consecutive slots.
struct Accept {
  struct Value {
    EntryKind kind = EntryKind::kNoOp;
    Bytes data;
    friend bool operator==(const Value&, const Value&) = default;
  };
  LogIndex chosen;  ///< of the leader
  LogIndex first;
  std::vector<Value> values;
  friend bool operator==(const Accept&, const Accept&) = default;
};
/// Phase 2b: these slots are accepted, durably.
struct AcceptReply {
  LogIndex first;
  LogIndex last;
  friend bool operator==(const AcceptReply&, const AcceptReply&) = default;
};

/// Holds elections back and confirms leadership: a quorum that answers round r had promised nobody else when
/// it was asked.
struct Heartbeat {
  LogIndex chosen;
  Chain chain = 0;  ///< at `chosen`
  std::uint64_t round = 0;
  MonotonicTime sent_at;  ///< on the leader's clock; echoed, so that a lease counts from the sending
  friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};
struct HeartbeatReply {
  std::uint64_t round = 0;
  MonotonicTime sent_at;
  LogIndex received;  ///< every slot up to here came from this leader or is chosen: what it need not repeat
  LogIndex accepted;  ///< and up to here that is durable
  LogIndex chosen;
  friend bool operator==(const HeartbeatReply&, const HeartbeatReply&) = default;
};
/// Tells what is chosen without waiting for the next accept or heartbeat. Not answered.
struct ChosenNotice {
  LogIndex chosen;
  friend bool operator==(const ChosenNotice&, const ChosenNotice&) = default;
};

/// "Teach me what was chosen from `from` on." Any node may ask any other.
struct LearnRequest {
  LogIndex from;
  SnapshotId snapshot;  ///< one that is half received, wanted from `offset` on; 0: none
  std::uint64_t offset = 0;
  friend bool operator==(const LearnRequest&, const LearnRequest&) = default;
};
/// Chosen values in consecutive slots.
struct Lesson {
  LogIndex chosen;  ///< of the teacher
  std::vector<Accepted> slots;
  friend bool operator==(const Lesson&, const Lesson&) = default;
};
/// A chunk of the state, for who asks for slots that are no longer in the log.
struct SnapshotPart {
  SnapshotId id;
  LogStart start;  ///< of the log after installing it
  std::uint64_t offset = 0;
  Bytes bytes;
  std::uint32_t crc = 0;  ///< CRC-32C of `bytes`
  bool last = false;
  friend bool operator==(const SnapshotPart&, const SnapshotPart&) = default;
};

/// "Lead, at once": from the leader, to whom it hands over.
struct TakeOver {
  friend bool operator==(const TakeOver&, const TakeOver&) = default;
};

/// Requests that a node passes on to the leader whose ballot the message carries. `incarnation` and `number`
/// name the message, so that the leader can take it once although the network may bring it twice.
struct Forward {
  struct Item {
    RequestId id;  ///< chosen by the sender, never used again, not even after a restart
    bool read = false;
    Bytes command;
    friend bool operator==(const Item&, const Item&) = default;
  };
  std::uint64_t incarnation = 0;
  std::uint64_t number = 0;
  std::vector<Item> items;
  friend bool operator==(const Forward&, const Forward&) = default;
};

/// The order is the wire's: the index is the kind byte.
using MessageBody = std::variant<Survey, SurveyReply, Prepare, Promise, Preempted, Accept, AcceptReply,
                                 Heartbeat, HeartbeatReply, ChosenNotice, LearnRequest, Lesson, SnapshotPart,
                                 TakeOver, Forward, ForwardReplies>;

struct Message {
  Ballot ballot;
  MessageBody body;
  friend bool operator==(const Message&, const Message&) = default;
};

[[nodiscard]] Bytes encode(const Message& message);
/// The same bytes for a body of a known kind, without a Message around it.
template <class Body>
[[nodiscard]] Bytes encode(const Ballot& ballot, const Body& body);
[[nodiscard]] std::optional<Message> decode_message(std::string_view payload);

/// Builds the payload of an Accept value by value, so that commands go from the log into it without a copy
/// between.
class AcceptWriter {
 public:
  AcceptWriter(const Ballot& ballot, LogIndex chosen, LogIndex first)
      : ballot_(ballot), chosen_(chosen), first_(first) {}

  void add(const Entry& entry);
  [[nodiscard]] std::uint32_t count() const { return count_; }
  [[nodiscard]] std::size_t bytes() const { return values_.data().size(); }
  [[nodiscard]] Bytes finish() &&;

 private:
  Ballot ballot_;
  LogIndex chosen_;
  LogIndex first_;
  std::uint32_t count_ = 0;
  Encoder values_;
};

/// "prepare", "accept": for traces.
[[nodiscard]] std::string_view kind_name(const MessageBody& body);
[[nodiscard]] std::span<const std::string_view> kind_names();
/// One line for traces: what the message says, without its ballot.
[[nodiscard]] std::string to_text(const MessageBody& body);

}  // namespace ordeal::multipaxos
