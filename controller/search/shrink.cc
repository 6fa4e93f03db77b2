#include "controller/search/shrink.h"

#include <algorithm>
#include <utility>

namespace ordeal::search {
namespace {

using Stage = Shrunk::Stage;

constexpr std::uint32_t kConfirmations = 5;
/// A step that is wrongly refused only leaves the plan longer, so it gets fewer tries.
constexpr std::size_t kTriesToIsolate = 3;
constexpr std::size_t kTriesToShrink = 2;

Duration rest_of(const Round& round) {
  return round.length - make_round("", round.events, Duration()).length;
}

std::vector<Round> without_event(std::vector<Round> rounds, std::size_t round, std::size_t event) {
  std::vector<FaultEvent> events = rounds[round].events;
  events.erase(events.begin() + static_cast<std::ptrdiff_t>(event));
  Duration first = events.empty() ? Duration() : events.front().at;
  for (const FaultEvent& each : events) first = std::min(first, each.at);
  for (FaultEvent& each : events) each.at = each.at - first;
  rounds[round] = make_round(rounds[round].scene, std::move(events), rest_of(rounds[round]));
  if (rounds[round].events.empty() && rounds.size() > 1)
    rounds.erase(rounds.begin() + static_cast<std::ptrdiff_t>(round));
  return rounds;
}

class Shrinker {
 public:
  Shrinker(const Record& failure, const Trials& trials) : failure_(failure), trials_(trials) {
    result_.job = {0, false, failure.job.base, failure.suspects()};
    result_.example = &failure;
    if (result_.job.rounds.empty()) result_.job.rounds = {{kSteadyScene, {}, failure.load + seconds(2)}};
  }

  Shrunk run() && {
    if (isolate()) {
      enter(Stage::kShrinking);
      remove_rounds();
      remove_triggers();
      remove_events();
      shorten();
      enter(Stage::kConfirming);
      result_.repeats = count(rounds(), tries_used_);
      enter(Stage::kControlling);
      if (const std::vector<FaultEvent>& last = rounds().back().events; !last.empty()) {
        std::vector<Round> control = rounds();
        control.back().events.pop_back();
        result_.control = count(control, 0);
      }
    }
    enter(Stage::kDone);
    return std::move(result_);
  }

 private:
  [[nodiscard]] const std::vector<Round>& rounds() const { return result_.job.rounds; }

  void enter(Stage stage) {
    if (!result_.next) result_.stage = stage;
  }

  /// Null: that run is the next to be made, unless an earlier one is.
  const Record* trial(const std::vector<Round>& candidate, std::size_t number) {
    if (result_.next) return nullptr;
    Job job{0, false, failure_.job.base, candidate};
    const auto found = trials_.find(job.key());
    if (found != trials_.end() && number < found->second.size()) return found->second[number];
    result_.next = std::move(job);
    return nullptr;
  }

  /// One bug shows as several anomalies, but a crash must not turn into another bug's.
  [[nodiscard]] bool is_same_failure(const Record& record) const {
    return record.failed() && record.crash_words() == failure_.crash_words();
  }

  /// Takes the candidate if it fails at one of its tries.
  bool adopt(const std::vector<Round>& candidate, std::size_t tries, std::size_t first = 0) {
    for (std::size_t number = first; number < tries; ++number) {
      const Record* record = trial(candidate, number);
      if (record == nullptr || !is_same_failure(*record)) continue;
      result_.job.rounds = candidate;
      result_.example = record;
      tries_used_ = number + 1;
      return true;
    }
    return false;
  }

  /// The symptom mostly follows its cause at once, so the last round is tried alone first.
  bool isolate() {
    const std::vector<Round> all = rounds();
    std::vector<std::vector<Round>> candidates = {{all.back()}};
    if (all.size() > 1) candidates.push_back({all[all.size() - 2]});
    if (all.size() > 1) candidates.push_back(all);
    if (adopt(candidates.front(), kTriesToShrink)) return true;
    for (std::size_t number = 0; number < kTriesToIsolate; ++number) {
      for (const std::vector<Round>& candidate : candidates) {
        if (adopt(candidate, number + 1, number)) return true;
      }
    }
    return false;
  }

  void remove_rounds() {
    for (bool halved = true; halved && rounds().size() > 2;) {
      const std::vector<Round> all = rounds();
      const auto middle = all.begin() + std::ssize(all) / 2;
      halved = adopt({middle, all.end()}, kTriesToShrink) || adopt({all.begin(), middle}, kTriesToShrink);
    }
    for (std::size_t i = 0; i < rounds().size() && rounds().size() > 1;) {
      std::vector<Round> fewer = rounds();
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
      if (!adopt(fewer, kTriesToShrink)) ++i;
    }
  }

  /// If any such crash fails, the point says nothing about the bug.
  void remove_triggers() {
    for (std::size_t r = 0; r < rounds().size(); ++r) {
      for (std::size_t e = 0; e < rounds()[r].events.size(); ++e) {
        std::vector<Round> timed = rounds();
        FaultEvent& event = timed[r].events[e];
        if (!event.trigger) continue;
        if (event.request.target == kThatNode)
          event.request.target = event.trigger->node.empty() ? "one" : event.trigger->node;
        event.at = event.at + event.trigger->within.value_or(Duration()) / 2;
        event.trigger.reset();
        adopt(timed, 1);
      }
    }
  }

  void remove_events() {
    for (std::size_t r = 0; r < rounds().size(); ++r) {
      for (std::size_t e = 0; r < rounds().size() && e < rounds()[r].events.size();) {
        // A last crash at a point is known to matter.
        const bool matters = rounds()[r].events[e].trigger && rounds()[r].events.size() == 1;
        if (matters ||
            !adopt(without_event(rounds(), r, e), rounds()[r].events.size() == 1 ? 1 : kTriesToShrink))
          ++e;
      }
    }
  }

  void shorten() {
    constexpr Duration kShortEnough = seconds(20);
    for (bool shortened = true; shortened && length_of(rounds()) > kShortEnough;) {
      std::vector<Round> shorter = rounds();
      for (Round& round : shorter) {
        const Duration rest = rest_of(round);
        for (FaultEvent& event : round.events) {
          event.at = milliseconds(event.at.ms() / 2);
          event.length = std::max(milliseconds(event.length.ms() / 2), milliseconds(100));
        }
        round = make_round(round.scene, round.events, round.events.empty() ? rest / 2 : rest);
      }
      shortened = length_of(shorter) + seconds(1) < length_of(rounds()) && adopt(shorter, kTriesToShrink);
    }
  }

  Repeats count(const std::vector<Round>& candidate, std::size_t first) {
    Repeats repeats;
    for (std::size_t number = first; number < first + kConfirmations; ++number) {
      const Record* record = trial(candidate, number);
      if (record == nullptr) break;
      ++repeats.runs;
      if (is_same_failure(*record)) ++repeats.failed;
    }
    return repeats;
  }

  const Record& failure_;
  const Trials& trials_;
  Shrunk result_;
  std::size_t tries_used_ = 0;  ///< of the smallest job; they chose it, so they do not confirm it
};

}  // namespace

Shrunk shrink(const Record& failure, const Trials& trials) {
  return Shrinker(failure, trials).run();
}

}  // namespace ordeal::search
