// What measurements rely on in the run loop: phases, standing faults and counts.

#include "controller/run/counts.h"
#include "controller/run/run_loop.h"
#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

std::string phase_names(const Ran& ran) {
  std::string names;
  for (const PhaseTime& time : ran.summary.phases) names += std::string(to_text(time.phase)) + ";";
  return names;
}

Plan plan_with_standing_faults() {
  Plan plan = short_plan();
  plan.standing_faults = {{"packets", "delay", "all"}, {"disk", "slow", "n2"}};
  plan.expect_faults = 0;
  return plan;
}

TEST(RunPhases, FollowEachOtherWithoutGapsAndTheLoadHasItsExactLength) {
  const Ran ran = drive(short_plan(), 1);
  ASSERT_EQ(phase_names(ran), "starting;load;healing;final reads;done;");
  const std::vector<PhaseTime>& phases = ran.summary.phases;
  for (std::size_t i = 1; i < phases.size(); ++i) EXPECT_EQ(phases[i].from, phases[i - 1].to);
  EXPECT_EQ(phases[1].to - phases[1].from, short_plan().time_limit);
}

TEST(StandingFaults, AreVerifiedInOrderBeforeTheLoadAndStayUntilItsEnd) {
  const Ran ran = drive(plan_with_standing_faults(), 1);
  expect_well_formed(ran.history);
  EXPECT_THAT(ran.summary.vacuous, ::testing::IsEmpty());
  const PhaseTime load = ran.summary.phases.at(1);
  ASSERT_GT(ran.history.size(), 4U);
  for (std::size_t i = 0; i < 4; ++i) {
    const Op& op = ran.history[i];
    EXPECT_EQ(op.f, i < 2 ? "start-packets" : "start-disk");
    EXPECT_EQ(op.type, i % 2 == 0 ? OpType::kInvoke : OpType::kOk);
    EXPECT_NE(op.value.find("standing"), nullptr);
  }
  EXPECT_EQ(ran.history[3].time, load.from);
  for (const Op& op : ran.history) EXPECT_TRUE(!op.f.starts_with("stop-") || op.time >= load.to);
  EXPECT_EQ(ran.summary.progress.faults_healed, 2U);
}

TEST(StandingFaults, OneWithoutEffectPreventsTheLoadWhateverThePlanExpects) {
  Script script;
  script.outcome = [](const EnvironmentRequest& request) {
    const auto* apply = std::get_if<ApplyFault>(&request.verb);
    const bool second = apply != nullptr && apply->fault == FaultId(2);
    return second ? EnvironmentOutcome::kUnverified : EnvironmentOutcome::kVerified;
  };
  Plan plan = plan_with_standing_faults();
  plan.expect_faults = plan.expect_operations = 0;
  const Ran ran = drive(plan, 1, script);
  EXPECT_THAT(ran.summary.vacuous,
              ::testing::ElementsAre(::testing::FieldsAre("standing-fault-failed",
                                                          ::testing::HasSubstr("a standing fault did not"))));
  EXPECT_EQ(phase_names(ran), "starting;healing;final reads;done;");
  EXPECT_EQ(count(ran.history, "stop-packets", OpType::kOk), 1U);
  EXPECT_TRUE(ran.summary.healed);
}

TEST(StandingFaults, ATransferMustChangeTheLeader) {
  Plan plan = short_plan();
  plan.standing_faults = {{"transfer", "", "follower"}};  // The fake cluster agrees, and keeps its leader.
  EXPECT_THAT(texts_of(drive(plan, 1).summary.vacuous),
              ::testing::ElementsAre(::testing::HasSubstr("did not become leader")));
}

TEST(StandingFaults, AreHealedAfterAnInterruptBeforeTheLoad) {
  const Plan plan = plan_with_standing_faults();
  Script script;
  script.at_ms[drive(plan, 1).summary.phases.at(0).to.ms() - 100] = {Interrupt{}};
  const Ran ran = drive(plan, 1, script);
  expect_well_formed(ran.history);
  EXPECT_EQ(phase_names(ran), "starting;healing;final reads;done;");
  EXPECT_EQ(ran.summary.progress.faults_healed, 2U);
}

TEST(Counts, LeaveOutWhatWasNotReadTwiceOrWasReset) {
  const CounterReadings before = {{NodeId(1), {1, {{"syncs", 5}, {"gauge", 3}}, {}}},
                                  {NodeId(2), {1, {{"calls", 1}}, {{"bytes", 10}}}},
                                  {NodeId(3), {1, {{"syncs", 1}}, {}}}};
  const CounterReadings after = {{NodeId(1), {1, {{"syncs", 5}, {"gauge", 1}, {"new", 1}}, {}}},
                                 {NodeId(2), {2, {{"calls", 7}}, {{"bytes", 30}}}},
                                 {NodeId(4), {1, {{"syncs", 1}}, {}}}};
  EXPECT_EQ(counts_between(before, after),
            (NodeCounts{{"n1", {{"syncs", 0}, {"gauge", -2}}}, {"n2", {{"bytes", 20}}}}));
}

}  // namespace
}  // namespace ordeal::testing
