#pragma once
// The client of a Maelstrom node: it turns an operation into a message body, and the reply into an outcome. A
// request's `method` is kMaelstromRequest, its `target` is the client's name, and its `body` lacks `msg_id`,
// which the host adds. A reply is the whole message.

#include "common/client.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {

inline constexpr const char* kMaelstromRequest = "message";
/// A request for the host itself, which answers once every node is initialised.
inline constexpr const char* kMaelstromReady = "ready";
/// The operation that asks for it in a workload of the user's, which may not use this name.
inline constexpr const char* kVerbatimReady = "setup";

/// The error of an operation whose reply breaks the protocol starts with this. A sentence follows.
inline constexpr std::string_view kMalformedReply = "malformed reply: ";

/// A member of a completion whose reply breaks the protocol but could be used. It holds the same sentence.
inline constexpr const char* kIrregularReply = "irregular";

/// Why Maelstrom's schema refuses the members of a reply that may have only `payload` besides its type and
/// numbers. Empty if it accepts them. Requires: `body` is a map.
[[nodiscard]] std::string refusal_of_members(const Value& body, std::string_view payload);

/// A body whose members keep their order. Hand-made parsers rely on the order that Maelstrom prints.
using OrderedBody = std::vector<std::pair<std::string, Value>>;
[[nodiscard]] std::string print_body(const OrderedBody& body);

struct MaelstromClientOptions {
  std::string workload;   ///< Maelstrom's name for it
  std::string name;       ///< "c7"
  NodeId home;            ///< the only node that it asks
  Duration timeout;       ///< of each request
  bool verbatim = false;  ///< the workload is the user's own, so operations are sent as they are
};

[[nodiscard]] std::unique_ptr<Client> make_maelstrom_client(MaelstromClientOptions options);

}  // namespace ordeal
