// Locks from the plan to the report: what docs/guides/locks.md says of each directed plan, of its cure, and
// of faults that strike clients.

#include "controller/report/report.h"
#include "controller/run/client_faults.h"
#include "controller/sim/search/swarm.h"
#include "controller/sim/simulation.h"
#include "tests/paths.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>

namespace ordeal::sim {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr std::uint64_t kLockSeeds = 10;

Plan shipped(const std::string& name) {
  std::ostringstream text;
  text << std::ifstream(std::string(ORDEAL_SOURCE_DIR) + "/plans/" + name + ".yaml").rdbuf();
  return parse_plan(text.str(), name).value();
}

/// The first that fails, or else the last.
SimResult hunt(const Plan& plan) {
  SimResult result;
  for (std::uint64_t seed = 1; seed <= kLockSeeds && !result.bad(); ++seed)
    result = simulate(plan, seed, {}).value();
  return result;
}

void expect_harmless(const Plan& plan) {
  const SimResult result = hunt(plan);
  EXPECT_EQ(result.outcome, Outcome::kGood) << plan.name << ", seed " << result.seed << ": " << result.why;
  EXPECT_THAT(result.summary.vacuous, IsEmpty()) << plan.name;
}

report::ReportInput report_of(const Plan& plan) {
  const SimResult result = hunt(plan);
  report::ReportInput input;
  input.history = result.history;
  input.findings = result.findings;
  input.info.nodes = plan.nodes;
  return input;
}

std::string first_sentence(const report::ReportInput& input) {
  return report::make_verdict(input).headline.text;
}

std::string refusal_of(const std::string& lines) {
  const auto plan = parse_plan("version: 1\n" + lines, "plan.yaml");
  return plan.ok() ? "accepted" : plan.error().message;
}

TEST(Locks, DirectedPlansDoHarmWithoutFencingAndNoneWithIt) {
  for (const std::string name : {"pause", "clock-jump", "restart", "power-loss", "lease", "register"}) {
    Plan plan = shipped("locks/" + name);
    const SimResult result = hunt(plan);
    EXPECT_EQ(result.kind, name == "register" ? "linearizable" : "lock-harm") << name;
    EXPECT_TRUE(result.beyond_promise.has_value()) << name;
    plan.lock.fencing = Fencing::kMajority;
    expect_harmless(plan);
  }
}

TEST(Locks, ServersThatSyncAndIgnoreTheWallClockSurviveWithoutFencing) {
  for (const std::string name : {"clock-jump", "restart", "power-loss"}) {
    Plan plan = shipped("locks/" + name);
    plan.node_flags.clear();
    expect_harmless(plan);
  }
}

TEST(Locks, ABugIsNotExcusedByMissingFencing) {
  Plan plan = shipped("plants/L4");
  plan.lock.fencing = Fencing::kNone;
  const SimResult result = hunt(plan);
  EXPECT_TRUE(result.bad());
  EXPECT_EQ(result.beyond_promise, std::nullopt);
}

TEST(Locks, NaiveTokensGoBack) {
  Plan plan = shipped("plants/L8");
  plan.plants.clear();
  plan.lock.fencing = Fencing::kNaive;
  const SimResult result = hunt(plan);
  EXPECT_EQ(result.kind, "lock-fencing");
  EXPECT_THAT(result.why, HasSubstr("exceeds the system's guarantees: naive tokens"));
}

TEST(Locks, TheHeadlineAndTheFigureDoNotDependOnTheCheckersWords) {
  report::ReportInput input = report_of(shipped("locks/pause"));
  for (Finding& finding : input.findings) {
    finding.why = "in other words (fencing)";
    for (Witness& witness : finding.witnesses) witness.why = finding.why;
  }
  EXPECT_EQ(report::make_verdict(input).headline.kind, "lost update");
  EXPECT_THAT(report::render_report(input).value(), HasSubstr("this update is lost"));
}

TEST(Locks, RegisterAndLeaseAreValidInASwarm) {
  for (const SwarmOptions& options : {SwarmOptions{"redlock", {}, seconds(20), "register"},
                                      SwarmOptions{"multipaxos", {}, seconds(20), "lock"}}) {
    for (std::uint64_t seed = 1; seed <= kLockSeeds; ++seed) {
      const SimResult result = simulate(draw_plan(options, seed), seed, {}).value();
      EXPECT_EQ(result.outcome, Outcome::kGood)
          << options.protocol << ", seed " << seed << ": " << result.why;
    }
  }
}

TEST(LockReport, FirstSentenceNamesTheCause) {
  EXPECT_THAT(
      first_sentence(report_of(shipped("locks/pause"))),
      AllOf(HasSubstr("Lost update of l1"), HasSubstr("was paused for 2"), Not(HasSubstr("Consensus"))));
  EXPECT_THAT(first_sentence(report_of(shipped("locks/restart"))),
              AllOf(HasSubstr("Double lock of l1"), HasSubstr("n3 had restarted")));
  report::ReportInput lease = report_of(shipped("locks/lease"));
  lease.info.leaders.emplace_back();
  EXPECT_THAT(first_sentence(lease), HasSubstr("Consensus does not help"));
}

TEST(LockReport, DrawsHoldersAndTheLateWrite) {
  Plan plan = shipped("locks/clock-jump");
  // The picture shows the headline's violation, which here is the double lock before the lost update.
  EXPECT_THAT(report::render_report(report_of(plan)).value(), HasSubstr(R"(class="lock-hold shared")"));
  EXPECT_THAT(report::render_report(report_of(shipped("locks/pause"))).value(),
              HasSubstr("overwrites the update"));
  plan.lock.fencing = Fencing::kMajority;
  report::ReportInput fenced = report_of(plan);
  History history = fenced.history.to_history();
  for (Op& op : history) op.key = "<blink>";
  fenced.history = history;
  EXPECT_THAT(report::render_report(fenced).value(),
              AllOf(HasSubstr("refused: token"), Not(HasSubstr("<blink>"))));
}

TEST(LockPlans, ArePrintedAsTheyAreRead) {
  const Plan plan = shipped("locks/restart");
  EXPECT_EQ(parse_plan(print_plan(plan), "printed").value(), plan);
}

TEST(LockPlans, RefuseWhatMakesNoSense) {
  const auto fault = [](const std::string& words) {
    return "faults: {events: [{at: 1s, for: 1s, " + words + "}]}";
  };
  const std::string redlock = "protocol: redlock\n";
  EXPECT_THAT(refusal_of("lock: {ttl: 2s}"), HasSubstr("no client takes a lock"));
  EXPECT_THAT(refusal_of(fault("fault: pause, target: client")), HasSubstr("no client takes a lock"));
  EXPECT_THAT(refusal_of("protocol: crdt\nworkload: {name: lock}"), HasSubstr("crdt has neither"));
  EXPECT_THAT(refusal_of(redlock + "workload: {name: bank}"), HasSubstr("lock, register, script"));
  EXPECT_THAT(refusal_of(redlock + "lock: {ttl: 1ms}"), HasSubstr("plan.yaml:3: lock.ttl is 1ms"));
  EXPECT_THAT(refusal_of(redlock + "lock: {fencing: yes}"), HasSubstr("none, naive, majority"));
  EXPECT_THAT(refusal_of(redlock + fault("fault: kill, target: client")), HasSubstr("cannot target clients"));
  EXPECT_THAT(refusal_of(redlock + fault("fault: pause, target: clients")),
              HasSubstr("one client at a time"));
}

TEST(ClientFaults, ASlowClockStaysBehindAndIsOneClientsAlone) {
  const auto at = [](int second) { return MonotonicTime() + seconds(second); };
  ClientFaults faults;
  faults.apply(EnvironmentRequestId(1), FaultId(1),
               make_client_fault({"clock", "slow", "client", {{"ppm", 500'000}}}, 5).value(), at(0));
  faults.reached(0, ProcessId(0), HolderStage::kHolding, at(1));
  EXPECT_THAT(faults.take_results(at(1)), IsEmpty());
  faults.reached(1, ProcessId(1), HolderStage::kWriting, at(2));
  faults.remove(EnvironmentRequestId(2), FaultId(1), at(6));
  EXPECT_EQ(faults.clock(1, {at(10), {}}).monotonic, at(8));
  EXPECT_EQ(faults.clock(0, {at(10), {}}).monotonic, at(10));
}

TEST(ClientFaults, OneThatCatchesNobodyMakesTheRunVacuous) {
  Plan plan = shipped("locks/pause");
  plan.fault_events.push_back({Duration(), plan.time_limit, {"partition", "isolate-one", "clients"}});
  plan.expect_faults = 2;
  EXPECT_THAT(texts_of(simulate(plan, 1, {})->summary.vacuous),
              ::testing::Contains(HasSubstr("no client reached the targeted lock state")));
}

}  // namespace
}  // namespace ordeal::sim
