// Magnitudes that an event gives, links by their direction, and gray failures.

#include "nemesis/faults/catalog.h"
#include "nemesis/faults/describe.h"
#include "nemesis/faults/schedule.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

FaultSpec choose_with(const FaultRequest& request) {
  const ClusterView cluster{{NodeId(1), NodeId(2), NodeId(3)}, NodeId(2), {}};
  EXPECT_TRUE(check_fault(request, 3).ok()) << check_fault(request, 3).error().message;
  Rng rng(1);
  auto spec = find_fault(request.fault)->choose(request, cluster, rng);
  EXPECT_TRUE(spec.ok()) << (spec.ok() ? "" : spec.error().message);
  return *std::move(spec);
}

std::string refusal_of(const FaultRequest& request) {
  const Status status = check_fault(request, 3);
  return status.ok() ? "" : status.error().message;
}

TEST(Figures, ReplaceTheUsualMagnitude) {
  const auto late =
      std::get<PacketFault>(choose_with({"packets", "delay", "n1", {{"delay", milliseconds(50).ns()}}}));
  EXPECT_EQ(late.delay, milliseconds(50));
  EXPECT_EQ(late.jitter, Duration()) << "who names a delay means it";
  EXPECT_EQ(std::get<PacketFault>(choose_with({"packets", "loss", "n1", {{"share", 5}}})).loss, 0.5);
  EXPECT_EQ(
      std::get<ClockFault>(choose_with({"clock", "jump-back", "n1", {{"by", seconds(2).ns()}}})).wall_jump,
      seconds(-2));
  EXPECT_EQ(std::get<ClockFault>(choose_with({"clock", "slow", "n1", {{"ppm", 100}}})).rate_ppm, -100);
  EXPECT_EQ(std::get<DiskFault>(choose_with({"disk", "slow", "n1", {{"delay", seconds(1).ns()}}})).delay,
            seconds(1));
  EXPECT_EQ(std::get<CpuFault>(choose_with({"cpu", "", "n1", {{"share", 125}}})).share, 12.5);
}

TEST(Figures, AreRefusedWhereTheyMeanNothing) {
  EXPECT_EQ(refusal_of({"packets", "loss", "n1", {{"delay", 1'000'000}}}),
            "packets loss has no parameter 'delay'; allowed: share, sample");
  EXPECT_EQ(refusal_of({"kill", "", "n1", {{"share", 5}}}), "kill has no parameter 'share'");
  EXPECT_EQ(refusal_of({"packets", "loss", "n1", {{"share", 1010}}}), "share is 101; allowed: 0.1% to 100");
  EXPECT_THAT(refusal_of({"packets", "delay", "n1", {{"delay", seconds(61).ns()}}}),
              HasSubstr("allowed: 1us to 1m"));
}

TEST(Packets, StrikeOneDirectionOfALink) {
  const auto fault = std::get<PacketFault>(choose_with({"packets", "delay", "n3>n1,n1>n2"}));
  EXPECT_THAT(fault.links, ElementsAre(Cut{NodeId(1), NodeId(2)}, Cut{NodeId(3), NodeId(1)}));
  EXPECT_THAT(refusal_of({"packets", "delay", "n1>n1"}),
              HasSubstr("'n1>n1', which is not a link such as n1>n2"));
  EXPECT_THAT(refusal_of({"packets", "delay", "n1>"}), HasSubstr("not a link"));
  EXPECT_THAT(refusal_of({"packets", "delay", "n1>n4"}), HasSubstr("the nodes are n1 to n3"));
  EXPECT_THAT(refusal_of({"packets", "melt", "n1>n2"}), HasSubstr("unknown shape 'melt'"));
}

TEST(Gray, LeavesTheNodeItselfAlone) {
  const auto slow = std::get<PacketFault>(choose_with({"gray", "slow-peers", "leader"}));
  EXPECT_THAT(slow.links, ElementsAre(Cut{NodeId(2), NodeId(1)}, Cut{NodeId(2), NodeId(3)}));
  EXPECT_EQ(std::get<PacketFault>(choose_with({"gray", "large-packets", "leader"})).links.size(), 4U);
  EXPECT_EQ(std::get<CpuFault>(choose_with({"gray", "slow-cpu", "leader"})).nodes,
            std::vector<NodeId>{NodeId(2)});
  EXPECT_EQ(describe(choose_with({"gray", "slow-cpu", "leader"})), "cpu n2 at 10%");
}

}  // namespace
}  // namespace ordeal
