#pragma once
// How a host tells a core with changing members that a node has connected which its flags do not name. An
// empty node then founds no cluster before that node has answered. See node/identity/README.md.

#include "node/protocol.h"

namespace ordeal {

[[nodiscard]] PeerMessage knock_of(NodeId node);

}  // namespace ordeal
