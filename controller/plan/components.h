#pragma once
// The named parts of an application. A component is a role, such as `web`, and its nodes are the replicas
// `web-1` and `web-2`. A plan may use both kinds of name. They are replaced by n1, n2 and so on as soon as
// the system is known, so the run loop and the history never see them.

#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {

struct Replica {
  std::string component;
  std::string name;
  std::optional<Duration> grace = {};  ///< of a clean stop, if its platform gives one
  /// In a copy: by its place in the component, from 1. In a plan, that outranks the name of a pod.
  std::string numbered_name = {};
};

using Roles = std::map<std::string, std::vector<NodeId>>;
/// Pairs of components. The first connects to the second.
using Dependencies = std::set<std::pair<std::string, std::string>>;

/// Names go into pages, file names and the names of containers.
[[nodiscard]] bool is_component_name(std::string_view name);
/// "web-2". `number` counts from 1.
[[nodiscard]] std::string replica_name(const std::string& component, std::size_t number);

/// The roles of the plan's system, without the nodes beyond the plan's number.
[[nodiscard]] Roles roles_in_use(const Plan& plan);

/// Replaces the names in the plan's faults. `replicas`: n1 first. Reports a name that means nothing.
[[nodiscard]] std::optional<PlanProblem> resolve_names(const std::vector<Replica>& replicas, Plan& plan);

/// A sentence for each name in the plan that means another replica than the pod of that name.
[[nodiscard]] std::vector<std::string> notes_on_names(const std::vector<Replica>& replicas, Plan plan);

/// The plan with a target that fits anywhere in place of each name, for checks before the system is known.
[[nodiscard]] Plan with_example_names(Plan plan);

/// For RandomFaults::deck: each network fault on each dependency, and each other fault on each of `roles`.
/// Requires: plan.random_faults.
[[nodiscard]] std::vector<FaultRequest> deck_of(const Plan& plan, const Roles& roles,
                                                const Dependencies& dependencies);

/// Whether random faults of this kind go to each connection between two roles, with shapes of their own.
[[nodiscard]] bool aims_at_connections(const RandomFaults& random, FaultKind kind);

}  // namespace ordeal
