// The load is watched while it goes on, and ends at the first violation when the plan says so.

#include "controller/run/run_loop.h"

#include "tests/controller/run/fake_cluster.h"
#include "workloads/catalog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::testing {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

/// The first read that is a lie is that of 2 s: what was overwritten at 1.5 s.
Plan scripted_plan() {
  Plan plan = short_plan();
  plan.stop_at_violation = true;
  plan.workload = WorkloadPlan();
  plan.workload.name = "script";
  plan.workload.operations = {{seconds(1), 0, "write", "a", "x"},
                              {milliseconds(1500), 0, "write", "a", "y"},
                              {seconds(2), 1, "read", "a", Value()},
                              {seconds(3), 2, "read", "a", Value()}};
  return plan;
}

TEST(StopAtViolation, EndsTheLoadWithTheStaleRead) {
  Script script;
  script.stale_from = seconds(2);
  const Ran ran = drive(scripted_plan(), 1, script);
  ASSERT_TRUE(check_well_formed(ran.history).ok());
  const auto& violation = ran.summary.progress.violation;
  ASSERT_TRUE(violation);
  EXPECT_EQ(violation->what, "stale read");
  EXPECT_EQ(violation->answer.value, Value("x"));
  EXPECT_EQ(ran.history.at(violation->answer.index), violation->answer);
  // The heal is asked for in the same step.
  const Op& next = ran.history.at(violation->answer.index + 1);
  EXPECT_EQ(next.f, "heal");
  EXPECT_EQ(next.time, violation->answer.time);
  EXPECT_TRUE(ran.summary.stopped_at_violation);
  EXPECT_TRUE(ran.summary.healed);
  EXPECT_EQ(ran.history.back().f, "read") << "final reads";
  EXPECT_EQ(ran.finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(ran.notes, Contains("violation at " + to_text(*violation)));
}

TEST(StopAtViolation, IsNotVacuousForBeingShort) {
  Plan plan = scripted_plan();
  plan.expect_operations = 1000;
  plan.fault_events.push_back({seconds(3), seconds(1), {"kill", "", "one"}});
  plan.expect_faults = 1;
  Script script;
  script.stale_from = seconds(2);
  EXPECT_THAT(drive(plan, 1, script).summary.vacuous, IsEmpty());
  EXPECT_THAT(drive(plan, 1).summary.vacuous, Not(IsEmpty()));
}

TEST(StopAtViolation, OtherwiseTheRunOnlySaysIt) {
  Script script;
  script.stale_from = seconds(2);
  Plan plan = scripted_plan();
  const Ran stopped = drive(plan, 1, script);
  plan.stop_at_violation = false;
  const Ran whole = drive(plan, 1, script);
  EXPECT_FALSE(whole.summary.stopped_at_violation);
  EXPECT_EQ(whole.summary.progress.elapsed, seconds(5));
  ASSERT_TRUE(whole.summary.progress.violation);
  const auto last = whole.summary.progress.violation->answer.index;
  EXPECT_EQ(stopped.summary.progress.violation->answer.index, last);
  EXPECT_TRUE(std::equal(whole.history.begin(), whole.history.begin() + last, stopped.history.begin()));
}

TEST(StopAtViolation, SaysOnceWhatCannotBeWatched) {
  Script script;
  script.stale_of_1000 = 500;
  Plan plan = short_plan();
  plan.stop_at_violation = true;
  plan.workload.unique_values = false;
  const Ran ran = drive(plan, 1, script);
  EXPECT_EQ(std::count_if(ran.notes.begin(), ran.notes.end(),
                          [](const std::string& note) { return note.starts_with("no live checking: "); }),
            1);
  EXPECT_FALSE(ran.summary.progress.violation);
  EXPECT_EQ(ran.finding.verdict, Verdict::kInvalid);

  plan = scripted_plan();
  plan.workload.operations[1].value = "x";
  EXPECT_THAT(drive(plan, 1).notes,
              Contains(HasSubstr(R"(no live checking: key "a" gets the value "x" more than once)")));
}

/// The first event from which on the checker finds the history invalid.
std::optional<std::int64_t> first_by_cutting(const History& history) {
  const auto workload = make_workload(WorkloadOptions()).value();
  const auto checker = std::move(workload->checkers().at(0));
  const auto first = std::partition_point(history.begin(), history.end(), [&](const Op& last) {
    const History part(history.begin(), history.begin() + last.index + 1);
    return checker->check(part, Budget{}).verdict != Verdict::kInvalid;
  });
  return first == history.end() ? std::nullopt : std::optional(first->index);
}

TEST(StopAtViolation, IsWhereTheCheckersWouldHaveFoundIt) {
  int found = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    Script script;
    script.stale_of_1000 = rng.chance(3, 4) ? static_cast<std::uint32_t>(rng.between(1, 5)) : 0;
    script.lose_of_1000 = static_cast<std::uint32_t>(rng.below(30));
    Plan plan = short_plan();
    plan.workload.operations_per_key = static_cast<std::uint32_t>(rng.between(20, 400));
    plan.stop_at_violation = rng.chance(1, 2);
    const Ran ran = drive(plan, seed, script);
    const auto& violation = ran.summary.progress.violation;
    const std::optional<std::int64_t> first = first_by_cutting(ran.history);
    const auto heal =
        std::find_if(ran.history.begin(), ran.history.end(), [](const Op& op) { return op.f == "heal"; });
    // Final reads are left to the checkers.
    if (violation || (first && *first < heal->index)) {
      ASSERT_TRUE(violation);
      EXPECT_EQ(violation->answer.index, first);
    }
    EXPECT_EQ(ran.summary.stopped_at_violation, plan.stop_at_violation && violation);
    if (violation) ++found;
  }
  EXPECT_GT(found, 10);
  EXPECT_LT(found, 50);
}

}  // namespace
}  // namespace ordeal::testing
