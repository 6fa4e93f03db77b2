#include "node/quorum/quorum.h"

#include "node/kv/codec.h"
#include "node/quorum/message.h"
#include "tests/node/testing/lone_core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::quorum {
namespace {

using node_testing::LoneCore;
using ::testing::IsEmpty;
using ::testing::SizeIs;

LoneCore first_of_three(std::size_t read, std::size_t write, Duration commit_wait = {}) {
  const Config config{.self = NodeId(1),
                      .nodes = {NodeId(1), NodeId(2), NodeId(3)},
                      .read_quorum = read,
                      .write_quorum = write,
                      .clock_stamps = commit_wait > Duration(),
                      .commit_wait = commit_wait};
  return LoneCore([config](const StoreView& store, Rng& rng) { return make_quorum(config, store, rng); });
}

Bytes command(kv::StepKind kind, const char* value = "") {
  return kv::encode(kv::Command{.session = {}, .steps = {{kind, "x", value, {}}}});
}

std::vector<Message> sent(const Output& out, Kind kind) {
  std::vector<Message> messages;
  for (const Send& send : out.sends) {
    if (const Message message = *decode_message(send.payload); message.kind == kind)
      messages.push_back(message);
  }
  return messages;
}

Bytes answer_to(const Message& request, Kind kind, Copy copy = {}) {
  return encode(Message{kind, request.life, request.number, {}, std::move(copy)});
}

Bytes value_read(const Output& out) {
  return std::get<Bytes>(kv::decode_reply(out.forwarded_replies.at(0).reply)->results.at(0).value);
}

TEST(Quorum, AWriteOutranksWhatItsReadQuorumHas) {
  LoneCore node = first_of_three(2, 2);
  const Message query = sent(node.ask(command(kv::StepKind::kPut, "new")), Kind::kQuery).at(0);
  const Copy old{{7, NodeId(3), 1}, "old"};
  const Output storing = node.hear(2, answer_to(query, Kind::kFound, old));
  const Message store = sent(storing, Kind::kStore).at(0);
  EXPECT_GT(store.copy.stamp, old.stamp);
  EXPECT_THAT(storing.forwarded_replies, IsEmpty());
  EXPECT_THAT(node.hear(3, answer_to(query, Kind::kFound)).forwarded_replies, IsEmpty()) << "a late answer";
  EXPECT_THAT(node.hear(3, answer_to(store, Kind::kStored)).forwarded_replies, SizeIs(1));
}

TEST(Quorum, RefusesAWriteWhoseRetryMustCountOnce) {
  const auto in_session = [](kv::StepKind kind) {
    return first_of_three(2, 2).ask(
        kv::encode(kv::Command{.session = {{7, 1}}, .steps = {{kind, "x", "", {}}}}));
  };
  EXPECT_EQ(in_session(kv::StepKind::kPut).refusals.at(0).code, RefusalCode::kUnsupported);
  EXPECT_THAT(in_session(kv::StepKind::kGet).refusals, IsEmpty());
}

TEST(Quorum, AReadOfOneRepairsUntilItKnowsThatTheValueIsSettled) {
  LoneCore node = first_of_three(1, 3);
  const Copy copy{{7, NodeId(3), 1}, "a"};
  node.hear(3, encode(Message{Kind::kStore, 1, 1, "x", copy}));
  const Output repairing = node.ask(command(kv::StepKind::kGet));
  EXPECT_THAT(repairing.forwarded_replies, IsEmpty());
  const Message repair = sent(repairing, Kind::kStore).at(0);
  node.hear(2, answer_to(repair, Kind::kStored));
  const Output repaired = node.hear(3, answer_to(repair, Kind::kStored));
  EXPECT_EQ(value_read(repaired), "a");
  EXPECT_THAT(sent(repaired, Kind::kSettled), SizeIs(2));
  EXPECT_EQ(value_read(node.ask(command(kv::StepKind::kGet))), "a");

  node.hear(3, encode(Message{Kind::kStore, 1, 2, "x", {{8, NodeId(3), 1}, "b"}}));
  EXPECT_THAT(node.ask(command(kv::StepKind::kGet)).forwarded_replies, IsEmpty());
}

TEST(Quorum, TheCommitWaitRunsBesideReplicationAndHoldsReadersToo) {
  LoneCore node = first_of_three(2, 2, milliseconds(50));
  const Message store = sent(node.ask(command(kv::StepKind::kPut, "a")), Kind::kStore).at(0);
  node.pass(milliseconds(20));
  EXPECT_THAT(node.hear(2, answer_to(store, Kind::kStored)).forwarded_replies, IsEmpty());
  const Message query = sent(node.ask(command(kv::StepKind::kGet)), Kind::kQuery).at(0);
  EXPECT_THAT(node.hear(2, answer_to(query, Kind::kFound, store.copy)).forwarded_replies, IsEmpty());
  EXPECT_THAT(node.pass(milliseconds(29)).forwarded_replies, IsEmpty());
  EXPECT_THAT(node.pass(milliseconds(2)).forwarded_replies, SizeIs(2));
}

TEST(Quorum, OnlyAWriteThatWasSentHasAnUnknownOutcome) {
  LoneCore node = first_of_three(2, 2);
  node.ask(command(kv::StepKind::kPut, "a"));
  EXPECT_EQ(node.pass(seconds(5)).refusals.at(0).code, RefusalCode::kAborted);
  const Message query = sent(node.ask(command(kv::StepKind::kPut, "b")), Kind::kQuery).at(0);
  node.hear(2, answer_to(query, Kind::kFound));
  EXPECT_EQ(node.pass(seconds(5)).refusals.at(0).code, RefusalCode::kTimeout);
}

}  // namespace
}  // namespace ordeal::quorum
