#include "controller/env/fault_support.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

using testing::HasSubstr;

std::string why_not(const FaultSupport& support, std::string_view fault, std::string_view shape = "") {
  const Status possible = support.check(fault, shape);
  if (possible.ok()) return "";
  EXPECT_EQ(possible.error().code, ErrorCode::kUnsupported);
  return possible.error().message;
}

TEST(FaultSupport, IsWhatTheAgentsSay) {
  const auto support = parse_fault_support(R"({"version":1,"capabilities":{},"faults":{
      "partition":{"available":false,"detail":"no iptables"},
      "kill":{"available":true},
      "pause":{"available":true,"shapes":["long"]}}})");
  ASSERT_TRUE(support.ok());
  EXPECT_EQ(why_not(*support, "partition", "halves"), "no iptables");
  EXPECT_EQ(why_not(*support, "kill"), "");
  EXPECT_EQ(why_not(*support, "pause"), "");
  EXPECT_EQ(why_not(*support, "disk", "lie"), "real nodes cannot be struck with it yet");
}

TEST(FaultSupport, OfAGrayFailureIsThatOfWhatItComesDownTo) {
  const auto support = parse_fault_support(
      R"({"version":1,"capabilities":{},"faults":{"packets":{"available":true,"shapes":["delay"]}}})");
  ASSERT_TRUE(support.ok());
  EXPECT_EQ(why_not(*support, "gray", "slow-peers"), "");
  EXPECT_NE(why_not(*support, "gray", "slow-cpu"), "");
}

TEST(FaultSupport, OfAgentsThatListNoFaultsIsWhatTheyCouldAlwaysDo) {
  const auto support = parse_fault_support(R"({"version":1,"capabilities":{}})");
  ASSERT_TRUE(support.ok());
  for (const char* fault : {"partition", "kill", "pause"}) EXPECT_EQ(why_not(*support, fault), "") << fault;
  EXPECT_NE(why_not(*support, "power"), "");
}

TEST(FaultSupport, NeedsNoAgentForWhatIsAskedOfTheCluster) {
  EXPECT_EQ(why_not({}, "transfer"), "");
  EXPECT_EQ(why_not({}, "members", "demote"), "");
}

TEST(FaultSupport, RefusesWhatIsNoListOfCapabilities) {
  for (const char* body : {"", "[]", "{}", "cannot run"})
    EXPECT_FALSE(parse_fault_support(body).ok()) << body;
}

TEST(FaultSupport, TellsFaultsOfRealNodesFromThoseOfTheSimulator) {
  for (const char* fault :
       {"partition", "kill", "pause", "transfer", "members", "clock", "packets", "disk", "cpu", "gray"})
    EXPECT_TRUE(is_for_real_nodes(fault, "")) << fault;
  EXPECT_TRUE(is_for_real_nodes("power", ""));
  EXPECT_FALSE(is_for_real_nodes("meteor", ""));
  EXPECT_FALSE(is_for_real_nodes("disk", "lie"));
}

}  // namespace
}  // namespace ordeal::env
