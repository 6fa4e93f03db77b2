#include "controller/plan/round_claims.h"

#include "controller/plan/round_choice.h"
#include "controller/plan/stand_ins.h"

namespace ordeal {

std::string group_of_round(const FaultRequest& card, bool is_long) {
  if (is_long) return name_of_outage(card);
  if (!card.to.empty()) return far_component(card.to);
  return card.role.empty() ? card.fault : card.role;
}

bool RoundShares::is_own(const std::string& group) const {
  const auto found = players.find(group);
  return is_alone || (found != players.end() && found->second == copy);
}

bool RoundShares::answers_for(const std::string& component, const std::string& caller) const {
  if (is_own(component)) return true;
  if (!players.contains(component)) return copy == 1;
  const auto known = callers.find(component);
  return !caller.empty() && known != callers.end() && !known->second.contains(caller);
}

std::vector<std::string> RoundShares::unclaimed() const {
  std::vector<std::string> groups;
  for (const auto& [group, player] : players) {
    if (player == 0 && !is_alone) groups.push_back(group);
  }
  return groups;
}

}  // namespace ordeal
