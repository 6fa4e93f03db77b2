#include "controller/run/commands/late_work.h"

#include <algorithm>

namespace ordeal {
namespace {

/// Such a node is up once a write has come through. One that calls others may have work of its own to resume,
/// and one of several replicas may have had no part in that write.
bool only_serves_others(NodeId node, const Plan& plan, const Dependencies& connections) {
  return std::ranges::any_of(plan.system.roles, [&](const auto& role) {
    return role.second == std::vector{node} &&
           std::ranges::contains(connections, role.first, &Dependencies::value_type::second) &&
           !std::ranges::contains(connections, role.first, &Dependencies::value_type::first);
  });
}

}  // namespace

bool may_delay_writes(const WorkDelays& delays, const Footprints& footprints, const Plan& plan,
                      const Dependencies& connections) {
  const std::int64_t right = footprints.right_example();
  if (right == 0 || footprints.write(right).began < delays.healed) return true;
  if (!std::ranges::all_of(delays.starting,
                           [&](NodeId node) { return only_serves_others(node, plan, connections); }))
    return true;
  if (!delays.outage_began) return false;
  // A retry that was due within the limit has had its chance before the outage.
  const auto may_back_off = [&](const Footprints::WrongWrite& wrong) {
    return wrong.is_violation && wrong.to + plan.expect_recovery > *delays.outage_began;
  };
  return std::ranges::any_of(footprints.wrong(), may_back_off);
}

}  // namespace ordeal
