#include "controller/systems/builtin/builtin_system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

TEST(BuiltinSystem, GivesTheSeedOfTheRunToTheNodesOfEveryProtocol) {
  for (const char* protocol : {"raft", "multipaxos", "crdt", "redlock"}) {
    Plan plan;
    plan.protocol = protocol;
    plan.seed = 77;
    ClusterOptions options;
    ASSERT_TRUE(load_builtin_system(plan).value()->describe_nodes(plan, {"run", "bin"}, options).ok());
    const std::vector<std::string> command = options.system.processes(NodeSite()).at(0).command;
    EXPECT_THAT(fmt::to_string(fmt::join(command, " ")), ::testing::HasSubstr("--seed 77")) << protocol;
  }
}

}  // namespace
}  // namespace ordeal::env
