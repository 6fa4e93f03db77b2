// Raft thesis 6.3: "if a server receives a command whose serial number has already been executed, it responds
// immediately without re-executing the request."

#include "node/kv/sessions.h"

#include "common/prng.h"
#include "tests/node/kv/replica.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace ordeal::kv {
namespace {

Command append_in(std::uint64_t client, std::uint64_t sequence, Bytes value = "a") {
  return {SessionStamp{client, sequence}, {append("l", std::move(value))}};
}

std::size_t list_length(const Replica& replica) {
  const Reply reply = replica.answer({{}, {get("l")}});
  const auto* list = std::get_if<std::vector<Bytes>>(&reply.results.at(0).value);
  return list == nullptr ? 0 : list->size();
}

TEST(KvSessions, RetryIsAnsweredAndNotApplied) {
  Replica replica;
  const Reply first = replica.apply(append_in(7, 1));
  const Reply second = replica.apply(append_in(7, 1));
  EXPECT_FALSE(first.duplicate);
  EXPECT_TRUE(second.duplicate);
  EXPECT_EQ(second.index, first.index);
  EXPECT_EQ(second.results, first.results);
  EXPECT_EQ(list_length(replica), 1U);
}

TEST(KvSessions, RetryOfAbortedCommandStaysAborted) {
  Replica replica;
  const Command command{SessionStamp{7, 1}, {cas("x", "1", "2")}};
  EXPECT_EQ(replica.apply(command).code, ReplyCode::kAborted);
  replica.apply({{}, {put("x", "1")}});
  const Reply retry = replica.apply(command);
  EXPECT_EQ(retry.code, ReplyCode::kAborted);
  EXPECT_TRUE(retry.duplicate);
}

TEST(KvSessions, EarlierSequenceIsTooOld) {
  Replica replica;
  replica.apply(append_in(7, 1));
  replica.apply(append_in(7, 2));
  EXPECT_EQ(replica.apply(append_in(7, 1)).code, ReplyCode::kSequenceTooOld);
  EXPECT_EQ(list_length(replica), 2U);
}

TEST(KvSessions, ClientsDoNotShareSequences) {
  Replica replica;
  replica.apply(append_in(7, 1));
  EXPECT_FALSE(replica.apply(append_in(8, 1)).duplicate);
  EXPECT_EQ(list_length(replica), 2U);
}

TEST(KvSessions, SequenceZeroIsInvalid) {
  Replica replica;
  EXPECT_EQ(replica.apply(append_in(7, 0)).code, ReplyCode::kInvalid);
  EXPECT_EQ(list_length(replica), 0U);
}

TEST(KvSessions, InvalidCommandDoesNotMoveTheSession) {
  Replica replica;
  replica.apply(append_in(7, 1, Bytes(kValueSizeMax, 'a')));
  EXPECT_EQ(replica.apply(append_in(7, 2)).code, ReplyCode::kInvalid);
  EXPECT_EQ(replica.apply({SessionStamp{7, 2}, {put("x", "1")}}).code, ReplyCode::kCommitted);
}

TEST(KvSessions, ReadsLeaveTheTableAlone) {
  Replica replica;
  replica.apply({SessionStamp{7, 1}, {get("x")}});
  EXPECT_TRUE(replica.store.content.empty());
}

TEST(KvSessions, ForgetsTheClientThatIsIdleLongest) {
  Replica replica({.sessions_max = 2});
  replica.apply(append_in(1, 1));
  replica.apply(append_in(2, 1));
  replica.apply(append_in(1, 2));
  replica.apply(append_in(3, 1));
  EXPECT_EQ(replica.apply(append_in(2, 2)).code, ReplyCode::kSessionExpired);
  EXPECT_TRUE(replica.apply(append_in(1, 2)).duplicate);
  EXPECT_EQ(list_length(replica), 4U);
}

TEST(KvSessions, LateFirstSequenceIsTakenWhileNobodyWasForgotten) {
  Replica replica;
  EXPECT_EQ(replica.apply(append_in(1, 5)).code, ReplyCode::kCommitted);
  EXPECT_EQ(replica.apply(append_in(1, 4)).code, ReplyCode::kSequenceTooOld);
}

TEST(KvSessions, TableStaysBounded) {
  Replica replica({.sessions_max = 8});
  for (std::uint64_t client = 1; client <= 100; ++client)
    replica.apply({SessionStamp{client, 1}, {put("x", "1")}});
  // The key, two records for each client, three counters, one range of those that were forgotten.
  EXPECT_EQ(replica.store.content.size(), 1U + 2 * 8 + 3 + 1);
}

// 1. A client's first command is applied, and its answer is lost. 2. So many others come that it is
// forgotten.
// 3. It tries again.
TEST(KvSessions, RetryOfAForgottenClientIsNotAppliedAgain) {
  Replica replica({.sessions_max = 2});
  const Command first = append_in(1, 1);
  replica.apply(first);
  for (std::uint64_t client = 2; client <= 4; ++client) replica.apply(append_in(client, 1));
  EXPECT_EQ(replica.apply(first).code, ReplyCode::kSessionExpired);
  EXPECT_EQ(list_length(replica), 4U);
  EXPECT_EQ(replica.apply(append_in(5, 1)).code, ReplyCode::kCommitted) << "a new client";
}

TEST(KvSessions, ForgottenClientsAreKnownInWhateverOrderTheyCame) {
  constexpr std::uint64_t kClients = 60;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rng rng(seed);
    std::vector<std::uint64_t> clients;
    for (std::uint64_t i = 0; i < kClients; ++i) clients.push_back(i < 50 ? i : UINT64_MAX - (i - 50));
    for (std::size_t i = clients.size(); i > 1; --i) std::swap(clients[i - 1], clients[rng.below(i)]);
    Replica replica({.sessions_max = 1});
    for (std::size_t i = 0; i < clients.size(); ++i) {
      ASSERT_EQ(replica.apply(append_in(clients[i], 1)).code, ReplyCode::kCommitted) << "seed " << seed;
      for (std::size_t earlier = 0; earlier < i; ++earlier)
        ASSERT_EQ(replica.apply(append_in(clients[earlier], 1)).code, ReplyCode::kSessionExpired)
            << "seed " << seed << ", client " << clients[earlier] << " after " << i;
    }
    // All but the last are forgotten: at most two ranges, cut by it into three.
    EXPECT_LE(replica.store.content.size(), 1U + 2 + 3 + 3) << "seed " << seed;
  }
}

// A log that an earlier release wrote has the effects that it had there, also the wrong one.
TEST(KvSessions, CommandOfTheFirstVersionIsAppliedAsItWas) {
  Replica replica({.sessions_max = 1});
  const auto apply_first_version = [&](std::uint64_t client) {
    Bytes bytes = encode(append_in(client, 1));
    bytes.front() = 1;
    return replica.apply_bytes(bytes).code;
  };
  for (const std::uint64_t client : {1, 2, 1}) EXPECT_EQ(apply_first_version(client), ReplyCode::kCommitted);
  EXPECT_EQ(list_length(replica), 3U);
  // The key, two records of a client, two counters.
  EXPECT_EQ(replica.store.content.size(), 1U + 2 + 2);
}

/// RocksDB steps over each erased key, so the cost of a write would grow with the sessions that are gone.
TEST(KvSessions, AreForgottenWithoutAScanOverEarlierOnes) {
  Replica replica({.sessions_max = 4});
  for (std::uint64_t client = 1; client <= 200; ++client) replica.apply(append_in(client, 1));
  EXPECT_LE(replica.store.erased_in_scans, 200U * 3);
}

}  // namespace
}  // namespace ordeal::kv
