#include "node/sharded/sharded.h"

#include "node/kv/codec.h"
#include "node/sharded/message.h"
#include "tests/node/testing/lone_core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace ordeal::sharded {
namespace {

using node_testing::LoneCore;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

/// The core is n1, and all keys are on `home`.
LoneCore with_keys_on(std::uint32_t home, Commit commit = Commit::kTwoPhase) {
  const Config config{.self = NodeId(1), .shards = {NodeId(home)}, .commit = commit};
  return LoneCore([config](const StoreView& store, Rng& rng) { return make_sharded(config, store, rng); });
}

Bytes command(std::vector<kv::Step> steps) {
  return kv::encode(kv::Command{.session = {}, .steps = std::move(steps)});
}
const kv::Step kRead{kv::StepKind::kGet, "x", {}, {}};
const kv::Step kWrite{kv::StepKind::kPut, "x", "1", {}};
const kv::Step kCredit{kv::StepKind::kAdd, "to", "5", {}};
const kv::Step kDebit{kv::StepKind::kAdd, "from", "-5", "0"};

/// The transactions of n2 begin in the order of their numbers.
Bytes about(Kind kind, std::uint64_t number, Bytes body = {}) {
  return encode(Message{kind, {NodeId(2), 1, number}, 0, std::move(body), 0, number});
}

/// "yes 3", and for a saga's step "do 1 from".
std::vector<std::string> said(const Output& out) {
  std::vector<std::string> words;
  for (const Send& send : out.sends) {
    const Message message = *decode_message(send.payload);
    words.push_back(std::string(to_text(message.kind)) + " " + std::to_string(message.id.number));
    if (message.kind == Kind::kDo || message.kind == Kind::kUndo)
      words.back() += " " + kv::decode_command(message.body)->steps.at(0).key;
  }
  return words;
}

Bytes answer_to(const Output& out, Kind kind, bool ok = true) {
  Message message = *decode_message(out.sends.at(0).payload);
  kv::Reply reply;
  reply.code = ok ? kv::ReplyCode::kCommitted : kv::ReplyCode::kAborted;
  reply.results.push_back({ok, {}, {}});
  message.kind = kind;
  message.body = kv::encode(reply);
  return encode(message);
}

TEST(TwoPhase, AnOlderWriterWaitsAndNoYoungerReaderOvertakesIt) {
  LoneCore home = with_keys_on(1);
  EXPECT_THAT(said(home.hear(2, about(Kind::kPrepare, 5, command({kRead})))), ElementsAre("yes 5"));
  EXPECT_THAT(said(home.hear(2, about(Kind::kPrepare, 6, command({kWrite})))), ElementsAre("no 6"));
  EXPECT_THAT(said(home.hear(2, about(Kind::kPrepare, 4, command({kWrite})))), IsEmpty());
  EXPECT_THAT(said(home.hear(2, about(Kind::kPrepare, 7, command({kRead})))), ElementsAre("no 7"));
  EXPECT_THAT(said(home.hear(2, about(Kind::kAbort, 5))), ElementsAre("yes 4"));
}

TEST(TwoPhase, NoTransactionWaitsForAnOlderOne) {
  LoneCore home = with_keys_on(1);
  home.hear(2, about(Kind::kPrepare, 5, command({kRead})));
  home.hear(2, about(Kind::kPrepare, 4, command({kWrite})));
  EXPECT_THAT(said(home.hear(2, about(Kind::kPrepare, 3, command({kRead})))), ElementsAre("yes 3", "no 4"));
}

TEST(TwoPhase, AHomeInDoubtKeepsItsLocksThroughARestartAndAsks) {
  LoneCore home = with_keys_on(1);
  home.hear(2, about(Kind::kPrepare, 5, command({kWrite})));
  home.restart();
  EXPECT_THAT(said(home.step()), ElementsAre("inquire 5"));
  EXPECT_THAT(said(home.hear(2, about(Kind::kPrepare, 4, command({kRead})))), ElementsAre("no 4"));
  EXPECT_THAT(said(home.hear(2, about(Kind::kCommit, 5))), ElementsAre("ack 5"));
}

TEST(TwoPhase, ARestartedCoordinatorRepeatsCommitsAndPresumesTheRestAborted) {
  LoneCore coordinator = with_keys_on(2);
  const Output first = coordinator.ask(command({kWrite}));
  EXPECT_THAT(coordinator.hear(2, answer_to(first, Kind::kYes)).forwarded_replies, SizeIs(1));
  const Output second = coordinator.ask(command({kWrite}));
  EXPECT_THAT(said(coordinator.hear(2, answer_to(second, Kind::kInquire))), IsEmpty());
  coordinator.restart();
  EXPECT_THAT(said(coordinator.step()), ElementsAre("commit 1"));
  EXPECT_THAT(said(coordinator.hear(2, answer_to(second, Kind::kInquire))), ElementsAre("abort 2"));
}

TEST(Saga, ARefusedDebitCreditsNothing) {
  LoneCore coordinator = with_keys_on(2, Commit::kSaga);
  const Output debit = coordinator.ask(command({kCredit, kDebit}));
  EXPECT_THAT(said(debit), ElementsAre("do 1 from"));
  const Output undo = coordinator.hear(2, answer_to(debit, Kind::kDone, false));
  EXPECT_THAT(said(undo), ElementsAre("undo 1 from"));
  const kv::Reply reply =
      *kv::decode_reply(coordinator.hear(2, answer_to(undo, Kind::kUndone)).forwarded_replies.at(0).reply);
  EXPECT_EQ(reply.code, kv::ReplyCode::kAborted);
  EXPECT_THAT(reply.results, SizeIs(2)) << "the second step has failed";
}

TEST(Saga, ACreditThatMayBeSpentIsNeverUndone) {
  LoneCore coordinator = with_keys_on(2, Commit::kSaga);
  const Output debit = coordinator.ask(command({kCredit, kDebit}));
  EXPECT_THAT(said(coordinator.hear(2, answer_to(debit, Kind::kDone))), ElementsAre("do 1 to"));
  const Output late = coordinator.pass(seconds(1));
  EXPECT_THAT(said(late), ElementsAre("do 1 to"));
  EXPECT_EQ(late.refusals.at(0).code, RefusalCode::kTimeout);
  coordinator.restart();
  const Output credit = coordinator.hear(2, answer_to(coordinator.step(), Kind::kDone));
  EXPECT_THAT(said(credit), ElementsAre("do 1 to"));
  coordinator.hear(2, answer_to(credit, Kind::kDone));
  coordinator.restart();
  EXPECT_THAT(said(coordinator.step()), IsEmpty());
}

TEST(Saga, OneThatWasStoredWithItsCreditFirstIsUndone) {
  LoneCore coordinator = with_keys_on(2, Commit::kSaga);
  const CoordinatorRecord record{{NodeId(1), 9, 1},
                                 {{NodeId(2), command({kCredit})}, {NodeId(2), command({kDebit})}}};
  coordinator.store().damage(Space::kLog)[record_key('s', record.id)] = encode(record);
  coordinator.restart();
  const Output undo = coordinator.step();
  EXPECT_THAT(said(undo), ElementsAre("undo 1 from"));
  EXPECT_THAT(said(coordinator.hear(2, answer_to(undo, Kind::kUndone))), ElementsAre("undo 1 to"));
}

}  // namespace
}  // namespace ordeal::sharded
