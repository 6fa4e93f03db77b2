#include "tools/search/edits.h"

#include "tools/search/fault_roles.h"

#include <algorithm>
#include <span>

namespace ordeal::search {
namespace {

/// The target that an event had, for another that takes its place.
void inherit_target(const FaultEvent& from, const Roles& roles, FaultRequest& request) {
  request.target = from.request.target;
  request.role = from.request.role;
  if (!from.trigger || request.target != kThatNode) return;
  const std::string& node = from.trigger->node;
  const std::optional<Aim> aim = aim_of(from, roles);
  request.role = aim ? aim->point.component : "";
  request.target = node == "leader" || node == "follower" || node == kThatNode ? node : "one";
}

/// The next event that says `that-node` gets the node that this one would have chosen.
void hand_target_on(Events& events, std::size_t place, const Roles& roles) {
  const FaultEvent& gone = events[place];
  for (FaultEvent& later : std::span(events).subspan(place + 1)) {
    if (later.trigger && later.trigger->node == kThatNode) {
      FaultRequest chooser;
      inherit_target(gone, roles, chooser);
      later.trigger->node = chooser.target == "one" || !has_one_node(chooser) ? "" : chooser.target;
      return;
    }
    if (!later.trigger && later.request.target == kThatNode)
      return inherit_target(gone, roles, later.request);
    if (has_one_node(later.request)) return;
  }
}

bool is_anchored(const FaultEvent& event) {
  return event.trigger && event.trigger->point.follows == kFollowsItself;
}

}  // namespace

Events without(Events events, std::size_t begin, std::size_t end, const Roles& roles) {
  for (std::size_t i = begin; i < end && i + 1 < events.size(); ++i) {
    if (has_one_node(events[i].request) || i == 0) hand_target_on(events, i, roles);
    // The later events of its round came as soon as it had fired.
    const FaultEvent& gone = events[i];
    const Duration wait =
        gone.trigger && gone.trigger->skips ? gone.trigger->within.value_or(Duration()) : Duration();
    for (std::size_t later = i + 1; later < events.size() && events[later].round == gone.round; ++later)
      events[later].at = std::max(gone.at, events[later].at - wait);
  }
  events.erase(events.begin() + static_cast<std::ptrdiff_t>(begin),
               events.begin() + static_cast<std::ptrdiff_t>(end));
  return tidy(std::move(events));
}

Events without_trigger(Events events, std::size_t place, const Roles& roles) {
  const FaultEvent old = events[place];
  const Duration wait = old.trigger->within.value_or(Duration());
  const Duration cut = place == 0 || events[place - 1].round != old.round ? wait : wait / 2;
  for (FaultEvent& later : events) {
    if (later.round == old.round && later.at >= old.at + wait) later.at = later.at - cut;
  }
  inherit_target(old, roles, events[place].request);
  events[place].trigger.reset();
  events[place].at = old.at + wait - cut;
  return events;
}

Events without_anchors(Events events, const Roles& roles, bool but_first) {
  but_first = but_first && std::ranges::all_of(events, [](const FaultEvent& each) {
                return !each.trigger || is_anchored(each);
              });
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (!is_anchored(events[i])) continue;
    const std::optional<Aim> aim = aim_of(events[i], roles);
    if (aim && is_exact(aim->action) && std::exchange(but_first, false)) continue;
    events = without_trigger(std::move(events), i, roles);
  }
  return events;
}

}  // namespace ordeal::search
