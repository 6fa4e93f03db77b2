// How a search groups, orders, numbers and accepts its problems, on an imagined system.

#include "common/text_parts.h"
#include "tests/tools/search/imagined_search.h"
#include "tools/search/known.h"
#include "tools/search/summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ranges>

namespace ordeal::search {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;
using namespace imagined;

/// Only the runs that shrink a failure meet the bugs, so the test decides which failures come, and when.
void shrink_all(Planner& planner, const Bugs& bugs) {
  explore(planner, 40, [&](const Job& job) { return imagine_all(job, job.explores ? Bugs() : bugs); });
}

void meet(Planner& planner, const Events& events, const Bugs& bugs) {
  planner.add(
      {imagine_all({planner.next({}).number, true, planner.scope().bases.front(), {{events}}}, bugs)});
}

void meet(Planner& planner, const FaultRequest& request, const Bugs& bugs) {
  meet(planner, Events{timed({}, kBrief, request)}, bugs);
}

FaultEvent kill_at(const FilePoint& point, Duration at = {}) {
  FaultEvent event = event_of({{"", point}, Action::kKill}, {}, {});
  event.at = at;
  event.trigger->within = seconds(1);
  return event;
}

std::vector<std::uint32_t> numbers(const Planner& planner) {
  return planner.problems() | std::views::transform(&Problem::number) | std::ranges::to<std::vector>();
}

TEST(SearchProblems, OneStackIsOneProblemWhateverItsLastWordsAndItsStop) {
  Planner planner(imagined_scope(), {});
  int column = 0;
  explore(planner, 40, [&](const Job& job) {
    const Bug any_stop = [](const Events& events) {
      return after(kKill)(events) || after(kPowerOfAll)(events);
    };
    return imagine(job, any_stop, crash_in("load", std::string(++column, 'x')));
  });
  EXPECT_THAT(sentences(planner), ElementsAre(HasSubstr("leads to a crash in load (ParseError).")));
}

TEST(SearchProblems, TwoStacksAreTwoProblemsThoughTheirWordsAndFaultsAreTheSame) {
  Planner planner(imagined_scope(), {});
  int crashes = 0;
  explore(planner, 60, [&](const Job& job) {
    const bool fails = imagine(job, after(kKill)).failed();
    return imagine(job, after(kKill), crash_in(fails && ++crashes % 2 == 0 ? "load_log" : "load_snapshot"));
  });
  EXPECT_THAT(sentences(planner),
              UnorderedElementsAre(HasSubstr("in load_log"), HasSubstr("in load_snapshot")));
}

TEST(SearchProblems, OneStackIsTwoProblemsIfItsPlansNeedDifferentFaults) {
  Planner planner(imagined_scope(), {});
  const FaultRequest jump{"clock", "jump-back", "one"};
  const Bugs bugs = {{after(kKill), crash_in("load")}, {after(jump), crash_in("load")}};
  meet(planner, kKill, bugs);
  meet(planner, jump, bugs);
  EXPECT_THAT(planner.problems(), SizeIs(1));
  shrink_all(planner, bugs);
  EXPECT_THAT(sentences(planner),
              ElementsAre(HasSubstr("Killing a node leads"), HasSubstr("clock of a node back leads")));
}

TEST(SearchProblems, AStackThatNeedsFurtherDamageIsNotHiddenByOneThatNeedsAKill) {
  Planner planner(imagined_scope(), {});
  const FaultRequest cut{"disk", "short-write", "one"};
  const Bug cut_and_killed = [&](const Events& events) { return after(cut)(events) && after(kKill)(events); };
  const Bugs bugs = {{at_point(kAppend), crash_in("load")}, {cut_and_killed, crash_in("load")}};
  meet(planner, Events{kill_at(kAppend)}, bugs);
  shrink_all(planner, bugs);
  meet(planner, followed_by({timed({}, kBrief, cut)}, {timed({}, kBrief, kKill)}), bugs);
  shrink_all(planner, bugs);
  EXPECT_THAT(sentences(planner),
              UnorderedElementsAre(HasSubstr("writes log leads"), HasSubstr("A disk fault and a kill lead")));
}

TEST(SearchProblems, TwoSymptomsAtTwoStepsOfOneRoutineAreTwoProblems) {
  Planner planner(imagined_scope(), {});
  const std::vector<FilePoint> recovery = {{"rename", "index", "create index.tmp"},
                                           {"create", "state", "rename index"}};
  const auto run = [&](const Job& job) {
    const Record crashed = imagine(job, at_point(recovery[0]), crash_in("load"), recovery);
    return crashed.failed() ? crashed : imagine(job, at_point(recovery[1]), answer("stale read"), recovery);
  };
  for (const FilePoint& point : recovery) {
    const Events events = {timed({}, kBrief, kKill), kill_at(point, milliseconds(50))};
    planner.add({run({planner.next({}).number, true, planner.scope().bases.front(), {{events}}})});
  }
  explore(planner, 40, [&](const Job& job) { return job.explores ? imagine(job, kNoBug) : run(job); });
  EXPECT_EQ(summarise(planner).confirmed, 2U);
}

TEST(SearchProblems, AFailureAtAnExactCallIsTriedBeforeALuckyOne) {
  Planner planner(imagined_scope(), {});
  const Bugs bugs = {{at_point(kAppend), crash_in("load")}};
  meet(planner, kKill, {{kAnyFault, crash_in("load")}});
  meet(planner, Events{kill_at(kAppend)}, bugs);
  explore(planner, 1, [&](const Job& job) { return imagine_all(job, bugs); });
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_TRUE(planner.problems().front().main().shrunk.has_repeated);
}

TEST(SearchProblems, APlanThatWasLuckyTwiceHidesNoFailureAtTheExactCall) {
  Planner planner(imagined_scope(), {});
  const Bugs luck = {{kAnyFault, crash_in("load")}};
  meet(planner, kKill, luck);
  explore(planner, 1, [&](const Job& job) { return imagine_all(job, luck); });
  const Bugs bugs = {{at_point(kAppend), crash_in("load")}};
  meet(planner, Events{kill_at(kAppend)}, bugs);
  shrink_all(planner, bugs);
  EXPECT_THAT(sentences(planner), ElementsAre(HasSubstr("writes log leads to a crash")));
}

TEST(SearchProblems, ShrinkingGetsHalfOfTheTimeWhileManyProblemsWait) {
  Planner planner(imagined_scope(), {});
  meet(planner, kKill, {{kAnyFault, crash_in("load")}});
  explore(planner, 1, [&](const Job& job) { return imagine(job, kAnyFault, crash_in("load")); });
  explore(planner, 100, [&](const Job& job) {
    Record record = imagine(job, kNoBug);
    record.sightings.push_back({0, 0, {"", {"read", "never again", ""}}, {}, false, 1});
    if (job.explores) fail(record, crash_in(std::to_string(job.number)));
    return record;
  });
  const Summary summary = summarise(planner);
  EXPECT_GT(summary.of_shrinking.seconds() / summary.of_runs.seconds(), 0.45);
}

TEST(SearchProblems, SymptomsWithTheSameShrunkFaultsBecomeOneProblemThatKeepsItsNumber) {
  Planner planner(imagined_scope(), {});
  const FaultRequest of_leader{"pause", "", "leader"};
  const Bugs bugs = {{after(kPause), answer("stale read")},
                     {after(of_leader), answer("lost write")},
                     {after(kPowerOfAll), answer("dirty read")}};
  for (const FaultRequest& request : {kPowerOfAll, kPause, of_leader}) meet(planner, request, bugs);
  EXPECT_THAT(numbers(planner), ElementsAre(3, 1, 2));
  shrink_all(planner, bugs);
  EXPECT_THAT(sentences(planner),
              ElementsAre(HasSubstr("leads to a lost write"), HasSubstr("leads to a dirty read")));
  EXPECT_THAT(numbers(planner), ElementsAre(3, 1));
  EXPECT_THAT(planner.problems().front().former_numbers, ElementsAre(2));
  meet(planner, kKill, {{kAnyFault, crash_in("load")}});
  EXPECT_THAT(numbers(planner), ElementsAre(3, 1, 4));
}

TEST(SearchProblems, AConfirmedCrashStandsAboveAnUnconfirmedLoss) {
  Planner planner(imagined_scope(), {});
  const Bugs bugs = {{after(kKill), crash_in("load")}};
  meet(planner, kPause, {{kAnyFault, answer("lost write")}});
  meet(planner, kKill, bugs);
  shrink_all(planner, bugs);
  EXPECT_THAT(numbers(planner), ElementsAre(2, 1));
  Planner reopened(imagined_scope(), {});
  reopened.inherit(*JsonFields::read<Numbers>(JsonFields::write(planner.numbers())), {});
  reopened.add({planner.records().begin(), planner.records().end()});
  EXPECT_THAT(numbers(reopened), ElementsAre(2, 1));
}

TEST(SearchProblems, ProblemsAreConfirmedOneAfterAnother) {
  Planner planner(imagined_scope(), {});
  Bugs bugs;
  for (const FaultRequest& request : {kKill, kPause, kPowerOfAll})
    bugs.emplace_back(after(request), crash_in(request.fault));
  for (const FaultRequest& request : {kKill, kPause, kPowerOfAll}) meet(planner, request, bugs);
  explore(planner, 3, [&](const Job& job) { return imagine_all(job, bugs); });
  EXPECT_EQ(summarise(planner).confirmed, 1U);
}

TEST(SearchProblems, TheTitleIsShortAndTheFaultsAreAList) {
  Job job = job_of({{"pause", "", "n1"}, {"kill", "", "that-node"}});
  job.trials = {{job.plan().fault_events}};
  job.trials[0].events[0].length = milliseconds(1500);
  job.trials[0].events.insert(job.trials[0].events.begin() + 1,
                              timed(kBrief, seconds(2), {"pause", "", "leader"}));
  Planner planner(imagined_scope(), {});
  planner.add({imagine(job, kAnyFault)});
  EXPECT_THAT(sentences(planner), ElementsAre("Two pauses and a kill may lead to a lost write."));
  EXPECT_THAT(steps_of(planner.problems().front().main().cause),
              ElementsAre("Pausing n1, for 1.5 s", "Meanwhile, pausing the leader, for 2 s",
                          "After the recovery, killing that node"));
}

Cause cause_of(const Symptom& symptom, const FaultRequest& request, const FilePoint& point = {}) {
  Events events = {timed({}, kBrief, request)};
  if (!point.call.empty()) events.front().trigger = {.kind = NodeEventKind::kFileCall, .point = point};
  const Record record = imagine(job_of({request}), kNoBug);
  return {events, {&record, &symptom}};
}

std::vector<KnownSymptom> entries_in(const std::string& text) {
  std::vector<KnownSymptom> entries;
  for (const std::string_view line : split_at(text, "\n")) {
    if (const auto parts = split_at<std::string>(line, "\""); line.contains("- {"))
      entries.push_back({parts.at(1), parts.at(3), "later"});
  }
  return entries;
}

TEST(SearchKnown, EachPrintedEntryAcceptsOnlyItsOwnCause) {
  const FaultRequest held{"kill", "", "that-node"};
  const std::vector<Cause> causes = {cause_of(crash_in("load_log"), kKill),
                                     cause_of(crash_in("load_snapshot"), kKill),
                                     cause_of(crash("gap at 7"), kKill),
                                     cause_of(crash("segfault"), kKill),
                                     cause_of(answer("lost write"), kKill),
                                     cause_of(answer("lost write"), kPause),
                                     cause_of(answer("lost write"), held, kInstall),
                                     cause_of(answer("lost write"), held, kRepair)};
  for (const Cause& listed : causes) {
    for (const Cause& met : causes)
      EXPECT_EQ(is_known(met, entries_in(known_entry(listed))), &met == &listed)
          << known_entry(listed) << known_entry(met);
  }
}

TEST(SearchKnown, TheOldNameOfACrashStillFitsOnceItHasAStack) {
  const std::string advice = refuse_old_names({"crash: gap at #"}).message;
  EXPECT_TRUE(is_known(cause_of(crash_in("load", "gap at 12"), kKill), entries_in(advice)));
}

TEST(SearchKnown, TheErrorForAnOldNameHasAnEntryThatAcceptsTheSame) {
  for (const Cause& cause : {cause_of(crash("gap at 7"), kKill),
                             cause_of(answer("stale read"), {"partition", "isolate-one", "leader"}),
                             cause_of(answer("lost write"), {"kill", "", "that-node"}, kInstall)}) {
    for (const std::string& name : {cause.name(), cause.wide_name(), cause.symptom.name}) {
      const std::string advice = replace_all(refuse_old_names({name}).message, "SYMPTOM", cause.symptom.name);
      EXPECT_TRUE(is_known(cause, entries_in(advice))) << name << advice;
      EXPECT_FALSE(is_known(cause_of(answer("duplicate"), kPause), entries_in(advice))) << advice;
    }
  }
}

}  // namespace
}  // namespace ordeal::search
