// `ordeal experiment` on real processes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>

#include "tests/support/program.h"

namespace ordeal::test {
namespace {

using ::testing::HasSubstr;

TEST(RealExperiment, IsConfirmedByTheSimulatorAndLinksItsRuns) {
  const TemporaryDirectory folder;
  const std::string file = folder.write("e.yaml", R"(version: 1
name: single
question: Does one node serve its clients correctly?
plan: {protocol: single-copy, nodes: 1, time_limit: 1s, load: {concurrency: 2, rate: 50}, expect: {operations: 1}}
runs: {sim: 6}
checks:
  - {measure: invalid, most: 0, in: all}
  - {measure: served, least: 50%}
)");
  const Finished finished = run_program({"ordeal", "experiment", file, "--store", folder.path() + "/store"},
                                        std::chrono::seconds(280));
  ASSERT_EQ(finished.exit_code, 0) << finished.out << finished.err;
  EXPECT_THAT(finished.out, HasSubstr("local: supported"));

  const std::filesystem::path results =
      std::filesystem::directory_iterator(folder.path() + "/store/experiments/single")->path();
  const std::string page = read_file(results / "report.html");
  EXPECT_THAT(page, HasSubstr("The simulator confirms the real result"));
  const std::size_t link = page.rfind("../../../single/");
  ASSERT_NE(link, std::string::npos);
  const std::filesystem::path run = (results / page.substr(link, page.find('"', link) - link)).parent_path();
  EXPECT_THAT(read_file(run / "run.json"), HasSubstr(R"("environment": "local")"));
}

}  // namespace
}  // namespace ordeal::test
