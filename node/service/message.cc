#include "node/service/message.h"

#include "common/fields.h"

namespace ordeal::service {
namespace {

enum class Tag : std::uint8_t { kCall = 1, kResponse = 2 };
/// Above every timeout that a node can be given. It keeps a deadline from overflowing.
constexpr Duration kCallTimeoutMax = seconds(1'000'000);

/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(kv::RequestStamp& s) { return std::tie(s.node, s.life, s.number, s.floor); }
  static auto of(Call& c) { return std::tie(c.life, c.number, c.timeout, c.origin, c.command); }
  static auto of(Response& r) { return std::tie(r.life, r.number, r.ok, r.reply); }

  static void put(Encoder& out, Duration value) { out.i64(value.ns()); }
  static void get(Decoder& in, Duration& value) { value = Duration(in.i64()); }
  static bool is_sound(const Call& c) { return c.timeout >= Duration() && c.timeout <= kCallTimeoutMax; }
};

using Codec = FieldCodec<Layout>;

}  // namespace

Bytes encode(const Call& call) {
  return Codec::encode(Tag::kCall, call);
}

Bytes encode(const Response& response) {
  return Codec::encode(Tag::kResponse, response);
}

std::optional<Message> decode_message(std::string_view payload) {
  if (payload.starts_with(static_cast<char>(Tag::kCall))) return Codec::decode<Call>(payload.substr(1));
  if (payload.starts_with(static_cast<char>(Tag::kResponse)))
    return Codec::decode<Response>(payload.substr(1));
  return std::nullopt;
}

}  // namespace ordeal::service
