#include "controller/sim/search/explore.h"

#include "controller/sim/search/dense.h"
#include "controller/sim/search/setup.h"
#include "controller/sim/search/swarm.h"
#include "controller/sim/search/wipes.h"
#include "controller/sim/search/write_out.h"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <vector>

namespace ordeal::sim {
namespace {

// Feedback finds other bugs than fresh plans do, but not more. So each gets about half of the time.
constexpr std::uint64_t kSeedsPerFeedback = 40;
constexpr std::int64_t kFeedbackRuns = 30;
constexpr int kStatesCompared = 8;
constexpr std::uint64_t kSeedsPerLongPlan = 100;
constexpr std::uint64_t kSeedsPerWipes = 5;
/// These are among the seeds with wipes, so that all other seeds keep their plans.
constexpr std::uint64_t kSeedsPerDeletes = 2 * kSeedsPerWipes;
/// The lowest seeds are a reader's first examples, and are easier to follow without repairs.
constexpr std::uint64_t kSeedsWithoutWipes = 100;

/// Sees the cluster without the names of its nodes and without absolute numbers: who leads, whose term is
/// behind, and whose log has what.
class StateWatch final : public Spectator {
 public:
  explicit StateWatch(std::uint32_t nodes) : nodes_(nodes), words_(nodes) {}

  void started(MonotonicTime /*at*/, NodeId node) override { nodes_[node.value() - 1].is_up = true; }
  void stopped(MonotonicTime at, NodeId node) override {
    nodes_[node.value() - 1].is_up = false;
    note(at);
  }
  void stepped(MonotonicTime at, NodeId node, const Standing& now) override {
    Seen& seen = nodes_[node.value() - 1];
    const Standing before = std::exchange(seen.standing, now);
    if (now.last != before.last) seen.log_term = now.term;
    if (now.leader != before.leader || now.term != before.term || now.last != before.last ||
        now.commit != before.commit || now.joint != before.joint)
      note(at);
  }
  void happened(MonotonicTime at, NodeId node, const Event& event) override {
    nodes_[node.value() - 1].event = stable_hash(event.name);
    note(at);
    nodes_[node.value() - 1].event = 0;
  }

  /// When each state was first reached.
  [[nodiscard]] const std::map<std::uint64_t, MonotonicTime>& states() const { return states_; }

 private:
  struct Seen {
    bool is_up = false;
    Standing standing;
    Term log_term;  ///< in which its log last changed
    std::uint64_t event = 0;
  };

  void note(MonotonicTime at) {
    Standing most;
    for (const Seen& seen : nodes_) {
      most.term = std::max(most.term, seen.standing.term);
      most.last = std::max(most.last, seen.standing.last);
      most.commit = std::max(most.commit, seen.standing.commit);
    }
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      const auto& [is_up, standing, log_term, event] = nodes_[i];
      std::uint64_t word = event;
      for (const bool flag :
           {is_up, standing.leader, standing.joint, standing.term < most.term, standing.last < most.last,
            most.commit < standing.last, standing.last < most.commit})
        word = word * 2 + (flag ? 1 : 0);
      const auto older = std::ranges::count_if(
          nodes_, [&, own = log_term](const Seen& other) { return other.log_term < own; });
      words_[i] = word * 16 + static_cast<std::uint64_t>(older) * 2 + (log_term < most.term ? 1 : 0);
    }
    std::ranges::sort(words_);
    std::uint64_t state = 0;
    for (const std::uint64_t word : words_) state = (state ^ word) * 0x9E3779B97F4A7C15ULL + (state >> 29);
    states_.try_emplace(state, at);
  }

  std::vector<Seen> nodes_;
  std::vector<std::uint64_t> words_;
  std::map<std::uint64_t, MonotonicTime> states_;
};

Plan search_with_feedback(Plan plan, const SimOptions& judged_by, std::uint64_t seed) {
  struct Way {
    std::size_t plan = 0;
    Duration time;
    std::uint64_t visits = 0;  ///< runs that reached the state, or began there
  };
  Rng rng = Rng(seed).split("feedback");
  std::vector<Plan> kept;
  std::vector<Way> ways;
  std::unordered_map<std::uint64_t, std::size_t> way_of;
  const Duration latest = plan.time_limit;
  for (std::int64_t run = 1; run < kFeedbackRuns; ++run) {
    StateWatch watch(plan.nodes);
    SimOptions options = judged_by;
    options.spectator = &watch;
    const Result<SimResult> result = simulate(plan, seed, options);
    if (!result.ok() || result->outcome != Outcome::kGood) break;
    const MonotonicTime begin = MonotonicTime() + load_start(plan, seed, result->history);
    for (const auto& [state, at] : watch.states()) {
      const Duration time = at - begin;
      if (time < Duration() || time > std::min(latest, plan.time_limit)) continue;
      const auto [known, is_new] = way_of.try_emplace(state, ways.size());
      if (is_new) ways.push_back({kept.size(), time});
      Way& way = ways[known->second];
      ++way.visits;
      if (time < way.time) way = {kept.size(), time, way.visits};
    }
    kept.push_back(plan);
    if (ways.empty()) break;
    // Of a few states, the one that the fewest runs have reached.
    std::size_t rarest = rng.below(ways.size());
    for (int tries = 0; tries < kStatesCompared; ++tries) {
      const std::size_t other = rng.below(ways.size());
      if (ways[other].visits < ways[rarest].visits) rarest = other;
    }
    plan = with_other_ending(kept[ways[rarest].plan], ways[rarest].time, rng);
  }
  return plan;
}

/// A key with deletes needs a search, so fewer operations may be open on it.
void add_deletes(Plan& plan) {
  constexpr std::uint32_t kOpenPerKeyMax = 8;
  WorkloadPlan& workload = plan.workload;
  workload.delete_weight = 1;
  workload.concurrency_per_key = std::min(workload.concurrency_per_key, kOpenPerKeyMax);
  workload.keys = std::max(workload.keys, 1 + plan.load.concurrency / workload.concurrency_per_key);
}

}  // namespace

Plan random_plan(const RandomPlanOptions& options, std::uint64_t seed) {
  const Plan& given = options.given;
  const ProtocolRow& protocol = *find_protocol(given.protocol);
  Rng rng = Rng(seed).split("kind of plan");
  SwarmOptions swarm{given.protocol, given.plants};
  swarm.workload =
      options.keeps_workload ? given.workload.name : draw_workload(rng.split("workload"), protocol);
  if (options.keeps_time_limit) swarm.time_limit = given.time_limit;
  // The times of a lock's plan follow its ttl, and a queue cannot be drained while enqueues are still
  // retried.
  const bool needs_calm = swarm.workload == "lock" || swarm.workload == "queue";
  if (needs_calm && !protocol.powers.locks && !options.keeps_time_limit) swarm.time_limit = seconds(10);
  const bool is_long =
      options.keeps_time_limit || protocol.powers.locks || needs_calm || rng.chance(1, kSeedsPerLongPlan);
  Plan plan = is_long ? draw_plan(swarm, seed) : draw_dense_plan(swarm, seed);
  if (seed > kSeedsWithoutWipes && seed % kSeedsPerWipes == 0) add_wipes(rng.split("wipes"), plan);
  if (seed > kSeedsWithoutWipes && seed % kSeedsPerDeletes == 0 && protocol.powers.log &&
      plan.workload.name == "register")
    add_deletes(plan);
  plan.stop_at_violation = given.stop_at_violation;
  plan.lock.fencing = given.lock.fencing;
  if (is_long || !rng.chance(1, kSeedsPerFeedback)) return plan;
  return search_with_feedback(std::move(plan), options.judged_by, seed);
}

}  // namespace ordeal::sim
