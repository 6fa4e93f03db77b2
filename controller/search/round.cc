#include "controller/search/round.h"

#include <algorithm>
#include <utility>

namespace ordeal::search {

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

}  // namespace ordeal::search
