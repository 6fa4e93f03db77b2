#pragma once
// What Tendermint's nodes send each other and what they store, with the binary form of both. Proposals and
// votes are signed, because nodes pass on those of others.

#include "common/ids.h"
#include "node/kv/request_notes.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal::tendermint {

/// The position of a block, counted from 1.
using Height = StrongInt<struct HeightTag>;
/// One attempt to decide a height, counted from 0.
using Round = StrongInt<struct RoundTag, std::int64_t>;
inline constexpr Round kNoRound{-1};
/// The hash of an encoded block. Empty: nil.
using BlockId = Bytes;
/// The simulator's ids, shortened.
[[nodiscard]] std::string block_name(const BlockId& id);

enum class Step : std::uint8_t { kPropose, kPrevote, kPrecommit };

/// A client's command.
struct Request {
  kv::RequestStamp stamp;
  Bytes command;
};
struct Block {
  std::uint64_t nonce = 0;  ///< so that the two copies of a twin never propose the same block
  std::vector<Request> requests;
};

/// Signed by the proposer of its round.
struct Proposal {
  Height height;
  Round round;
  Round valid_round = kNoRound;  ///< in which a quorum prevoted for this block
  Bytes block;                   ///< encoded
  Bytes signature = {};
  BlockId id = {};  ///< not encoded: the receiver computes it
};
struct Vote {
  Step step = Step::kPrevote;
  Height height;
  Round round;
  BlockId block;
  NodeId voter;
  Bytes signature = {};
  std::uint32_t arrivals = 1;  ///< not encoded: how often this node has received it
};
/// A block, and the quorum of precommits that proves that it was decided.
struct Decision {
  Height height;
  Bytes block;
  std::vector<Vote> precommits;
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
using Message = std::variant<Requests, Proposal, Votes, CatchUp, Decisions, Probe, Holdings>;

/// A block, and the round in which a quorum prevoted for it.
struct Polka {
  Round round = kNoRound;
  BlockId block = {};
};
/// What a node must remember of the open height.
struct RoundRecord {
  Height height;
  Round round;
  Polka locked;
  Polka valid;
  std::vector<Proposal> proposals = {};
  std::vector<Vote> votes = {};
};

[[nodiscard]] Bytes encode(const Message& message);
[[nodiscard]] Bytes encode_block(const Block& block);
[[nodiscard]] Bytes encode_decision(const Decision& decision);
[[nodiscard]] Bytes encode_record(const RoundRecord& record);

// None: no core of this protocol made it. The blocks in what is returned can be decoded.
[[nodiscard]] std::optional<Message> decode_message(std::string_view bytes);
[[nodiscard]] std::optional<Block> decode_block(std::string_view bytes);
[[nodiscard]] std::optional<Decision> decode_decision(std::string_view bytes);
[[nodiscard]] std::optional<RoundRecord> decode_record(std::string_view bytes);

/// What the signature covers. Requires: the proposal has its id.
[[nodiscard]] Bytes signed_text(const Proposal& proposal);
[[nodiscard]] Bytes signed_text(const Vote& vote);

}  // namespace ordeal::tendermint
