#include "tools/search/recheck.h"

#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

namespace ordeal::search {
namespace {

constexpr double kChanceToMiss = 0.005;
/// The passes of one run have much in common, such as the first leader.
constexpr std::uint32_t kPassingRunsMin = 3;
constexpr std::uint32_t kRunsMax = 20;
/// For a plan that can never be called fixed, because it has failed too seldom.
constexpr std::uint32_t kTriesMax = 2;

/// What the runs of one job have shown.
struct Tally {
  std::uint32_t runs = 0;
  std::uint32_t passing_runs = 0;
  std::vector<std::size_t> passes = {};  ///< of each, the number of faults that had an effect
  std::set<std::size_t> effective = {};  ///< the events that have ever had an effect
  Failure same = {};
  const Symptom* other = nullptr;  ///< the latest that is not the problem's
  bool has_near_miss = false;      ///< one of those may be the problem under another name
};

class PlanJudge {
 public:
  PlanJudge(const Record& plan, const std::deque<Record>& plans, const Evidence& evidence)
      : plan_(plan), plans_(plans), origin_(*plan.origin), evidence_(evidence) {}

  /// The first `moved` events of the job have had their points replaced, or have needed no other.
  [[nodiscard]] Recheck judge(const Job& job, std::size_t moved = 0) const {
    const Tally tally = tally_of(job);
    Recheck result = weigh(job, tally);
    const Events& events = job.trials.front().events;
    std::size_t missed = 0;
    while (tally.effective.contains(missed)) ++missed;
    if (result.result != Recheck::Result::kFixed || missed == events.size() || missed < moved) return result;
    const std::optional<FaultTrigger>& trigger = events[missed].trigger;
    if (!trigger || !is_held_call(trigger->kind))
      return {&plan_, Recheck::Result::kUndecided,
              fmt::format("its fault {} no longer has an effect", step_of(events[missed]))};
    for (const FaultTrigger& stand_in : stand_ins(job, *trigger)) {
      Job other = job;
      other.trials.front().events[missed].trigger = stand_in;
      if (Recheck there = judge(other, missed + 1); there.result != Recheck::Result::kFixed) return there;
    }
    result.why += ". The nodes no longer reach " + describe(*trigger);
    return result;
  }

 private:
  /// A change may only have moved the call, or have renamed its file or its message. The same fault may then
  /// still do harm after another call, or at a point that is new.
  [[nodiscard]] std::vector<FaultTrigger> stand_ins(const Job& job, FaultTrigger trigger) const {
    const auto verb_of = [](const FilePoint& each) { return each.follows.substr(0, each.follows.find(' ')); };
    const FilePoint old = trigger.point;
    std::set<FilePoint> points = {{old.call, old.file, ""}};
    for (const Record* record : evidence_.of(job.key())) {
      for (const Sighting& seen : record->sightings) {
        const FilePoint& call = seen.point.call;
        if (call.call == old.call && (call.file == old.file || verb_of(call) == verb_of(old)) &&
            !evidence_.catalogue().was_seen_earlier(seen.point))
          points.insert(call);
      }
    }
    trigger.send.begins.clear();
    std::vector<FaultTrigger> all(points.size(), trigger);
    for (auto&& [each, point] : std::views::zip(all, points)) each.point = point;
    return all;
  }

  [[nodiscard]] Recheck weigh(const Job& job, const Tally& tally) const {
    if (tally.same.record != nullptr)
      return {&plan_, Recheck::Result::kStillThere, tally.same.symptom->says, tally.same};
    const auto short_of = [](std::uint32_t needed, std::ptrdiff_t made) {
      return needed - std::min(needed, static_cast<std::uint32_t>(made));
    };
    const std::uint32_t needed = passes_needed(origin_.failures, origin_.passes);
    // A point may come less often than it did, and a pass without its fault proves nothing.
    const std::uint32_t lacking =
        std::max(short_of(needed, std::ssize(tally.passes)),
                 short_of(passes_needed(origin_.failures, origin_.whole_passes),
                          std::ranges::count(tally.passes, tally.effective.size())));
    const std::uint32_t wanted =
        std::max((lacking + job.times - 1) / job.times, short_of(kPassingRunsMin, tally.passing_runs));
    const bool is_rare = origin_.failures < 2 || needed > kRunsMax * job.times;
    const std::string runs =
        fmt::format("its plan has passed {} of {}", tally.passing_runs, plural(tally.runs, "run"));
    if (wanted == 0 && !is_rare && !tally.has_near_miss)
      return {&plan_, Recheck::Result::kFixed,
              fmt::format("{}, with {} passes of its faults. Before, {} of {} failed", runs,
                          tally.passes.size(), origin_.failures, origin_.passes)};
    const std::uint32_t most = is_rare && !origin_.was_confirmed ? kTriesMax : kRunsMax;
    // A plan that always fails in another way would never get further.
    const bool is_blocked = tally.passing_runs == 0 && tally.runs >= 2 * kPassingRunsMin;
    if (wanted > 0 && tally.runs < most && !is_blocked)
      return {&plan_,
              Recheck::Result::kUndecided,
              runs + " so far",
              {},
              {{job, tally.runs, std::min(wanted, most - tally.runs)}}};
    return {&plan_, Recheck::Result::kUndecided,
            runs + (is_rare ? ", but it had failed too seldom for that to prove a fix"
                    : tally.other != nullptr
                        ? ". Others failed in another way: " + tally.other->says
                        : ", but too few of its faults had an effect, or too few runs a verdict")};
  }

  [[nodiscard]] Tally tally_of(const Job& job) const {
    Tally tally;
    for (const Record* record : evidence_.of(job.key())) {
      ++tally.runs;
      if (record->verdict == report::RunVerdict::kValid) ++tally.passing_runs;
      if (record->verdict == report::RunVerdict::kValid && job.trials.front().events.empty())
        tally.passes.push_back(0);
      for (const Played& played : record->played) {
        std::set<std::size_t> effective;
        for (const Injected& fault : played.faults) {
          if (fault.had_effect) effective.insert(fault.event);
        }
        if (record->has_passed(played)) tally.passes.push_back(effective.size());
        tally.effective.merge(effective);
      }
      for (const Symptom& symptom : record->symptoms) note({record, &symptom}, tally);
    }
    return tally;
  }

  [[nodiscard]] bool has_shown(const Record& plan, const Failure& failure) const {
    return std::ranges::any_of(plan.symptoms, [&](const Symptom& before) {
      return evidence_.are_alike(failure, {&plan, &before}, false);
    });
  }

  void note(const Failure& failure, Tally& tally) const {
    const Symptom& symptom = *failure.symptom;
    if (symptom.kind == Symptom::Kind::kStop) return;
    tally.other = &symptom;
    if (tally.same.record == nullptr && has_shown(plan_, failure)) tally.same = failure;
    // One bug shows as several anomalies, and a change may rename a function. So a failure of the same kind
    // must have the stack of another problem, or its symptom after all of its faults.
    const auto explains = [&](const Record& other) {
      const auto effects = [&](const Record& plan) {
        return Cause(plan.job.trials.front().events, failure).effects;
      };
      return has_shown(other, failure) &&
             (symptom.stack || std::ranges::includes(effects(plan_), effects(other)));
    };
    if (std::ranges::contains(plan_.symptoms, symptom.kind, &Symptom::kind) &&
        std::ranges::none_of(plans_, explains))
      tally.has_near_miss = true;
  }

  const Record& plan_;
  const std::deque<Record>& plans_;
  const Origin& origin_;
  const Evidence& evidence_;
};

}  // namespace

std::string_view to_text(Recheck::Result result) {
  constexpr std::array<std::string_view, 3> kNames = {"fixed", "undecided", "still there"};
  return kNames.at(static_cast<std::size_t>(result));
}

/// The rate of failure is itself uncertain. So this applies Laplace's rule of succession to one pass after
/// another.
std::uint32_t passes_needed(std::uint32_t failures, std::uint32_t passes) {
  const double harmless = std::max(passes, failures) - failures;
  std::uint32_t needed = 0;
  for (double chance = 1; chance > kChanceToMiss && needed < 100'000; ++needed)
    chance *= (harmless + needed + 1) / (harmless + failures + needed + 2);
  return needed;
}

std::vector<Recheck> judge_rechecks(const std::deque<Record>& plans, const Evidence& evidence,
                                    const std::function<bool(const Job&)>& can_play) {
  std::vector<Recheck> all;
  for (const Record& plan : plans) {
    Recheck one = PlanJudge(plan, plans, evidence).judge(plan.job);
    if (!one.wishes.empty() && !can_play(plan.job))
      one = {&plan, Recheck::Result::kUndecided,
             "the system no longer has the workload, the nodes or the faults of its plan"};
    const auto same = std::ranges::find(all, one.number(), &Recheck::number);
    if (same == all.end()) {
      all.push_back(std::move(one));
      continue;
    }
    if (one.result > same->result) std::swap(one, *same);
    same->wishes.append_range(one.wishes);
    if (same->result == Recheck::Result::kStillThere) same->wishes.clear();
  }
  return all;
}

}  // namespace ordeal::search
