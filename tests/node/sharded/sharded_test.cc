#include "node/sharded/sharded.h"

#include "node/kv/codec.h"
#include "node/sharded/message.h"
#include "tests/node/testing/lone_core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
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
    if (std::set{Kind::kDo, Kind::kUndo, Kind::kTry, Kind::kConfirm, Kind::kCancel}.contains(message.kind))
      words.back() += " " + kv::decode_command(message.body)->steps.at(0).key;
  }
  return words;
}

Bytes answer_to(const Output& out, Kind kind, bool ok = true, std::size_t send = 0) {
  Message message = *decode_message(out.sends.at(send).payload);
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

TEST(TwoPhase, RefusesAWriteWhoseRetryMustCountOnce) {
  const auto in_session = [](const kv::Step& step) {
    return with_keys_on(2).ask(kv::encode(kv::Command{.session = {{7, 1}}, .steps = {step}}));
  };
  EXPECT_EQ(in_session(kCredit).refusals.at(0).code, RefusalCode::kUnsupported);
  EXPECT_THAT(in_session(kRead).refusals, IsEmpty());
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

/// A home whose key "from" holds 8, so that it can reserve for one debit.
class TccHome : public ::testing::Test {
 protected:
  TccHome() { home_.ask(command({{kv::StepKind::kPut, "from", "8", {}}})); }

  std::vector<std::string> hear(Kind kind, std::uint64_t number) {
    const Bytes body =
        command({kind == Kind::kCancel ? kv::Step{kv::StepKind::kAdd, "from", "5", {}} : kDebit});
    return said(home_.hear(2, about(kind, number, body)));
  }
  Bytes balance() {
    const Output out = home_.ask(command({{kv::StepKind::kGet, "from", {}, {}}}));
    return std::get<Bytes>(kv::decode_reply(out.forwarded_replies.at(0).reply)->results.at(0).value);
  }

  LoneCore home_ = with_keys_on(1, Commit::kTcc);
};

TEST_F(TccHome, ReservesOnceAndNotMoreThanItHas) {
  EXPECT_THAT(hear(Kind::kTry, 1), ElementsAre("tried 1"));
  EXPECT_THAT(hear(Kind::kTry, 1), ElementsAre("tried 1"));
  EXPECT_EQ(balance(), "3");
  const Output second = home_.hear(2, about(Kind::kTry, 2, command({kDebit})));
  EXPECT_EQ(kv::decode_reply(decode_message(second.sends.at(0).payload)->body)->code,
            kv::ReplyCode::kAborted);
  home_.pass(seconds(1));
  EXPECT_EQ(balance(), "8");
}

TEST_F(TccHome, AConfirmedReservationNeverExpires) {
  hear(Kind::kTry, 1);
  home_.pass(milliseconds(999));
  EXPECT_THAT(hear(Kind::kConfirm, 1), ElementsAre("done 1"));
  home_.restart();
  home_.step();
  home_.pass(seconds(5));
  EXPECT_THAT(hear(Kind::kConfirm, 1), ElementsAre("done 1"));
  EXPECT_EQ(balance(), "3");
}

TEST_F(TccHome, AnExpiredReservationIsGivenBackOnceAndRefusesItsConfirm) {
  hear(Kind::kTry, 1);
  home_.pass(seconds(1));
  EXPECT_EQ(balance(), "8");
  EXPECT_THAT(hear(Kind::kTry, 1), IsEmpty());
  EXPECT_THAT(hear(Kind::kConfirm, 1), ElementsAre("expired 1"));
  EXPECT_THAT(hear(Kind::kCancel, 1), ElementsAre("undone 1"));
  EXPECT_EQ(balance(), "8");
}

TEST_F(TccHome, AReservationSurvivesARestartAndStillExpires) {
  hear(Kind::kTry, 1);
  home_.restart();
  EXPECT_EQ(balance(), "3");
  home_.pass(seconds(1));
  EXPECT_EQ(balance(), "8");
}

TEST_F(TccHome, ACancelGivesBackOnce) {
  hear(Kind::kTry, 1);
  EXPECT_THAT(hear(Kind::kCancel, 1), ElementsAre("undone 1"));
  EXPECT_THAT(hear(Kind::kCancel, 1), ElementsAre("undone 1"));
  home_.restart();
  home_.step();
  home_.pass(seconds(5));
  EXPECT_EQ(balance(), "8");
}

TEST_F(TccHome, ACancelThatOvertakesItsTryGivesNothingAndBarsTheTry) {
  EXPECT_THAT(hear(Kind::kCancel, 1), ElementsAre("undone 1"));
  EXPECT_THAT(hear(Kind::kTry, 1), IsEmpty());
  EXPECT_EQ(balance(), "8");
}

/// Answers every try in `tries`, and returns what follows the last.
Output accept_all(LoneCore& coordinator, const Output& tries) {
  Output out;
  for (std::size_t i = 0; i < tries.sends.size(); ++i)
    out = coordinator.hear(2, answer_to(tries, Kind::kTried, true, i));
  return out;
}

TEST(Tcc, TriesAtOnceAndConfirmsTheDebitFirstAlsoAfterARestart) {
  LoneCore coordinator = with_keys_on(2, Commit::kTcc);
  const Output tries = coordinator.ask(command({kCredit, kDebit}));
  EXPECT_THAT(said(tries), ElementsAre("try 1 from", "try 1 to"));
  EXPECT_THAT(said(accept_all(coordinator, tries)), ElementsAre("confirm 1 from"));
  coordinator.restart();
  const Output again = coordinator.step();
  EXPECT_THAT(said(again), ElementsAre("confirm 1 from"));
  EXPECT_THAT(said(coordinator.hear(2, answer_to(again, Kind::kDone))), ElementsAre("confirm 1 to"));
}

TEST(Tcc, ARefusedTryTellsTheClientWhichStepFailed) {
  LoneCore coordinator = with_keys_on(2, Commit::kTcc);
  const Output tries = coordinator.ask(command({kCredit, kDebit}));
  const Output cancel = coordinator.hear(2, answer_to(tries, Kind::kTried, false));
  EXPECT_THAT(said(cancel), ElementsAre("cancel 1 from"));
  const Output end = coordinator.hear(2, answer_to(cancel, Kind::kUndone));
  EXPECT_THAT(kv::decode_reply(end.forwarded_replies.at(0).reply)->results, SizeIs(2));
}

TEST(Tcc, ASilentHomeOfTheCreditAbortsTheTransfer) {
  LoneCore coordinator = with_keys_on(2, Commit::kTcc);
  coordinator.hear(2, answer_to(coordinator.ask(command({kCredit, kDebit})), Kind::kTried));
  const Output cancel = coordinator.pass(milliseconds(500));
  EXPECT_THAT(said(cancel), ElementsAre("cancel 1 from"));
  EXPECT_EQ(coordinator.hear(2, answer_to(cancel, Kind::kUndone)).refusals.at(0).code, RefusalCode::kAborted);
}

TEST(Tcc, OneExpiredReservationCancelsThoseBeforeAndAfterItAndCreditsNothing) {
  LoneCore coordinator = with_keys_on(2, Commit::kTcc);
  const auto debit = [](const char* key) { return kv::Step{kv::StepKind::kAdd, key, "-5", "0"}; };
  Output out =
      accept_all(coordinator, coordinator.ask(command({kCredit, debit("a"), debit("b"), debit("c")})));
  out = coordinator.hear(2, answer_to(out, Kind::kDone));
  EXPECT_THAT(said(out), ElementsAre("confirm 1 b"));
  out = coordinator.hear(2, answer_to(out, Kind::kExpired));
  for (const std::string key : {"c", "b", "a"}) {
    EXPECT_THAT(said(out), ElementsAre("cancel 1 " + key));
    out = coordinator.hear(2, answer_to(out, Kind::kUndone));
  }
  EXPECT_THAT(said(out), IsEmpty());
  EXPECT_EQ(out.refusals.at(0).code, RefusalCode::kAborted);
}

}  // namespace
}  // namespace ordeal::sharded
