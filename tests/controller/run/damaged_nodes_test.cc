// Damaged files excuse only their own node, against a fake cluster.

#include "controller/verdict/damaged_nodes.h"

#include "controller/run/agreement.h"
#include "controller/verdict/rules.h"
#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <set>
#include <vector>

namespace ordeal::testing {
namespace {

using report::RunVerdict;
using ::testing::Contains;
using ::testing::FieldsAre;
using ::testing::HasSubstr;

/// The files of n3 are deleted at 2 s.
struct DamagedRun {
  Plan plan = short_plan();
  Script script;
  Script control;
  bool may_play_control = true;
  bool is_stalled = false;
  int controls = 0;

  DamagedRun() {
    plan.nodes = 3;
    plan.time_limit = seconds(14);
    plan.load.rate = 50;
    plan.expect_recovery = seconds(3);
    plan.expect_operations = 1;
    plan.fault_events = {event(seconds(2), seconds(1), {"disk", "delete", "n3"})};
    script.hosting = control.hosting = ClientHosting::kInController;
  }

  verdict::Decision decide() {
    Ran ran = drive(plan, 1, script);
    verdict::Evidence evidence;
    evidence.info.environment = "local";
    evidence.info.phases = {{"load", Duration(), plan.time_limit}};
    evidence.summary = ran.summary;
    evidence.real = verdict::RealEvidence{plan};
    const auto play = [&](const Plan& asked) -> Result<HistoryTable> {
      ++controls;
      if (!may_play_control) return Error{ErrorCode::kUnsupported, "--no-control was given"};
      EXPECT_TRUE(check_plan(asked).ok());
      return HistoryTable(drive(asked, 1, control).history);
    };
    if (is_stalled) {
      const auto later = std::ranges::find_if(ran.history, [](const Op& op) { return op.time > seconds(6); });
      Op stall = make_op(kNemesisProcess, "stalled", {}, Value::Map{{"ns", seconds(3).ns()}});
      stall.time = later->time;
      ran.history.insert(later, stall);
      for (std::size_t i = 0; i < ran.history.size(); ++i)
        ran.history[i].index = static_cast<std::int64_t>(i);
    }
    HistoryTable history(ran.history);
    if (const auto line = verdict::control_damage({plan, history, evidence.info}, play)) {
      EXPECT_TRUE(history.add(*line).ok());
    }
    return verdict::decide(&plan, history, evidence);
  }
};

bool is_in_long_silence(const Call&, Duration at) {
  return at > seconds(3) && at < seconds(11);
}

TEST(DamagedNodes, TheOthersMustDoAsWellAsWhenThatNodeIsDown) {
  DamagedRun run;
  run.script.swallows = is_in_long_silence;
  const verdict::Decision decision = run.decide();
  EXPECT_EQ(decision.verdict, RunVerdict::kInvalid);
  EXPECT_THAT(decision.findings.at(0).why, HasSubstr("In a control with n3 merely down"));
  EXPECT_EQ(decision.rounds.at(0).outcome, report::RoundOutcome::kFailed);
}

TEST(DamagedNodes, AStallExcusesTimeoutsButNoLastingRefusal) {
  DamagedRun run;
  run.is_stalled = true;
  run.script.swallows = is_in_long_silence;
  EXPECT_EQ(run.decide().verdict, RunVerdict::kVacuous);
  run.script.swallows = nullptr;
  run.script.full_from = seconds(3);
  EXPECT_THAT(run.decide().findings.at(0).why, HasSubstr("In a control with n3 merely down"));
}

TEST(DamagedNodes, OthersThatNeedThatNodeAreNotAccused) {
  DamagedRun run;
  run.script.swallows = run.control.swallows = is_in_long_silence;
  const verdict::Decision decision = run.decide();
  EXPECT_NE(decision.verdict, RunVerdict::kInvalid);
  EXPECT_THAT(decision.rounds.at(0).why, HasSubstr("also fail while n3 is merely down"));
}

TEST(DamagedNodes, AnOutageThatNoControlExplainsIsNotValid) {
  DamagedRun run;
  run.script.swallows = is_in_long_silence;
  run.may_play_control = false;
  EXPECT_THAT(run.decide().vacuous, Contains(FieldsAre("damage-outage", HasSubstr("--no-control"))));
  run.may_play_control = true;
  run.plan.fault_events.push_back(event(seconds(2), seconds(1), {"pause", "", "n1"}));
  EXPECT_THAT(run.decide().vacuous, Contains(FieldsAre("damage-outage", HasSubstr("another fault"))));
}

TEST(DamagedNodes, ANodeThatNeverServesAgainPassesNoRoundAndNeedsNoControl) {
  DamagedRun run;
  EXPECT_EQ(run.decide().rounds.at(0).outcome, report::RoundOutcome::kPassed);
  run.script.swallows = [](const Call& call, Duration at) {
    return call.endpoint == NodeId(3) && at > seconds(2);
  };
  const verdict::Decision repairing = run.decide();
  EXPECT_EQ(repairing.verdict, RunVerdict::kInvalid);
  EXPECT_THAT(repairing.findings.at(0).why, HasSubstr("had to repair itself"));
  EXPECT_EQ(repairing.rounds.at(0).outcome, report::RoundOutcome::kFailed);
  run.plan.protocol = "tendermint";
  const verdict::Decision decision = run.decide();
  EXPECT_NE(decision.verdict, RunVerdict::kInvalid);
  EXPECT_EQ(decision.rounds.at(0).outcome, report::RoundOutcome::kInconclusive);
  EXPECT_THAT(decision.rounds.at(0).why, HasSubstr("n3 ran on with damaged files"));
  EXPECT_EQ(run.controls, 0);
}

TEST(DamagedNodes, TheOtherReplicasMustConvergeWithoutOneThatHasStopped) {
  const auto judge = [](const std::set<NodeId>& stopped, std::uint64_t third_digest) {
    const MonotonicTime start;
    Agreement agreement(3, start);
    const auto show = [&](std::uint32_t node, std::vector<std::uint64_t> updates, std::uint64_t digest) {
      NodeObservation observation;
      observation.node = NodeId(node);
      observation.reachable = true;
      observation.updates = std::move(updates);
      observation.digest = digest;
      agreement.observe(start, observation);
    };
    // The last update of n1 has reached nobody.
    show(1, {2, 0, 0}, 10);
    show(2, {1, 5, 5}, 20);
    show(3, {1, 5, 5}, third_digest);
    agreement.begin(start + seconds(1), start + seconds(1), seconds(3));
    agreement.excuse(stopped);
    static_cast<void>(agreement.end(start + seconds(5), seconds(3)));
    std::vector<std::unique_ptr<Checker>> checkers;
    verdict::add_replica_checker(agreement.log(), checkers);
    return checkers.at(0)->check(HistoryTable(), Budget());
  };
  EXPECT_EQ(judge({}, 20).verdict, Verdict::kInvalid);
  EXPECT_EQ(judge({NodeId(1)}, 20).verdict, Verdict::kValid);
  EXPECT_THAT(judge({NodeId(1)}, 30).why, HasSubstr("n2 and n3 received all updates"));
}

}  // namespace
}  // namespace ordeal::testing
