// The part of FaultRunner that plays changes of an external system's members. Each is recorded as a fault
// that is active until the members show it, and that has nothing to heal.

#include "common/text_parts.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/round_choice.h"
#include "controller/run/fault_runner.h"
#include "nemesis/faults/member_choice.h"
#include "nemesis/faults/targets.h"

#include <algorithm>

namespace ordeal {
namespace {

/// About as long as a change takes without a fault.
constexpr Duration kChangeLeadMax = milliseconds(400);

/// Whether the request could have led to this change. A target such as `leader` fits any node, because the
/// roles may have changed since.
bool asks_for(const FaultRequest& request, NodeId that_node, const MembersFault& change) {
  const bool adds = request.is(FaultShape::kMembersAdd);
  if (adds != change.removed.empty()) return false;
  if (request.is(FaultShape::kMembersReplace) && change.added.empty()) return false;
  const std::vector<NodeId>& changed = adds ? change.added : change.removed;
  if (request.target == kThatNode) return std::ranges::contains(changed, that_node);
  const auto is_changed = [&](std::string_view name) {
    return std::ranges::contains(changed, parse_node_name(name));
  };
  return request.target.empty() || !names_nodes(request.target) ||
         std::ranges::all_of(split_at(request.target, ", "), is_changed);
}

}  // namespace

bool FaultRunner::is_member_change(const FaultRequest& request) const {
  return system_.members && request.is(FaultKind::kMembers);
}

void FaultRunner::plan_companions(const Plan& plan) {
  if (!changes_members(plan) || !plan.random_faults || !plan.random_faults->has(FaultKind::kMembers)) return;
  for (const char* kind : {"members", "partition"}) {
    for (FaultRequest& request : has_choice(plan) ? chosen_deck(plan, {}, {})
                                                  : fitting_requests(*plan.random_faults, kind, plan.nodes)) {
      if (request.fault != kind) continue;
      if (request.is(FaultShape::kPartitionIsolateOne) && request.target == "leader") leader_cut_ = request;
      if (request.is(FaultKind::kMembers)) companions_[request.shape].push_back(std::move(request));
    }
  }
}

void FaultRunner::enqueue_companion(MonotonicTime at) {
  const auto is_change = [this](const Waiting& waiting) { return is_member_change(waiting.due.request); };
  if (stopped_ || members_.is_busy() || std::ranges::any_of(waiting_, is_change)) return;
  const auto shape = std::next(companions_.begin(), rng_.between(0, std::ssize(companions_) - 1));
  DueFault due{rng_.pick(shape->second), Duration(), /*random=*/true};
  due.is_companion = true;
  waiting_.push_back({std::move(due), at, at + kChooseGiveUp});
}

/// Bugs need both orders: a fault that interrupts a change, and a change that is asked during a fault.
void FaultRunner::accompany(Waiting fault, MonotonicTime now) {
  if (fault.due.request.is(FaultKind::kPartition) && leader_cut_ && !may_lack_leader_ && rng_.chance(1, 2)) {
    // Few of all partitions cut the leader off, and most published bugs need that.
    fault.due.request = *leader_cut_;
    fault.due.change_after = Duration();
  } else if (rng_.chance(1, 3)) {
    enqueue_companion(now);
    fault.again = now + Duration(rng_.between(0, kChangeLeadMax.ns()));
  } else {
    // At once, the old leader is asked. Later, it is its successor.
    fault.due.change_after =
        rng_.chance(2, 3) ? Duration() : Duration(rng_.between(0, fault.due.length.ns() / 2));
  }
  waiting_.push_back(std::move(fault));
}

bool FaultRunner::is_struck_itself(NodeId node) const {
  return std::ranges::any_of(active_, [node](const auto& each) {
    const FaultLayer layer = traits_of(each.second.spec).layer;
    return layer != FaultLayer::kNetwork && layer != FaultLayer::kCluster &&
           std::ranges::count(nodes_concerned(each.second.spec), node) > 0;
  });
}

void FaultRunner::show_members(ClusterView& cluster) const {
  if (!system_.members) return;
  const std::vector<NodeId> idle = members_.idle_nodes();
  cluster.down.insert(cluster.down.end(), idle.begin(), idle.end());
  if (members_.members() == cluster.nodes && !members_.open_change()) return;
  cluster.member_sets = {members_.members()};
  if (members_.open_change()) cluster.member_sets.push_back(members_.open_change()->voters);
}

Result<FaultSpec> FaultRunner::choose_member_change(const DueFault& due, ClusterView cluster) {
  if (!members_.broken_command().empty()) return invalid_argument(members_.broken_command());
  if (members_.is_busy()) return Error{ErrorCode::kUnavailable, "an earlier change is still under way"};
  if (const auto& open = members_.open_change()) {
    // No other change can begin, so this one is repeated even for an event that it does not fulfil.
    if (!asks_for(due.request, that_node_, *open))
      miss(due, "members " + due.request.target, "an earlier change of unknown outcome was repeated instead");
    return FaultSpec(*open);
  }
  Roster roster{members_.members(), without(cluster.nodes, members_.members()), {}, system_.members->min};
  std::erase_if(roster.spares, [this](NodeId node) { return is_struck_itself(node); });
  std::vector<NodeId> apart = down(/*coming_up=*/true);
  for (const auto& [id, fault] : active_) {
    const auto* partition = std::get_if<PartitionFault>(&fault.spec);
    for (const Cut& cut : partition != nullptr ? partition->cuts : std::vector<Cut>()) {
      if (cut.from == cluster.leader) apart.push_back(cut.to);
      if (cut.to == cluster.leader) apart.push_back(cut.from);
    }
  }
  roster.unreachable = without(roster.members, without(roster.members, apart));
  cluster.down = roster.spares;
  const bool names_node = due.event != 0 && !due.request.target.empty();
  Result<FaultRequest> request = names_node ? with_named_node(due.request, cluster) : due.request;
  // Most published bugs need a leader that is asked for a removal which it cannot commit.
  const bool is_cut_off =
      roster.unreachable.size() * 2 >= roster.members.size() && !is_struck_itself(cluster.leader);
  if (due.is_companion && is_cut_off && companions_.contains("remove") && rng_.chance(5, 6)) {
    // One of two members can commit the other's removal alone.
    const bool removes_itself = roster.members.size() == 2 || rng_.chance(1, roster.members.size());
    request = FaultRequest{"members", "remove", removes_itself ? "leader" : "one"};
  }
  if (!request.ok()) return request.error();
  Result<MembersFault> change = ordeal::choose_member_change(*request, due.random, roster, cluster, rng_);
  if (!change.ok()) return change.error();
  if (due.event != 0)
    schedule_->set_that_node(that_node_ =
                                 change->removed.empty() ? change->added.front() : change->removed.front());
  return FaultSpec(*std::move(change));
}

void FaultRunner::follow_change(MonotonicTime now, RunOutput& output) {
  const auto change = std::ranges::find_if(active_, [this](const auto& each) {
    return each.second.stage == Stage::kApplying && is_member_change(each.second.due.request);
  });
  if (change == active_.end()) return;
  if (std::optional<EnvironmentResult> result = run_members(now, output))
    applied(change->first, change->second, *result, now, output);
}

std::optional<EnvironmentResult> FaultRunner::run_members(MonotonicTime now, RunOutput& output) {
  const bool has_faults = std::ranges::any_of(
      active_, [this](const auto& each) { return !is_member_change(each.second.due.request); });
  return members_.run_due(
      now, has_faults, [this](NodeId node) { return is_struck_itself(node); },
      [&](MemberStep step) { return ask(std::move(step), output); });
}

}  // namespace ordeal
