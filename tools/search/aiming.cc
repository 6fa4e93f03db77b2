#include "tools/search/aiming.h"

#include "common/message_fault.h"

#include <algorithm>
#include <cmath>

namespace ordeal::search {
namespace {

using Way = Catalogue::Way;

constexpr Duration kWindowMax = seconds(8);
constexpr double kSureChance = 0.7;
constexpr double kFairChance = 0.3;
constexpr std::size_t kRacersMax = 6;
constexpr std::size_t kVolleyMax = 6;

/// Points that follow the same change often leave the same files.
std::string likeness_of(const Point& point) {
  const bool follows_change = point.is_file_call() && point.call.follows.find(' ') != std::string::npos;
  return follows_change ? point.component + " after " + point.call.follows
                        : point.name() + point.call.follows;
}

/// A program has many kinds of message, and a fault before one is much like a fault before the next.
std::string call_of(const Point& point) {
  return point.call.is_send() ? point.component + " to " + point.call.file : point.name();
}

/// A node that goes on after a failed call meets the damage only when it reads its files again.
bool needs_restart(Action action) {
  return action == Action::kError || action == Action::kFullDisk || action == Action::kShortWrite;
}

}  // namespace

Aimer::Aimer(const Catalogue& catalogue, const Experience& experience, const Job& job, const Roles& roles,
             const Limits& limits, Rng& rng)
    : catalogue_(catalogue),
      experience_(experience),
      roles_(roles),
      workload_(job.base.workload.name),
      timing_(experience.timing()),
      rng_(rng) {
  std::map<std::string, double> of_call;
  std::map<std::pair<std::string, Action>, double> of_like;
  std::map<Action, double> of_action;
  for (const auto& [point, entry] : catalogue.entries()) {
    for (const auto& [kind, tries] : entry.tries) {
      of_call[call_of(point)] += tries.hits();
      of_action[kind.first] += tries.hits();
      of_like[{likeness_of(point), kind.first}] += tries.hits() + 3.0 * tries.failed;
    }
  }
  const std::string settings = job.settings();
  for (const auto& [point, entry] : catalogue.entries()) {
    if (entry.settings.contains(settings)) add_candidates(point, entry, of_call[call_of(point)], limits);
  }
  for (Candidate& candidate : candidates_) {
    const double weight = candidate.is_common ? 0.1 : 0.4;
    candidate.cost += weight * std::sqrt(of_like[{likeness_of(candidate.aim.point), candidate.aim.action}]) +
                      0.15 * std::sqrt(of_action[candidate.aim.action]);
  }
  std::ranges::stable_sort(candidates_, {}, &Candidate::cost);
}

void Aimer::add_candidates(const Point& point, const Catalogue::Entry& entry, double of_call,
                           const Limits& limits) {
  struct Best {
    const std::pair<const std::string, Way>* way = nullptr;
    double chance = 0;
    double seconds = 0;
  };
  std::map<Catalogue::Phase, Best> best;
  for (const auto& named : entry.ways) {
    const Way& way = named.second;
    if (!limits.allows_scene(way.events)) continue;
    const double chance = std::max(catalogue_.chance(way, window_of(way)), 0.001);
    const Duration scene = likely_length_of(way.events, Duration()) + timing_.recovery;
    const double seconds = (scene.seconds() + (1.2 - chance) * window_of(way).seconds()) / chance;
    Best& known = best[way.phase];
    if (known.way == nullptr || seconds < known.seconds) known = {&named, chance, seconds};
  }
  const bool is_common = catalogue_.is_common(point);
  const auto quickest =
      std::ranges::min_element(best, {}, [](const auto& each) { return each.second.seconds; });
  for (const ActionTraits& action : actions()) {
    const Aim aim{point, action.action};
    const std::optional<double> usual = reluctance(aim);
    if (!usual || !limits.allows_aim(aim)) continue;
    double elsewhere = 0;
    for (const auto& [kind, tries] : entry.tries) elsewhere += kind.first == aim.action ? tries.hits() : 0;
    for (const auto& [phase, way] : best) {
      const auto found = entry.tries.find({aim.action, phase});
      const Catalogue::Tries tries = found == entry.tries.end() ? Catalogue::Tries() : found->second;
      // A node that catches up runs code of its own, however quickly another way reaches the same call.
      const bool is_own =
          phase == quickest->first || (phase == Catalogue::Phase::kCatchUp && way.chance > 0.5);
      const double effort = std::log2(1 + way.seconds / timing_.recovery.seconds()) * (is_own ? 0.25 : 0.5);
      const double tried = tries.passed + 0.5 * tries.passed_before + 0.6 * tries.unclear +
                           3.0 * tries.failed + 0.15 * elsewhere +
                           (tries.workloads.contains(workload_) ? 0.3 : 0);
      // A common call is cheap to reach, and stands for many different moments.
      const double cost = (is_common ? 0.5 : 1.3) * tried +
                          (of_call == 0 ? -1.0 : 0.06 * std::sqrt(of_call)) + effort + (is_own ? 0 : 0.5) +
                          *usual + 0.4 * rng_.unit();
      candidates_.push_back({aim, way.way, way.chance, cost, is_common, tries.hits()});
    }
  }
}

Duration Aimer::window_of(const Way& way) const {
  if (way.events.empty())
    return std::clamp(rounded(2.5 * catalogue_.seconds_between(way)), seconds(1), kWindowMax);
  // The later a call comes after its fault, the more its time varies.
  return rounded(1.2 * way.delay.seconds() + 0.5 * timing_.pace.seconds() + 0.5);
}

bool Aimer::take(const Aim& aim) {
  return taken_.emplace(likeness_of(aim.point), aim.action).second;
}

void Aimer::reserve(const Trial& trial) {
  for (const std::size_t place : aimed_events(trial.events)) {
    if (const std::optional<Aim> aim = aim_of(trial.events[place], roles_))
      static_cast<void>(take(*aim));  // Ignored: two runs may have it.
  }
}

void Aimer::drop_what_needs_writes() {
  std::erase_if(candidates_, [&](const Candidate& each) {
    return !each.is_common &&
           (catalogue_.is_periodic(each.aim.point) || each.way->second.phase == Catalogue::Phase::kCatchUp);
  });
}

FaultEvent Aimer::event_for(const Candidate& candidate, const Way& way) {
  FaultEvent event = event_of(candidate.aim, roles_, timing_.draw_absence(rng_));
  event.races = true;
  FaultTrigger& trigger = *event.trigger;
  trigger.within = window_of(way);
  const bool is_file_call = candidate.aim.point.is_file_call();
  if (!way.events.empty()) {
    // Before the restart, because a recovery may be over at once.
    const FaultEvent& last = way.events.back();
    event.at = end_of(last) - last.length + (last.trigger ? Duration() : milliseconds(50));
    event.round = last.round;
    if (way.at_that_node && roles_.empty()) trigger.node = kThatNode;
  } else if (candidate.is_common) {
    // A record may take several calls, and the first call is mostly the leader's.
    trigger.count = static_cast<std::uint32_t>(rng_.between(1, 4));
    if (experience_.has_leader() && roles_.empty() && is_file_call)
      trigger.node = rng_.chance(1, 2) ? "leader" : "follower";
  } else if (is_file_call && (event.request.target == "all" || candidate.tries > 0) && rng_.chance(2, 3)) {
    // The first node to arrive often comes before any acknowledgement, and one name may serve several files.
    trigger.count =
        static_cast<std::uint32_t>(rng_.between(2, catalogue_.seconds_between(way) < 0.5 ? 5 : 2));
  }
  // Other threads may acknowledge what the held one has not synced.
  if (candidate.tries > 0 && candidate.aim.action < Action::kError && rng_.chance(1, 3))
    trigger.after = milliseconds(300);
  return event;
}

/// Rarer points of the same scene get their chance too. If none may come, a common one ends the wait.
void Aimer::add_racers(const Candidate& first, Events& events) {
  const FaultEvent wanted = events.back();
  std::set<Point> points = {first.aim.point};
  for (std::size_t i = next_; i < candidates_.size() && points.size() < kRacersMax && !first.is_common; ++i) {
    const Candidate& other = candidates_[i];
    if (other.cost > first.cost + 1.5) break;
    if (other.way->first != first.way->first || other.chance > std::min(first.chance, kSureChance) ||
        (needs_restart(other.aim.action) && !needs_restart(first.aim.action)) ||
        taken_.contains({likeness_of(other.aim.point), other.aim.action}) ||
        !points.insert(other.aim.point).second)
      continue;
    FaultEvent& racer = events.emplace_back(event_for(other, first.way->second));
    racer.trigger->within = wanted.trigger->within;
  }
  if (first.is_common) return;
  const auto fallback = std::ranges::find_if(candidates_, [&](const Candidate& each) {
    return each.is_common && each.way->first.empty() && !needs_restart(each.aim.action) &&
           !taken_.contains({likeness_of(each.aim.point), each.aim.action});
  });
  if (fallback == candidates_.end() || (first.chance < kSureChance && !take(fallback->aim))) return;
  FaultEvent& last = events.emplace_back(event_for(*fallback, fallback->way->second));
  last.at = wanted.at + *wanted.trigger->within;
  last.round = wanted.round;
}

/// Each crash restarts the node, which then comes to the next of these points. Only the last restart waits
/// for the cluster, and that is most of a trial's time. False: too few points fit, and `events` is unchanged.
bool Aimer::add_volley(const Candidate& first, Events& events) {
  const auto fits = [&](const Candidate& each) {
    const Action action = each.aim.action;
    return each.way->first == first.way->first && each.way->second.phase == Catalogue::Phase::kRestart &&
           each.aim.point.component == first.aim.point.component && each.aim.point.is_file_call() &&
           (action == Action::kKill || action == Action::kPower) && each.chance > kSureChance &&
           each.tries == 0;
  };
  if (!fits(first)) return false;
  const std::size_t begin = events.size() - 1;
  Duration window = *events.back().trigger->within;
  std::set<Point> points = {first.aim.point};
  for (std::size_t i = next_; i < candidates_.size() && points.size() < kVolleyMax; ++i) {
    const Candidate& other = candidates_[i];
    if (other.cost > first.cost + 1.5) break;
    if (!fits(other) || points.contains(other.aim.point) || !take(other.aim)) continue;
    points.insert(other.aim.point);
    events.push_back(event_for(other, first.way->second));
    window = window + rounded(1.2 * other.way->second.delay.seconds() + 0.5);
  }
  for (std::size_t i = begin; points.size() > 1 && i < events.size(); ++i) {
    events[i].races = events[i].trigger->skips = false;
    events[i].trigger->within = window;
  }
  return points.size() > 1;
}

std::optional<Trial> Aimer::next() {
  while (next_ < candidates_.size() && !take(candidates_[next_].aim)) ++next_;
  if (next_ == candidates_.size()) return std::nullopt;
  const Candidate& first = candidates_[next_++];
  const auto& [scene, way] = *first.way;
  Events events = way.events;
  events.push_back(event_for(first, way));
  // The next write of the same file may repair it, so the restart must come before that.
  if (first.aim.action == Action::kShortWrite && first.chance > kSureChance && !first.is_common &&
      rng_.chance(2, 3)) {
    const FaultEvent& failed = events.back();
    FaultEvent kill{end_of(failed) - failed.length + kBrief, kBrief, request_of(Action::kKill)};
    kill.round = failed.round;
    events.push_back(std::move(kill));
    return Trial{std::move(events), Method::kAimed, scene};
  }
  if (!add_volley(first, events)) add_racers(first, events);
  // A recovery may leave damage that only the next one meets.
  const bool crashes_again = first.aim.action == Action::kKill && first.aim.point.is_file_call() &&
                             rng_.chance(first.is_common || first.tries > 0 ? 3 : 1, 4);
  if (crashes_again || needs_restart(first.aim.action)) {
    FaultEvent again{Duration(), kBrief, request_of(Action::kKill)};
    again.round = 1;
    events = followed_by(std::move(events), {again});
  }
  if (rng_.chance(4, 5)) anchor(events);
  return Trial{std::move(events), Method::kAimed, scene};
}

Events Aimer::wait_for_a_message() {
  // Each kind of message gets the same chance, however seldom it is sent.
  std::map<Point, const Candidate*> kinds;
  const auto seconds_to = [&](const Candidate& each) {
    return (likely_length_of(each.way->second.events, timing_.recovery).seconds() + 1) / each.chance;
  };
  for (const Candidate& each : candidates_) {
    const FilePoint& call = each.aim.point.call;
    if (!call.is_send() || call.file != kToPeers || call.follows.empty() || each.chance < kFairChance)
      continue;
    const Candidate*& quickest = kinds.try_emplace(each.aim.point, &each).first->second;
    if (seconds_to(each) < seconds_to(*quickest)) quickest = &each;
  }
  if (kinds.empty()) return {};
  const Candidate& chosen =
      *std::next(kinds.begin(), static_cast<std::ptrdiff_t>(rng_.below(kinds.size())))->second;
  Events events = chosen.way->second.events;
  events.push_back(event_for(chosen, chosen.way->second));
  events.back().races = false;
  events.back().trigger->after = {};
  return events;
}

void Aimer::anchor(Events& events) {
  for (std::size_t i = 0; i < events.size(); ++i) {
    FaultEvent& event = events[i];
    const FaultRequest& request = event.request;
    const bool has_place = request.target == "all" || request.target == "one" || request.target == "leader" ||
                           request.target == "follower" || request.target == kThatNode;
    if ((i > 0 && events[i - 1].round == event.round) || event.trigger || !has_place) continue;
    std::vector<const Candidate*> fitting;
    for (const Candidate& each : candidates_) {
      if (!each.is_common || !each.way->first.empty() || !each.aim.point.is_file_call()) continue;
      const FaultRequest like = request_of(each.aim.action);
      if (like.fault == request.fault && like.shape == request.shape && request.to.empty() &&
          (like.target == "all") == (request.target == "all") && each.aim.point.component == request.role)
        fitting.push_back(&each);
    }
    if (fitting.empty()) continue;
    const Candidate& chosen = *fitting[rng_.below(std::min<std::size_t>(fitting.size(), 2))];
    event.trigger = event_of(chosen.aim, roles_, Duration()).trigger;
    event.trigger->within = seconds(1);
    event.trigger->count = static_cast<std::uint32_t>(rng_.between(1, 4));
    if (request.target != "all" && request.target != "one") event.trigger->node = request.target;
    event.request.target = request_of(chosen.aim.action).target;
    event.request.role.clear();
    for (std::size_t later = i + 1; later < events.size() && events[later].round == event.round; ++later)
      events[later].at = events[later].at + *event.trigger->within;
  }
}

}  // namespace ordeal::search
