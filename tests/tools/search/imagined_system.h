#pragma once
// An imagined system whose file calls and bugs are known. It makes the record of a job without any process.

#include "tools/search/record.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::search::imagined {

inline const FilePoint kAppend{"write", "log", "itself"};
inline const FilePoint kInstall{"rename", "snap/#", "create snap/tmp"};
inline const FilePoint kRepair{"resize", "snap/tmp", "start"};
inline const FaultRequest kKill{"kill", "", "one"};
inline const FaultRequest kPause{"pause", "", "one"};
inline const FaultRequest kPowerOfAll{"power", "", "all"};

/// Whether the system fails in a trial, given the faults that took place.
using Bug = std::function<bool(const Events&)>;
inline const Bug kNoBug = [](const Events&) { return false; };
inline const Bug kAnyFault = [](const Events& events) { return !events.empty(); };

inline bool crashes_at(const FaultEvent& event, const FilePoint& point) {
  return event.trigger && event.trigger->point == point && event.request.fault == "kill";
}

inline Bug at_point(const FilePoint& point) {
  return [=](const Events& events) {
    return std::ranges::any_of(events, [&](const FaultEvent& event) { return crashes_at(event, point); });
  };
}

inline Bug after(const FaultRequest& request) {
  return [=](const Events& events) { return std::ranges::count(events, request, &FaultEvent::request) > 0; };
}

/// It installs a snapshot after a long outage, and repairs that file after a crash while it does.
inline std::optional<FilePoint> point_after(const FaultEvent& event) {
  if (crashes_at(event, kInstall)) return kRepair;
  return event.request.fault == "kill" && event.length >= seconds(4) ? std::optional(kInstall) : std::nullopt;
}

/// Whether `event` already waits when the node starts again after `crash`.
inline bool awaits_restart(const FaultEvent& event, const FaultEvent& crash) {
  const Duration skipped = crash.trigger && crash.trigger->skips ? *crash.trigger->within : Duration();
  return crash.request.fault == "kill" && event.round == crash.round &&
         event.at - skipped < crash.at + crash.length;
}

/// Returns the faults that took place. `recovery` has the calls that follow each kill.
inline Events play(std::size_t place, Record& record, const std::vector<FilePoint>& recovery) {
  const Events& events = record.job.trials[place].events;
  Played played{place, record.load, {}, milliseconds(500)};
  record.sightings.push_back({record.played.size(), 0, {"", kAppend}, {}, false, 500});
  Events happened;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const FaultEvent& event = events[i];
    const bool has_lost = event.races && std::ranges::any_of(happened, &FaultEvent::races);
    const bool comes = !event.trigger || event.trigger->point == kAppend ||
                       (!happened.empty() && point_after(happened.back()) == event.trigger->point) ||
                       (!happened.empty() && awaits_restart(event, happened.back()) &&
                        std::ranges::count(recovery, event.trigger->point) > 0);
    if (has_lost || !comes) continue;
    happened.push_back(event);
    played.faults.push_back({i, record.load + milliseconds(50), NodeId(1), true, {}});
    record.load += event.length + milliseconds(500);
    if (const std::optional<FilePoint> point = point_after(event))
      record.sightings.push_back(
          {record.played.size(), happened.size(), {"", *point}, event.length, true, 1});
    for (const FilePoint& point : event.request.fault == "kill" ? recovery : std::vector<FilePoint>())
      record.sightings.push_back({record.played.size(), happened.size(), {"", point}, event.length, true, 1});
  }
  played.ended = record.load += milliseconds(500);
  played.is_whole = true;
  record.played.push_back(std::move(played));
  return happened;
}

inline void fail(Record& record, Symptom symptom) {
  symptom.at = record.load;
  record.verdict = report::RunVerdict::kInvalid;
  record.symptoms.push_back(std::move(symptom));
}

inline Symptom answer(const std::string& name) {
  return {Symptom::Kind::kAnswer, name, "", {}};
}

inline Symptom crash(const std::string& words) {
  return {Symptom::Kind::kCrash, "crash", "", {}, {}, NodeId(1), words};
}

inline Symptom crash_in(const std::string& function, const std::string& words = "cannot parse") {
  Symptom symptom = crash(words);
  symptom.stack = {.error = "ParseError", .frames = {function, "main"}};
  return symptom;
}

inline Record imagine(const Job& job, const Bug& bug, const Symptom& symptom = answer("lost write"),
                      const std::vector<FilePoint>& recovery = {}) {
  Record record;
  record.job = job;
  record.verdict = report::RunVerdict::kValid;
  record.load = seconds(1);
  for (std::size_t i = 0; i < job.trials.size() * job.times && !record.failed(); ++i) {
    const std::size_t place = i % job.trials.size();
    if (!job.trials[place].events.empty() && bug(play(place, record, recovery))) fail(record, symptom);
  }
  if (record.played.empty()) record.load = job.base.time_limit;
  record.took = record.load + seconds(2);
  return record;
}

using Bugs = std::vector<std::pair<Bug, Symptom>>;

/// The first bug that a trial meets ends the run.
inline Record imagine_all(const Job& job, const Bugs& bugs) {
  auto met = bugs.end();
  Record record = imagine(job, [&](const Events& events) {
    met = std::ranges::find_if(bugs, [&](const auto& each) { return each.first(events); });
    return met != bugs.end();
  });
  record.symptoms.clear();
  if (record.failed()) fail(record, met->second);
  return record;
}

}  // namespace ordeal::search::imagined
