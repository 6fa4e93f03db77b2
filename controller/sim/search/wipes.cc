#include "controller/sim/search/wipes.h"

#include "controller/plan/protocol_rules.h"
#include "controller/sim/search/setup.h"
#include "nemesis/faults/catalog.h"

#include <algorithm>

namespace ordeal::sim {
namespace {

/// The moments at which a node's memory matters most.
FaultTrigger draw_wipe_trigger(Rng& rng, Duration unit) {
  using enum NodeEventKind;
  FaultTrigger trigger;
  trigger.kind = one_of(rng, {kElectionStarted, kVoteGranted, kLeaderElected, kEntryCommitted,
                              kSnapshotStarted, kSnapshotInstalled, kMembersChanged, kMembersChanged});
  if (rng.chance(1, 2)) trigger.after = milliseconds(rng.between(0, unit.ms() / 2));
  return trigger;
}

}  // namespace

void add_wipes(Rng rng, Plan& plan) {
  const ProtocolPowers& powers = find_protocol(plan.protocol)->powers;
  const Endurance endurance = endurance_of(plan);
  const std::uint32_t spare = plan.nodes - std::max(endurance.nodes_needed, plan.nodes / 2 + 1);
  if (!powers.repairs || !powers.majority || spare == 0 || plan.fault_events.empty()) return;
  // The time before the first fault is left to the workload.
  const Duration first = std::ranges::min(plan.fault_events, {}, &FaultEvent::at).at;
  const Duration last = plan.time_limit - endurance.patience - kFaultLengthMin;
  for (std::int64_t left = rng.between(2, 16); left > 0 && first <= last; --left) {
    FaultEvent event;
    event.at = milliseconds(rng.between(first.ms(), last.ms()));
    event.length = kFaultLengthMin;
    event.request = {"disk", one_of(rng, {"delete", "delete", "truncate"}),
                     one_of(rng, {"leader", "follower", "one", "minority"})};
    if (event.request.target == "minority" && spare < (plan.nodes - 1) / 2) event.request.target = "one";
    if (rng.chance(1, 2)) {
      event.trigger = draw_wipe_trigger(rng, endurance.patience);
      event.trigger->within = std::min(endurance.patience * 8, plan.time_limit);
      if (rng.chance(2, 3)) event.request.target = kThatNode;
    }
    plan.fault_events.push_back(std::move(event));
  }
  std::ranges::stable_sort(plan.fault_events, {}, &FaultEvent::at);
}

}  // namespace ordeal::sim
