#include "controller/search/catalogue.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace ordeal::search {
namespace {

constexpr std::size_t kWaysMax = 6;
/// A crash during the recovery from a crash at a point, but no deeper.
constexpr std::ptrdiff_t kAimsInWayMax = 1;

/// What a kill leaves changes only at a change, and what a power loss leaves changes only at a sync.
double reluctance(const Aim& aim) {
  const bool syncs = aim.point.call == "sync";
  switch (aim.crash) {
    case Crash::kKillNode:
      return syncs ? 2.5 : 0;
    case Crash::kPowerAll:
      return syncs ? 0 : 1;
    case Crash::kPowerNode:
      return syncs ? 0.7 : 1.5;
    case Crash::kKillAll:
      break;
  }
  return syncs ? 3 : 1.5;
}

Duration in_tenths(double seconds) {
  return milliseconds(std::llround(seconds * 10) * 100);
}

}  // namespace

std::uint32_t Catalogue::Entry::hits() const {
  std::uint32_t count = 0;
  for (const auto& [crash, each] : tries) count += each.passed + each.failed;
  return count;
}

void Catalogue::add(const Record& record) {
  took_ = took_ + record.took;
  if (!record.job.explores) return;
  nodes_ = record.job.base.nodes;
  watched_ = watched_ + record.load;
  for (const Duration restart : record.restarts)
    restarts_.insert(std::ranges::upper_bound(restarts_, restart), restart);
  for (const Sighting& sighting : record.sightings) add_sighting(record, sighting);
  // A run that never began its load must still use up its turn.
  const Duration end =
      record.failed() ? std::min(record.load, record.symptom_at.value_or(record.load)) : seconds(86'400);
  for (std::size_t round = 0; round < record.job.rounds.size() && record.start_of(round) <= end; ++round) {
    ++plays_[record.job.rounds[round].scene];
    add_try(record, round);
  }
}

void Catalogue::add_sighting(const Record& record, const Sighting& sighting) {
  const auto [found, is_new] = entries_.try_emplace(sighting.point);
  Entry& entry = found->second;
  if (is_new) entry.found_after = took_;
  entry.calls += sighting.calls;
  entry.settings.insert(record.job.settings());
  const Round& round = record.job.rounds[sighting.round];
  Way way{{}, sighting.first, kNoNode};
  std::string scene = round.scene;
  for (std::size_t i = 0; i < round.events.size(); ++i) {
    const FaultEvent& event = round.events[i];
    const Hit* hit = record.find_hit(sighting.round, i);
    // The call at which a node was held is counted just before its crash.
    const Duration struck = hit != nullptr ? hit->at - record.start_of(sighting.round) : event.at;
    if ((event.trigger && hit == nullptr) || struck >= sighting.first) continue;
    way.events.push_back(event);
    if (event.trigger)
      scene += fmt::format(", {} {} at {}", event.request.fault, event.request.target,
                           event.trigger->point.name());
    if (sighting.node != kNoNode && event.request.target == node_name(sighting.node))
      way.node = sighting.node;
  }
  if (way.events.empty()) scene = kSteadyScene;
  if (scene == kSwarmScene) scene += fmt::format(" {}.{}", record.job.number, sighting.round);
  const auto aims =
      std::ranges::count_if(way.events, [](const FaultEvent& event) { return event.trigger.has_value(); });
  if (aims > kAimsInWayMax ||
      (entry.ways.size() >= kWaysMax && !way.events.empty() && !entry.ways.contains(scene)))
    return;
  ++entry.ways.try_emplace(scene, std::move(way)).first->second.reached;
}

void Catalogue::add_try(const Record& record, std::size_t round) {
  const Round& played = record.job.rounds[round];
  const std::optional<Aim> aim = played.events.empty() ? std::nullopt : aim_of(played.events.back());
  if (!aim || !entries_.contains(aim->point)) return;
  Entry& entry = entries_.at(aim->point);
  Tries& tries = entry.tries[aim->crash];
  const bool hit = record.find_hit(round, played.events.size() - 1) != nullptr;
  if (const auto way = entry.ways.find(played.scene); way != entry.ways.end() && !hit) ++way->second.missed;
  if (hit && record.verdict == report::RunVerdict::kValid) {
    ++tries.passed;
  } else if (hit && record.failed()) {
    // The crashes of a failed run before its last one have not shown to be harmless.
    const std::vector<Round> suspects = record.suspects();
    ++(!suspects.empty() && suspects.back() == played ? tries.failed : tries.missed);
  } else {
    ++tries.missed;
  }
}

Duration Catalogue::pace() const {
  if (restarts_.empty()) return seconds(3);
  return std::clamp(in_tenths(restarts_[restarts_.size() / 2].seconds()), seconds(1), seconds(12));
}

std::uint32_t Catalogue::plays(const std::string& scene) const {
  const auto found = plays_.find(scene);
  return found == plays_.end() ? 0 : found->second;
}

bool Catalogue::are_neighbours(const FilePoint& one, const FilePoint& other) const {
  if (one.name() == other.name()) return true;
  if (!entries_.contains(one) || !entries_.contains(other)) return false;
  const auto [few, many] = std::minmax(entries_.at(one).calls, entries_.at(other).calls);
  return many <= few * 4 &&
         (one.follows == other.name() || other.follows == one.name() || one.file == other.file);
}

std::optional<Aim> Catalogue::choose(const std::function<bool(const Aim&, const Entry&)>& allowed,
                                     Rng& rng) const {
  // One call may be a dozen points, by what it happened to follow.
  std::map<std::pair<std::string, Crash>, double> of_call;
  for (const auto& [point, entry] : entries_) {
    for (const auto& [crash, tries] : entry.tries)
      of_call[{point.name(), crash}] += tries.passed + tries.failed + 0.3 * tries.missed;
  }
  std::optional<Aim> best;
  double least = 0;
  for (const auto& [point, entry] : entries_) {
    if (entry.ways.empty()) continue;
    const double effort = seconds_to_reach(entry, best_way(entry)) / (10 * pace().seconds());
    for (const Crash crash : kCrashes) {
      const Aim aim{point, crash};
      if (!allowed(aim, entry)) continue;
      const Tries tries = entry.tries.contains(crash) ? entry.tries.at(crash) : Tries();
      const double cost = tries.passed + tries.failed + 0.5 * tries.missed +
                          0.5 * of_call[{point.name(), crash}] + effort + reluctance(aim) +
                          0.15 * std::log10(static_cast<double>(entry.calls)) + 0.3 * rng.unit();
      if (best && cost >= least) continue;
      best = aim;
      least = cost;
    }
  }
  return best;
}

Duration Catalogue::window_of(const Entry& entry, const Way& way) const {
  if (!way.events.empty()) return pace() + milliseconds(1500);
  // Nodes tend to do the same at the same time, so they count as one.
  const double gap = watched_.seconds() * nodes_ / static_cast<double>(entry.calls);
  return std::clamp(in_tenths(1.2 * gap), milliseconds(500), seconds(15));
}

Duration Catalogue::opens(const Way& way) const {
  if (way.events.empty()) return {};
  // Before the restart, because a recovery may be over at once.
  const FaultEvent& last = way.events.back();
  return std::max(last.at + (last.trigger ? Duration() : milliseconds(50)),
                  in_tenths((way.first - pace()).seconds()));
}

double Catalogue::seconds_to_reach(const Entry& entry, const NamedWay& named) const {
  const auto& [scene, way] = named;
  const double rounds = way.events.empty()
                            ? 1.0 + way.missed
                            : (1.0 + std::max(plays(scene), way.reached + way.missed)) / way.reached;
  return rounds * (opens(way) + window_of(entry, way) + pace()).seconds();
}

const Catalogue::NamedWay& Catalogue::best_way(const Entry& entry) const {
  return *std::ranges::min_element(entry.ways, {},
                                   [&](const NamedWay& way) { return seconds_to_reach(entry, way); });
}

Round Catalogue::round_for(const Aim& aim, Rng& rng) const {
  const Entry& entry = entries_.at(aim.point);
  const auto& [scene, way] = best_way(entry);
  FaultTrigger trigger{.kind = NodeEventKind::kFileCall, .point = aim.point};
  if (way.node != kNoNode) trigger.node = node_name(way.node);
  trigger.within = window_of(entry, way);
  if (!way.events.empty() && way.events.back().trigger)
    trigger.within = std::max(*trigger.within, end_of(way.events.back()) + pace() - opens(way));
  const bool was_tried = entry.tries.contains(aim.crash) && entry.tries.at(aim.crash).passed > 0;
  // The first node to arrive often comes before any acknowledgement.
  const bool all = request_of(aim.crash).target == "all";
  if (way.node == kNoNode && (all || was_tried) && rng.chance(1, 2))
    trigger.count = static_cast<std::uint32_t>(rng.between(2, std::max(2U, nodes_)));
  // Other threads may acknowledge what the held one has not synced.
  if (was_tried && rng.chance(1, 3)) trigger.after = milliseconds(300);
  std::vector<FaultEvent> events = way.events;
  events.push_back({opens(way), milliseconds(100), request_of(aim.crash), std::move(trigger)});
  return make_round(scene, std::move(events), all ? pace() + milliseconds(500) : pace());
}

}  // namespace ordeal::search
