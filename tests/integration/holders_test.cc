// Lock clients as processes of their own, struck by the agents beside them.

#include "tests/integration/leftovers.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

namespace ordeal::test {
namespace {

using std::chrono::seconds;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::IsEmpty;

class RealHolders : public testing::Test {
 protected:
  /// With one server, so the first holder is n2.
  std::vector<std::string> command(const std::string& lines) {
    const std::string plan = "version: 1\nprotocol: redlock\nnodes: 1\nworkload: {name: lock}\n" + lines;
    return {"ordeal", "run", "--plan", store_.write("plan.yaml", plan), "--store", store_.path()};
  }

  std::string history_of_valid(const std::string& lines) {
    const Finished run = run_program(command(lines + "\nexpect: {operations: 1}"), seconds(180));
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
    EXPECT_THAT(run.err, testing::Not(HasSubstr("left behind")));
    EXPECT_THAT(processes_with(store_.path()), IsEmpty());
    return read_file(store_.path() + "/latest/history.jsonl");
  }

  TemporaryDirectory store_;
};

TEST_F(RealHolders, ProbesSeeOneStoppedSkewedAndCutOffBeforeItsWrite) {
  EXPECT_THAT(history_of_valid(R"(time_limit: 6s
load: {concurrency: 1, rate: 40}
faults:
  events:
    - {at: 1s, for: 200ms, fault: pause, target: client}
    - {at: 1s, for: 500ms, fault: clock, shape: freeze, target: client}
    - {at: 1s, for: 2s, fault: partition, shape: isolate-one, target: client})"),
              AllOf(HasSubstr(R"("n2":{"alive":true,"incarnation":1,"stopped":true})"),
                    ContainsRegex(R"("error_ns":-[1-9])"), HasSubstr(R"("cut":[["n1","n2"],["n2","n1"]])"),
                    HasSubstr(R"("type":"info","f":"update")")));
}

TEST_F(RealHolders, TheirRequestsAreResetLikeThoseOfOtherClients) {
  EXPECT_THAT(history_of_valid(R"(time_limit: 3s
load: {concurrency: 1, rate: 40}
faults: {events: [{at: 1s, for: 500ms, fault: gray, shape: flaky-requests, target: n1, share: 100}]})"),
              ContainsRegex(R"("reset":[1-9])"));
}

TEST_F(RealHolders, APowerLossTakesTheFirstLockOfARun) {
  EXPECT_THAT(history_of_valid(R"(time_limit: 5s
load: {concurrency: 1, rate: 40}
node: {durability: no-sync}
faults:
  events:
    - {at: 0s, for: 3s, fault: pause, target: client-acquiring}
    - {at: 2s, for: 100ms, fault: power, target: n1})"),
              ContainsRegex(R"("lost_bytes":[1-9])"));
}

TEST_F(RealHolders, OneThatDiesEndsTheRunAndTheSystemIsNotBlamed) {
  Program run(command("time_limit: 10m\nload: {concurrency: 1, rate: 40}"));
  ASSERT_TRUE(run.wait_for_text("load begins", seconds(120)));
  // The supervisor and its child, which takes the holder with it.
  const std::vector<pid_t> both =
      processes_with(std::filesystem::canonical(store_.path() + "/latest") / "data/n2/task.json");
  ASSERT_EQ(both.size(), 2U);
  ::kill(parent_of(both[0]) == both[1] ? both[0] : both[1], SIGKILL);
  EXPECT_TRUE(run.wait_for_text("n2: the client ended with signal 9", seconds(60)));
  const Finished ended = run.wait(seconds(120));
  EXPECT_EQ(ended.exit_code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("vacuous: n2: the client ended"));
}

TEST_F(RealHolders, APartitionThatCutsNothingIsNotVerified) {
  const Finished run = run_program(command(R"(time_limit: 1s
load: {concurrency: 1, rate: 40}
faults: {events: [{at: 0s, for: 100ms, fault: partition, shape: bare-majority, target: clients}]})"),
                                   seconds(180));
  EXPECT_THAT(run.out, AllOf(HasSubstr("0 took effect"), HasSubstr("the partition cuts no link")));
}

TEST_F(RealHolders, TooManyStayInTheControllerAndTheHistorySaysSo) {
  EXPECT_THAT(history_of_valid(R"(time_limit: 2s
load: {concurrency: 20, rate: 200}
client: {operation_timeout: 500ms}
faults: {events: [{at: 0s, for: 100ms, fault: pause, target: client-acquiring}]})"),
              HasSubstr(R"("emulated":true)"));
}

}  // namespace
}  // namespace ordeal::test
