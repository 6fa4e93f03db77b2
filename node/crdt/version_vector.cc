#include "node/crdt/version_vector.h"

#include "common/byte_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::crdt {
namespace {

constexpr unsigned kChanceBits = 48;
constexpr std::uint8_t kTokenFormat = 1;
constexpr std::size_t kUsualActors = 8;

std::uint64_t mark_of(Actor actor, std::uint64_t count) {
  std::uint64_t mixed = (actor.value() ^ (actor.value() >> 31)) * 0x9E3779B97F4A7C15U + count;
  mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9U;
  mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EBU;
  return mixed ^ (mixed >> 31);
}

}  // namespace

Actor make_actor(NodeId node, std::uint64_t chance) {
  return Actor((std::uint64_t{node.value()} << kChanceBits) | (chance >> (64 - kChanceBits)));
}

NodeId node_of(Actor actor) {
  return NodeId(static_cast<std::uint32_t>(actor.value() >> kChanceBits));
}

std::string to_text(const Dot& dot) {
  return fmt::format("{}/{}", node_name(node_of(dot.actor)), dot.count);
}

bool VersionVector::covers(const VersionVector& other) const {
  auto own = counts_.begin();
  for (const Dot& dot : other.counts_) {
    while (own != counts_.end() && Before()(*own, dot.actor)) ++own;
    if (own == counts_.end() || own->actor != dot.actor || own->count < dot.count) return false;
  }
  return true;
}

void VersionVector::raise(const Dot& dot) {
  if (dot.count == 0) return;
  if (counts_.empty()) counts_.reserve(kUsualActors);
  auto own = std::lower_bound(counts_.begin(), counts_.end(), dot.actor, Before());
  if (own == counts_.end() || own->actor != dot.actor) own = counts_.insert(own, {dot.actor, 0});
  if (own->count >= dot.count) return;
  if (own->count > 0) mark_ ^= mark_of(dot.actor, own->count);
  sum_ += dot.count - own->count;
  own->count = dot.count;
  mark_ ^= mark_of(dot.actor, dot.count);
}

void VersionVector::drop_covered(const VersionVector& other) {
  std::erase_if(counts_, [&](const Dot& dot) {
    if (!other.covers(dot)) return false;
    sum_ -= dot.count;
    mark_ ^= mark_of(dot.actor, dot.count);
    return true;
  });
}

void VersionVector::join(const VersionVector& other) {
  for (const auto& [actor, count] : other.counts_) raise({actor, count});
}

void encode(Encoder& out, const VersionVector& vector) {
  out.u32(static_cast<std::uint32_t>(vector.counts().size()));
  for (const auto& [actor, count] : vector.counts()) {
    out.id(actor);
    out.u64(count);
  }
}

VersionVector decode_vector(Decoder& in) {
  VersionVector vector;
  const std::uint32_t size = in.count(16);
  for (std::uint32_t i = 0; i < size && in.ok(); ++i) {
    const auto actor = in.id<Actor>();
    const std::uint64_t count = in.u64();
    if (count == 0 || (!vector.empty() && actor <= vector.counts().back().actor)) in.fail();
    if (in.ok()) vector.raise({actor, count});
  }
  return vector;
}

std::string to_token(const VersionVector& vector) {
  Encoder out;
  out.u8(kTokenFormat);
  encode(out, vector);
  return to_base64(out.data());
}

std::optional<VersionVector> parse_token(std::string_view token) {
  const auto bytes = decode_base64(token);
  if (!bytes) return std::nullopt;
  Decoder in(*bytes);
  if (in.u8() != kTokenFormat) in.fail();
  VersionVector vector = decode_vector(in);
  return in.finished() ? std::optional(std::move(vector)) : std::nullopt;
}

}  // namespace ordeal::crdt
