#include "node/service/topology.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

namespace ordeal::service {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr std::array<NodeId, 3> kThree = {NodeId(1), NodeId(2), NodeId(3)};

template <class T>
std::string refusal_of(const Result<T>& parsed) {
  return parsed.ok() ? "accepted" : parsed.error().message;
}

TEST(ServiceTopology, KeepsCallsInTheirOrder) {
  const auto graph = parse_calls("n1>n3?, n1 > n2,n2>n3", kThree);
  ASSERT_TRUE(graph.ok()) << graph.error().message;
  EXPECT_THAT(graph->at(NodeId(1)), ElementsAre(Dependency{NodeId(3), true}, Dependency{NodeId(2), false}));
  EXPECT_EQ(upstream_of(graph->at(NodeId(1))), NodeId(2));
  EXPECT_EQ(upstream_of(graph->at(NodeId(3))), kNoNode);
}

TEST(ServiceTopology, AllMeansEveryOtherNode) {
  const auto graph = parse_calls("all>n2", kThree);
  ASSERT_TRUE(graph.ok()) << graph.error().message;
  EXPECT_THAT(graph->at(NodeId(3)), ElementsAre(Dependency{NodeId(2), false}));
  EXPECT_THAT(graph->at(NodeId(2)), IsEmpty());
  EXPECT_THAT(parse_calls("none", kThree)->at(NodeId(1)), IsEmpty());
}

TEST(ServiceTopology, RefusesBadCalls) {
  EXPECT_THAT(refusal_of(parse_calls("n1>n2,n2>n3?,n3>n1", kThree)), HasSubstr("cycle through n1"));
  EXPECT_THAT(refusal_of(parse_calls("n2>n2", kThree)), HasSubstr("cycle through n2"));
  EXPECT_THAT(refusal_of(parse_calls("n1>n4", kThree)), HasSubstr("the cluster has n1, n2, n3"));
  EXPECT_THAT(refusal_of(parse_calls("all>n1,n2>n1?", kThree)), HasSubstr("n2>n1 twice"));
  for (const char* text : {"", "n1", "n1>n2,"})
    EXPECT_THAT(refusal_of(parse_calls(text, kThree)), HasSubstr("not a call")) << text;
}

TEST(ServiceTopology, DurationsDifferByNode) {
  const auto both = parse_node_durations("n1=10ms,2ms", seconds(1), kThree);
  ASSERT_TRUE(both.ok()) << both.error().message;
  EXPECT_EQ(both->of(NodeId(1)), milliseconds(10));
  EXPECT_EQ(both->of(NodeId(2)), milliseconds(2));
  EXPECT_EQ(parse_node_durations("n1=10ms", seconds(1), kThree)->of(NodeId(3)), seconds(1));
}

TEST(ServiceTopology, RefusesBadDurations) {
  const auto refusal = [](const char* text) { return refusal_of(parse_node_durations(text, {}, kThree)); };
  for (const char* text : {"", "5", "n1=", "-5ms", "25h"})
    EXPECT_THAT(refusal(text), HasSubstr("not a duration")) << text;
  EXPECT_THAT(refusal("5ms,6ms"), HasSubstr("two durations"));
  EXPECT_THAT(refusal("n1=5ms,n1=6ms"), HasSubstr("n1 twice"));
  EXPECT_THAT(refusal("n7=5ms"), HasSubstr("not a node"));
}

}  // namespace
}  // namespace ordeal::service
