// Plans with faults of links, clocks and disks on real nodes, as a user runs them.

#include "tests/paths.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::test {
namespace {

using testing::HasSubstr;

class RealFaults : public testing::Test {
 protected:
  Finished run_valid(const std::string& plan) {
    Finished run = run_program(
        {"ordeal", "run", "--verbose", "--plan", store_.write("plan.yaml", plan), "--store", store_.path()},
        std::chrono::seconds(180));
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
    return run;
  }

  TemporaryDirectory store_;
};

TEST_F(RealFaults, SixAtOnceAreEachSeenAndHealed) {
  EXPECT_THAT(run_valid(read_file(std::string(ORDEAL_SOURCE_DIR) + "/plans/composed.yaml")).out,
              HasSubstr("6 requested, 6 took effect, 6 healed"));
}

TEST_F(RealFaults, ResetRequestsAreFoundAsAGrayFailure) {
  const Finished run = run_valid(
      "version: 1\nnodes: 3\ntime_limit: 6s\nload: {rate: 100}\nfaults:\n  events:\n"
      "    - {at: 1s, for: 3s, fault: gray, shape: flaky-requests, target: all, share: 50}\n");
  EXPECT_THAT(run.out, HasSubstr("(gray flaky-requests n1 n2 n3) every health check passed, but"));
  EXPECT_THAT(read_file(store_.path() + "/latest/report.html"), HasSubstr("1 gray failure"));
}

/// These are over before the controller's next look at the processes.
TEST_F(RealFaults, BriefStopsInTurnAreNotTakenForCrashes) {
  const Finished run = run_valid(
      "version: 1\nnodes: 3\ntime_limit: 8s\nload: {rate: 100}\nfaults:\n  events:\n"
      "    - {at: 1s, for: 100ms, fault: shutdown, target: 'n2,n1', rolling: 0s}\n"
      "    - {at: 6s, for: 100ms, fault: power, target: all}\n");
  EXPECT_THAT(run.err, testing::ContainsRegex("healed: shutdown n2.*injected: shutdown n1"));
}

}  // namespace
}  // namespace ordeal::test
