#include "node/tendermint/tendermint.h"

#include "node/bft/message.h"
#include "tests/node/testing/lone_core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::tendermint {
namespace {

using namespace bft;
using node_testing::LoneCore;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr Duration kRoundTimeout = milliseconds(200);

/// The core is n1 of four. At height 1, n2 proposes in round 0, and n3 in round 1.
class Tendermint : public ::testing::Test {
 protected:
  template <class Body>
  static std::vector<Body> to_n2(const Output& out) {
    std::vector<Body> bodies;
    for (const Send& send : out.sends) {
      const Message message = *decode_message(send.payload);
      if (send.to == NodeId(2) && std::holds_alternative<Body>(message))
        bodies.push_back(std::get<Body>(message));
    }
    return bodies;
  }
  static Vote own_vote(const Output& out) { return to_n2<Votes>(out).at(0).votes.at(0); }

  static Proposal proposal(std::int64_t round, const Block& block, Round valid_round = kNoRound) {
    return proposal_with(round, encode_block(block), valid_round);
  }
  static Proposal proposal_with(std::int64_t round, const Bytes& block, Round valid_round) {
    const auto signer = make_keyed_hash_signer(NodeId(static_cast<std::uint32_t>(1 + (round + 1) % 4)));
    Proposal made{Height(1), Round(round), valid_round, block};
    made.id = signer->hash(made.block);
    made.signature = signer->sign(signed_text(made));
    return made;
  }
  static Request request_of_n4(std::uint64_t number, const Bytes& command) {
    Request made{{NodeId(4), 1, number, 1}, command};
    made.signature = make_keyed_hash_signer(NodeId(4))->sign(signed_text(made));
    return made;
  }
  Output hear_votes(Step step, std::int64_t round, const BlockId& block,
                    const std::vector<std::uint32_t>& voters) {
    Votes message;
    for (const std::uint32_t voter : voters) {
      Vote vote{step, Height(1), Round(round), block, NodeId(voter)};
      vote.signature = make_keyed_hash_signer(vote.voter)->sign(signed_text(vote));
      message.votes.push_back(vote);
    }
    return node.hear(2, encode(message));
  }
  Holdings holdings(std::uint64_t probe = 1) {
    return to_n2<Holdings>(node.hear(2, encode(Probe{probe, Height(1), Round()}))).at(0);
  }

  LoneCore node{[](const StoreView& store, Rng& rng) {
    return make_tendermint({NodeId(1),
                            {NodeId(1), NodeId(2), NodeId(3), NodeId(4)},
                            make_keyed_hash_signer(NodeId(1)),
                            kRoundTimeout},
                           store, LogIndex(), Now{MonotonicTime() + seconds(1), {}}, rng);
  }};
};

TEST_F(Tendermint, ALockSurvivesARestartUntilANewerQuorumReleasesIt) {
  const Proposal first = proposal(0, {1, {}});
  node.hear(2, encode(first));
  EXPECT_EQ(own_vote(hear_votes(kPrevote, 0, first.id, {2, 3})).step, kPrecommit);
  node.restart();
  const Proposal second = proposal(1, {2, {}});
  hear_votes(kPrevote, 1, second.id, {2, 3});
  hear_votes(kPrevote, 4, "", {2, 3});
  EXPECT_EQ(own_vote(node.hear(2, encode(proposal(4, {2, {}})))).block, "");
  hear_votes(kPrevote, 1, second.id, {4});
  hear_votes(kPrevote, 5, "", {2, 3});
  EXPECT_EQ(own_vote(node.hear(3, encode(proposal(5, {2, {}}, Round(1))))).block, second.id);
}

TEST_F(Tendermint, ItWaitsAfterAQuorumOfNilPrecommits) {
  node.hear(2, encode(proposal(0, {1, {}})));
  node.hear(3, encode(proposal(1, {2, {}})));
  EXPECT_THAT(to_n2<Votes>(hear_votes(kPrecommit, 0, "", {2, 3, 4})), IsEmpty());
  EXPECT_EQ(own_vote(node.pass(kRoundTimeout)).round, Round(1));
}

TEST_F(Tendermint, ItPrevotesNilForABlockWithARequestOfNoMember) {
  EXPECT_EQ(own_vote(node.hear(2, encode(proposal(0, {1, {{{NodeId(9), 1, 1, 1}, "a"}}})))).block, "");
}

TEST_F(Tendermint, AClientGetsNoReplyToAnotherCommandWithItsStamp) {
  Request forged = to_n2<Requests>(node.ask("mine")).at(0).requests.at(0);
  forged.command = "forged";
  const Proposal lie = proposal(0, {1, {forged}});
  node.hear(2, encode(lie));
  const Output decided = hear_votes(kPrecommit, 0, lie.id, {2, 3, 4});
  EXPECT_FALSE(decided.committed.at(0).origin);
  EXPECT_EQ(decided.refusals.at(0).code, RefusalCode::kAborted);
}

TEST_F(Tendermint, ItPrevotesNilForABlockWithAForgedStamp) {
  Request forged = to_n2<Requests>(node.ask("mine")).at(0).requests.at(0);
  forged.stamp.number = forged.stamp.floor = 1'000'000;
  EXPECT_EQ(own_vote(node.hear(2, encode(proposal(0, {1, {forged}})))).block, "");
}

TEST_F(Tendermint, ABlockOfVersion1ThatAQuorumPreparedNeedsNoSignatures) {
  Bytes block = encode_block({1, {{{NodeId(4), 1, 1, 1}, "a"}}});
  block.resize(block.size() - sizeof(std::uint32_t));
  ASSERT_EQ(decode_block(block).value_or(Block()).requests.at(0).command, "a");
  const Proposal again = proposal_with(1, block, Round(0));
  hear_votes(kPrevote, 0, again.id, {2, 3, 4});
  hear_votes(kPrevote, 1, "", {2, 3});
  EXPECT_EQ(own_vote(node.hear(3, encode(again))).block, again.id);
}

TEST_F(Tendermint, ABlockTakesTheOldestRequestsWhoeverHasThem) {
  const Bytes large(600'000, 'x');
  node.hear(4, encode(Requests{{request_of_n4(1, large)}}));
  node.pass(milliseconds(1));
  node.ask(large);
  const Proposal own = to_n2<Proposal>(hear_votes(kPrevote, 3, "", {2, 3})).at(0);
  const std::vector<Request> requests = decode_block(own.block).value_or(Block()).requests;
  ASSERT_THAT(requests, SizeIs(1));
  EXPECT_EQ(requests.front().stamp.node, NodeId(4));
}

TEST_F(Tendermint, AnotherNodesRequestsLeaveRoomForItsOwn) {
  Requests flood;
  for (std::uint64_t number = 1; number <= 5000; ++number)
    flood.requests.push_back(request_of_n4(number, "a"));
  node.hear(4, encode(flood));
  EXPECT_THAT(node.ask("mine").refusals, IsEmpty());
}

TEST_F(Tendermint, ALiarThatAnswersFirstCannotKeepItFromCatchingUp) {
  node.ask("mine");
  node.pass(kRoundTimeout);
  std::size_t asked = 0;
  for (int probes = 0; probes < 2; ++probes) {
    const Holdings ahead{to_n2<Probe>(node.pass(kRoundTimeout * 2)).at(0).number, Height(9), {}};
    node.hear(4, encode(ahead));
    asked += to_n2<CatchUp>(node.hear(2, encode(ahead))).size();
  }
  EXPECT_EQ(asked, 1U);
}

TEST_F(Tendermint, ItPassesOnOnlyTheVotesThatProveADecision) {
  const Proposal first = proposal(0, {1, {}});
  Decision padded{Height(1), first.block, {}};
  for (const std::uint32_t voter : {2, 3, 4, 4, 4}) {
    Vote& vote = padded.votes.emplace_back(kPrecommit, Height(1), Round(), first.id, NodeId(voter));
    vote.signature = make_keyed_hash_signer(vote.voter)->sign(signed_text(vote));
  }
  node.hear(4, encode(Decisions{{padded}}));
  EXPECT_THAT(to_n2<Decisions>(node.hear(2, encode(CatchUp{Height(1)}))).at(0).decisions.at(0).votes,
              SizeIs(3));
}

TEST_F(Tendermint, ALiarCannotFillItWithVotesForLaterRounds) {
  for (std::int64_t round = 10; round < 100; ++round) hear_votes(kPrevote, round, "", {4});
  hear_votes(kPrevote, 50, "", {4});
  EXPECT_THAT(holdings().fingerprints, SizeIs(1));
  hear_votes(kPrevote, 99, "", {3});
  EXPECT_EQ(to_n2<Probe>(node.pass(kRoundTimeout)).at(0).round, Round(99));
}

TEST_F(Tendermint, ItResendsOnlyWhatAPeerLacksAndNotWhileThatIsOnItsWay) {
  node.hear(2, encode(proposal(0, {1, {}})));
  const Output stalled = node.pass(kRoundTimeout);
  EXPECT_THAT(to_n2<Proposal>(stalled), IsEmpty());
  const std::uint64_t first = to_n2<Probe>(stalled).at(0).number;
  const std::uint64_t second = to_n2<Probe>(node.pass(kRoundTimeout)).at(0).number;
  const Output resent = node.hear(2, encode(Holdings{first, Height(1), {}}));
  EXPECT_THAT(to_n2<Proposal>(resent), SizeIs(1));
  EXPECT_THAT(to_n2<Votes>(resent), SizeIs(1));
  EXPECT_THAT(node.hear(2, encode(Holdings{second, Height(1), {}})).sends, IsEmpty());
  const std::uint64_t third = to_n2<Probe>(node.pass(kRoundTimeout * 2)).at(0).number;
  EXPECT_THAT(node.hear(2, encode(holdings(third))).sends, IsEmpty());
}

}  // namespace
}  // namespace ordeal::tendermint
