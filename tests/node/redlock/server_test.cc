#include "node/redlock/server.h"

#include "node/kv/codec.h"
#include "tests/node/testing/fake_store.h"

#include <gtest/gtest.h>

namespace ordeal::redlock {
namespace {

using kv::StepKind;

class LockServer : public ::testing::Test {
 protected:
  void SetUp() override { restart(); }
  void restart() { server = make_server(config, store, now, rng).value(); }
  void pass(Duration length) { now = {now.monotonic + length, now.wall + length}; }

  Output submit(std::vector<kv::Step> steps) {
    const std::vector<Input> inputs = {
        ClientRequest{RequestId(1), kv::encode(kv::Command{{}, std::move(steps)}), false}};
    return server->step(now, rng, inputs);
  }

  /// The disk syncs only if the reply waits for it. Locks last a second.
  kv::StepResult ask(StepKind kind, const Bytes& value) {
    const Output out = submit({{kind, "key", value, "1000"}});
    for (const Write& write : out.writes) store.write(write.batch);
    if (out.forwarded_replies.at(0).after != Ticket()) store.sync(store.pending());
    return kv::decode_reply(out.forwarded_replies[0].reply)->results.at(0);
  }
  bool grants(const Bytes& owner) { return ask(StepKind::kAcquire, owner).ok; }

  ServerConfig config;
  node_testing::FakeStore store;
  Now now;
  Rng rng{1};
  std::unique_ptr<Protocol> server;
};

TEST_F(LockServer, KeepsALockForExactlyItsTtl) {
  EXPECT_TRUE(grants("a"));
  pass(milliseconds(999));
  EXPECT_FALSE(grants("b"));
  pass(milliseconds(1));
  EXPECT_FALSE(ask(StepKind::kExtend, "a").ok);
  EXPECT_TRUE(grants("b"));
}

TEST_F(LockServer, ForgetsFreeLocksAndNeverRepeatsAToken) {
  const auto token_of = [&](const Bytes& name, const Bytes& ttl_ms) {
    const Output out = submit({{StepKind::kAcquire, name, "a", ttl_ms}});
    for (const Write& write : out.writes) store.write(write.batch);
    const kv::StepResult result = kv::decode_reply(out.forwarded_replies.at(0).reply)->results.at(0);
    return result.ok ? std::stoll(std::get<Bytes>(result.value)) : 0;
  };
  ASSERT_TRUE(ask(StepKind::kAdvance, "9223372036854775807").ok);
  ASSERT_GT(token_of("held", "60000"), 0);
  long long last = 0;
  for (int round = 0; round < 3; ++round) {
    const long long token = token_of("again", "10");
    EXPECT_GT(token, std::exchange(last, token));
    for (int i = 0; i < 100; ++i) ASSERT_GT(token_of(std::to_string(round * 100 + i), "10"), 0);
    pass(seconds(2));
    for (const Write& write : server->step(now, rng, {}).writes) store.write(write.batch);
    EXPECT_EQ(store.space(Space::kLog).size(), 3U) << "the held lock, the advanced one, and the floor";
    restart();
  }
  EXPECT_EQ(token_of("held", "10"), 0);
}

TEST_F(LockServer, LetsOnlyTheOwnerExtendAndRelease) {
  ASSERT_TRUE(grants("a"));
  pass(milliseconds(900));
  EXPECT_FALSE(ask(StepKind::kExtend, "b").ok);
  EXPECT_FALSE(ask(StepKind::kRelease, "b").ok);
  EXPECT_TRUE(ask(StepKind::kExtend, "a").ok);
  pass(milliseconds(900));
  EXPECT_FALSE(grants("b"));
  EXPECT_TRUE(ask(StepKind::kRelease, "a").ok);
  EXPECT_TRUE(grants("b"));
}

TEST_F(LockServer, CounterNeverGoesBack) {
  ask(StepKind::kAdvance, "7");
  ask(StepKind::kAdvance, "3");
  restart();
  EXPECT_EQ(ask(StepKind::kAcquire, "a").value, kv::Stored("8"));
  pass(seconds(1));
  ask(StepKind::kAdvance, "9223372036854775807");
  EXPECT_FALSE(grants("b"));
}

TEST_F(LockServer, SyncedLockSurvivesPowerLossAndANewMonotonicClock) {
  ASSERT_TRUE(grants("a"));
  store.lose_power(0);
  now.monotonic = now.monotonic + seconds(3600);
  restart();
  EXPECT_FALSE(grants("b"));
}

TEST_F(LockServer, UnsyncedLockSurvivesAKillButNoPowerLoss) {
  config.durability = Durability::kNoSync;
  restart();
  ASSERT_TRUE(grants("a"));
  restart();
  EXPECT_FALSE(grants("b"));
  store.lose_power(0);
  restart();
  EXPECT_TRUE(grants("b"));
}

TEST_F(LockServer, GrantsNothingDuringTheRestartDelay) {
  config.restart_delay = seconds(2);
  restart();
  pass(milliseconds(1999));
  EXPECT_FALSE(grants("a"));
  pass(milliseconds(1));
  EXPECT_TRUE(grants("a"));
}

TEST_F(LockServer, RaiseTakesOnlyAHigherToken) {
  EXPECT_TRUE(ask(StepKind::kRaise, "9").ok);
  EXPECT_FALSE(ask(StepKind::kRaise, "9").ok);
  EXPECT_EQ(ask(StepKind::kRaise, "2").value, kv::Stored("9"));
  EXPECT_TRUE(ask(StepKind::kRaise, "10").ok);
}

TEST_F(LockServer, RefusesALockWithoutTtlOrInATransaction) {
  for (const char* ttl : {"0", "-1", "soon", "86400001"})
    EXPECT_EQ(submit({{StepKind::kAcquire, "key", "a", ttl}}).refusals.size(), 1U) << ttl;
  EXPECT_EQ(submit({{StepKind::kGet, "key", "", {}}, {StepKind::kAcquire, "key", "a", "5"}}).refusals.size(),
            1U);
}

TEST_F(LockServer, DoesNotStartOnADamagedRecord) {
  ASSERT_TRUE(grants("a"));
  store.damage(Space::kLog).begin()->second.pop_back();
  EXPECT_EQ(make_server(config, store, now, rng).error().code, ErrorCode::kCorruption);
}

}  // namespace
}  // namespace ordeal::redlock
