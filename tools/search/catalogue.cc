#include "tools/search/catalogue.h"

#include "tools/search/edits.h"
#include "tools/search/fault_roles.h"

#include <algorithm>
#include <cmath>

namespace ordeal::search {
namespace {

using Phase = Catalogue::Phase;

constexpr std::size_t kWaysPerPhaseMax = 3;
constexpr std::size_t kEventsInWayMax = 3;
constexpr std::ptrdiff_t kFollowsMax = 8;
constexpr std::ptrdiff_t kSendsMax = 48;
constexpr std::uint64_t kRareSendsMax = 2;
/// A node that is away for so long has something to catch up on.
constexpr Duration kLongAbsence = seconds(2);

Phase phase_of(const Events& events, bool at_that_node) {
  if (events.empty()) return Phase::kSteady;
  if (std::ranges::any_of(events, [](const FaultEvent& event) { return event.trigger.has_value(); }))
    return Phase::kSecondFault;
  if (!at_that_node) return Phase::kBystander;
  if (events.back().length >= kLongAbsence) return Phase::kCatchUp;
  return part_of(events.back().request) == Part::kCrash ? Phase::kRestart : Phase::kBystander;
}

Events scene_of(const Record& record, const Played& played, std::size_t faults) {
  return without_anchors(record.events_of(played, faults), record.roles, false);
}

/// What other threads and nodes do at such a time is mostly what they always do.
bool is_incidental(Phase phase) {
  return phase == Phase::kBystander || phase == Phase::kSecondFault;
}

}  // namespace

void Catalogue::inherit(const std::deque<Record>& earlier) {
  earlier_ = &earlier;
  for (const Record& record : earlier) {
    for (const Sighting& sighting : record.sightings) {
      if (sighting.point.is_file_call()) mask_.learn(sighting.point.call.file);
    }
  }
  for (const Record& record : earlier) add(record);
  took_ = {};
  for (auto& [point, entry] : entries_) {
    entry.is_inherited = entry.was_seen_earlier = true;
    entry.found_after = {};
    for (auto& [kind, tries] : entry.tries) tries = {.passed_before = tries.passed};
  }
}

void Catalogue::add_last(const std::deque<Record>& records) {
  bool has_grown = false;
  for (bool grows = true; std::exchange(grows, false);) {
    for (const Sighting& sighting : records.back().sightings)
      grows = (sighting.point.is_file_call() && mask_.learn(sighting.point.call.file)) || grows;
    // What comes after a word that is masked now was known only for each of its values.
    if (grows)
      std::ranges::for_each(entries_, [&](const auto& each) {
        if (each.first.is_file_call()) mask_.learn(each.first.call.file);
      });
    has_grown = has_grown || grows;
  }
  if (has_grown) {
    Catalogue fresh;
    fresh.mask_ = std::move(mask_);
    if (earlier_ != nullptr) fresh.inherit(*earlier_);
    for (std::size_t i = 0; i + 1 < records.size(); ++i) fresh.add(records[i]);
    *this = std::move(fresh);
  }
  add(records.back());
}

void Catalogue::add(const Record& record) {
  took_ = took_ + record.took;
  if (!record.job.explores) return;
  nodes_ = record.job.base.nodes;
  std::set<Watch> watches = {Watch::kAlways};
  for (const Sighting& sighting : record.sightings) {
    watches.insert(watch_of(sighting.point.call));
    add_sighting(record, sighting);
  }
  Duration steady = record.played.empty() ? record.load : record.played.front().began;
  for (const Played& played : record.played) {
    steady = steady + (played.faults.empty() ? played.ended : played.faults.front().at) - played.began;
    for (std::size_t count = 1; count <= std::min(played.faults.size(), kEventsInWayMax); ++count) {
      for (const Watch watch : watches) ++plays_[{watch, signature_of(scene_of(record, played, count))}];
    }
    for (const std::size_t place : aimed_events(record.trial_of(played).events))
      add_try(record, played, place);
  }
  const double rate = std::max(record.job.base.load.rate, 1U);
  if (record.job.trials.empty() || record.job.method() != Method::kDense) rate_ = std::max(rate_, rate);
  for (const Watch watch : watches) steady_[watch] += steady.seconds() * rate;
}

Point Catalogue::key_of(Point point) const {
  if (point.is_file_call()) point.call = mask_.apply(point.call);
  if (entries_.contains(point)) return point;
  Point any = point;
  any.call.follows.clear();
  const bool is_send = point.call.is_send();
  const auto first = entries_.lower_bound(is_send ? Point{point.component, {point.call.call, "", ""}} : any);
  const auto last = std::find_if(first, entries_.end(), [&](const auto& each) {
    return each.first.component != point.component || each.first.call.call != point.call.call ||
           (!is_send && each.first.call.file != point.call.file);
  });
  return std::distance(first, last) < (is_send ? kSendsMax : kFollowsMax) ? point : any;
}

void Catalogue::add_sighting(const Record& record, const Sighting& sighting) {
  Point point = sighting.point;
  // Bytes that only look like words make a send that nobody sees again.
  if (point.call.is_send()) {
    sends_[point] += sighting.calls;
    if (sends_[point] <= kRareSendsMax) point.call.follows.clear();
  }
  const auto [found, is_new] = entries_.try_emplace(key_of(std::move(point)));
  Entry& entry = found->second;
  if (is_new) entry.found_after = took_;
  entry.is_inherited = false;
  entry.calls += sighting.calls;
  entry.settings.insert(record.job.settings());
  if (sighting.after > kEventsInWayMax) return;
  Events events =
      sighting.after == 0 ? Events() : scene_of(record, record.played[sighting.played], sighting.after);
  const Phase phase = phase_of(events, sighting.at_that_node);
  const bool at_that_node = sighting.at_that_node && !events.empty();
  const std::string key = signature_of(events) + (at_that_node ? std::string(kThatNode) : "");
  if (!entry.ways.contains(key)) {
    std::size_t others = 0;
    bool is_shortest = true;
    for (const auto& [name, way] : entry.ways) {
      if (phase == Phase::kSecondFault && way.phase != phase && way.reached > 1) return;
      others += way.phase == phase ? 1 : 0;
      is_shortest = is_shortest && (way.phase != phase || way.events.size() > events.size());
    }
    if (others >= (is_incidental(phase) ? 2 : 1) * kWaysPerPhaseMax && !is_shortest) return;
  }
  Way& way =
      entry.ways.try_emplace(key, Way{std::move(events), phase, at_that_node, watch_of(sighting.point.call)})
          .first->second;
  way.delay = std::max(way.delay, sighting.delay);
  way.calls += sighting.calls;
  ++way.reached;
}

void Catalogue::add_try(const Record& record, const Played& played, std::size_t place) {
  const Trial& trial = record.trial_of(played);
  const auto find = [&](const FaultEvent& event) {
    const std::optional<Aim> aim = aim_of(event, record.roles);
    const auto entry = aim ? entries_.find(key_of(aim->point)) : entries_.end();
    return entry == entries_.end() ? std::pair<Entry*, Action>() : std::pair(&entry->second, aim->action);
  };
  const FaultEvent* const wanted = &trial.events[place];
  const auto fired = std::ranges::find_if(played.faults, [&](const Injected& fault) {
    return wanted->races ? trial.events[fault.event].races : fault.event == place;
  });
  // The fallback begins to wait only when the others have had their time.
  const bool has_missed = fired == played.faults.end() || trial.events[fired->event].at > wanted->at;
  if (Entry* entry = find(*wanted).first; entry != nullptr && has_missed && entry->ways.contains(trial.scene))
    entry->ways.at(trial.scene).misses += played.is_whole || !record.failed() ? 1U : 0U;
  if (fired == played.faults.end()) return;
  const auto [entry, action] = find(trial.events[fired->event]);
  if (entry == nullptr) return;
  const auto way = entry->ways.find(has_missed ? "" : trial.scene);
  if (way != entry->ways.end()) ++way->second.hits;
  Tries& tries = entry->tries[{action, way == entry->ways.end() ? Phase::kBystander : way->second.phase}];
  tries.workloads.insert(record.job.base.workload.name);
  const bool is_blamed = record.failed() && &played == &record.played.back() && !played.is_whole &&
                         (!is_in_volley(*wanted) || &*fired == &played.faults.back());
  ++(is_blamed                                        ? tries.failed
     : fired->had_effect && record.has_passed(played) ? tries.passed
                                                      : tries.unclear);
}

double Catalogue::seconds_between(const Way& way) const {
  ORDEAL_CHECK(way.events.empty());
  // Nodes tend to do the same at the same time, so they count as one.
  return steady_.at(way.watch) / rate_ * nodes_ / static_cast<double>(std::max<std::uint64_t>(way.calls, 1));
}

double Catalogue::chance(const Way& way, Duration window) const {
  double expected = 0;
  if (way.events.empty()) {
    // A single call may be a late result of the trial before.
    expected = (1 - std::exp(-window.seconds() / seconds_between(way))) * (way.reached > 1 ? 1 : 0.5);
  } else {
    const auto plays = plays_.find({way.watch, signature_of(way.events)});
    const double played = plays == plays_.end() ? 1 : plays->second;
    expected = std::min(1.0, way.reached / (played + (is_incidental(way.phase) ? 1.5 : 0.3)));
  }
  return (expected + way.hits) / (1 + way.hits + way.misses * (1 + way.misses / (1.0 + way.hits)));
}

bool Catalogue::is_common(const Point& point) const {
  const auto entry = entries_.find(key_of(point));
  return entry != entries_.end() && entry->second.ways.contains("") &&
         seconds_between(entry->second.ways.at("")) < 0.15;
}

bool Catalogue::is_periodic(const Point& point) const {
  const auto entry = entries_.find(key_of(point));
  return entry != entries_.end() && entry->second.ways.contains("") && entry->second.ways.at("").reached > 1;
}

bool Catalogue::was_seen_earlier(const Point& point) const {
  const auto entry = entries_.find(key_of(point));
  return entry != entries_.end() && entry->second.was_seen_earlier;
}

bool Catalogue::are_alike(const Point& one, const Point& other) const {
  return one.component == other.component && is_common(one) == is_common(other) &&
         is_periodic(one) == is_periodic(other);
}

}  // namespace ordeal::search
