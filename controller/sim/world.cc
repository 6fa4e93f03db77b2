#include "controller/sim/world.h"

#include "node/kv/state_machine.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

namespace ordeal::sim {
namespace {

constexpr MonotonicTime kNever(std::int64_t{1} << 62);
constexpr Duration kObserveMin = milliseconds(5);
constexpr Duration kObserveMax = milliseconds(60);
/// Nodes that merge change with every write. They are polled about as often as real ones.
constexpr Duration kPollPause = milliseconds(90);
/// So many events within kPaceMin of virtual time are a storm of messages among the nodes, unless clients
/// keep them that busy.
constexpr std::uint64_t kPaceEvents = 1U << 20;
constexpr Duration kPaceMin = seconds(2);
constexpr std::size_t kBusyHistoryLines = kPaceEvents / 100;

}  // namespace

World::World(const Plan& plan, const Settings& settings, std::uint64_t seed, const WorldOptions& options)
    : plan_(plan),
      settings_(settings),
      options_(options),
      rng_(Rng(seed).split("world")),
      machine_(kv::make_kv_state_machine(settings.machine())),
      network_(plan.nodes, settings.weather(), Rng(seed).split("network")),
      hash_(seed),
      marks_(plan.nodes, settings.protocol().coverage),
      watch_(plan) {
  if (options.invariants && settings.protocol().make_invariants != nullptr)
    invariants_ = settings.protocol().make_invariants();
  beyond_promise_ = settings.too_many_twins();
  Rng clocks = rng_.split("clocks");
  NodeOutlet& outlet = *this;
  std::vector<Duration> offsets;
  // Folder ids matter only once a node loses its data. Half of such runs begin with the ids 0, as a cluster
  // of an earlier release has them.
  const bool is_founded = settings.loses_data() && rng_.split("founding").chance(1, 2);
  voter_sets_.insert(settings.nodes());
  for (std::uint32_t n = 1; n <= plan.nodes; ++n) {
    const Duration ahead(clocks.between(0, plan.sim.clock_offset_max.ns()));
    Place place;
    place.node = std::make_unique<Node>(NodeId(n), settings, *machine_, NodeClock(ahead, kWallZero),
                                        Rng(seed).split("node", n), outlet);
    place.scheduled = kNever;
    if (is_founded) place.node->empty_disk(EmptyDisk::kUnknown);
    places_.push_back(std::move(place));
    offsets.push_back(ahead);
  }
  const Duration spread = std::ranges::max(offsets) - std::ranges::min(offsets);
  if (const auto bound = settings.endurance().clock_offset_max; bound && spread > *bound)
    go_beyond(fmt::format("the clocks differ by {}, and {} needs at most {}. Lower sim.clock_offset",
                          to_text(spread), plan.protocol, to_text(*bound)));
}

World::~World() = default;

// --- Events -----------------------------------------------------------------------------------------------

void World::run(RunLoop& loop, Duration length_max) {
  loop_ = &loop;
  for (const NodeId id : settings_.nodes()) start_node(id);
  step_loop(Wake{});
  tell_settled();
  const MonotonicTime end = now_ + length_max;
  while (!finished_ && goes_on() && now_ < end) happen_next();
  if (at_load_end_.empty()) at_load_end_ = read_counters();  // A broken invariant has ended the load.
  loop_ = nullptr;
}

void World::happen_next() {
  now_ = queue_.next_time();
  ++events_;
  queue_.pop([this](Happening& happening) {
    fold(static_cast<std::uint64_t>(now_.ns()) << 4 | happening.index());
    std::visit([this](auto& event) { on(event); }, happening);
  });
  tell_node_events();
  tell_settled();
  if (events_ % kPaceEvents == 0) watch_pace();
}

void World::watch_pace() {
  const Duration took = now_ - std::exchange(paced_at_, now_);
  const bool busy = history_.size() > kBusyHistoryLines &&
                    history_[history_.size() - kBusyHistoryLines].time > now_ - MonotonicTime() - took;
  if (took >= kPaceMin || busy) return;
  overrun_ = fmt::format(
      "the simulation stopped at {}, because its last {} events took only {} of virtual time. The nodes may "
      "be in "
      "a storm of messages",
      to_text(now_ - MonotonicTime()), kPaceEvents, to_text(took));
}

static_assert(std::endian::native == std::endian::little, "a trace hash must mean the same everywhere");

void World::fold(std::string_view bytes) {
  while (bytes.size() >= 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data(), 8);
    fold(word);
    bytes.remove_prefix(8);
  }
  std::uint64_t rest = bytes.size();
  for (const char c : bytes) rest = rest << 8 | static_cast<unsigned char>(c);
  fold(rest);
}

void World::on(PeerArrival& event) {
  fold(event.message << 16 | std::uint64_t{event.link.from.value()} << 8 | event.link.to.value());
  if (!network_.open(event.link)) {
    if (!network_.keeps(event.link)) return tell_lost(event.link, event.message, "the link is cut");
    kept_.push_back(std::move(event));
    return;
  }
  Node& to = node(event.link.to);
  if (!to.running() || to.life() != event.life)
    return tell_lost(event.link, event.message, "the receiver ended");
  fold(event.payload);
  if (options_.spectator != nullptr) options_.spectator->arrived(now_, event.link, event.message);
  to.deliver(now_, event.link.from, std::move(event.payload));
}

void World::on(const DiskRound& event) {
  fold(event.node.value());
  Node& on = node(event.node);
  if (!on.running() || on.life() != event.life) return;
  on.disk_done(now_);
  if (on.running() && !on.paused()) watch_.occurred(event.node, on.protocol(), NodeEventKind::kAfterSync);
}

void World::on(const NodeWake& event) {
  fold(event.node.value());
  Place& at = place(event.node);
  if (now_ != at.scheduled) return;  // An earlier one was asked for meanwhile, and has come.
  at.scheduled = kNever;
  if (!at.node->running() || at.node->paused()) return;
  if (now_ < at.wake) return wake_at(event.node, at.wake);
  at.node->wake(now_);
}

void World::on(Call& call) {
  fold(call.call.value() << 8 | call.endpoint.value());
  Node& to = node(call.endpoint);
  if (!to.running()) {
    if (const auto at = client_arrival())
      queue_.push(*at, CallClosed{call.call, /*sent=*/false, "connection refused"});
    return tell_lost(call.call, "connection refused");
  }
  if (options_.spectator != nullptr) options_.spectator->call_arrived(now_, call.call);
  fold(call.body);
  calls_.emplace(call.call.value(), call.endpoint);
  to.request(now_, call.call.value(), std::move(call.method), std::move(call.target), std::move(call.body));
}

void World::on(CallReply& reply) {
  fold(reply.call.value() << 16 | static_cast<std::uint64_t>(reply.status));
  fold(reply.body);
  if (options_.spectator != nullptr) options_.spectator->reply_arrived(now_, reply.call);
  const auto check = checks_.find(reply.call.value());
  if (check != checks_.end()) {
    check->second = reply.status;
  } else if (loop_ != nullptr) {
    step_loop(std::move(reply));
  }
}

void World::on(CallClosed& closed) {
  if (loop_ != nullptr) step_loop(std::move(closed));
}

void World::on(const LoopWake& /*event*/) {
  if (loop_ != nullptr && now_ >= loop_wake_) step_loop(Wake{});
}

void World::on(EnvironmentResult& result) {
  if (loop_ != nullptr) step_loop(std::move(result));
}

void World::on(const Observe& event) {
  place(event.node).observe_pending = false;
  if (loop_ != nullptr) observe(event.node);
}

void World::observe(NodeId node) {
  const Place& at = place(node);
  NodeObservation seen;
  seen.node = node;
  // A node that is paused answers nobody.
  seen.reachable = at.node->running() && !at.node->paused();
  if (seen.reachable) {
    const ProtocolStatus status = at.node->protocol().status();
    seen.role = status.role;
    seen.term = status.term;
    seen.leader = status.leader;
    seen.commit = status.commit;
    seen.applied = status.applied;
    seen.digest = status.digest;
    seen.updates = status.updates;
    seen.entries_live = status.entries_live;
    seen.entries_held = status.entries_held;
  }
  if (options_.spectator != nullptr) options_.spectator->observed(now_, seen);
  step_loop(std::move(seen));
}

// --- The run loop -----------------------------------------------------------------------------------------

void World::step_loop(const RunInput& input) {
  RunOutput output = loop_->step({now_, kWallZero + Duration(now_.ns())}, input);
  if (output.load_began) at_load_start_ = read_counters();
  if (output.load_ended) at_load_end_ = read_counters();
  for (Op& op : output.history) {
    fold(static_cast<std::uint64_t>(op.process.value()) << 8 | static_cast<std::uint64_t>(op.type));
    fold(op.f);
    if (const std::string* key = op.key.as_string()) fold(*key);
    if (options_.spectator != nullptr) options_.spectator->operation(now_, op);
    if (options_.watches_outages) watch_outage(op);
    history_.push_back(std::move(op));
  }
  for (std::string& note : output.notes) {
    if (note.starts_with(kNoteNeverCame) || note.starts_with(kNoteSkipped)) notes_.push_back(std::move(note));
  }
  for (Call& call : output.calls) place_call(std::move(call));
  for (EnvironmentRequest& request : output.environment) environment(std::move(request));
  finished_ = finished_ || output.finished;
  if (loop_wake_ <= now_ || output.next_wake < loop_wake_) {
    loop_wake_ = output.next_wake;
    queue_.push(loop_wake_, LoopWake{});
  }
}

/// Not from within a node's turn, which a fault would end: when it is over, and before anything else happens.
void World::tell_node_events() {
  while (auto event = watch_.take()) {
    if (loop_ == nullptr) continue;
    // Who strikes "the leader" when one is elected means this one.
    if (event->kind == NodeEventKind::kLeaderElected) observe(event->node);
    step_loop(std::move(*event));
  }
}

void World::place_call(Call call) {
  if (options_.spectator != nullptr) options_.spectator->call_sent(now_, call);
  const auto at = client_arrival();
  if (!at) return tell_lost(call.call, "dropped by the network");
  queue_.push(*at, std::move(call));
}

void World::tell_lost(CallId call, std::string_view why) {
  if (options_.spectator != nullptr) options_.spectator->call_lost(now_, call, why);
}

CounterReadings World::read_counters() const {
  CounterReadings readings;
  for (std::uint32_t n = 1; n <= plan_.nodes; ++n) {
    const Place& here = place(NodeId(n));
    CounterReading& reading = readings[NodeId(n)];
    reading.incarnation = here.node->life();
    reading.lasting = {{kCountMessages, here.messages}, {kCountBytes, here.bytes}, {kCountSyncs, here.syncs}};
    if (!here.node->running()) continue;
    const ProtocolStatus status = here.node->protocol().status();
    reading.of_process.insert(status.figures.begin(), status.figures.end());
  }
  return readings;
}

std::optional<MonotonicTime> World::client_arrival() {
  const SimPlan& sim = plan_.sim;
  const MonotonicTime at = now_ + between(sim.client_delay_min, sim.client_delay_max);
  if (clients_lose_ && sim.client_loss > 0 && rng_.chance(sim.client_loss, 1000)) return std::nullopt;
  return at;
}

void World::observe_soon(NodeId node) {
  Place& at = place(node);
  if (at.observe_pending) return;
  at.observe_pending = true;
  const Duration pause = settings_.protocol().powers.merges ? kPollPause : Duration();
  queue_.push(now_ + pause + between(kObserveMin, kObserveMax), Observe{node});
}

// --- What nodes do ----------------------------------------------------------------------------------------

void World::send(NodeId from, NodeId to, Bytes payload) {
  if (to == kNoNode || to.value() > plan_.nodes) return;
  const Cut link{from, to};
  const std::uint64_t life = node(to).life();
  const std::uint64_t message = ++messages_;
  ++place(from).messages;
  place(from).bytes += payload.size();
  if (options_.spectator != nullptr) {
    const bool names_copy = settings_.is_twin(from) && settings_.is_twin(to);
    options_.spectator->sent(now_, link, message, names_copy ? payload.substr(1) : payload);
  }
  const MessageFate by_kind = message_faults_ == 0 ? MessageFate::kPasses : fate_by_kind(link, payload);
  if (by_kind == MessageFate::kLost) return tell_lost(link, message, "dropped by the network");
  if (by_kind != MessageFate::kPasses) held_.push_back({link, life, message, payload});
  if (by_kind != MessageFate::kHeld) transmit({link, life, message, std::move(payload)});
}

void World::transmit(PeerArrival sent) {
  const Network::Fate fate = network_.send(now_, sent.link, sent.payload.size());
  if (fate.second) queue_.push(*fate.second, sent);
  if (fate.first) {
    queue_.push(*fate.first, std::move(sent));
  } else if (fate.waits) {
    kept_.push_back(std::move(sent));
  } else {
    tell_lost(sent.link, sent.message,
              network_.open(sent.link) ? "dropped by the network" : "the link is cut");
  }
}

void World::tell_lost(Cut link, std::uint64_t message, std::string_view why) {
  if (options_.spectator != nullptr) options_.spectator->lost(now_, link, message, why);
}

void World::answer(NodeId /*node*/, std::uint64_t token, int status, std::string body) {
  if (calls_.erase(token) == 0) return;
  CallReply reply{CallId(token), status, std::move(body)};
  if (options_.spectator != nullptr) options_.spectator->reply_sent(now_, reply);
  const auto at = client_arrival();
  if (!at) return tell_lost(reply.call, "dropped by the network");
  queue_.push(*at, std::move(reply));
}

void World::disk_busy(NodeId node, Duration length) {
  ++place(node).syncs;
  queue_.push(now_ + length, DiskRound{node, this->node(node).life()});
  watch_.occurred(node, this->node(node).protocol(), NodeEventKind::kBeforeSync);
}

void World::wake_at(NodeId node, MonotonicTime at) {
  Place& here = place(node);
  here.wake = at;
  if (here.scheduled <= at) return;  // It looks again then.
  here.scheduled = at;
  queue_.push(at, NodeWake{node});
}

void World::stepped(NodeId node, const Protocol& protocol) {
  if (options_.invariants && !broken_ && !settings_.is_twin(node)) {
    auto violation = invariants_ ? invariants_->observe(protocol) : std::nullopt;
    if (violation) break_with(std::move(*violation));
    compare_state(node);
  }
  Place& here = place(node);
  const Standing standing = protocol.standing();
  watch_.stepped(node, protocol, standing);
  marks_.stepped(node, standing);
  if (options_.spectator != nullptr) options_.spectator->stepped(now_, node, standing);
  here.joint = standing.joint;
  here.intact = standing.intact;
  if (settings_.protocol().powers.merges) observe_soon(node);
  if (standing.leader == here.leader && standing.term == here.term) return;
  // An operator who wants other members asks the new leader at once, before it has committed anything.
  if (standing.leader && wants_members()) queue_.push(now_, AskForMembers{});
  here.leader = standing.leader;
  here.term = standing.term;
  // The run loop hears of it later, as on real nodes. A report must agree with the messages that it shows.
  if (options_.spectator != nullptr) {
    const ProtocolStatus status = protocol.status();
    options_.spectator->observed(now_, {node, true, std::string(status.role), status.term, status.leader,
                                        status.commit, status.applied});
  }
  observe_soon(node);
}

void World::break_with(BrokenInvariant violation) {
  if (!broken_) broken_ = Broken{std::nullopt, std::move(violation), now_, events_};
}

/// Raft figure 3, state-machine safety, to its end: who has executed as far of a log has the same state,
/// whether by executing or from a snapshot.
void World::compare_state(NodeId node) {
  Place& here = place(node);
  const DiskStorage& storage = here.node->storage();
  const LogIndex applied = storage.applied();
  if (applied == here.compared) return;
  here.compared = applied;
  if (states_.size() <= applied.value()) states_.resize(applied.value() + 1);
  auto& known = states_[applied.value()];
  if (!known) known = storage.state_digest();
  if (*known == storage.state_digest()) return;
  break_with(
      {"state-machine-safety",
       fmt::format("{} has a different state after entry {} than another node", node_name(node), applied),
       applied});
}

void World::happened(NodeId node, const Event& event) {
  const Place& here = place(node);
  Standing standing;
  standing.term = here.term;
  if (here.node->running()) {
    standing = here.node->protocol().standing();
    watch_.happened(node, here.node->protocol(), event.name);
  }
  marks_.happened(node, event.name, standing.term, standing.joint);
  if (event.text.empty()) return;
  // Nothing damages a message here: one that makes no sense to a core was wrong when another core sent it.
  const bool senseless = event.name == "message-dropped" || event.name == "chain-mismatch";
  if (senseless && options_.sound_messages)
    break_with({"sound-messages", fmt::format("{}: {}", node_name(node), event.text)});
  if (options_.spectator != nullptr) options_.spectator->happened(now_, node, event);
}

void World::ended(NodeId node, std::string reason) {
  happened(node, {"process-ended", std::move(reason)});
  gone(node);
}

void World::refused(NodeId node, std::string reason) {
  if (is_unreadable(node)) return ended(node, std::move(reason));
  if (!broken_)
    broken_ = Broken{node,
                     {"node-refused", fmt::format("{} rejects its stored data: {}", node_name(node), reason)},
                     now_,
                     events_};
  happened(node, {"data-refused", std::move(reason)});
  gone(node);
}

void World::gone(NodeId node) {
  if (invariants_ && !settings_.is_twin(node)) invariants_->stopped(node);
  if (options_.spectator != nullptr) options_.spectator->stopped(now_, node);
  lose_calls(node);
  observe_soon(node);
}

void World::lose_calls(NodeId node) {
  for (const auto& [token, taken_by] : calls_) {
    if (const auto at = taken_by == node ? client_arrival() : std::nullopt)
      queue_.push(*at, CallClosed{CallId(token), /*sent=*/true, "connection reset"});
  }
  std::erase_if(calls_, [&](const auto& call) { return call.second == node; });
}

void World::start_node(NodeId node) {
  marks_.started(node);
  watch_.restarted(node);
  Node& here = this->node(node);
  if (options_.before_start) options_.before_start(node, here.storage());
  // Before it starts: what it does in its first turn comes after.
  if (options_.spectator != nullptr) options_.spectator->started(now_, node);
  here.start(now_);
  if (here.running()) watch_.occurred(node, here.protocol(), NodeEventKind::kNodeStarted);
  observe_soon(node);
}

void World::stop_node(NodeId node, bool power) {
  Node& here = this->node(node);
  const std::size_t lost = here.stop(power);
  fold(lost);
  marks_.crashed(node, power ? lost : 0);
  if (power) {
    // The connections' ends are gone with the machine, and so is what they would have sent again.
    for (const PeerArrival& kept : kept_) {
      if (kept.link.from == node) tell_lost(kept.link, kept.message, "the sender lost power");
    }
    std::erase_if(kept_, [&](const PeerArrival& kept) { return kept.link.from == node; });
    if (const std::size_t broken = here.storage().promises_broken(); broken > 0)
      go_beyond(
          fmt::format("{} lost power, and with it {} writes that its disk had reported as durable. No "
                      "quorum-based protocol guarantees to survive that",
                      node_name(node), broken));
  }
  gone(node);
}

}  // namespace ordeal::sim
