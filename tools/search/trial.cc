#include "tools/search/trial.h"

#include "common/message_fault.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/remote_fault.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

namespace ordeal::search {

std::string_view to_text(Method method) {
  constexpr std::array<std::string_view, kMethods> kNames = {
      "scene", "aimed", "sequence", "failover", "dense", "late", "rotation", "reuse", "replay"};
  return kNames.at(static_cast<std::size_t>(method));
}

Plan Job::plan() const {
  Plan plan = base;
  plan.random_faults.reset();
  plan.standing_faults.clear();
  plan.fault_events.clear();
  for (const Trial& trial : trials)
    plan.fault_events = followed_by(std::move(plan.fault_events), trial.events);
  add_usual_spares(plan);
  plan.expect_faults = 0;
  plan.expect_operations = 10;
  plan.rounds_repeat = plan.fault_events.empty() ? 1 : times;
  if (plan.fault_events.empty()) return plan;
  // Only a bound, because the load ends with its last round.
  Duration longest = (seconds(10) + base.expect_recovery / 3) * rounds_of(plan.fault_events);
  for (const FaultEvent& event : plan.fault_events) {
    const bool is_change = changes_members(plan) && event.request.is(FaultKind::kMembers);
    longest = longest + end_of(event) + (is_change ? SystemPlan().start_timeout : Duration());
  }
  plan.time_limit = seconds(std::min<std::int64_t>(longest.ms() * times / 1000 + 5, 7200));
  return plan;
}

std::uint64_t Job::key() const {
  Job plain = *this;
  plain.base.seed.reset();
  plain.base.expect_recovery = Plan().expect_recovery;
  plain.base.stop_at_violation = true;
  if (system_kind(base).has_folder) plain.base.system.folder = "system";
  // A stored plan lacks them.
  plain.base.system.node_names.clear();
  return stable_hash(print_plan(plain.plan()));
}

Method Job::method() const {
  const bool rotates = trials.size() > 1 && trials.back().method == Method::kRotation;
  return trials.at(trials.size() - (rotates ? 2 : 1)).method;
}

std::string Job::settings() const {
  std::string text;
  for (const auto& [name, value] : base.system.options) text += fmt::format("{}={} ", name, value);
  return text;
}

FaultEvent timed(Duration at, Duration length, FaultRequest request) {
  FaultEvent event{at, length, std::move(request)};
  event.round = 1;
  return event;
}

Duration end_of(const FaultEvent& event) {
  const Duration wait =
      event.trigger ? event.trigger->within.value_or(Duration()) + event.trigger->after : Duration();
  return event.at + wait + event.length;
}

std::uint32_t rounds_of(const Events& events) {
  return events.empty() ? 0 : std::ranges::max(events, {}, &FaultEvent::round).round;
}

Duration likely_length_of(const Events& events, Duration recovery) {
  std::map<std::uint32_t, std::pair<Duration, Duration>> rounds;  // The end, and what triggers skip of it.
  bool has_race = false;
  for (const FaultEvent& event : events) {
    if (event.races && std::exchange(has_race, true)) continue;
    auto& [end, skipped] = rounds[event.round];
    end = std::max(end, end_of(event));
    if (event.trigger && !is_in_volley(event))
      skipped = skipped + event.trigger->within.value_or(Duration()) * 2 / 3;
  }
  Duration length;
  for (const auto& [round, each] : rounds)
    length = length + std::max(each.first - each.second, kBrief) + recovery;
  return length;
}

bool is_in_volley(const FaultEvent& event) {
  return event.trigger && event.trigger->kind == NodeEventKind::kFileCall && !event.trigger->skips &&
         event.trigger->within;
}

std::vector<std::size_t> aimed_events(const Events& events) {
  std::vector<std::size_t> volley;
  std::vector<std::size_t> last;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (events[i].races) return {i};
    if (is_in_volley(events[i])) volley.push_back(i);
    if (events[i].trigger) last = {i};
  }
  return volley.empty() ? last : volley;
}

Events followed_by(Events events, Events later) {
  const std::uint32_t before = rounds_of(events);
  for (FaultEvent& event : later) {
    event.round += before;
    events.push_back(std::move(event));
  }
  return events;
}

Events tidy(Events events) {
  std::map<std::uint32_t, Duration> firsts;
  for (const FaultEvent& event : events) {
    Duration& first = firsts.try_emplace(event.round, event.at).first->second;
    first = std::min(first, event.at);
  }
  for (FaultEvent& event : events) {
    const auto round = firsts.find(event.round);
    event.at = event.at - round->second;
    event.round = static_cast<std::uint32_t>(std::distance(firsts.begin(), round) + 1);
    event.races = false;
  }
  return events;
}

Duration rounded(double seconds) {
  return milliseconds(std::llround(seconds * 20) * 50);
}

std::string far_end_of(const FaultRequest& request) {
  return parse_node_name(request.to) == kNoNode ? request.to : std::string(kToPeers);
}

std::string label_of(const FaultRequest& request) {
  FaultRequest named = request;
  named.to = far_end_of(request);
  if (!request.shape.empty()) named.fault += " " + request.shape;
  return kind_and_remote(named);
}

std::string step_of(const FaultRequest& request) {
  if (!request.role.empty()) return fmt::format("{} of {}", label_of(request), request.role);
  const bool is_told = request.target == "leader" || request.target == "all";
  return label_of(request) + (is_told ? " of " + request.target : "");
}

std::string step_of(const FaultEvent& event) {
  const bool is_at_leader =
      event.trigger && event.trigger->node == "leader" && event.request.target == kThatNode;
  return step_of(event.request) + (is_at_leader ? " of leader" : "");
}

std::string signature_of(const Events& events, bool with_points) {
  std::string text;
  for (const FaultEvent& event : events) {
    // Lengths within a factor of four count as one.
    const double size = std::log2(event.length.seconds() / kBrief.seconds()) / 2;
    text += fmt::format("{}:{}~{:.0f}", event.round, step_of(event), size);
    if (with_points && event.trigger && event.trigger->point.follows != kFollowsItself)
      text +=
          " at " +
          describe({.kind = event.trigger->kind, .point = event.trigger->point, .send = event.trigger->send});
    text += ';';
  }
  return text;
}

}  // namespace ordeal::search
