#include "node/bft/message.h"

#include "common/fields.h"

#include <algorithm>
#include <tuple>

namespace ordeal::bft {
namespace {

/// Far more than any cluster reaches. It keeps sums of rounds from overflowing.
constexpr Round kRoundMax{std::int64_t{1} << 40};

/// Enough for any hash. A liar's vote is stored and passed on, so it must be short.
constexpr std::size_t kBlockIdBytesMax = 64;

/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(kv::RequestStamp& s) { return std::tie(s.node, s.life, s.number, s.floor); }
  static auto of(Request& r) { return std::tie(r.stamp, r.command, r.signature); }
  static auto of(Proposal& p) { return std::tie(p.height, p.round, p.valid_round, p.block, p.signature); }
  static auto of(Vote& v) { return std::tie(v.step, v.height, v.round, v.block, v.voter, v.signature); }
  static auto of(Decision& d) { return std::tie(d.height, d.block, d.votes); }
  static auto of(Requests& r) { return std::tie(r.requests); }
  static auto of(Votes& v) { return std::tie(v.votes); }
  static auto of(CatchUp& c) { return std::tie(c.height); }
  static auto of(Decisions& d) { return std::tie(d.decisions, d.more); }
  static auto of(Probe& p) { return std::tie(p.number, p.height, p.round, p.valid_round); }
  static auto of(Holdings& h) { return std::tie(h.probe, h.height, h.fingerprints); }
  static auto of(ViewChange& c) {
    return std::tie(c.view, c.height, c.prepared, c.sender, c.signature, c.proof);
  }
  static auto of(NewView& n) { return std::tie(n.view, n.changes, n.signature); }
  static auto of(ViewStart& s) { return std::tie(s.height, s.prepared); }
  static auto of(ViewRecord& r) { return std::tie(r.view, r.started, r.start, r.own); }
  static auto of(Prepared& p) { return std::tie(p.round, p.block); }
  static auto of(RoundRecord& r) {
    return std::tie(r.height, r.round, r.locked, r.valid, r.proposals, r.votes);
  }

  static void put(Encoder& out, const Block& block);
  static void get(Decoder& in, Block& block);

  static bool is_round(Round round) { return Round() <= round && round <= kRoundMax; }
  static bool is_sound(const Proposal& p) {
    return is_round(p.round) && kNoRound <= p.valid_round && p.valid_round < p.round && decode_block(p.block);
  }
  static bool is_sound(const Vote& v) {
    return is_round(v.round) && Step::kFirstVote <= v.step && v.step <= Step::kThirdVote &&
           v.block.size() <= kBlockIdBytesMax;
  }
  static bool is_sound(const ViewChange& c) {
    return is_round(c.view) && kNoRound <= c.prepared.round && c.prepared.round < c.view;
  }
  static bool is_sound(const NewView& n) { return is_round(n.view); }
  static bool is_sound(const Decision& d) { return decode_block(d.block).has_value(); }
  static bool is_sound(const Probe& p) { return is_round(p.round); }
  static bool is_sound(const Holdings& h) { return std::ranges::is_sorted(h.fingerprints); }
};

using Codec = FieldCodec<Layout>;

/// The signatures come last, because the stored blocks of version 1 end before them.
void Layout::put(Encoder& out, const Block& block) {
  Codec::put(out, block.nonce, static_cast<std::uint32_t>(block.requests.size()));
  for (const Request& request : block.requests) Codec::put(out, request.stamp, request.command);
  for (const Request& request : block.requests) Codec::put(out, request.signature);
}

void Layout::get(Decoder& in, Block& block) {
  block.nonce = in.u64();
  for (std::uint32_t left = in.count(1); left > 0 && in.ok(); --left) {
    Request& request = block.requests.emplace_back();
    Codec::get(in, request.stamp);
    Codec::get(in, request.command);
  }
  if (in.at_end()) return;
  for (Request& request : block.requests) Codec::get(in, request.signature);
}

}  // namespace

Bytes encode(const Message& message) {
  return Codec::encode(message);
}
Bytes encode_block(const Block& block) {
  return Codec::encode(block);
}
Bytes encode_decision(const Decision& decision) {
  return Codec::encode(decision);
}
Bytes encode_record(const RoundRecord& record) {
  return Codec::encode(record);
}
Bytes encode_view_record(const ViewRecord& record) {
  return Codec::encode(record);
}

std::optional<Message> decode_message(std::string_view bytes) {
  return Codec::decode<Message>(bytes);
}
std::optional<Block> decode_block(std::string_view bytes) {
  return Codec::decode<Block>(bytes);
}
std::optional<Decision> decode_decision(std::string_view bytes) {
  return Codec::decode<Decision>(bytes);
}
std::optional<RoundRecord> decode_record(std::string_view bytes) {
  return Codec::decode<RoundRecord>(bytes);
}
std::optional<ViewRecord> decode_view_record(std::string_view bytes) {
  return Codec::decode<ViewRecord>(bytes);
}

Bytes signed_text(const Proposal& proposal) {
  return Codec::encode(Step::kPropose, proposal.height, proposal.round, proposal.id, proposal.valid_round);
}

Bytes signed_text(const Vote& vote) {
  return Codec::encode(vote.step, vote.height, vote.round, vote.block);
}

// The first byte differs from every step, so that no signature fits two kinds of message.
Bytes signed_text(const ViewChange& change) {
  return 'v' + Codec::encode(change.view, change.height, change.prepared);
}

Bytes signed_text(const Request& request) {
  return 'r' + Codec::encode(request.stamp, request.command);
}

Bytes signed_text(const NewView& new_view) {
  return 'n' + Codec::encode(new_view.view, new_view.changes);
}

}  // namespace ordeal::bft
