#include "node/protocols/knock.h"

#include "node/identity/envelope.h"

namespace ordeal {

PeerMessage knock_of(NodeId node) {
  return {node, encode(Knock())};
}

}  // namespace ordeal
