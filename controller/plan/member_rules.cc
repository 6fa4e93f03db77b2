#include "controller/plan/member_rules.h"

#include "controller/plan/listed_faults.h"
#include "controller/plan/system_kind.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

std::optional<PlanProblem> problem_of_members_shape(const Plan& plan, const std::string& path,
                                                    const std::string& shape) {
  if (fits_members_of(plan, shape_named("members", shape))) return std::nullopt;
  return PlanProblem{
      path, fmt::format("has the shape {}, but this system's members have only {}", shape,
                        system_kind(plan).has_folder ? "add, remove and replace" : "remove and demote")};
}

}  // namespace

bool changes_members(const Plan& plan) {
  const auto is_change = [](const ListedFault& listed) { return listed.request.is(FaultKind::kMembers); };
  return system_kind(plan).has_folder &&
         ((plan.random_faults && plan.random_faults->has(FaultKind::kMembers)) ||
          std::ranges::any_of(listed_faults(plan), is_change));
}

std::vector<NodeId> first_members(const Plan& plan) {
  std::vector<NodeId> members;
  for (std::uint32_t n = 1; n + plan.spares <= plan.nodes; ++n) members.emplace_back(n);
  return members;
}

void add_usual_spares(Plan& plan) {
  constexpr std::uint32_t kUsualSpares = 2;
  if (plan.spares > 0 || plan.nodes >= kPlanNodesMax || !changes_members(plan)) return;
  plan.spares = std::min(kUsualSpares, kPlanNodesMax - plan.nodes);
  plan.nodes += plan.spares;
}

bool fits_members_of(const Plan& plan, FaultShape shape) {
  if (system_kind(plan).has_folder) return shape != FaultShape::kMembersDemote;
  return shape != FaultShape::kMembersAdd && shape != FaultShape::kMembersReplace;
}

std::optional<PlanProblem> find_problem_of_members(const Plan& plan) {
  const bool is_external = system_kind(plan).has_folder;
  if (plan.spares > 0 && !is_external)
    return PlanProblem{"spares", "is only for an external system. Remove it, or add --system"};
  if (plan.spares >= plan.nodes)
    return PlanProblem{"spares",
                       fmt::format("is {}, which leaves none of the {} nodes as a member. Raise `nodes`",
                                   plan.spares, plan.nodes)};
  for (const auto& [path, request] : listed_faults(plan)) {
    if (!request.is(FaultKind::kMembers)) continue;
    if (auto problem = problem_of_members_shape(plan, path, request.shape)) return problem;
    if (is_external && path.starts_with("faults.standing"))
      return PlanProblem{path, "changes the members before the load. Write it as an event, or set `spares`"};
  }
  if (!plan.random_faults || !plan.random_faults->other_shapes.contains("members")) return std::nullopt;
  for (const std::string& shape : plan.random_faults->other_shapes.at("members")) {
    if (auto problem = problem_of_members_shape(plan, "faults.random.shapes.members", shape)) return problem;
  }
  return std::nullopt;
}

}  // namespace ordeal
