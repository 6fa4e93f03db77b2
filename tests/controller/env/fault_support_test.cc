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
  EXPECT_EQ(why_not(*support, "disk", "lie"), "it is not supported on real nodes");
}

TEST(FaultSupport, OfAGrayFailureIsThatOfWhatItComesDownTo) {
  const auto support = parse_fault_support(
      R"({"version":1,"capabilities":{},"faults":{"packets":{"available":true,"shapes":["delay"]}}})");
  ASSERT_TRUE(support.ok());
  EXPECT_EQ(why_not(*support, "gray", "slow-peers"), "");
  EXPECT_NE(why_not(*support, "gray", "slow-cpu"), "");
}

TEST(FaultSupport, RandomFaultsDrawOnlyWhatATracedProgramCanGet) {
  auto support = parse_fault_support(R"({"version":1,"capabilities":{},
      "faults":{"clock":{"available":true},"power":{"available":true},
                "disk":{"available":true,"shapes":["slow","full","sync-error"]}},
      "traced_faults":{"clock":{"available":true,"shapes":["jump-forward","jump-back"]},
                       "disk":{"available":true,"shapes":["slow"]},
                       "power":{"available":false,"detail":"no disk"}}})");
  ASSERT_TRUE(support.ok());
  Plan plan = parse_plan("version: 1\nfaults: {random: {kinds: [clock, disk]}}", "plan").value();
  EXPECT_FALSE(support->find_problem(plan).has_value());
  support->limit_to_traced("db");
  support->leave_out_impossible(plan);
  EXPECT_EQ(left_out_text(plan),
            "random faults leave out clock fast, clock slow, clock freeze, clock strobe, disk full, disk "
            "sync-error, "
            "disk lie, disk unreadable, disk error, disk short-write, disk read-error, which are not "
            "available as random faults here");
  for (const FaultRequest& request : fitting_requests(*plan.random_faults, "disk", plan.nodes))
    EXPECT_EQ(request.shape, "slow");
  EXPECT_EQ(why_not(*support, "disk", "full"),
            "db is statically linked or written in Go, so it supports only slow");
  plan.random_faults->kinds = {"power"};
  EXPECT_THAT(support->find_problem(plan).value().message,
              HasSubstr("db is statically linked or written in Go: no disk"));
}

TEST(FaultSupport, RandomFaultsTearWritesOnlyWithTheListenerOfFileCalls) {
  FaultSupport support;
  support.kinds["power"].available = true;
  const Plan usual = parse_plan("version: 1\nfaults: {random: {kinds: [power]}}", "plan").value();
  Plan fitted = usual;
  support.leave_out_impossible(fitted);
  EXPECT_THAT(left_out_text(fitted), HasSubstr("leave out power torn, power strict, which"));
  EXPECT_FALSE(support.find_problem(usual).has_value());
  const Plan torn =
      parse_plan("version: 1\nfaults: {random: {kinds: [power], shapes: {power: torn}}}", "plan").value();
  EXPECT_THAT(support.find_problem(torn).value().message, HasSubstr("cannot follow file calls"));
  support.file_calls = Status();
  fitted = usual;
  support.leave_out_impossible(fitted);
  EXPECT_EQ(left_out_text(fitted), "");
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
