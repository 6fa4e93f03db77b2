#include "controller/systems/application/system_components.h"

#include "common/user_text.h"
#include "controller/env/replica_end.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"
#include "controller/systems/application/read_application.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/system_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>

namespace ordeal::env {
namespace {

/// Empty if a node has no role, which the plan's rules report.
std::vector<Replica> replicas_of_roles(const SystemDescription& system, std::uint32_t nodes) {
  std::vector<Replica> replicas;
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    const std::string role = system.role_of(NodeId(n));
    if (role.empty()) return {};
    replicas.push_back(
        {role, replica_name(role, std::ranges::count(replicas, role, &Replica::component) + 1)});
  }
  return replicas;
}

Result<std::vector<Replica>> find_replicas(const SystemDescription& system,
                                           const std::optional<std::vector<Replica>>& attached, Plan& plan) {
  for (const auto& [name, role] : system.roles) {
    if (!attached && role.processes.empty() && system.processes.empty())
      return invalid_argument(
          fmt::format("the role {} of {} lacks 'processes', and node.processes has none either. Add them, or "
                      "use --attach",
                      name, terminal_text(system.name)));
  }
  if (!system.roles.empty()) return replicas_of_roles(system, plan.nodes);
  if (attached) return *attached;
  if (!system.source) return std::vector<Replica>();
  const Result<Application> application = application_of(system, plan.system);
  if (!application.ok()) return application.error();
  plan.nodes = static_cast<std::uint32_t>(application->replicas().size());
  return application->replicas();
}

Status check_entry(const SystemDescription& system, const Roles& roles) {
  std::vector<std::string_view> names;
  for (const auto& role : roles) names.emplace_back(role.first);
  for (const std::string& name : system.entry) {
    if (names.empty())
      return invalid_argument(
          fmt::format("{} has `entry`, but no components. Add compose, chart, manifests or "
                      "roles to its system.yaml, or use --attach",
                      terminal_text(system.name)));
    if (!roles.contains(name))
      return invalid_argument(fmt::format("`entry` of {} has '{}', but its components are {}{}",
                                          terminal_text(system.name), terminal_text(name),
                                          fmt::join(names, ", "), did_you_mean(name, names)));
  }
  return {};
}

/// A lost reply may make a real service charge twice, and a rollout is not undone. So only a plan of the
/// user's own may ask for those there.
void spare_real_requests(Plan& plan) {
  if (plan.random_faults && are_application_defaults(plan.random_faults->kinds))
    std::erase_if(plan.random_faults->kinds, [](const std::string& kind) {
      const FaultTraits& fault = fault_traits(kind);
      return fault.kind == FaultKind::kRequest || fault.is_change();
    });
}

}  // namespace

Result<Application> application_of(const SystemDescription& system, const SystemPlan& plan) {
  ORDEAL_CHECK(system.source.has_value());
  ApplicationSource source = system.source.value();
  const Words words = words_without_node(system, plan);
  for (auto& [name, value] : source.settings) value = fill_in(value, words);
  Result<Application> application = read_application(source, plan.folder, system.name);
  if (application.ok() && !plan.is_attached && !application->refusal.empty())
    return invalid_argument(application->refusal);
  return application;
}

Status check_upgrades(const Application& application, const Plan& plan) {
  if (!application.render || is_own_fault(plan, "upgrade")) return {};
  if (plan.random_faults && plan.random_faults->has(FaultKind::kUpgrade))
    return invalid_argument("an upgrade cannot be a random fault. Write it as an event of a plan");
  for (const auto& [path, request] : listed_faults(plan)) {
    if (fault_traits(request.fault).kind != FaultKind::kUpgrade) continue;
    if (request.next == NextRelease())
      return invalid_argument(
          path + " is an upgrade to the same release. Add `set`, `values`, `chart` or `manifests`");
    const Result<Application> next =
        application.render({.name_space = kExampleNamespace, .next = request.next});
    if (!next.ok() || !next->refusal.empty())
      return invalid_argument(fmt::format("{}: {}", path, next.ok() ? next->refusal : next.error().message));
    for (const Replica& replica : application.replicas()) {
      if (std::ranges::count(next->replicas(), replica.component, &Replica::component) == 0)
        return invalid_argument(fmt::format(
            "{} is an upgrade that removes {}, but each component must last for the run. Keep its "
            "workload, with at least one replica",
            path, replica.component));
    }
  }
  return {};
}

Result<std::vector<Replica>> assign_components(const SystemDescription& system,
                                               const std::optional<std::vector<Replica>>& attached,
                                               Plan& plan) {
  Result<std::vector<Replica>> replicas = find_replicas(system, attached, plan);
  if (!replicas.ok()) return replicas;
  SystemPlan& into = plan.system;
  into.is_attached = attached.has_value();
  if (attached) spare_real_requests(plan);
  into.roles.clear();
  into.node_names.clear();
  into.allowed_hosts = system.source && !attached ? system.source->allowed : std::vector<std::string>();
  for (const auto& [name, role] : system.roles) into.roles[name] = role.nodes;
  for (std::uint32_t i = 0; i < replicas->size(); ++i) {
    const Replica& replica = (*replicas)[i];
    const bool stands_in = system.source && system.source->stand_ins.contains(replica.component);
    if (system.roles.empty() && !stands_in) into.roles[replica.component].emplace_back(i + 1);
    if (!system.entry.empty()) into.node_names.push_back(replica.name);
    if (const auto grace = attached && i < attached->size() ? (*attached)[i].grace : replica.grace)
      into.grace_periods[NodeId(i + 1)] = *grace;
  }
  if (Status known = check_entry(system, into.roles); !known.ok()) return known.error();
  if (plan.random_faults && plan.random_faults->follows_dependencies && into.roles.empty())
    return invalid_argument(
        fmt::format("faults.random.dependencies needs components, but {} has neither `roles` nor "
                    "the files of an application. Remove it",
                    terminal_text(system.name)));
  return replicas;
}

void keep_requests_to_entry(const std::vector<std::string>& entry, Plan& plan) {
  if (entry.empty()) return;
  std::vector<NodeId> asked;
  for (const auto& [name, nodes] : plan.system.roles) {
    std::vector<NodeId>& into = std::ranges::count(entry, name) > 0 ? asked : plan.system.passive_nodes;
    std::ranges::copy_if(nodes, std::back_inserter(into),
                         [&](NodeId node) { return node.value() <= plan.nodes; });
  }
  for (const auto& [name, nodes] : stand_ins_of(plan))
    std::ranges::copy(nodes, std::back_inserter(plan.system.passive_nodes));
  std::ranges::sort(asked);
  if (plan.client.policy.nodes.empty() && asked.size() < plan.nodes) plan.client.policy.nodes = asked;
}

ExitCodes restart_codes_of(const SystemDescription& system) {
  constexpr std::size_t kExitCodes = 256;
  ExitCodes codes(system.entry.empty() ? 0 : kExitCodes);
  std::iota(codes.begin(), codes.end(), 0);
  for (const auto& [process, listed] : system.restarts)
    codes.insert(codes.end(), listed.begin(), listed.end());
  std::erase_if(codes, [](std::uint32_t code) { return shows_crash(static_cast<int>(code)); });
  return codes;
}

}  // namespace ordeal::env
