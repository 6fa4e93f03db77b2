// Bounded counters.

#include "tests/node/crdt/replicas.h"

#include <gtest/gtest.h>

namespace ordeal::crdt::testing {
namespace {

kv::Command spend(std::int64_t amount) {
  return {.session = {}, .steps = {{kv::StepKind::kAdd, "n", std::to_string(-amount), Bytes("0")}}};
}

bool spends(Replicas& nodes, std::uint32_t n, std::int64_t amount) {
  const std::uint64_t request = nodes.ask(n, spend(amount));
  nodes.elapse(seconds(1));
  return std::get<kv::Reply>(nodes.answer(request)).code == kv::ReplyCode::kCommitted;
}

TEST(CrdtEscrow, ANodeGetsFromOthersWhatItLacks) {
  Replicas nodes(3);
  nodes.now(1, kv::StepKind::kAdd, "n", "5");
  nodes.now(2, kv::StepKind::kAdd, "n", "5");
  nodes.elapse(seconds(1));
  EXPECT_TRUE(spends(nodes, 3, 8));
  EXPECT_FALSE(spends(nodes, 1, 3));
  EXPECT_TRUE(spends(nodes, 1, 2));
  EXPECT_EQ(nodes.read(2, "n"), kv::Stored(Bytes("0")));
}

TEST(CrdtEscrow, ANodeThatIsCutOffSpendsItsOwnAlsoAfterARestart) {
  Replicas nodes(2);
  nodes.now(1, kv::StepKind::kAdd, "n", "5");
  nodes.elapse(seconds(1));
  nodes.loses = [](const InFlight&) { return true; };
  nodes.kill(1);
  nodes.start(1);
  EXPECT_FALSE(spends(nodes, 2, 3));
  EXPECT_TRUE(spends(nodes, 1, 3));
  EXPECT_FALSE(spends(nodes, 1, 3));
}

TEST(CrdtEscrow, NothingIsSpentTwiceOrLostInRandomSchedules) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    Rng rng(seed);
    Replicas nodes(3, {}, seed);
    nodes.now(1, kv::StepKind::kAdd, "n", "30");
    nodes.loses = [&](const InFlight&) { return rng.chance(1, 3); };
    std::vector<std::uint64_t> requests;
    for (int i = 0; i < 40; ++i) {
      const auto n = static_cast<std::uint32_t>(1 + rng.below(3));
      requests.push_back(nodes.ask(n, spend(2)));
      if (!nodes.wire.empty()) nodes.wire.push_back(nodes.wire.front());
      if (rng.chance(1, 3)) nodes.elapse(milliseconds(50));
      if (!rng.chance(1, 8)) continue;
      nodes.kill(n);
      nodes.start(n);
    }
    nodes.loses = {};
    nodes.elapse(seconds(2));
    std::int64_t left = 30;
    for (const std::uint64_t request : requests) {
      const auto* reply = std::get_if<kv::Reply>(&nodes.answer(request));
      if (reply != nullptr && reply->code == kv::ReplyCode::kCommitted) left -= 2;
    }
    ASSERT_GE(left, 0) << "seed " << seed;
    ASSERT_TRUE(spends(nodes, 2, left)) << "seed " << seed;
    ASSERT_EQ(nodes.read(3, "n"), kv::Stored(Bytes("0"))) << "seed " << seed;
  }
}

}  // namespace
}  // namespace ordeal::crdt::testing
