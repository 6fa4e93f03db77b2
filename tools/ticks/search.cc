#include "tools/ticks/search.h"

#include "controller/sim/event_queue.h"
#include "controller/sim/network.h"
#include "tools/ticks/program_checks.h"

#include <algorithm>
#include <initializer_list>

namespace ordeal::ticks {
namespace {

/// Timers that print nothing do not count, or a node that polls would never get anywhere.
constexpr std::size_t kRandomStepsPerNode = 100;
constexpr std::size_t kTurnsPerStepMax = 20;
/// The checkers' work grows quickly with the operations that are open.
constexpr std::size_t kRandomOperationsMax = 60;
constexpr std::uint64_t kSeedsPerRepeat = 50;
constexpr std::uint64_t kShapes = 4;
constexpr std::uint64_t kPerMille = 1000;

template <class Item>
Item draw_from(Rng& rng, std::initializer_list<Item> items) {
  return *(items.begin() + rng.below(items.size()));
}

/// The simulator's network decides when each message arrives. The scheduler has a clock of its own, which
/// stands still while the nodes' clock jumps to a timer that is chosen to fire before the others.
class Scheduler {
 public:
  Scheduler(World& world, std::uint64_t seed)
      : world_(world),
        setup_(world.setup()),
        rng_(Rng(seed).split("schedule")),
        unit_(longest_timer()),
        network_(setup_.nodes, draw_weather(), rng_.split("network")),
        timers_(setup_.nodes),
        request_gap_(unit_ * draw_from(rng_, {1, 3, 10, 30}) / 8),
        cuts_(setup_.has("partition") ? draw_from(rng_, {0U, 0U, 10U, 30U, 100U}) : 0),
        crashes_(setup_.has("kill") ? draw_from(rng_, {0U, 0U, 10U, 30U}) : 0),
        ambushes_(draw_from(rng_, {0U, 700U, 1000U})),
        hurries_(draw_from(rng_, {0U, 0U, 20U, 50U})),
        usual_shape_(rng_.below(kShapes)),
        favours_former_(rng_.chance(2, 3)),
        retries_(setup_.has("retry") ? draw_from(rng_, {100U, 300U, 500U}) : 0) {}

  void run() {
    const std::size_t length = kRandomStepsPerNode * std::max(setup_.nodes, 3U);
    follow_turn();
    if (world_.clients().workload != nullptr) queue_.push(now_ + unit_ * 3 / 4, Event{});
    while (!world_.is_over() && !queue_.empty() && steps_ < length &&
           world_.turns().size() < length * kTurnsPerStepMax) {
      now_ = queue_.next_time();
      const std::size_t before = steps_;
      queue_.pop([this](const Event& event) { happen(event); });
      if (steps_ > before) disturb();
    }
  }

 private:
  struct Event {
    enum class Kind : std::uint8_t { kArrival, kTimer, kLoad, kRequest, kPartition, kHurry };
    Kind kind = Kind::kLoad;
    NodeId node = {};
    std::size_t number = 0;  ///< of the message, or of the setting of the node's timer
  };
  struct Timer {
    std::optional<Duration> due;
    std::size_t setting = 0;
  };

  /// The scale of the protocol's times, as far as its start shows it.
  [[nodiscard]] Duration longest_timer() const {
    Duration longest = milliseconds(500);
    for (const Node& node : world_.nodes()) longest = std::max(longest, node.timer().value_or(Duration()));
    return std::min(longest, seconds(10));
  }

  sim::Weather draw_weather() {
    sim::Weather weather;
    weather.delay_min = milliseconds(1);
    weather.delay_max = std::max(milliseconds(2), unit_ / draw_from(rng_, {400, 16, 3}));
    weather.overtaking = true;
    weather.slow = draw_from(rng_, {0U, 50U, 100U, 300U});
    weather.slow_max = unit_ * 5;
    weather.kept_by_cuts = draw_from(rng_, {0U, 300U});
    if (setup_.has("loss")) weather.loss = draw_from(rng_, {0U, 0U, 0U, 100U, 300U});
    if (setup_.has("duplicate")) weather.duplicates = draw_from(rng_, {0U, 0U, 100U});
    return weather;
  }

  NodeId any_node() { return NodeId(static_cast<std::uint32_t>(rng_.between(1, setup_.nodes))); }
  NodeId mostly(NodeId node) { return node != kNoNode && rng_.chance(2, 3) ? node : any_node(); }

  static Event arrival(std::size_t message) { return {Event::Kind::kArrival, {}, message}; }
  /// Two round trips.
  [[nodiscard]] Duration soon() const { return network_.usual_weather().delay_max * 4; }
  MonotonicTime within(Duration time) { return now_ + Duration(rng_.between(1, time.ns())); }

  void happen(const Event& event) {
    switch (event.kind) {
      case Event::Kind::kArrival:
        return deliver(world_.messages()[event.number]);
      case Event::Kind::kTimer:
        if (timers_[event.node.value() - 1].setting == event.number)
          apply({Verb::kTimer, node_name(event.node)});
        return;
      case Event::Kind::kLoad:
        if (world_.clients().operations.size() >= kRandomOperationsMax || world_.clients().has_run_out())
          return;
        queue_.push(now_ + milliseconds(1) + Duration(rng_.exponential(request_gap_.ns())), Event{});
        return request(mostly(busiest_));
      case Event::Kind::kRequest:
        return request(event.node);
      case Event::Kind::kPartition:
        partition(event.node);
        // Otherwise the run spends its steps on waiting for a timeout.
        if (rng_.chance(1, 2)) queue_.push(within(soon() * 2), Event{Event::Kind::kHurry});
        return;
      case Event::Kind::kHurry:
        return hurry();
    }
  }

  /// Fires one timer before all others.
  void hurry() { apply({Verb::kTimer, node_name(mostly(favours_former_ ? former_ : kNoNode))}); }

  void deliver(const Message& message) {
    if (message.deliveries == 0 || setup_.has("duplicate")) apply(message.step(Verb::kDeliver));
  }

  /// A node that has just taken on a role is where requests, partitions and old messages do most harm.
  void ambush(NodeId node) {
    if (setup_.has("partition") && rng_.chance(1, 2)) {
      queue_.push(rng_.chance(1, 2) ? now_ : within(soon() * 3), Event{Event::Kind::kPartition, node});
    } else {
      partition(kNoNode);
      queue_.push(within(soon() * 3), Event{Event::Kind::kHurry});
    }
    for (std::uint64_t left = world_.clients().workload != nullptr ? rng_.below(4) : 0; left > 0; --left)
      queue_.push(within(soon()), Event{Event::Kind::kRequest, node});
    if (rng_.chance(1, 2)) return;
    // Of each link and type, one of the last few.
    std::map<std::pair<std::string, std::string>, std::size_t> old;
    for (std::size_t position = 0; position < sent_; ++position) {
      const Message& message = world_.messages()[position];
      if (message.to == node_name(node) && message.crosses_network() && rng_.chance(1, 2))
        old[{message.from, message.type}] = position;
    }
    for (const auto& [kind, position] : old) {
      if (rng_.chance(1, 2)) queue_.push(within(soon() * 2), arrival(position));
    }
  }

  void request(NodeId node) {
    Clients& clients = world_.clients();
    const auto known = static_cast<std::int64_t>(clients.operations.size());
    if (clients.operations.size() >= kRandomOperationsMax) return;
    if (known > 0 && rng_.chance(retries_, kPerMille)) {
      const auto number =
          static_cast<std::uint32_t>(rng_.between(std::max<std::int64_t>(known - 5, 1), known));
      return apply({Verb::kRetry, node_name(node), "", "", number});
    }
    if (const std::optional<Op> op = clients.workload->next(clients.rng, clients.idle_client(node)))
      apply({Verb::kInvoke, node_name(node), "", op->f, 0, op->key, op->value});
  }

  void disturb() {
    const NodeId actor = parse_node_name(world_.turns().back().step.node);
    if (rng_.chance(cuts_, kPerMille)) partition(rng_.chance(1, 4) ? actor : busiest_);
    if (rng_.chance(crashes_, kPerMille)) {
      const NodeId node = mostly(actor);
      const std::size_t unsynced = world_.nodes()[node.value() - 1].unsynced();
      const auto kept = static_cast<std::uint32_t>(rng_.chance(1, 3) ? rng_.below(unsynced + 1) : 0);
      world_.count_fault();
      apply({Verb::kCrash, node_name(node), "", "", kept});
    }
    if (rng_.chance(hurries_, kPerMille)) hurry();
  }

  /// Replaces the last partition. Without a victim, it only heals.
  void partition(NodeId victim) {
    for (const Cut link : std::exchange(cut_, {})) network_.uncut(link);
    const std::uint64_t shape = victim == kNoNode   ? 0
                                : rng_.chance(1, 2) ? usual_shape_
                                                    : rng_.below(kShapes);
    std::vector<bool> side(setup_.nodes + 1);
    if (shape >= 1) side[victim.value()] = true;
    for (std::uint32_t others = shape >= 2 ? (setup_.nodes - 1) / 2 : 0; others > 0; --others) {
      if (others == 1 || rng_.chance(1, 3)) side[any_node().value()] = true;
    }
    for (std::uint32_t from = 1; from <= setup_.nodes; ++from) {
      for (std::uint32_t to = 1; to <= setup_.nodes; ++to) {
        if (side[from] != side[to]) network_.cut(cut_.emplace_back(Cut{NodeId(from), NodeId(to)}));
      }
    }
    if (!cut_.empty()) world_.count_fault();
    for (const std::size_t position : std::exchange(held_, {})) send(position);
  }

  void apply(Step step) {
    step.at = milliseconds((now_ - MonotonicTime() + jumped_).ms());
    const Duration planned = step.at;
    const NodeId node = parse_node_name(step.node);
    if (node != kNoNode && step.verb != Verb::kCrash && rng_.chance(crashes_, kPerMille))
      step.crash_after = static_cast<std::uint32_t>(rng_.between(1, 4));
    if (world_.is_over() || !world_.apply(step)) return;
    jumped_ += world_.now() - planned;
    if (step.verb != Verb::kTimer || !world_.turns().back().is_silent) ++steps_;
    if (step.verb == Verb::kTimer) timers_[node.value() - 1].due.reset();
    follow_turn();
  }

  void follow_turn() {
    // Whoever speaks to several nodes at once probably leads, or wants to.
    if (world_.messages().size() > sent_ + 1 && world_.turns().size() > 1) {
      const Message& last = world_.messages().back();
      busiest_ = parse_node_name(last.from);
      const bool is_news = std::exchange(broadcasts_[busiest_], last.type) != last.type;
      if (is_news && world_.turns().back().message) {
        if (busiest_ != latest_) former_ = std::exchange(latest_, busiest_);
        if (rng_.chance(ambushes_, kPerMille)) ambush(busiest_);
      }
    }
    for (; sent_ < world_.messages().size(); ++sent_) send(sent_);
    for (std::uint32_t n = 1; n <= setup_.nodes; ++n) {
      Timer& timer = timers_[n - 1];
      const std::optional<Duration> due = world_.nodes()[n - 1].timer();
      if (std::exchange(timer.due, due) == due) continue;
      ++timer.setting;
      if (due)
        queue_.push(now_ + std::max(*due - world_.now(), milliseconds(1)),
                    Event{Event::Kind::kTimer, NodeId(n), timer.setting});
    }
  }

  void send(std::size_t position) {
    const Message& message = world_.messages()[position];
    const Cut link{parse_node_name(message.from), parse_node_name(message.to)};
    if (!message.crosses_network())
      return queue_.push(now_ + Duration(rng_.between(1, network_.usual_weather().delay_max.ns())),
                         arrival(position));
    const sim::Network::Fate fate = network_.send(now_, link, message.line.size());
    if (fate.waits) held_.push_back(position);
    if (fate.first) queue_.push(*fate.first, arrival(position));
    if (fate.second) queue_.push(*fate.second, arrival(position));
    if (fate.second || (!fate.first && network_.open(link))) world_.count_fault();
  }

  World& world_;
  const Setup& setup_;
  Rng rng_;
  const Duration unit_;
  sim::Network network_;
  sim::EventQueue<Event> queue_;
  std::vector<Timer> timers_;
  const Duration request_gap_;
  // Of a thousand steps, changes of role or requests.
  const std::uint32_t cuts_;
  const std::uint32_t crashes_;
  const std::uint32_t ambushes_;
  const std::uint32_t hurries_;
  const std::uint64_t usual_shape_;  ///< of partitions
  const bool favours_former_;        ///< so that the same node takes charge again and again
  const std::uint32_t retries_;

  MonotonicTime now_;
  Duration jumped_;  ///< how far the nodes' clock is ahead
  std::size_t steps_ = 0;
  std::size_t sent_ = 0;  ///< messages that the network has taken
  NodeId busiest_;
  NodeId latest_;                             ///< to take on a role
  NodeId former_;                             ///< the one before
  std::map<NodeId, std::string> broadcasts_;  ///< the type that each node last sent to several
  std::vector<Cut> cut_;
  std::vector<std::size_t> held_;  ///< messages that wait for a partition to end
};

}  // namespace

void run_random_steps(World& world, std::uint64_t seed) {
  Scheduler(world, seed).run();
}

Result<Run> Simulator::run(std::uint64_t seed, const std::optional<std::vector<Step>>& steps,
                           RunOptions options) {
  World world(cluster_, setup_, seed, options.debug);
  std::size_t skipped = 0;
  if (steps) {
    for (const Step& step : *steps) skipped += world.is_over() || world.apply(step) ? 0 : 1;
  } else {
    run_random_steps(world, seed);
  }
  if (options.heals) run_fault_free_period(world);
  Result<Run> run = std::move(world).finish();
  if (run.ok()) run->skipped = skipped;
  return run;
}

Result<Run> Simulator::run_checked(std::uint64_t seed, const std::optional<std::vector<Step>>& steps) {
  Result<Run> run = this->run(seed, steps);
  if (!run.ok()) return run;
  sim::SimResult& result = run->result;
  const bool is_first_run = !std::exchange(has_run_, true);
  const bool is_first = (result.bad() && !std::exchange(has_failed_, true)) || is_first_run;
  // A hang would only take its time again.
  if ((!is_first && seed % kSeedsPerRepeat != 0) || result.kind == "hang") return run;
  if (const std::optional<Violation> violation = find_nondeterminism(program_, cluster_.tape, is_first)) {
    result.outcome = sim::Outcome::kInvariant;
    result.kind = violation->kind;
    result.why = result.broken_text = violation->text;
    result.findings.clear();
  }
  return run;
}

}  // namespace ordeal::ticks
