// The search's decisions, on an imagined system whose file calls and bugs are known.

#include "controller/search/planner.h"
#include "controller/search/summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <set>
#include <tuple>

namespace ordeal::search {
namespace {

using ::testing::SizeIs;

const FilePoint kAppend{"write", "log", "start"};
const FilePoint kInstall{"rename", "snap/#", "create snap/tmp"};
const FilePoint kRepair{"resize", "snap/tmp", "start"};

/// Whether the system fails in a round, given the events that took place.
using Bug = std::function<bool(const std::vector<FaultEvent>&)>;

bool crashes_at(const FaultEvent& event, const FilePoint& point) {
  return event.trigger && event.trigger->point == point;
}

/// It installs a snapshot after a long outage, and repairs that file after a crash while it does.
std::vector<FilePoint> points_after(const std::vector<FaultEvent>& events) {
  std::vector<FilePoint> points = {kAppend};
  for (const FaultEvent& event : events) {
    if (event.request.fault == "kill" && event.length > seconds(5)) points.push_back(kInstall);
    if (crashes_at(event, kInstall)) points.push_back(kRepair);
  }
  return points;
}

Record imagine(const Job& job, const Bug& bug) {
  Record record;
  record.job = job;
  record.verdict = report::RunVerdict::kValid;
  record.took = record.load = kLeadIn + length_of(job.rounds);
  std::size_t number = 0;
  for (std::size_t r = 0; r < job.rounds.size() && !record.failed(); ++r) {
    std::vector<FaultEvent> happened;
    for (const FaultEvent& event : job.rounds[r].events) {
      ++number;
      if (event.trigger && std::ranges::count(points_after(happened), event.trigger->point) == 0) continue;
      if (event.trigger) record.hits.push_back({number - 1, record.start_of(r) + event.at, {}});
      happened.push_back(event);
    }
    const Duration late = job.rounds[r].length - milliseconds(500);
    for (const FilePoint& point : points_after(happened))
      record.sightings.push_back(
          {r, point, point == kAppend ? Duration() : late, kNoNode, point == kAppend ? 500U : 1U});
    if (!bug(happened)) continue;
    record.verdict = report::RunVerdict::kInvalid;
    record.symptom = "lost write";
    record.symptom_at = record.start_of(r) + late;
  }
  return record;
}

Scope imagined_scope() {
  Plan base = default_plan();
  base.nodes = 3;
  return {{lay_out(base, {})},
          {3,
           true,
           {{"kill", "", "one"}, {"power", "", "all"}, {"pause", "", "one"}, {"partition", "halves", ""}}}};
}

void explore(Planner& planner, int runs, const Bug& bug) {
  for (int i = 0; i < runs; ++i) {
    const Job job = planner.next({});
    const Status fits = check_plan(lay_out(job.base, job.rounds));
    ASSERT_TRUE(fits.ok()) << fits.error().message;
    planner.add({imagine(job, bug)});
  }
}

bool breaks_in_recovery(const std::vector<FaultEvent>& events) {
  return std::ranges::any_of(events, [](const FaultEvent& event) { return crashes_at(event, kRepair); });
}

TEST(SearchPlanner, TriesEveryPointOfACorrectSystem) {
  Planner planner(imagined_scope(), {});
  explore(planner, 30, [](const auto&) { return false; });
  const Summary summary = summarise(planner);
  EXPECT_EQ(summary.points, 3U);
  EXPECT_EQ(summary.points_tried, 3U);
  EXPECT_EQ(summary.exit_code(), 0);
}

TEST(SearchPlanner, FindsAndShrinksACrashDuringTheRecoveryFromACrash) {
  Planner planner(imagined_scope(), {});
  explore(planner, 120, breaks_in_recovery);
  ASSERT_THAT(planner.problems(), SizeIs(1));
  const Problem& problem = planner.problems().front();
  EXPECT_EQ(problem.cause.name(), "kill at resize snap/tmp");
  ASSERT_THAT(problem.shrunk.job.rounds, SizeIs(1));
  EXPECT_THAT(problem.shrunk.job.rounds.front().events, SizeIs(3));
  EXPECT_EQ(problem.repeat_text(), "fails in 5 of 5 runs, and in 0 of 5 without its last fault");
  EXPECT_EQ(summarise(planner).exit_code(), 1);
}

TEST(SearchPlanner, AnEasyBugIsOneProblemAndDoesNotFillTheSearch) {
  Scope scope = imagined_scope();
  scope.known = {"power all"};
  Planner planner(scope, {});
  explore(planner, 100, [](const std::vector<FaultEvent>& events) {
    return std::ranges::count(events, request_of(Crash::kPowerAll), &FaultEvent::request) > 0;
  });
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_EQ(planner.problems().front().cause.name(), "power all");
  EXPECT_LT(planner.problems().front().failures, 5U);
  EXPECT_EQ(summarise(planner).exit_code(), 0);
}

TEST(SearchPlanner, AKnownProblemHidesNoOtherSymptom) {
  using Symptoms = std::tuple<std::string, std::optional<std::string>, std::optional<std::string>>;
  for (const auto& [known, first, second] :
       {Symptoms{"lost write", {}, {}}, Symptoms{"crash: disk full", "disk full", "segfault"}}) {
    Scope scope = imagined_scope();
    scope.known = {known};
    Planner planner(scope, {});
    Record record = imagine(
        {1, true, scope.bases.front(), {make_round("", {{{}, kBrief, {"kill", "", "n1"}}}, seconds(2))}},
        [](const auto&) { return true; });
    record.last_words = first;
    planner.add({record});
    EXPECT_EQ(summarise(planner).known, 1U);
    record.symptom = "stale read";
    record.last_words = second;
    planner.add({record});
    EXPECT_EQ(summarise(planner).problems, 2U);
    EXPECT_EQ(summarise(planner).exit_code(), 1);
  }
}

TEST(SearchPlanner, AKnownProblemHidesNoOtherFault) {
  Scope scope = imagined_scope();
  scope.known = {"kill"};
  const auto round = [](FaultRequest request) {
    return make_round("", {{{}, kBrief, std::move(request)}}, seconds(2));
  };
  const Round kill = round({"kill", "", "n1"});
  for (const std::vector<Round>& others :
       {std::vector{round({"power", "", "all"})}, {kill, round({"pause", "", "n1"})}}) {
    Planner planner(scope, {});
    const auto fail = [&](const Job& job) {
      Record record = imagine(job, [](const auto&) { return true; });
      record.symptom_at = record.load;
      planner.add({record});
    };
    fail({1, true, scope.bases.front(), {kill}});
    fail(planner.next({}));
    ASSERT_TRUE(planner.problems().front().shrunk.has_repeated);
    ASSERT_EQ(summarise(planner).known, 1U);
    fail({3, true, scope.bases.front(), others});
    EXPECT_EQ(summarise(planner).exit_code(), 1);
  }
}

TEST(SearchPlanner, WhatNeedsNoFaultHidesNoOtherProblem) {
  Planner planner(imagined_scope(), {});
  for (int i = 0; i < 80; ++i) {
    Record record = imagine(planner.next({}), [](const std::vector<FaultEvent>& events) {
      return std::ranges::count(events, request_of(Crash::kPowerAll), &FaultEvent::request) > 0;
    });
    if (!record.failed()) record.symptom = "stale read";
    record.verdict = report::RunVerdict::kInvalid;
    planner.add({record});
  }
  std::map<std::string, std::string> symptoms;
  for (const Problem& problem : planner.problems())
    symptoms[problem.cause.name()] = problem.shrunk.example->symptom;
  EXPECT_EQ(symptoms,
            (std::map<std::string, std::string>{{"no fault", "stale read"}, {"power all", "lost write"}}));
}

TEST(SearchPlanner, ABugThatAnySilenceShowsIsOneProblem) {
  Planner planner(imagined_scope(), {});
  explore(planner, 100, [](const std::vector<FaultEvent>& events) {
    return std::ranges::any_of(events, [](const FaultEvent& event) {
      return event.request.fault == "pause" || event.request.fault == "partition";
    });
  });
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_GT(planner.problems().front().failures, 1U);
}

TEST(SearchPlanner, AWrongAnswerMayComeFromAnEarlierRound) {
  Planner planner(imagined_scope(), {});
  const Bug bug = [](const std::vector<FaultEvent>& events) {
    return std::ranges::any_of(events, [](const FaultEvent& event) { return crashes_at(event, kInstall); });
  };
  explore(planner, 60, bug);
  ASSERT_THAT(planner.problems(), SizeIs(1));
  Job job = planner.problems().front().shrunk.job;
  job.explores = true;
  job.rounds.push_back(make_round("", {{{}, seconds(1), {"pause", "", "one"}}}, seconds(2)));
  Record late = imagine(job, bug);
  late.symptom_at = late.load;
  planner.add({late});
  EXPECT_THAT(planner.problems(), SizeIs(1));
}

TEST(SearchPlanner, SuspendsTheLeaderUnderEveryWorkload) {
  Scope scope = imagined_scope();
  scope.repertoire.requests.push_back({"pause", "", "leader"});
  scope.bases.push_back(scope.bases.front());
  scope.bases.back().workload.name = "set";
  Planner planner(scope, {});
  std::set<std::string> workloads;
  for (int i = 0; i < 14; ++i) {
    const Job job = planner.next({});
    Record record = imagine(job, [&](const std::vector<FaultEvent>& events) {
      const auto pause = std::ranges::find(events, FaultRequest{"pause", "", "leader"}, &FaultEvent::request);
      const auto hides_election = [&](const FaultEvent& cut) {
        return cut.request == FaultRequest{"partition", "isolate-one", "leader"} && cut.at < pause->at &&
               pause->at < end_of(cut) && end_of(cut) < end_of(*pause);
      };
      if (pause != events.end() && std::ranges::any_of(events, hides_election))
        workloads.insert(job.base.workload.name);
      return false;
    });
    record.had_leader = true;
    planner.add({record});
  }
  EXPECT_THAT(workloads, SizeIs(2));
}

TEST(SearchPlanner, ProvesLittleIfNoPointWasTried) {
  Planner planner(imagined_scope(), {});
  for (int i = 0; i < 10; ++i) {
    Record record = imagine(planner.next({}), [](const auto&) { return false; });
    record.hits.clear();
    planner.add({record});
  }
  EXPECT_EQ(summarise(planner).decided, 10U);
  EXPECT_EQ(summarise(planner).exit_code(), 2);
}

TEST(SearchPlanner, RefusesARecordWithoutRounds) {
  Record record;
  record.job = {1, true, imagined_scope().bases.front(), {}};
  EXPECT_FALSE(parse_record(print_record(record), "").ok());
  record.job.rounds = {{kSteadyScene, {}, Duration()}};
  EXPECT_FALSE(parse_record(print_record(record), "").ok());
}

TEST(SearchPlanner, KeepsAFailureThatNeverRepeats) {
  Planner planner(imagined_scope(), {});
  int rounds = 0;
  explore(planner, 40, [&](const auto&) { return ++rounds == 3; });
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_EQ(planner.problems().front().repeat_text(), "seen once");
  EXPECT_EQ(summarise(planner).exit_code(), 1);
}

TEST(SearchPlanner, RepeatsTheRoundsOfAPlanThatSeldomFails) {
  Planner planner(imagined_scope(), {});
  int crashes = 0;
  explore(planner, 150, [&](const std::vector<FaultEvent>& events) {
    return events.size() == 1 && crashes_at(events.front(), kAppend) && ++crashes % 3 == 0;
  });
  ASSERT_THAT(planner.problems(), SizeIs(1));
  EXPECT_GT(planner.problems().front().shrunk.times, 1U);
  EXPECT_EQ(planner.problems().front().shrunk.repeats.failed, 5U);
}

TEST(SearchPlanner, TargetsTheLeaderOnlyOnceItHasSeenOne) {
  Scope scope = imagined_scope();
  scope.repertoire.requests.push_back({"pause", "", "leader"});
  for (const bool has_leader : {false, true}) {
    Planner planner(scope, {});
    bool targets_leader = false;
    for (int i = 0; i < 30; ++i) {
      Record record = imagine(planner.next({}), [&](const std::vector<FaultEvent>& events) {
        for (const FaultEvent& event : events) targets_leader |= event.request.target == "leader";
        return false;
      });
      record.had_leader = has_leader;
      planner.add({record});
    }
    EXPECT_EQ(targets_leader, has_leader);
  }
}

TEST(SearchPlanner, ShardsTryDifferentPoints) {
  std::map<FilePoint, int> shards_of;
  for (const std::uint32_t shard : {0U, 1U}) {
    Scope scope = imagined_scope();
    scope.shard = shard;
    scope.shards = 2;
    Planner planner(scope, {});
    explore(planner, 30, [](const auto&) { return false; });
    for (const auto& [point, entry] : planner.catalogue().entries())
      shards_of[point] += entry.hits() > 0 ? 1 : 0;
  }
  EXPECT_EQ(shards_of.at(kAppend), 1);
  EXPECT_EQ(shards_of.at(kInstall), 1);
}

TEST(SearchPlanner, ContinuesFromItsPrintedRecords) {
  Planner first(imagined_scope(), {});
  while (first.problems().empty() && first.records().size() < 100) explore(first, 1, breaks_in_recovery);
  explore(first, 2, breaks_in_recovery);
  std::vector<Record> records;
  for (const Record& record : first.records()) {
    const Result<Record> read = parse_record(print_record(record), "");
    ASSERT_TRUE(read.ok()) << read.error().message;
    records.push_back(*read);
  }
  Planner second(imagined_scope(), {});
  second.add(records);
  EXPECT_EQ(summarise(second).text(), summarise(first).text());
  const Job next = second.next({});
  EXPECT_FALSE(next.explores);
  EXPECT_EQ(next.key(), first.next({}).key());
}

TEST(SearchPlanner, RunsWithoutAVerdictProveNothing) {
  Planner planner(imagined_scope(), {});
  for (int i = 0; i < 10; ++i) {
    Record record = imagine(planner.next({}), [](const auto&) { return false; });
    record.verdict = report::RunVerdict::kVacuous;
    planner.add({record});
  }
  EXPECT_EQ(summarise(planner).points_tried, 0U);
  EXPECT_EQ(summarise(planner).exit_code(), 2);
}

TEST(FilePoint, HasTheSameNameInEveryRun) {
  EXPECT_EQ(file_pattern("wal/0000000000000001-00000000000004d2.wal"), "wal/#-#.wal");
  EXPECT_EQ(file_pattern("version-2/currentEpoch.tmp"), "version-#/currentEpoch.tmp");
  EXPECT_EQ(file_pattern("ib_logfile0"), "ib_logfile#");
  EXPECT_EQ(file_pattern("raft/S-xKq7PbWz/tav.idx"), "raft/S-#/tav.idx");
  EXPECT_EQ(file_pattern("db/#.log"), "db/#.log");
  for (const std::string random : {"mgWIEG", "SBgw12", "soa1xr", "X123MQ"})
    EXPECT_EQ(file_pattern("sentinel.conf." + random), "sentinel.conf.#");
  EXPECT_EQ(file_pattern("raftDB/nodeId"), "raftDB/nodeId");
  EXPECT_EQ(file_pattern("Table1/LOG001.backup"), "Table#/LOG#.backup");
  EXPECT_TRUE((FilePoint{"", "snap/17", ""}.matches(kInstall)));
  EXPECT_TRUE((FilePoint{"rename", "s*p/*", "create *"}.matches(kInstall)));
  EXPECT_FALSE((FilePoint{"rename", "*.tmp", ""}.matches(kInstall)));
  EXPECT_FALSE((FilePoint{"sync", "", ""}.matches(kInstall)));
}

}  // namespace
}  // namespace ordeal::search
