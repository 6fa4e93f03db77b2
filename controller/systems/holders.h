#pragma once
// Lock clients as processes of their own, from the controller's side: what a place is to start, and what each
// holder (holder_process.h) is told before the run.

#include "controller/env/cluster.h"
#include "controller/plan/plan.h"
#include "controller/systems/external/client_programs.h"

#include <string>

namespace ordeal::env {

/// Asks for a place for each client of the plan, if they take locks and are not too many.
/// Requires: `options.programs` is set.
void ask_for_holders(const Plan& plan, ClusterOptions& options);

/// Tells the holders the plan and where the nodes are, and waits until they are ready. Says where the plan's
/// clients run. `programs`: how to speak to a system that is not ours; without a command the nodes are ours.
[[nodiscard]] Result<ClientHosting> start_holders(const Plan& plan, const ClientPrograms::Options& programs,
                                                  Cluster& cluster);

/// For who watches the run; empty when the plan has no locks.
[[nodiscard]] std::string describe_holders(const Plan& plan, ClientHosting hosting);

}  // namespace ordeal::env
