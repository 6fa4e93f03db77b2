// The end of a run. Each message takes a millisecond, and each timer fires on time.

#include "common/duration.h"
#include "common/user_text.h"
#include "tools/ticks/search.h"
#include "workloads/maelstrom.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

namespace ordeal::ticks {
namespace {

constexpr std::size_t kTurnsMax = 200'000;
constexpr Duration kAskEvery = milliseconds(250);
/// A node that has not answered may have been deposed and elected again.
constexpr Duration kAskSilentNodeEvery = seconds(2);

/// It changes nothing, so it fits any steps before it.
Step read_everything(const Setup& setup, const History& history) {
  Step step = example_operations(setup.workload).front();
  if (setup.workload == "lin-kv")
    return {Verb::kInvoke, "", "", "read", 0, history.empty() ? step.key : history.back().key};
  if (step.type != "txn") return step;
  std::set<Value> keys = {Value(0)};
  for (const Op& op : history) {
    if (op.type != OpType::kInvoke) continue;
    for (const Value& access : *op.value.as_list()) keys.insert((*access.as_list())[1]);
  }
  Value::List reads;
  for (const Value& key : keys) reads.emplace_back(Value::List{"r", key, Value()});
  step.value = std::move(reads);
  return step;
}

class FaultFreePeriod {
 public:
  explicit FaultFreePeriod(World& world)
      : world_(world), clients_(world.clients()), setup_(world.setup()), first_turn_(world.turns().size()) {}

  void run() {
    world_.heal();
    if (has_maelstrom_final_reads(setup_.workload)) return read_finally();
    if (clients_.workload == nullptr && world_.rules()) return await_leader();
    if (!is_maelstrom_workload(setup_.workload)) return finish_own_workload();
    const Step read = read_everything(setup_, clients_.history);
    const std::optional<OpType> outcome = serve(read);
    // Only a write can show that an empty register works.
    if (outcome == OpType::kFail && serve({Verb::kInvoke, "", "", "write", 0, read.key, 1})) serve(read);
    if (!setup_.total_availability) return;
    pass_until(world_.now() + setup_.recovery, [&] {
      return std::ranges::all_of(clients_.operations,
                                 [](const auto& each) { return each.complete.has_value(); });
    });
  }

 private:
  [[nodiscard]] bool is_over() const { return world_.is_over() || world_.turns().size() > kTurnsMax; }

  /// Where messages may be lost, those from before this period are.
  std::optional<Step> next_delivery() {
    for (; next_message_ < world_.messages().size(); ++next_message_) {
      const Message& message = world_.messages()[next_message_];
      const bool is_lost = message.turn < first_turn_ && setup_.loses_messages() && message.crosses_network();
      if (message.is_in_flight() && !is_lost)
        return message.step(Verb::kDeliver, milliseconds(world_.turns()[message.turn].time.ms() + 1));
    }
    return std::nullopt;
  }

  /// Returns whether `is_reached` became true by `end`.
  bool pass_until(Duration end, const std::function<bool()>& is_reached) {
    while (!is_reached() && !is_over()) {
      std::optional<Step> next = next_delivery();
      for (const Node& node : world_.nodes()) {
        // Time passes even if a timer is set to the present again and again.
        const Duration due = std::max(node.timer().value_or(Duration(INT64_MAX)), fired_[node.name()]);
        if (node.timer() && (!next || due < next->at))
          next = Step{Verb::kTimer, node.name(), "", "", 0, {}, {}, 0, due};
      }
      const std::optional<Duration> timeout = clients_.next_timeout();
      if (timeout && *timeout <= end && (!next || *timeout < next->at)) {
        world_.time_out_clients(*timeout);
        continue;
      }
      if (!next || next->at > end) break;
      world_.apply(*next);
      if (next->verb == Verb::kTimer) fired_[next->node] = world_.now() + milliseconds(1);
    }
    if (world_.turns().size() > kTurnsMax)
      world_.give_up(fmt::format(
          "the fault-free period took more than {} steps. Send fewer messages, or use longer timers",
          kTurnsMax));
    return is_reached();
  }

  void blame(const std::string& what) {
    if (!is_over())
      world_.violate(
          {std::string(sim::kLivenessKind),
           fmt::format("All faults were healed, but {} within {}.", what, print_duration(setup_.recovery))});
  }

  void await_leader() {
    const auto acknowledgements = [&] { return world_.rules().value().acknowledgements(); };
    const std::uint64_t before = acknowledgements();
    if (!pass_until(world_.now() + setup_.recovery, [&] { return acknowledgements() > before; }))
      blame("no node followed a leader");
  }

  /// Asks all nodes until one has served the operation, and returns its outcome.
  std::optional<OpType> serve(Step step) {
    const std::size_t first = clients_.operations.size();
    const bool may_fail = step.type == "read" || setup_.has_own_workload();
    std::optional<OpType> outcome;
    const auto is_served = [&] {
      for (std::size_t i = first; i < clients_.operations.size(); ++i) {
        const Clients::Operation& operation = clients_.operations[i];
        const OpType type = operation.complete ? clients_.history[*operation.complete].type : OpType::kInfo;
        if (type == OpType::kOk || (type == OpType::kFail && !operation.is_refused && may_fail))
          outcome = type;
      }
      return outcome.has_value();
    };
    std::map<std::string, std::size_t> asked;  // by node: its last operation
    const Duration end = world_.now() + setup_.recovery;
    for (step.at = world_.now(); step.at < end && !is_over(); step.at += kAskEvery) {
      for (const Node& node : world_.nodes()) {
        const auto last = asked.find(node.name());
        if (is_over() ||
            (last != asked.end() && clients_.is_open(last->second) &&
             step.at < clients_.history[clients_.operations[last->second].invoke].time + kAskSilentNodeEvery))
          continue;
        asked[node.name()] = clients_.operations.size();
        step.node = node.name();
        world_.apply(step);
      }
      if (pass_until(std::min(end, step.at + kAskEvery), is_served)) return outcome;
    }
    blame(fmt::format("no node served a client's {}", step.type));
    return std::nullopt;
  }

  /// A failure such as "empty" is an answer too, which the model judges.
  [[nodiscard]] bool is_result(const Op& end) const {
    return std::ranges::any_of(clients_.operations, [&](const Clients::Operation& operation) {
      return operation.complete == end.index && end.type != OpType::kInfo && !operation.is_refused;
    });
  }

  void finish_own_workload() {
    const env::PrintedOperations* own = clients_.own_operations.get();
    if (own != nullptr && own->finals.empty()) {
      const Op& ping = own->probe.value();
      serve({Verb::kInvoke, "", "", ping.f, 0, ping.key, ping.value});
      return;
    }
    const Duration begin = world_.now() + setup_.recovery;
    pass_until(begin, [] { return false; });
    for (Duration at = begin; own != nullptr && !is_over(); at = std::max(at, world_.now()) + kAskEvery) {
      pass_until(at, [] { return false; });
      for (const Op& op : own->finals) {
        for (std::uint32_t n = 1; n <= setup_.nodes && !is_over(); ++n) read_at(at, NodeId(n), op);
      }
      const Op* unserved =
          find_unserved(own->finals, clients_.history, [&](const Op& end) { return is_result(end); });
      if (unserved == nullptr) return;
      if (at >= begin + setup_.recovery)
        return blame("no node served the final " + terminal_text(unserved->f));
    }
  }

  void read_at(Duration at, NodeId node, Op op) {
    const std::size_t operation = clients_.operations.size();
    world_.read_finally(at, node, std::move(op));
    pass_until(Duration(INT64_MAX), [&] { return !clients_.is_open(operation); });
  }

  void read_finally() {
    const Duration end = world_.now() + setup_.recovery;
    pass_until(end, [] { return false; });
    for (std::uint32_t n = 1; n <= setup_.nodes; ++n) {
      while (!is_over()) {
        std::optional<Op> op = clients_.workload->next_final(clients_.rng, clients_.idle_client(NodeId(n)));
        if (!op) break;
        read_at(end, NodeId(n), *std::move(op));
      }
    }
  }

  World& world_;
  Clients& clients_;
  const Setup& setup_;
  const std::size_t first_turn_;
  std::size_t next_message_ = 0;
  std::map<std::string, Duration> fired_;  ///< by node: the earliest time for its next timer
};

}  // namespace

void run_fault_free_period(World& world) {
  if (!world.is_over()) FaultFreePeriod(world).run();
}

}  // namespace ordeal::ticks
