#pragma once
// Nodes of the protocol crdt in one process, whose messages, disks and clocks do what the test says.

#include "common/kv_api.h"
#include "node/crdt/crdt.h"
#include "node/crdt/invariants.h"
#include "node/host/duties/map_state.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace ordeal::crdt::testing {

struct InFlight {
  NodeId from;
  NodeId to;
  Bytes payload;
};
/// None yet, a reply, or a refusal.
using Answer = std::variant<std::monostate, kv::Reply, RefusalCode>;

class Replicas {
 public:
  explicit Replicas(std::uint32_t count, std::function<void(CrdtConfig&)> tweak = {}, std::uint64_t seed = 1);

  /// Asks node `n`, counted from 1. What its disk does is not waited for, unless `slow_disks`.
  std::uint64_t ask(std::uint32_t n, kv::Command command);
  [[nodiscard]] const Answer& answer(std::uint64_t request) { return answers_[request]; }
  /// Asks, and expects an answer at once.
  kv::Reply now(std::uint32_t n, kv::Command command);
  kv::Reply now(std::uint32_t n, kv::StepKind kind, Bytes key, Bytes value = {});
  [[nodiscard]] kv::Stored read(std::uint32_t n, Bytes key);

  /// Delivers the message at this place of the wire.
  void deliver(std::size_t place);
  void deliver_all();
  /// Every node wakes as often as it asks to, and all messages arrive.
  void elapse(Duration length);
  void step(std::uint32_t n, std::vector<Input> inputs = {});
  void sync(std::uint32_t n);
  /// Tells node `n` to remove all nodes but these.
  void keep_only(std::uint32_t n, std::vector<NodeId> nodes);

  void kill(std::uint32_t n);
  /// What is not on the disk is gone.
  void lose_power(std::uint32_t n);
  void lose_disk(std::uint32_t n);
  /// Overwrites the record of a key with bytes that do not decode.
  void damage(std::uint32_t n, Bytes key);
  void start(std::uint32_t n);
  [[nodiscard]] bool runs(std::uint32_t n) const { return nodes_.at(n).core != nullptr; }

  [[nodiscard]] std::uint64_t digest(std::uint32_t n) { return *nodes_.at(n).core->status().digest; }
  [[nodiscard]] ProtocolStatus status(std::uint32_t n) const { return nodes_.at(n).core->status(); }
  [[nodiscard]] bool agree();
  /// "convergence: ...", of the first invariant that broke; empty: none.
  [[nodiscard]] const std::string& broken() const { return broken_; }

  std::deque<InFlight> wire;
  std::map<std::uint32_t, Duration> wall_ahead;
  std::function<bool(const InFlight&)> loses;  ///< asked by deliver_all and elapse
  bool slow_disks = false;
  std::vector<std::string> events;

 private:
  struct Held {
    Ticket after;
    std::variant<Send, Refusal, ForwardedReply> what;
  };
  struct Node {
    CrdtConfig config;
    std::unique_ptr<host::MapState> store;
    std::deque<host::MapState::Undo> pending;  ///< not on the disk
    std::unique_ptr<Protocol> core;
    Ticket written;
    std::vector<Held> held;
    MonotonicTime next_wake;
  };

  void take(std::uint32_t n, Output output);
  void release(std::uint32_t n);
  [[nodiscard]] Now clock(std::uint32_t n);

  std::map<std::uint32_t, Node> nodes_;
  std::map<std::uint64_t, Answer> answers_;
  std::uint64_t asked_ = 0;
  MonotonicTime now_{1'000'000'000};
  Rng rng_;
  ClusterInvariants invariants_;
  std::string broken_;
};

}  // namespace ordeal::crdt::testing
