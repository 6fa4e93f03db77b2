// Unclear trials: when they are played again, and what clears them.

#include "tools/search/doubts.h"

#include "tests/tools/search/imagined_search.h"
#include "tools/search/summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::search {
namespace {

using ::testing::SizeIs;
using namespace imagined;

TEST(SearchDoubts, PlaysAnUnclearTrialAgainAlone) {
  for (const bool stays_unclear : {false, true}) {
    Planner planner(imagined_scope(), {});
    explore(planner, 10, kNoBug);
    ASSERT_EQ(summarise(planner).exit_code(), 0);
    Record record = imagine(job_of({kKill, kPause, kKill}), kNoBug);
    record.played[1].doubt = "Ordeal itself was stalled";
    planner.add({*parse_record(print_record(record), std::nullopt)});
    EXPECT_THAT(summarise(planner).text(), ::testing::StartsWith("No verdict"));
    int repetitions = 0;
    explore(planner, 4, [&](const Job& job) {
      Record again = imagine(job, kNoBug);
      if (job.plan().fault_events != job_of({kPause}).plan().fault_events) return again;
      ++repetitions;
      again.played[0].doubt = stays_unclear ? "no recovery was seen" : "";
      return again;
    });
    EXPECT_EQ(repetitions, stays_unclear ? 2 : 1);
    EXPECT_EQ(summarise(planner).exit_code(), stays_unclear ? 2 : 0);
    ASSERT_THAT(planner.doubts(), SizeIs(stays_unclear ? 1 : 0));
    if (stays_unclear) {
      EXPECT_EQ(planner.doubts().front().text(), "pause: no recovery was seen");
    }
  }
}

TEST(SearchDoubts, ARepetitionWhoseFaultsHadNoEffectClearsNoDoubt) {
  Planner planner(imagined_scope(), {});
  Record record = imagine(job_of({kPause}), kNoBug);
  record.played[0].doubt = "no recovery was seen";
  planner.add({record});
  Record again = imagine(planner.next({}), kNoBug);
  again.played[0].faults[0].had_effect = false;
  planner.add({again});
  ASSERT_THAT(planner.doubts(), SizeIs(1));
  EXPECT_EQ(planner.doubts().front().text(), "pause: no recovery was seen");
}

TEST(SearchDoubts, ARepetitionInWhichOneKindOfFaultMissedClearsNoDoubt) {
  Planner planner(imagined_scope(), {});
  Job job = job_of({kPause});
  job.trials[0].events = followed_by(job.trials[0].events, job_of({kKill}).trials[0].events);
  Record record = imagine(job, kNoBug);
  record.played[0].doubt = "no recovery was seen";
  planner.add({record});
  Record again = imagine(planner.next({}), kNoBug);
  again.played[0].faults[1].had_effect = false;
  planner.add({again});
  EXPECT_THAT(planner.doubts(), SizeIs(1));
}

TEST(SearchDoubts, AFailureClearsOnlyTheUnclearTrialsThatItsRunReached) {
  Planner planner(imagined_scope(), {});
  Record lost;
  lost.job = job_of({kKill, kPause});
  lost.was_cut_off = true;
  lost.says = "no result";
  planner.add({lost});
  planner.add({imagine(planner.next({}), after(kKill))});
  ASSERT_THAT(planner.doubts(), SizeIs(1));
  EXPECT_EQ(planner.doubts().front().text(), "pause: no result");
}

TEST(SearchDoubts, ContinuingGivesAnUnclearTrialNewRepetitions) {
  Planner first(imagined_scope(), {});
  const auto stay_unclear = [](const Job& job) {
    Record record = imagine(job, kNoBug);
    record.played[0].doubt = "no recovery was seen";
    return record;
  };
  first.add({stay_unclear(job_of({kPause}))});
  explore(first, 2, stay_unclear);
  ASSERT_FALSE(is_repetition(first.next({})));
  Planner second(imagined_scope(), {});
  second.add({first.records().begin(), first.records().end()});
  explore(second, 1, kNoBug);
  EXPECT_THAT(second.doubts(), SizeIs(0));
}

}  // namespace
}  // namespace ordeal::search
