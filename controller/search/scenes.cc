#include "controller/search/scenes.h"

#include "controller/search/fault_roles.h"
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

std::string draw_node(const Repertoire& repertoire, Rng& rng) {
  return node_name(NodeId(static_cast<std::uint32_t>(rng.between(1, repertoire.nodes))));
}

bool ends_nodes(const FaultRequest& request) {
  return fault_traits(request.fault).shape(request.shape).effect == FaultEffect::kStops;
}

bool shapes_traffic(const FaultEvent& event) {
  return role_of(event.request.fault).shapes_traffic;
}

const FaultRequest kSlowNetwork{"packets", "delay", "all"};

/// A slow network widens every race.
std::vector<FaultEvent> on_slow_network(std::vector<FaultEvent> events) {
  for (FaultEvent& event : events) event.at = event.at + milliseconds(500);
  events.insert(events.begin(), {Duration(), make_round("", events, milliseconds(500)).length, kSlowNetwork});
  return events;
}

/// Each is a way for a node to be away for this long.
std::vector<std::vector<FaultEvent>> absences(const std::string& node, Duration length) {
  const FaultRequest pause{"pause", "", node};
  const FaultRequest isolate{"partition", "isolate-one", node};
  return {{{Duration(), length, pause}},
          {{Duration(), length, isolate}},
          // A suspended machine finds no messages waiting, so it misses the election altogether.
          {{Duration(), length, isolate}, {kBrief, length + milliseconds(400), pause}},
          {{Duration(), length, {"partition", "one-way", node}}},
          {{Duration(), length, {"power", "", node}}}};
}

}  // namespace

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
  const auto victim = [&] { return draw_node(repertoire, rng); };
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
      const bool is_basic = role_of(request.fault).is_basic;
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
  if (std::ranges::count(swarm, kSlowNetwork) > 0 && std::ranges::none_of(events, shapes_traffic) &&
      rng.chance(1, 2))
    events = on_slow_network(std::move(events));
  return make_round(kSwarmScene, std::move(events), pace);
}

std::vector<Round> failovers(const Repertoire& repertoire, Duration pace, Rng& rng) {
  const bool has_leader = std::ranges::count(repertoire.requests, "leader", &FaultRequest::target) > 0;
  const auto is_possible = [&](const FaultEvent& event) { return repertoire.has(event.request.fault); };
  const auto draw_absences = [&] {
    const Duration length = whole_ms(0.3 + pace.seconds() * std::pow(3, rng.unit()));
    return absences(has_leader ? "leader" : draw_node(repertoire, rng), length);
  };
  std::vector<Round> rounds;
  for (std::size_t way = 0, ways = draw_absences().size(); way < ways; ++way) {
    std::vector<FaultEvent> events = draw_absences()[way];
    // The successor is lost too, while it may still be completing the work of the first.
    if (rng.chance(1, 4)) {
      const Duration at = whole_ms(end_of(events.back()).seconds() * (0.7 + 0.3 * rng.unit()));
      const auto next = draw_absences();
      for (FaultEvent event : rng.pick(next)) {
        event.at = event.at + at;
        events.push_back(std::move(event));
      }
    }
    if (!std::ranges::all_of(events, is_possible)) continue;
    if (std::ranges::count(repertoire.requests, kSlowNetwork) > 0 && rng.chance(1, 2))
      events = on_slow_network(std::move(events));
    rounds.push_back(make_round(kFailoverScene, std::move(events), pace));
  }
  rng.shuffle(rounds);
  return rounds;
}

}  // namespace ordeal::search
