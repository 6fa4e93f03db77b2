// Raft and Multi-Paxos with nodes that lose their data.

#include "tests/node/multipaxos/cluster.h"
#include "tests/node/raft/cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

namespace ordeal {
namespace {

using ::testing::HasSubstr;

struct WithRaft {
  using Cluster = raft::testing::Cluster;
  static constexpr const char* kVotesAtOnce = "R26";
  static constexpr auto kRefound = raft::refound;
};
struct WithMultiPaxos {
  using Cluster = multipaxos::testing::Cluster;
  static constexpr const char* kVotesAtOnce = "P16";
  static constexpr auto kRefound = multipaxos::refound;
};

constexpr Duration kAWhile = seconds(10);

template <class With>
class Repair : public ::testing::Test {
 protected:
  using Cluster = With::Cluster;

  /// The nodes have asked each other, and no answer has arrived yet.
  Cluster& start(std::uint32_t nodes = 3, const std::vector<std::string>& plants = {}) {
    const auto tweak = [](Cluster::Config& config) {
      config.peers = config.voters;
      config.snapshot_every = 8;
      config.snapshot_keep = 2;
    };
    return cluster_.emplace(typename Cluster::Options{.nodes = nodes, .plants = plants, .tweak = tweak});
  }
  /// n1 leads.
  Cluster& found(std::uint32_t nodes = 3, const std::vector<std::string>& plants = {}) {
    start(nodes, plants).settle();
    cluster_->elect(1);
    return *cluster_;
  }

  bool write(std::uint32_t node, const Bytes& command) {
    const RequestId id = cluster_->propose(node, command);
    cluster_->elapse(seconds(1));
    const auto outcome = cluster_->host(node).outcome(id);
    return outcome && !outcome->refused;
  }
  bool has(std::uint32_t node, const Bytes& command) {
    return std::ranges::any_of(cluster_->host(node).state(),
                               [&](const auto& entry) { return entry.second == command; });
  }
  bool votes(std::uint32_t node) { return cluster_->host(node).core().standing().intact; }
  ProtocolStatus status(std::uint32_t node) { return cluster_->host(node).status(); }

  /// Only n1 and n2 get "x". Then n1 is down, n2 is emptied, and n3 is back.
  void empty_the_only_witness() {
    cluster_->kill(3);
    ASSERT_TRUE(write(1, "x"));
    cluster_->kill(1);
    cluster_->wipe(2);
    cluster_->restart(3);
    cluster_->elapse(kAWhile);
  }

  void refound(std::uint32_t node) {
    auto& host = cluster_->host(node);
    cluster_->kill(node);
    host.store.write(With::kRefound(NodeId(node), host.store, host.applied(), host.rng).value().batch);
    host.store.sync(1);
    cluster_->restart(node);
  }

  std::optional<Cluster> cluster_;
};
using LogProtocols = ::testing::Types<WithRaft, WithMultiPaxos>;
TYPED_TEST_SUITE(Repair, LogProtocols);

TYPED_TEST(Repair, AClusterFormsOnlyWhenEveryPeerIsEmpty) {
  auto& cluster = this->start();
  cluster.kill(3);
  cluster.elapse(kAWhile);
  EXPECT_EQ(cluster.leader(), nullptr);
  EXPECT_FALSE(this->status(1).recovering);
  EXPECT_THAT(this->status(1).advice, HasSubstr("waits for an answer from n3"));

  cluster.restart(3);
  cluster.elapse(kAWhile);
  EXPECT_TRUE(this->write(2, "x"));
  EXPECT_EQ(this->status(1).advice, "");
  EXPECT_EQ(cluster.violation_text(), "");
}

TYPED_TEST(Repair, AnEmptiedNodeElectsNobodyWhoIsBehind) {
  auto& cluster = this->found();
  this->empty_the_only_witness();
  EXPECT_EQ(cluster.leader(), nullptr);
  EXPECT_TRUE(this->status(2).recovering);

  cluster.restart(1);
  cluster.elapse(kAWhile);
  for (const std::uint32_t node : {1, 2, 3}) EXPECT_TRUE(this->has(node, "x") && this->votes(node)) << node;
  EXPECT_EQ(cluster.violation_text(), "");
}

TYPED_TEST(Repair, ThePlantedVoteOfAnEmptiedNodeLosesAWrite) {
  auto& cluster = this->found(3, {TypeParam::kVotesAtOnce});
  this->empty_the_only_witness();
  EXPECT_TRUE(this->write(3, "y"));
  EXPECT_FALSE(this->has(3, "x"));
  EXPECT_THAT(cluster.violation_text(), HasSubstr("durability"));
}

TYPED_TEST(Repair, AnEmptiedFollowerCatchesUpAndVotesAgain) {
  for (const int writes : {1, 20}) {  // from the log, and from a snapshot
    auto& cluster = this->found();
    for (int i = 0; i < writes; ++i) ASSERT_TRUE(this->write(1, "x"));
    cluster.wipe(2);
    cluster.elapse(kAWhile);
    EXPECT_EQ(cluster.host(2).state(), cluster.host(1).state());
    EXPECT_FALSE(this->status(2).recovering);
    cluster.kill(3);
    EXPECT_TRUE(this->write(1, "y"));
    EXPECT_EQ(cluster.violation_text(), "");
  }
}

TYPED_TEST(Repair, ARecoveringNodeCommitsNothing) {
  auto& cluster = this->found();
  cluster.kill(3);
  cluster.wipe(2);
  cluster.settle();
  EXPECT_FALSE(this->write(1, "x"));
  EXPECT_FALSE(this->has(1, "x"));
  EXPECT_FALSE(this->status(2).serving);
}

TYPED_TEST(Repair, EveryNodeCanBeEmptiedInTurn) {
  auto& cluster = this->found(5);
  ASSERT_TRUE(this->write(1, "x"));
  for (const auto& [one, other] : {std::pair(1U, 2U), {3U, 4U}, {5U, 1U}}) {
    cluster.wipe(one);
    cluster.wipe(other);
    cluster.elapse(kAWhile);
    EXPECT_TRUE(this->votes(one) && this->votes(other));
    EXPECT_TRUE(this->has(one, "x") && this->has(other, "x"));
  }
  EXPECT_EQ(cluster.violation_text(), "");
}

TYPED_TEST(Repair, AClusterFromBeforeTheIdsRepairsANode) {
  auto& cluster = this->cluster_.emplace();
  cluster.elect(1);
  for (auto& [id, host] : cluster.hosts()) host.config.peers = host.config.voters;
  this->empty_the_only_witness();
  EXPECT_EQ(cluster.leader(), nullptr);
  cluster.restart(1);
  cluster.elapse(kAWhile);
  EXPECT_TRUE(this->has(2, "x") && this->votes(2));
  EXPECT_EQ(cluster.violation_text(), "");
}

TYPED_TEST(Repair, DamagedNodesFoundNoCluster) {
  auto& cluster = this->found();
  for (auto& [id, host] : cluster.hosts()) host.config.damaged = id == NodeId(3);
  for (const std::uint32_t node : {1, 2, 3}) cluster.wipe(node);
  cluster.elapse(kAWhile);
  EXPECT_EQ(cluster.leader(), nullptr);
  EXPECT_THAT(this->status(1).advice, HasSubstr("ordeal-node continue"));
}

TYPED_TEST(Repair, TwoEmptiedNodesWaitUntilTheThirdIsContinued) {
  auto& cluster = this->found();
  ASSERT_TRUE(this->write(1, "old"));
  // n3 has this one in its log, and does not hear that it is committed.
  cluster.propose(1, "unconfirmed");
  cluster.deliver_if([](const auto& message) { return message.to == NodeId(3); });
  cluster.sync(3);
  cluster.kill(3);
  ASSERT_TRUE(this->write(1, "new"));
  cluster.wipe(1);
  cluster.wipe(2);
  cluster.elapse(kAWhile);
  cluster.restart(3);
  cluster.elapse(kAWhile);
  EXPECT_EQ(cluster.leader(), nullptr);
  for (const std::uint32_t node : {1, 2, 3})
    EXPECT_THAT(this->status(node).advice, HasSubstr("ordeal-node continue"));

  this->refound(3);
  cluster.elapse(kAWhile);
  ASSERT_TRUE(cluster.change(3, {1, 2, 3}).ok());
  cluster.elapse(kAWhile);
  for (const std::uint32_t node : {1, 2, 3})
    EXPECT_TRUE(this->votes(node) && this->has(node, "old") && this->has(node, "unconfirmed")) << node;
}

TYPED_TEST(Repair, AContinuedClusterAndTheOldOneIgnoreEachOther) {
  auto& cluster = this->found();
  this->refound(3);
  cluster.elapse(kAWhile);
  EXPECT_TRUE(this->write(1, "there"));
  EXPECT_TRUE(this->write(3, "here"));
  EXPECT_FALSE(this->has(3, "there") || this->has(1, "here"));
  EXPECT_THAT(this->status(3).advice, HasSubstr("another cluster"));
}

TYPED_TEST(Repair, NodesThatWereEachContinuedNoticeEachOther) {
  auto& cluster = this->found();
  for (const std::uint32_t node : {1, 2, 3}) cluster.kill(node);
  for (const std::uint32_t node : {1, 2, 3}) {
    auto& host = cluster.host(node);
    host.store.write(TypeParam::kRefound(NodeId(node), host.store, host.applied(), host.rng).value().batch);
    host.store.sync(1);
  }
  cluster.wire.clear();
  for (const std::uint32_t node : {1, 2, 3}) cluster.restart(node);
  cluster.elapse(kAWhile);
  EXPECT_THAT(this->status(1).advice, HasSubstr("another cluster of the same name: n2, n3"));
}

TYPED_TEST(Repair, AnEmptiedVoterThatOnceJoinedIsToldOfItsLoss) {
  auto& cluster = this->found();
  cluster.kill(1);
  cluster.host(3).config.voters.clear();
  cluster.wipe(3);
  cluster.elapse(kAWhile);
  EXPECT_TRUE(this->status(3).recovering);
}

TYPED_TEST(Repair, AnEmptyNodeWithOldFlagsWaitsForAMemberThatHasSpoken) {
  auto& cluster = this->found();
  for (const std::uint32_t node : {1, 2, 3}) cluster.wipe(node);
  cluster.step(1, {PeerMessage{NodeId(4), seal(ClusterId(7), FolderId(7), FolderId(), "heartbeat")}});
  cluster.elapse(kAWhile);
  EXPECT_EQ(cluster.leader(), nullptr);
  EXPECT_THAT(this->status(1).advice, HasSubstr("waits for an answer from n4"));
}

TYPED_TEST(Repair, AnEmptyNodeWithOldFlagsWaitsForAMemberThatOthersName) {
  auto& cluster = this->found(4);
  // n1 names n2, n2 names n3, and only n3 names n4, which has data and is down.
  cluster.kill(4);
  for (const std::uint32_t node : {1, 2, 3}) {
    auto& config = cluster.host(node).config;
    config.peers.resize(node + 1);
    config.voters = config.peers;
    cluster.wipe(node);
  }
  cluster.elapse(kAWhile);
  EXPECT_EQ(cluster.leader(), nullptr);
  EXPECT_THAT(this->status(1).advice, HasSubstr("waits for an answer from n4"));

  cluster.wipe(4);
  cluster.elapse(kAWhile);
  EXPECT_NE(cluster.leader(), nullptr);
}

TYPED_TEST(Repair, AnEmptyNodeWithOldFlagsWaitsForANodeThatHasConnectedToAPeer) {
  auto& cluster = this->start();
  cluster.step(3, {PeerMessage{NodeId(4), encode(Knock())}});
  cluster.elapse(kAWhile);
  EXPECT_EQ(cluster.leader(), nullptr);
  EXPECT_THAT(this->status(1).advice, HasSubstr("waits for an answer from n4"));
}

TYPED_TEST(Repair, ASecondClusterFromOldFlagsNeverMixesWithTheFirst) {
  auto& cluster = this->found();
  ASSERT_TRUE(cluster.change(1, {3}).ok());
  cluster.elapse(kAWhile);
  cluster.kill(3);
  for (const std::uint32_t node : {1, 2}) {
    auto& config = cluster.host(node).config;
    config.voters = config.peers = {NodeId(1), NodeId(2)};
    cluster.wipe(node);
  }
  cluster.elapse(kAWhile);
  cluster.restart(3);
  cluster.step(1, {PeerMessage{NodeId(3), encode(Knock())}});
  cluster.elapse(kAWhile);
  for (const std::uint32_t node : {1, 3})
    EXPECT_THAT(this->status(node).advice, HasSubstr("another cluster")) << node;

  ASSERT_TRUE(cluster.change(3, {1, 2, 3}).ok());
  cluster.elapse(kAWhile);
  EXPECT_TRUE(this->write(1, "second"));
  EXPECT_TRUE(this->write(3, "first"));
  EXPECT_FALSE(this->has(3, "second") || this->has(1, "first") || this->has(2, "first"));
}

TYPED_TEST(Repair, AnEmptyNodeNamesTheOthersThatAreEmpty) {
  auto& cluster = this->found();
  cluster.wipe(1);
  cluster.wipe(2);
  cluster.elapse(kAWhile);
  EXPECT_THAT(this->status(1).advice, HasSubstr("have lost their data: n1, n2."));
}

TYPED_TEST(Repair, AVoterThatWasOnceALearnerIsRepairedOnlyWhenItVotes) {
  auto& cluster = this->found();
  for (auto& [id, host] : cluster.hosts()) host.config.snapshot_every = 1000;
  for (const std::uint32_t node : {1, 2, 3}) {
    cluster.kill(node);
    cluster.restart(node);
  }
  cluster.elect(1);
  ASSERT_TRUE(cluster.change(1, {1, 2}, {3}).ok());
  cluster.elapse(kAWhile);
  for (int i = 0; i < 100; ++i) cluster.propose(1, Bytes(20'000, 'x'));
  cluster.elapse(kAWhile);
  ASSERT_TRUE(cluster.change(1, {1, 2, 3}).ok());
  cluster.elapse(kAWhile);
  cluster.host(3).events.clear();
  cluster.wipe(3);
  cluster.elapse(kAWhile);
  EXPECT_TRUE(this->votes(3));
  EXPECT_EQ(std::ranges::count(cluster.host(3).events, "recovered", &Event::name), 1);
}

using RaftRepair = Repair<WithRaft>;

TEST_F(RaftRepair, ThePlantedOldMatchKeepsAFollowerEmpty) {
  auto& cluster = found(3, {"R27"});
  ASSERT_TRUE(write(1, "x"));
  cluster.wipe(2);
  cluster.elapse(kAWhile);
  EXPECT_FALSE(has(2, "x"));
}

TEST_F(RaftRepair, AFollowerThatLostItsLastSyncedWritesGetsThemAgain) {
  auto& cluster = found();
  auto& store = cluster.host(2).store;
  Batch older;
  for (const auto& [key, value] : store.space(Space::kLog)) older.put(Space::kLog, key, value);
  ASSERT_TRUE(write(1, "x"));
  cluster.lose_power(2);
  store.wipe();
  store.write(older);
  store.sync(1);
  cluster.restart(2);
  cluster.elapse(kAWhile);
  EXPECT_TRUE(has(2, "x"));
}

TEST_F(RaftRepair, AVoteForOneFolderIsNoVoteForTheNext) {
  auto& cluster = found();
  cluster.kill(1);
  const auto is_granted = [&](FolderId folder) {
    // The ids of the cluster and of n2 are those of any message that n2 sends.
    cluster.step(2, {PeerMessage{NodeId(3), encode(Inquiry{folder})}});
    const auto n2 = std::get<Introduction>(*decode_parcel(std::exchange(cluster.wire, {}).back().payload));
    const raft::Message request{Term(9), raft::VoteRequest{LogIndex(99), Term(8)}};
    cluster.step(2, {PeerMessage{NodeId(3), seal(n2.cluster, folder, n2.from, encode(request))}});
    cluster.sync(2);
    const Bytes reply = std::exchange(cluster.wire, {}).back().payload;
    return std::get<raft::VoteReply>(
               raft::decode_message(std::get<Envelope>(*decode_parcel(reply)).body)->body)
        .granted;
  };
  EXPECT_TRUE(is_granted(FolderId(11)));
  cluster.kill(2);
  cluster.restart(2);
  EXPECT_FALSE(is_granted(FolderId(12)));
  EXPECT_TRUE(is_granted(FolderId(11)));
}

using MultiPaxosRepair = Repair<WithMultiPaxos>;

template <class Body>
bool carries(const node_testing::InFlight& message) {
  const Parcel parcel = decode_parcel(message.payload).value();
  const auto* envelope = std::get_if<Envelope>(&parcel);
  const auto decoded = envelope == nullptr ? std::nullopt : multipaxos::decode_message(envelope->body);
  return decoded && std::holds_alternative<Body>(decoded->body);
}

/// Lets the nodes work for one heartbeat, while the network loses some messages.
void beat_without(multipaxos::testing::Cluster& cluster,
                  const std::function<bool(const node_testing::InFlight&)>& is_lost) {
  cluster.skip(milliseconds(100));
  for (auto& [id, host] : cluster.hosts()) cluster.step(id.value());
  for (bool is_busy = true; is_busy;) {
    cluster.drop_if(is_lost);
    is_busy = cluster.deliver_if([](const auto&) { return true; }) > 0;
    for (auto& [id, host] : cluster.hosts()) {
      while (cluster.sync(id.value()) || cluster.report(id.value())) is_busy = true;
    }
  }
}

TEST_F(MultiPaxosRepair, AReadDoesNotWaitForVotersThatWereReplaced) {
  // A compaction would also start the read again, so this cluster has none.
  const auto tweak = [](multipaxos::MultiPaxosConfig& config) { config.peers = config.voters; };
  auto& cluster = cluster_.emplace(Cluster::Options{.tweak = tweak});
  cluster.settle();
  cluster.elect(1);
  cluster.wipe(2);
  const RequestId read = cluster.read(1);
  for (int beats = 0; beats < 8; ++beats) {
    beat_without(cluster, [](const auto& message) {
      return message.from == NodeId(3) && carries<multipaxos::HeartbeatReply>(message);
    });
  }
  ASSERT_TRUE(votes(2));
  cluster.wipe(3);
  cluster.elapse(kAWhile);
  const auto outcome = cluster.host(1).outcome(read);
  EXPECT_TRUE(outcome && !outcome->refused);
}

}  // namespace
}  // namespace ordeal
