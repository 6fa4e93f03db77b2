// Anti-entropy, and what nodes keep and forget.

#include "node/crdt/message.h"
#include "tests/node/crdt/replicas.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::crdt::testing {
namespace {

bool touches_n2(const InFlight& message) {
  return message.from == NodeId(2) || message.to == NodeId(2);
}

void keep_little(CrdtConfig& config) {
  config.keep = 1;
  config.chunk_bytes = 40;
}

TEST(CrdtSync, AStateArrivesThoughItsReceiverRestartsHalfWay) {
  Replicas nodes(2, keep_little);
  nodes.loses = touches_n2;
  for (const char* key : {"a", "b", "c"}) nodes.now(1, kv::StepKind::kPut, key, "1");
  nodes.elapse(seconds(2));
  nodes.loses = [](const InFlight& sent) {
    const Message message = *decode_message(sent.payload);
    return std::holds_alternative<StatePart>(message) && std::get<StatePart>(message).offset > 0;
  };
  nodes.elapse(seconds(2));
  ASSERT_FALSE(nodes.agree());
  nodes.kill(2);
  nodes.start(2);
  nodes.loses = {};
  nodes.elapse(seconds(3));
  EXPECT_TRUE(nodes.agree());
}

TEST(CrdtSync, AStepThatMeetsAReadErrorCountsNoneOfItsUpdates) {
  Replicas nodes(2, [](CrdtConfig& config) { config.push_interval = milliseconds(10); });
  nodes.now(1, kv::StepKind::kPut, "earlier", "1");
  nodes.deliver_all();
  const ProtocolStatus before = nodes.status(2);
  ASSERT_THAT(before.updates, ::testing::ElementsAre(1U, 0U));
  nodes.damage(2, "damaged");
  for (const char* key : {"sound", "damaged"}) nodes.now(1, kv::StepKind::kPut, key, "1");  // one push
  nodes.elapse(seconds(1));
  ASSERT_FALSE(nodes.status(2).serving);
  EXPECT_EQ(nodes.status(2).updates, before.updates);
  EXPECT_EQ(nodes.status(2).digest, before.digest);
  EXPECT_EQ(nodes.broken(), "");
}

TEST(CrdtSync, TombstonesStayUntilAllHaveSeenThemAndThenAllGo) {
  Replicas nodes(3);
  nodes.loses = touches_n2;
  nodes.now(1, {.session = {},
                .steps = {{kv::StepKind::kDelete, "x", {}, {}}, {kv::StepKind::kDelete, "y", {}, {}}}});
  nodes.elapse(seconds(5));
  EXPECT_EQ(nodes.status(1).entries_held, 3U) << "two tombstones and the update";
  nodes.loses = {};
  nodes.elapse(seconds(3));
  for (std::uint32_t n = 1; n <= 3; ++n) EXPECT_EQ(nodes.status(n).entries_held, 0U) << n;
}

/// n3 is removed while it is down. It returns, and takes writes before it hears of that.
void expect_last_writes_to_arrive(const std::function<void(CrdtConfig&)>& tweak, bool is_emptied) {
  Replicas nodes(3, tweak);
  nodes.now(3, kv::StepKind::kPut, "deleted", "1");
  nodes.elapse(seconds(1));
  is_emptied ? nodes.lose_disk(3) : nodes.kill(3);
  nodes.now(1, kv::StepKind::kDelete, "deleted");
  nodes.keep_only(1, {NodeId(1), NodeId(2)});
  nodes.elapse(seconds(3));

  nodes.loses = [](const InFlight& message) { return message.from == NodeId(3); };
  nodes.start(3);
  for (const char* key : {"a", "b", "c"}) nodes.now(3, kv::StepKind::kPut, key, "1");
  nodes.elapse(seconds(2));
  nodes.loses = [](const InFlight& message) {
    return message.from == NodeId(3) && !std::holds_alternative<Digest>(*decode_message(message.payload));
  };
  nodes.elapse(seconds(1));
  EXPECT_FALSE(nodes.status(3).serving);
  EXPECT_THAT(nodes.status(3).advice, ::testing::HasSubstr("Keep it running"));

  nodes.kill(3);
  nodes.start(3);
  nodes.loses = {};
  nodes.elapse(seconds(3));
  for (const std::uint32_t n : {1, 2}) {
    for (const char* key : {"a", "b", "c"}) EXPECT_EQ(nodes.read(n, key), kv::Stored(Bytes("1"))) << key;
    EXPECT_EQ(nodes.read(n, "deleted"), kv::Stored());
    EXPECT_EQ(nodes.status(n).entries_held, 3U) << "the removed node holds nothing back";
  }
  EXPECT_THAT(nodes.status(3).advice, ::testing::HasSubstr("Stop it"));
  EXPECT_EQ(nodes.broken(), "");
}

TEST(CrdtSync, ARemovedNodeHandsOverItsLastWrites) {
  for (const bool is_emptied : {true, false}) {
    SCOPED_TRACE(is_emptied);
    expect_last_writes_to_arrive({}, is_emptied);
    expect_last_writes_to_arrive(keep_little, is_emptied);
  }
}

TEST(CrdtSync, AClockFarAheadGetsThroughNeitherByUpdatesNorByAState) {
  Replicas nodes(2, keep_little);
  nodes.wall_ahead[1] = seconds(3600);
  for (const char* key : {"a", "b", "c"}) nodes.now(1, kv::StepKind::kPut, key, "1");
  nodes.elapse(seconds(3));
  EXPECT_THAT(nodes.events, ::testing::IsSupersetOf({"state-sent", "clock-ahead"}));
  EXPECT_EQ(nodes.read(2, "a"), kv::Stored());
  nodes.wall_ahead[2] = seconds(3600);
  nodes.elapse(seconds(3));
  EXPECT_TRUE(nodes.agree());
}

TEST(CrdtSync, TokensAndDigestsDoNotGrowWithRestarts) {
  Replicas nodes(2);
  std::vector<std::pair<std::size_t, std::size_t>> sizes;
  std::size_t last_message = 0;
  nodes.loses = [&](const InFlight& message) { return last_message = message.payload.size(), false; };
  for (int life = 0; life < 20; ++life) {
    nodes.kill(1);
    nodes.start(1);
    nodes.now(1, kv::StepKind::kPut, "x", "1");
    nodes.elapse(seconds(1));
    sizes.emplace_back(nodes.now(2, kv::StepKind::kGet, "x").token.size(), last_message);
  }
  EXPECT_EQ(sizes.back(), sizes.front());
}

TEST(CrdtSync, StatesThatDifferForTheSameUpdatesAreNoticedAndMerged) {
  Replicas nodes(2, [](CrdtConfig& config) { config.plants = {"C9"}; });
  nodes.loses = touches_n2;
  nodes.now(1, kv::StepKind::kPut, "x", "old");
  nodes.now(2, kv::StepKind::kDelete, "x");
  nodes.elapse(seconds(3));
  nodes.loses = {};
  nodes.elapse(seconds(2));
  EXPECT_THAT(nodes.events, ::testing::Contains("states-differ"));
  EXPECT_FALSE(nodes.agree());
  nodes.elapse(seconds(12));
  EXPECT_TRUE(nodes.agree());
  EXPECT_EQ(nodes.read(2, "x"), kv::Stored());
}

TEST(CrdtSync, ABusyNodePushesItsUpdatesTogether) {
  Replicas nodes(2, [](CrdtConfig& config) { config.push_interval = milliseconds(10); });
  nodes.deliver_all();
  int messages = 0;
  nodes.loses = [&](const InFlight&) { return ++messages, false; };
  for (int i = 0; i < 50; ++i) nodes.now(1, kv::StepKind::kAdd, "n", "1");
  nodes.elapse(milliseconds(10));
  EXPECT_EQ(messages, 2);
  EXPECT_TRUE(nodes.agree());
}

TEST(CrdtSync, RemovingAFieldOfTheMapSparesWhatItDidNotSee) {
  Replicas nodes(2);
  nodes.now(1, kv::StepKind::kAppend, "s", "seen");
  nodes.elapse(seconds(1));
  nodes.now(1, kv::StepKind::kAppend, "s", "unseen");
  nodes.now(2, kv::StepKind::kDelete, "s");
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(2, "s"), kv::Stored(std::vector<Bytes>{"unseen"}));
  EXPECT_TRUE(nodes.agree());
}

}  // namespace
}  // namespace ordeal::crdt::testing
