#include "tools/search/shrink.h"

#include "tools/search/edits.h"
#include "tools/search/fault_roles.h"

#include <algorithm>
#include <utility>

namespace ordeal::search {
namespace {

constexpr std::uint32_t kFailuresWanted = 2;
constexpr std::uint32_t kConfirmationsMax = 4;
/// With those that prove nothing.
constexpr std::size_t kCountedRunsMax = 8;
/// A run plays its faults several times, because that costs less than to start a cluster.
constexpr Duration kShortRun = seconds(8);
constexpr Duration kLongRun = seconds(30);
constexpr std::int64_t kTimesMax = 24;

/// Whether the event comes in a recovery, and the one before it only began that recovery once more.
bool follows_restart(const Events& events, std::size_t place) {
  const auto is_crash = [&](const FaultEvent& event) {
    return event.round == events[place].round && part_of(event.request) == Part::kCrash &&
           event.length == kBrief;
  };
  return place >= 2 && events[place].trigger && events[place - 1].trigger && is_crash(events[place - 1]) &&
         is_crash(events[place - 2]);
}

class Shrinker {
 public:
  Shrinker(const Failure& failure, const Evidence& evidence, Effort effort)
      : failure_(failure),
        record_(*failure.record),
        evidence_(evidence),
        effort_(effort),
        earlier_(failure.earlier()) {
    result_.example = failure;
    if (earlier_.empty()) without_faults_ += seconds(failure_.symptom->at.ms() / 1000);
    for (const Played& played : earlier_) {
      if (played.is_whole) recovery_ = std::max(recovery_, played.recovery / 2 + milliseconds(700));
    }
  }

  Shrunk run() && {
    if (isolate()) {
      remove_halves();
      // A fault that only led to a point is needless once its trigger has gone.
      for (Events before; events_ != before;) {
        remove_events();
        before = events_;
        remove_triggers();
      }
      control();
      // The runs that confirm it may take longer to fail, and the control must last as long.
      for (std::size_t size = SIZE_MAX; events_.size() < std::exchange(size, events_.size());) {
        confirm();
        control();
      }
    }
    result_.job = job_of(events_, times_);
    // That was enough for the run to fail, and the first runs of a search wait longer.
    result_.job.base.expect_recovery = result_.example.record->job.base.expect_recovery;
    result_.has_repeated = result_.example.record != &record_;
    if (clearest_.record != nullptr && clearest_.record->key == result_.job.key() &&
        clearest_.record->symptoms.size() < result_.example.record->symptoms.size() &&
        same_failure(clearest_.record))
      result_.example = clearest_;
    return std::move(result_);
  }

 private:
  [[nodiscard]] Job job_of(const Events& events, std::uint32_t times) const {
    Job job{0, false, record_.job.base, {{events}}, events.empty() ? 1 : times};
    job.base.time_limit = without_faults_;
    return job;
  }

  [[nodiscard]] std::uint32_t times_in(Duration length, const Events& events) const {
    const Duration once = std::max(likely_length_of(events, recovery_), kBrief);
    return static_cast<std::uint32_t>(std::clamp<std::int64_t>(
        (length * effort_.lengths + once / 2).ns() / once.ns(), 1, kTimesMax * effort_.lengths));
  }

  /// Null: that run is the next to be made, unless an earlier one is, or it is no valid plan. Later steps
  /// still look for their runs, because an earlier release may have taken other steps to them.
  const Record* find_run(const Events& events, std::uint32_t times, std::size_t number, bool may_run = true) {
    Job job = job_of(events, times);
    const std::uint64_t key = job.key();
    if (!result_.next) result_.keys.insert(key);
    for (const Record* record : evidence_.of(key)) {
      if (record != &record_ && number-- == 0) return record;
    }
    if (may_run && !result_.next && check_plan(job.plan()).ok()) result_.next = std::move(job);
    return nullptr;
  }

  [[nodiscard]] std::optional<Failure> same_failure(const Record* record, bool loosely = false) const {
    for (std::size_t i = 0; record != nullptr && i < record->symptoms.size(); ++i) {
      const Failure other{record, &record->symptoms[i]};
      if (evidence_.repeats(other, failure_, loosely) || (other.symptom->kind == Symptom::Kind::kCrash &&
                                                          evidence_.repeats(other, result_.example, loosely)))
        return other;
    }
    return std::nullopt;
  }

  bool adopt(const Events& events, std::uint32_t times, std::size_t number = 0, bool may_run = true) {
    const std::optional<Failure> failure = same_failure(find_run(events, times, number, may_run));
    if (!failure) return false;
    result_.next.reset();
    result_.keys.insert(failure->record->key);
    events_ = events;
    times_ = times;
    result_.example = *failure;
    latest_ = time_to(*failure);
    // A run that fails in the first half of its repetitions is no lucky pick.
    runs_used_ = failure->earlier().size() * 2 <= times + 1 ? 0 : number + 1;
    return true;
  }

  /// A step that is wrongly refused only leaves the plan longer, so it gets one run, or none if it has often
  /// passed.
  bool adopt_smaller(const Events& events) {
    return adopt(events, times_, 0,
                 !evidence_.experience().is_harmless(events, record_.job.base.workload.name));
  }

  [[nodiscard]] Events joined(std::size_t begin, std::size_t end) const {
    Events events;
    for (std::size_t i = begin; i < std::min(end, earlier_.size()); ++i) {
      // A run that shrinks a failure plays the same trial again and again.
      if (i == begin || earlier_[i].trial != earlier_[i - 1].trial)
        events = followed_by(std::move(events), record_.events_of(earlier_[i]));
    }
    return events;
  }

  /// The likeliest first, each with the number of times to play it.
  [[nodiscard]] std::vector<std::pair<Events, std::uint32_t>> guesses() const {
    std::vector<std::pair<Events, std::uint32_t>> all;
    const auto add = [&](const Events& events, Duration length) {
      const std::pair guess(events, times_in(length, events));
      if (!events.empty() && std::ranges::count(all, guess) == 0) all.push_back(guess);
    };
    const std::vector<std::size_t> suspects = failure_.suspects();
    const std::size_t first = suspects.front();
    const Events likeliest = joined(first, first + 1);
    // Of several crashes in one recovery, the last has likely left what the node could not start from.
    Events brief = likeliest;
    while (failure_.symptom->kind == Symptom::Kind::kCrash && follows_restart(brief, brief.size() - 1))
      brief = without(brief, brief.size() - 2, brief.size() - 1, record_.roles);
    if (brief.size() < likeliest.size()) add(without_anchors(brief, record_.roles, false), kShortRun);
    for (const std::size_t place : suspects)
      add(without_anchors(joined(place, place + 1), record_.roles, true), kShortRun);
    // A rotation shows the damage that an earlier trial has left in one replica.
    const std::size_t last = earlier_.size() - 1;
    for (const std::size_t place : suspects) {
      if (place < last && record_.trial_of(earlier_[last]).method == Method::kRotation)
        add(followed_by(joined(place, place + 1), joined(last, last + 1)), kShortRun);
    }
    // The trial before may have left damage that this one has only brought out.
    if (first > 0) add(joined(first - 1, first + 1), kShortRun);
    add(likeliest, kLongRun);
    add(joined(0, earlier_.size()), Duration());
    return all;
  }

  bool isolate() {
    if (earlier_.empty()) return adopt({}, 1) || adopt({}, 1, 1);
    const auto all = guesses();
    std::tie(events_, times_) = all.front();
    if (std::ranges::none_of(all, [&](const auto& guess) { return adopt(guess.first, guess.second); }))
      return false;
    // Enough repetitions that a run which passes means something.
    const auto needed = static_cast<std::uint32_t>(result_.example.earlier().size());
    const std::uint32_t times =
        std::clamp(2 * needed + 1, 1U, std::max(times_in(kLongRun * 2 / 3, events_), needed));
    if (needed > 1 && times > times_) {
      times_ = times;
      runs_used_ = 0;
    }
    return true;
  }

  void remove_halves() {
    for (bool has_shrunk = true; has_shrunk && events_.size() > 3;) {
      const std::size_t size = events_.size();
      // A round that began later than the symptom is gone already, so the end is the likelier cause.
      has_shrunk = adopt_smaller(without(events_, 0, size / 2, record_.roles)) ||
                   adopt_smaller(without(events_, (size + 1) / 2, size, record_.roles));
    }
  }

  void remove_events() {
    for (std::size_t i = events_.size(); i-- > 0 && events_.size() > 1;) {
      // A point that only follows a fault does not come without it.
      const std::optional<Aim> next =
          i + 1 < events_.size() ? aim_of(events_[i + 1], record_.roles) : std::nullopt;
      const bool is_scene = next && events_[i + 1].round == events_[i].round &&
                            !follows_restart(events_, i + 1) &&
                            !evidence_.catalogue().is_periodic(next->point);
      const Events fewer = without(events_, i, i + 1, record_.roles);
      is_scene ? adopt(fewer, times_, 0, /*may_run=*/false) : adopt_smaller(fewer);
    }
  }

  /// If such a fault fails at any time, the point says nothing about the bug.
  void remove_triggers() {
    for (std::size_t i = 0; i < events_.size(); ++i) {
      if (!events_[i].trigger) continue;
      const Events timed = without_trigger(events_, i, record_.roles);
      const std::optional<Aim> aim = aim_of(events_[i], record_.roles);
      const bool may_run = !evidence_.experience().is_harmless(timed, record_.job.base.workload.name);
      // A crash may meet a narrow moment once by luck.
      if (same_failure(find_run(timed, times_, 0, may_run)))
        adopt(timed, times_, aim && is_exact(aim->action) ? 1 : 0);
    }
  }

  static Duration time_to(const Failure& failure) {
    return std::min(failure.symptom->at, failure.record->load);
  }

  /// It lasts longer than the plan took to fail, because time and writes alone bring out some bugs.
  void control() {
    while (!events_.empty()) {
      const Events shorter = without(events_, events_.size() - 1, events_.size(), record_.roles);
      // In steps, so that problems share their controls.
      without_faults_ = kShortRun * (1 + (latest_ + latest_ / 4).ns() / kShortRun.ns());
      const std::uint32_t times =
          without_faults_ > kShortRun ? std::max(times_, times_in(without_faults_, shorter)) : times_;
      result_.control = count(shorter, times, 0, 1, 1, /*confirms=*/false);
      if (result_.control.failed == 0 || !(adopt(shorter, times) || adopt(shorter, times, 1, false))) return;
      result_.control = {};
      result_.repeats = {};
    }
  }

  /// A plan that often passes gets more chances in each run.
  void confirm() {
    const std::uint32_t more = times_in(kLongRun * 3 / 2, events_);
    const bool may_grow = !events_.empty() && more > times_;
    result_.repeats =
        count(events_, times_, runs_used_, kFailuresWanted, may_grow ? 2 : kConfirmationsMax - 1, true);
    if (!may_grow || result_.next || result_.repeats.failed >= kFailuresWanted) return;
    times_ = more;
    result_.repeats = count(events_, times_, 0, kFailuresWanted, kConfirmationsMax - 1, true);
  }

  Repeats count(const Events& events, std::uint32_t times, std::size_t first, std::uint32_t failures_max,
                std::uint32_t passes_max, bool confirms) {
    Repeats repeats;
    for (std::size_t number = first; number < first + kCountedRunsMax + effort_.runs; ++number) {
      const bool is_enough = repeats.failed >= failures_max || repeats.runs - repeats.failed >= passes_max;
      if (is_enough && repeats.runs >= effort_.runs / (confirms ? 1 : 2)) break;
      const Record* record = find_run(events, times, number);
      if (record == nullptr) break;
      const std::optional<Failure> failure = same_failure(record, confirms);
      const auto had_all_faults = [&](const Played& played) { return record->had_all_faults(played); };
      const bool proves =
          confirms || failure || events.empty() || std::ranges::any_of(record->played, had_all_faults);
      if (!record->is_decided() || !proves) continue;
      ++repeats.runs;
      if (failure) ++repeats.failed;
      if (failure && confirms) latest_ = std::max(latest_, time_to(*failure));
      if (failure && confirms && record->symptoms.size() == 1) clearest_ = *failure;
    }
    return repeats;
  }

  const Failure failure_;
  const Record& record_;
  const Evidence& evidence_;
  const Effort effort_;
  const std::vector<Played> earlier_;
  Duration recovery_ = seconds(1);  ///< as in that run, because a job must not change with later ones
  Events events_;                   ///< the fewest that have failed
  std::uint32_t times_ = 1;
  std::size_t runs_used_ = 0;            ///< of the smallest job; they chose it, so they do not confirm it
  Duration latest_;                      ///< the longest that it took to fail
  Duration without_faults_ = kShortRun;  ///< the length of a job that has none
  Failure clearest_;                     ///< of a run whose report tells of nothing else
  Shrunk result_;
};

}  // namespace

Evidence::Evidence(const std::deque<Record>& records, const Catalogue& catalogue,
                   const Experience& experience)
    : catalogue_(catalogue), experience_(experience) {
  for (const Record& record : records) {
    if (!record.job.explores) by_key_[record.key].push_back(&record);
    for (const Symptom& symptom : record.symptoms) {
      if (Failure{&record, &symptom}.earlier().empty()) without_faults_.insert(symptom.name);
    }
  }
}

std::vector<const Record*> Evidence::of(std::uint64_t key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? std::vector<const Record*>() : found->second;
}

bool Evidence::are_alike(const Failure& one, const Failure& other, bool loosely) const {
  const std::string& name = one.symptom->name;
  const std::string& other_name = other.symptom->name;
  if (one.symptom->kind != other.symptom->kind) return false;
  if (one.symptom->kind == Symptom::Kind::kOutage || one.symptom->kind == Symptom::Kind::kLogLine)
    return true;
  if (one.symptom->kind != Symptom::Kind::kAnswer) return are_like_crashes(*one.symptom, *other.symptom);
  if (name == other_name) return true;
  if (without_faults_.contains(name) || without_faults_.contains(other_name)) return false;
  return loosely || are_like_names(name, other_name);
}

bool Evidence::repeats(const Failure& one, const Failure& other, bool loosely) const {
  if (are_alike(one, other, loosely)) return true;
  const auto latest_cause = [](const Failure& failure) {
    const std::vector<Played> earlier = failure.earlier();
    return Cause(earlier.empty() ? Events() : failure.record->events_of(earlier.back()), failure);
  };
  if (one.symptom->kind != Symptom::Kind::kCrash || other.symptom->kind != Symptom::Kind::kCrash)
    return false;
  const Cause first = latest_cause(one);
  const Cause second = latest_cause(other);
  return first.component == second.component && first.faults == second.faults && first.aim == second.aim &&
         (first.aim || !one.symptom->stack || !other.symptom->stack);
}

Shrunk shrink(const Failure& failure, const Evidence& evidence, Effort effort) {
  return Shrinker(failure, evidence, effort).run();
}

}  // namespace ordeal::search
