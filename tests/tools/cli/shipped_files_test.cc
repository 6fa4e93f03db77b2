// What comes with the program `ordeal` and is found by name, in a build as where it is installed.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "tests/paths.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

Finished simulate(const std::string& plan) {
  return run_program({"ordeal", "sim", "--no-store", "--seed", "1", "--plan", plan},
                     std::chrono::seconds(60));
}

/// The hash of what happened, which the plan and the seed decide.
std::string trace_of(const Finished& finished) {
  const std::size_t at = finished.out.find(", trace ");
  return at == std::string::npos ? finished.err : finished.out.substr(at, finished.out.find('\n', at) - at);
}

TEST(ShippedPlan, IsFoundByItsName) {
  for (const std::string name : {"quick", "plants/R5"}) {
    const Finished named = simulate(name);
    const Finished file = simulate(std::string(ORDEAL_SOURCE_DIR) + "/plans/" + name + ".yaml");
    EXPECT_THAT(trace_of(named), StartsWith(", trace "));
    EXPECT_EQ(trace_of(named), trace_of(file));
    EXPECT_EQ(named.exit_code, file.exit_code);
  }
}

TEST(ShippedPlan, IsOutrankedByAFileOfThatName) {
  const TemporaryDirectory folder;
  ASSERT_EQ(folder.write("partition", "no_such_setting: 1\n"), folder.path() + "/partition");
  const Finished finished =
      run_program({"/bin/sh", "-c",
                   "cd '" + folder.path() + "' && '" + ORDEAL_BINARY_DIR + "/ordeal' sim --plan partition"});
  EXPECT_EQ(finished.exit_code, 254);
  EXPECT_THAT(finished.err, HasSubstr("no_such_setting"));
}

TEST(ShippedPlan, ThatIsNotThereIsRefusedWithThoseThatAre) {
  const Finished finished = simulate("partitoin");
  EXPECT_EQ(finished.exit_code, 254);
  EXPECT_THAT(finished.err, HasSubstr("'partitoin'"));
  EXPECT_THAT(finished.err, HasSubstr("plan. Did you mean 'partition'?"));
  EXPECT_THAT(simulate("nothing-like-a-plan").err, HasSubstr("partition, pause, plants/"));
  EXPECT_THAT(simulate("partitoin.yaml").err, HasSubstr("cannot read plan partitoin.yaml"));
}

/// What bash offers after these words.
std::string complete(const std::string& words) {
  return run_program(
             {"/bin/bash", "-c",
              "source '" + std::string(ORDEAL_SOURCE_DIR) +
                  "/cmake/package/completion.bash'; "
                  "COMP_WORDS=('" +
                  std::string(ORDEAL_BINARY_DIR) + "/ordeal' " + words +
                  "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _ordeal; printf '%s\\n' \"${COMPREPLY[@]}\""})
      .out;
}

TEST(Completion, OffersWhatTheProgramSaysOfItself) {
  EXPECT_EQ(complete("con"), "convert\n");
  EXPECT_EQ(complete("run --time"), "--time-limit\n");
  EXPECT_EQ(complete("run --plan part"), "partition\n");
  EXPECT_EQ(complete("sim --plant R24"), "R24\n");
  EXPECT_THAT(complete("list ''"), StartsWith("bugs\n"));
  EXPECT_EQ(complete("check --model reentrant-m"), "reentrant-mutex\n");
  EXPECT_EQ(complete("convert --to elle"), "elle-edn\n");
}

}  // namespace
}  // namespace ordeal::test
