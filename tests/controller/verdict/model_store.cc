#include "tests/controller/verdict/model_store.h"

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal::testing {
namespace {

constexpr Duration kElectionTimeout = seconds(1);
constexpr int kAbortEvery = 6;
constexpr int kErrEvery = 10;
constexpr Duration kAfterBaseline = seconds(6);
constexpr Duration kExitEvery = seconds(4);
constexpr NodeId kDatabase(3);
constexpr NodeId kWorker(4);
constexpr NodeId kLostNode(2);

NodeId target_of(const FaultSpec& spec) {
  const auto* partition = std::get_if<PartitionFault>(&spec);
  if (partition == nullptr) return nodes_concerned(spec).front();
  std::map<NodeId, int> cuts;
  for (const Cut& cut : partition->cuts) ++cuts[cut.from];
  return std::ranges::max_element(cuts, {}, [](const auto& each) { return each.second; })->first;
}

}  // namespace

ModelStore::ModelStore(const Scenario& scenario)
    : scenario_(scenario), rng_(scenario.plan.load.rate + scenario.restart_delay.ms()) {
  for (std::uint32_t n = 1; n <= scenario.plan.nodes; ++n) nodes_.try_emplace(NodeId(n));
}

bool ModelStore::runs(NodeId node, Duration now) const {
  const Node& state = nodes_.at(node);
  return !state.is_stopped && !state.is_paused && !state.has_crashed && now >= state.starts_until;
}

bool ModelStore::is_connected(NodeId node, Duration now) const {
  return runs(node, now) && !nodes_.at(node).is_cut_off;
}

bool ModelStore::can_serve(const ModelRequest& request, NodeId node, Duration now) const {
  const auto connected = [&](const auto& each) { return is_connected(each.first, now); };
  if ((nodes_.at(node).is_full || nodes_.at(node).exits_at) && !request.changed_keys().empty()) return false;
  switch (scenario_.design) {
    case Design::kSingle:
    case Design::kShardClient:
      return true;
    case Design::kPrimary:
    case Design::kQuorum:
    case Design::kSlow:
      return is_connected(node, now) && std::ranges::count_if(nodes_, connected) * 2 > std::ssize(nodes_);
    case Design::kRouter:
      return node != NodeId(1) || std::ranges::all_of(request.keys(), [&](const Value& key) {
               return is_connected(node, now) && is_connected(ModelData::shard_of(key, 2, 3), now);
             });
    case Design::kCache:
    case Design::kWeb:
    case Design::kApplication:
      return node < kDatabase && is_connected(node, now) && is_connected(kDatabase, now);
  }
  return false;
}

bool ModelStore::bug_refuses(const ModelRequest& request, NodeId node, Duration now) const {
  if (!bug_since_) return false;
  const std::vector<Value> changed = request.changed_keys();
  const Bug bug = scenario_.bug;
  return bug == Bug::kNeverRecovers || is_active(Bug::kHangsUntilKilled) ||
         ((bug == Bug::kLongOutage || (bug == Bug::kNodeAwayTooLong && node == kLostNode)) &&
          now < *bug_since_ + scenario_.plan.expect_recovery * 5 / 4 + seconds(2)) ||
         (bug == Bug::kStaysReadOnly && !changed.empty()) || (bug == Bug::kLosesNode && node == kLostNode) ||
         (bug == Bug::kNodeStaysReadOnly && node == kLostNode && !changed.empty()) ||
         (bug == Bug::kKeyStaysReadOnly && std::ranges::count(changed, stuck_key_) > 0);
}

ModelAnswer ModelStore::answer(const ModelRequest& request, NodeId asked, Duration now) {
  using Kind = ModelAnswer::Kind;
  const Design design = scenario_.design;
  const NodeId node =
      design == Design::kShardClient ? ModelData::shard_of(request.keys().front(), 1, 3) : asked;
  const auto line = [&](const char* type, const char* member, Value value) {
    return ModelAnswer{Kind::kLine, {{"type", type}, {member, std::move(value)}, {"node", node_name(node)}}};
  };
  if (nodes_.at(node).is_paused) return {Kind::kSilence};
  if (!runs(node, now)) return line("fail", "error", "connection refused");
  if (design == Design::kPrimary || can_serve(request, node, now)) nodes_.at(node).answered = now;
  if (design == Design::kPrimary && node != primary_) return line("fail", "error", "not_leader");
  if ((scenario_.is_starved && load_began_) || (is_active(Bug::kServesSome) && rng_.chance(5, 8)))
    return line("fail", "error", "busy");
  const bool is_spared = scenario_.errs_only_under_load && now > scenario_.plan.time_limit - seconds(2);
  if (((is_active(Bug::kServesMost) && !is_spared) || (scenario_.errs_later && now > kAfterBaseline)) &&
      ++nodes_.at(node).late_requests % kErrEvery == 0)
    return line("fail", "error", "connection is closed");
  // A cache may hide the loss, and the other workloads may not show it.
  if (request.is_final && !std::exchange(in_final_reads_, true) && is_active(Bug::kForgetsAfterFullDisk))
    is_broken_ = scenario_.plan.workload.name == "set" && injected_ == 1 &&
                 data_.has_grown(first_fault_.value(), bug_since_.value());
  const bool loses_node = scenario_.bug == Bug::kLosesNode || scenario_.bug == Bug::kNodeStaysReadOnly;
  // The run need not wait for a silent node that never served this kind of operation.
  if (loses_node && bug_refuses(request, node, now))
    is_unseen_ =
        is_unseen_ || scenario_.refuses_at_once || nodes_.at(node).changes_before_faults[request.f] > 0;
  if (!can_serve(request, node, now) || bug_refuses(request, node, now))
    return scenario_.refuses_at_once ? line("fail", "error", "unavailable") : ModelAnswer{Kind::kSilence};
  const bool changes = !request.changed_keys().empty();
  if (scenario_.aborts && changes && ++nodes_.at(node).transactions % kAbortEvery == 0)
    return line("fail", "error", "conflict");
  if (bug_since_ && scenario_.bug == Bug::kAnswersRubbish && request.is_final &&
      !std::exchange(client_has_died_, true))
    return {Kind::kClientDies};
  const NodeId shard = design == Design::kRouter && node != NodeId(1) ? node : kNoNode;
  const Duration lag = has_lost_cache_ ? Duration() : scenario_.lag;
  std::optional<Value> result = data_.execute(request, shard, now, lag);
  if (!result) return line("fail", "error", "mismatch");
  data_.acknowledge(request);
  has_changed_ = has_changed_ || (changes && !bug_since_);
  if (changes && !first_fault_) ++nodes_.at(node).changes_before_faults[request.f];
  const bool is_empty_set = scenario_.plan.workload.name == "set" && result->is_nil();
  return line("ok", "value", is_empty_set ? Value(Value::List()) : *std::move(result));
}

void ModelStore::exit(NodeId node, const char* how, bool bad_access) {
  nodes_.at(node).is_stopped = true;
  deaths_.emplace_back(NodeDeath{.node = node, .how = how, .words = "", .bad_access = bad_access});
}

void ModelStore::stop_for_restart(const FaultSpec& spec) {
  for (const NodeId id : nodes_concerned(spec)) {
    nodes_.at(id).is_stopped = true;
    nodes_.at(id).exits_at.reset();
  }
}

void ModelStore::restart(const FaultSpec& spec, const std::string& why, Duration now) {
  for (const NodeId id : nodes_concerned(spec)) {
    nodes_.at(id).is_stopped = false;
    nodes_.at(id).starts_until = now + scenario_.restart_delay;
  }
  if (is_active(Bug::kForgetsAfterFullDisk)) data_.roll_back(bug_since_.value(), now);
  // Neither loss may accuse anybody.
  if (why == "failed-round" || (why.starts_with("read-") && scenario_.stops_slowly))
    data_.roll_back(Duration(), now);
  if (why == "read-cold" && is_active(Bug::kCacheHidesLoss)) {
    data_.roll_back(Duration(), now);
    has_lost_cache_ = true;
  }
  is_cured_ = is_cured_ || why == "failed-round";
}

void ModelStore::inject(const FaultSpec& spec, Duration now) {
  ++injected_;
  last_target_ = target_of(spec);
  Node& node = nodes_.at(last_target_);
  node.is_cut_off = std::holds_alternative<PartitionFault>(spec) && scenario_.bug != Bug::kBypassesPartitions;
  node.is_paused = std::holds_alternative<PauseFault>(spec);
  if (const auto* kill = std::get_if<KillFault>(&spec)) {
    node.is_stopped = true;
    node.exits_at.reset();
    is_cured_ = is_cured_ || is_active(Bug::kHangsUntilKilled);
    if (kill->clean && scenario_.stops_slowly) data_.lose_all(now);
  }
  const auto* disk = std::get_if<DiskFault>(&spec);
  if (disk == nullptr) return;
  node.is_full = disk->full;
  if (disk->full && scenario_.bug == Bug::kSegfaultsOnFullDisk) {
    is_broken_ = true;
    exit(last_target_, "signal 11", true);
  } else if (scenario_.exits_at_disk_faults) {
    exit(last_target_, "signal 6", false);
  }
}

Value ModelStore::heal(const FaultSpec& spec, Duration now) {
  const NodeId target = target_of(spec);
  Node& node = nodes_.at(target);
  if (std::exchange(node.is_stopped, false)) {
    node.starts_until = now + scenario_.restart_delay;
    data_.hide_messages(node.starts_until + scenario_.plan.expect_recovery / 2);
  }
  if (node.is_full && scenario_.exits_late) node.exits_at = now + milliseconds(700);
  node.is_paused = node.is_cut_off = node.is_full = false;
  if (injected_ == scenario_.bug_fault()) let_bug_act(now);
  Value::Map counters;
  if (const auto* kill = std::get_if<KillFault>(&spec); kill != nullptr && kill->clean)
    counters["obeyed"] = scenario_.stops_slowly ? 0 : 1;
  const bool talks = scenario_.design != Design::kShardClient && scenario_.bug != Bug::kBypassesPartitions;
  if (std::holds_alternative<PartitionFault>(spec)) counters["system_packets"] = talks ? 9 : 0;
  return Value::Map{{"totals", Value::Map{{node_name(target), std::move(counters)}}},
                    {"peer_connections", talks ? 2 : 0}};
}

void ModelStore::let_bug_act(Duration now) {
  const Bug bug = scenario_.bug;
  if (bug == Bug::kNone) return;
  bug_since_ = now;
  stuck_key_ = data_.last_changed();
  if (bug == Bug::kLosesData) data_.lose_all(now);
  // Rule 2 counts nodes, so one that was never asked for a kind of operation may take the place of the lost
  // one.
  const bool has_database = scenario_.design == Design::kCache || scenario_.design == Design::kWeb ||
                            scenario_.design == Design::kApplication;
  const auto all_have_served = [&](const char* f) {
    return std::ranges::all_of(nodes_, [&](auto& each) {
      return (has_database && each.first >= kDatabase) || each.second.changes_before_faults[f] > 1;
    });
  };
  // Rule 5 excuses a part of the absence of a node that stopped with damaged files.
  const bool loses_node =
      bug == Bug::kLosesNode || bug == Bug::kNodeStaysReadOnly ||
      (bug == Bug::kNodeAwayTooLong && !scenario_.aborts && injected_ == 1 &&
       !(scenario_.exits_at_disk_faults && scenario_.plan.fault_events.back().request.shape == "flip-bit"));
  // A short baseline or a slow load proves too little.
  const bool shows_share = scenario_.design != Design::kSlow && scenario_.design != Design::kPrimary &&
                           scenario_.design != Design::kShardClient && !scenario_.aborts && injected_ == 1 &&
                           !scenario_.exits_at_disk_faults;
  is_unseen_ = is_unseen_ || (bug == Bug::kServesSome && shows_share);
  is_broken_ = is_broken_ || bug == Bug::kHangsUntilKilled || bug == Bug::kExitsAgainAndAgain;
  // Only the failures of a kind of operation that the load has seen to work can be told from chance.
  is_broken_ = is_broken_ || (bug == Bug::kServesMost && scenario_.design == Design::kSingle &&
                              !scenario_.aborts && scenario_.plan.load.rate >= 15);
  // A queue cannot be read twice.
  is_broken_ =
      is_broken_ || (bug == Bug::kCacheHidesLoss && has_changed_ && scenario_.plan.workload.name != "queue");
  is_broken_ =
      is_broken_ || bug == Bug::kNeverRecovers || bug == Bug::kLongOutage || bug >= Bug::kWorkerLoops ||
      ((bug == Bug::kStaysReadOnly || bug == Bug::kKeyStaysReadOnly) && has_changed_) ||
      (loses_node && std::ranges::any_of(std::array{"write", "add", "txn", "enqueue"}, all_have_served));
}

std::vector<RunInput> ModelStore::poll(Duration now) {
  if (bug_since_ && scenario_.bug == Bug::kAbortsAfterRepair && now > *bug_since_ + seconds(5) &&
      !std::exchange(nodes_.at(last_target_).has_crashed, true)) {
    // Rule 5 excuses a node until it serves again, or has had the time to if nobody ever asks it.
    const Duration answered = nodes_.at(last_target_).answered;
    is_broken_ = scenario_.has_status || answered > *bug_since_ ||
                 (answered == Duration() && scenario_.plan.expect_recovery < seconds(5));
    is_unseen_ = true;
    exit(last_target_, "signal 6", false);
  }
  // A correct worker exits too, for as long as it has no database.
  if (!is_connected(std::min(kDatabase, nodes_.rbegin()->first), now) || is_active(Bug::kWorkerLoops))
    ++worker_restarts_;
  if ((is_active(Bug::kExitsAgainAndAgain) || (scenario_.recycles && now > kAfterBaseline)) &&
      now >= recycled_ + kExitEvery) {
    recycled_ = now;
    ++recyclings_;
  }
  if (is_connected(primary_, now)) primary_seen_ = now;
  if (now > primary_seen_ + kElectionTimeout) {
    primary_ = NodeId(primary_.value() % scenario_.plan.nodes + 1);
    ++term_;
  }
  for (auto& [id, node] : nodes_) {
    if (!node.exits_at || now < node.exits_at) continue;
    node.exits_at.reset();
    exit(id, "exit code 1", false);
  }
  std::vector<RunInput> told = std::exchange(deaths_, {});
  for (auto& [id, node] : nodes_) {
    NodeObservation observation;
    observation.node = id;
    observation.reachable = runs(id, now);
    if (observation.reachable && scenario_.design == Design::kPrimary && id == primary_) {
      observation.leader = id;
      observation.role = "leader";
      observation.term = Term(term_);
    }
    if (scenario_.has_status && observation != std::exchange(node.told, observation))
      told.emplace_back(observation);
  }
  return told;
}

Checkup ModelStore::check_up(CheckupRequest request, Duration now) const {
  Checkup checkup;
  checkup.running = scenario_.plan.system.roles;
  if (scenario_.design == Design::kApplication) checkup.restarts[kWorker] = worker_restarts_;
  checkup.restarts[NodeId(1)] = recyclings_;
  if (request.connections) checkup.connections = {{"web", "db"}, {"worker", "db"}};
  const bool is_stuck = is_active(Bug::kWorkerStaysUnhealthy);
  if (request.health) checkup.health[kWorker] = is_stuck || !runs(kWorker, now) ? "no heartbeat" : "";
  return checkup;
}

Truth ModelStore::truth() const {
  if (is_broken_ || (scenario_.bug == Bug::kLosesData && data_.has_lost_writes())) return Truth::kBroken;
  if (client_has_died_ || scenario_.is_starved || scenario_.bug == Bug::kBypassesPartitions)
    return Truth::kUnproven;
  if (is_unseen_) return Truth::kUnseen;
  return bug_since_ && scenario_.bug != Bug::kAnswersRubbish ? Truth::kHarmless : Truth::kCorrect;
}

}  // namespace ordeal::testing
