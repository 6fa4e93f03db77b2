#include "nemesis/faults/member_choice.h"

#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

Error no_spare() {
  return {ErrorCode::kUnavailable, "no spare node can join now"};
}

/// Up to `count` of them, sorted.
std::vector<NodeId> pick_some(std::vector<NodeId> nodes, std::size_t count, Rng& rng) {
  rng.shuffle(nodes);
  nodes.resize(std::min(nodes.size(), count));
  std::ranges::sort(nodes);
  return nodes;
}

MembersFault change_of(const Roster& roster, std::vector<NodeId> added, std::vector<NodeId> removed) {
  std::vector<NodeId> voters = without(roster.members, removed);
  voters.insert(voters.end(), added.begin(), added.end());
  std::ranges::sort(voters);
  return {std::move(voters), {}, std::move(removed), std::move(added), /*lasting=*/true};
}

Result<MembersFault> choose_addition(const FaultRequest& request, const Roster& roster, ClusterView cluster,
                                     Rng& rng) {
  cluster.down = without(cluster.nodes, roster.spares);
  cluster.member_sets.clear();
  Result<std::vector<NodeId>> added =
      choose_targets(request.target.empty() ? "one" : request.target, cluster, rng);
  if (!added.ok() && !request.target.empty())
    return Error{ErrorCode::kUnavailable, request.target + " is a member already, or another fault holds it"};
  if (!added.ok()) return no_spare();
  return change_of(roster, *std::move(added), {});
}

}  // namespace

Result<MembersFault> choose_member_change(const FaultRequest& request, bool is_random, const Roster& roster,
                                          ClusterView cluster, Rng& rng) {
  // A tiny cluster has few ways to go wrong.
  if (is_random && roster.unreachable.empty() && roster.spares.size() > roster.members.size() &&
      rng.chance(2, 3))
    return change_of(roster, pick_some(roster.spares, 2, rng), {});
  const bool adds = request.is(FaultShape::kMembersAdd);
  if (adds && !(is_random && roster.spares.empty())) return choose_addition(request, roster, cluster, rng);
  // A member that is down can be removed too.
  cluster.down = without(cluster.nodes, roster.members);
  cluster.member_sets = {roster.members};
  const std::string target = request.target.empty() ? "one" : request.target;
  Result<std::vector<NodeId>> removed = choose_targets(target, cluster, rng);
  const bool takes_any = is_random && target != "leader";
  if (is_random && !removed.ok()) removed = choose_targets("one", cluster, rng);
  if (!removed.ok()) return removed.error();
  if (takes_any && !roster.unreachable.empty()) removed = roster.unreachable;

  const std::size_t surplus =
      roster.members.size() - std::min<std::size_t>(roster.members.size(), roster.members_min);
  const bool replaces = request.is(FaultShape::kMembersReplace) && !(is_random && roster.spares.empty());
  if (takes_any && !replaces && surplus == 0 && !roster.spares.empty())
    return change_of(roster, pick_some(roster.spares, roster.spares.size(), rng), {});
  if (is_random)
    removed = pick_some(*std::move(removed), replaces ? 1 : std::max<std::size_t>(surplus, 1), rng);
  const std::size_t needed =
      replaces ? removed->size() : removed->size() - std::min(removed->size(), surplus);
  if (needed > roster.spares.size()) {
    if (replaces) return no_spare();
    return Error{ErrorCode::kUnavailable,
                 fmt::format("fewer than members.min, which is {}, would be left, and {}", roster.members_min,
                             no_spare().message)};
  }
  return change_of(roster, pick_some(roster.spares, needed, rng), *std::move(removed));
}

}  // namespace ordeal
