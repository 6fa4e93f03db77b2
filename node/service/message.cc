#include "node/service/message.h"

#include "common/codec.h"

namespace ordeal::service {
namespace {

constexpr std::uint8_t kCallTag = 1;
constexpr std::uint8_t kResponseTag = 2;
/// Above every timeout that a node can be given. It keeps a deadline from overflowing.
constexpr Duration kCallTimeoutMax = seconds(1'000'000);

}  // namespace

Bytes encode(const Call& call) {
  Encoder out;
  out.u8(kCallTag);
  out.u64(call.life);
  out.u64(call.number);
  out.i64(call.timeout.ns());
  out.id(call.origin.node);
  out.u64(call.origin.life);
  out.u64(call.origin.number);
  out.u64(call.origin.floor);
  out.bytes(call.command);
  return std::move(out).take();
}

Bytes encode(const Response& response) {
  Encoder out;
  out.u8(kResponseTag);
  out.u64(response.life);
  out.u64(response.number);
  out.boolean(response.ok);
  out.bytes(response.reply);
  return std::move(out).take();
}

std::optional<Message> decode_message(std::string_view payload) {
  Decoder in(payload);
  const std::uint8_t tag = in.u8();
  if (tag == kCallTag) {
    Call call{in.u64(),
              in.u64(),
              Duration(in.i64()),
              {in.id<NodeId>(), in.u64(), in.u64(), in.u64()},
              Bytes(in.bytes())};
    if (in.finished() && call.timeout >= Duration() && call.timeout <= kCallTimeoutMax) return call;
  } else if (tag == kResponseTag) {
    Response response{in.u64(), in.u64(), in.boolean(), Bytes(in.bytes())};
    if (in.finished()) return response;
  }
  return std::nullopt;
}

}  // namespace ordeal::service
