// A program may give up at a short write, although no call has failed. That is too weak an excuse for an exit
// that another fault may have caused.

#include "checkers/detail_members.h"
#include "checkers/simple/stall_times.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

/// A node notices a pause only afterwards, and may take a while to end.
constexpr Duration kExitFollowsWithin = seconds(5);

bool only_cuts_writes(const FaultRecord& fault) {
  return fault.is(FaultShape::kDiskShortWrite);
}

/// Null: a fault that fails calls excuses the exit, or the short writes came alone.
const FaultRecord* fault_beside_short_writes(const RoundFacts& facts, const std::string& node,
                                             Duration exited) {
  const auto is_recent = [&](const FaultRecord& fault) {
    return fault.asked <= exited && exited <= fault.to(exited) + kExitFollowsWithin;
  };
  const FaultRecord* excuse = nullptr;
  for (const FaultRecord& fault : facts.faults) {
    if (fault.skipped || fault.asked > exited || fault.shape_traits().effect != FaultEffect::kMayCrash ||
        std::ranges::none_of(fault.nodes, [&](NodeId each) { return node_name(each) == node; }))
      continue;
    if (!only_cuts_writes(fault) && is_recent(fault)) return nullptr;
    if (excuse == nullptr || fault.to(exited) > excuse->to(exited)) excuse = &fault;
  }
  if (excuse == nullptr || !only_cuts_writes(*excuse)) return nullptr;
  const auto other = std::find_if(facts.faults.rbegin(), facts.faults.rend(), [&](const FaultRecord& fault) {
    return (fault.began || fault.stop_asked) && !only_cuts_writes(fault) && is_recent(fault) &&
           fault.to(exited) > excuse->asked;
  });
  return other == facts.faults.rend() ? nullptr : &*other;
}

}  // namespace

std::vector<UnexplainedExit> unexplained_exits(const RoundFacts& facts) {
  std::vector<UnexplainedExit> exits;
  for (const std::size_t line : nemesis_lines(facts.history, kNodeExited)) {
    const Op event = facts.history.op(line);
    const std::string node = detail_text(event.value, "node");
    const FaultRecord* other = fault_beside_short_writes(facts, node, event.time);
    if (other == nullptr) continue;
    exits.push_back(
        {event.time,
         fmt::format("{} exited with {} at {:.1f} s. The disk fault only cut writes short, so the {} at "
                     "{:.1f} s may be the cause. Inject each of these faults alone",
                     node, detail_text(event.value, "how"), event.time.seconds(), other->kind,
                     other->asked.seconds())});
  }
  return exits;
}

void blame_unexplained_exits(const RoundFacts& facts, Decision& decision) {
  const std::vector<UnexplainedExit> exits = unexplained_exits(facts);
  if (!exits.empty()) decision.vacuous.emplace_back("exit-unexplained", exits.front().why);
}

}  // namespace ordeal::verdict
