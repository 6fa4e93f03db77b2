#pragma once
// Which faults a place can do, and which not and why. The agents say so (GET /capabilities, member `faults`);
// what is asked of the cluster itself, leadership and membership, needs no agent.

#include "common/result.h"
#include "controller/plan/plan_rules.h"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

struct FaultSupport {
  struct Kind {
    bool available = false;
    std::string detail;               ///< why not
    std::vector<std::string> shapes;  ///< those it can do; empty: all
  };
  std::map<std::string, Kind, std::less<>> kinds;  ///< by the name of the fault in a plan

  /// kUnsupported with the reason. `shape` may be empty.
  [[nodiscard]] Status check(std::string_view fault, std::string_view shape) const;
  /// The first thing of a plan that cannot be done.
  [[nodiscard]] std::optional<PlanProblem> find_problem(const Plan& plan) const;
};

/// The body of GET /capabilities, or what `ordeal-agent --capabilities` prints. An agent that lists no faults
/// is older than the list: it can cut, kill and pause.
[[nodiscard]] Result<FaultSupport> parse_fault_support(std::string_view body);

/// Asks the agent beside this program what it could do on this machine. Requires: no other thread.
[[nodiscard]] Result<FaultSupport> ask_agent_program(const std::string& programs);

/// Whether the plan may strike clocks or disks, for which the nodes' programs have to be started with
/// libordeal_shim.so.
[[nodiscard]] bool strikes_programs(const Plan& plan);

/// Whether there is a way at all to ask an agent or the cluster for this fault; else it is for the simulator
/// alone. Needs no agent.
[[nodiscard]] bool is_for_real_nodes(std::string_view fault, std::string_view shape);

}  // namespace ordeal::env
