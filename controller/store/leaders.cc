#include "controller/store/leaders.h"

#include <algorithm>
#include <utility>

namespace ordeal::report {

void LeaderLog::observe(Duration at, const NodeObservation& observation) {
  const bool leads = observation.reachable && observation.role == "leader";
  if (const auto it = open_.find(observation.node); it != open_.end()) {
    if (leads && it->second.term == observation.term) return;
    it->second.to = at;
    closed_.push_back(it->second);
    open_.erase(it);
  }
  if (!observation.reachable) return;
  const std::optional<Term> claim = leads ? std::optional(observation.term) : std::nullopt;
  const bool resumed = std::exchange(last_claims_[observation.node], claim) == claim;
  if (leads) open_[observation.node] = {observation.node, observation.term, at, at, resumed};
}

std::vector<LeaderInterval> LeaderLog::intervals(Duration end) const {
  std::vector<LeaderInterval> all = closed_;
  for (const auto& [node, interval] : open_) {
    all.push_back(interval);
    all.back().to = std::max(interval.from, end);
  }
  std::ranges::stable_sort(all, {}, &LeaderInterval::from);
  return all;
}

}  // namespace ordeal::report
