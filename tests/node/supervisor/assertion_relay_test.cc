#include "node/supervisor/assertion_relay.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <fstream>
#include <string>

namespace ordeal::supervisor {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// Two programs that have opened their file at the same moment, as the SDKs do.
class SharedAssertionFile : public ::testing::Test {
 protected:
  static void SetUpTestSuite() { ASSERT_NE(std::signal(SIGIO, SIG_IGN), SIG_ERR); }
  static void say(std::ofstream& program, const char* condition) {
    program
        << R"({"antithesis_assert": {"assert_type": "always", "hit": true, "must_hit": true, "id": "sum", "condition": )"
        << condition << "}}\n"
        << std::flush;
  }
  std::string records() {
    relay_.follow(/*has_ended=*/true);
    return test::read_file(folder_.path() + "/records");
  }

  const test::TemporaryDirectory folder_;
  AssertionRelay relay_{folder_.path() + "/pid", folder_.path() + "/records"};
  std::ofstream first_{folder_.path() + "/pid.assertions/start.jsonl"};
  std::ofstream second_{folder_.path() + "/pid.assertions/start.jsonl"};
};

TEST_F(SharedAssertionFile, KeepsTheLinesOfBothPrograms) {
  relay_.follow(/*has_ended=*/false);
  say(first_, "false");
  say(second_, "true ");
  const std::string text = records();
  EXPECT_THAT(text, HasSubstr(R"("condition":false)"));
  EXPECT_THAT(text, Not(HasSubstr("wrote over")));
}

TEST_F(SharedAssertionFile, CountsAsUnreadIfBothWroteBeforeTheRelayLooked) {
  say(first_, "false");
  say(second_, "true ");
  EXPECT_THAT(records(), HasSubstr("wrote over each other's lines"));
}

}  // namespace
}  // namespace ordeal::supervisor
