// A fault at a machine or a zone is an outage if all replicas of a component ran there. That is not a
// violation, because nothing has promised to spread them, but the user should learn of it.

#include "common/user_text.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {

void judge_placement(const RoundFacts& facts, Decision& decision) {
  std::vector<std::string> outages;
  for (const FaultRecord& fault : facts.faults) {
    if (fault.place.empty() || !fault.began || !fault.shape_traits().takes_node_down()) continue;
    const auto [requests, served] = served_during(facts, fault);
    for (const report::ComponentInfo& component : facts.info.components) {
      const auto is_hit = [&](NodeId node) { return std::ranges::count(fault.nodes, node) > 0; };
      if (component.nodes.size() < 2 || !std::ranges::all_of(component.nodes, is_hit)) continue;
      outages.push_back(fmt::format(
          "all {} replicas of {} ran in {}, so its loss was an outage: {} of {} were served",
          component.nodes.size(), component.name, fault.place, served, plural(requests, "request")));
    }
  }
  if (outages.empty()) return;
  const Value hint(
      "the usual cause is a missing `topologySpreadConstraints`, or an affinity that keeps the replicas "
      "together");
  decision.findings.push_back(
      {"placement", Verdict::kValid, outages.front(), {}, Value::Map{{"hints", Value::List{hint}}}});
}

}  // namespace ordeal::verdict
