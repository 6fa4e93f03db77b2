#include "controller/search/round.h"

#include "nemesis/faults/traits.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace ordeal::search {
namespace {

Duration whole_ms(double seconds) {
  return milliseconds(std::llround(seconds * 100) * 10);
}

/// Bugs need short faults as often as long ones, so the logarithm is uniform.
Duration draw_length(Duration longest, Rng& rng) {
  return whole_ms(kBrief.seconds() * std::pow(longest.seconds() / kBrief.seconds(), rng.unit()));
}

bool ends_nodes(const FaultRequest& request) {
  return fault_traits(request.fault).shape(request.shape).effect == FaultEffect::kStops;
}

bool shapes_traffic(const FaultEvent& event) {
  const FaultKind kind = fault_traits(event.request.fault).kind;
  return kind == FaultKind::kPackets || kind == FaultKind::kGray;
}

}  // namespace

FaultRequest request_of(Crash crash) {
  const bool kills = crash == Crash::kKillNode || crash == Crash::kKillAll;
  const bool all = crash == Crash::kKillAll || crash == Crash::kPowerAll;
  return {kills ? "kill" : "power", "", all ? "all" : std::string(kThatNode)};
}

std::optional<Aim> aim_of(const FaultEvent& event) {
  if (!event.trigger || event.trigger->kind != NodeEventKind::kFileCall) return std::nullopt;
  const auto* const crash = std::ranges::find(kCrashes, event.request, request_of);
  return crash == kCrashes.end() ? std::nullopt : std::optional(Aim{event.trigger->point, *crash});
}

std::optional<std::size_t> Round::find_aim() const {
  for (std::size_t i = events.size(); i > 0; --i) {
    if (aim_of(events[i - 1])) return i - 1;
  }
  return std::nullopt;
}

Duration end_of(const FaultEvent& event) {
  const Duration wait =
      event.trigger ? event.trigger->within.value_or(Duration()) + event.trigger->after : Duration();
  return event.at + wait + event.length;
}

Round make_round(std::string scene, std::vector<FaultEvent> events, Duration rest) {
  Duration end;
  for (const FaultEvent& event : events) end = std::max(end, end_of(event));
  return {std::move(scene), std::move(events), end + rest};
}

Plan lay_out(Plan base, const std::vector<Round>& rounds) {
  base.random_faults.reset();
  base.standing_faults.clear();
  base.fault_events.clear();
  base.time_limit = kLeadIn;
  for (const Round& round : rounds) {
    for (FaultEvent event : round.events) {
      event.at = event.at + base.time_limit;
      base.fault_events.push_back(std::move(event));
    }
    base.time_limit = base.time_limit + round.length;
  }
  base.expect_faults = 0;
  base.expect_operations = 10;
  base.stop_at_violation = true;
  return base;
}

Duration length_of(const std::vector<Round>& rounds) {
  Duration length;
  for (const Round& round : rounds) length = length + round.length;
  return length;
}

Duration likely_length_of(const std::vector<Round>& rounds) {
  Duration length = length_of(rounds);
  for (const Round& round : rounds) {
    for (const FaultEvent& event : round.events)
      length = length - (event.trigger ? event.trigger->time_skipped({}, {}) * 2 / 3 : Duration());
  }
  return length;
}

Repertoire Repertoire::without_roles() const {
  Repertoire fewer = *this;
  std::erase_if(fewer.requests, [](const FaultRequest& each) {
    return each.target == "leader" || each.target == "follower";
  });
  return fewer;
}

bool Repertoire::has(std::string_view fault) const {
  return std::ranges::find(requests, fault, &FaultRequest::fault) != requests.end();
}

std::vector<Round> scenes(const Repertoire& repertoire, Duration pace, Rng& rng) {
  std::vector<Round> rounds = {{kSteadyScene, {}, seconds(6)}};
  const auto add = [&](std::string name, FaultRequest request, Duration length) {
    if (repertoire.has(request.fault))
      rounds.push_back(
          make_round(std::move(name), {{Duration(), length, std::move(request)}}, pace + seconds(1)));
  };
  const auto victim = [&] {
    return node_name(NodeId(static_cast<std::uint32_t>(rng.between(1, repertoire.nodes))));
  };
  const FaultRequest cut_leader{"partition", "isolate-one", "leader"};
  add("restart", {"kill", "", victim()}, kBrief);
  add("outage", {"kill", "", victim()}, std::max(pace * 2, seconds(7)));
  add("power loss", {"power", "", victim()}, kBrief);
  add("restart of all", {"kill", "", "all"}, kBrief);
  add("power loss of all", {"power", "", "all"}, kBrief);
  const bool has_leader = std::ranges::find(repertoire.requests, cut_leader) != repertoire.requests.end();
  add("isolation", has_leader ? cut_leader : FaultRequest{"partition", "isolate-one", victim()},
      pace * 2 + seconds(1));
  for (const FaultRequest& request : repertoire.requests) {
    const bool is_own = fault_traits(request.fault).kind == FaultKind::kUnknown;
    if (is_own && std::ranges::find(rounds, request.fault, &Round::scene) == rounds.end())
      add(request.fault, request, pace);
  }
  return rounds;
}

std::vector<FaultRequest> draw_swarm(const Repertoire& repertoire, Rng& rng) {
  std::map<std::string, bool> drawn;
  std::vector<FaultRequest> swarm;
  while (swarm.empty() && !repertoire.requests.empty()) {
    drawn.clear();
    for (const FaultRequest& request : repertoire.requests) {
      // Most published bugs needed only these.
      const FaultKind kind = fault_traits(request.fault).kind;
      const bool is_basic = kind == FaultKind::kPartition || kind == FaultKind::kKill ||
                            kind == FaultKind::kPower || kind == FaultKind::kPause ||
                            kind == FaultKind::kPackets;
      if (drawn.try_emplace(request.fault, rng.chance(is_basic ? 6 : 2, 10)).first->second)
        swarm.push_back(request);
    }
  }
  return swarm;
}

Round random_round(const std::vector<FaultRequest>& swarm, Duration pace, Rng& rng) {
  // Faults mostly interact at one node, and a leader has the most to get wrong.
  const bool at_leader = std::ranges::count(swarm, "leader", &FaultRequest::target) > 0 && rng.chance(1, 2);
  std::map<std::string, std::vector<FaultRequest>> by_kind;
  for (const FaultRequest& request : swarm) {
    if (!at_leader || request.target == "leader") by_kind[request.fault].push_back(request);
  }
  std::vector<FaultEvent> events;
  Duration at;
  for (std::int64_t left = rng.between(1, 4); left > 0; --left) {
    const auto kind = std::next(by_kind.begin(), rng.between(0, std::ssize(by_kind) - 1));
    const FaultRequest& request = rng.pick(kind->second);
    // A node that is merely away changes nothing until the others have noticed.
    const Duration least = ends_nodes(request) || rng.chance(1, 3) ? Duration() : pace / 2;
    const Duration length = whole_ms((least + draw_length(std::min(pace * 4, seconds(10)), rng)).seconds());
    // Their probes would measure each other.
    const FaultEvent event{at, length, request};
    if (shapes_traffic(event) && std::ranges::any_of(events, shapes_traffic)) continue;
    if (request.shape == "throttle" && !events.empty()) continue;
    events.push_back(event);
    if (request.shape == "throttle") break;
    // The next begins during this one, or while the cluster recovers from it.
    at = at + whole_ms((length + pace / 2).seconds() * rng.unit());
  }
  // A slow network widens every race.
  const FaultRequest slow{"packets", "delay", "all"};
  if (std::ranges::count(swarm, slow) > 0 && std::ranges::none_of(events, shapes_traffic) &&
      rng.chance(1, 2)) {
    for (FaultEvent& event : events) event.at = event.at + milliseconds(500);
    events.insert(events.begin(), {Duration(), make_round("", events, milliseconds(500)).length, slow});
  }
  return make_round(kSwarmScene, std::move(events), pace);
}

}  // namespace ordeal::search
