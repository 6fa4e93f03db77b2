#include "controller/sim/search/lock_swarm.h"

#include "controller/plan/lock_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

namespace ordeal::sim {
namespace {

using Requests = std::vector<FaultRequest>;

/// Few operations on few locks: what matters is that clients meet, and each operation is several rounds to
/// every server.
void draw_lock_load(Rng& rng, Plan& plan) {
  plan.nodes = rng.pick(std::vector<std::uint32_t>{3, 3, 3, 4, 5, 5});
  plan.load.open = false;
  plan.load.concurrency = static_cast<std::uint32_t>(rng.between(2, 3));
  plan.load.rate = static_cast<std::uint32_t>(rng.between(14, 18));
  plan.lock.ttl = milliseconds(rng.between(500, 1200));
  plan.lock.work = milliseconds(rng.between(0, 30));
  plan.lock.retry_delay = plan.lock.ttl / 2;
  plan.sim.client_delay_max = std::min(plan.sim.client_delay_max, milliseconds(10));
  plan.sim.client_delay_min = plan.sim.client_delay_max / 10;
  plan.sim.sync_max = std::min(plan.sim.sync_max, milliseconds(10));
  plan.sim.sync_min = plan.sim.sync_max / 10;
  plan.lock.server_timeout = milliseconds(rng.between(50, 150));
}

Requests draw_lock_servers(Rng& rng, bool beyond, Plan& plan) {
  const bool forgets = rng.chance(beyond ? 3 : 1, 4);
  if (forgets) plan.node_flags["durability"] = rng.chance(1, 2) ? "none" : "no-sync";
  if (forgets && !beyond) plan.node_flags["restart-delay"] = fmt::format("{}ms", plan.lock.ttl.ms());
  if (beyond && rng.chance(1, 2)) plan.node_flags["expiry-clock"] = "wall";
  // The target is drawn for each fault.
  Requests requests = {
      {"kill", "", ""},      {"power", "", ""},    {"pause", "", ""},         {"clock", "jump-forward", ""},
      {"clock", "slow", ""}, {"disk", "slow", ""}, {"disk", "sync-error", ""}};
  if (beyond) requests.push_back({"clock", "fast", "", {{"ppm", 900'000}}});
  return requests;
}

Requests faults_of_clients(bool beyond) {
  Requests requests = {{"pause", "", "client-holding"},
                       {"pause", "", "client-acquiring"},
                       {"partition", "isolate-one", "client"},
                       {"partition", "halves", "client"},
                       {"partition", "one-way", "client-holding"},
                       {"partition", "bare-majority", "clients"}};
  if (beyond) {
    requests.push_back({"clock", "freeze", "client-holding"});
    requests.push_back({"clock", "fast", "client-holding", {{"ppm", 900'000}}});
  }
  return requests;
}

void schedule_lock_faults(Rng& rng, const Requests& requests, Plan& plan) {
  static const std::vector<std::string> kTargets{"one", "one", "minority", "majority", "all"};
  const std::int64_t ttl_ms = plan.lock.ttl.ms();
  for (Duration at = milliseconds(rng.between(500, 1500)); at < plan.time_limit;) {
    FaultEvent event;
    event.at = at;
    // Half are over while the lock that they met is still held; the others outlast it.
    event.length =
        milliseconds(rng.chance(1, 2) ? rng.between(100, ttl_ms / 2) : rng.between(ttl_ms, 2 * ttl_ms));
    event.request = rng.pick(requests);
    if (event.request.target.empty()) event.request.target = rng.pick(kTargets);
    if (event.at + event.length <= plan.time_limit) plan.fault_events.push_back(std::move(event));
    // It mostly takes two faults within one hold, so they come in bursts.
    at += milliseconds(rng.chance(1, 2) ? rng.between(1, ttl_ms / 2) : rng.between(2 * ttl_ms, 5 * ttl_ms));
  }
}

}  // namespace

void draw_locking(Rng rng, Plan& plan) {
  const bool beyond = rng.chance(1, 4);
  Requests possible = faults_of_clients(beyond);
  if (has_lock_servers(plan)) {
    plan.fault_events.clear();
    draw_lock_load(rng, plan);
    for (FaultRequest& request : draw_lock_servers(rng, beyond, plan)) possible.push_back(std::move(request));
  } else {
    // An update takes three commits within one lease, which the swarm's worst storms never allow.
    std::erase_if(plan.fault_events, [&](const FaultEvent& event) {
      return event.at < plan.time_limit / 5 || rng.chance(1, 2);
    });
    plan.sim.slow_max = std::min(plan.sim.slow_max, milliseconds(40));
    plan.load.open = false;
    plan.lock.server_timeout = plan.client.operation_timeout;
    plan.lock.ttl = milliseconds(rng.between(1500, 3000));
    plan.lock.retry_delay = milliseconds(300);
  }
  if (plan.workload.name == "lock") {
    const std::int64_t keys = rng.between(1, plan.load.concurrency - 1);
    plan.workload.value =
        Value::Map{{"keys", fmt::to_string(keys)}, {"extensions_max", fmt::to_string(rng.between(0, 3))}};
  }
  Requests chosen = {{"pause", "", "client"}};
  for (FaultRequest& request : possible) {
    if (rng.chance(1, 2)) chosen.push_back(std::move(request));
  }
  schedule_lock_faults(rng, chosen, plan);
}

}  // namespace ordeal::sim
