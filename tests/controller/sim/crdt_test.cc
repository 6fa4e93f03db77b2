// What docs/guides/crdts.md says, by the plans that it names, from the cluster to the report.

#include "controller/plan/promise.h"
#include "controller/report/replicas.h"
#include "controller/report/sides.h"
#include "controller/sim/search/shrink.h"
#include "controller/sim/simulation.h"
#include "controller/verdict/rules.h"
#include "tests/paths.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

namespace ordeal::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Plan shipped(std::string_view name) {
  std::ostringstream text;
  text << std::ifstream(fmt::format("{}/plans/{}.yaml", ORDEAL_SOURCE_DIR, name)).rdbuf();
  return *parse_plan(text.str(), name);
}

/// With seed 1, and without the invariants, which real nodes do not have.
SimResult from_outside(const Plan& plan) {
  return *simulate(plan, 1, judged_by(true));
}

Finding finding_of(const SimResult& result, std::string_view checker) {
  const auto found = std::ranges::find(result.findings, checker, &Finding::checker);
  return found == result.findings.end() ? Finding() : *found;
}

std::string excuse(const std::string& plan, const char* checker) {
  Finding finding;
  finding.checker = checker;
  finding.verdict = Verdict::kInvalid;
  return why_beyond_promise(*parse_plan("version: 1\n" + plan, "plan"), {finding}).value_or("none");
}

TEST(Promise, APlanWithoutAWorkloadHasThatOfItsProtocol) {
  EXPECT_NE(parse_plan("version: 1\nprotocol: crdt", "plan")->workload.name, "register");
  EXPECT_EQ(parse_plan("version: 1", "plan")->workload.name, "register");
}

TEST(Promise, WhatWasNeverPromisedIsToldFromWhatIsBroken) {
  const std::string clock = "faults: {events: [{at: 1s, for: 2s, fault: clock, target: n1, shape: ";
  EXPECT_THAT(excuse("protocol: crdt", "linearizable"), HasSubstr("is not linearizable"));
  EXPECT_EQ(excuse("protocol: raft", "linearizable"), "none");
  EXPECT_THAT(excuse("protocol: crdt\n" + clock + "jump-forward, by: 3600s}]}", "replicas"),
              HasSubstr("clock-ahead-max"));
  EXPECT_EQ(excuse("protocol: crdt\n" + clock + "jump-forward, by: 60s}]}", "replicas"), "none");
  EXPECT_THAT(excuse("protocol: redlock\nnode: {expiry-clock: wall}\n" + clock + "freeze}]}", "lock-overlap"),
              HasSubstr("wall clock jumps"));
  EXPECT_EQ(excuse("protocol: redlock\n" + clock + "freeze}]}", "lock-overlap"), "none");
}

TEST(CrdtPlans, BothSidesAcceptWritesWhereRaftsMinorityAcceptsNone) {
  Plan plan = shipped("both-sides");
  for (const char* protocol : {"crdt", "raft"}) {
    plan.protocol = protocol;
    const auto splits = report::count_sides(from_outside(plan).history, plan.nodes);
    ASSERT_EQ(splits.size(), 2U);
    for (const report::Split& split : splits) {
      ASSERT_EQ(split.sides.size(), 2U);
      for (const report::Side& side : split.sides) {
        EXPECT_GT(side.writes, 0U);
        if (plan.protocol == "crdt") {
          EXPECT_EQ(side.accepted, side.writes);
        } else {
          EXPECT_EQ(side.accepted > 0, side.majority);
        }
      }
    }
  }
}

TEST(CrdtPlans, SessionGuaranteesHoldWithTokensAndFailWithout) {
  const SimResult with = from_outside(shipped("crdt/tokens"));
  const SimResult without = from_outside(shipped("crdt/no-tokens"));
  for (const char* level : {"causal-convergence", "read-your-writes", "monotonic-reads", "monotonic-writes",
                            "writes-follow-reads"}) {
    EXPECT_EQ(finding_of(with, level).verdict, Verdict::kValid) << level;
    EXPECT_EQ(finding_of(without, level).verdict, Verdict::kInvalid) << level;
  }
  EXPECT_EQ(finding_of(without, "replicas").verdict, Verdict::kValid);
}

TEST(CrdtPlans, ASetHoldsAtMostThreeTimesItsLiveElements) {
  Plan plan = shipped("crdt/set-hour");
  plan.time_limit = seconds(120);
  const SimResult result = from_outside(plan);
  ASSERT_EQ(result.outcome, Outcome::kGood) << result.why;
  for (const auto& samples : result.summary.replicas->samples) {
    for (const ReplicaSample& sample : samples) ASSERT_LE(sample.held, 3 * sample.live) << to_text(sample.at);
    EXPECT_NEAR(static_cast<double>(samples.back().live), 100, 30);
  }
}

TEST(CrdtPlans, AMapShowsLostUpdatesInItsHistory) {
  Plan plan = shipped("plants/C3");
  plan.workload = {};
  plan.workload.name = "crdt-map";
  EXPECT_EQ(finding_of(from_outside(plan), "crdt-set").verdict, Verdict::kInvalid);
  plan.plants.clear();
  EXPECT_EQ(from_outside(plan).outcome, Outcome::kGood);
}

TEST(CrdtReport, ShowsEachHealAndTwoReplicasFromOppositeSides) {
  const SimResult result = from_outside(shipped("both-sides"));
  const ReplicaLog& log = *result.summary.replicas;
  ASSERT_EQ(log.heals.size(), 3U);
  const std::string html = report::replicas_section(&log, result.history).body.source();
  const Duration first = log.converged(log.heals[0]).value();
  EXPECT_GT(first, Duration());
  EXPECT_THAT(html, HasSubstr(fmt::format("{} ms", first.ms())));
  EXPECT_THAT(html, ::testing::ContainsRegex("<summary>n[12] and n[345] at [78]"));
  EXPECT_THAT(html, Not(HasSubstr("when the run ended")));
}

TEST(CrdtReport, ShowsReplicasThatStayedApartAndEscapesTheirKeys) {
  SimResult result = from_outside(shipped("plants/C10"));
  EXPECT_THAT(finding_of(result, "replicas").why, HasSubstr("their final states differ"));
  EXPECT_EQ(finding_of(result, "replicas").anomaly, "diverged");
  for (Op& op : result.history) {
    if (const std::string* key = op.key.as_string()) op.key = "<i>" + *key;
  }
  const std::string html =
      report::replicas_section(result.summary.replicas.get(), result.history).body.source();
  EXPECT_THAT(html, HasSubstr("when the run ended"));
  EXPECT_THAT(html, HasSubstr("&lt;i&gt;x"));
  EXPECT_THAT(html, Not(HasSubstr("<i>")));
}

TEST(ReplicaChecker, HoldsEveryLongCalmToTheLimit) {
  const auto log = std::make_shared<ReplicaLog>();
  log->samples = {{{seconds(1), {5, 0}}}, {{seconds(1), {2, 0}}, {seconds(9), {5, 0}}}};
  log->heals = {{seconds(0), seconds(2), seconds(10)}, {seconds(10), seconds(11), seconds(12), true}};
  const auto verdict = [&](Duration allowed) {
    log->allowed = allowed;
    std::vector<std::unique_ptr<Checker>> checkers;
    verdict::add_replica_checker(log, checkers);
    return checkers.at(0)->check(History(), {}).verdict;
  };
  EXPECT_EQ(log->converged(log->heals[0]), seconds(7));
  EXPECT_EQ(verdict(seconds(7)), Verdict::kValid);
  EXPECT_EQ(verdict(seconds(6)), Verdict::kInvalid);
  log->heals[0].calm_until = seconds(4);
  EXPECT_EQ(verdict(seconds(6)), Verdict::kValid) << "the next fault came first";
  log->samples[1].pop_back();
  EXPECT_EQ(verdict(seconds(6)), Verdict::kInvalid) << "it never caught up";
}

}  // namespace
}  // namespace ordeal::sim
