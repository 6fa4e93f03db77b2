#pragma once
// The client of a Maelstrom node: it turns an operation into a message body, and the reply into an outcome. A
// request's `method` is kMaelstromRequest, its `target` is the client's name, and its `body` lacks `msg_id`,
// which the host adds. A reply is the whole message.

#include "common/client.h"

#include <memory>
#include <string>
#include <string_view>

namespace ordeal {

inline constexpr const char* kMaelstromRequest = "message";
/// A request for the host itself, which answers once every node is initialised.
inline constexpr const char* kMaelstromReady = "ready";

/// The error of an operation whose reply breaks the protocol starts with this. A sentence follows.
inline constexpr std::string_view kMalformedReply = "malformed reply: ";

struct MaelstromClientOptions {
  std::string workload;  ///< Maelstrom's name for it
  std::string name;      ///< "c7"
  NodeId home;           ///< the only node that it asks
  Duration timeout;      ///< of each request
};

[[nodiscard]] std::unique_ptr<Client> make_maelstrom_client(MaelstromClientOptions options);

}  // namespace ordeal
