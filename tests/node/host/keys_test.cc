#include "node/host/keys.h"

#include "common/byte_text.h"
#include "node/bft/message.h"
#include "node/host/duties/map_state.h"
#include "node/kv/codec.h"
#include "node/tendermint/tendermint.h"
#include "os/ed25519.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::host {
namespace {

Keys keys_of(std::uint32_t node) {
  const auto seed = [](std::uint32_t n) { return Bytes(os::kEd25519KeyBytes, static_cast<char>(n)); };
  Keys keys{seed(node), {}};
  for (std::uint32_t n = 1; n <= 4; ++n) keys.public_keys[NodeId(n)] = os::Ed25519Key(seed(n)).public_key();
  return keys;
}

/// n1 of four, with real signatures. It has n2's proposal for the first height, and precommits of n2 and n4.
class SignedVotes : public ::testing::Test {
 protected:
  SignedVotes() {
    core_ = *tendermint::make_tendermint(
        {NodeId(1), {NodeId(1), NodeId(2), NodeId(3), NodeId(4)}, make_signer(keys_of(1))}, store_,
        LogIndex(), {}, rng_);
    const Bytes command = kv::encode(kv::Command{{}, {{kv::StepKind::kPut, "x", "1", {}}}});
    bft::Request request{{NodeId(2), 1, 1, 1}, command};
    request.signature = make_signer(keys_of(2))->sign(signed_text(request));
    proposal_.block = bft::encode_block({7, {request}});
    proposal_.id = make_signer(keys_of(2))->hash(proposal_.block);
    proposal_.signature = make_signer(keys_of(2))->sign(signed_text(proposal_));
    commits(proposal_);
    commits(bft::Votes{{precommit(2, 2), precommit(4, 4)}});
  }

  [[nodiscard]] bft::Vote precommit(std::uint32_t voter, std::uint32_t signer) const {
    bft::Vote vote{tendermint::kPrecommit, proposal_.height, {}, proposal_.id, NodeId(voter)};
    vote.signature = make_signer(keys_of(signer))->sign(signed_text(vote));
    return vote;
  }

  /// The message comes from n4.
  bool commits(const bft::Message& message) {
    const std::vector<Input> inputs{PeerMessage{NodeId(4), bft::encode(message)}};
    return !core_->step({}, rng_, inputs).committed.empty();
  }

  [[nodiscard]] auto figures() const { return core_->status().figures; }

  bft::Proposal proposal_{bft::Height(1), {}, bft::kNoRound, {}};

 private:
  MapState store_;
  Rng rng_{1};
  std::unique_ptr<Protocol> core_;
};

TEST_F(SignedVotes, AForgedVoteIsDroppedAndCounted) {
  EXPECT_FALSE(commits(bft::Votes{{precommit(3, 4)}}));
  EXPECT_THAT(figures(), ::testing::Contains(::testing::Pair("bad-signatures", 1U)));
  EXPECT_TRUE(commits(bft::Votes{{precommit(3, 3)}}));
}

TEST_F(SignedVotes, ASignatureIsValidForOneStepOnly) {
  bft::Vote vote = precommit(3, 3);
  vote.step = tendermint::kPrevote;
  vote.signature = make_signer(keys_of(3))->sign(signed_text(vote));
  vote.step = tendermint::kPrecommit;
  EXPECT_FALSE(commits(bft::Votes{{vote}}));
}

TEST_F(SignedVotes, ADecisionNeedsAQuorumOfDifferentVoters) {
  const auto with = [&](const bft::Vote& third) {
    return bft::Decisions{{{proposal_.height, proposal_.block, {precommit(2, 2), precommit(4, 4), third}}}};
  };
  EXPECT_FALSE(commits(with(precommit(3, 4))));
  EXPECT_FALSE(commits(with(precommit(4, 4))));
  EXPECT_TRUE(commits(with(precommit(3, 3))));
}

TEST(Keys, SayWhatIsMissing) {
  const std::vector<NodeId> members{NodeId(1), NodeId(5)};
  const auto refusal = [&](const Keys& keys) { return check_keys(keys, NodeId(1), members).error().message; };
  EXPECT_THAT(refusal({}), ::testing::HasSubstr("--signing-key is missing"));
  EXPECT_THAT(refusal(keys_of(2)),
              ::testing::HasSubstr("n1=" + to_base64(keys_of(1).public_keys.at(NodeId(2)))));
  EXPECT_THAT(refusal(keys_of(1)), ::testing::HasSubstr("--public-key for n5 is missing"));
  Keys keys;
  EXPECT_FALSE(add_public_key("n1=c2hvcnQ=", keys).ok());
  EXPECT_TRUE(add_public_key("n1=" + to_base64(keys_of(1).own), keys).ok());
  EXPECT_FALSE(add_public_key("n1=" + to_base64(keys_of(1).own), keys).ok());
}

}  // namespace
}  // namespace ordeal::host
