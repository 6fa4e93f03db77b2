#pragma once
// What nodes tell each other of their identity, and its binary form. A core's message travels in an envelope
// that names the cluster and both folders. If all three ids are 0, the message travels bare.

#include "node/identity/folders.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace ordeal {

struct Envelope {
  ClusterId cluster;
  FolderId from;
  FolderId to;            ///< the folder from which the sender heard last under the receiver's name
  std::string_view body;  ///< the core's message. Empty: the sender only says which cluster it belongs to
};

/// "Is there a cluster?" A node asks this until it belongs to one.
struct Inquiry {
  FolderId from;
};

/// The host's note to its own core: the sender has connected, and the flags do not name it.
struct Knock {};

/// Nodes that have not said that they are empty. Each has the number of nodes that passed its name on.
using Awaited = std::map<NodeId, std::uint8_t>;

/// The answer to an inquiry.
struct Introduction {
  enum class Past : std::uint8_t {
    kNone,    ///< the sender is empty, and knows of no cluster
    kLost,    ///< it is empty, but knows that there was a cluster
    kMember,  ///< it belongs to `cluster`
  };
  FolderId from;
  FolderId to;  ///< of the inquiry
  Past past = Past::kNone;
  ClusterId cluster;
  bool has_leader = false;
  Folders founders;      ///< the cluster's first voters
  bool is_lost = false;  ///< the name of the node that has asked votes with another folder
  Awaited awaited = {};  ///< by a sender that is empty
};

using Parcel = std::variant<Envelope, Inquiry, Introduction, Knock>;

[[nodiscard]] Bytes seal(ClusterId cluster, FolderId from, FolderId to, Bytes body);
[[nodiscard]] Bytes encode(const Inquiry& inquiry);
[[nodiscard]] Bytes encode(const Introduction& introduction);
[[nodiscard]] Bytes encode(const Knock& knock);
/// None: the payload is malformed. An envelope's body points into `payload`, and is not checked.
[[nodiscard]] std::optional<Parcel> decode_parcel(std::string_view payload);

/// One line for traces.
[[nodiscard]] std::string to_text(const Introduction& introduction);

}  // namespace ordeal
