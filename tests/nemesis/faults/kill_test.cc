#include "nemesis/faults/node_fault.h"

#include "nemesis/faults/catalog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::ElementsAre;

ClusterView five_nodes(std::vector<NodeId> down = {}) {
  return {{NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)}, NodeId(4), std::move(down)};
}

TEST(Kill, MayStrikeAMajorityOrAll) {
  Rng rng(1);
  EXPECT_EQ(
      std::get<KillFault>(*kill_policy().choose({"kill", "", "majority"}, five_nodes(), rng)).nodes.size(),
      3U);
  EXPECT_EQ(std::get<KillFault>(*kill_policy().choose({"kill", "", "all"}, five_nodes(), rng)).nodes.size(),
            5U);
}

TEST(Kill, StrikesOneNodeWhenNoTargetIsGiven) {
  Rng rng(1);
  EXPECT_EQ(std::get<KillFault>(*kill_policy().choose({"kill", "", ""}, five_nodes(), rng)).nodes.size(), 1U);
}

TEST(Kill, LeavesThoseThatAreDownAlone) {
  Rng rng(1);
  const auto spec = kill_policy().choose({"kill", "", "all"}, five_nodes({NodeId(2), NodeId(3)}), rng);
  EXPECT_THAT(std::get<KillFault>(*spec).nodes, ElementsAre(NodeId(1), NodeId(4), NodeId(5)));
}

TEST(Pause, StrikesTheLeader) {
  Rng rng(1);
  EXPECT_THAT(std::get<PauseFault>(*pause_policy().choose({"pause", "", "leader"}, five_nodes(), rng)).nodes,
              ElementsAre(NodeId(4)));
}

TEST(KillAndPause, TakeNoShape) {
  EXPECT_EQ(kill_policy().check({"kill", "halves", "one"}, 5).error().message, "kill takes no shape");
  EXPECT_EQ(pause_policy().check({"pause", "halves", "one"}, 5).error().message, "pause takes no shape");
}

TEST(FaultCatalog, FindsEveryFaultByItsName) {
  EXPECT_THAT(fault_names(),
              ElementsAre("partition", "kill", "pause", "power", "clock", "packets", "disk", "cpu", "gray",
                          "transfer", "members", "shutdown", "memory", "delete-pod", "request", "dns",
                          "rollout", "evict", "scale", "upgrade"));
  for (const std::string_view name : fault_names()) EXPECT_EQ(find_fault(name)->name(), name);
  EXPECT_EQ(find_fault("quake"), nullptr);
}

}  // namespace
}  // namespace ordeal
