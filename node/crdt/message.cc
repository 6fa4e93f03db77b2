#include "node/crdt/message.h"

#include "common/fields.h"
#include "node/node_list.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <tuple>
#include <utility>

namespace ordeal::crdt {
namespace {

/// The kind byte of a message is its index plus this.
constexpr std::uint8_t kFirstKind = 1;

/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(Delta& d) { return std::tie(d.dot.actor, d.dot.count, d.stamp, d.needs, d.changes); }
  static auto of(Digest& m) {
    return std::tie(m.life, m.number, m.since, m.has, m.state, m.heard_life, m.heard_number);
  }
  static auto of(Deltas& m) { return std::tie(m.deltas); }
  static auto of(StatePart& m) { return std::tie(m.transfer, m.offset, m.last, m.bytes); }
  static auto of(StateWanted& m) { return std::tie(m.transfer, m.offset); }
  static auto of(RightsWanted& m) { return std::tie(m.key, m.actor, m.amount); }

  static void put(Encoder& out, const VersionVector& vector) { encode(out, vector); }
  static void get(Decoder& in, VersionVector& vector) { vector = decode_vector(in); }
  static void put(Encoder& out, const Change& change) { encode(out, change); }
  static void get(Decoder& in, Change& change) { change = decode_change(in); }

  static bool is_sound(const Delta& d) { return d.dot.count != 0; }
  static bool is_sound(const RightsWanted& m) { return m.amount > 0; }
};

using Codec = FieldCodec<Layout>;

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

Bytes encode_update(const Delta& delta) {
  return Codec::encode(delta);
}

Bytes encode(const Message& message) {
  Encoder out;
  out.u8(static_cast<std::uint8_t>(kFirstKind + message.index()));
  std::visit([&out](const auto& body) { Codec::put(out, body); }, message);
  const auto* digest = std::get_if<Digest>(&message);
  if (digest != nullptr && !digest->removed.empty()) node_list::encode_nodes(out, digest->removed);
  return std::move(out).take();
}

Bytes encode_updates(std::span<const Bytes> updates) {
  Encoder out;
  out.u8(kFirstKind + kIndexIn<Deltas, Message>);
  out.u32(static_cast<std::uint32_t>(updates.size()));
  for (const Bytes& update : updates) out.raw(update);
  return std::move(out).take();
}

std::optional<Message> decode_message(std::string_view payload) {
  Decoder in(payload);
  Message message;
  Codec::get_alternative(in, static_cast<std::uint8_t>(in.u8() - kFirstKind), message);
  auto* digest = std::get_if<Digest>(&message);
  if (digest != nullptr && !in.at_end()) digest->removed = node_list::decode_nodes(in);
  return in.finished() ? std::optional(std::move(message)) : std::nullopt;
}

std::span<const std::string_view> kind_names() {
  static constexpr std::array<std::string_view, 5> kNames = {"digest", "deltas", "state-part", "state-wanted",
                                                             "rights-wanted"};
  return kNames;
}

std::string_view kind_name(const Message& message) {
  return kind_names()[message.index()];
}

std::string to_text(const Message& message) {
  return std::visit([](const auto& body) { return words(body); }, message);
}

}  // namespace ordeal::crdt
