// The run's steps for an external system whose members change: their views are compared before the load and
// after the last heal, and the examiner asks only the members.

#include "controller/plan/member_rules.h"
#include "controller/run/run_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal {
namespace {

constexpr const char* kMembersCommand = "members-command";

}  // namespace

void RunLoop::State::follow_members() {
  if (!plan.system.members) return;
  const MemberChanges& members = faults.members();
  if (!members.is_busy()) examiner.nodes().set_members(members.certain_members());
  if (!members.broken_command().empty() && !std::exchange(has_broken_command, true)) {
    tally.blame(kMembersCommand, members.broken_command());
    if (!load_began) output->notes.push_back(members.broken_command());
  }
}

/// None: they are still being compared.
std::optional<EnvironmentResult> RunLoop::State::compare_members(Duration limit) {
  if (!faults.members().is_busy()) faults.members().begin_comparison(limit, now.monotonic);
  return faults.run_members(now.monotonic, *output);
}

bool RunLoop::State::run_first_views() {
  if (!changes_members(plan) || first_views) return true;
  first_views = compare_members(plan.system.start_timeout);
  if (first_views && first_views->outcome == EnvironmentOutcome::kDeclined)
    tally.blame(kMembersCommand, "the load did not begin, because " + first_views->reason);
  return first_views.has_value();
}

bool RunLoop::State::run_last_views() {
  const MemberChanges& members = faults.members();
  const bool may_be_valid =
      !interrupted && !had_crash && !violation && !has_broken_command && faults.heal_verified() == true;
  if (has_last_views || !may_be_valid || !changes_members(plan)) return true;
  if (std::ranges::any_of(examiner.nodes().all(),
                          [](const auto& each) { return each.second.has_stopped(); })) {
    tally.leave_unchecked("members-unknown",
                          "whether the members agree on who they are, because one has stopped");
    has_last_views = true;
    return true;
  }
  const std::optional<EnvironmentResult> result = compare_members(plan.expect_recovery);
  if (!result) return false;
  has_last_views = true;
  if (members.open_change()) {
    std::vector<NodeId> unsure = members.open_change()->removed;
    unsure.insert(unsure.end(), members.open_change()->added.begin(), members.open_change()->added.end());
    tally.leave_unchecked("members-unknown",
                          fmt::format("the data on {}, because the outcome of the last change of "
                                      "members is unknown",
                                      name_nodes(unsure)));
  }
  Value::Map views;
  std::set<std::vector<NodeId>> distinct;
  for (const auto& [node, view] : members.views()) {
    views[node_name(node)] = name_nodes(view);
    if (members.has_repeated(node)) distinct.insert(view);
  }
  const bool differs = result->outcome == EnvironmentOutcome::kDeclined && distinct.size() > 1;
  if (result->outcome == EnvironmentOutcome::kDeclined && !differs)
    tally.blame(kMembersCommand,
                "the last change of members was undone, or could not be confirmed after the last heal: " +
                    result->reason);
  recorder.append(make_op(kNemesisProcess, kMemberViews, {},
                          Value::Map{{"views", std::move(views)}, {"differ", differs}}),
                  now.monotonic, *output);
  return true;
}

}  // namespace ordeal
