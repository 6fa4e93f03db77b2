#include "nemesis/agent/links/engine.h"

#include "nemesis/agent/links/engine_wire.h"
#include "nemesis/agent/links/packet.h"
#include "nemesis/agent/links/packet_queue.h"
#include "os/clocks.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <optional>
#include <random>
#include <unordered_map>

namespace ordeal::agent {
namespace {

/// After so many packets what is due is looked after, however many more have come.
constexpr int kTakeAtOnce = 16;
constexpr int kPriority = 10;

/// "10.0.0.2" as in a packet.
std::string address_bytes(const std::string& text) {
  std::array<char, 16> bytes{};
  if (inet_pton(AF_INET, text.c_str(), bytes.data()) == 1) return {bytes.data(), 4};
  if (inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1) return {bytes.data(), 16};
  return {};
}

/// Ahead of all ordinary processes: on a busy machine a packet would be tens of milliseconds late. Where
/// neither is allowed the lateness shows it.
void hurry() {
  prctl(PR_SET_TIMERSLACK, 1UL);
  const sched_param priority{kPriority};
  if (sched_setscheduler(0, SCHED_FIFO, &priority) != 0) setpriority(PRIO_PROCESS, 0, -20);
}

class Engine {
 public:
  Engine(int socket, PacketQueue queue) : socket_(socket), queue_(std::move(queue)) {}

  void run();

 private:
  struct Peer {
    Line line;
    std::vector<LinkFault> faults;
    std::uint64_t system_packets = 0;
  };
  /// A packet of the kernel, or a second copy, which is ours.
  struct Held {
    NodeId peer;
    std::uint32_t id = 0;
    bool copy = false;
    std::vector<std::uint8_t> bytes;  ///< of a copy, or of a packet that was changed
  };

  /// kNoNode: no fault has ever named it.
  [[nodiscard]] NodeId sender_of(std::span<const std::uint8_t> packet, const PacketHeader& header) const;
  void take(std::uint32_t id, std::span<const std::uint8_t> packet);
  /// False: the agent is gone.
  bool hear();
  std::string answer(std::string_view message);
  Status set_links(std::vector<LinkFault> links);
  void refresh(MonotonicTime now);
  void release(NodeId peer);
  void let_go(const Held& held);
  void let_go_due(MonotonicTime now);
  [[nodiscard]] std::string report() const;
  [[nodiscard]] std::optional<MonotonicTime> next() const;

  int socket_;
  PacketQueue queue_;
  Rng rng_{std::random_device()()};
  std::map<NodeId, Peer> peers_;
  std::unordered_map<std::string, NodeId> by_address_;
  std::multimap<MonotonicTime, Held> held_;  ///< those due at the same moment in the order in which they came
  std::vector<Held> stuck_;
  std::map<std::string, std::int64_t> changed_;  ///< packets of the system, by active fault
  std::optional<MonotonicTime> next_deadline_;
  Lateness lateness_;
};

void Engine::run() {
  const PacketQueue::Arrived arrived = [this](std::uint32_t id, std::span<const std::uint8_t> packet) {
    take(id, packet);
  };
  for (;;) {
    std::array<pollfd, 2> polled{{{queue_.descriptor(), POLLIN, 0}, {socket_, POLLIN, 0}}};
    timespec left{};
    const timespec* limit = nullptr;
    if (const auto at = next()) {
      const std::int64_t ns = std::max<std::int64_t>(0, (*at - os::monotonic_now()).ns());
      left = {ns / 1'000'000'000, ns % 1'000'000'000};
      limit = &left;
    }
    if (ppoll(polled.data(), polled.size(), limit, nullptr) < 0 && errno != EINTR) break;
    if (next_deadline_ && *next_deadline_ <= os::monotonic_now()) refresh(os::monotonic_now());
    let_go_due(os::monotonic_now());
    if (polled[0].revents != 0) queue_.take(kTakeAtOnce, arrived);
    if (polled[1].revents != 0 && !hear()) break;
  }
  for (const auto& [id, peer] : peers_) release(id);
}

std::optional<MonotonicTime> Engine::next() const {
  if (held_.empty()) return next_deadline_;
  return std::min(held_.begin()->first, next_deadline_.value_or(held_.begin()->first));
}

/// A member with a fault of its own comes first, and then the narrowest of the other addresses.
NodeId Engine::sender_of(std::span<const std::uint8_t> packet, const PacketHeader& header) const {
  const auto member = by_address_.find(header.source);
  NodeId sender = member == by_address_.end() ? kNoNode : member->second;
  if (sender != kNoNode && !peers_.at(sender).faults.empty()) return sender;
  const std::uint16_t port = source_port(packet, header);
  std::optional<std::pair<std::uint32_t, std::uint16_t>> narrowest;
  for (const auto& [id, peer] : peers_) {
    if (peer.faults.empty()) continue;
    for (const Remote& remote : peer.faults.front().remotes) {
      const std::pair fit(remote.prefix, remote.port);
      if (fit <= narrowest || (remote.port != 0 && remote.port != port) || !remote.contains(header.source))
        continue;
      narrowest = fit;
      sender = id;
    }
  }
  return sender;
}

void Engine::take(std::uint32_t id, std::span<const std::uint8_t> packet) {
  const auto header = read_header(packet);
  const NodeId peer = header ? sender_of(packet, *header) : kNoNode;
  if (peer == kNoNode) return queue_.accept(id);
  const MonotonicTime now = os::monotonic_now();
  Peer& from = peers_.at(peer);
  const Fate fate = from.line.pass(now, header->length, rng_);
  if (!from.faults.empty() && !is_datagram_to(packet, from.faults.front().probe_port)) {
    ++from.system_packets;
    for (const LinkFault& link : from.faults) {
      if (is_caused_by(fate, link.weather, now, header->length)) ++changed_[link.fault];
    }
  }
  Held held{peer, id, false, {}};
  if (fate.stuck) {
    stuck_.push_back(std::move(held));
    return;
  }
  if (fate.again) held_.emplace(*fate.again, Held{peer, 0, true, {packet.begin(), packet.end()}});
  if (!fate.at) return queue_.drop(id);
  if (fate.corrupt) {
    held.bytes.assign(packet.begin(), packet.end());
    flip_bit(held.bytes, rng_);
  }
  if (*fate.at <= now) return let_go(held);
  held_.emplace(*fate.at, std::move(held));
}

void Engine::let_go(const Held& held) {
  if (held.copy) return queue_.inject(held.bytes);
  queue_.accept(held.id, held.bytes);
}

void Engine::let_go_due(MonotonicTime now) {
  while (!held_.empty() && held_.begin()->first <= now) {
    lateness_.add(os::monotonic_now() - held_.begin()->first);
    let_go(held_.begin()->second);
    held_.erase(held_.begin());
  }
}

/// Everything of this peer, in the order in which it would have gone.
void Engine::release(NodeId peer) {
  for (const auto& [due, held] : held_) {
    if (held.peer == peer) let_go(held);
  }
  std::erase_if(held_, [peer](const auto& entry) { return entry.second.peer == peer; });
  for (const Held& held : stuck_) {
    if (held.peer == peer) let_go(held);
  }
  std::erase_if(stuck_, [peer](const Held& held) { return held.peer == peer; });
}

void Engine::refresh(MonotonicTime now) {
  next_deadline_.reset();
  bool payload = false;
  for (auto& [id, peer] : peers_) {
    Weather weather;
    for (const LinkFault& fault : peer.faults) {
      if (fault.deadline <= now) continue;
      weather = combine(weather, fault.weather);
      next_deadline_ = std::min(next_deadline_.value_or(fault.deadline), fault.deadline);
    }
    payload = payload || weather.needs_payload();
    if (weather == peer.line.weather()) continue;
    release(id);
    peer.line.set_weather(weather);
  }
  queue_.want_payload(payload);
}

Status Engine::set_links(std::vector<LinkFault> links) {
  if (std::ranges::any_of(links, [](const LinkFault& link) { return link.weather.duplicates > 0; })) {
    if (Status allowed = queue_.allow_copies(); !allowed) return allowed;
  }
  std::erase_if(changed_, [&](const auto& count) {
    return std::ranges::find(links, count.first, &LinkFault::fault) == links.end();
  });
  for (auto& [id, peer] : peers_) peer.faults.clear();
  for (LinkFault& link : links) {
    for (const std::string& address : link.addresses) by_address_[address_bytes(address)] = link.peer;
    peers_[link.peer].faults.push_back(std::move(link));
  }
  refresh(os::monotonic_now());
  return {};
}

std::string Engine::report() const {
  boost::json::object links;
  for (const auto& [id, peer] : peers_) {
    boost::json::object counts = to_json(peer.line.counts());
    counts["of_system"] = peer.system_packets;
    links[node_name(id)] = std::move(counts);
  }
  boost::json::object changed;
  for (const auto& [fault, count] : changed_) changed[fault] = count;
  return boost::json::serialize(boost::json::object{{"links", std::move(links)},
                                                    {"changed", std::move(changed)},
                                                    {"held", held_.size() + stuck_.size()},
                                                    {"lateness_us", to_json(lateness_)}});
}

std::string Engine::answer(std::string_view message) {
  auto links = parse_links(message);
  const Status done = !links ? Status(links.error()) : *links ? set_links(**std::move(links)) : Status();
  if (done) return report();
  return boost::json::serialize(boost::json::object{{"error", done.error().message}});
}

bool Engine::hear() {
  std::string message(kEngineMessageMax, '\0');
  const ssize_t size = recv(socket_, message.data(), message.size(), MSG_DONTWAIT);
  if (size < 0) return errno == EINTR || errno == EAGAIN;
  if (size == 0) return false;
  const std::string text = answer({message.data(), static_cast<std::size_t>(size)});
  return send(socket_, text.data(), text.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(text.size());
}

}  // namespace

int run_packet_engine(int socket) {
  prctl(PR_SET_NAME, "ordeal-packets");
  // Whoever ends the agent may mean everybody; this process ends when the agent has let everything go.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::signal(signal, SIG_IGN);
  auto queue = PacketQueue::open();
  if (!queue) {
    const std::string text = boost::json::serialize(boost::json::object{{"error", queue.error().message}});
    static_cast<void>(send(socket, text.data(), text.size(), MSG_NOSIGNAL));
    return 1;
  }
  hurry();
  Engine(socket, *std::move(queue)).run();
  return 0;
}

}  // namespace ordeal::agent
