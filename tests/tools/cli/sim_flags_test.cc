#include "tools/cli/sim_command.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ordeal::cli {
namespace {

/// What `ordeal sim` would say to these flags; empty when it takes them.
std::string verdict(const std::vector<std::string>& flags) {
  CLI::App app;
  SimCommandOptions options;
  add_sim_options(app, options);
  app.parse(std::vector<std::string>(flags.rbegin(), flags.rend()));  // CLI11 takes them last first
  const Status status = check_sim_flags(options);
  return status.ok() ? "" : status.error().message;
}

TEST(SimFlags, TakesWhatMeansSomethingTogether) {
  for (const std::vector<std::string>& flags : std::vector<std::vector<std::string>>{
           {},
           {"--seed", "4", "--shrink", "x.yaml", "--store", "x"},
           {"--plant", "R5", "--time-limit", "30s", "--protocol", "raft", "--seed", "4"},
           {"--plan", "p.yaml", "--nodes", "3", "--rate", "9", "--open-loop", "--nemesis", "none", "--name",
            "x"},
           {"--plan", "p.yaml", "--seeds", "1..9", "--concurrency", "3", "--workload", "register"},
           {"--seeds", "1..9", "--jobs", "2", "--budget", "5", "--keep-going", "--shrink", "x", "--store",
            "x", "--hashes", "x"},
           {"--campaigns", "5", "--jobs", "1", "--budget", "5", "--no-store", "--plant", "R5"}})
    EXPECT_EQ(verdict(flags), "") << ::testing::PrintToString(flags);
}

TEST(SimFlags, RepeatsTheCommandWithoutItsSeeds) {
  EXPECT_EQ(
      sim_command_without_seeds({"bin/ordeal", "sim", "--seeds", "1..9", "--plan", "my plan.yaml", "--jobs=2",
                                 "--keep-going", "--plant=R5", "--shrink", "x", "--for-real-nodes"}),
      "ordeal sim --plan 'my plan.yaml' --plant=R5 --for-real-nodes");
}

TEST(SimFlags, NamesTheFlagThatWouldMeanNothing) {
  EXPECT_THAT(verdict({"--nodes", "3"}), ::testing::StartsWith("--nodes requires a plan"));
  EXPECT_THAT(verdict({"--seed", "1", "--seeds", "1..9"}),
              ::testing::StartsWith("--seed cannot be combined with --seeds"));
  EXPECT_THAT(verdict({"--jobs", "3"}), ::testing::StartsWith("--jobs requires a range of seeds"));
  EXPECT_THAT(verdict({"--hashes", "x"}), ::testing::StartsWith("--hashes requires a range of seeds"));
  EXPECT_THAT(verdict({"--campaigns", "3", "--shrink", "x"}),
              ::testing::StartsWith("--shrink cannot be combined with --campaigns"));
  EXPECT_THAT(verdict({"--store", "x", "--no-store"}),
              ::testing::StartsWith("--store cannot be combined with --no-store"));
}

}  // namespace
}  // namespace ordeal::cli
