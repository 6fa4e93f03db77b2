#pragma once
// The UDP port over which agents show each other which directions work. Its datagrams come from a peer's own
// address and pass the same INPUT chain as the packets of the system under test. Runs on the I/O thread
// alone.

#include "common/result.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/probe_table.h"

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <random>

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
  void time_from_sending() { times_from_sending_ = true; }
  /// Binds one socket for each family in which this node has an address, and starts to receive.
  [[nodiscard]] Status open();
  /// The same members with other addresses. Binds anew when this node's have changed.
  [[nodiscard]] Status set_peers(Peers peers, NodeId self);
  [[nodiscard]] const Peers& peers() const { return peers_; }

  /// Sends `count` datagrams to every peer in every family, each with so much padding. Gives how many left
  /// for each.
  [[nodiscard]] Arrivals emit(std::uint64_t nonce, std::uint32_t count, std::uint32_t padding);
  void collect(std::uint64_t nonce, Expectation expectation, Collected collected);
  /// Asks every peer for `count` datagrams and collects them.
  void reach(std::uint32_t count, Duration timeout, Collected collected);

 private:
  struct Receiver;
  struct Waiter;

  Status open_family(Family family);
  void receive(Receiver& receiver);
  void take(Receiver& receiver, std::size_t size);
  std::uint64_t send(Family family, NodeId peer, const ProbeDatagram& datagram, std::uint32_t count);
  void look(const std::shared_ptr<Waiter>& waiter);
  void finish(const std::shared_ptr<Waiter>& waiter);

  boost::asio::io_context& io_;
  Peers peers_;
  NodeId self_;
  std::uint16_t port_;
  Metrics& metrics_;
  ProbeTable table_;
  std::list<Receiver> receivers_;
  std::list<Receiver> closed_;  ///< of earlier addresses; a handler may still refer to one
  std::list<std::shared_ptr<Waiter>> waiters_;
  std::random_device nonces_;
  bool times_from_sending_ = false;  ///< then the last bytes of the padding are that time
};

}  // namespace ordeal::agent
