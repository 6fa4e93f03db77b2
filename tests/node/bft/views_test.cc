// PBFT and HotStuff against lies that twins cannot tell, because no correct node would send them.

#include "node/bft/message.h"
#include "node/hotstuff/hotstuff.h"
#include "node/pbft/pbft.h"
#include "tests/node/testing/lone_core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::bft {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;
using Nodes = std::vector<std::uint32_t>;

constexpr Duration kViewTimeout = milliseconds(200);

template <class Signed>
Signed signed_by(std::uint32_t node, Signed message) {
  message.signature = make_keyed_hash_signer(NodeId(node))->sign(signed_text(message));
  return message;
}

Proposal proposal_of(std::uint32_t leader, std::int64_t view, const Block& block,
                     Round valid_round = kNoRound, Height height = Height(1)) {
  Proposal proposal{height, Round(view), valid_round, encode_block(block)};
  proposal.id = make_keyed_hash_signer(kNoNode)->hash(proposal.block);
  return signed_by(leader, proposal);
}

Votes votes_of(const Nodes& voters, Step step, const Proposal& proposal) {
  Votes votes;
  for (const std::uint32_t voter : voters)
    votes.votes.push_back(
        signed_by(voter, Vote{step, proposal.height, proposal.round, proposal.id, NodeId(voter)}));
  return votes;
}

ViewChange change_of(std::uint32_t sender, std::int64_t view, const Proposal* prepared = nullptr) {
  ViewChange change{Round(view), Height(1), {}, NodeId(sender)};
  if (prepared != nullptr) {
    change.prepared = {prepared->round, prepared->id};
    change.proof = votes_of({1, 2, 3}, Step::kFirstVote, *prepared).votes;
  }
  return signed_by(sender, change);
}

template <class Body>
std::vector<Body> sent_to(std::uint32_t node, const Output& out) {
  std::vector<Body> bodies;
  for (const Send& send : out.sends) {
    const Message message = *decode_message(send.payload);
    if (send.to == NodeId(node) && std::holds_alternative<Body>(message))
      bodies.push_back(std::get<Body>(message));
  }
  return bodies;
}

/// The core is n4 of four.
template <auto Make>
class FourthNode : public ::testing::Test {
 protected:
  Output hear(const Message& message) { return node.hear(1, encode(message)); }
  Output enter_view(std::int64_t view) {
    hear(change_of(1, view));
    return hear(change_of(2, view));
  }

  node_testing::LoneCore node{[](const StoreView& store, Rng& rng) {
    return Make({NodeId(4),
                 {NodeId(1), NodeId(2), NodeId(3), NodeId(4)},
                 make_keyed_hash_signer(NodeId(4)),
                 kViewTimeout},
                store, LogIndex(), Now{MonotonicTime() + seconds(1), {}}, rng);
  }};
};

/// n1 is the primary of view 0, n2 of view 1, and so on.
class Pbft : public FourthNode<pbft::make_pbft> {
 protected:
  /// Whether it prepares a new block of n2 after this announcement of view 1.
  bool prepares_after(std::vector<ViewChange> changes, std::uint32_t announcer = 2) {
    hear(signed_by(announcer, NewView{Round(1), std::move(changes)}));
    return !sent_to<Votes>(1, hear(proposal_of(2, 1, {2, {}}))).empty();
  }
  Output decide_empty_block(std::uint64_t height) {
    const Proposal empty = proposal_of(1, 0, {height, {}}, kNoRound, Height(height));
    hear(empty);
    return hear(votes_of({1, 2, 3}, pbft::kCommit, empty));
  }

  const Proposal first = proposal_of(1, 0, {1, {}});
};

TEST_F(Pbft, AQuorumOfViewChangesFreesThePrimary) {
  EXPECT_TRUE(prepares_after({change_of(1, 1), change_of(2, 1), change_of(3, 1)}));
}

TEST_F(Pbft, ThePrimaryCannotReplaceAPreparedBlock) {
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1), change_of(3, 1, &first)}));
  node.restart();
  EXPECT_THAT(sent_to<Votes>(1, hear(proposal_of(2, 1, {3, {}}))), IsEmpty());
  EXPECT_THAT(sent_to<Votes>(1, hear(proposal_of(2, 1, {1, {}}, Round(0)))), SizeIs(1));
}

TEST_F(Pbft, ANewViewNeedsItsPrimaryAndAQuorumOfItsOwnViewChanges) {
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1), change_of(3, 1)}, /*announcer=*/3));
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1)}));
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1), change_of(2, 1)}));
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1), change_of(3, 2)}));
}

TEST_F(Pbft, ThePrimaryCannotStripABlockFromAViewChange) {
  ViewChange stripped = change_of(3, 1, &first);
  stripped.prepared = {};
  stripped.proof.clear();
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1), stripped}));
}

TEST_F(Pbft, ItVotesAtNoHeightThatAnEarlierViewHasDecided) {
  const ViewChange ahead = signed_by(3, ViewChange{Round(1), Height(2), {}, NodeId(3)});
  EXPECT_FALSE(prepares_after({change_of(1, 1), change_of(2, 1), ahead}));
}

TEST_F(Pbft, ANewPrimaryIgnoresABlockThatIsUnprovenOrWithheld) {
  ViewChange unproven = change_of(3, 3, &first);
  unproven.proof.back() = unproven.proof.front();
  hear(unproven);
  hear(change_of(1, 3, &first));
  EXPECT_THAT(sent_to<NewView>(1, hear(change_of(2, 3))), IsEmpty());
  const Output announced = hear(change_of(3, 3));
  EXPECT_THAT(sent_to<NewView>(1, announced).at(0).changes, SizeIs(3));
  EXPECT_NE(sent_to<Proposal>(1, announced).at(0).block, first.block);
}

TEST_F(Pbft, OneLiarCannotEndAView) {
  hear(first);
  EXPECT_THAT(sent_to<ViewChange>(1, hear(change_of(1, 7))), IsEmpty());
  EXPECT_EQ(sent_to<ViewChange>(1, hear(change_of(2, 5))).at(0).view, Round(5));
}

TEST_F(Pbft, AloneItLeavesOnlyOneViewAndVotesNoMoreInIt) {
  node.ask("command");
  EXPECT_EQ(sent_to<ViewChange>(1, node.pass(kViewTimeout)).at(0).view, Round(1));
  node.restart();
  EXPECT_THAT(sent_to<Votes>(1, hear(first)), IsEmpty());
  EXPECT_THAT(sent_to<ViewChange>(1, node.pass(kViewTimeout * 10)), IsEmpty());
}

TEST_F(Pbft, ItResendsItsViewChangeRightAfterARestart) {
  node.ask("command");
  node.pass(kViewTimeout);
  node.restart();
  const Output out = node.step({PeerMessage{NodeId(1), encode(proposal_of(1, 0, {}, kNoRound, Height(3)))},
                                PeerMessage{NodeId(1), encode(Holdings{1, Height(1), {}})}});
  EXPECT_THAT(sent_to<ViewChange>(1, out), SizeIs(1));
}

TEST_F(Pbft, ANewViewMayArriveTogetherWithADecision) {
  node.ask("command");
  const NewView new_view{Round(1), {change_of(1, 1), change_of(2, 1), change_of(3, 1)}};
  const Decision decision{Height(1), first.block, votes_of({1, 2, 3}, pbft::kCommit, first).votes};
  node.step({PeerMessage{NodeId(2), encode(signed_by(2, new_view))},
             PeerMessage{NodeId(2), encode(Decisions{{decision}})}});
  EXPECT_THAT(sent_to<Votes>(1, hear(proposal_of(2, 1, {2, {}}, kNoRound, Height(2)))), SizeIs(1));
}

TEST_F(Pbft, APrimaryCannotUseUpTheStampsOfAnotherNode) {
  const Request real = sent_to<Requests>(1, node.ask("mine")).at(0).requests.at(0);
  std::vector<Request> lies(3, real);
  lies[0].command = "forged";
  lies[1].stamp.number = lies[1].stamp.floor = 1'000'000;
  lies[2] = signed_by(1, real);
  for (const Request& lie : lies)
    EXPECT_THAT(sent_to<Votes>(1, hear(proposal_of(1, 0, {1, {lie}}))), IsEmpty());
  EXPECT_THAT(node.pass(milliseconds(1)).events, IsEmpty()) << "it has verified the lies again";
  EXPECT_THAT(sent_to<Votes>(1, hear(proposal_of(1, 0, {1, {real}}))), SizeIs(1));
}

TEST_F(Pbft, ItRelaysARequestThatBlocksLeaveOutAndThenSuspectsThePrimary) {
  node.hear(2, encode(Requests{{signed_by(2, Request{{NodeId(2), 1, 1, 1}, "command"})}}));
  std::size_t relays = 0;
  std::uint64_t height = 0;
  for (Output out; sent_to<ViewChange>(1, out).empty() && height < 100;) {
    EXPECT_THAT(sent_to<ViewChange>(1, node.pass(kViewTimeout / 2)), IsEmpty());
    out = decide_empty_block(++height);
    relays += sent_to<Requests>(1, out).size();
  }
  EXPECT_EQ(height, 17U);
  EXPECT_EQ(relays, 7U);
}

/// At height 1, n2 leads view 0, n3 view 1, n4 view 2 and n1 view 3.
class HotStuff : public FourthNode<hotstuff::make_hotstuff> {
 protected:
  const Proposal first = proposal_of(2, 0, {1, {}});
};

TEST_F(HotStuff, AReplicaAnswersOnlyTheLeader) {
  EXPECT_THAT(hear(first).sends, SizeIs(1));
  for (const Step step : {hotstuff::kPrepare, hotstuff::kPrecommit}) {
    const Output out = hear(votes_of({1, 2, 3}, step, first));
    EXPECT_THAT(out.sends, SizeIs(1));
    EXPECT_GT(sent_to<Votes>(2, out).at(0).votes.at(0).step, step);
  }
}

TEST_F(HotStuff, ALockSurvivesARestartUntilANewerCertificateReleasesIt) {
  hear(first);
  hear(votes_of({1, 2, 3}, hotstuff::kPrepare, first));
  hear(votes_of({1, 2, 3}, hotstuff::kPrecommit, first));
  node.restart();
  enter_view(3);
  EXPECT_THAT(sent_to<Votes>(1, hear(proposal_of(1, 3, {3, {}}))), IsEmpty());
  const Proposal again = proposal_of(1, 3, {2, {}}, Round(1));
  EXPECT_THAT(sent_to<Votes>(1, hear(again)), IsEmpty());
  const Output released = hear(votes_of({1, 2, 3}, hotstuff::kPrepare, proposal_of(3, 1, {2, {}})));
  EXPECT_EQ(sent_to<Votes>(1, released).at(0).votes.at(0).block, again.id);
}

TEST_F(HotStuff, ANewLeaderProposesTheHighestCertifiedBlock) {
  const Proposal second = proposal_of(3, 1, {2, {}});
  hear(first);
  hear(second);
  hear(change_of(1, 2, &second));
  const Proposal proposed = sent_to<Proposal>(1, hear(change_of(2, 2, &first))).at(0);
  EXPECT_EQ(proposed.block, second.block);
  EXPECT_EQ(proposed.valid_round, Round(1));
}

}  // namespace
}  // namespace ordeal::bft
