#include "controller/plan/role_rules.h"

#include "common/user_text.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {
namespace {

std::optional<PlanProblem> check_role(const std::string& path, const std::string& role,
                                      const std::vector<std::string>& targets, const Plan& plan) {
  if (role.empty()) return std::nullopt;
  if (!system_kind(plan).has_folder)
    return PlanProblem{path + ".role", "needs an external system that declares `roles`. Add --system"};
  for (const std::string& target : targets) {
    if (!target.empty() && names_nodes(target))
      return PlanProblem{path + ".role", fmt::format("cannot be combined with the target '{}'; allowed: {}",
                                                     terminal_text(target), fmt::join(target_names(), ", "))};
  }
  return std::nullopt;
}

std::optional<PlanProblem> check_members(const Plan& plan) {
  std::uint32_t covered = 0;
  for (const auto& [role, nodes] : plan.system.roles) {
    const auto count = std::ranges::count_if(nodes, [&](NodeId node) { return node.value() <= plan.nodes; });
    if (count == 0)
      return PlanProblem{"nodes",
                         fmt::format("is {}, so no node has the role {}. Raise it", plan.nodes, role)};
    covered += static_cast<std::uint32_t>(count);
  }
  for (const auto& [name, nodes] : stand_ins_of(plan)) covered += static_cast<std::uint32_t>(nodes.size());
  if (plan.system.roles.empty() || covered == plan.nodes) return std::nullopt;
  return PlanProblem{"nodes", fmt::format("is {}, but only {} of them have a role. In system.yaml, leave out "
                                          "the `nodes` of one role, which then takes all others",
                                          plan.nodes, covered)};
}

}  // namespace

std::optional<PlanProblem> find_problem_of_roles(const Plan& plan) {
  for (const auto& [path, request] : listed_faults(plan)) {
    if (auto problem = check_role(path, request.role, {request.target}, plan)) return problem;
  }
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i) {
    if (plan.fault_events[i].rolling && !plan.fault_events[i].request.role.empty())
      return PlanProblem{fmt::format("faults.events[{}].role", i),
                         "cannot be combined with rolling. Name the nodes in order, such as n2,n3"};
  }
  if (const auto& random = plan.random_faults) {
    if (auto problem = check_role("faults.random", random->role, random->targets, plan)) return problem;
    if (random->follows_dependencies && !system_kind(plan).has_folder)
      return PlanProblem{"faults.random.dependencies",
                         "needs an application, or a system with `roles`. Add --system"};
  }
  return check_members(plan);
}

FaultRequest with_example_nodes(const FaultRequest& request, const Plan& plan) {
  if (request.role.empty()) return request;
  FaultRequest example = request;
  example.target = "n1";
  const auto members = plan.system.roles.find(request.role);
  if (members == plan.system.roles.end()) return example;
  ClusterView cluster;
  for (std::uint32_t n = 1; n <= plan.nodes; ++n) cluster.nodes.emplace_back(n);
  Rng rng(1);
  const Result<FaultRequest> aimed = aim_at_role(request, members->second, cluster, rng);
  return aimed.ok() ? *aimed : example;
}

}  // namespace ordeal
