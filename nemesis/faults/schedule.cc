#include "nemesis/faults/schedule.h"

#include "nemesis/faults/catalog.h"
#include "nemesis/faults/command.h"
#include "nemesis/faults/repetition.h"

#include <algorithm>

namespace ordeal {
namespace {

/// The next card of a deck that is shuffled anew when it is used up.
template <class Card>
Card deal(std::vector<Card>& left, const std::vector<Card>& all, Rng& rng) {
  if (left.empty()) {
    left = all;
    rng.shuffle(left);
  }
  Card card = std::move(left.back());
  left.pop_back();
  return card;
}

Duration between(Duration low, Duration high, Rng& rng) {
  return Duration(rng.between(low.ns(), high.ns()));
}

std::vector<FaultRequest> fitting_commands(const RandomFaults& random, const std::string& kind,
                                           std::uint32_t nodes) {
  if (const auto own = random.own_targets.find(kind); own != random.own_targets.end() && !own->second.empty())
    return {FaultRequest{kind, "", own->second}};
  std::vector<FaultRequest> requests;
  for (const std::string& target : random.targets) {
    FaultRequest request{kind, "", target};
    if (check_command_fault(request, nodes).ok()) requests.push_back(std::move(request));
  }
  return requests;
}

}  // namespace

bool RandomFaults::has(FaultKind kind) const {
  return std::ranges::count(kinds, fault_traits(kind).name) > 0;
}

std::vector<FaultRequest> fitting_requests(const RandomFaults& random, std::string_view kind,
                                           std::uint32_t nodes) {
  if (find_fault(kind) == nullptr || random.own_targets.contains(std::string(kind)))
    return fitting_commands(random, std::string(kind), nodes);
  std::vector<std::string> shapes = random.shapes;
  if (const auto listed = random.other_shapes.find(std::string(kind)); listed != random.other_shapes.end()) {
    shapes = listed->second;
  } else if (const FaultKind drawn = fault_traits(kind).kind; drawn != FaultKind::kPartition) {
    const auto known = shapes_drawn(drawn);
    shapes.assign(known.begin(), known.end());
  }
  std::vector<FaultRequest> requests;
  const auto add = [&](const std::string& shape, const std::string& target) {
    FaultRequest request{std::string(kind), shape, target};
    const bool fits = check_fault(request, nodes).ok();
    if (fits) requests.push_back(std::move(request));
    return fits;
  };
  for (const std::string& shape : shapes) {
    if (std::ranges::count(random.left_out, std::pair(std::string(kind), shape)) > 0) continue;
    // A shape that takes no target refuses every one.
    bool taken = false;
    for (const std::string& target : random.targets) taken = add(shape, target) || taken;
    const bool takes_targets = check_fault({std::string(kind), shape, "one"}, nodes).ok();
    if (!taken && !takes_targets) add(shape, "");
  }
  return requests;
}

void leave_out_shapes(RandomFaults& random, std::uint32_t nodes,
                      const std::function<bool(const FaultRequest&)>& can_run) {
  for (const std::string& kind : random.kinds) {
    const std::vector<FaultRequest> requests = fitting_requests(random, kind, nodes);
    if (std::ranges::none_of(requests, can_run)) continue;
    for (const FaultRequest& request : requests) {
      const std::pair shape(kind, request.shape);
      if (!can_run(request) && std::ranges::count(random.left_out, shape) == 0)
        random.left_out.push_back(shape);
    }
  }
}

FaultSchedule::FaultSchedule(std::optional<RandomFaults> random, const std::vector<FaultEvent>& events,
                             Duration time_limit, std::uint32_t nodes, Rng rng, std::uint32_t round)
    : random_(std::move(random)), time_limit_(time_limit), nodes_(nodes), rng_(rng) {
  for (std::size_t i = 0; i < events.size(); ++i) {
    const FaultEvent& event = events[i];
    if (event.round != round) continue;
    if (event.trigger) {
      armed_.push_back({event, i + 1});
    } else {
      for (FaultEvent& once : occurrences(event, time_limit))
        events_.emplace_back(std::move(once), round == 0 ? 0 : i + 1);
    }
  }
  std::ranges::stable_sort(events_, {}, [](const auto& each) { return each.first.at; });
  for (std::uint32_t i = 0; random_ && i < random_->overlap; ++i) draw(Duration());
}

FaultTrigger FaultSchedule::with_that_node(FaultTrigger trigger) const {
  if (trigger.node == kThatNode && that_node_ != kNoNode) trigger.node = node_name(that_node_);
  return trigger;
}

bool FaultSchedule::happened(const NodeEvent& event, Duration elapsed) {
  elapsed = elapsed + skipped_;
  Duration skips;
  bool is_race_won = false;
  std::vector<std::size_t> done;
  for (Armed& armed : armed_) {
    const FaultTrigger& trigger = *armed.event.trigger;
    // File calls are counted where they can be held.
    if (event.hold == armed.number) armed.seen = trigger.count;
    if (event.hold == 0 && event.kind == trigger.kind && trigger.is_armed(armed.event.at, elapsed) &&
        with_that_node(trigger).matches(event))
      ++armed.seen;
    if (armed.seen < trigger.count || (armed.event.races && is_race_won)) continue;
    done.push_back(armed.number);
    is_race_won = is_race_won || armed.event.races;
    skips = std::max(skips, trigger.time_skipped(armed.event.at, elapsed));
    const Duration due = elapsed + skips + trigger.after;
    const std::size_t number = armed.event.round == 0 ? 0 : armed.number;
    fired_.push_back({std::move(armed.event), due, event, number});
  }
  if (done.empty()) return false;
  std::erase_if(armed_, [&](const Armed& armed) {
    return std::ranges::binary_search(done, armed.number) || (is_race_won && armed.event.races);
  });
  skipped_ = skipped_ + skips;
  return true;
}

std::vector<ArmedCall> FaultSchedule::armed_calls(Duration elapsed) const {
  std::vector<ArmedCall> calls;
  for (const auto& [event, number, seen] : armed_) {
    if (is_held_call(event.trigger->kind) && event.trigger->is_armed(event.at, elapsed + skipped_))
      calls.push_back({number, with_that_node(*event.trigger), event.request.target == "all"});
  }
  return calls;
}

bool FaultSchedule::is_over(Duration elapsed) const {
  return !next() && std::ranges::all_of(armed_, [&](const Armed& armed) {
    const std::optional<Duration>& within = armed.event.trigger->within;
    return within && elapsed + skipped_ > armed.event.at + *within;
  });
}

std::optional<Duration> FaultSchedule::next() const {
  std::optional<Duration> at;
  for (const FaultEvent& drawn : drawn_) at = std::min(at.value_or(drawn.at), drawn.at);
  if (next_event_ < events_.size())
    at = std::min(at.value_or(events_[next_event_].first.at), events_[next_event_].first.at);
  for (const Fired& fired : fired_) at = at ? std::min(*at, fired.due) : fired.due;
  return at ? std::optional(*at - skipped_) : at;
}

std::vector<DueFault> FaultSchedule::take(Duration elapsed) {
  elapsed = elapsed + skipped_;
  std::vector<DueFault> due;
  for (; next_event_ < events_.size() && events_[next_event_].first.at <= elapsed; ++next_event_) {
    due.push_back(first_step(events_[next_event_].first, nodes_));
    due.back().event = events_[next_event_].second;
  }
  std::vector<Fired> later;
  for (Fired& fired : fired_) {
    if (fired.due > elapsed) {
      later.push_back(std::move(fired));
      continue;
    }
    due.push_back({at_node(std::move(fired.event.request), fired.cause.node), fired.event.length, false,
                   fired.event.trigger->kind, std::nullopt, fired.cause.hold, std::move(fired.cause.call),
                   fired.number, std::string(fired.event.trigger->name())});
  }
  fired_ = std::move(later);
  for (const FaultEvent& drawn : drawn_) {
    if (drawn.at <= elapsed) due.push_back({drawn.request, drawn.length, true});
  }
  std::erase_if(drawn_, [&](const FaultEvent& drawn) { return drawn.at <= elapsed; });
  return due;
}

void FaultSchedule::random_ended(Duration elapsed) {
  draw(elapsed + skipped_);
}

void FaultSchedule::follow(FaultEvent rest, Duration elapsed) {
  rest.at = elapsed + skipped_ + *rest.rolling;
  const auto later = std::find_if(events_.begin() + static_cast<std::ptrdiff_t>(next_event_), events_.end(),
                                  [&](const auto& each) { return each.first.at > rest.at; });
  events_.emplace(later, std::move(rest), 0);
}

std::vector<FaultEvent> FaultSchedule::waiting() const {
  std::vector<FaultEvent> events;
  for (const Armed& armed : armed_) events.push_back(armed.event);
  return events;
}

void FaultSchedule::draw(Duration from) {
  if (!random_ || random_->kinds.empty()) return;
  const Duration at = from + between(random_->gap_min, random_->gap_max, rng_);
  const Duration length = between(random_->duration_min, random_->duration_max, rng_);
  FaultRequest request = draw_request();
  // A fault that the end of the load would cut short proves less than its record says.
  if (at + length > time_limit_) return;
  drawn_.push_back({at, length, std::move(request)});
}

FaultRequest FaultSchedule::draw_request() {
  if (!random_->deck.empty()) return deal(deck_left_, random_->deck, rng_);
  const std::string kind = deal(kinds_left_, random_->kinds, rng_);
  std::vector<FaultRequest> fitting = fitting_requests(*random_, kind, nodes_);
  ORDEAL_CHECK(!fitting.empty());
  if (fault_traits(kind).kind == FaultKind::kPartition) {
    std::string shape;
    do {
      shape = deal(shapes_left_, random_->shapes, rng_);
    } while (std::ranges::count(fitting, shape, &FaultRequest::shape) == 0);
    std::erase_if(fitting, [&](const auto& request) { return request.shape != shape; });
  }
  FaultRequest request = rng_.pick(fitting);
  if (!request.target.empty()) request.role = random_->role;
  return request;
}

}  // namespace ordeal
