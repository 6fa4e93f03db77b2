// The liveness phase: after a run, enough nodes are healed out of new faults, and each of them must serve.
// During a run, a protocol that says how many nodes it needs must serve while the others are dead.

#include "common/check.h"
#include "controller/sim/world.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::sim {
namespace {

/// Election timeouts for which the liveness phase lets things move on, whatever they move to: a learner that
/// gets thousands of entries one by one from slow disks needs about a thousand.
constexpr int kLookMax = 3'000;

/// Grows while a node moves on. A leader of a new term commits nothing before an entry of its own is on a
/// majority, so all that was left before it must get there first; and of a snapshot that comes in small parts
/// nothing is executed before the last one is there.
std::uint64_t progress_of(Node& node, const ProtocolStatus& status) {
  return status.applied.value() + status.last_index.value() + node.storage().parts_staged();
}

}  // namespace

std::vector<NodeId> World::honest_nodes() const {
  std::vector<NodeId> honest = settings_.nodes();
  // Where nothing repairs a node that has lost its data, it rightly serves nobody.
  const bool repairs = settings_.protocol().powers.repairs;
  std::erase_if(honest, [&](NodeId id) { return settings_.is_twin(id) || (!repairs && !place(id).intact); });
  return honest;
}

bool World::has_only_tolerated_crashes() const {
  const auto is_crash = [](const auto& fault) { return traits_of(fault.second).fate == NodeFate::kStopped; };
  const auto honest = std::ranges::count_if(settings_.nodes(), [&](NodeId id) {
    return place(id).node->running() && place(id).intact && !settings_.is_twin(id);
  });
  return !faults_.empty() && std::ranges::all_of(faults_, is_crash) &&
         honest >= settings_.endurance().nodes_needed;
}

void World::watch_outage(const Op& op) {
  const bool served = op.type == OpType::kOk || op.error == "mismatch";
  if (served || op.process == kNemesisProcess) return unserved_since_.reset();
  const bool asked_a_node = op.type != OpType::kInvoke && op.node != kNoNode && op.attempt != 0U;
  if (!asked_a_node || !node(op.node).running() || !has_only_tolerated_crashes()) return;
  // A time in which nobody asked proves no outage.
  const Duration gap = now_ - std::exchange(last_unserved_, now_);
  if (!unserved_since_ || gap > plan_.client.operation_timeout + seconds(1)) unserved_since_ = now_;
  // The others may wait in vain for each dead node in turn.
  const auto dead = std::ranges::count_if(places_, [](const Place& at) { return !at.node->running(); });
  if (now_ - *unserved_since_ <= plan_.expect_recovery + settings_.election_timeout() * dead) return;
  break_with({std::string(kLivenessKind),
              fmt::format("no request was served for {}, although enough nodes are up and connected",
                          to_text(now_ - *unserved_since_))});
}

void World::pass(Duration length) {
  tell_settled();  // This phase injects its faults between events.
  const MonotonicTime end = now_ + length;
  while (goes_on() && queue_.next_time() <= end) happen_next();
  now_ = std::max(now_, end);
}

/// Asks again and again, as an operator would: a leader may be busy with another change, or be none yet. For
/// as long as any node moves on: a change waits for the entries before it, and a learner must have them all.
bool World::everybody_votes() {
  if (!settings_.protocol().powers.members) return true;
  constexpr int kStandstillMax = 40;
  std::uint64_t before = 0;
  for (int tries = 0, still = 0; tries < kLookMax && still < kStandstillMax && !broken_; ++tries) {
    bool done = false;
    std::uint32_t informed = 0;
    std::uint64_t progress = 0;
    for (const Place& at : places_) {
      if (!at.node->running()) continue;
      const ProtocolStatus status = at.node->protocol().status();
      progress += progress_of(*at.node, status);
      // In a joint phase the old members still have a say, and half of them may be about to be abandoned.
      done = done || (status.role == "leader" && status.voters.size() == plan_.nodes && !at.joint);
      if (status.voters.size() == plan_.nodes) ++informed;
    }
    // Where the old voters decide a change alone, new ones that have not heard of it still need them.
    if (done && informed > plan_.nodes / 2 && std::ranges::all_of(places_, &Place::intact)) return true;
    still = progress != before ? 0 : still + 1;
    before = progress;
    ask_for_members();
    pass(settings_.election_timeout());
  }
  return false;
}

/// What the run's own end has healed goes wrong anew, so that a majority is healed out of the midst of it.
std::vector<Cut> World::storm() {
  std::vector<Cut> cuts;
  for (std::uint64_t step = 3 + rng_.below(6); step > 0 && !broken_; --step) {
    const NodeId struck(static_cast<std::uint32_t>(1 + rng_.below(plan_.nodes)));
    const NodeId other(static_cast<std::uint32_t>(1 + rng_.below(plan_.nodes)));
    Node& at = node(struck);
    switch (rng_.below(4)) {
      case 0:
        // A disk that has lied may owe a sync yet.
        if (at.running()) stop_node(struck, at.storage().lied() == 0 && rng_.chance(1, 2));
        break;
      case 1:
        if (!at.running()) start_node(struck);
        break;
      case 2:
        if (at.running()) at.pause();
        break;
      default:
        if (struck == other) break;
        network_.cut({struck, other});
        cuts.push_back({struck, other});
        break;
    }
    place_call({CallId((std::uint64_t{1} << 47) + step), other, "POST", "/v1/txn",
                R"({"steps":[{"op":"put","key":"liveness","value":"storm"}]})"});
    pass(between(Duration(), settings_.election_timeout()));
  }
  return cuts;
}

/// These live, and can talk to each other.
void World::rescue(const std::vector<NodeId>& core, const std::vector<Cut>& cuts) {
  for (const NodeId id : core) {
    if (!node(id).running()) start_node(id);
    node(id).resume(now_);
  }
  for (const Cut& link : cuts) {
    if (std::ranges::count(core, link.from) > 0 && std::ranges::count(core, link.to) > 0) uncut(link);
  }
}

/// These are not healed: they are dead, cut off, or, what is worse for the others, heard but deaf.
void World::abandon(const std::vector<NodeId>& nodes) {
  const std::uint64_t ways = settings_.bears_deaf_nodes() ? 3 : 2;
  const std::uint64_t way = rng_.below(ways);
  for (const NodeId node : nodes) {
    if (way == 0) stop_node(node, /*power=*/false);
    for (std::uint32_t n = 1; n <= plan_.nodes && way > 0; ++n) {
      if (NodeId(n) == node) continue;
      network_.cut({NodeId(n), node});
      if (way == 1) network_.cut({node, NodeId(n)});
    }
  }
}

/// Until one of them leads and all are in its term, or for as long as nobody would wait: elections end within
/// a few time-outs (thesis 9.1), but just a majority of slow disks may split its votes a few times.
void World::await_leader(const std::vector<NodeId>& core) {
  const Duration step = settings_.election_timeout() + settings_.disk().sync_max * 2;
  for (int steps = 0; steps < 60 && !broken_; ++steps) {
    pass(step);
    if (!settings_.protocol().powers.leader) break;
    const auto leader = std::find_if(core.begin(), core.end(), [&](NodeId id) { return place(id).leader; });
    const bool settled = leader != core.end() && std::all_of(core.begin(), core.end(), [&](NodeId id) {
                           return place(id).term == place(*leader).term;
                         });
    if (settled) break;
  }
  pass(step * 2);
}

/// Until all have executed what the clients have left in the logs, for as long as any moves on: a leader that
/// sends one entry at a time needs longer for it than a request may take.
void World::await_backlog(const std::vector<NodeId>& core) {
  constexpr int kStandstillMax = 3;
  const Duration step = settings_.election_timeout() + settings_.disk().sync_max * 2;
  std::uint64_t before = 0;
  for (int looks = 0, still = 0; looks < kLookMax && still < kStandstillMax && !broken_; ++looks) {
    std::uint64_t progress = 0;
    std::uint64_t lowest = UINT64_MAX;
    std::uint64_t last = 0;
    for (const NodeId id : core) {
      if (!node(id).running()) continue;
      const ProtocolStatus status = node(id).protocol().status();
      progress += progress_of(node(id), status);
      lowest = std::min(lowest, status.applied.value());
      last = std::max(last, status.last_index.value());
    }
    if (lowest >= last) return;
    still = progress != before ? 0 : still + 1;
    before = progress;
    pass(step);
  }
}

/// Heals all honest nodes, or only as many as the protocol needs, and returns them.
std::vector<NodeId> World::heal_enough(const std::vector<Cut>& cuts) {
  std::vector<NodeId> core = honest_nodes();
  rng_.shuffle(core);
  std::size_t needed = settings_.endurance().nodes_needed;
  if (needed == 0) needed = settings_.protocol().powers.majority ? plan_.nodes / 2 + 1 : plan_.nodes;
  const std::size_t size = rng_.chance(1, 2) ? core.size() : std::min(needed, core.size());
  const std::vector<NodeId> rest(core.begin() + static_cast<std::ptrdiff_t>(size), core.end());
  core.resize(size);
  rescue(core, cuts);
  abandon(rest);
  return core;
}

/// Sends each node a write and a read, and gives the node of each call.
std::map<std::uint64_t, NodeId> World::ask_each(const std::vector<NodeId>& core) {
  const Duration patience = settings_.election_timeout() * 6 + settings_.request_timeout();
  const bool in_turn = settings_.endurance().aborts_conflicts;
  std::uint64_t token = std::uint64_t{1} << 48;
  std::map<std::uint64_t, NodeId> asked;
  for (const NodeId node : core) {
    for (const std::string_view op :
         {R"({"op":"put","key":"liveness","value":"x"})", R"({"op":"get","key":"liveness"})"}) {
      asked.emplace(++token, node);
      checks_.emplace(token, std::nullopt);
      place_call({CallId(token), node, "POST", "/v1/txn", fmt::format(R"({{"steps":[{}]}})", op)});
      if (in_turn) pass(patience);
    }
  }
  if (!in_turn) pass(patience);
  return asked;
}

std::optional<std::string> World::check_liveness() {
  ORDEAL_CHECK(!broken_);
  heal_everything();
  network_.calm();
  constexpr const char* kNotRestored = "all faults are healed, but no leader restored all nodes as voters";
  if (!everybody_votes() && !broken_) return kNotRestored;
  const std::vector<Cut> cuts = storm();
  if (broken_) return std::nullopt;
  const auto ask = [this](const std::vector<NodeId>& core) -> std::optional<std::string> {
    await_leader(core);
    await_backlog(core);
    checks_.clear();
    const std::map<std::uint64_t, NodeId> asked = ask_each(core);
    if (broken_) return std::nullopt;
    std::size_t answered = 0;
    for (const auto& [call, status] : checks_) {
      if (status == 200) ++answered;
      // Without forwarding a follower names the leader, and one answer to each is all there can be.
      if (status == 200 || (!settings_.forwards() && status == 503)) continue;
      return fmt::format("{} of {} nodes are healed, and {} {}", core.size(), plan_.nodes,
                         node_name(asked.at(call)),
                         status ? fmt::format("refuses with {}", *status) : "does not answer");
    }
    if (answered >= 2) return std::nullopt;
    return fmt::format("{} of {} nodes are healed, but none of them became the leader", core.size(),
                       plan_.nodes);
  };
  const std::vector<NodeId> healed = heal_enough(cuts);
  std::optional<std::string> stuck = ask(healed);
  if (const Duration all_turns = settings_.endurance().all_turns; stuck && all_turns > Duration()) {
    pass(all_turns);
    stuck = ask(healed);
  }
  const auto lacks_voters = [&](const Place& at) {
    return at.node->running() && at.node->protocol().status().voters.size() < plan_.nodes;
  };
  if (!stuck || !settings_.protocol().powers.members || std::ranges::none_of(places_, lacks_voters))
    return stuck;
  // A change that an earlier leader had begun can still take effect, and a node that is far behind can take
  // an old membership for the restored one. The healed nodes then need not be a quorum, but all nodes are.
  needed_all_nodes_ = true;
  for (const NodeId from : settings_.nodes()) {
    for (const NodeId to : settings_.nodes()) {
      while (!network_.open({from, to})) uncut({from, to});
    }
  }
  const std::vector<NodeId> honest = honest_nodes();
  rescue(honest, {});
  if (!everybody_votes() && !broken_) return kNotRestored;
  return ask(honest);
}

}  // namespace ordeal::sim
