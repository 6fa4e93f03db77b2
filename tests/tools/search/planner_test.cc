// The search's decisions, on an imagined system.

#include "tools/search/planner.h"
#include "tests/tools/search/imagined_search.h"
#include "tools/search/edits.h"
#include "tools/search/summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>
#include <functional>
#include <map>
#include <set>

namespace ordeal::search {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;
using namespace imagined;

TEST(SearchPlanner, TriesEveryPointOfACorrectSystemWithEveryAction) {
  Planner planner(imagined_scope(), {});
  explore(planner, 40, kNoBug);
  const Summary summary = summarise(planner);
  EXPECT_EQ(summary.points, 3U);
  EXPECT_EQ(summary.points_tried, 3U);
  EXPECT_EQ(summary.exit_code(), 0);
  std::set<Action> tried;
  for (const auto& [kind, tries] : planner.catalogue().entries().at({"", kInstall}).tries)
    tried.insert(kind.first);
  EXPECT_THAT(
      tried, ElementsAre(Action::kKill, Action::kKillAll, Action::kPower, Action::kPowerAll, Action::kPause));
  for (const Method method : {Method::kAimed, Method::kSequence, Method::kFailover, Method::kDense})
    EXPECT_GT(planner.experience().effort(method).trials, 0U) << to_text(method);
}

Scope scope_with_disks_and_a_leader() {
  Scope scope = imagined_scope();
  scope.bases.push_back(scope.bases.front());
  scope.bases.back().workload.name = "set";
  scope.may_be_patient = true;
  for (const char* shape : {"sync-error", "error", "full", "short-write"})
    scope.repertoire.requests.push_back({"disk", shape, "one"});
  for (const char* shape : {"inbound", "outbound"})
    scope.repertoire.requests.push_back({"partition", shape, "leader"});
  return scope;
}

TEST(SearchPlanner, OpensWithEachFailingCallAtEachNodeAndCutsOfTheLeader) {
  Planner planner(scope_with_disks_and_a_leader(), {});
  std::set<std::string> calls;
  std::set<std::string> cuts;
  explore(planner, 12, [&](const Job& job) {
    for (const Trial& trial : job.trials) {
      for (const FaultEvent& event : trial.method == Method::kScene ? trial.events : Events()) {
        const FaultRequest& request = event.request;
        if (request.fault == "disk")
          calls.insert(fmt::format("{} {} {}", request.shape, request.target, request.figures.size()));
        if (request.fault == "partition" && job.is_patient())
          cuts.insert(request.shape + " in " + job.base.workload.name);
      }
    }
    Record record = imagine(job, kNoBug);
    record.had_leader = true;
    return record;
  });
  EXPECT_THAT(calls, SizeIs(4 * 3 * 2));
  EXPECT_THAT(cuts, ElementsAre("inbound in set", "outbound in set"));
}

TEST(SearchPlanner, AFailureWithoutTheFaultsOfAProblemIsACandidateOfItsOwn) {
  Planner planner(imagined_scope(), {});
  planner.add({imagine(job_of({kPowerOfAll}), kAnyFault)});
  explore(planner, 3, after(kPowerOfAll));
  planner.add({imagine(job_of({kPause}), kAnyFault)});
  EXPECT_THAT(sentences(planner), ElementsAre("Cutting the power of all nodes leads to a lost write.",
                                              "Pausing a node may lead to a lost write."));
}

TEST(SearchPlanner, AWriteFromBeforeTheFirstFaultAccusesNoLoadBesideAProblem) {
  Planner planner(imagined_scope(), {});
  planner.add({imagine(job_of({kKill}), kAnyFault)});
  explore(planner, 3, kAnyFault);
  Record early = imagine(job_of({kKill}), kAnyFault);
  early.symptoms.front().at = Duration();
  planner.add({early});
  EXPECT_THAT(sentences(planner), ElementsAre("Killing a node leads to a lost write."));
}

TEST(SearchPlanner, ACrashAfterTheSameFaultsRepeatsWhateverItsLastLineIs) {
  Planner planner(imagined_scope(), {});
  planner.add({imagine(job_of({kKill}), kAnyFault, crash("bad checksum"))});
  explore(planner, 3, [](const Job& job) { return imagine(job, kAnyFault, crash("record is too short")); });
  EXPECT_THAT(sentences(planner), ElementsAre("Killing a node leads to a crash."));
}

TEST(SearchPlanner, NamesAFileWhoseWritesItCannotSee) {
  Planner planner(imagined_scope(), {});
  Record record = imagine(job_of({kKill}), kNoBug);
  for (const char* file : {"log", "journal", "."})
    record.sightings.push_back({0, 0, {"", {"sync", file, "itself"}}, {}, false, 500});
  planner.add({record});
  EXPECT_THAT(unseen_writes(planner.catalogue()), ElementsAre(HasSubstr("writes to journal.")));
}

TEST(SearchPlanner, GivesLongValuesToSomeRunsOnlyIfTheSystemKeepsThem) {
  for (const bool keeps : {true, false}) {
    Scope scope = imagined_scope();
    scope.value_size = 700;
    Planner planner(scope, {});
    explore(planner, 20, [&](const Job& job) {
      Record record = imagine(job, kNoBug);
      if (job.tries_long_values() && !keeps) record.verdict = report::RunVerdict::kUnknown;
      return record;
    });
    int tries = 0;
    std::set<std::uint32_t> sizes;
    for (const Record& record : planner.records()) {
      tries += record.job.tries_long_values() ? 1 : 0;
      if (!record.job.trials.empty()) sizes.insert(record.job.base.workload.value_size);
    }
    EXPECT_EQ(tries, keeps ? 1 : 2);
    EXPECT_EQ(sizes.contains(700), keeps);
    EXPECT_TRUE(sizes.contains(0));
  }
}

TEST(SearchPlanner, FindsAndShrinksACrashDuringTheRecoveryFromACrash) {
  Planner planner(imagined_scope(), {});
  explore(planner, 60, at_point(kRepair));
  ASSERT_THAT(planner.problems(), SizeIs(1));
  const Route& route = planner.problems().front().main();
  EXPECT_THAT(route.cause.name(), HasSubstr("at resize snap/tmp"));
  EXPECT_THAT(route.shrunk.events(), SizeIs(3));
  EXPECT_EQ(route.repeat_text(),
            "confirmed: fails in 2 of 2 further runs, and in 0 of 1 without its last fault");
  EXPECT_EQ(summarise(planner).exit_code(), 1);
}

TEST(SearchPlanner, TriesSeveralPointsOfARecoveryInOneTrialAndBlamesOne) {
  std::vector<FilePoint> recovery;
  for (const char* file : {"alpha", "beta", "gamma", "delta"})
    recovery.push_back({"create", file, fmt::format("unlink {}", file)});
  for (const Symptom& symptom : {crash("no header"), answer("lost write")}) {
    for (const FilePoint& guilty : recovery) {
      Planner planner(imagined_scope(), {});
      explore(planner, 30, [&](const Job& job) { return imagine(job, at_point(guilty), symptom, recovery); });
      const Record& failed = *std::ranges::find_if(planner.records(), &Record::failed);
      EXPECT_GE(std::ranges::count_if(failed.trial_of(failed.played.back()).events, is_in_volley), 2);
      ASSERT_THAT(planner.problems(), SizeIs(1));
      const Route& route = planner.problems().front().main();
      EXPECT_THAT(route.title(), HasSubstr("creates " + guilty.file));
      EXPECT_THAT(route.shrunk.events(), SizeIs(2)) << route.title();
      EXPECT_TRUE(route.shrunk.is_confirmed()) << route.title();
    }
  }
}

TEST(SearchPlanner, ConfirmsTheFirstProblemAtOnce) {
  Planner planner(imagined_scope(), {});
  planner.add({imagine(job_of({kKill, kPause}), after(kPause))});
  EXPECT_THAT(sentences(planner), ElementsAre("Pausing a node may lead to a lost write."));
  explore(planner, 3, after(kPause));
  EXPECT_THAT(sentences(planner), ElementsAre("Pausing a node leads to a lost write."));
  EXPECT_TRUE(planner.next({}).explores);
}

TEST(SearchPlanner, ConfirmsTheFirstProblemAtOnceThoughEachStartIsSlow) {
  Planner planner(imagined_scope(), {});
  const auto start_slowly = [](const Job& job) {
    Record record = imagine(job, after(kKill));
    record.took += seconds(30);
    return record;
  };
  planner.add({start_slowly(job_of({kKill}))});
  explore(planner, 4, start_slowly);
  EXPECT_THAT(sentences(planner), ElementsAre("Killing a node leads to a lost write."));
}

TEST(SearchPlanner, AnEasyBugIsOneProblemAndDoesNotFillTheSearch) {
  Scope scope = imagined_scope();
  scope.known = {{"power all", "lost write", "later"}};
  Planner planner(scope, {});
  explore(planner, 40, after(kPowerOfAll));
  ASSERT_THAT(sentences(planner), SizeIs(1));
  EXPECT_LT(planner.problems().front().main().failures, 10U) << "of 40 runs";
  EXPECT_EQ(summarise(planner).exit_code(), 0);
}

TEST(SearchPlanner, AnEasyBugBansNoKindOfFault) {
  Planner planner(imagined_scope(), {});
  const Bug any_pause = [](const Events& events) {
    return std::ranges::any_of(events, [](const FaultEvent& each) { return each.request.fault == "pause"; });
  };
  explore(planner, 30, any_pause);
  ASSERT_TRUE(planner.problems().front().main().shrunk.is_confirmed());
  std::set<bool> had_pause;
  explore(planner, 40, [&](const Job& job) {
    if (job.explores) had_pause.insert(any_pause(job.plan().fault_events));
    return imagine(job, any_pause);
  });
  EXPECT_THAT(had_pause, ElementsAre(false, true));
}

TEST(SearchPlanner, TriesToRepeatForAThirdOfTheTimeWhileNoProblemRepeats) {
  Planner planner(imagined_scope(), {});
  int bugs = 0;
  explore(planner, 100, [&](const Job& job) {
    Record record = imagine(job, kNoBug);
    record.sightings.push_back({0, 0, {"", {"read", "never again", ""}}, {}, false, 1});
    if (job.explores) fail(record, crash(std::string(++bugs, 'x')));
    return record;
  });
  const Summary summary = summarise(planner);
  ASSERT_LT(summary.points_tried, summary.points);
  EXPECT_NEAR(summary.of_shrinking.seconds() / summary.of_runs.seconds(), 0.33, 0.03);
  for (int i = 0; i < 5; ++i) {
    const Job near_the_end = planner.next({}, seconds(60));
    EXPECT_FALSE(near_the_end.explores);
    planner.add({imagine(near_the_end, kNoBug)});
  }
}

TEST(SearchPlanner, LeavesOutAMethodOnRequest) {
  Scope scope = imagined_scope();
  scope.without = {Method::kAimed, Method::kDense};
  Planner planner(scope, {});
  explore(planner, 15, kNoBug);
  for (const Method method : {Method::kAimed, Method::kSequence, Method::kFailover, Method::kDense})
    EXPECT_EQ(planner.experience().effort(method).trials == 0, scope.without.contains(method));
}

TEST(SearchPlanner, AReplayThatFailsInAnotherWayIsAProblemWithAPlan) {
  Planner planner(imagined_scope(), {});
  planner.add({imagine(job_of({kPause}), kAnyFault, answer("duplicate"))});
  explore(planner, 30, [](const Job& job) {
    return imagine(job, job.explores ? kNoBug : kAnyFault, answer("dirty read"));
  });
  EXPECT_THAT(sentences(planner), UnorderedElementsAre("Pausing a node may lead to a duplicate.",
                                                       "Pausing a node leads to a dirty read."));
}

TEST(SearchPlanner, TwoBugsWithTheSameLastWordsAreTwoProblems) {
  Planner planner(imagined_scope(), {});
  const Bug either = [](const Events& events) {
    return at_point(kAppend)(events) || at_point(kRepair)(events);
  };
  explore(planner, 120, [&](const Job& job) { return imagine(job, either, crash("gap in the log")); });
  EXPECT_THAT(sentences(planner),
              UnorderedElementsAre(HasSubstr("writes log"), HasSubstr("resizes snap/tmp")));
}

TEST(SearchPlanner, ARemovedFaultHandsItsTargetOn) {
  Events events =
      job_of({{"clock", "jump-back", "leader"}, {"packets", "delay", "all"}, {"pause", "", "that-node"}})
          .plan()
          .fault_events;
  EXPECT_EQ(without(events, 0, 1, {}).back().request.target, "leader");
  events.back().trigger = {.kind = NodeEventKind::kFileCall, .node = "that-node", .point = kAppend};
  EXPECT_EQ(without(events, 0, 1, {}).back().trigger->node, "leader");
}

TEST(SearchPlanner, ASendThatWasSeenOnlyTwiceIsNoPointOfItsOwn) {
  Planner planner(imagined_scope(), {});
  Record record = imagine(job_of({kKill}), kNoBug);
  record.sightings = {{0, 0, {"", {"send", "peers", "*xzh*Kk"}}, {}, false, 2},
                      {0, 0, {"", {"send", "peers", "*vote"}}, {}, false, 3}};
  planner.add({record});
  std::vector<std::string> names;
  for (const auto& [point, entry] : planner.catalogue().entries()) names.push_back(point.name());
  EXPECT_THAT(names, ElementsAre("send to peers", "send *vote to peers"));
}

TEST(SearchPlanner, APlanThatShowsTwoSymptomsIsOneProblem) {
  Planner planner(imagined_scope(), {});
  explore(planner, 20, [](const Job& job) {
    Record record = imagine(job, after(kPowerOfAll));
    if (record.failed()) fail(record, crash("bad checksum"));
    return record;
  });
  ASSERT_THAT(sentences(planner), ElementsAre(HasSubstr("leads to a lost write")));
  EXPECT_THAT(planner.problems().front().routes.back().title(), HasSubstr("leads to a crash"));
}

TEST(SearchPlanner, AKnownProblemHidesNoOtherSymptom) {
  for (const auto& [known, first, second] :
       {std::tuple("lost write", answer("lost write"), answer("stale read")),
        std::tuple("crash in disk full", crash("disk full"), crash("segfault"))}) {
    Scope scope = imagined_scope();
    scope.known = {{"*", known, "later"}};
    Planner planner(scope, {});
    planner.add({imagine(job_of({kKill}), kAnyFault, first)});
    EXPECT_EQ(summarise(planner).known, 1U);
    planner.add({imagine(job_of({kKill}), kAnyFault, second)});
    EXPECT_EQ(summarise(planner).problems, 2U);
    EXPECT_EQ(summarise(planner).exit_code(), 1);
  }
}

TEST(SearchPlanner, AKnownProblemHidesNoOtherFault) {
  Scope scope = imagined_scope();
  scope.known = {{"kill one", "lost write", "later"}};
  for (const std::vector<FaultRequest>& others : {std::vector{kPowerOfAll}, {kKill, kPause}}) {
    Planner planner(scope, {});
    planner.add({imagine(job_of({kKill}), kAnyFault)});
    explore(planner, 1, kAnyFault);
    ASSERT_TRUE(planner.problems().front().main().shrunk.has_repeated);
    ASSERT_EQ(summarise(planner).known, 1U);
    planner.add({imagine(job_of(others), after(others.back()))});
    EXPECT_EQ(summarise(planner).exit_code(), 1);
  }
}

TEST(SearchPlanner, AFailureIsKnownOnlyIfEachRoundThatItMayComeFromIs) {
  for (const std::size_t first : {0U, 4U}) {
    Scope scope = imagined_scope();
    scope.known = {{"kill one", "lost write", "later"}};
    Planner planner(scope, {});
    Record record = imagine(job_of({kKill, kKill, kPause, kKill, kKill}), kNoBug);
    Symptom lost = answer("lost write");
    lost.since = record.played[first].began;
    fail(record, lost);
    planner.add({record});
    EXPECT_EQ(summarise(planner).known, first == 0 ? 0U : 1U);
  }
}

TEST(SearchPlanner, WhatNeedsNoFaultHidesNoOtherProblem) {
  Planner planner(imagined_scope(), {});
  explore(planner, 60, [](const Job& job) {
    Record record = imagine(job, after(kPowerOfAll));
    if (!record.failed()) fail(record, answer("stale read"));
    return record;
  });
  EXPECT_THAT(sentences(planner),
              UnorderedElementsAre("The load alone leads to a stale read.",
                                   "Cutting the power of all nodes leads to a lost write."));
}

TEST(SearchPlanner, BlamesNoFaultForWhatTimeAloneDoes) {
  Planner planner(imagined_scope(), {});
  explore(planner, 40, [](const Job& job) {
    Record record = imagine(job, kNoBug);
    if (record.load < seconds(11)) return record;
    fail(record, answer("lost write"));
    record.symptoms.back().at = seconds(11);
    return record;
  });
  EXPECT_THAT(sentences(planner), ElementsAre("The load alone leads to a lost write."));
}

TEST(SearchPlanner, AFailureIsKnownOnlyByWhatItShrinksTo) {
  Scope scope = imagined_scope();
  scope.known = {{"kill one + pause one", "lost write", "later"}};
  Planner planner(scope, {});
  Job job = job_of({kKill, kPause});
  job.trials = {{followed_by(job.trials[0].events, job.trials[1].events)}};
  planner.add({imagine(job, after(kPause))});
  explore(planner, 8, after(kPause));
  ASSERT_THAT(sentences(planner), ElementsAre("Pausing a node leads to a lost write."));
  EXPECT_EQ(summarise(planner).exit_code(), 1);
}

TEST(SearchPlanner, ABugThatAnySilenceShowsIsOneProblem) {
  Planner planner(imagined_scope(), {});
  explore(planner, 60, Bug([](const Events& events) {
            return std::ranges::any_of(events, [](const FaultEvent& event) {
              return event.request.fault == "pause" || event.request.fault == "partition";
            });
          }));
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_TRUE(planner.problems().front().main().shrunk.is_confirmed());
}

TEST(SearchPlanner, BlamesTheTrialInWhichTheLostWriteWasAcknowledged) {
  Planner planner(imagined_scope(), {});
  Record record = imagine(job_of({kPause, kPowerOfAll, kPause, kKill}), kNoBug);
  Symptom lost = answer("lost write");
  lost.since = record.played[1].began;
  fail(record, lost);
  planner.add({record});
  EXPECT_THAT(sentences(planner), ElementsAre("Cutting the power of all nodes may lead to a lost write."));
}

TEST(SearchPlanner, TheSameFaultsInTwoWorkloadsAreOneProblem) {
  Scope scope = imagined_scope();
  scope.bases.push_back(scope.bases.front());
  scope.bases.back().workload.name = "set";
  Planner planner(scope, {});
  explore(planner, 40, after(kPowerOfAll));
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_THAT(planner.problems().front().routes, SizeIs(2));
}

TEST(SearchPlanner, ANodeThatStopsOnPurposeIsNoProblem) {
  Planner planner(imagined_scope(), {});
  Record record = imagine(job_of({kKill}), kNoBug);
  record.symptoms.push_back({Symptom::Kind::kStop, "stop", "", record.load, {}, NodeId(1), "cannot sync"});
  planner.add({record});
  EXPECT_THAT(planner.problems(), SizeIs(0));
}

TEST(SearchPlanner, QuotesOnlyLinesThatNoPassingRunHas) {
  Planner planner(imagined_scope(), {});
  Record failed = imagine(job_of({kKill}), kAnyFault);
  failed.odd_lines = {{{NodeId(1), "starting"}, 1, failed.load},
                      {{NodeId(1), "gap in the log"}, 2, failed.load}};
  Record passed = imagine(job_of({kPause}), kNoBug);
  passed.shapes = {1};
  planner.add({failed, passed});
  const auto lines = planner.problems().front().main().telling_lines(planner.experience());
  ASSERT_THAT(lines, SizeIs(1));
  EXPECT_EQ(lines.front().text, "gap in the log");
}

TEST(SearchPlanner, ProvesLittleIfNoPointWasTried) {
  Planner planner(imagined_scope(), {});
  explore(planner, 10, [](const Job& job) {
    Record record = imagine(job, kNoBug);
    for (Played& played : record.played) {
      for (Injected& fault : played.faults) fault.had_effect = false;
    }
    return record;
  });
  EXPECT_EQ(summarise(planner).decided, 10U);
  EXPECT_EQ(summarise(planner).exit_code(), 2);
}

TEST(SearchPlanner, RunsWithoutAVerdictProveNothing) {
  Planner planner(imagined_scope(), {});
  explore(planner, 10, [](const Job& job) {
    Record record = imagine(job, kNoBug);
    record.verdict = report::RunVerdict::kVacuous;
    return record;
  });
  EXPECT_EQ(summarise(planner).points_tried, 0U);
  EXPECT_EQ(summarise(planner).exit_code(), 2);
}

TEST(SearchPlanner, RefusesARecordThatLacksItsFaults) {
  Record record = imagine(job_of({kKill}), kNoBug);
  EXPECT_TRUE(parse_record(print_record(record), std::nullopt).ok());
  record.played.front().faults.front().event = 1;
  EXPECT_FALSE(parse_record(print_record(record), std::nullopt).ok());
}

TEST(SearchPlanner, KeepsAFailureThatNeverRepeats) {
  Planner planner(imagined_scope(), {});
  int trials = 0;
  explore(planner, 40, Bug([&](const Events&) { return ++trials == 3; }));
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_EQ(planner.problems().front().main().repeat_text(), "seen once");
  EXPECT_EQ(summarise(planner).exit_code(), 1);
}

TEST(SearchPlanner, RepeatsTheFaultsOfAPlanThatSeldomFails) {
  Planner planner(imagined_scope(), {});
  int crashes = 0;
  explore(planner, 60,
          Bug([&](const Events& events) { return at_point(kAppend)(events) && ++crashes % 4 == 0; }));
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_GE(planner.problems().front().main().shrunk.job.times, 4U);
  EXPECT_TRUE(planner.problems().front().main().shrunk.is_confirmed());
}

TEST(SearchPlanner, TargetsTheLeaderOnlyOnceItHasSeenOne) {
  Scope scope = imagined_scope();
  scope.repertoire.requests.push_back({"pause", "", "leader"});
  for (const bool has_leader : {false, true}) {
    Planner planner(scope, {});
    std::set<std::string> steps;
    explore(planner, 15, [&](const Job& job) {
      for (const FaultEvent& event : job.plan().fault_events) steps.insert(step_of(event));
      Record record = imagine(job, kNoBug);
      record.had_leader = has_leader;
      return record;
    });
    EXPECT_EQ(steps.contains("pause of leader"), has_leader);
  }
}

TEST(SearchPlanner, ShardsTryDifferentPoints) {
  std::map<Point, int> shards_of;
  for (const std::uint32_t shard : {0U, 1U}) {
    Scope scope = imagined_scope();
    scope.shard = shard;
    scope.shards = 2;
    Planner planner(scope, {});
    explore(planner, 20, kNoBug);
    for (const auto& [point, entry] : planner.catalogue().entries())
      shards_of[point] += entry.tries.empty() ? 0 : 1;
  }
  EXPECT_EQ(shards_of.at({"", kAppend}), 1);
  EXPECT_EQ(shards_of.at({"", kInstall}), 1);
}

TEST(SearchPlanner, ContinuesFromItsPrintedRecords) {
  Planner first(imagined_scope(), {});
  while (first.problems().empty() && first.records().size() < 100) explore(first, 1, at_point(kRepair));
  explore(first, 1, at_point(kRepair));
  std::vector<Record> records;
  for (const Record& record : first.records()) {
    const Result<Record> read = parse_record(print_record(record), std::nullopt);
    ASSERT_TRUE(read.ok()) << read.error().message;
    records.push_back(*read);
  }
  Planner second(imagined_scope(), {});
  second.add(records);
  EXPECT_EQ(summarise(second).text(), summarise(first).text());
  EXPECT_THAT(sentences(second), Contains(sentences(first).front()));
  const Job next = second.next({});
  EXPECT_FALSE(next.explores);
  EXPECT_EQ(next.key(), first.next({}).key());
}

}  // namespace
}  // namespace ordeal::search
