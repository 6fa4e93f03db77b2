#pragma once
// The transport between nodes: to each peer one connection that carries our messages, from each peer those it
// opened to us. Messages to a peer that is not connected, or whose queue is full, are dropped and counted:
// protocols bear loss, and a queue that grows only makes old news. For the I/O thread alone.

#include "common/ids.h"
#include "common/result.h"
#include "node/host/addresses.h"
#include "node/host/duties/core.h"
#include "node/protocol.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace boost::asio {
class io_context;
}

namespace ordeal::host {

struct PeerStats {
  bool connected = false;
  bool disk_full = false;  ///< as the peer said last
  std::uint64_t bytes_out = 0;
  std::uint64_t bytes_in = 0;
  std::uint64_t dropped = 0;        ///< messages that were not sent
  std::uint64_t messages = 0;       ///< that the core addressed to the peer, including the dropped ones
  std::uint64_t payload_bytes = 0;  ///< of those messages, without their frames
};

struct PeersOptions {
  std::string cluster;
  NodeId self;
  Peers peers;  ///< itself is skipped
  Address listen;
  /// Flags may be older than the members. Nodes then tell each other where they are, and a node that the
  /// flags do not name becomes a peer until this process ends.
  bool admits_joiners = false;
  std::function<void(NodeId)> on_joiner = [](NodeId /*node*/) {};  ///< each time such a node connects
  Duration unacknowledged_max =
      seconds(2);  ///< then a connection is given up (a cut eats packets in silence)
  Duration backoff_min = milliseconds(50);
  Duration backoff_max = milliseconds(1000);
  /// While a peer's machine answers that nobody listens. A new process must hear of this node in time.
  Duration backoff_refused_max = milliseconds(150);
  std::size_t queue_bytes_max = 32UL * 1024 * 1024;
};

class PeerTransport {
 public:
  using OnMessage = std::function<void(PeerMessage message)>;

  PeerTransport() = default;
  PeerTransport(const PeerTransport&) = delete;
  PeerTransport& operator=(const PeerTransport&) = delete;
  virtual ~PeerTransport() = default;

  virtual void send(std::vector<Outgoing>& messages) = 0;
  /// Tells all peers, now and whenever one connects, whether the disk of this node is full.
  virtual void tell_disk_full(bool full) = 0;
  [[nodiscard]] virtual const std::map<NodeId, PeerStats>& stats() const = 0;
  /// Those of the options, and those that have joined.
  [[nodiscard]] virtual const Peers& addresses() const = 0;
  virtual void stop() = 0;
};

/// Listens and begins to connect. kUnavailable when the address cannot be bound.
[[nodiscard]] Result<std::unique_ptr<PeerTransport>> make_peer_transport(boost::asio::io_context& io,
                                                                         PeersOptions options,
                                                                         PeerTransport::OnMessage on_message);

}  // namespace ordeal::host
