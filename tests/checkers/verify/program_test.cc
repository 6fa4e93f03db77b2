// ordeal-verify as it is called: what it says when it cannot begin.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/program.h"

namespace ordeal::test {
namespace {

using ::testing::HasSubstr;

TEST(VerifyProgram, SaysHowItIsCalled) {
  const Finished help = run_program({"ordeal-verify", "--help"});
  EXPECT_EQ(help.exit_code, 0);
  EXPECT_THAT(help.out, HasSubstr("usage: ordeal-verify HISTORY CERTIFICATE"));
  EXPECT_THAT(help.out, HasSubstr("3 bad arguments or files"));
  const Finished alone = run_program({"ordeal-verify", "history"});
  EXPECT_EQ(alone.exit_code, 3);
  EXPECT_THAT(alone.err, HasSubstr("usage: "));
}

TEST(VerifyProgram, NamesTheFileThatCannotBeRead) {
  const TemporaryDirectory folder;
  const std::string history = folder.write("history", "{}\n");
  const Finished missing = run_program({"ordeal-verify", history, "/nonexistent"});
  EXPECT_EQ(missing.exit_code, 3);
  EXPECT_EQ(missing.err, "ordeal-verify: /nonexistent cannot be opened\n");
  EXPECT_THAT(run_program({"ordeal-verify", history, history}).err, HasSubstr("line 1 of the"));
}

TEST(VerifyProgram, SaysThatOtherFormatsHaveToBeConverted) {
  const TemporaryDirectory folder;
  const std::string certificate = folder.write("certificate", "{}\n");
  for (const std::string text : {"{:type :invoke, :f :read}\n", "[{:type :invoke}]", "\x1f\x8b"}) {
    const Finished edn = run_program({"ordeal-verify", folder.write("history", text), certificate});
    EXPECT_EQ(edn.exit_code, 3) << text;
    EXPECT_THAT(edn.err, HasSubstr("ordeal convert ")) << text;
  }
}

}  // namespace
}  // namespace ordeal::test
