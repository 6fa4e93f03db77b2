#include "controller/sim/search/setup.h"

#include "controller/plan/model_rules.h"
#include "controller/plan/protocol_rules.h"
#include "nemesis/faults/traits.h"
#include "node/protocols/setting_rules.h"
#include "workloads/catalog.h"
#include "workloads/models.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace ordeal::sim {
namespace {

bool is_set(const Plan& plan, const std::string& flag, std::string_view value) {
  const auto set = plan.node_flags.find(flag);
  return set != plan.node_flags.end() && set->second == value;
}

/// As many as the protocol tolerates, or fewer.
void draw_twins(Rng rng, const ProtocolRow& protocol, Plan& plan) {
  const std::uint32_t most = protocol.endurance(cluster_config(plan.nodes, {})).twins_max;
  if (most == 0 || rng.chance(1, 3)) return;
  std::vector<std::string> names;
  for (std::uint32_t n = 1; n <= plan.nodes; ++n) names.push_back(node_name(NodeId(n)));
  rng.shuffle(names);
  const auto honest = names.begin() + rng.between(1, most);
  plan.node_flags["twins"] = fmt::format("{}", fmt::join(names.begin(), honest, ","));
  if (rng.chance(1, 2)) {
    plan.node_flags["twin-period"] = fmt::format("{}ms", rng.between(20, 2'000));
    return;
  }
  const auto second = honest + (names.end() - honest) / 2;
  plan.node_flags["twin-sides"] =
      fmt::format("{}|{}", fmt::join(honest, second, ","), fmt::join(second, names.end(), ","));
}

bool has_transactions(std::string_view workload) {
  return workload == "list-append" || workload == "rw-register" || workload == "long-fork" ||
         workload == "bank";
}

bool compares_nodes(std::string_view workload) {
  return std::ranges::count(models_of(workload), "convergence") > 0;
}

/// A leader that sends a few small messages at a time can be slower than its clients. Once they time out and
/// ask again, it never catches up, and no protocol is to blame.
void avoid_overload(Plan& plan) {
  const auto limit = plan.node_flags.find("inflight-messages-max");
  if (limit == plan.node_flags.end() || !plan.node_flags.contains("append-bytes-max")) return;
  const Duration patience = plan.client.retry ? plan.client.attempt_timeout : plan.client.operation_timeout;
  const std::int64_t demand = std::max<std::int64_t>(plan.load.open ? 2 * plan.load.rate : plan.load.rate,
                                                     seconds(plan.load.concurrency).ns() / patience.ns());
  const Duration round_trip = plan.sim.sync_max + plan.sim.delay_max * 2;
  if (round_trip * demand * 2 > seconds(std::stoi(limit->second))) plan.node_flags.erase(limit);
}

}  // namespace

std::vector<std::string_view> promised_workloads(const ProtocolRow& protocol) {
  std::vector<std::string_view> names;
  for (const WorkloadKind* kind : workload_kinds()) {
    if (kind->is_external || kind->name == "script") continue;
    // Where nodes do not merge, these would only check less than the others.
    if (protocol.powers.merges != (compares_nodes(kind->name) || kind->name == "causal-session")) continue;
    if (!protocol.powers.spans_nodes && has_transactions(kind->name)) continue;
    Plan plan = default_plan_of(protocol);
    plan.workload.name = kind->name;
    if (check_plan(plan).ok()) names.push_back(kind->name);
  }
  return names;
}

std::string draw_workload(Rng rng, const ProtocolRow& protocol) {
  static const auto kPromised = [] {
    std::map<std::string_view, std::vector<std::string_view>> all;
    for (const ProtocolRow* row : protocol_rows()) all[row->name] = promised_workloads(*row);
    return all;
  }();
  // Where nodes merge, each data type has rules of its own to get wrong. Elsewhere most bugs are below them.
  const bool is_usual = !protocol.powers.merges && rng.chance(4, 5);
  return std::string(is_usual ? protocol.workload : rng.pick(kPromised.at(protocol.name)));
}

void draw_setup(Rng rng, const std::string& workload, Plan& plan) {
  const ProtocolRow& protocol = *find_protocol(plan.protocol);
  plan.workload.name = workload.empty() ? protocol.workload : workload;
  fit_mix_to_protocol(plan);
  draw_twins(rng.split("twins"), protocol, plan);
  if (protocol.random_setup == nullptr) return;
  const RandomSetup setup = protocol.random_setup(rng, plan.nodes, plan.workload.name);
  for (const auto& [name, value] : setup.settings) plan.node_flags[name] = value;
  plan.model = setup.model;
  apply_model(plan);
}

void fit_to_protocol(Plan& plan) {
  avoid_overload(plan);
  // An open loop has ten times the clients. Their final dequeues of one key would abort each other.
  if (endurance_of(plan).aborts_conflicts && plan.workload.name == "queue") plan.load.open = false;
  if (const auto bound = endurance_of(plan).clock_offset_max) plan.sim.clock_offset_max = *bound;
  if (!powers_of(plan).merges && !compares_nodes(plan.workload.name)) return;
  // Convergence is judged by the final reads of each node. An attempt shorter than the round trip gets no
  // answer, and neither does a follower that redirects.
  plan.client.attempt_timeout = std::max(plan.client.attempt_timeout, plan.sim.client_delay_max * 2);
  plan.node_flags.erase("on-follower");
  if (powers_of(plan).merges) return;
  // Such a read goes through the cluster.
  plan.client.attempt_timeout = std::max(plan.client.attempt_timeout, endurance_of(plan).patience * 2);
  plan.client.operation_timeout = std::max(plan.client.operation_timeout, plan.client.attempt_timeout * 2);
}

Duration leave_room_for_successes(Plan& plan) {
  constexpr std::int64_t kCalmTimeouts = 10;
  constexpr std::uint32_t kSlowMax = 50;  // of 1,000 messages
  if (plan.workload.name == "register" || powers_of(plan).merges || powers_of(plan).locks) return {};
  const Endurance endurance = endurance_of(plan);
  const Duration slowest = endurance.patience / (endurance.request_messages + endurance.request_syncs + 1);
  SimPlan& sim = plan.sim;
  for (Duration* time : {&sim.delay_min, &sim.delay_max, &sim.sync_min, &sim.sync_max, &sim.client_delay_min,
                         &sim.client_delay_max})
    *time = std::min(*time, slowest);
  sim.slow = std::min(sim.slow, kSlowMax);
  sim.bandwidth = 0;
  if (!plan.client.retry) plan.node_flags.erase("on-follower");  // Nobody would follow a redirect.
  plan.client.operation_timeout = std::max(plan.client.operation_timeout, endurance.patience * 3);
  plan.client.attempt_timeout = std::max(plan.client.attempt_timeout, plan.client.operation_timeout / 2);
  return std::min(endurance.patience * kCalmTimeouts, plan.time_limit / 3);
}

Endurance endurance_of(const Plan& plan) {
  return find_protocol(plan.protocol)->endurance(cluster_config(plan.nodes, plan.node_flags));
}

bool is_within_guarantees(const Plan& plan, const FaultRequest& request, bool power) {
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  if (!check_powers(*protocol, request).ok()) return false;
  // What a lying disk has called durable, a power loss takes, and Raft counts on it (thesis 3.8).
  if (request.is(FaultShape::kDiskLie) && power) return false;
  const FaultKind fault = fault_traits(request.fault).kind;
  // Without pre-vote a removed node stands for election for ever (thesis 4.2.3).
  if (fault == FaultKind::kMembers && is_set(plan, "pre-vote", "false")) return false;
  if (fault == FaultKind::kClock && endurance_of(plan).clock_offset_max) return false;
  if (fault != FaultKind::kClock || !is_set(plan, "read-mode", "lease")) return true;
  // A lease trusts that clocks drift little (thesis 6.4.1): standing still is no drift, and several faults in
  // force at once add up.
  if (request.is(FaultShape::kClockFreeze)) return false;
  const bool trusts = is_set(plan, "clock-drift-max", "10ms");
  return !trusts || (!request.is(FaultShape::kClockFast) && !request.is(FaultShape::kClockSlow));
}

}  // namespace ordeal::sim
