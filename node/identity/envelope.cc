#include "node/identity/envelope.h"

namespace ordeal {
namespace {

// The first byte of a payload. That of a bare message is its core's wire version, which is small.
constexpr std::uint8_t kEnvelopeTag = 0xf0;
constexpr std::uint8_t kInquiryTag = 0xf1;
constexpr std::uint8_t kIntroductionTag = 0xf2;
constexpr std::uint8_t kKnockTag = 0xf3;
constexpr std::size_t kEnvelopeSize = 1 + 3 * 8;

std::optional<Parcel> decode_introduction(Decoder& in) {
  Introduction introduction;
  introduction.from = in.id<FolderId>();
  introduction.to = in.id<FolderId>();
  introduction.past = static_cast<Introduction::Past>(in.u8());
  introduction.cluster = in.id<ClusterId>();
  introduction.has_leader = in.boolean();
  introduction.is_lost = in.boolean();
  for (std::uint32_t left = in.count(5); left > 0; --left) {
    const NodeId node(in.u32());
    introduction.awaited[node] = in.u8();
  }
  introduction.founders = decode_folders(in);
  if (!in.finished() || introduction.past > Introduction::Past::kMember) return std::nullopt;
  return introduction;
}

}  // namespace

Bytes seal(ClusterId cluster, FolderId from, FolderId to, Bytes body) {
  if (cluster == ClusterId() && from == FolderId() && to == FolderId()) return body;
  Encoder out;
  out.u8(kEnvelopeTag);
  out.id(cluster);
  out.id(from);
  out.id(to);
  out.raw(body);
  return std::move(out).take();
}

Bytes encode(const Inquiry& inquiry) {
  Encoder out;
  out.u8(kInquiryTag);
  out.id(inquiry.from);
  return std::move(out).take();
}

Bytes encode(const Introduction& introduction) {
  Encoder out;
  out.u8(kIntroductionTag);
  out.id(introduction.from);
  out.id(introduction.to);
  out.u8(static_cast<std::uint8_t>(introduction.past));
  out.id(introduction.cluster);
  out.boolean(introduction.has_leader);
  out.boolean(introduction.is_lost);
  out.u32(static_cast<std::uint32_t>(introduction.awaited.size()));
  for (const auto& [node, hops] : introduction.awaited) {
    out.u32(node.value());
    out.u8(hops);
  }
  encode_folders(out, introduction.founders);
  return std::move(out).take();
}

Bytes encode(const Knock& /*knock*/) {
  return {static_cast<char>(kKnockTag)};
}

std::optional<Parcel> decode_parcel(std::string_view payload) {
  Decoder in(payload);
  const std::uint8_t tag = in.u8();
  if (tag == kIntroductionTag) return decode_introduction(in);
  if (tag == kKnockTag) return in.finished() ? std::optional<Parcel>(Knock()) : std::nullopt;
  if (tag == kInquiryTag) {
    const Inquiry inquiry{in.id<FolderId>()};
    if (!in.finished() || inquiry.from == FolderId()) return std::nullopt;
    return inquiry;
  }
  if (tag != kEnvelopeTag) return Envelope{.cluster = {}, .from = {}, .to = {}, .body = payload};
  Envelope envelope{in.id<ClusterId>(), in.id<FolderId>(), in.id<FolderId>(), {}};
  if (!in.ok()) return std::nullopt;
  envelope.body = payload.substr(kEnvelopeSize);
  return envelope;
}

std::string to_text(const Introduction& introduction) {
  if (introduction.past == Introduction::Past::kNone) return "the sender is empty too";
  if (introduction.past == Introduction::Past::kLost) return "the sender has lost its data";
  return introduction.has_leader ? "the cluster has a leader" : "the cluster has no leader";
}

}  // namespace ordeal
