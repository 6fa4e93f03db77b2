#pragma once
// Reads, prints and checks the section `maelstrom` of a plan, and derives what follows from it: the names of
// the nodes and their topology.

#include "common/yaml/fields.h"
#include "controller/plan/plan_rules.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// Nodes in virtual time can run without clients.
inline constexpr const char* kNoWorkload = "none";
[[nodiscard]] bool is_maelstrom_workload(std::string_view name);
/// Whether a program.yaml may give this name to a workload.
[[nodiscard]] bool may_be_own_workload(std::string_view name);

/// Gives the plan the section with its defaults, and returns the keys that change it. They also set
/// `plan.workload.name` and `plan.load.per`.
[[nodiscard]] std::vector<yaml::Field> maelstrom_fields(Plan& plan);

// All others require: `plan.maelstrom` is set.

[[nodiscard]] std::string print_maelstrom_section(const Plan& plan);
[[nodiscard]] std::optional<PlanProblem> find_problem_of_maelstrom(const Plan& plan);
/// What a plan may have only in virtual time.
[[nodiscard]] std::optional<PlanProblem> find_problem_in_real_time(const Plan& plan);

/// In the order of `node_ids` in `init`.
[[nodiscard]] std::vector<std::string> maelstrom_node_ids(const Plan& plan);

/// The name of NodeId 1, 2 and so on. Histories and plans count nodes from n1, and Maelstrom from n0. A node
/// keeps its name wherever that is possible, and the others take the numbers that are left: of n0 to n4, only
/// n0 differs, and is NodeId 5. So "n5" never means two nodes, and can be replaced in any text.
[[nodiscard]] std::vector<std::string> maelstrom_node_names(const Plan& plan);

/// The node at this position of `node_ids`.
[[nodiscard]] NodeId maelstrom_node(const Plan& plan, std::size_t position);

/// The member `topology` of the request of that name: a map from each node to its neighbours.
[[nodiscard]] Value maelstrom_topology(const Plan& plan);

/// The name under which this process sends. The first names are those of the clients that send `init`.
[[nodiscard]] std::string maelstrom_client_name(const Plan& plan, ProcessId process);

}  // namespace ordeal
