#include "nemesis/agent/probe_port.h"

#include "common/codec.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <spdlog/spdlog.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace ordeal::agent {
namespace {

using boost::asio::ip::udp;
using boost::system::error_code;

constexpr int kReceiveBufferSize = 4 * 1024 * 1024;
/// What is sent around a datagram: headers of IPv4 or IPv6, and UDP.
std::size_t packet_size(Family family, std::size_t datagram) {
  return datagram + (family == Family::kIpv4 ? 28 : 48);
}
// A request that is lost on its way would look like a cut in the other direction.
constexpr int kRequestsSent = 3;
constexpr std::uint32_t kTimeBytes = 8;

/// How long ago the datagram that was last read from the socket reached the network interface. Packet faults
/// hold a packet between that moment and the socket, so this is their delay alone. It includes neither the
/// link's own latency nor the sender's clock. The first call makes the kernel stamp packets.
Duration time_since_arrival(int socket) {
  timespec arrival{};
  if (::ioctl(socket, SIOCGSTAMPNS, &arrival) != 0) return {};
  const WallTime arrived((seconds(arrival.tv_sec) + Duration(arrival.tv_nsec)).ns());
  return std::max(os::now().wall - arrived, Duration());
}

}  // namespace

/// One family's socket with the datagram being received.
struct ProbePort::Receiver {
  Receiver(boost::asio::io_context& io, Family its_family) : family(its_family), socket(io) {}

  Family family;
  udp::socket socket;
  udp::endpoint source;
  std::array<char, 2048> buffer{};  // larger datagrams are cut off and so refused
};

/// One collect that has not been answered.
struct ProbePort::Waiter {
  std::uint64_t nonce;
  Expectation expectation;
  Collected collected;
  boost::asio::steady_timer timeout;
  boost::asio::steady_timer settle;
  bool settling = false;
};

ProbePort::ProbePort(boost::asio::io_context& io, Peers peers, NodeId self, std::uint16_t port,
                     Metrics& metrics)
    : io_(io), peers_(std::move(peers)), self_(self), port_(port), metrics_(metrics), table_(peers_, self) {}

ProbePort::~ProbePort() = default;

Status ProbePort::open() {
  for (const Family family : kFamilies) {
    if (peers_.at(self_).of(family).empty()) continue;
    if (Status opened = open_family(family); !opened) return opened;
  }
  return {};
}

Status ProbePort::set_peers(Peers peers, NodeId self) {
  const bool moved = peers.at(self) != peers_.at(self_);
  self_ = self;
  peers_ = std::move(peers);
  table_.set_peers(peers_, self_);
  if (!moved) return {};
  error_code ignored;  // closed either way
  for (Receiver& receiver : receivers_) receiver.socket.close(ignored);
  closed_.splice(closed_.end(), receivers_);
  Status opened = open();
  if (!opened) peers_.at(self_) = {};  // so that the same request tries again
  return opened;
}

Status ProbePort::open_family(Family family) {
  Receiver& receiver = receivers_.emplace_back(io_, family);
  const std::string& own = peers_.at(self_).of(family).front();
  const auto address = boost::asio::ip::make_address(own);
  error_code error;
  receiver.socket.open(address.is_v4() ? udp::v4() : udp::v6(), error);
  if (error && family == Family::kIpv6) {
    // The kernel has no IPv6: nothing can arrive that way, and the probes will show just that.
    spdlog::warn("IPv6 is not available ({}). Probing IPv4 only", error.message());
    receivers_.pop_back();
    return {};
  }
  const int socket = receiver.socket.native_handle();
  const int yes = 1;
  // An address that is still being checked for duplicates, or is set later, can be bound already.
  if (address.is_v4())
    setsockopt(socket, IPPROTO_IP, IP_FREEBIND, &yes, sizeof yes);
  else
    setsockopt(socket, IPPROTO_IPV6, IPV6_FREEBIND, &yes, sizeof yes);
  if (setsockopt(socket, SOL_SOCKET, SO_RCVBUFFORCE, &kReceiveBufferSize, sizeof kReceiveBufferSize) != 0)
    setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &kReceiveBufferSize, sizeof kReceiveBufferSize);
  time_since_arrival(socket);
  if (!error) receiver.socket.bind({address, port_}, error);
  if (error)
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot listen for probes on {} port {}/udp: {}", own, port_, error.message())};
  receive(receiver);
  return {};
}

void ProbePort::receive(Receiver& receiver) {
  receiver.socket.async_receive_from(
      boost::asio::buffer(receiver.buffer), receiver.source,
      [this, &receiver](error_code error, std::size_t size) {
        if (error == boost::asio::error::operation_aborted || !receiver.socket.is_open()) return;
        if (error) spdlog::warn("receiving probes: {}", error.message());
        if (!error) take(receiver, size);
        receive(receiver);
      });
}

void ProbePort::take(Receiver& receiver, std::size_t size) {
  const auto datagram = decode({receiver.buffer.data(), size});
  if (!datagram || datagram->sender == self_) return;
  const auto peer = peers_.find(datagram->sender);
  if (peer == peers_.end()) return;
  const auto& addresses = peer->second.of(receiver.family);
  // The filter knows peers by address, so a datagram counts for a peer only if it came from that peer's
  // address.
  if (std::ranges::count(addresses, receiver.source.address().to_string()) == 0) return;
  if (datagram->type == ProbeType::kRequest) {
    send(receiver.family, peer->first, {ProbeType::kProbe, self_, datagram->nonce, 0}, datagram->number);
    return;
  }
  metrics_.count_probe_received(receiver.family);
  const Duration late =
      times_from_sending_ && datagram->padding >= kTimeBytes
          ? os::monotonic_now() -
                MonotonicTime(Decoder({&receiver.buffer.at(size - kTimeBytes), kTimeBytes}).i64())
          : time_since_arrival(receiver.socket.native_handle());
  table_.record(datagram->nonce, peer->first, receiver.family, datagram->number, late, os::monotonic_now(),
                packet_size(receiver.family, size));
  const auto waiters = waiters_;  // finish() takes from the list
  for (const auto& waiter : waiters) {
    if (waiter->nonce == datagram->nonce) look(waiter);
  }
}

std::uint64_t ProbePort::send(Family family, NodeId peer, const ProbeDatagram& datagram,
                              std::uint32_t count) {
  const auto receiver = std::ranges::find(receivers_, family, &Receiver::family);
  if (receiver == receivers_.end()) return 0;
  const udp::endpoint to(boost::asio::ip::make_address(peers_.at(peer).of(family).front()), port_);
  std::uint64_t sent = 0;
  ProbeDatagram numbered = datagram;
  if (times_from_sending_) numbered.padding = std::max(numbered.padding, kTimeBytes);
  for (std::uint32_t i = 0; i < count; ++i) {
    if (datagram.type == ProbeType::kProbe) numbered.number = i;
    Bytes bytes = encode(numbered);
    if (times_from_sending_) {
      Encoder time;
      time.i64(os::monotonic_now().ns());
      bytes.replace(bytes.size() - kTimeBytes, kTimeBytes, time.data());
    }
    error_code error;
    receiver->socket.send_to(boost::asio::buffer(bytes), to, 0, error);
    if (error) continue;  // no route, or no neighbour: the count says so
    ++sent;
    metrics_.count_probe_sent(family);
  }
  return sent;
}

Arrivals ProbePort::emit(std::uint64_t nonce, std::uint32_t count, std::uint32_t padding) {
  Arrivals sent;
  for (const auto& [peer, families] : table_.links()) {
    for (const Family family : families)
      sent[peer][family] = send(family, peer, {ProbeType::kProbe, self_, nonce, 0, padding}, count);
  }
  return sent;
}

void ProbePort::collect(std::uint64_t nonce, Expectation expectation, Collected collected) {
  using boost::asio::steady_timer;
  auto waiter = std::make_shared<Waiter>(
      Waiter{nonce, std::move(expectation), std::move(collected), steady_timer(io_), steady_timer(io_)});
  waiters_.push_back(waiter);
  waiter->timeout.expires_after(to_chrono(waiter->expectation.timeout));
  waiter->timeout.async_wait([this, waiter](error_code error) {
    if (!error) finish(waiter);
  });
  look(waiter);
}

void ProbePort::reach(std::uint32_t count, Duration timeout, Collected collected) {
  const std::uint64_t nonce = (std::uint64_t{nonces_()} << 32U) | nonces_();
  Expectation expectation{{}, count, timeout, {}};
  for (const auto& [peer, families] : table_.links()) {
    expectation.from.insert(peer);
    for (const Family family : families)
      send(family, peer, {ProbeType::kRequest, self_, nonce, count}, kRequestsSent);
  }
  collect(nonce, std::move(expectation), std::move(collected));
}

void ProbePort::look(const std::shared_ptr<Waiter>& waiter) {
  if (waiter->settling || !table_.satisfies(waiter->nonce, waiter->expectation)) return;
  waiter->settling = true;
  waiter->settle.expires_after(to_chrono(waiter->expectation.settle));
  waiter->settle.async_wait([this, waiter](error_code error) {
    if (!error) finish(waiter);
  });
}

void ProbePort::finish(const std::shared_ptr<Waiter>& waiter) {
  if (waiters_.remove(waiter) == 0) return;  // both timers had fired
  waiter->timeout.cancel();
  waiter->settle.cancel();
  waiter->collected({table_.arrivals(waiter->nonce), table_.timings(waiter->nonce),
                     table_.satisfies(waiter->nonce, waiter->expectation)});
}

}  // namespace ordeal::agent
