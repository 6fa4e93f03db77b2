#include "controller/search/shrink.h"

#include <algorithm>
#include <utility>

namespace ordeal::search {
namespace {

using Stage = Shrunk::Stage;

constexpr std::uint32_t kConfirmations = 5;
/// With those that prove nothing.
constexpr std::size_t kCountedRunsMax = 10;
/// A step that is wrongly refused only leaves the plan longer, so it gets few tries.
constexpr std::size_t kTries = 2;
constexpr Duration kShortEnough = seconds(20);

Duration rest_of(const Round& round) {
  return round.length - make_round("", round.events, Duration()).length;
}

std::vector<Round> repeated(const std::vector<Round>& rounds, std::size_t times) {
  std::vector<Round> all;
  while (times-- > 0) all.insert(all.end(), rounds.begin(), rounds.end());
  return all;
}

std::size_t times_that_fit(const std::vector<Round>& rounds) {
  return static_cast<std::size_t>(
      std::clamp<std::int64_t>(kShortEnough.ns() / likely_length_of(rounds).ns(), 1, 6));
}

/// The same crash at a fixed time.
Round without_trigger(Round round, std::size_t place) {
  const Duration rest = rest_of(round);
  FaultEvent& event = round.events[place];
  const Duration wait = event.trigger->within.value_or(Duration());
  const Duration cut = wait - std::min(wait / 2, seconds(1));
  if (event.request.target == kThatNode)
    event.request.target = event.trigger->node.empty() ? "one" : event.trigger->node;
  event.trigger.reset();
  for (FaultEvent& later : round.events)
    later.at = later.at - (later.at >= event.at + wait ? cut : Duration());
  event.at = event.at + wait - cut;
  return make_round(round.scene, round.events, rest);
}

/// A crash at a fixed time may have met a narrow moment by luck. None: the round does not end with one.
std::optional<Round> aimed_at(const FilePoint& point, Round round) {
  if (round.events.empty() || round.events.back().trigger) return std::nullopt;
  const Duration rest = rest_of(round);
  FaultEvent& event = round.events.back();
  if (event.request.target != "all") event.request.target = kThatNode;
  event.trigger =
      FaultTrigger{.kind = NodeEventKind::kFileCall, .within = seconds(10), .skips = true, .point = point};
  return aim_of(event) ? std::optional(make_round(round.scene, round.events, rest)) : std::nullopt;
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
  Shrinker(const Record& failure, const Trials& trials)
      : failure_(failure), trials_(trials), rounds_(failure.suspects()) {
    result_.example = &failure;
    if (rounds_.empty()) rounds_ = {{kSteadyScene, {}, failure.load - failure.skipped + seconds(2)}};
  }

  Shrunk run() && {
    if (isolate()) {
      result_.is_long_shot = false;
      enter(Stage::kShrinking);
      remove_rounds();
      remove_triggers();
      remove_events();
      shorten();
      enter(Stage::kConfirming);
      confirm();
      enter(Stage::kControlling);
      if (!rounds_.back().events.empty()) {
        std::vector<Round> control = rounds_;
        control.back().events.pop_back();
        result_.control = count(control, 0, kConfirmations);
      }
    }
    enter(Stage::kDone);
    result_.job = job_of(rounds_);
    result_.has_repeated = result_.example != &failure_;
    return std::move(result_);
  }

 private:
  using Candidates = std::vector<std::vector<Round>>;

  [[nodiscard]] Job job_of(const std::vector<Round>& rounds) const {
    return {0, false, failure_.job.base, repeated(rounds, result_.times)};
  }

  void enter(Stage stage) {
    if (!result_.next) result_.stage = stage;
  }

  /// Null: that run is the next to be made, unless an earlier one is, or it is no valid plan.
  const Record* trial(const std::vector<Round>& candidate, std::size_t number) {
    if (result_.next) return nullptr;
    Job job = job_of(candidate);
    for (const Record* record : trials_.of(job)) {
      if (record != &failure_ && number-- == 0) return record;
    }
    if (check_plan(lay_out(job.base, job.rounds)).ok()) result_.next = std::move(job);
    return nullptr;
  }

  [[nodiscard]] bool is_same_failure(const Record* record) const {
    return record != nullptr && trials_.fail_alike(*record, failure_);
  }

  /// Takes the first candidate that fails. They get their tries in turn.
  bool adopt(const Candidates& candidates, std::size_t tries) {
    for (std::size_t number = 0; number < tries; ++number) {
      for (const std::vector<Round>& candidate : candidates) {
        const Record* record = trial(candidate, number);
        if (!is_same_failure(record)) continue;
        rounds_ = candidate;
        result_.example = record;
        tries_used_ = number + 1;
        return true;
      }
    }
    return false;
  }

  [[nodiscard]] Candidates halves() const {
    const auto middle = rounds_.begin() + std::ssize(rounds_) / 2;
    return {{middle, rounds_.end()}, {rounds_.begin(), middle}};
  }

  bool adopt_repeated(const std::vector<Round>& candidate, std::size_t tries) {
    result_.times = times_that_fit(candidate);
    if (adopt({candidate}, tries)) return true;
    result_.times = 1;
    return false;
  }

  /// A symptom during the load mostly follows its cause at once, so the last round is tried alone first.
  bool isolate() {
    const std::vector<Round> all = rounds_;
    const bool is_late = !failure_.last_words && failure_.symptom_at.value_or(failure_.load) >= failure_.load;
    const std::vector<Round> last_two(all.end() - std::min<std::ptrdiff_t>(2, std::ssize(all)), all.end());
    Candidates likely = {{all.back()}};
    if (const auto aimed = failure_.landed ? aimed_at(*failure_.landed, all.back()) : std::nullopt)
      likely.push_back({*aimed});
    for (std::size_t tries = 1; tries <= kTries; ++tries) {
      if (is_late && all.size() > 2 && adopt(halves(), tries)) return true;
      if (adopt(likely, tries) || adopt_repeated(likely.back(), tries) || adopt({last_two}, tries))
        return true;
      if (!is_late && !result_.next) result_.is_long_shot = true;
      if (adopt({all}, tries)) return true;
      if (!result_.next) result_.is_long_shot = true;
    }
    return adopt({all}, kTries + 1);
  }

  void remove_rounds() {
    while (rounds_.size() > 1 && adopt(halves(), rounds_.size() == 2 ? 1 : kTries)) {
    }
    for (std::size_t i = 0; i < rounds_.size() && rounds_.size() > 2;) {
      std::vector<Round> fewer = rounds_;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
      if (!adopt({fewer}, 1)) ++i;
    }
  }

  /// If any such crash fails, the point says nothing about the bug. Once may be luck.
  void remove_triggers() {
    for (std::size_t r = 0; r < rounds_.size(); ++r) {
      for (std::size_t e = 0; e < rounds_[r].events.size(); ++e) {
        if (!rounds_[r].events[e].trigger) continue;
        std::vector<Round> timed = rounds_;
        timed[r] = without_trigger(timed[r], e);
        if (is_same_failure(trial(timed, 0)) && is_same_failure(trial(timed, 1)) && adopt({timed}, 1))
          tries_used_ = 2;
      }
    }
  }

  void remove_events() {
    for (std::size_t r = 0; r < rounds_.size(); ++r) {
      for (std::size_t e = 0; r < rounds_.size() && e < rounds_[r].events.size();) {
        // A crash that needs its point is known to matter.
        if (rounds_[r].find_aim() == e || !adopt({without_event(rounds_, r, e)}, 1)) ++e;
      }
    }
  }

  void shorten() {
    for (bool shortened = true; shortened && likely_length_of(rounds_) > kShortEnough;) {
      std::vector<Round> shorter = rounds_;
      for (Round& round : shorter) {
        const Duration rest = rest_of(round);
        for (FaultEvent& event : round.events) {
          event.at = milliseconds(event.at.ms() / 2);
          event.length = std::max(milliseconds(event.length.ms() / 2), kBrief);
          if (event.trigger)
            event.trigger->within = milliseconds(event.trigger->within.value_or(kBrief).ms() / 2);
        }
        round =
            make_round(round.scene, round.events, round.events.empty() ? milliseconds(rest.ms() / 2) : rest);
      }
      shortened = length_of(shorter) + seconds(1) < length_of(rounds_) && adopt({shorter}, kTries);
    }
  }

  /// A plan that often passes gets more chances in each run.
  void confirm() {
    const std::size_t times = times_that_fit(rounds_);
    const std::uint32_t passes_max = times > result_.times ? 2 : kConfirmations;
    result_.repeats = count(rounds_, tries_used_, passes_max);
    if (times <= result_.times || result_.repeats.runs - result_.repeats.failed < passes_max) return;
    result_.times = times;
    result_.repeats = count(rounds_, 0, kConfirmations);
  }

  Repeats count(const std::vector<Round>& candidate, std::size_t first, std::uint32_t passes_max) {
    Repeats repeats;
    for (std::size_t number = first; number < first + kCountedRunsMax; ++number) {
      if (repeats.runs == kConfirmations || repeats.runs - repeats.failed == passes_max) break;
      const Record* record = trial(candidate, number);
      if (record == nullptr) break;
      if (!record->is_decided()) continue;
      ++repeats.runs;
      if (is_same_failure(record)) ++repeats.failed;
    }
    return repeats;
  }

  const Record& failure_;
  const Trials& trials_;
  std::vector<Round> rounds_;  ///< the fewest that have failed
  Shrunk result_;
  std::size_t tries_used_ = 0;  ///< of the smallest job; they chose it, so they do not confirm it
};

}  // namespace

Trials::Trials(const std::deque<Record>& records) {
  for (const Record& record : records) {
    if (!record.job.explores) by_key_[record.job.key()].push_back(&record);
    if (record.failed() && record.suspects().empty()) without_faults_.insert(record.symptom);
  }
}

std::vector<const Record*> Trials::of(const Job& job) const {
  const auto found = by_key_.find(job.key());
  return found == by_key_.end() ? std::vector<const Record*>() : found->second;
}

bool Trials::fail_alike(const Record& one, const Record& other) const {
  const bool needs_no_fault =
      without_faults_.contains(one.symptom) || without_faults_.contains(other.symptom);
  return one.failed() && other.failed() && one.crash_words() == other.crash_words() &&
         one.is_outage == other.is_outage && (one.symptom == other.symptom || !needs_no_fault);
}

Shrunk shrink(const Record& failure, const Trials& trials) {
  return Shrinker(failure, trials).run();
}

}  // namespace ordeal::search
