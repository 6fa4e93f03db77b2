#include "tools/search/scenes.h"

#include "common/message_fault.h"
#include "tools/search/fault_roles.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace ordeal::search {
namespace {

/// A leader has the most to get wrong.
double weight_of_target(const std::string& target) {
  return target == "leader"                        ? 4
         : target == "follower" || target == "all" ? 1.5
         : target == "majority"                    ? 0.3
                                                   : 1;
}

/// Under it, other faults cannot be verified, or a restarted node cannot start.
bool stands_alone(const FaultRequest& request) {
  return request.is(FaultShape::kPacketsThrottle) || fault_traits(request.fault).kind == FaultKind::kMemory;
}

/// Their probes would measure each other, and a node has one clock and one disk.
bool clashes(const Events& events, const FaultEvent& added) {
  return std::ranges::any_of(events, [&](const FaultEvent& event) {
    const bool overlaps = event.round == added.round && added.at < end_of(event) + milliseconds(500) &&
                          event.at < end_of(added);
    const bool is_like =
        event.request.fault == added.request.fault && part_of(added.request) == Part::kCondition;
    return overlaps && (is_like || (shapes_traffic(event.request) && shapes_traffic(added.request)) ||
                        stands_alone(event.request) || stands_alone(added.request));
  });
}

/// Conditions that are active when the last fault begins stay until the cluster has reacted to it.
void prolong_conditions(Events& events, Duration pace) {
  const FaultEvent last = events.back();
  for (FaultEvent& event : events) {
    if (event.round != last.round || event.trigger || part_of(event.request) != Part::kCondition ||
        part_of(last.request) == Part::kCondition || last.at >= end_of(event))
      continue;
    // A failing disk must not keep a restarted node from starting.
    const bool is_disk = fault_traits(event.request.fault).kind == FaultKind::kDisk;
    event.length = end_of(last) - event.at + (is_disk ? Duration() : rounded(pace.seconds() * 0.7));
  }
}

/// Lets the last event hold a connection to this node, so that another fault can meet the same node. After
/// one fault, that node is the one that has to catch up. False: the faults leave open who gets the message.
bool address_to(const std::string& receiver, Events& way) {
  FaultEvent& hold = way.back();
  if (way.size() > 1) {
    FaultEvent& first = way.front();
    const bool is_of_any = first.request.target == "one" || first.request.target == "follower" ||
                           parse_node_name(first.request.target) != kNoNode;
    if (way.size() > 2 || first.trigger || !is_of_any || hold.trigger->node == kThatNode) return false;
    first.request.target = receiver;
  }
  if (hold.trigger) hold.trigger->send.peer = receiver;
  hold.request.target = "all";
  hold.request.to = receiver;
  return true;
}

}  // namespace

bool Repertoire::has(const FaultRequest& like) const {
  return std::ranges::any_of(requests, [&](const FaultRequest& each) {
    return each.fault == like.fault && each.shape == like.shape &&
           (like.target != "leader" || each.target == "leader");
  });
}

bool Repertoire::holds_peer_messages() const {
  return std::ranges::any_of(requests, [](const FaultRequest& each) {
    return each.is(FaultShape::kRequestHold) && each.to == kToPeers;
  });
}

Repertoire Repertoire::fitted(const Experience& experience) const {
  Repertoire result = *this;
  for (const auto& [from, to] : experience.dependencies()) {
    for (FaultRequest request :
         std::vector<FaultRequest>{{"partition", "", ""},
                                   {.fault = "partition", .shape = "", .target = "", .reject = true},
                                   {"packets", "delay", ""},
                                   {"request", "lose-reply", ""},
                                   {"request", "delay", ""},
                                   {"request", "hold", ""}}) {
      if (!has({request.fault, request.shape.empty() ? "isolate-one" : request.shape, ""})) continue;
      request.target = from == to ? "one" : "all";
      request.role = from;
      request.to = to;
      result.requests.push_back(std::move(request));
    }
  }
  std::erase_if(result.requests, [&](const FaultRequest& each) {
    const bool needs_leader = each.target == "leader" || each.target == "follower";
    return (needs_leader && !experience.has_leader()) || experience.is_futile(each);
  });
  return result;
}

Duration Composer::draw_length(const FaultRequest& request) {
  const double pace = timing_.pace.seconds();
  switch (part_of(request)) {
    case Part::kCrash:
      if (request.target == "all" || rng_.chance(2, 3)) return kBrief;
      return rounded(pace + std::max(3.0, pace) * rng_.unit());
    case Part::kSilence: {
      // Bugs need short faults too, and a node that is away for long has much to catch up on.
      if (rng_.chance(1, 6)) return rounded(0.1 + pace * rng_.unit());
      return rng_.chance(1, 6) ? rounded(pace + 3) : timing_.draw_absence(rng_);
    }
    case Part::kCondition:
      break;
  }
  const bool may_exit = fault_traits(request.fault).shape(request.shape).may_restart_node();
  return may_exit && !request.is(FaultShape::kDiskShortWrite)
             ? milliseconds(600)
             : rounded(std::min(pace, 3.0) * (1 + rng_.unit()));
}

std::optional<FaultEvent> Composer::draw(const std::function<bool(const FaultRequest&)>& fits) {
  std::map<std::string, std::vector<const FaultRequest*>> by_label;
  for (const FaultRequest& request : repertoire_.requests) {
    if (fits(request)) by_label[label_of(request)].push_back(&request);
  }
  const FaultRequest* chosen = nullptr;
  double total = 0;
  for (const auto& [label, requests] : by_label) {
    double of_targets = 0;
    for (const FaultRequest* request : requests) of_targets += weight_of_target(request->target);
    for (const FaultRequest* request : requests) {
      const double weight = weight_of(*request) * weight_of_target(request->target) / of_targets;
      total += weight;
      if (rng_.unit() * total <= weight) chosen = request;
    }
  }
  if (chosen == nullptr) return std::nullopt;
  FaultEvent event = timed({}, draw_length(*chosen), *chosen);
  FaultRequest& request = event.request;
  if (fault_traits(request.fault).kind == FaultKind::kRequest && !request.shape.empty()) {
    // With every reply lost, no caller would get beyond the first step of a transaction.
    if (!request.is(FaultShape::kRequestHold))
      request.figures[std::string(kShareKey)] = rng_.chance(1, 2) ? 200 : 500;
    if (request.is(FaultShape::kRequestDelay))
      request.figures["delay"] = rounded(0.3 + 1.5 * rng_.unit()).ns();
    request.messages.reply = request.is(FaultShape::kRequestDelay) && rng_.chance(1, 2);
    request.messages.silent = request.is(FaultShape::kRequestLoseReply) && rng_.chance(1, 4);
  }
  // Otherwise it lets writes go on for a second.
  if (request.is(FaultShape::kDiskFull)) request.figures[std::string(kShareKey)] = 1000;
  return event;
}

Events Composer::extend(Events events, bool disrupts) {
  std::optional<FaultEvent> added =
      draw([&](const FaultRequest& request) { return !disrupts || part_of(request) != Part::kCondition; });
  if (!added || events.empty()) return added ? Events{*added} : events;
  const FaultEvent& last = events.back();
  // Faults mostly interact at one node.
  const bool has_node =
      has_one_node(last.request) && has_one_node(added->request) && added->request.to.empty();
  if (has_node && added->request.role.empty() && rng_.chance(2, 3)) added->request.target = kThatNode;
  const Part part = part_of(last.request);
  const Duration begins = end_of(last) - last.length;
  const double way = rng_.unit();
  added->round = last.round;
  if (way < (part == Part::kCondition ? 0.7 : 0.3) && last.length > kBrief) {
    added->at = begins + rounded(0.2 + 0.7 * rng_.unit() * (last.length.seconds() - 0.2));
  } else if (way < 0.8) {
    added->at = end_of(last) + rounded(0.1 + timing_.pace.seconds() * std::pow(rng_.unit(), 2));
  } else {
    ++added->round;
  }
  if (clashes(events, *added)) return events;
  events.push_back(*std::move(added));
  prolong_conditions(events, timing_.pace);
  return events;
}

Events Composer::sequence() {
  Events events;
  for (std::int64_t left = rng_.between(1, 3); left > 0; --left) {
    const bool disrupts = left == 1 && !events.empty() && rng_.chance(5, 6);
    events = extend(std::move(events), disrupts);
  }
  return events;
}

Events Composer::absence(const std::string& target) {
  const Duration length = timing_.draw_absence(rng_);
  const FaultRequest isolate{"partition", "isolate-one", target};
  std::vector<Events> ways = {
      {timed({}, length, {"pause", "", target})},
      {timed({}, length, isolate)},
      // A suspended machine finds no messages waiting, so it misses the election altogether.
      {timed({}, length, isolate),
       timed(kBrief * 2, length + milliseconds(400), {"pause", "", std::string(kThatNode)})},
      {timed({}, length, {"partition", "one-way", target})},
      {timed({}, length, {"power", "", target})}};
  std::erase_if(ways, [&](const Events& way) {
    return !std::ranges::all_of(way, [&](const FaultEvent& event) { return repertoire_.has(event.request); });
  });
  return ways.empty() ? Events() : rng_.pick(ways);
}

Events Composer::failover() {
  const std::string target =
      std::ranges::count(repertoire_.requests, "leader", &FaultRequest::target) > 0 ? "leader" : "one";
  Events events = absence(target);
  if (events.empty()) return events;
  // The successor is lost too, while it may still be completing the work of the first.
  if (rng_.chance(1, 4)) {
    const Duration at = rounded(end_of(events.back()).seconds() * (0.7 + 0.3 * rng_.unit()));
    for (FaultEvent& event : absence(target)) {
      event.at = event.at + at;
      events.push_back(std::move(event));
    }
  }
  // A slow network widens every race, and a wrong clock or a lost reply tests what the old leader believes.
  const bool extends_lease = rng_.chance(1, 4);
  std::optional<FaultEvent> condition = draw([&](const FaultRequest& request) {
    if (extends_lease) return effects_of(request).contains("clock behind") && request.target == target;
    return part_of(request) == Part::kCondition && !stands_alone(request) &&
           (request.target == target || request.target == "all");
  });
  if (FaultRequest slow{"packets", "delay", "all"}; repertoire_.has(slow) && rng_.chance(1, 4)) {
    slow.figures["delay"] = milliseconds(rng_.between(1, 4) * 10).ns();
    condition = timed({}, {}, slow);
  }
  if (!condition || rng_.chance(1, 4)) return events;
  for (FaultEvent& event : events) {
    event.at = event.at + milliseconds(400);
    condition->length = std::max(condition->length, end_of(event));
  }
  if (has_one_node(condition->request)) events.front().request.target = kThatNode;
  events.insert(events.begin(), *std::move(condition));
  return events;
}

Events Composer::late_message(Events way, std::uint32_t nodes) {
  if (!repertoire_.holds_peer_messages()) return {};
  const std::string leader = repertoire_.has({"request", "hold", "leader"}) ? "leader" : "one";
  Events election = rng_.chance(1, 3) ? absence(leader) : Events();
  // A node without power would lose the message.
  if (!election.empty() && part_of(election.front().request) == Part::kCrash) election.clear();
  if (way.empty()) way = {timed({}, {}, {})};
  const std::size_t held = way.size() - 1;
  // The leader's messages carry the data. An answer travels on the connection of the node that has asked, and
  // only that node can hold it.
  const std::string sender = way[held].trigger ? std::string(kThatNode) : leader;
  way[held].request = {"request", "hold", rng_.chance(3, 4) ? sender : "all", {}, std::string(kToPeers)};
  const Duration began = end_of(way[held]) - way[held].length;
  const auto add = [&](FaultEvent event, Duration after) {
    event.at = began + after + event.at;
    event.round = way[held].round;
    way.push_back(std::move(event));
  };
  // The sender must give up on the connection, and the cluster must move on, before the message arrives.
  const Duration stall = std::max(timing_.draw_absence(rng_), seconds(1)) + kBrief * 2;
  Duration length = stall + rounded(0.3 + 4 * rng_.unit());
  const std::string receiver = node_name(NodeId(static_cast<std::uint32_t>(rng_.between(1, nodes))));
  if (!election.empty()) {
    for (const FaultEvent& event : election) add(event, kBrief * 2);
    length = end_of(way.back()) - began + rounded(timing_.pace.seconds() * (0.3 + rng_.unit()));
  } else if (repertoire_.has({"pause", "", "leader"}) && rng_.chance(5, 6) && address_to(receiver, way)) {
    // A follower that hears nothing begins an election, after which it would ignore the message.
    add(timed({}, stall, {"pause", "", receiver}), Duration());
  }
  way[held].length = length;
  // The leader would repair the damage with its next message.
  const std::optional<FaultEvent> last = draw([&](const FaultRequest& request) {
    return part_of(request) != Part::kCondition && request.to.empty() &&
           (request.target == leader || (request.target == "all" && part_of(request) == Part::kCrash));
  });
  // A new leader may also repair damage that the old one would have met.
  if (!last || rng_.chance(1, 3)) return way;
  // The hold and its release each take a moment. A pause or a kill of the sender lets the message pass, so it
  // may come first. Any other fault would lose the message.
  const bool lets_it_pass = last->request.target == leader &&
                            (last->request.is(FaultKind::kPause) || last->request.is(FaultKind::kKill));
  add(*last, length + kBrief * (lets_it_pass ? rng_.between(0, 3) : rng_.between(3, 4)));
  return way;
}

/// A node that was cut off lacks entries, so it cannot win an election just after its return. Each minority
/// is cut off as the one before returns, which leaves one node that can win. The first cut only prepares
/// that.
Events Composer::rotation(std::uint32_t nodes, bool has_leader) const {
  constexpr std::uint32_t kTurnsMax = 5;
  const Duration turn = std::max(rounded(timing_.pace.seconds() * 1.2), seconds(1));
  const std::uint32_t turns = std::min(nodes, kTurnsMax);
  Events events;
  if (has_leader && repertoire_.has({"transfer", "", ""})) {
    for (std::uint32_t n = 1; n <= turns; ++n)
      events = followed_by(std::move(events), {timed({}, kBrief, {"transfer", "", node_name(NodeId(n))})});
    return events;
  }
  const std::uint32_t cut = has_leader ? (nodes - 1) / 2 : 1;
  if (nodes < 2 || !repertoire_.has({"partition", "isolate-one", ""})) return events;
  for (std::uint32_t i = 0; i < (has_leader ? turns + 1 : turns) * cut; ++i)
    events.push_back(timed(turn * (i / cut), turn + kBrief,
                           {"partition", "isolate-one", node_name(NodeId(i % nodes + 1))}));
  return events;
}

Events Composer::dense() {
  const double length = std::clamp(2 * timing_.pace.seconds(), 2.0, 8.0);
  Events events;
  for (int lane = 0; lane < 3; ++lane) {
    for (double at = length / 3 * rng_.unit(); at < length;) {
      // A wrong clock or a short write harms only at rare moments, and every node has some. Only a restart
      // may show the harm.
      std::optional<FaultEvent> event = draw([&](const FaultRequest& request) {
        const bool is_quiet = request.is(FaultKind::kClock) || request.is(FaultShape::kDiskShortWrite);
        return lane == 0 ? is_quiet && request.target == "all"
                         : lane == 2 || part_of(request) != Part::kCondition;
      });
      if (!event) break;
      event->at = rounded(at);
      at += event->length.seconds() + 0.3 + length / 3 * rng_.unit();
      if (!clashes(events, *event)) events.push_back(*std::move(event));
    }
  }
  std::ranges::stable_sort(events, {}, &FaultEvent::at);
  return events;
}

}  // namespace ordeal::search
