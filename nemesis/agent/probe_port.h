#pragma once
// The UDP port over which agents show each other which directions work. Its datagrams come from a peer's own
// address and pass the same INPUT chain as the packets of the system under test. Runs on the I/O thread
// alone.

#include "common/result.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/probe_table.h"

#include <cstdint>
#include <functional>
#include <memory>

namespace boost::asio {
class io_context;
}

namespace ordeal::agent {

class ProbePort {
 public:
  /// What had arrived, and whether all that was expected had.
  struct Collection {
    Arrivals arrivals;
    boost::json::object timings;  ///< ProbeTable::timings
    bool complete = false;
  };
  using Collected = std::function<void(Collection collection)>;

  ProbePort(boost::asio::io_context& io, Peers peers, NodeId self, std::uint16_t port, Metrics& metrics);
  ProbePort(const ProbePort&) = delete;
  ProbePort& operator=(const ProbePort&) = delete;
  ~ProbePort();

  /// Counts a datagram's delay from its sending, because tc erases the kernel's time of its arrival.
  /// Requires: all agents do so, and share one clock.
  void time_from_sending();
  /// Binds one socket for each family in which this node has an address, and starts to receive.
  [[nodiscard]] Status open();
  /// The same members with other addresses. Binds anew when this node's have changed.
  [[nodiscard]] Status set_peers(Peers peers, NodeId self);
  [[nodiscard]] const Peers& peers() const;

  /// Sends `count` datagrams to every peer in every family, each with so much padding. Gives how many left
  /// for each.
  [[nodiscard]] Arrivals emit(std::uint64_t nonce, std::uint32_t count, std::uint32_t padding);
  void collect(std::uint64_t nonce, const Expectation& expectation, Collected collected);
  /// Asks every peer for `count` datagrams and collects them.
  void reach(std::uint32_t count, Duration timeout, Collected collected);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace ordeal::agent
