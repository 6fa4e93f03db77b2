// Rechecks of the problems of an imagined system.

#include "tests/tools/search/imagined_search.h"
#include "tools/search/summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

namespace ordeal::search {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;
using namespace imagined;
using System = std::function<Record(const Job&)>;

System with(Bugs bugs) {
  return [bugs = std::move(bugs)](const Job& job) { return imagine_all(job, bugs); };
}

std::unique_ptr<Planner> searched(const System& run) {
  auto planner = std::make_unique<Planner>(imagined_scope(), std::vector<Job>());
  explore(*planner, 50, run);
  return planner;
}

/// The legacy goes through its stored form.
std::unique_ptr<Planner> rechecked(const Planner& earlier, const System& run,
                                   std::set<std::uint32_t> only = {}) {
  Scope scope = imagined_scope();
  scope.only_rechecks = true;
  scope.rechecked = std::move(only);
  auto planner = std::make_unique<Planner>(scope, std::vector<Job>());
  std::vector<Record> legacy;
  for (const Record& record : earlier.legacy())
    legacy.push_back(*parse_record(print_record(record), std::nullopt));
  planner->inherit({}, std::move(legacy));
  planner->add({});
  while (planner->next_recheck({})) explore(*planner, 1, run);
  return planner;
}

std::vector<std::pair<std::string, std::string>> results(const Planner& planner) {
  std::vector<std::pair<std::string, std::string>> all;
  for (const Recheck& each : planner.rechecks())
    all.emplace_back(each.plan->origin->title, to_text(each.result));
  return all;
}

const Bugs kTwoBugs = {{after(kPowerOfAll), answer("lost write")}, {after(kPause), crash_in("tick")}};

TEST(Recheck, TellsAFixedProblemFromOneThatStaysAndKeepsItsNumber) {
  const auto first = searched(with(kTwoBugs));
  const auto second = rechecked(*first, with({kTwoBugs[1]}));
  EXPECT_THAT(results(*second),
              ElementsAre(Pair(HasSubstr("lost write"), "fixed"), Pair(HasSubstr("crash"), "still there")));
  ASSERT_EQ(second->problems().size(), 1U);
  EXPECT_TRUE(second->problems().front().is_confirmed());
  EXPECT_EQ(second->problems().front().number, first->problems().back().number);
  EXPECT_EQ(summarise(*second).exit_code(), 1);
  EXPECT_EQ(summarise(*rechecked(*second, with({}))).exit_code(), 0);
  EXPECT_THAT(
      results(*rechecked(*second, with({kTwoBugs[0]}))),
      UnorderedElementsAre(Pair(HasSubstr("lost write"), "still there"), Pair(HasSubstr("crash"), "fixed")));
}

TEST(Recheck, PlaysOnlyTheProblemThatWasNamed) {
  const auto first = searched(with(kTwoBugs));
  const auto second = rechecked(*first, with({kTwoBugs[1]}), {first->problems().front().number});
  EXPECT_THAT(results(*second), ElementsAre(Pair(HasSubstr("lost write"), "fixed")));
  EXPECT_EQ(summarise(*second).exit_code(), 0);
}

TEST(Recheck, DecidesTheConfirmedProblemsBeforeItPlaysTheOthers) {
  const auto first = searched(with({kTwoBugs[0]}));
  Job once = job_of({kPause});
  once.number = first->next({}).number;
  first->add({imagine(once, kAnyFault, crash_in("tick"))});
  std::vector<std::string> faults;
  rechecked(*first, [&](const Job& job) {
    faults.push_back(job.trials.front().events.front().request.fault);
    return imagine(job, kNoBug);
  });
  faults.erase(std::ranges::unique(faults).begin(), faults.end());
  EXPECT_THAT(faults, ElementsAre("power", "pause"));
}

TEST(Recheck, ARarerFailureNeedsMorePasses) {
  EXPECT_EQ(passes_needed(3, 3), 6U);
  EXPECT_GT(passes_needed(3, 30), 10 * passes_needed(3, 3));
}

TEST(Recheck, CallsNoRareBugFixedThatIsStillThere) {
  int still_there = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    Rng rng(seed);
    const System run = with(
        {{[&](const Events& events) { return after(kKill)(events) && rng.chance(1, 5); }, crash_in("load")}});
    const auto first = searched(run);
    for (const auto& [title, result] : results(*rechecked(*first, run))) {
      EXPECT_NE(result, "fixed") << seed;
      still_there += result == "still there" ? 1 : 0;
    }
  }
  EXPECT_GE(still_there, 10);
}

TEST(Recheck, AFailureThatNoPlanRepeatedIsNeverCalledFixed) {
  int trials = 0;
  const auto first = searched(with({{[&](const Events&) { return ++trials == 3; }, answer("lost write")}}));
  const auto second = rechecked(*first, with({}));
  EXPECT_THAT(results(*second), ElementsAre(Pair(HasSubstr("may lead"), "undecided")));
  EXPECT_EQ(summarise(*second).exit_code(), 2);
}

TEST(Recheck, RunsThatProveNothingLeaveItUndecided) {
  const auto first = searched(with({kTwoBugs[0]}));
  const System vacuous = [](const Job& job) {
    Record record = imagine(job, kNoBug);
    record.verdict = report::RunVerdict::kVacuous;
    return record;
  };
  const System without_effect = [](const Job& job) {
    Record record = imagine(job, kNoBug);
    for (Played& played : record.played) played.faults.front().had_effect = false;
    return record;
  };
  for (const System& run : {vacuous, without_effect, with({{kAnyFault, crash_in("start")}})})
    EXPECT_THAT(results(*rechecked(*first, run)), ElementsAre(Pair(HasSubstr("lost write"), "undecided")));
}

TEST(Recheck, FollowsAPointThatHasMoved) {
  const FilePoint header{"write", "header", "create header"};
  const auto system = [](const FilePoint& point, const Bug& bug) -> System {
    return [=](const Job& job) { return imagine(job, bug, crash_in("load"), {point}); };
  };
  const auto first = searched(system(header, at_point(header)));
  const FilePoint anywhere{"write", "header", ""};
  EXPECT_THAT(results(*rechecked(*first, system(anywhere, at_point(anywhere)))),
              ElementsAre(Pair(HasSubstr("crash"), "still there")));
  const auto gone = rechecked(*first, with({}));
  EXPECT_THAT(results(*gone), ElementsAre(Pair(HasSubstr("crash"), "fixed")));
  EXPECT_THAT(gone->rechecks().front().why, HasSubstr("no longer reach"));
}

TEST(Recheck, FollowsAFileThatWasRenamed) {
  const auto system = [](const std::string& file, bool is_fixed) -> System {
    const FilePoint point{"write", file, "create " + file};
    return [=](const Job& job) {
      return imagine(job, is_fixed ? kNoBug : at_point(point), crash_in("load"), {point});
    };
  };
  const auto first = searched(system("header", false));
  EXPECT_THAT(results(*rechecked(*first, system("title", false))),
              ElementsAre(Pair(HasSubstr("crash"), "still there")));
  EXPECT_THAT(results(*rechecked(*first, system("title", true))),
              ElementsAre(Pair(HasSubstr("crash"), "fixed")));
}

TEST(Recheck, CountsOnlyThePassesWhoseFaultsHadAnEffect) {
  const auto first = searched(with({kTwoBugs[0]}));
  int passes = 0;
  const System mostly_misses = [&](const Job& job) {
    Record record = imagine(job, kNoBug);
    for (Played& played : record.played) played.faults.front().had_effect = ++passes == 1;
    return record;
  };
  EXPECT_THAT(results(*rechecked(*first, mostly_misses)),
              ElementsAre(Pair(HasSubstr("lost write"), "undecided")));
}

TEST(Recheck, AFailureUnderAnotherNameIsNoFixUnlessAnotherProblemExplainsIt) {
  const auto first = searched(with({kTwoBugs[0], kTwoBugs[1], {after(kKill), crash_in("load")}}));
  const auto once = [](const FaultRequest& request, const Symptom& symptom) {
    const auto has_failed = std::make_shared<bool>(false);
    return with(
        {{[=](const Events& events) { return after(request)(events) && !std::exchange(*has_failed, true); },
          symptom}});
  };
  EXPECT_THAT(results(*rechecked(*first, once(kPowerOfAll, answer("stale read")))),
              Contains(Pair(HasSubstr("lost write"), "undecided")));
  EXPECT_THAT(results(*rechecked(*first, once(kPause, crash_in("on_timer")))),
              Contains(Pair(HasSubstr("crash in tick"), "undecided")));
  EXPECT_THAT(results(*rechecked(*first, once(kPause, crash_in("load")))),
              Contains(Pair(HasSubstr("crash in tick"), "fixed")));
}

TEST(Recheck, TheSearchGoesOnWithThePointsButCountsNoneAsTried) {
  const auto first = searched(with({kTwoBugs[0]}));
  const auto second = rechecked(*first, with({}));
  EXPECT_EQ(second->count_points().first, 0U);
  EXPECT_TRUE(second->catalogue().entries().contains({"", kRepair}));
  explore(*second, 20, with({{at_point(kRepair), crash_in("repair")}}));
  ASSERT_THAT(sentences(*second), ElementsAre(HasSubstr("crash in repair")));
  EXPECT_EQ(second->problems().front().number, 2U);
}

}  // namespace
}  // namespace ordeal::search
