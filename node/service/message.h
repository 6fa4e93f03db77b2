#pragma once
// The two messages between service nodes: a call and its response. Neither is ever sent again. A lost one
// makes the call time out.
//
//   call:     u8 1, u64 life, u64 number, i64 timeout, u64 node, u64 life, u64 number, u64 floor, bytes
//   command response: u8 2, u64 life, u64 number, bool ok, bytes reply

#include "common/ids.h"
#include "common/time.h"
#include "node/kv/request_notes.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

namespace ordeal::service {

struct Call {
  std::uint64_t life = 0;    ///< of the caller's process
  std::uint64_t number = 0;  ///< of the caller's request, within that life
  Duration timeout;          ///< how long the caller will wait
  kv::RequestStamp origin;   ///< from the node that took the client's request, passed on unchanged
  Bytes command;             ///< encoded kv::Command; empty: the callee only does its work

  friend bool operator==(const Call&, const Call&) = default;
};

struct Response {
  std::uint64_t life = 0;  ///< as in the call
  std::uint64_t number = 0;
  bool ok = false;
  Bytes reply;  ///< encoded kv::Reply, if the call had a command and succeeded

  friend bool operator==(const Response&, const Response&) = default;
};

using Message = std::variant<Call, Response>;

[[nodiscard]] Bytes encode(const Call& call);
[[nodiscard]] Bytes encode(const Response& response);
/// None: the bytes are not a message of this protocol.
[[nodiscard]] std::optional<Message> decode_message(std::string_view payload);

}  // namespace ordeal::service
