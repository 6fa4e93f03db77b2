#include "tools/search/recheck.h"

#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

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
  std::uint32_t passes = 0;
  std::set<std::size_t> effective = {};  ///< the events that have ever had an effect
  Failure same = {};
  const Symptom* other = nullptr;  ///< the latest that is not the problem's
  bool has_near_miss = false;      ///< a node crashed at the same place with other words
};

class PlanJudge {
 public:
  PlanJudge(const Record& plan, const Evidence& evidence)
      : plan_(plan), origin_(*plan.origin), evidence_(evidence) {}

  [[nodiscard]] Recheck judge() const {
    const std::uint32_t needed = passes_needed(origin_.failures, origin_.passes);
    Recheck result = judge(plan_.job, needed);
    if (result.result != Recheck::Result::kFixed) return result;
    // A change may only have moved the call. It then follows another one, and the same fault may still harm.
    Job wider = plan_.job;
    std::optional<std::string> missed;
    const std::set<std::size_t> effective = tally_of(plan_.job).effective;
    for (std::size_t i = 0; i < wider.trials.front().events.size(); ++i) {
      FaultEvent& event = wider.trials.front().events[i];
      if (effective.contains(i) || (missed && !event.trigger)) continue;
      if (!event.trigger)
        return {&plan_, Recheck::Result::kUndecided,
                fmt::format("its fault {} no longer has an effect", step_of(event))};
      if (!missed) missed = describe(*event.trigger);
      event.trigger->point.follows.clear();
    }
    if (wider.key() != plan_.job.key()) result = judge(wider, needed);
    if (missed && result.result == Recheck::Result::kFixed)
      result.why += ". The nodes no longer reach " + *missed;
    return result;
  }

 private:
  [[nodiscard]] Recheck judge(const Job& job, std::uint32_t needed) const {
    const Tally tally = tally_of(job);
    if (tally.same.record != nullptr)
      return {&plan_, Recheck::Result::kStillThere, tally.same.symptom->says, tally.same};
    const std::uint32_t lacking = (needed - std::min(needed, tally.passes) + job.times - 1) / job.times;
    const std::uint32_t wanted =
        std::max(lacking, kPassingRunsMin - std::min(kPassingRunsMin, tally.passing_runs));
    const bool is_rare = origin_.failures < 2 || needed > kRunsMax * job.times;
    const std::string runs =
        fmt::format("its plan has passed {} of {}", tally.passing_runs, plural(tally.runs, "run"));
    if (wanted == 0 && !is_rare && !tally.has_near_miss)
      return {&plan_, Recheck::Result::kFixed,
              fmt::format("{}, with {} of its faults. Before, {} of {} failed", runs,
                          tally.passes == 1 ? "1 pass" : fmt::format("{} passes", tally.passes),
                          origin_.failures, origin_.passes)};
    const std::uint32_t most = is_rare && !origin_.was_confirmed ? kTriesMax : kRunsMax;
    // A plan that always fails in another way would never get further.
    const bool is_blocked = tally.passing_runs == 0 && tally.runs >= 2 * kPassingRunsMin;
    if (tally.runs < most && !is_blocked)
      return {&plan_,
              Recheck::Result::kUndecided,
              runs + " so far",
              {},
              {{job, tally.runs, std::clamp(wanted, 1U, most - tally.runs)}}};
    return {&plan_, Recheck::Result::kUndecided,
            runs + (is_rare                  ? ", but it had failed too seldom for that to prove a fix"
                    : tally.other != nullptr ? ". Others failed in another way: " + tally.other->says
                                             : ", and the others proved nothing")};
  }

  [[nodiscard]] Tally tally_of(const Job& job) const {
    Tally tally;
    for (const Record* record : evidence_.of(job.key())) {
      ++tally.runs;
      if (record->verdict == report::RunVerdict::kValid) ++tally.passing_runs;
      if (record->verdict == report::RunVerdict::kValid && job.trials.front().events.empty()) ++tally.passes;
      for (const Played& played : record->played) {
        if (record->has_passed(played)) ++tally.passes;
        for (const Injected& fault : played.faults) {
          if (fault.had_effect) tally.effective.insert(fault.event);
        }
      }
      for (const Symptom& symptom : record->symptoms) note({record, &symptom}, tally);
    }
    return tally;
  }

  void note(const Failure& failure, Tally& tally) const {
    const Symptom& symptom = *failure.symptom;
    if (symptom.kind == Symptom::Kind::kStop) return;
    tally.other = &symptom;
    for (const Symptom& before : plan_.symptoms) {
      if (tally.same.record == nullptr && evidence_.are_alike(failure, {&plan_, &before}, false))
        tally.same = failure;
      if (symptom.stack && before.stack && symptom.stack->has_stack_of(*before.stack))
        tally.has_near_miss = true;
    }
  }

  const Record& plan_;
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
    Recheck one = PlanJudge(plan, evidence).judge();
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
