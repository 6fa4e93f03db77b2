// What a run leaves unchecked because of its plan, its client program, or the course that its faults took.
// The run loop, the simulator and the checkers add what they leave out themselves.

#include "checkers/simple/round_terms.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/round_choice.h"
#include "controller/plan/round_claims.h"
#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/parts.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/damaged_nodes.h"
#include "controller/verdict/rounds.h"
#include "controller/verdict/rules.h"
#include "workloads/revisions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

void add_dropped_checkers(const Plan& plan, std::vector<Unchecked>& unchecked) {
  if (has_own_workload(plan)) return;
  const auto workload = make_workload(plan);
  if (!workload.ok()) return;  // Ignored: the run was made from this plan.
  const auto used = make_checkers(**workload, plan);
  for (const auto& checker : (*workload)->checkers()) {
    if (std::ranges::any_of(used, [&](const auto& each) { return each->name() == checker->name(); }))
      continue;
    const std::string cause =
        uses_locks(plan) ? "lock.fencing is none"
                         : fmt::format("{} names the model {}",
                                       plan.model.empty() ? "system.yaml" : "the plan", plan.system.level);
    unchecked.push_back(
        {"checker-left-out", fmt::format("the workload's check {}, because {}", checker->name(), cause)});
  }
}

/// Faults that end before the election timeout never test a failover.
void add_unchanged_leader(const Plan& plan, const std::vector<report::LeaderInterval>& leaders,
                          Duration longest_fault, std::vector<Unchecked>& unchecked) {
  const auto is_first = [&](const report::LeaderInterval& led) { return led.node == leaders.front().node; };
  if (plan.nodes == 1 || uses_locks(plan) || leaders.empty() || !std::ranges::all_of(leaders, is_first))
    return;
  std::string text =
      fmt::format("failover, because the leader never changed from {}", node_name(leaders.front().node));
  if (system_kind(plan).has_client_programs)
    text += fmt::format(
        ". The longest fault lasted {:.1f} s. If the election timeout is longer, use longer faults, as "
        "--plan "
        "failover does",
        longest_fault.seconds());
  unchecked.push_back({"no-failover", std::move(text)});
}

void add_spared_parts(const Plan& plan, const report::RunInfo& info, const std::vector<FaultRecord>& faults,
                      std::vector<Unchecked>& unchecked) {
  const std::vector<report::ApplicationPart> parts = report::application_parts(info, faults);
  std::set<std::string> ends;  // of the connections that met a fault
  for (const report::ApplicationPart& part : parts) {
    if (!part.to.empty() && !part.faults.empty()) ends.insert({part.component->name, part.to});
  }
  std::vector<std::string> spared;
  std::vector<std::string> spared_ends;
  for (const report::ApplicationPart& part : parts) {
    const std::string group = part.to.empty() ? part.component->name : far_component(part.to);
    const std::string caller = part.to.empty() ? "" : part.component->name;
    if (plan.claims != nullptr && !plan.claims->shares().answers_for(group, caller)) continue;
    if (part.faults.empty()) (ends.contains(part.name()) ? spared_ends : spared).push_back(part.name());
  }
  if (!spared_ends.empty())
    unchecked.push_back({"parts-spared", fmt::format("a failure of {}, where only a connection met a fault",
                                                     fmt::join(spared_ends, " or "))});
  if (!spared.empty())
    unchecked.push_back({"parts-spared", fmt::format("{}, which met no fault", fmt::join(spared, ", "))});
}

/// TCP backs off, so a partition that cuts all data may drop few packets too. But then requests tend to fail.
void add_slight_partitions(const RoundFacts& facts, std::vector<Unchecked>& unchecked) {
  std::string text;
  for (const FaultRecord& fault : facts.faults) {
    if (fault.cuts.empty() || !fault.began || is_idle_on_links(fault)) continue;
    const std::optional<std::string> share = report::small_share_words(fault);
    const auto [requests, served] = served_during(facts, fault);
    if (!share || served < requests) return;
    if (text.empty())
      text = fmt::format(
          "traffic between the nodes that goes through Unix sockets, published ports or a proxy, if there is "
          "any. No request failed during a partition, and that at {} dropped only {}",
          report::moment_words(fault.asked), *share);
  }
  if (!text.empty()) unchecked.push_back({"little-traffic-cut", std::move(text)});
}

/// Nobody counts failed allocations, so only an exit or a failed request shows one.
void add_unfelt_memory(const RoundFacts& facts, std::vector<Unchecked>& unchecked) {
  bool had_limit = false;
  for (const FaultRecord& fault : facts.faults) {
    if (fault.traits().kind != FaultKind::kMemory || !fault.began) continue;
    const auto [requests, served] = served_during(facts, fault);
    if (report::total_of(fault, "died") != 0U || served < requests) return;
    had_limit = true;
  }
  if (had_limit)
    unchecked.push_back(
        {"fault-without-effect",
         "allocations that fail, because no node exited and no request failed while memory was "
         "limited. The heap may not have had to grow"});
}

}  // namespace

std::vector<Unchecked> unchecked_by_plan(const Plan& plan, const HistoryTable& history,
                                         const report::RunInfo& info) {
  std::vector<Unchecked> unchecked;
  if (plays_races(plan)) return unchecked;
  std::vector<report::FaultRecord> faults = report::faults_of(history);
  if (has_choice(plan)) {
    unchecked.push_back({"rounds-unplayed", "the rounds that --only or --skip has left out"});
  } else if (!plan.is_inspected) {
    add_spared_parts(plan, info, faults, unchecked);
  }
  add_dropped_checkers(plan, unchecked);
  std::erase_if(faults, [](const report::FaultRecord& fault) { return !fault.began && !fault.has_upgraded; });
  if (faults.empty()) {
    unchecked.push_back({"no-faults", "behaviour under faults, because no fault took effect"});
    return unchecked;
  }
  const auto is_to_clients = [](const FaultRecord& fault) { return fault.remote == "clients"; };
  if (plan.nodes > 1 && plan.random_faults && info.components.empty() && !plan.system.independent_nodes &&
      std::ranges::all_of(faults, is_to_clients))
    unchecked.push_back(
        {"parts-spared",
         "the connections between the nodes, which met no fault. Only those of the clients did"});
  const auto length_of = [&](const FaultRecord& fault) {
    return fault.to(report::last_time(history)) - fault.from();
  };
  const FaultRecord& longest_fault = *std::ranges::max_element(faults, {}, length_of);
  const Duration longest = length_of(longest_fault);
  if ((!info.components.empty() || uses_commands(plan)) && !history.find_name(kLongOutage))
    unchecked.push_back(
        {"longer-faults",
         fmt::format("longer faults. The longest was {} {}, which lasted {:.1f} s", longest_fault.kind,
                     describe_targets(longest_fault, plan.nodes), longest.seconds())});
  add_unchanged_leader(plan, info.leaders, longest, unchecked);
  const RoundFacts facts{plan, history, info};
  if (system_kind(plan).has_client_programs && !plan.system.independent_nodes && !uses_locks(plan))
    add_slight_partitions(facts, unchecked);
  add_unfelt_memory(facts, unchecked);
  name_damaged_nodes(facts, unchecked);
  const auto is_kill = [](const auto& fault) { return fault.traits().kind == FaultKind::kKill; };
  const auto loses_unsynced = [](const auto& fault) { return fault.traits().loses_unsynced; };
  const std::vector<NodeId> entries = entry_nodes(plan);
  const auto cuts_power_behind_entries = [&](const report::FaultRecord& fault) {
    const auto is_entry = [&](NodeId node) { return std::ranges::count(entries, node) > 0; };
    return loses_unsynced(fault) && std::ranges::none_of(fault.nodes, is_entry);
  };
  if (system_kind(plan).has_folder && std::ranges::any_of(faults, cuts_power_behind_entries)) {
    unchecked.push_back(
        {"durability",
         "what a power loss took from a node that gets no requests, if a cache in front of it "
         "still has that data. To check it, cut the power of all nodes"});
  }
  if (std::ranges::any_of(
          faults, [](const auto& fault) { return report::total_of(fault, "unseen_io").has_value(); })) {
    unchecked.push_back({"durability",
                         "durability, because the system uses io_uring or asynchronous I/O. An emulated "
                         "power loss cannot see those requests, so unsynced data may have survived"});
  }
  if (system_kind(plan).runs_on_pipes) {
    unchecked.push_back(
        {"recovery-time", "the time to recover from a fault, for which Maelstrom has no limit"});
  } else if (std::ranges::any_of(faults, is_kill) && std::ranges::none_of(faults, loses_unsynced)) {
    unchecked.push_back(
        {"durability",
         "durability under a power loss, because a kill keeps unsynced writes. The fault power drops them"});
  }
  return unchecked;
}

std::vector<Unchecked> unchecked_by_fitting(const Plan& asked, const RealEvidence& real) {
  const Plan& fitted = real.fitted;
  std::vector<Unchecked> unchecked;
  if (fitted.workload.cas_weight != asked.workload.cas_weight)
    unchecked.push_back({"no-cas", "compare-and-set, because the client program does not support 'cas'"});
  if (fitted.workload.name == kRevisions && !has_own_workload(fitted)) {
    if (const auto unsent = operations_left_out(fitted.workload); !unsent.empty())
      unchecked.push_back(
          {"operations-left-out",
           fmt::format("the operations that the client program lacks, or that the plan leaves out: {}",
                       fmt::join(unsent, ", "))});
  }
  if (system_kind(fitted).has_folder && fitted.workload.name == "register" && !fitted.system.deletes)
    unchecked.push_back({"no-deletes", "deletes, because system.yaml does not have `deletes: true`"});
  if (asked.random_faults && fitted.random_faults &&
      fitted.random_faults->targets != asked.random_faults->targets)
    unchecked.push_back(
        {"no-status", "faults that target the leader, because the client program does not support 'status'"});
  if (!real.faults_left_out.empty()) unchecked.push_back({"faults-left-out", real.faults_left_out});
  return unchecked;
}

}  // namespace ordeal::verdict
