#include "tests/controller/verdict/scenario.h"

#include "common/prng.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

namespace ordeal::testing {
namespace {

constexpr std::array kDesignNames = {"single", "primary", "quorum", "router",     "shard-client",
                                     "cache",  "web",     "slow",   "application"};
constexpr std::array kBugNames = {"none",
                                  "never-recovers",
                                  "long-outage",
                                  "stays-read-only",
                                  "loses-node",
                                  "node-stays-read-only",
                                  "key-stays-read-only",
                                  "loses-data",
                                  "answers-rubbish",
                                  "segfaults-on-full-disk",
                                  "aborts-after-repair",
                                  "bypasses-partitions",
                                  "serves-some",
                                  "node-away-too-long",
                                  "hangs-until-killed",
                                  "forgets-after-full-disk",
                                  "serves-most",
                                  "exits-again-and-again",
                                  "cache-hides-loss",
                                  "worker-loops",
                                  "worker-stays-unhealthy"};

bool has_twin_entries(Design design) {
  return design == Design::kQuorum || design == Design::kCache || design == Design::kWeb ||
         design == Design::kSlow || design == Design::kApplication;
}

Bug draw_bug(Design design, Rng& rng) {
  if (rng.chance(1, 2)) return Bug::kNone;
  if (design == Design::kApplication && rng.chance(1, 2))
    return rng.chance(1, 2) ? Bug::kWorkerLoops : Bug::kWorkerStaysUnhealthy;
  const auto bug = static_cast<Bug>(1 + rng.below(static_cast<std::size_t>(Bug::kWorkerLoops) - 1));
  if ((bug == Bug::kLosesNode || bug == Bug::kNodeStaysReadOnly || bug == Bug::kNodeAwayTooLong) &&
      !has_twin_entries(design))
    return Bug::kStaysReadOnly;
  if (bug == Bug::kCacheHidesLoss && design != Design::kCache && design != Design::kWeb)
    return Bug::kServesMost;
  const bool has_peers = design != Design::kSingle && design != Design::kShardClient;
  return bug == Bug::kBypassesPartitions && !has_peers ? Bug::kLosesData : bug;
}

void draw_system(Scenario& scenario, Rng& rng) {
  Plan& plan = scenario.plan;
  const Design design = scenario.design;
  plan.system.folder = "/model";
  plan.nodes = design == Design::kSingle ? 1 : design == Design::kQuorum && rng.chance(1, 3) ? 5 : 3;
  plan.system.independent_nodes = design == Design::kShardClient;
  if (design == Design::kRouter) {
    plan.client.policy.nodes = {NodeId(1)};
    if (rng.chance(1, 2)) plan.system.passive_nodes = {NodeId(2), NodeId(3)};
  }
  if (design == Design::kCache || design == Design::kWeb) {
    plan.system.passive_nodes = {NodeId(3)};
    if (rng.chance(1, 2)) plan.client.policy.nodes = {NodeId(1), NodeId(2)};
  }
  if (design == Design::kApplication) {
    plan.nodes = 4;
    plan.client.policy.nodes = {NodeId(1), NodeId(2)};
    plan.system.passive_nodes = {NodeId(3), NodeId(4)};
    plan.system.roles = {{"web", plan.client.policy.nodes}, {"db", {NodeId(3)}}, {"worker", {NodeId(4)}}};
    plan.system.node_names = {"web-1", "web-2", "db-1", "worker-1"};
  }
  const std::vector<std::string> any = {"register", "register", "set", "list-append", "queue"};
  const std::vector<std::string> with_levels = {"register", "list-append"};
  plan.workload.name = rng.pick(design == Design::kCache ? with_levels : any);
  if (design == Design::kCache) plan.system.level = "read-committed";
  if (plan.workload.name == "list-append" && design != Design::kCache && rng.chance(1, 2))
    plan.system.level = "snapshot-isolation";
  // Else a cache would have to refuse a comparison that its own reads allow.
  if (design == Design::kCache || rng.chance(1, 2)) plan.workload.cas_weight = 0;
}

void draw_clients(Scenario& scenario, Rng& rng) {
  Plan& plan = scenario.plan;
  plan.load.concurrency = static_cast<std::uint32_t>(rng.between(1, 6));
  plan.load.rate = static_cast<std::uint32_t>(rng.between(8, 20));
  plan.client.sticky = rng.chance(2, 3);
  plan.client.retry = plan.client.policy.nodes.empty() && rng.chance(1, 4);
  plan.client.operation_timeout =
      milliseconds(rng.between(scenario.design == Design::kSlow ? 1000 : 300, 2500));
  plan.client.attempt_timeout = plan.client.operation_timeout * 2 / 3;
  // A load that cannot reach the primary is the plan's mistake.
  if (scenario.design == Design::kPrimary)
    plan.load.concurrency = std::max(plan.load.concurrency, plan.nodes);
  plan.expect_operations = 3;
  plan.expect_recovery = seconds(rng.between(3, 8));
  if (scenario.design != Design::kPrimary && rng.chance(1, 4)) plan.expect_every_node = true;
}

FaultRequest draw_fault(const Scenario& scenario, bool is_last, Rng& rng) {
  const std::string node = node_name(NodeId(static_cast<std::uint32_t>(1 + rng.below(scenario.plan.nodes))));
  FaultRequest partition{"partition", "isolate-one", node};
  FaultRequest full{"disk", "full", node};
  FaultRequest damage{"disk", "flip-bit", node};
  if (scenario.bug == Bug::kBypassesPartitions) return partition;
  if (is_last && (scenario.bug == Bug::kSegfaultsOnFullDisk || scenario.bug == Bug::kForgetsAfterFullDisk))
    return full;
  if (is_last && scenario.bug == Bug::kAbortsAfterRepair) return damage;
  if (is_last && scenario.bug == Bug::kLosesData) return {"kill", "", node};
  if (is_last && scenario.bug == Bug::kCacheHidesLoss) return {"kill", "", "n3"};
  std::vector<FaultRequest> all = {
      {"kill", "", node}, {"kill", "", node}, {"pause", "", node}, {"shutdown", "", node}, full, damage};
  if (scenario.bug >= Bug::kServesMost) all.pop_back();  // Damage would excuse it.
  if (scenario.plan.nodes > 1) all.insert(all.end(), 2, partition);
  return rng.pick(all);
}

void draw_rounds(Scenario& scenario, Rng& rng) {
  Plan& plan = scenario.plan;
  plan.fault_events.clear();
  RandomFaults& random = plan.random_faults.emplace();
  random.kinds = {"kill", "pause"};
  random.targets = {"one"};
  random.gap_min = random.duration_min = milliseconds(300);
  random.gap_max = random.duration_max = seconds(1);
  random.in_rounds = true;
  random.follows_dependencies = scenario.design == Design::kApplication;
  plan.time_limit = seconds(14) + (scenario.bug == Bug::kNone ? Duration() : plan.expect_recovery);
  scenario.has_idle_fault = rng.chance(1, 2);
}

/// What the rules about rounds need.
void draw_circumstances(Scenario& scenario, Rng& rng) {
  Plan& plan = scenario.plan;
  const Bug bug = scenario.bug;
  if (bug == Bug::kForgetsAfterFullDisk) scenario.exits_at_disk_faults = false;
  if (bug == Bug::kNodeAwayTooLong) plan.time_limit += plan.expect_recovery * 2;
  scenario.errs_later = bug == Bug::kNone && rng.chance(1, 12);
  scenario.recycles = bug == Bug::kNone && rng.chance(1, 12);
  if (bug == Bug::kServesMost || bug == Bug::kExitsAgainAndAgain || scenario.errs_later || scenario.recycles)
    plan.time_limit += plan.expect_recovery + seconds(20);
  scenario.errs_only_under_load = bug == Bug::kServesMost && !plan.client.retry && rng.chance(1, 2);
  if (bug == Bug::kExitsAgainAndAgain && rng.chance(1, 3)) {
    draw_rounds(scenario, rng);
    plan.time_limit = seconds(60);
    return;
  }
  const bool fits_rounds =
      bug == Bug::kNone || bug == Bug::kServesSome || bug == Bug::kLosesData || bug >= Bug::kWorkerLoops;
  if (bug == Bug::kHangsUntilKilled || (fits_rounds && rng.chance(1, 5))) return draw_rounds(scenario, rng);
  if (bug != Bug::kNone) return;
  scenario.exits_late = !scenario.exits_at_disk_faults && rng.chance(1, 2);
  scenario.stalls = rng.chance(1, 40);
  scenario.is_starved = scenario.design == Design::kSingle && rng.chance(1, 10);
  if (!scenario.is_starved) return;
  plan.load.rate = 30;
  plan.client.retry = false;
}

}  // namespace

Scenario draw_scenario(std::uint64_t seed) {
  Rng rng = Rng(seed).split("scenario");
  Scenario scenario;
  Plan& plan = scenario.plan;
  scenario.design = static_cast<Design>(rng.below(kDesignNames.size()));
  scenario.bug = draw_bug(scenario.design, rng);
  draw_system(scenario, rng);
  draw_clients(scenario, rng);
  scenario.latency =
      milliseconds(scenario.design == Design::kSlow ? rng.between(300, 600) : rng.between(1, 30));
  scenario.lag = milliseconds(scenario.design == Design::kCache ? rng.between(50, 1500) : 0);
  scenario.restart_delay = milliseconds(rng.between(0, 1500));
  scenario.has_status = rng.chance(2, 3);
  scenario.refuses_at_once = rng.chance(1, 2);
  scenario.exits_at_disk_faults = rng.chance(1, 2) || scenario.bug == Bug::kAbortsAfterRepair;
  scenario.stops_slowly = scenario.bug == Bug::kNone && rng.chance(1, 8);
  if (scenario.bug == Bug::kNone && rng.chance(1, 8)) {
    scenario.restart_delay = plan.expect_recovery + milliseconds(rng.between(1000, 5000));
    plan.system.start_timeout = seconds(20);
    plan.system.declares_start_timeout = true;
  }
  Duration at = milliseconds(rng.between(1500, 4000));
  for (std::int64_t left = rng.between(1, 2); left > 0; --left) {
    const Duration length = milliseconds(rng.between(300, 2500));
    plan.fault_events.push_back({at, length, draw_fault(scenario, left == 1, rng)});
    at += length + milliseconds(rng.between(left == 1 ? 100 : 2000, 5000));
  }
  plan.time_limit = at + seconds(scenario.bug == Bug::kAbortsAfterRepair ? 6 : 0);
  scenario.aborts = plan.workload.name == "list-append" && rng.chance(1, 2);
  plan.expect_faults = 1;
  plan.name = "model";
  draw_circumstances(scenario, rng);
  return scenario;
}

std::string describe_scenario(const Scenario& scenario) {
  return fmt::format(
      "design {}, bug {}, latency {}, restart {}, status {}, refuses {}, exits {}, stops slowly {}, aborts "
      "{}, exits late {}, stalls {}, rounds {}",
      kDesignNames.at(static_cast<std::size_t>(scenario.design)),
      kBugNames.at(static_cast<std::size_t>(scenario.bug)), to_text(scenario.latency),
      to_text(scenario.restart_delay), scenario.has_status, scenario.refuses_at_once,
      scenario.exits_at_disk_faults, scenario.stops_slowly, scenario.aborts, scenario.exits_late,
      scenario.stalls, scenario.plan.random_faults.has_value());
}

}  // namespace ordeal::testing
