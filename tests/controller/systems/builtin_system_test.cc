#include "controller/systems/builtin/builtin_system.h"

#include <gtest/gtest.h>

#include <algorithm>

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
    EXPECT_FALSE(std::ranges::search(command, std::vector<std::string>{"--seed", "77"}).empty()) << protocol;
  }
}

}  // namespace
}  // namespace ordeal::env
