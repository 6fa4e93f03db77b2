// Plans with `to` and `reject`, as a user runs them.

#include "tests/support/program.h"

#include <gmock/gmock.h>

namespace ordeal::test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class RemoteFaults : public testing::Test {
 protected:
  Finished run_with(const std::string& faults, const std::string& seconds = "2",
                    const char* command = "run") {
    const std::string plan = "version: 1\nnodes: 3\ntime_limit: " + seconds +
                             "s\nload: {rate: 100}\nexpect: {operations: 10}\nfaults:\n" + faults;
    return run_program(
        {"ordeal", command, "--plan", folder_.write("plan.yaml", plan), "--store", folder_.path()},
        std::chrono::seconds(180));
  }
  std::string refusal(const std::string& fault, const char* command = "run") {
    const Finished run = run_with("  events: [{at: 0s, for: 1s, " + fault + "}]\n", "2", command);
    EXPECT_EQ(run.exit_code, 254) << fault;
    return run.err;
  }

  TemporaryDirectory folder_;
};

TEST_F(RemoteFaults, EachMeetsTheSystemsPacketsAndIsNamedInTheReport) {
  const Finished run = run_with(
      "  standing: [{fault: packets, shape: delay, delay: 5ms, target: all, to: clients}]\n"
      "  events:\n"
      "    - {at: 0s, for: 1s, fault: partition, target: all, to: n1}\n"
      "    - {at: 2s, for: 1s, fault: partition, target: all, to: clients, reject: true}\n"
      "    - {at: 4s, for: 1s, fault: partition, target: n3, reject: true}\n",
      "6");
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  EXPECT_THAT(run.out, ContainsRegex("delay clients→n1 n2 n3: affected [1-9]"));
  EXPECT_THAT(run.out, ContainsRegex("n2 n3 \\| n1: dropped [1-9]"));
  EXPECT_THAT(run.out, ContainsRegex("n1 n2 n3 \\| clients with reject: rejected [1-9]"));
  EXPECT_THAT(run.out, ContainsRegex("n1 n2 \\| n3 with reject: rejected [1-9]"));
  EXPECT_THAT(read_file(folder_.path() + "/latest/report.html"), HasSubstr("n1 n2 n3 | clients with reject"));
  EXPECT_THAT(read_file(folder_.path() + "/latest/plan.executed.yaml"),
              ContainsRegex("to: .clients., reject: true"));
}

TEST_F(RemoteFaults, OneThatMeetsNoPacketMakesTheRunVacuous) {
  const Finished run =
      run_with("  events: [{at: 0s, for: 1s, fault: partition, target: all, to: '10.118.0.0/24:6379'}]\n");
  EXPECT_EQ(run.exit_code, 2) << run.out << run.err;
  EXPECT_THAT(run.out, ContainsRegex("vacuous: .*10.118.0.0/24:6379.* changed none of the system's packets"));
}

TEST_F(RemoteFaults, APlanThatCannotWorkIsRefusedWithTheReason) {
  EXPECT_THAT(refusal("fault: partition, to: redis", "sim"),
              HasSubstr("is partition to redis, which the simulator cannot inject"));
  EXPECT_THAT(refusal("fault: partition, reject: true", "sim"), HasSubstr("is partition with reject, which"));
  EXPECT_THAT(refusal("fault: partition, to: service/redis"), HasSubstr("this environment has none"));
  EXPECT_THAT(refusal("fault: partition, to: ''"), HasSubstr("to is empty"));
  EXPECT_THAT(refusal("fault: partition, to: 10.0.0"), HasSubstr("'10.0.0' is not an address"));
  EXPECT_THAT(refusal("fault: partition, to: 'n4:80'"), HasSubstr("the nodes are n1 to n3"));
  EXPECT_THAT(refusal("fault: partition, target: n1, to: n1"), HasSubstr("the target itself"));
  EXPECT_THAT(refusal("fault: partition, shape: halves, to: redis"), HasSubstr("takes no shape"));
  EXPECT_THAT(refusal("fault: partition, target: clients, reject: true"), HasSubstr("write `to: clients`"));
  EXPECT_THAT(refusal("fault: packets, shape: loss, reject: true"), HasSubstr("only a partition"));
  EXPECT_THAT(refusal("fault: kill, to: redis"), HasSubstr("only partition, packets and request"));
}

}  // namespace
}  // namespace ordeal::test
