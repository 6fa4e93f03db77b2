#include "tests/node/crdt/replicas.h"

#include "common/check.h"
#include "node/kv/codec.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::crdt::testing {
namespace {

constexpr std::int64_t kWallZero = 1'800'000'000'000'000'000;  // in 2027

}  // namespace

Replicas::Replicas(std::uint32_t count, std::function<void(CrdtConfig&)> tweak, std::uint64_t seed)
    : rng_(seed) {
  std::vector<NodeId> all;
  for (std::uint32_t n = 1; n <= count; ++n) all.emplace_back(n);
  for (std::uint32_t n = 1; n <= count; ++n) {
    Node& node = nodes_[n];
    node.config.self = NodeId(n);
    node.config.nodes = all;
    node.config.push_interval = Duration();  // Time stands still in most tests.
    if (tweak) tweak(node.config);
    node.store = std::make_unique<host::MapState>();
    start(n);
  }
}

Now Replicas::clock(std::uint32_t n) {
  return {now_, WallTime(kWallZero + now_.ns()) + wall_ahead[n]};
}

// --- Nodes ------------------------------------------------------------------------------------------------

void Replicas::start(std::uint32_t n) {
  Node& node = nodes_.at(n);
  ORDEAL_CHECK(node.core == nullptr);
  Rng life = rng_.split("life", rng_.next());
  auto core = make_crdt(node.config, *node.store, clock(n), life);
  ORDEAL_CHECK(core.ok());
  node.core = *std::move(core);
  node.written = Ticket();
  step(n);
}

void Replicas::kill(std::uint32_t n) {
  Node& node = nodes_.at(n);
  node.core.reset();
  node.held.clear();
  node.pending.clear();  // The system writes what it was given.
  invariants_.stopped(NodeId(n));
}

void Replicas::lose_power(std::uint32_t n) {
  Node& node = nodes_.at(n);
  for (; !node.pending.empty(); node.pending.pop_back())
    node.store->take_back(std::move(node.pending.back()));
  kill(n);
}

void Replicas::lose_disk(std::uint32_t n) {
  kill(n);
  nodes_.at(n).store = std::make_unique<host::MapState>();
}

void Replicas::damage(std::uint32_t n, Bytes key) {
  Batch batch;
  batch.put(Space::kState, std::move(key), "?");
  nodes_.at(n).store->change(std::move(batch));
}

void Replicas::step(std::uint32_t n, std::vector<Input> inputs) {
  Node& node = nodes_.at(n);
  if (node.core != nullptr) take(n, node.core->step(clock(n), rng_, inputs));
}

void Replicas::keep_only(std::uint32_t n, std::vector<NodeId> nodes) {
  take(n, nodes_.at(n).core->membership()->change(clock(n), rng_, std::move(nodes), {}).value());
}

void Replicas::take(std::uint32_t n, Output output) {
  Node& node = nodes_.at(n);
  for (Write& write : output.writes) {
    node.written = write.ticket;
    node.store->change(std::move(write.batch), &node.pending.emplace_back());
  }
  for (Send& send : output.sends) node.held.push_back({send.after, std::move(send)});
  for (Refusal& refusal : output.refusals) node.held.push_back({refusal.after, refusal});
  for (ForwardedReply& reply : output.forwarded_replies) node.held.push_back({reply.after, std::move(reply)});
  for (const Event& event : output.events) events.push_back(event.name);
  node.next_wake = output.next_wake;
  if (const auto violation = invariants_.observe(*node.core); violation && broken_.empty())
    broken_ = fmt::format("{}: {}", violation->invariant, violation->text);
  if (!slow_disks) node.pending.clear();
  release(n);
}

void Replicas::sync(std::uint32_t n) {
  nodes_.at(n).pending.clear();
  release(n);
}

void Replicas::release(std::uint32_t n) {
  Node& node = nodes_.at(n);
  const Ticket durable = node.written - node.pending.size();
  std::erase_if(node.held, [&](Held& held) {
    if (held.after > durable) return false;
    if (auto* send = std::get_if<Send>(&held.what))
      wire.push_back({NodeId(n), send->to, std::move(send->payload)});
    if (const auto* refusal = std::get_if<Refusal>(&held.what)) answers_[refusal->id.value()] = refusal->code;
    if (const auto* reply = std::get_if<ForwardedReply>(&held.what)) {
      auto decoded = kv::decode_reply(reply->reply);
      ORDEAL_CHECK(decoded.ok());
      answers_[reply->id.value()] = *std::move(decoded);
    }
    return true;
  });
}

// --- Clients ----------------------------------------------------------------------------------------------

std::uint64_t Replicas::ask(std::uint32_t n, kv::Command command) {
  const std::uint64_t id = ++asked_;
  step(n, {ClientRequest{RequestId(id), kv::encode(command), command.read_only()}});
  return id;
}

kv::Reply Replicas::now(std::uint32_t n, kv::Command command) {
  const Answer& answer = answers_[ask(n, std::move(command))];
  ORDEAL_CHECK(std::holds_alternative<kv::Reply>(answer));
  return std::get<kv::Reply>(answer);
}

kv::Reply Replicas::now(std::uint32_t n, kv::StepKind kind, Bytes key, Bytes value) {
  kv::Command command;
  command.steps.push_back({kind, std::move(key), std::move(value), {}});
  return now(n, std::move(command));
}

kv::Stored Replicas::read(std::uint32_t n, Bytes key) {
  return now(n, kv::StepKind::kGet, std::move(key)).results.at(0).value;
}

// --- The network ------------------------------------------------------------------------------------------

void Replicas::deliver(std::size_t place) {
  const InFlight message = std::move(wire.at(place));
  wire.erase(wire.begin() + static_cast<std::ptrdiff_t>(place));
  step(message.to.value(), {PeerMessage{message.from, message.payload}});
}

void Replicas::deliver_all() {
  while (!wire.empty()) {
    if (loses && loses(wire.front())) {
      wire.pop_front();
    } else {
      deliver(0);
    }
  }
}

void Replicas::elapse(Duration length) {
  const MonotonicTime end = now_ + length;
  deliver_all();
  while (now_ < end) {
    MonotonicTime next = end;
    for (const auto& [n, node] : nodes_) {
      if (node.core != nullptr) next = std::min(next, std::max(node.next_wake, now_ + microseconds(1)));
    }
    now_ = next;
    for (auto& [n, node] : nodes_) {
      if (node.core != nullptr && node.next_wake <= now_) step(n);
      if (slow_disks) sync(n);
    }
    deliver_all();
  }
}

bool Replicas::agree() {
  return std::all_of(nodes_.begin(), nodes_.end(),
                     [&](const auto& node) { return runs(node.first) && digest(node.first) == digest(1); });
}

}  // namespace ordeal::crdt::testing
