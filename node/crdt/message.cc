#include "node/crdt/message.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <utility>

namespace ordeal::crdt {
namespace {

constexpr std::size_t kDeltaSizeMin = 32;
constexpr std::size_t kChangeSizeMin = 9;
constexpr std::uint8_t kDeltasKind = 2;

void encode_body(Encoder& out, const Digest& digest) {
  out.u64(digest.life);
  out.u64(digest.number);
  out.u64(digest.since);
  encode(out, digest.has);
  out.u64(digest.state);
  out.u64(digest.heard_life);
  out.u64(digest.heard_number);
}
void encode_body(Encoder& out, const Deltas& deltas) {
  out.u32(static_cast<std::uint32_t>(deltas.deltas.size()));
  for (const Delta& delta : deltas.deltas) encode(out, delta);
}
void encode_body(Encoder& out, const StatePart& part) {
  out.u64(part.transfer);
  out.u64(part.offset);
  out.boolean(part.last);
  out.bytes(part.bytes);
}
void encode_body(Encoder& out, const StateWanted& wanted) {
  out.u64(wanted.transfer);
  out.u64(wanted.offset);
}
void encode_body(Encoder& out, const RightsWanted& wanted) {
  out.bytes(wanted.key);
  out.id(wanted.actor);
  out.i64(wanted.amount);
}

Digest decode_digest(Decoder& in) {
  Digest digest;
  digest.life = in.u64();
  digest.number = in.u64();
  digest.since = in.u64();
  digest.has = decode_vector(in);
  digest.state = in.u64();
  digest.heard_life = in.u64();
  digest.heard_number = in.u64();
  return digest;
}
Deltas decode_deltas(Decoder& in) {
  Deltas deltas;
  deltas.deltas.resize(in.count(kDeltaSizeMin));
  for (Delta& delta : deltas.deltas) delta = decode_delta(in);
  return deltas;
}
StatePart decode_state_part(Decoder& in) {
  StatePart part;
  part.transfer = in.u64();
  part.offset = in.u64();
  part.last = in.boolean();
  part.bytes = in.bytes();
  return part;
}
StateWanted decode_state_wanted(Decoder& in) {
  StateWanted wanted;
  wanted.transfer = in.u64();
  wanted.offset = in.u64();
  return wanted;
}
RightsWanted decode_rights_wanted(Decoder& in) {
  RightsWanted wanted;
  wanted.key = in.bytes();
  wanted.actor = in.id<Actor>();
  wanted.amount = in.i64();
  if (wanted.amount <= 0) in.fail();
  return wanted;
}

std::string words(const Digest& digest) {
  std::vector<std::string> counts;
  for (const auto& [actor, count] : digest.has.counts()) counts.push_back(to_text(Dot{actor, count}));
  return fmt::format("has {}", counts.empty() ? "nothing new" : fmt::format("{}", fmt::join(counts, ", ")));
}
std::string words(const Deltas& deltas) {
  if (deltas.deltas.empty()) return "none";
  const std::string first = to_text(deltas.deltas.front().dot);
  const std::string last = to_text(deltas.deltas.back().dot);
  return first == last ? first : fmt::format("{} updates, {} to {}", deltas.deltas.size(), first, last);
}
std::string words(const StatePart& part) {
  return fmt::format("{} bytes from {}{}", part.bytes.size(), part.offset, part.last ? ", the last" : "");
}
std::string words(const StateWanted& wanted) {
  return fmt::format("from {}", wanted.offset);
}
std::string words(const RightsWanted& wanted) {
  return fmt::format("{} of a counter", wanted.amount);
}

}  // namespace

void encode(Encoder& out, const Delta& delta) {
  out.id(delta.dot.actor);
  out.u64(delta.dot.count);
  out.id(delta.stamp);
  encode(out, delta.needs);
  out.u32(static_cast<std::uint32_t>(delta.changes.size()));
  for (const Change& change : delta.changes) encode(out, change);
}

Bytes encode_update(const Delta& delta) {
  Encoder out;
  encode(out, delta);
  return std::move(out).take();
}

Delta decode_delta(Decoder& in) {
  Delta delta;
  delta.dot.actor = in.id<Actor>();
  delta.dot.count = in.u64();
  delta.stamp = in.id<Stamp>();
  delta.needs = decode_vector(in);
  delta.changes.resize(in.count(kChangeSizeMin));
  for (Change& change : delta.changes) change = decode_change(in);
  if (delta.dot.count == 0) in.fail();
  return delta;
}

Bytes encode(const Message& message) {
  Encoder out;
  out.u8(static_cast<std::uint8_t>(message.index() + 1));
  std::visit([&out](const auto& body) { encode_body(out, body); }, message);
  return std::move(out).take();
}

Bytes encode_updates(std::span<const Bytes> updates) {
  Encoder out;
  out.u8(kDeltasKind);
  out.u32(static_cast<std::uint32_t>(updates.size()));
  for (const Bytes& update : updates) out.raw(update);
  return std::move(out).take();
}

std::optional<Message> decode_message(std::string_view payload) {
  Decoder in(payload);
  Message message;
  switch (in.u8()) {
    case 1:
      message = decode_digest(in);
      break;
    case kDeltasKind:
      message = decode_deltas(in);
      break;
    case 3:
      message = decode_state_part(in);
      break;
    case 4:
      message = decode_state_wanted(in);
      break;
    case 5:
      message = decode_rights_wanted(in);
      break;
    default:
      return std::nullopt;
  }
  return in.finished() ? std::optional(std::move(message)) : std::nullopt;
}

std::string_view kind_name(const Message& message) {
  constexpr std::array<std::string_view, 5> kNames = {"digest", "deltas", "state-part", "state-wanted",
                                                      "rights-wanted"};
  return kNames[message.index()];
}

std::string to_text(const Message& message) {
  return std::visit([](const auto& body) { return words(body); }, message);
}

}  // namespace ordeal::crdt
