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
    std::string detail;               ///< why not, or why only in part
    std::vector<std::string> shapes;  ///< those it can do; empty: all
    /// Random faults of another kind, such as `gray`, leave out the shapes that come down to it.
    bool is_only_by_name = false;
  };
  std::map<std::string, Kind, std::less<>> kinds;  ///< by the name of the fault in a plan
  /// The kinds that differ for a static or Go program, which the agent traces.
  std::map<std::string, Kind, std::less<>> traced = {};
  std::string build;                 ///< of the agent that answered, as os::version_and_commit gives it
  bool is_traced = false;            ///< the agent that answered runs beside such a program
  bool runs_commands = false;        ///< the faults that a system declares as commands work here
  bool confines_controller = false;  ///< to namespaces that end with it
  /// Whether the targets `machine` and `zone` work.
  Status places = Error{ErrorCode::kUnsupported, "only pods have one. Name the nodes instead"};
  /// Whether the agents can listen to the nodes' file calls.
  Status file_calls = Error{ErrorCode::kUnsupported, "it works only on nodes that Ordeal starts"};
  /// Whether the agents may and can use tc.
  Status netem = Error{ErrorCode::kUnsupported, "it works only with --env local or --env vm"};

  std::vector<std::string> unseen = {};  ///< what only a run can show, as sentences for a dry run

  /// `kinds` by the names that a plan uses, without those that only the agents know.
  [[nodiscard]] std::map<std::string, Kind> kinds_for_users() const;

  /// For what an agent has answered: accepts what only the platform does, which was asked before.
  void leave_to_platform();
  /// Makes `kinds` those of such a program. `program` is its name, for messages.
  void limit_to_traced(std::string_view program);
  /// The same if one of these programs of this machine, each a path or a name in PATH, is such a one.
  void limit_to_programs(const std::vector<std::string>& programs);
  /// Keeps random faults from drawing shapes that cannot be done. A kind with no other shape stays as it is.
  void leave_out_impossible(Plan& plan) const;

  /// kUnsupported with the reason. `shape` may be empty.
  [[nodiscard]] Status check(std::string_view fault, std::string_view shape) const;
  /// The first thing of a plan that cannot be done, other than shapes that random faults can leave out.
  [[nodiscard]] std::optional<PlanProblem> find_problem(const Plan& plan) const;
};

/// The body of GET /capabilities, or what `ordeal-agent --capabilities` prints.
[[nodiscard]] Result<FaultSupport> parse_fault_support(std::string_view body);

/// Asks the agent beside this program what it could do on this machine. Requires: no other thread.
[[nodiscard]] Result<FaultSupport> ask_agent_program(const std::string& programs);

/// The same for a guest, whose kernel has all that the agent needs.
[[nodiscard]] Result<FaultSupport> ask_agent_of_guest(const std::string& programs);

/// kInvalidArgument: the plan has a fault towards a Service.
[[nodiscard]] Status refuse_services(const Plan& plan);

/// Whether the plan may strike clocks or disks, for which the nodes' programs have to be started with
/// libordeal_shim.so.
[[nodiscard]] bool strikes_programs(const Plan& plan);

/// "random faults leave out clock fast, clock slow, which are not available as random faults here". Empty:
/// they draw all.
[[nodiscard]] std::string left_out_text(const Plan& plan);

[[nodiscard]] bool may_lose_power(const Plan& plan);

/// Whether there is a way at all to ask an agent or the cluster for this fault; else it is for the simulator
/// alone. Needs no agent.
[[nodiscard]] bool is_for_real_nodes(std::string_view fault, std::string_view shape);

}  // namespace ordeal::env
