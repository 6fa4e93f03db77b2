#include "controller/plan/protocol_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

std::string refusal_of(const std::string& rest) {
  const auto plan = parse_plan("version: 1\nprotocol: single-copy\n" + rest, "plan.yaml");
  return plan.ok() ? "taken" : plan.error().message;
}

std::string refusal_of_event(const std::string& event) {
  return refusal_of("faults: {events: [{at: 1s, for: 1s, " + event + "}]}");
}

TEST(ProtocolRules, EveryProtocolHasAPlanOfItsOwn) {
  for (const ProtocolRow* protocol : protocol_rows()) {
    const Plan plan = default_plan_of(*protocol);
    EXPECT_EQ(plan.protocol, protocol->name);
    EXPECT_TRUE(check_plan(plan).ok()) << protocol->name << ": " << check_plan(plan).error().message;
  }
  EXPECT_EQ(default_plan_of(*find_protocol("raft")), default_plan());
}

TEST(ProtocolRules, RefuseFaultsForWhichTheProtocolHasNothing) {
  EXPECT_THAT(
      refusal_of_event("fault: kill, target: leader"),
      AllOf(HasSubstr("plan.yaml:3: faults.events[0]"), HasSubstr("single-copy has no leader; allowed: ")));
  EXPECT_THAT(refusal_of_event("fault: transfer, target: one"), HasSubstr("cannot transfer leadership"));
  EXPECT_THAT(refusal_of_event("fault: members, shape: remove, target: one"), HasSubstr("fixed membership"));
  EXPECT_THAT(refusal_of_event("when: leader-elected, fault: kill, target: one"),
              HasSubstr("has no leader, so the event leader-elected never happens"));
  EXPECT_THAT(refusal_of_event("when: before-sync, node: follower, fault: kill, target: one"),
              HasSubstr("has no roles"));
  EXPECT_EQ(refusal_of_event("when: before-sync, node: n2, fault: kill, target: that-node"), "taken");
  EXPECT_THAT(refusal_of("faults: {random: {kinds: [kill], targets: [one, leader]}}"),
              HasSubstr("faults.random.targets has leader, but single-copy has no leader"));
  EXPECT_EQ(refusal_of("faults: {random: {kinds: [kill]}}"), "taken");
  EXPECT_THAT(refusal_of("faults: {random: {kinds: [transfer], targets: [one]}}"),
              HasSubstr("faults.random.kinds has transfer, but single-copy"));
}

TEST(ProtocolRules, RefuseSettingsOfOtherProtocols) {
  EXPECT_THAT(
      refusal_of("node: {heartbeat: 50ms}"),
      HasSubstr("node.heartbeat is a setting of another protocol; allowed: on-follower, request-timeout"));
  EXPECT_EQ(refusal_of("node: {request-timeout: 1s}"), "taken");
}

}  // namespace
}  // namespace ordeal
