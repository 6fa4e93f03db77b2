#include "controller/search/catalogue.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

namespace ordeal::search {
namespace {

constexpr std::size_t kWaysMax = 12;
/// A crash during the recovery from a crash at a point, but no deeper.
constexpr std::ptrdiff_t kAimsInWayMax = 1;
constexpr Duration kWindowMax = seconds(15);

std::ptrdiff_t count_aims(const Catalogue::Way& way) {
  return std::ranges::count_if(way.events, [](const FaultEvent& event) { return event.trigger.has_value(); });
}

/// Random rounds count as one scene, and so do those with a crash at a point.
std::string family_of(const std::string& scene, const Catalogue::Way& way) {
  if (count_aims(way) > 0) return "";
  return scene.starts_with(kSwarmScene) ? kSwarmScene : scene;
}

/// What a kill leaves changes only at a change, and what a power loss leaves changes only at a sync.
double reluctance(const Aim& aim) {
  const bool syncs = aim.point.call == "sync";
  const bool is_torn = aim.point.call == "write" && (aim.point.follows == "create " + aim.point.file ||
                                                     aim.point.follows == kFollowsItself);
  switch (aim.crash) {
    case Crash::kKillNode:
      if (syncs) return 2.5;
      // A recovery that finds an empty file, or half a record, is the most often wrong.
      return is_torn ? -0.4 : 0;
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
  for (const auto& [crash, each] : tries) count += each.passed + each.failed + each.unclear;
  return count;
}

void Catalogue::add(const Record& record) {
  took_ = took_ + record.took;
  if (!record.job.explores) return;
  nodes_ = record.job.base.nodes;
  has_leader_ = has_leader_ || record.had_leader;
  watched_ = watched_ + record.load - record.skipped;
  for (const Duration restart : record.restarts)
    restarts_.insert(std::ranges::upper_bound(restarts_, restart), restart);
  for (const Sighting& sighting : record.sightings) add_sighting(record, sighting);
  // A run that never began its load must still use up its turn.
  const Duration end =
      record.failed() ? std::min(record.load, record.symptom_at.value_or(record.load)) : seconds(86'400);
  for (std::size_t round = 0; round < record.job.rounds.size() && record.start_of(round) <= end; ++round) {
    ++plays_[record.job.rounds[round].scene];
    if (record.start_of(round + 1) <= end) finished_.insert(record.job.rounds[round].scene);
    add_try(record, round);
  }
}

void Catalogue::avoid(const std::function<bool(const Round&)>& fails) {
  const auto has_failed = [this](const FaultEvent& event) {
    const std::optional<Aim> aim = aim_of(event);
    const auto entry = aim ? entries_.find(aim->point) : entries_.end();
    return entry != entries_.end() && entry->second.tries.contains(aim->crash) &&
           entry->second.tries.at(aim->crash).failed > 0;
  };
  for (auto& [point, entry] : entries_) {
    for (auto& [scene, way] : entry.ways)
      way.is_avoided = fails({scene, way.events, {}}) || std::ranges::any_of(way.events, has_failed);
  }
}

void Catalogue::add_sighting(const Record& record, const Sighting& sighting) {
  const auto [found, is_new] = entries_.try_emplace(sighting.point);
  Entry& entry = found->second;
  if (is_new) entry.found_after = took_;
  entry.calls += sighting.calls;
  entry.settings.insert(record.job.settings());
  const Round& round = record.job.rounds[sighting.round];
  Way way{{}, sighting.first, sighting.node};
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
  }
  if (scene == kSwarmScene || scene == kFailoverScene)
    scene += fmt::format(" {}.{}", record.job.number, sighting.round);
  if (way.events.empty()) scene = kSteadyScene;
  // It may be a late result of the round before.
  if (way.events.empty() && sighting.round > 0 && sighting.first < pace() && !entry.ways.empty() &&
      !entry.ways.contains(scene))
    return;
  // What the other nodes do meanwhile is seldom worth a scene of its own.
  if (const auto known = entry.ways.find(scene);
      known != entry.ways.end() && known->second.node == kNoNode && way.node != kNoNode)
    known->second = way;
  // Most of what follows a crash at a point would follow any crash.
  const auto is_plain = [](const NamedWay& known) { return count_aims(known.second) == 0; };
  if (count_aims(way) > (std::ranges::any_of(entry.ways, is_plain) ? 0 : kAimsInWayMax) ||
      (entry.ways.size() >= kWaysMax && !way.events.empty() && !entry.ways.contains(scene)))
    return;
  const NodeId node = way.node;
  Way& known = entry.ways.try_emplace(scene, std::move(way)).first->second;
  if ((known.node == kNoNode) == (node == kNoNode)) ++known.reached;
}

void Catalogue::add_try(const Record& record, std::size_t round) {
  const Round& played = record.job.rounds[round];
  const std::optional<std::size_t> place = played.find_aim();
  const std::optional<Aim> aim = place ? aim_of(played.events[*place]) : std::nullopt;
  if (!aim || !entries_.contains(aim->point)) return;
  Entry& entry = entries_.at(aim->point);
  Tries& tries = entry.tries[aim->crash];
  const bool hit = record.find_hit(round, *place) != nullptr;
  if (const auto way = entry.ways.find(played.scene); way != entry.ways.end())
    ++(hit ? way->second.crashes : way->second.missed);
  if (!hit || !record.is_decided()) {
    ++tries.missed;
  } else if (!record.failed()) {
    ++tries.passed;
  } else {
    // The crashes of a failed run before its last one have not shown to be harmless.
    const std::vector<Round> suspects = record.suspects();
    ++(!suspects.empty() && suspects.back() == played ? tries.failed : tries.unclear);
  }
}

Duration Catalogue::pace() const {
  if (restarts_.empty()) return seconds(3);
  return std::clamp(in_tenths(restarts_[restarts_.size() / 2].seconds()), seconds(1), seconds(12));
}

Duration Catalogue::patience() const {
  return restarts_.empty() ? seconds(45) : seconds(std::llround(4 * restarts_.back().seconds()));
}

bool Catalogue::knows(const std::string& scene) const {
  return finished_.contains(scene) || plays(scene) >= 2;
}

std::uint32_t Catalogue::plays(const std::string& scene) const {
  const auto found = plays_.find(scene);
  return found == plays_.end() ? 0 : found->second;
}

bool Catalogue::are_neighbours(const FilePoint& one, const FilePoint& other) const {
  if (one == other) return true;
  if (!entries_.contains(one) || !entries_.contains(other)) return false;
  const auto [few, many] = std::minmax(entries_.at(one).calls, entries_.at(other).calls);
  return many <= few * 4 &&
         (one.follows == other.name() || other.follows == one.name() || one.file == other.file ||
          (one.follows == other.follows && one.follows != kFollowsItself));
}

std::optional<Aim> Catalogue::choose(const std::function<bool(const Aim&, const Entry&)>& allowed,
                                     Rng& rng) const {
  const auto weight = [](const Tries& tries) {
    return tries.passed + 3.0 * tries.failed + 0.8 * tries.unclear + 0.4 * tries.missed;
  };
  // Points that share their call, or what they follow, often leave the same files, unless their scenes
  // differ.
  using Likeness = std::tuple<std::string, std::string, Crash>;
  std::map<Likeness, double> of_call;
  std::map<Likeness, double> of_follows;
  std::map<std::pair<std::string, std::string>, double> failed_after;
  // A slow scene needs its turns too, because it may be the only one that runs some code.
  std::map<std::string, double> of_family = {{"", 6}, {kSwarmScene, 6}};
  for (const auto& [point, entry] : entries_) {
    if (entry.ways.empty()) continue;
    for (const auto& [scene, way] : entry.ways)
      of_family[family_of(scene, way)] += way.crashes + 0.5 * way.missed;
    const std::string family = family_of(best_way(entry).first, best_way(entry).second);
    for (const auto& [crash, tries] : entry.tries) {
      of_call[{point.name(), family, crash}] += weight(tries);
      if (point.follows == kFollowsItself) continue;
      of_follows[{point.follows, family, crash}] += weight(tries);
      failed_after[{point.follows, family}] += tries.failed;
    }
  }
  std::optional<Aim> best;
  double least = 0;
  for (const auto& [point, entry] : entries_) {
    if (entry.ways.empty() || best_way(entry).second.is_avoided) continue;
    const NamedWay& way = best_way(entry);
    const std::string family = family_of(way.first, way.second);
    const double effort =
        std::log2(seconds_to_reach(entry, way) / pace().seconds()) / 4 + 0.3 * std::sqrt(of_family[family]);
    for (const Crash crash : kCrashes) {
      const Aim aim{point, crash};
      if (!allowed(aim, entry)) continue;
      const Tries tries = entry.tries.contains(crash) ? entry.tries.at(crash) : Tries();
      // A common call is cheap to reach, and stands for many different moments.
      const double cost = (point.follows == kFollowsItself ? 0.25 : 1) * weight(tries) +
                          0.2 * std::sqrt(of_call[{point.name(), family, crash}]) +
                          0.5 * std::sqrt(of_follows[{point.follows, family, crash}]) +
                          0.5 * failed_after[{point.follows, family}] + effort + reluctance(aim) +
                          0.15 * std::log10(static_cast<double>(entry.calls)) + 0.3 * rng.unit();
      if (best && cost >= least) continue;
      best = aim;
      least = cost;
    }
  }
  return best;
}

double Catalogue::seconds_between(const Entry& entry) const {
  // Nodes tend to do the same at the same time, so they count as one.
  return watched_.seconds() * nodes_ / static_cast<double>(entry.calls);
}

Duration Catalogue::window_of(const Entry& entry, const Way& way) const {
  // The later a call comes in its round, the more its time varies.
  if (!way.events.empty())
    return pace() * 2 + seconds(1) + in_tenths(count_aims(way) > 0 ? 0 : 0.4 * way.first.seconds());
  return std::clamp(in_tenths(2 * seconds_between(entry)), seconds(1), kWindowMax);
}

Duration Catalogue::opens(const Way& way) const {
  if (way.events.empty()) return {};
  // Before the restart, because a recovery may be over at once.
  const FaultEvent& last = way.events.back();
  return std::max(end_of(last) - last.length + (last.trigger ? Duration() : milliseconds(50)),
                  in_tenths((way.first - pace()).seconds()));
}

double Catalogue::seconds_to_reach(const Entry& entry, const NamedWay& named) const {
  const auto& [scene, way] = named;
  const double hits = 1.0 + (way.events.empty() ? 1 + way.crashes : way.reached);
  // To have been reached once may be luck, above all by a node that the scene left alone.
  const auto names_node = [](const FaultEvent& event) {
    return parse_node_name(event.request.target) != kNoNode;
  };
  const double luck = way.node == kNoNode && std::ranges::any_of(way.events, names_node) ? 6 : 1;
  const double misses =
      luck / way.reached + (way.events.empty()
                                ? 2 * way.missed + std::pow(seconds_between(entry) / kWindowMax.seconds(), 2)
                                : std::max(plays(scene), way.reached + way.missed) - way.reached);
  const Duration scene_length = likely_length_of(
      {{"", way.events, std::max(opens(way), make_round("", way.events, Duration()).length)}});
  return (1 + misses / hits) * (scene_length + pace()).seconds() +
         (0.25 + misses / hits) * window_of(entry, way).seconds();
}

const Catalogue::NamedWay& Catalogue::best_way(const Entry& entry) const {
  // The same call may be part of something else in another scene.
  return *std::ranges::min_element(entry.ways, {}, [&](const NamedWay& way) {
    return std::pair(way.second.is_avoided, seconds_to_reach(entry, way) * (1 + way.second.crashes));
  });
}

Round Catalogue::round_for(const Aim& aim, Rng& rng) const {
  const Entry& entry = entries_.at(aim.point);
  const auto& [scene, way] = best_way(entry);
  FaultTrigger trigger{
      .kind = NodeEventKind::kFileCall, .within = window_of(entry, way), .skips = true, .point = aim.point};
  if (way.node != kNoNode) trigger.node = node_name(way.node);
  const bool was_tried = entry.tries.contains(aim.crash);
  const bool all = request_of(aim.crash).target == "all";
  // A recovery may leave damage that only the next one meets.
  const bool twice = aim.crash == Crash::kKillNode && way.events.empty() &&
                     (was_tried || aim.point.follows == kFollowsItself || rng.chance(1, 4));
  if (twice) trigger.node = node_name(NodeId(static_cast<std::uint32_t>(rng.between(1, nodes_))));
  if (aim.point.follows == kFollowsItself && way.events.empty()) {
    // A record may take several calls, and any kill may come before its first.
    trigger.count = 2 + entry.hits() % 3;
  } else if (trigger.node.empty() && (all || was_tried) && rng.chance(1, 2)) {
    // The first node to arrive often comes before any acknowledgement.
    trigger.count = static_cast<std::uint32_t>(rng.between(2, std::max(2U, nodes_)));
  }
  // Other threads may acknowledge what the held one has not synced.
  if (was_tried && rng.chance(1, 3)) trigger.after = milliseconds(300);
  std::vector<FaultEvent> events = way.events;
  events.push_back({opens(way), kBrief, request_of(aim.crash), trigger});
  if (twice) events.push_back({end_of(events.back()) + pace(), kBrief, {"kill", "", trigger.node}});
  return make_round(scene, std::move(events), pace());
}

}  // namespace ordeal::search
