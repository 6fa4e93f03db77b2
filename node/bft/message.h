#pragma once
// What the nodes of a Byzantine protocol send each other and what they store, with the binary form of both.
// Requests, proposals, votes and view changes are signed, because nodes pass on those of others.

#include "common/ids.h"
#include "node/kv/request_notes.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal::bft {

/// The position of a block, counted from 1.
using Height = StrongInt<struct HeightTag>;
/// One attempt to decide a height, counted from 0. PBFT and HotStuff call it a view, and keep it from one
/// height to the next.
using Round = StrongInt<struct RoundTag, std::int64_t>;
inline constexpr Round kNoRound{-1};
/// The hash of an encoded block. Empty: nil.
using BlockId = Bytes;
/// The simulator's ids, shortened.
[[nodiscard]] std::string block_name(const BlockId& id);

/// Each protocol has its own names for the votes. Only HotStuff has a third.
enum class Step : std::uint8_t { kPropose, kFirstVote, kSecondVote, kThirdVote };

/// A client's command. It is signed by the node of its stamp, so that no proposer can use up another node's
/// stamps.
struct Request {
  kv::RequestStamp stamp;
  Bytes command;
  Bytes signature = {};
};
struct Block {
  std::uint64_t nonce = 0;  ///< so that the two copies of a twin never propose the same block
  std::vector<Request> requests;
};

/// Signed by the proposer of its round.
struct Proposal {
  Height height;
  Round round;
  Round valid_round = kNoRound;  ///< in which this block was prepared
  Bytes block;                   ///< encoded
  Bytes signature = {};
  BlockId id = {};  ///< not encoded: the receiver computes it
};
struct Vote {
  Step step = Step::kFirstVote;
  Height height;
  Round round;
  BlockId block;
  NodeId voter;
  Bytes signature = {};
  std::uint32_t arrivals = 1;  ///< not encoded: how often this node has received it
};
/// A block, and the quorum of votes that proves that it was decided.
struct Decision {
  Height height;
  Bytes block;
  std::vector<Vote> votes;
};
/// A block, and the round in which a quorum cast its first vote for it. Tendermint calls that a polka.
struct Prepared {
  Round round = kNoRound;
  BlockId block = {};
};

struct Requests {
  std::vector<Request> requests;
};
struct Votes {
  std::vector<Vote> votes;
};
/// Asks for the decisions from this height on.
struct CatchUp {
  Height height;
};
struct Decisions {
  std::vector<Decision> decisions;
  bool more = false;  ///< the sender has later ones too
};
/// From a node whose height stalls. It asks what the receiver holds of these rounds.
struct Probe {
  std::uint64_t number = 0;  ///< counted by the sender
  Height height;
  Round round;
  Round valid_round = kNoRound;
};
struct Holdings {
  std::uint64_t probe = 0;
  Height height;                            ///< the sender's open one
  std::vector<std::uint64_t> fingerprints;  ///< of proposals, votes, and the prober's requests; ascending
};
/// The sender votes in no earlier view from now on.
struct ViewChange {
  Round view;
  Height height;      ///< the sender's open one
  Prepared prepared;  ///< the latest at that height
  NodeId sender;
  Bytes signature = {};
  std::vector<Vote> proof = {};  ///< of `prepared`
};
/// PBFT's new primary proves with it which block it must propose.
struct NewView {
  Round view;
  std::vector<ViewChange> changes;
  Bytes signature = {};
};
using Message =
    std::variant<Requests, Proposal, Votes, CatchUp, Decisions, Probe, Holdings, ViewChange, NewView>;

/// What a node must remember of the open height.
struct RoundRecord {
  Height height;
  Round round;
  Prepared locked;
  Prepared valid;
  std::vector<Proposal> proposals = {};
  std::vector<Vote> votes = {};
};

/// Where a view takes over from the earlier ones. They have decided all lower heights, and no higher one.
struct ViewStart {
  Height height;
  Prepared prepared = {};  ///< the only block that they may have decided at `height`
};
/// What a node must remember of its view, which outlasts the height.
struct ViewRecord {
  Round view;
  bool started = true;  ///< false: it does not know `start` yet
  ViewStart start = {};
  ViewChange own = {};  ///< its latest; of view 0 if it has sent none
};

[[nodiscard]] Bytes encode(const Message& message);
[[nodiscard]] Bytes encode_block(const Block& block);
[[nodiscard]] Bytes encode_decision(const Decision& decision);
[[nodiscard]] Bytes encode_record(const RoundRecord& record);
[[nodiscard]] Bytes encode_view_record(const ViewRecord& record);

// None: no Byzantine core made it. The blocks in what is returned can be decoded.
[[nodiscard]] std::optional<Message> decode_message(std::string_view bytes);
[[nodiscard]] std::optional<Block> decode_block(std::string_view bytes);
[[nodiscard]] std::optional<Decision> decode_decision(std::string_view bytes);
[[nodiscard]] std::optional<RoundRecord> decode_record(std::string_view bytes);
[[nodiscard]] std::optional<ViewRecord> decode_view_record(std::string_view bytes);

/// What the signature covers. Requires: the proposal has its id.
[[nodiscard]] Bytes signed_text(const Proposal& proposal);
[[nodiscard]] Bytes signed_text(const Request& request);
[[nodiscard]] Bytes signed_text(const Vote& vote);
[[nodiscard]] Bytes signed_text(const ViewChange& change);
[[nodiscard]] Bytes signed_text(const NewView& new_view);

}  // namespace ordeal::bft
