// What clients are promised, one sentence a test.

#include "tests/node/crdt/replicas.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::crdt::testing {
namespace {

using kv::StepKind;
using ::testing::Contains;

const kv::Stored kNothing;
kv::Stored plain(const char* value) {
  return Bytes(value);
}
kv::Stored list(std::vector<Bytes> values) {
  return values;
}
kv::Command get(const char* key, Bytes token = {}) {
  kv::Command command;
  command.token = std::move(token);
  command.steps.push_back({StepKind::kGet, key, {}, {}});
  return command;
}

TEST(Crdt, EachSideOfAPartitionGoesOn) {
  Replicas nodes(3);
  nodes.now(1, StepKind::kPut, "x", "one");
  nodes.wire.clear();
  nodes.now(3, StepKind::kPut, "y", "two");
  nodes.wire.clear();
  EXPECT_EQ(nodes.read(1, "x"), plain("one"));
  EXPECT_EQ(nodes.read(3, "x"), kNothing);
  nodes.elapse(seconds(1));
  for (std::uint32_t n = 1; n <= 3; ++n) {
    EXPECT_EQ(nodes.read(n, "x"), plain("one")) << n;
    EXPECT_EQ(nodes.read(n, "y"), plain("two")) << n;
  }
  EXPECT_TRUE(nodes.agree());
  EXPECT_EQ(nodes.broken(), "");
}

TEST(Crdt, ResultsBeyondTheLimitAreLeftOut) {
  Replicas nodes(1);
  nodes.now(1, StepKind::kPut, "x", Bytes(kv::kValueSizeMax, 'v'));
  kv::Command command = get("x");
  command.steps.resize(kv::kStepsMax, command.steps.front());
  const kv::Reply reply = nodes.now(1, command);
  EXPECT_EQ(reply.code, kv::ReplyCode::kAborted);
  EXPECT_TRUE(reply.results.empty());
}

TEST(Crdt, TheLastWriterWinsAlsoOverADeletion) {
  Replicas nodes(2);
  nodes.now(1, StepKind::kPut, "x", "old");
  nodes.elapse(seconds(1));
  nodes.wall_ahead[2] = seconds(5);
  nodes.now(1, StepKind::kPut, "x", "before");
  nodes.now(2, StepKind::kDelete, "x");
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(1, "x"), kNothing);
  EXPECT_EQ(nodes.read(2, "x"), kNothing);
  // Its node's clock is behind, and it has seen the deletion.
  nodes.now(1, StepKind::kPut, "x", "after");
  nodes.elapse(seconds(10));
  EXPECT_EQ(nodes.read(2, "x"), plain("after"));
  EXPECT_TRUE(nodes.agree());
}

TEST(Crdt, RegistersMayKeepWhatWasWrittenAtTheSameTime) {
  Replicas nodes(2, [](CrdtConfig& config) { config.last_writer_wins = false; });
  nodes.now(1, StepKind::kPut, "x", "left");
  nodes.now(2, StepKind::kPut, "x", "right");
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(1, "x"), list({"left", "right"}));
  nodes.now(2, StepKind::kPut, "x", "both");
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(1, "x"), plain("both"));
}

TEST(Crdt, AnAdditionWinsOverARemovalAtTheSameTime) {
  Replicas nodes(2);
  nodes.now(1, StepKind::kAppend, "s", "a");
  nodes.now(1, StepKind::kAppend, "s", "b");
  nodes.elapse(seconds(1));
  nodes.now(1, StepKind::kAppend, "s", "a");
  nodes.now(2, StepKind::kRemove, "s", "a");
  nodes.now(2, StepKind::kRemove, "s", "b");
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(1, "s"), list({"a"}));
  EXPECT_EQ(nodes.read(2, "s"), list({"a"}));
}

TEST(Crdt, CountersAddUp) {
  Replicas nodes(2);
  nodes.now(1, StepKind::kAdd, "n", "5");
  nodes.now(2, StepKind::kAdd, "n", "-2");
  nodes.now(1, StepKind::kAdd, "n", "1");
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(1, "n"), plain("4"));
  EXPECT_EQ(nodes.read(2, "n"), plain("4"));
}

TEST(Crdt, ATransactionTakesEffectWholeOrNotAtAll) {
  Replicas nodes(2);
  nodes.now(1, StepKind::kPut, "x", "1");
  kv::Command command;
  command.steps.push_back({StepKind::kPut, "x", "2", {}});
  command.steps.push_back({StepKind::kRemove, "s", "a", {}});
  EXPECT_EQ(nodes.now(1, command).code, kv::ReplyCode::kAborted);
  EXPECT_EQ(nodes.read(1, "x"), plain("1"));
  command.steps[1].kind = StepKind::kAppend;
  EXPECT_EQ(nodes.now(1, command).code, kv::ReplyCode::kCommitted);
  nodes.elapse(seconds(1));
  EXPECT_EQ(nodes.read(2, "x"), plain("2"));
  EXPECT_EQ(nodes.read(2, "s"), list({"a"}));
}

TEST(Crdt, ARequestWaitsForWhatItsClientHasSeen) {
  Replicas nodes(2);
  nodes.elapse(milliseconds(10));
  const Bytes token = nodes.now(1, StepKind::kPut, "x", "1").token;
  const InFlight update = nodes.wire.back();
  nodes.wire.clear();
  const std::uint64_t waits = nodes.ask(2, get("x", token));
  EXPECT_TRUE(std::holds_alternative<std::monostate>(nodes.answer(waits)));
  nodes.wire.push_back(update);
  nodes.deliver_all();
  ASSERT_TRUE(std::holds_alternative<kv::Reply>(nodes.answer(waits)));
  EXPECT_EQ(std::get<kv::Reply>(nodes.answer(waits)).results[0].value, plain("1"));
}

TEST(Crdt, ARequestThatWaitsForTooLongIsRefused) {
  Replicas nodes(2);
  const Bytes token = nodes.now(1, StepKind::kPut, "x", "1").token;
  nodes.kill(1);
  nodes.wire.clear();
  const std::uint64_t waits = nodes.ask(2, get("x", token));
  nodes.elapse(seconds(1));
  ASSERT_TRUE(std::holds_alternative<RefusalCode>(nodes.answer(waits)));
  EXPECT_EQ(std::get<RefusalCode>(nodes.answer(waits)), RefusalCode::kBehind);
}

TEST(Crdt, WhatItCannotDoIsRefused) {
  Replicas nodes(1);
  kv::Command cas;
  cas.steps.push_back({StepKind::kCas, "x", "1", {}});
  kv::Command retried;
  retried.session = kv::SessionStamp{7, 1};
  retried.steps.push_back({StepKind::kPut, "x", "1", {}});
  for (const kv::Command& command : {cas, retried, get("x", "no token")}) {
    const std::uint64_t refused = nodes.ask(1, command);
    ASSERT_TRUE(std::holds_alternative<RefusalCode>(nodes.answer(refused)));
    EXPECT_EQ(std::get<RefusalCode>(nodes.answer(refused)), RefusalCode::kUnsupported);
  }
}

TEST(Crdt, ANodeThatLostItsDiskGetsTheState) {
  Replicas nodes(3, [](CrdtConfig& config) {
    config.keep = 2;
    config.chunk_bytes = 40;
  });
  for (const char* value : {"1", "2", "3", "4", "5", "6"}) nodes.now(1, StepKind::kAppend, "s", value);
  nodes.now(2, StepKind::kAdd, "n", "5");
  nodes.elapse(seconds(3));
  nodes.lose_disk(2);
  nodes.start(2);
  nodes.now(2, StepKind::kAppend, "s", "7");
  nodes.elapse(seconds(5));
  EXPECT_THAT(nodes.events, Contains("state-merged"));
  EXPECT_EQ(nodes.read(1, "s"), list({"1", "2", "3", "4", "5", "6", "7"}));
  EXPECT_EQ(nodes.read(2, "n"), plain("5"));
  EXPECT_TRUE(nodes.agree());
  EXPECT_EQ(nodes.broken(), "");
}

TEST(Crdt, NothingIsAnsweredThatAPowerLossTakes) {
  Replicas nodes(2);
  nodes.slow_disks = true;
  kv::Command put;
  put.steps.push_back({StepKind::kPut, "x", "1", {}});
  const std::uint64_t written = nodes.ask(1, put);
  const std::uint64_t seen = nodes.ask(1, get("x"));
  EXPECT_TRUE(std::holds_alternative<std::monostate>(nodes.answer(written)));
  EXPECT_TRUE(std::holds_alternative<std::monostate>(nodes.answer(seen)));
  nodes.sync(1);
  EXPECT_TRUE(std::holds_alternative<kv::Reply>(nodes.answer(written)));
  EXPECT_TRUE(std::holds_alternative<kv::Reply>(nodes.answer(seen)));
}

}  // namespace
}  // namespace ordeal::crdt::testing
