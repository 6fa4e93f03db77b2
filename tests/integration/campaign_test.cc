// Whole campaigns on real processes, as a user starts them.

#include "tests/integration/leftovers.h"
#include "tests/integration/needs_namespaces.h"
#include "tests/paths.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

namespace ordeal::test {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

using Campaign = NeedsNamespaces;

std::string plan(const std::string& name) {
  return std::string(ORDEAL_SOURCE_DIR) + "/plans/" + name;
}

/// How the same plan ends in the simulator. Scripted faults must give the same kind of outcome in both.
int simulated(const std::string& name) {
  const Finished run = run_program({"ordeal", "sim", "--plan", plan(name), "--no-store"}, seconds(120));
  return run.exit_code;
}

TEST_F(Campaign, PausedLockHolderLosesAnUpdateUnlessItIsFenced) {
  const TemporaryDirectory store;
  const auto run = [&](const char* fencing) {
    return run_program(
        {"ordeal", "run", "--plan", plan("locks/pause.yaml"), "--fencing", fencing, "--store", store.path()},
        seconds(180));
  };
  const Finished unfenced = run("none");
  EXPECT_EQ(unfenced.exit_code, 1) << unfenced.out << unfenced.err;
  EXPECT_THAT(unfenced.out, HasSubstr("Lost update of l1"));
  const Finished fenced = run("majority");
  EXPECT_EQ(fenced.exit_code, 0) << fenced.out << fenced.err;
}

TEST_F(Campaign, QuickPlanIsValidAndLeavesOnlyTheStore) {
  const TemporaryDirectory store;
  const Leftovers leftovers;
  const Finished run =
      run_program({"ordeal", "run", "--plan", plan("quick.yaml"), "--store", store.path()}, seconds(180));
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("verdict: valid"));
  EXPECT_THAT(run.out, HasSubstr("seed "));
  EXPECT_EQ(simulated("quick.yaml"), run.exit_code);
  EXPECT_THAT(processes_with(store.path()), IsEmpty());
  EXPECT_THAT(leftovers.list(), IsEmpty());

  const std::string latest = store.path() + "/latest";
  for (const char* file :
       {"plan.yaml", "plan.executed.yaml", "run.json", "history.jsonl", "verdict.json", "report.html"}) {
    EXPECT_TRUE(std::filesystem::exists(latest + "/" + file)) << file;
  }
  EXPECT_FALSE(std::filesystem::exists(latest + "/data"));
  EXPECT_THAT(read_file(latest + "/verdict.json"), HasSubstr("\"valid\""));
  const Finished check = run_program({"ordeal", "check", latest});
  EXPECT_EQ(check.exit_code, 0) << check.out << check.err;
}

TEST_F(Campaign, LeadershipAndMembersAreMovedAndBroughtBack) {
  const TemporaryDirectory store;
  const Finished run =
      run_program({"ordeal", "run", "--plan", plan("members.yaml"), "--store", store.path()}, seconds(180));
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("verdict: valid"));
  EXPECT_THAT(run.out, HasSubstr("faults: 5 requested, 5 took effect, 5 healed"));
  EXPECT_EQ(simulated("members.yaml"), run.exit_code);
  const std::string history = read_file(store.path() + "/latest/history.jsonl");
  for (const char* f : {"start-transfer", "stop-transfer", "start-members", "stop-members"})
    EXPECT_THAT(history, HasSubstr(std::string(R"("type":"ok","f":")") + f + "\"")) << f;
}

TEST_F(Campaign, DirectedPlanFindsStaleReadsAndNamesThem) {
  const TemporaryDirectory store;
  const Finished run =
      run_program({"ordeal", "run", "--plan", plan("plants/R5.yaml"), "--store", store.path()}, seconds(300));
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("PLANTED BUGS ARE ON: R5"));
  EXPECT_THAT(run.out, HasSubstr("verdict: invalid"));
  EXPECT_THAT(run.out, HasSubstr("cannot come next"));
  EXPECT_EQ(simulated("plants/R5.yaml"), run.exit_code);
}

TEST_F(Campaign, EndsAtTheFirstStaleRead) {
  const TemporaryDirectory store;
  const Finished run = run_program({"ordeal", "run", "--plan", plan("plants/R5.yaml"), "--stop-at-violation",
                                    "--time-limit", "10m", "--store", store.path()},
                                   seconds(300));
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_THAT(run.err, HasSubstr("violation at "));
  EXPECT_THAT(run.out, HasSubstr("the load was stopped after"));
  EXPECT_THAT(run.out, Not(HasSubstr("vacuous: ")));
  const std::string latest = store.path() + "/latest";
  EXPECT_THAT(read_file(latest + "/run.json"), HasSubstr("load, ended by a violation"));
  EXPECT_THAT(read_file(latest + "/report.html"), HasSubstr("the load was stopped after"));
  EXPECT_EQ(run_program({"ordeal", "check", latest}).exit_code, 1);
}

TEST_F(Campaign, InterruptHealsReadsAndReports) {
  const TemporaryDirectory store;
  Program run({"ordeal", "run", "--time-limit", "10m", "--store", store.path()});
  ASSERT_TRUE(run.wait_for_text("partition", seconds(90)));
  run.send(SIGINT);
  const Finished finished = run.wait(seconds(120));
  EXPECT_EQ(finished.exit_code, 2) << finished.out << finished.err;
  EXPECT_THAT(finished.out, HasSubstr("vacuous: "));
  EXPECT_TRUE(std::filesystem::exists(store.path() + "/latest/report.html"));
}

}  // namespace
}  // namespace ordeal::test
