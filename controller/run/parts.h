#pragma once
// The parts of a run that a plan names: its workload, and its clients.

#include "checkers/checker.h"
#include "common/client.h"
#include "common/result.h"
#include "controller/clients/traffic.h"
#include "controller/plan/plan.h"
#include "workloads/workload.h"

#include <memory>
#include <vector>

namespace ordeal {

/// How many clients a run has at once, at most. Closed loop: `concurrency`. Open loop: arrivals do not wait
/// for answers, so that clients are added while none is free, up to ten times `concurrency`; beyond that
/// arrivals wait, and their latency counts from when they should have started.
[[nodiscard]] std::uint32_t clients_max(const Plan& plan);

/// Of a system that is not ours: one for each client. A lock client asks all nodes at once, and has one for
/// each.
[[nodiscard]] std::uint32_t client_programs_at_start(const Plan& plan);

/// kInvalidArgument: there is no such workload.
[[nodiscard]] Result<std::unique_ptr<Workload>> make_workload(const Plan& plan);

/// The built-in model that a system's own workload names, if it names one.
[[nodiscard]] std::vector<std::unique_ptr<Checker>> make_own_workload_checkers(const Plan& plan);

/// Those of the workload, or of what the plan's system promises instead.
[[nodiscard]] std::vector<std::unique_ptr<Checker>> make_checkers(const Workload& workload, const Plan& plan);

/// Whether the clients' own policy can keep them from a system that serves.
[[nodiscard]] bool policy_may_starve_clients(const Plan& plan);
/// Whether the plan is meant to overload built-in nodes, as with a retry storm. Their outages then have no
/// limit.
[[nodiscard]] bool may_overload(const Plan& plan);
/// Whether the examiner may send operations like the load's beside it. A lock that it took would hold up the
/// load, and a script has none to spare.
[[nodiscard]] bool examiner_watches_load(const Plan& plan);
/// How long the examiner waits for an answer. A short timeout of the load must not make a slow node look
/// dead.
[[nodiscard]] Duration examiner_timeout(const Plan& plan);

/// A ClientFactory for ordeal-node. A process that ended info is followed by process + clients_max, so that
/// process mod clients_max says which client this is: client i keeps to node 1 + i mod n.
[[nodiscard]] std::unique_ptr<Client> make_client(ProcessId process, const Plan& plan);
/// A ClientFactory for systems with a client program. Clients are numbered as in make_client.
[[nodiscard]] std::unique_ptr<Client> make_program_client(ProcessId process, const Plan& plan);

/// What the clients of a plan with client policies share.
[[nodiscard]] Traffic make_traffic(const Plan& plan);
/// Wraps a client from either factory in the plan's client policies. `traffic` must outlive the result.
[[nodiscard]] std::unique_ptr<Client> with_policies(std::unique_ptr<Client> client, ProcessId process,
                                                    const Plan& plan, Traffic& traffic);

/// Whether a change that is still open could make a final read look wrong.
[[nodiscard]] bool final_reads_wait_for_changes(const Plan& plan, const Workload& workload);

}  // namespace ordeal
