#include "controller/run/parts.h"

#include "checkers/driver/models.h"
#include "checkers/simple/counter_order.h"
#include "controller/clients/lock/client.h"
#include "controller/clients/ordeal_kv.h"
#include "controller/clients/policy_client.h"
#include "controller/clients/program_client.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "node/protocols/catalog.h"
#include "node/protocols/setting_rules.h"
#include "workloads/catalog.h"
#include "workloads/models.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::uint32_t kOpenLoopGrowth = 10;

std::uint32_t client_of(ProcessId process, const Plan& plan) {
  ORDEAL_CHECK(process.value() >= 0);
  return static_cast<std::uint32_t>(static_cast<std::uint64_t>(process.value()) % clients_max(plan));
}

NodeId home_of(std::uint32_t client, const Plan& plan) {
  const std::vector<NodeId> nodes = honest_nodes(plan);
  return nodes[client % nodes.size()];
}

std::unique_ptr<Client> make_lock_client(ProcessId process, const Plan& plan) {
  const std::uint32_t client = client_of(process, plan);
  lock::ClientOptions options;
  options.lock = plan.lock;
  options.process = process;
  options.nodes = plan.nodes;
  options.independent = has_lock_servers(plan);
  options.home = home_of(client, plan);
  options.wait_max = plan.client.operation_timeout;
  options.registers = plan.workload.name != "lock";
  if (system_kind(plan).has_client_programs) options.first_program = 1 + client * plan.nodes;
  options.key_prefix = plan.system.key_prefix;
  options.plants = plan.plants;
  return lock::make_client(std::move(options));
}

/// Whether the protocol or its settings allow stale reads.
bool counter_may_lag(const Plan& plan) {
  if (!system_kind(plan).takes_node_settings) return false;
  return powers_of(plan).merges ||
         why_settings_waive_promise(system_kind(plan).protocol(plan),
                                    cluster_config(plan.nodes, plan.node_flags), "counter")
             .has_value();
}

}  // namespace

std::uint32_t client_programs_at_start(const Plan& plan) {
  return plan.load.concurrency * (uses_locks(plan) ? plan.nodes : 1);
}

std::uint32_t clients_max(const Plan& plan) {
  return plan.load.open ? kOpenLoopGrowth * plan.load.concurrency : plan.load.concurrency;
}

Result<std::unique_ptr<Workload>> make_workload(const Plan& plan) {
  if (plan.maelstrom) {
    if (!is_maelstrom_workload(plan.workload.name))
      return invalid_argument(
          fmt::format("only the node's program knows the workload {}. Run its plan with `ordeal sim --plan`",
                      plan.workload.name));
    return make_maelstrom_workload(plan.workload.name, plan.maelstrom->workload, plan.nodes,
                                   clients_max(plan));
  }
  WorkloadPlan workload = plan.workload;
  workload.numbers = system_kind(plan).has_client_programs;
  workload.writes_once = workload.numbers && has_faults(plan);
  return make_workload(workload);
}

std::vector<std::unique_ptr<Checker>> make_own_workload_checkers(const Plan& plan) {
  std::vector<std::unique_ptr<Checker>> checkers;
  // Ignored: it names no model. A wrong name was refused when the system was loaded.
  if (auto model = make_model_checker(plan.system.level); model.ok()) checkers.push_back(*std::move(model));
  return checkers;
}

std::vector<std::unique_ptr<Checker>> make_checkers(const Workload& workload, const Plan& plan) {
  if (has_own_workload(plan)) return make_own_workload_checkers(plan);
  if (uses_locks(plan)) {
    auto asked = workload.checkers();
    std::erase_if(asked, [&](const auto& checker) { return !lock_plan_asks_for(plan, checker->name()); });
    for (std::unique_ptr<Checker>& checker : asked) {
      auto excuses = lock_excuses(plan, checker->name());
      if (!excuses) continue;
      const LockPart part = checker->name() == "lock-overlap" ? LockPart::kOverlap : LockPart::kFencing;
      checker = make_excusing_lock_checker(part, *std::move(excuses));
    }
    return asked;
  }
  if (plan.system.promises_other()) return make_model_checkers(workload, plan.system.level);
  auto checkers = workload.checkers();
  // A plan that names the model counter asks only for its bounds.
  if (workload.name() == "counter" && plan.model != "counter" && !counter_may_lag(plan))
    checkers.push_back(make_counter_order_checker());
  return checkers;
}

bool policy_may_starve_clients(const Plan& plan) {
  const ClientPolicy& policy = plan.client.policy;
  if (policy.breaker || policy.open_max || policy.attempts) return true;
  if (!policy.nodes.empty() && policy.nodes.size() < plan.nodes) return true;
  // A balancer may keep choosing a node that only redirects.
  const auto flag = plan.node_flags.find("on-follower");
  return policy.balance && flag != plan.node_flags.end() && flag->second == "redirect";
}

bool may_overload(const Plan& plan) {
  return system_kind(plan).takes_node_settings && plan.load.open && policy_may_starve_clients(plan);
}

bool examiner_watches_load(const Plan& plan) {
  return !uses_locks(plan) && plan.workload.name != "script" && !may_overload(plan);
}

bool final_reads_wait_for_changes(const Plan& plan, const Workload& workload) {
  // A transfer that will be undone and fail may show until then.
  return workload.compares_final_reads() || plan.system.level == "bank-transfers";
}

Duration examiner_timeout(const Plan& plan) {
  return std::max(plan.client.operation_timeout, std::clamp(plan.expect_recovery, seconds(1), seconds(5)));
}

std::unique_ptr<Client> make_program_client(ProcessId process, const Plan& plan) {
  const std::uint32_t client = client_of(process, plan);
  if (uses_locks(plan)) return make_lock_client(process, plan);
  ProgramClientOptions options;
  options.program = fmt::format("client-{}", client + 1);
  options.workload = plan.workload.name;
  options.nodes = plan.nodes;
  options.home = NodeId(1 + client % plan.nodes);
  options.sticky = plan.client.sticky;
  options.operation_timeout = plan.client.operation_timeout;
  options.verbatim = has_own_workload(plan);
  if (!options.verbatim) options.key_prefix = plan.system.key_prefix;
  options.retry = plan.client.retry;
  options.attempt_timeout = plan.client.attempt_timeout;
  // Weak guarantees may hold only for a session that keeps to its node.
  const bool weak = options.verbatim || plan.system.promises_other() ||
                    plan.workload.name.starts_with("causal-") || plan.workload.name.starts_with("crdt-");
  options.retry_elsewhere = !plan.client.sticky || !weak;
  return std::make_unique<ProgramClient>(process, std::move(options));
}

std::unique_ptr<Client> make_client(ProcessId process, const Plan& plan) {
  const std::uint32_t client = client_of(process, plan);
  if (uses_locks(plan)) return make_lock_client(process, plan);
  OrdealKvOptions options;
  options.workload = plan.workload.name;
  options.nodes = plan.nodes;
  options.avoided = twins_of(plan);
  options.home = home_of(client, plan);
  options.sticky = plan.client.sticky;
  options.retry = plan.client.retry;
  options.operation_timeout = plan.client.operation_timeout;
  options.attempt_timeout = plan.client.attempt_timeout;
  options.tokens = plan.client.tokens;
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  options.sessions = protocol == nullptr || protocol->powers.sessions;
  options.repeated = plan.client.policy.retries() && plan.client.policy.sessions;
  options.sends_timeout = protocol != nullptr && find_setting(protocol->settings, "drop-expired") != nullptr;
  return make_ordeal_kv(process, options);
}

Traffic make_traffic(const Plan& plan) {
  ClientPolicy policy = plan.client.policy;
  if (!plan.client.sticky) policy.balance = Balance::kRandom;
  if (policy.nodes.empty()) policy.nodes = honest_nodes(plan);
  return {policy, plan.nodes};
}

std::unique_ptr<Client> with_policies(std::unique_ptr<Client> client, ProcessId process, const Plan& plan,
                                      Traffic& traffic) {
  PolicyClientOptions options;
  options.policy = plan.client.policy;
  options.client = client_of(process, plan);
  options.operation_timeout = plan.client.operation_timeout;
  options.attempt_timeout = plan.client.attempt_timeout;
  options.final_reads_anywhere = powers_of(plan).merges;
  return std::make_unique<PolicyClient>(std::move(client), std::move(options), traffic);
}

}  // namespace ordeal
