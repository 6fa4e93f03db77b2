// `ordeal run --system`, as a user starts it, on the two small stores, and on etcd where that is installed.

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal::test {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;

Finished run_system(const std::string& system, const TemporaryDirectory& store,
                    const std::vector<std::string>& more) {
  std::vector<std::string> command = {"ordeal", "run", "--system", system, "--store", store.path()};
  command.insert(command.end(), more.begin(), more.end());
  return run_program(std::move(command), seconds(300));
}

TEST(SystemRun, FindsTheBugOfTheSmallStore) {
  const TemporaryDirectory store;
  const Finished run = run_system("shelf", store, {"--time-limit", "15"});
  EXPECT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("verdict: invalid"));
}

TEST(SystemRun, TheStoreOfTheGuideLosesWritesUnlessItFlushes) {
  const TemporaryDirectory store;
  const std::string plan = store.write("plan.yaml", R"(version: 1
time_limit: 2s
load: {concurrency: 3, rate: 50}
faults: {events: [{at: 1500ms, for: 300ms, fault: kill, target: all}]}
expect: {operations: 1}
)");
  EXPECT_EQ(run_system("pantry", store, {"--plan", plan}).exit_code, 1);
  EXPECT_EQ(run_system("pantry", store, {"--plan", plan, "--set", "flush=always"}).exit_code, 0);
}

TEST(SystemRun, TheMendedStoreIsValidAndItsRunCanBeRepeated) {
  const TemporaryDirectory store;
  const Finished run = run_system("shelf", store, {"--time-limit", "10", "--set", "reads=first"});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("verdict: valid"));
  const std::string plan = read_file(store.path() + "/latest/plan.executed.yaml");
  EXPECT_THAT(plan, HasSubstr("reads: \"first\""));
  const Finished again = run_program({"ordeal", "run", "--plan", store.path() + "/latest/plan.executed.yaml",
                                      "--time-limit", "3", "--nemesis", "none", "--store", store.path()},
                                     seconds(120));
  EXPECT_EQ(again.exit_code, 0) << again.out << again.err;
}

TEST(SystemRun, ClientPoliciesApplyAndNothingIsCounted) {
  const TemporaryDirectory store;
  const std::string plan = store.write("plan.yaml", R"(version: 1
nodes: 2
time_limit: 1s
load: {concurrency: 2, rate: 50}
client: {attempts: 2, attempt_timeout: 5s, balance: in-turn}
faults: {standing: [{fault: kill, target: n2}]}
workload: {mix: {read: 1}}
expect: {operations: 1}
)");
  const Finished run = run_system("shelf", store, {"--plan", plan});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_THAT(read_file(store.path() + "/latest/history.jsonl"), HasSubstr(R"("attempt":2)"));
  EXPECT_THAT(read_file(store.path() + "/latest/run.json"), ::testing::Not(HasSubstr("counts")));
}

TEST(SystemRun, AClientProgramThatCannotStartIsQuotedBeforeTheLoad) {
  const TemporaryDirectory folder;
  static_cast<void>(folder.write("system.yaml",
                                 "version: 1\n"
                                 "name: toy\n"
                                 "node: {processes: {toy: [sleep, 1000]}}\n"
                                 "client: [sh, -c, \"echo no module named toydb >&2; exit 1\"]\n"
                                 "workloads: [register]\n"));
  const TemporaryDirectory store;
  const Finished run = run_system(folder.path(), store, {});
  EXPECT_EQ(run.exit_code, 254) << run.out << run.err;
  EXPECT_THAT(run.err, HasSubstr("no module named toydb"));
}

TEST(SystemRun, AClientProgramThatBreaksUnderLoadDoesNotAccuseTheSystem) {
  const TemporaryDirectory folder;
  static_cast<void>(folder.write("system.yaml", R"(version: 1
name: toy
nodes: 1
node: {processes: {toy: [sleep, 1000]}}
client: [python3, client.py]
workloads: [register]
)"));
  static_cast<void>(folder.write("client.py", R"(import json, os, sys
for number, line in enumerate(sys.stdin):
    asked = json.loads(line)
    if number > 50 and asked["f"] == "write":
        open("broken", "w").close()
    if os.path.exists("broken"):
        sys.exit("the client has a bug")
    outcome = "fail" if asked["f"] in ("write", "cas") else "ok"
    print(json.dumps({"id": asked["id"], "type": outcome, "value": None}), flush=True)
)"));
  const std::string plan = folder.write("plan.yaml", "version: 1\nexpect: {recovery: 60s}\n");
  const TemporaryDirectory store;
  const Finished run = run_system(folder.path(), store, {"--plan", plan, "--concurrency", "1"});
  EXPECT_EQ(run.exit_code, 2) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("the client has a bug"));
}

TEST(SystemRun, WhatIsNotInstalledIsNamedWithItsCommand) {
  const TemporaryDirectory folder;
  static_cast<void>(folder.write("system.yaml",
                                 "version: 1\n"
                                 "name: toy\n"
                                 "needs: {no-such-database: apt-get install toydb}\n"
                                 "node: {processes: {toy: [no-such-database]}}\n"
                                 "client: [sh]\n"
                                 "workloads: [register]\n"));
  const TemporaryDirectory store;
  const Finished run = run_system(folder.path(), store, {});
  EXPECT_EQ(run.exit_code, 255) << run.out << run.err;
  EXPECT_THAT(run.err, HasSubstr("no-such-database is missing: apt-get install toydb"));
}

TEST(SystemRun, EtcdIsLinearizable) {
  if (!std::filesystem::exists("/usr/bin/etcd"))
    GTEST_SKIP() << "etcd is missing: apt-get install etcd-server";
  const TemporaryDirectory store;
  const Finished run = run_system("etcd", store, {"--time-limit", "30"});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_THAT(run.out, HasSubstr("verdict: valid"));
}

}  // namespace
}  // namespace ordeal::test
