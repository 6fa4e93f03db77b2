#pragma once
// A cluster in one process, under the test's control: every message, sync and tick happens when the test says
// so. Clocks run alike, but one may be ahead. Invariants are checked after every step.

#include "tests/node/testing/core_host.h"

#include "common/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::node_testing {

struct InFlight {
  NodeId from;
  NodeId to;
  Bytes payload;
};

template <class Config>
struct CoreClusterOptions {
  std::uint32_t nodes = 3;
  std::uint32_t spares = 0;  ///< further nodes that start empty and belong to nobody
  std::uint64_t seed = 1;
  std::vector<std::string> plants = {};
  std::function<void(Config&)> tweak = {};
};

inline std::vector<NodeId> node_ids(const std::vector<std::uint32_t>& numbers) {
  std::vector<NodeId> nodes;
  for (const std::uint32_t number : numbers) nodes.emplace_back(number);
  return nodes;
}

/// `Host` is a CoreHost with a `Config` that has self, voters, plants and election_timeout; `Invariants` has
/// observe(core) and stopped(node).
template <class Host, class Invariants>
class CoreCluster {
 public:
  using Node = Host;
  using Config = typename Host::Config;
  using Options = CoreClusterOptions<Config>;
  explicit CoreCluster(Options options = {});

  [[nodiscard]] Host& host(std::uint32_t number) { return hosts_.at(NodeId{number}); }
  [[nodiscard]] std::map<NodeId, Host>& hosts() { return hosts_; }
  [[nodiscard]] MonotonicTime now() const { return now_; }
  /// What the node's own clock says.
  [[nodiscard]] MonotonicTime clock(const Host& host) const { return now_ + host.ahead; }

  // --- The network ---------------------------------------------------------------------------------------

  std::vector<InFlight> wire;
  /// Messages over a cut link are lost when they are sent.
  void cut(std::uint32_t from, std::uint32_t to) { cuts_.emplace(NodeId{from}, NodeId{to}); }
  /// Cuts all links between these nodes and the others, both ways.
  void isolate(const std::vector<std::uint32_t>& nodes);
  void heal() { cuts_.clear(); }
  /// Delivers the message at this place of the wire.
  void deliver(std::size_t place);
  /// Delivers, in order, the messages that are on the wire now and that `which` chooses. How many.
  std::size_t deliver_if(const std::function<bool(const InFlight&)>& which);
  std::size_t drop_if(const std::function<bool(const InFlight&)>& which);

  /// Nodes whose disk does nothing by itself: settle() does not sync them.
  std::set<NodeId> slow_disks;

  // --- Nodes ---------------------------------------------------------------------------------------------

  void kill(std::uint32_t number);
  void lose_power(std::uint32_t number, std::size_t kept = 0);
  void restart(std::uint32_t number);
  /// The node starts again with an empty store.
  void wipe(std::uint32_t number);
  /// Moves what the node's outbox holds to the wire and checks the invariants. To be called after touching a
  /// host.
  void collect(Host& host);
  void step(std::uint32_t number, std::vector<Input> inputs = {});
  bool sync(std::uint32_t number, std::uint32_t writes_max = 0);
  bool report(std::uint32_t number);

  // --- Everything at once --------------------------------------------------------------------------------

  /// Delivers, syncs and reports until nothing is left to do. Time stands still.
  void settle();
  /// Lets time pass in small steps, settling in each; every node ticks when it asked to.
  void elapse(Duration duration);
  /// The clock jumps; nobody ticks.
  void skip(Duration duration) { now_ = now_ + duration; }
  /// The node times out and campaigns, with nobody else's timer moved: returns after its election, settled.
  /// Requires: it can win.
  void elect(std::uint32_t number);
  /// The node's timer fires: its requests for votes are on the wire.
  void campaign(std::uint32_t number);
  [[nodiscard]] Host* leader();

  RequestId propose(std::uint32_t number, Bytes command);
  RequestId read(std::uint32_t number);
  Status transfer(std::uint32_t number, std::uint32_t target);
  Status change(std::uint32_t number, const std::vector<std::uint32_t>& voters,
                const std::vector<std::uint32_t>& learners = {});

  /// Called for every message that a node sends; `lost`: over a cut link.
  std::function<void(const InFlight& message, bool lost)> on_send;
  /// Called after every step of a node, before what it said is looked at by anybody else.
  std::function<void(Host& host)> on_step;

  /// The first invariant that broke.
  [[nodiscard]] const auto& violation() const { return violation_; }
  /// "leader-completeness: n2 leads ...", or nothing.
  [[nodiscard]] std::string violation_text() const;

 private:
  std::map<NodeId, Host> hosts_;
  MonotonicTime now_{1'000'000'000};
  std::set<std::pair<NodeId, NodeId>> cuts_;
  Invariants invariants_;
  decltype(std::declval<Invariants&>().observe(std::declval<Protocol&>())) violation_;
};

template <class Host, class Invariants>
CoreCluster<Host, Invariants>::CoreCluster(Options options) {
  std::vector<NodeId> voters;
  for (std::uint32_t n = 1; n <= options.nodes; ++n) voters.emplace_back(n);
  const Rng root(options.seed);
  for (std::uint32_t n = 1; n <= options.nodes + options.spares; ++n) {
    typename Host::Config config;
    config.self = NodeId{n};
    if (n <= options.nodes) config.voters = voters;
    config.plants = options.plants;
    if (options.tweak) options.tweak(config);
    hosts_.emplace(std::piecewise_construct, std::forward_as_tuple(n),
                   std::forward_as_tuple(std::move(config), root.split("node", n).seed()));
  }
  for (auto& [id, host] : hosts_) {
    host.start(clock(host));
    host.sync(clock(host));
    collect(host);
  }
}

// --- The network -----------------------------------------------------------------------------------------

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::isolate(const std::vector<std::uint32_t>& nodes) {
  const std::vector<NodeId> inside = node_ids(nodes);
  const auto is_inside = [&](NodeId id) {
    return std::find(inside.begin(), inside.end(), id) != inside.end();
  };
  for (const auto& [from, a] : hosts_) {
    for (const auto& [to, b] : hosts_) {
      if (is_inside(from) != is_inside(to)) cuts_.emplace(from, to);
    }
  }
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::deliver(std::size_t place) {
  const InFlight message = std::move(wire.at(place));
  wire.erase(wire.begin() + static_cast<std::ptrdiff_t>(place));
  const auto to = hosts_.find(message.to);
  if (to == hosts_.end() || !to->second.running()) return;
  step(message.to.value(), {PeerMessage{message.from, message.payload}});
}

template <class Host, class Invariants>
std::size_t CoreCluster<Host, Invariants>::deliver_if(const std::function<bool(const InFlight&)>& which) {
  std::vector<InFlight> chosen;
  std::erase_if(wire, [&](InFlight& message) {
    if (!which(message)) return false;
    chosen.push_back(std::move(message));
    return true;
  });
  for (InFlight& message : chosen) {
    wire.insert(wire.begin(), std::move(message));
    deliver(0);
  }
  return chosen.size();
}

template <class Host, class Invariants>
std::size_t CoreCluster<Host, Invariants>::drop_if(const std::function<bool(const InFlight&)>& which) {
  return std::erase_if(wire, which);
}

// --- Nodes -----------------------------------------------------------------------------------------------

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::kill(std::uint32_t number) {
  host(number).kill();
  invariants_.stopped(NodeId{number});
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::lose_power(std::uint32_t number, std::size_t kept) {
  host(number).lose_power(kept);
  invariants_.stopped(NodeId{number});
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::restart(std::uint32_t number) {
  Host& node = host(number);
  node.start(clock(node));
  collect(node);
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::wipe(std::uint32_t number) {
  lose_power(number);
  host(number).store.wipe();
  restart(number);
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::collect(Host& host) {
  if (on_step) on_step(host);
  for (Send& send : host.outbox) {
    const bool lost = cuts_.contains({host.id(), send.to});
    InFlight message{host.id(), send.to, std::move(send.payload)};
    if (on_send) on_send(message, lost);
    if (!lost) wire.push_back(std::move(message));
  }
  host.outbox.clear();
  if (violation_ || !host.running()) return;
  violation_ = invariants_.observe(host.core());
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::step(std::uint32_t number, std::vector<Input> inputs) {
  Host& node = host(number);
  node.step(clock(node), std::move(inputs));
  collect(node);
}

template <class Host, class Invariants>
bool CoreCluster<Host, Invariants>::sync(std::uint32_t number, std::uint32_t writes_max) {
  Host& node = host(number);
  if (!node.running() || !node.sync(clock(node), writes_max)) return false;
  collect(node);
  return true;
}

template <class Host, class Invariants>
bool CoreCluster<Host, Invariants>::report(std::uint32_t number) {
  Host& node = host(number);
  if (!node.running() || !node.report(clock(node))) return false;
  collect(node);
  return true;
}

// --- Everything at once ----------------------------------------------------------------------------------

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::settle() {
  bool busy = true;
  while (busy) {
    busy = false;
    for (auto& [id, node] : hosts_) {
      if (!slow_disks.contains(id) && sync(id.value())) busy = true;
      if (report(id.value())) busy = true;
    }
    if (!wire.empty()) {
      deliver_if([](const InFlight&) { return true; });
      busy = true;
    }
  }
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::elapse(Duration duration) {
  const MonotonicTime end = now_ + duration;
  settle();
  while (now_ < end) {
    MonotonicTime next = end;
    for (auto& [id, node] : hosts_) {
      if (node.running())
        next = std::min(next, std::max(node.next_wake - node.ahead, now_ + microseconds(1)));
    }
    now_ = next;
    for (auto& [id, node] : hosts_) {
      if (node.running() && node.next_wake <= clock(node)) step(id.value());
    }
    settle();
  }
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::campaign(std::uint32_t number) {
  // Only this node's clock moves on.
  Host& node = host(number);
  for (int wakes = 0; wakes < 50; ++wakes) {
    if (node.next_wake > clock(node)) node.ahead += node.next_wake - clock(node);
    step(number);
    if (node.status().role != "follower") return;  // Else it woke for something else.
  }
}

template <class Host, class Invariants>
void CoreCluster<Host, Invariants>::elect(std::uint32_t number) {
  // The others must have been without a leader for an election timeout, else pre-vote refuses.
  now_ = now_ + host(number).config.election_timeout;
  campaign(number);
  settle();
  ORDEAL_CHECK(host(number).leads());
}

template <class Host, class Invariants>
Host* CoreCluster<Host, Invariants>::leader() {
  Host* found = nullptr;
  for (auto& [id, node] : hosts_) {
    if (node.leads() && (found == nullptr || found->status().term < node.status().term)) found = &node;
  }
  return found;
}

template <class Host, class Invariants>
RequestId CoreCluster<Host, Invariants>::propose(std::uint32_t number, Bytes command) {
  Host& node = host(number);
  const RequestId id = node.propose(clock(node), std::move(command));
  collect(node);
  return id;
}

template <class Host, class Invariants>
RequestId CoreCluster<Host, Invariants>::read(std::uint32_t number) {
  Host& node = host(number);
  const RequestId id = node.read(clock(node));
  collect(node);
  return id;
}

template <class Host, class Invariants>
Status CoreCluster<Host, Invariants>::transfer(std::uint32_t number, std::uint32_t target) {
  Host& node = host(number);
  Result<Output> output =
      node.core().leadership()->transfer(node.times(clock(node)), node.rng, NodeId{target});
  if (!output) return output.error();
  node.take(clock(node), std::move(output).value());
  collect(node);
  return {};
}

template <class Host, class Invariants>
Status CoreCluster<Host, Invariants>::change(std::uint32_t number, const std::vector<std::uint32_t>& voters,
                                             const std::vector<std::uint32_t>& learners) {
  Host& node = host(number);
  Result<Output> output = node.core().membership()->change(node.times(clock(node)), node.rng,
                                                           node_ids(voters), node_ids(learners));
  if (!output) return output.error();
  node.take(clock(node), std::move(output).value());
  collect(node);
  return {};
}

template <class Host, class Invariants>
std::string CoreCluster<Host, Invariants>::violation_text() const {
  return violation_ ? fmt::format("{}: {}", violation_->invariant, violation_->text) : "";
}

}  // namespace ordeal::node_testing
