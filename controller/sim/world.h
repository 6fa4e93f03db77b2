#pragma once
// The simulated world: nodes, the network between them, the clients' way to them, the faults, and the order
// of everything in virtual time. One thread; the same plan and seed give the same events, bit for bit. It
// implements the environment port (common/environment.h) and drives the run loop as controller/env does.

#include "common/environment.h"
#include "common/prng.h"
#include "common/time.h"
#include "controller/plan/plan.h"
#include "controller/run/counts.h"
#include "controller/run/run_loop.h"
#include "controller/sim/event_queue.h"
#include "controller/sim/marks.h"
#include "controller/sim/network.h"
#include "controller/sim/node.h"
#include "controller/sim/node_event_watch.h"
#include "controller/sim/settings.h"
#include "node/protocols/catalog.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace ordeal::sim {

/// What the wall clocks say at the world's zero.
inline constexpr WallTime kWallZero(std::int64_t{1'700'000'000} * 1'000'000'000);

/// Names a cluster that does not serve, whether the history, the world or the liveness phase shows it.
inline constexpr std::string_view kLivenessKind = "liveness";

class World;

/// Who wants to look on. Everything is called in the order of the events.
class Spectator {
 public:
  Spectator() = default;
  Spectator(const Spectator&) = delete;
  Spectator& operator=(const Spectator&) = delete;
  virtual ~Spectator() = default;

  virtual void sent(MonotonicTime /*at*/, Cut /*link*/, std::uint64_t /*message*/, const Bytes& /*payload*/) {
  }
  virtual void arrived(MonotonicTime /*at*/, Cut /*link*/, std::uint64_t /*message*/) {}
  /// The message, or one of its two copies, will not arrive.
  virtual void lost(MonotonicTime /*at*/, Cut /*link*/, std::uint64_t /*message*/, std::string_view /*why*/) {
  }
  /// A client's request, and the node's answer to it. Each is told when it is sent and when it arrives.
  virtual void call_sent(MonotonicTime /*at*/, const Call& /*call*/) {}
  virtual void call_arrived(MonotonicTime /*at*/, CallId /*call*/) {}
  virtual void reply_sent(MonotonicTime /*at*/, const CallReply& /*reply*/) {}
  virtual void reply_arrived(MonotonicTime /*at*/, CallId /*call*/) {}
  /// The request or its answer will not arrive.
  virtual void call_lost(MonotonicTime /*at*/, CallId /*call*/, std::string_view /*why*/) {}
  virtual void started(MonotonicTime /*at*/, NodeId /*node*/) {}
  /// By a fault or by itself. Told again of a node that is down already.
  virtual void stopped(MonotonicTime /*at*/, NodeId /*node*/) {}
  virtual void stepped(MonotonicTime /*at*/, NodeId /*node*/, const Standing& /*standing*/) {}
  virtual void happened(MonotonicTime /*at*/, NodeId /*node*/, const Event& /*event*/) {}
  virtual void operation(MonotonicTime /*at*/, const Op& /*op*/) {}
  virtual void observed(MonotonicTime /*at*/, const NodeObservation& /*seen*/) {}
  /// After each event, and once before the first. False stops the run, whose result then means nothing.
  virtual bool settled(const World& /*world*/) { return true; }
};

struct WorldOptions {
  bool invariants = true;
  bool sound_messages = true;
  Spectator* spectator = nullptr;
  /// Called with a node's disk before the node starts: what no fault of a plan does, a test may do to it.
  std::function<void(NodeId, DiskStorage&)> before_start;
  /// Clients must be served within the plan's time to recover while only tolerated crashes are active.
  bool watches_outages = false;
};

/// What went wrong, as soon as it did.
struct Broken {
  std::optional<NodeId> refused_by;  ///< a node that will not go on with its own data; none: an invariant
  BrokenInvariant violation;         ///< the invariant, or "node-refused" and the node's reason
  MonotonicTime at;
  std::uint64_t event = 0;  ///< its number
};

class World : private NodeOutlet {
 public:
  /// Requires: check_plan(plan) and Settings::read(plan) were ok. Both outlive this.
  World(const Plan& plan, const Settings& settings, std::uint64_t seed, const WorldOptions& options);
  ~World() override;

  /// Until the run loop has finished, an invariant breaks, a node refuses its own data, or `length_max` of
  /// virtual time has passed.
  void run(RunLoop& loop, Duration length_max);
  /// After a run: once all nodes vote, nodes die, stand still and are cut off again, and in the midst of that
  /// a majority is healed and nobody else. Each of it is asked for a write and a read. The reason when one
  /// does not finish in time; none when all do. Requires: nothing is broken.
  [[nodiscard]] std::optional<std::string> check_liveness();

  [[nodiscard]] const std::optional<Broken>& broken() const { return broken_; }
  [[nodiscard]] bool seen_enough() const { return seen_enough_; }
  /// Why the world stopped although nothing is broken: its events outgrew what can be simulated. None: it did
  /// not.
  [[nodiscard]] const std::optional<std::string>& overrun() const { return overrun_; }
  /// A fault that no protocol here promises to survive came about by the plan: what; none: it did not.
  [[nodiscard]] const std::optional<std::string>& beyond_promise() const { return beyond_promise_; }
  /// Of faults that did not strike, and why.
  [[nodiscard]] const std::vector<std::string>& notes() const { return notes_; }
  /// The liveness phase could not tell whether the nodes that it had healed were a quorum.
  [[nodiscard]] bool needed_all_nodes() const { return needed_all_nodes_; }
  [[nodiscard]] History take_history() { return std::move(history_); }
  [[nodiscard]] MonotonicTime now() const { return now_; }
  [[nodiscard]] std::uint64_t events() const { return events_; }
  /// A fold over every event.
  [[nodiscard]] std::uint64_t trace_hash() const { return hash_; }
  [[nodiscard]] const Marks& marks() const { return marks_; }
  [[nodiscard]] const Node& inspect(NodeId id) const { return *place(id).node; }
  [[nodiscard]] const Network& network() const { return network_; }
  /// Of the load. Empty until `run` has returned.
  [[nodiscard]] NodeCounts counts() const { return counts_between(at_load_start_, at_load_end_); }

 private:
  /// A message that arrives, or waits for its link to come back.
  struct PeerArrival {
    Cut link;
    std::uint64_t life = 0;  ///< of the receiver when it was sent: a restart drops the connection
    std::uint64_t message = 0;
    Bytes payload;
  };
  struct DiskRound {
    NodeId node;
    std::uint64_t life = 0;
  };
  struct NodeWake {
    NodeId node;
  };
  struct LoopWake {};
  struct Observe {
    NodeId node;
  };
  /// For a fault in force that is done by the cluster.
  struct AskCluster {
    FaultId fault;
  };
  struct AskForMembers {};
  /// The trace hash depends on their order.
  using Happening = std::variant<PeerArrival, DiskRound, NodeWake, Call, CallReply, CallClosed, LoopWake,
                                 EnvironmentResult, Observe, AskCluster, AskForMembers>;

  struct Place {
    std::unique_ptr<Node> node;
    MonotonicTime wake;       ///< when it wants to be woken
    MonotonicTime scheduled;  ///< when the next NodeWake comes; far when none is
    Term term;                ///< as last seen
    bool leader = false;
    bool joint = false;  ///< its members are being changed
    bool intact = true;  ///< as in Standing
    bool observe_pending = false;
    LogIndex compared;  ///< the applied index at which its state was compared last
    // Over all its lives.
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
    std::uint64_t syncs = 0;
  };
  /// A fault that no leader has agreed to yet.
  struct Waiting {
    EnvironmentResult result;
    MonotonicTime deadline;
  };

  enum class MessageFate : std::uint8_t { kPasses, kLost, kHeld, kRepeated };

  // --- Events
  void happen_next();
  void tell_settled() {
    if (options_.spectator != nullptr && !options_.spectator->settled(*this)) seen_enough_ = true;
  }
  void watch_pace();
  [[nodiscard]] bool goes_on() const { return !broken_ && !overrun_ && !seen_enough_ && !queue_.empty(); }
  void on(PeerArrival& event);
  void on(const DiskRound& event);
  void on(const NodeWake& event);
  void on(Call& call);
  void on(CallReply& reply);
  void on(CallClosed& closed);
  void on(const LoopWake& event);
  void on(EnvironmentResult& result);
  void on(const Observe& event);
  void on(const AskCluster& event);
  void on(const AskForMembers& event);
  void fold(std::uint64_t word) { hash_ = (hash_ ^ word) * 0x9E3779B97F4A7C15ULL + (hash_ >> 29); }
  void fold(std::string_view bytes);

  // --- The run loop
  void step_loop(const RunInput& input);
  void place_call(Call call);
  void tell_lost(CallId call, std::string_view why);
  [[nodiscard]] CounterReadings read_counters() const;
  /// When what a client and a node say to each other arrives; none: never.
  [[nodiscard]] std::optional<MonotonicTime> client_arrival();
  void observe_soon(NodeId node);
  void observe(NodeId node);
  void tell_node_events();
  void tell_lost(Cut link, std::uint64_t message, std::string_view why);

  // --- What nodes do
  void send(NodeId from, NodeId to, Bytes payload) override;
  void transmit(PeerArrival sent);
  void answer(NodeId node, std::uint64_t token, int status, std::string body) override;
  void disk_busy(NodeId node, Duration length) override;
  void wake_at(NodeId node, MonotonicTime at) override;
  void stepped(NodeId node, const Protocol& protocol) override;
  void happened(NodeId node, const Event& event) override;
  void ended(NodeId node, std::string reason) override;
  void refused(NodeId node, std::string reason) override;
  void gone(NodeId node);
  /// The first time counts.
  void go_beyond(std::string what) {
    if (!beyond_promise_) beyond_promise_ = std::move(what);
  }
  void break_with(BrokenInvariant violation);
  void compare_state(NodeId node);
  void lose_calls(NodeId node);
  void start_node(NodeId node);
  void stop_node(NodeId node, bool power);

  // --- Faults (faults.cc)
  void environment(EnvironmentRequest request);
  void put_in_force(const FaultSpec& spec);
  void take_away(const FaultSpec& spec);
  [[nodiscard]] bool in_force(const FaultSpec& spec) const;
  void heal_everything();
  void uncut(Cut link);
  /// What waited for the link goes on its way.
  void release(Cut link);
  /// What the faults for messages of some kinds do to this one.
  [[nodiscard]] MessageFate fate_by_kind(Cut link, std::string_view payload);
  void release_held();
  [[nodiscard]] bool is_unreadable(NodeId node) const;
  void refresh_links(const std::vector<Cut>& links);
  void refresh_clock(NodeId node);
  void refresh_disk(NodeId node);
  /// What the faults in force make of it.
  [[nodiscard]] std::int64_t clock_rate(NodeId node) const;
  [[nodiscard]] bool shows(NodeId node, const ClockFault& asked) const;
  [[nodiscard]] DiskHealth disk_health(NodeId node) const;
  [[nodiscard]] bool held_down(NodeId node) const;
  void answer(EnvironmentResult result);
  /// Answers for a fault that waits for a leader to agree; when it does not wait, nothing.
  void settle(FaultId fault, EnvironmentOutcome outcome, std::string reason);
  /// Whether a leader agreed.
  bool ask_for_transfer(NodeId target);
  [[nodiscard]] bool leads(NodeId node) const;
  bool ask_for_members();
  [[nodiscard]] bool wants_members() const;

  // --- Lost data (data_loss.cc)
  /// Whether the intact ones of these voters, without `victims`, make every quorum.
  [[nodiscard]] bool has_intact_quorum(const std::vector<NodeId>& voters,
                                       const std::vector<NodeId>& victims) const;
  /// Whether the fault would exceed the guarantee only because earlier ones are not repaired yet.
  [[nodiscard]] bool comes_too_soon(const FaultSpec& spec) const;
  void take_data(const DiskFault& fault);

  // --- Liveness (liveness.cc)
  [[nodiscard]] bool has_only_tolerated_crashes() const;
  [[nodiscard]] std::vector<NodeId> honest_nodes() const;
  void watch_outage(const Op& op);
  void pass(Duration length);
  [[nodiscard]] bool everybody_votes();
  /// Gives the links that it has cut and left cut.
  [[nodiscard]] std::vector<Cut> storm();
  void rescue(const std::vector<NodeId>& core, const std::vector<Cut>& cuts);
  void abandon(const std::vector<NodeId>& nodes);
  [[nodiscard]] std::vector<NodeId> heal_enough(const std::vector<Cut>& cuts);
  [[nodiscard]] std::map<std::uint64_t, NodeId> ask_each(const std::vector<NodeId>& core);
  void await_leader(const std::vector<NodeId>& core);
  void await_backlog(const std::vector<NodeId>& core);

  [[nodiscard]] Place& place(NodeId node) { return places_[node.value() - 1]; }
  [[nodiscard]] const Place& place(NodeId node) const { return places_[node.value() - 1]; }
  [[nodiscard]] Node& node(NodeId id) { return *place(id).node; }
  [[nodiscard]] Duration between(Duration low, Duration high) {
    return Duration(rng_.between(low.ns(), high.ns()));
  }

  const Plan& plan_;
  const Settings& settings_;
  const WorldOptions options_;
  Rng rng_;  ///< of the world itself: calls, restarts, observations
  std::unique_ptr<StateMachine> machine_;
  Network network_;
  EventQueue<Happening> queue_;
  std::vector<Place> places_;
  std::deque<PeerArrival> kept_;
  std::vector<PeerArrival> held_;     ///< by a fault for their kind
  std::uint32_t message_faults_ = 0;  ///< how many such faults are active
  std::map<FaultId, FaultSpec> faults_;
  std::map<FaultId, Waiting> waiting_;
  std::set<std::vector<NodeId>> voter_sets_;  ///< that the cluster has had or was asked for; only grows
  std::unique_ptr<Invariants> invariants_;    ///< null: the protocol has none, or nobody asks
  std::vector<std::optional<std::uint64_t>> states_;  ///< by applied index: digest of the first state seen

  RunLoop* loop_ = nullptr;
  MonotonicTime loop_wake_;
  bool finished_ = false;
  bool seen_enough_ = false;  ///< the spectator has stopped the run
  History history_;
  std::map<std::uint64_t, NodeId> calls_;               ///< that a node has taken and not answered
  std::map<std::uint64_t, std::optional<int>> checks_;  ///< of the liveness phase: call -> status
  MonotonicTime now_;
  std::uint64_t events_ = 0;
  std::uint64_t messages_ = 0;
  CounterReadings at_load_start_;
  CounterReadings at_load_end_;
  std::uint64_t hash_ = 0;
  std::optional<MonotonicTime> unserved_since_;  ///< under the faults that are active now
  MonotonicTime last_unserved_;
  std::optional<Broken> broken_;
  std::optional<std::string> overrun_;
  MonotonicTime paced_at_;  ///< when watch_pace last looked
  std::optional<std::string> beyond_promise_;
  std::vector<std::string> notes_;
  bool needed_all_nodes_ = false;
  bool clients_lose_ = true;  ///< requests and answers; until all is healed
  Marks marks_;
  NodeEventWatch watch_;
};

}  // namespace ordeal::sim
