#pragma once
// What a plan may ask of its protocol, by the row of that (node/protocols/catalog.h): its settings, and
// faults for which it has something that they can strike.

#include "common/result.h"
#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"
#include "nemesis/faults/fault.h"
#include "nemesis/faults/trigger.h"
#include "node/protocols/catalog.h"

#include <optional>

namespace ordeal {

/// Of the section `node`. Requires: the plan's protocol exists.
[[nodiscard]] std::optional<PlanProblem> find_problem_of_settings(const Plan& plan);
/// Of the faults. Requires: the same, and each fault is one.
[[nodiscard]] std::optional<PlanProblem> find_problem_of_powers(const Plan& plan);

/// kInvalidArgument: what the protocol does not have, and what there is instead.
[[nodiscard]] Status check_powers(const ProtocolRow& protocol, const FaultRequest& request);
[[nodiscard]] Status check_powers(const ProtocolRow& protocol, const FaultTrigger& trigger);
/// Whether it is one of the protocol's own events.
[[nodiscard]] bool names_event(const ProtocolRow& protocol, std::string_view name);

/// Of the plan's protocol. Of a system that is not ours nobody knows who may answer, so none.
[[nodiscard]] ProtocolPowers powers_of(const Plan& plan);

/// Takes out of the section `node` what is of other protocols.
void drop_foreign_settings(const ProtocolRow& protocol, Plan& plan);

/// The plan of a run of this protocol without one: default_plan() with what the protocol has.
[[nodiscard]] Plan default_plan_of(const ProtocolRow& protocol);

/// The nodes that lie (node/host/duties/twins.h), and the others. Clients and checks use only the others.
[[nodiscard]] std::vector<NodeId> twins_of(const Plan& plan);
[[nodiscard]] std::vector<NodeId> honest_nodes(const Plan& plan);
/// The nodes that take clients' requests: those of `client.nodes`, or else all that are not passive. Every
/// built-in node does, and so does every node of a system that declares all of them passive.
[[nodiscard]] std::vector<NodeId> entry_nodes(const Plan& plan);

/// For a mix that nobody wrote: leaves out what the protocol lacks.
void fit_mix_to_protocol(Plan& plan);
/// Whether the workload `register` or `script` deletes.
[[nodiscard]] bool deletes_registers(const Plan& plan);

}  // namespace ordeal
