#include "node/quorum/message.h"

#include "common/fields.h"

#include <tuple>

namespace ordeal::quorum {
namespace {

/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(Stamp& s) { return std::tie(s.counter, s.writer, s.life); }
  static auto of(Copy& c) { return std::tie(c.stamp, c.value); }
  static auto of(Message& m) { return std::tie(m.kind, m.life, m.number, m.key, m.copy); }

  static bool is_sound(const Message& m) { return static_cast<std::size_t>(m.kind) < kKindNames.size(); }
};

using Codec = FieldCodec<Layout>;

}  // namespace

std::string_view to_text(Kind kind) {
  return kKindNames[static_cast<std::size_t>(kind)];
}

Bytes encode(const Message& message) {
  return Codec::encode(message);
}
Bytes encode_copy(const Copy& copy) {
  return Codec::encode(copy);
}
std::optional<Message> decode_message(std::string_view bytes) {
  return Codec::decode<Message>(bytes);
}
std::optional<Copy> decode_copy(std::string_view bytes) {
  return Codec::decode<Copy>(bytes);
}

}  // namespace ordeal::quorum
