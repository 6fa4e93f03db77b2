// One test per rule of the papers. "Simple n" is Paxos Made Simple, "Complex n" Paxos Made Moderately
// Complex, "Live n" Paxos Made Live.

#include "tests/node/multipaxos/solo.h"

#include <algorithm>

namespace ordeal::multipaxos::testing {
namespace {

constexpr Ballot ballot(std::uint64_t round, std::uint32_t node) {
  return {round, NodeId{node}};
}

// --- Acceptors --------------------------------------------------------------------------------------------

// Simple 2.2, phase 1b: a prepare is answered when its number is greater than that of any answered before.
TEST(MultiPaxosPaper, S22PromisesTheHigherBallot) {
  Solo node;
  node.receive(2, ballot(3, 2), Prepare{LogIndex{1}});
  node.receive(3, ballot(2, 3), Prepare{LogIndex{1}});
  node.receive(3, ballot(3, 3), Prepare{LogIndex{1}});
  node.sync();
  const auto messages = node.sent();
  ASSERT_EQ(messages.size(), 3U);
  EXPECT_TRUE(std::holds_alternative<Preempted>(messages[0].second.body)) << "the lower one";
  EXPECT_EQ(messages[0].second.ballot, ballot(3, 2));
  EXPECT_TRUE(std::holds_alternative<Promise>(messages[1].second.body));
  EXPECT_EQ(messages[2].second.ballot, ballot(3, 3)) << "nodes break ties";
}

// The same: the answer tells the highest-numbered proposal that was accepted, here slot by slot.
TEST(MultiPaxosPaper, S22ReportsWhatItAccepted) {
  Solo node;
  node.accept(2, ballot(1, 2), 1, {"apple", "pear"});
  node.accept(3, ballot(2, 3), 2, {"plum"});
  node.receive(2, ballot(3, 2), Prepare{LogIndex{1}});
  node.sync();
  const auto promises = node.sent_of<Promise>();
  ASSERT_EQ(promises.size(), 1U);
  ASSERT_EQ(promises[0].slots.size(), 2U);
  EXPECT_EQ(promises[0].slots[0], Solo::slot(1, ballot(1, 2), "apple"));
  EXPECT_EQ(promises[0].slots[1], Solo::slot(2, ballot(2, 3), "plum"));
}

// Simple 2.2, phase 2b: a proposal is accepted unless a prepare with a greater number was answered.
TEST(MultiPaxosPaper, S22AcceptsUnlessItPromisedMore) {
  Solo node;
  node.receive(2, ballot(3, 2), Prepare{LogIndex{1}});
  node.accept(3, ballot(2, 3), 1, {"apple"});
  EXPECT_EQ(node.slots(), "");
  node.accept(2, ballot(3, 2), 1, {"pear"});
  EXPECT_EQ(node.slots(), "1@3.2");
}

// Complex 2.2: an acceptor that accepts adopts the ballot, also when it missed the prepare.
TEST(MultiPaxosPaper, C22AcceptingIsPromising) {
  Solo node;
  node.accept(2, ballot(5, 2), 1, {"apple"});
  EXPECT_EQ(node.inspect().promised, ballot(5, 2));
  node.accept(3, ballot(4, 3), 1, {"pear"});
  EXPECT_EQ(node.slots(), "1@5.2");
}

// Simple 2.5: what an acceptor answers is in stable storage before the answer leaves.
TEST(MultiPaxosPaper, S25AnswersWhenItIsDurable) {
  Solo node;
  node.receive(2, ballot(1, 2), Prepare{LogIndex{1}});
  EXPECT_TRUE(node.sent().empty());
  node.sync();
  EXPECT_EQ(node.sent_of<Promise>().size(), 1U);
  node.accept(2, ballot(1, 2), 1, {"apple"});
  EXPECT_TRUE(node.sent().empty());
  node.accept(2, ballot(1, 2), 1, {"apple"});
  EXPECT_TRUE(node.sent().empty())
      << "a repetition leaves nothing to write, but the first is not on disk yet";
  node.sync();
  EXPECT_EQ(node.sent_of<AcceptReply>().size(), 2U);
}

// The same, across a restart.
TEST(MultiPaxosPaper, S25RemembersPromiseAndSlots) {
  Solo node;
  node.receive(2, ballot(7, 2), Prepare{LogIndex{1}});
  node.accept(2, ballot(7, 2), 3, {"apple"});
  node.sync();
  node.host().lose_power(0);
  node.host().start(node.now());
  EXPECT_EQ(node.inspect().promised, ballot(7, 2));
  EXPECT_EQ(node.slots(), "3@7.2");
}

// --- Proposers --------------------------------------------------------------------------------------------

// Simple 2.5: a proposer remembers the highest number that it tried, and begins with a higher one.
TEST(MultiPaxosPaper, S25NeverUsesABallotAgain) {
  Solo node;
  node.prepare();
  const Ballot first = node.inspect().ballot;
  node.host().lose_power(0);
  node.host().start(node.now());
  node.prepare();
  EXPECT_GT(node.inspect().ballot, first);
}

// The prepare itself waits for that.
TEST(MultiPaxosPaper, S25PreparesWhenItCannotForget) {
  Solo node;
  node.elapse(seconds(3));
  node.step();
  for (const Survey& survey : node.sent_of<Survey>())
    node.receive(2, {}, SurveyReply{survey.number, true, {}});
  EXPECT_EQ(node.status().role, "candidate");
  EXPECT_TRUE(node.sent_of<Prepare>().empty());
  node.sync();
  EXPECT_EQ(node.sent_of<Prepare>().size(), 2U);
}

// Simple 2.2, P2c: the value is that of the highest-numbered proposal among the answers.
TEST(MultiPaxosPaper, S22TakesTheValueOfTheHighestBallot) {
  Solo node(5);
  node.accept(2, ballot(2, 2), 1, {"apple"});
  node.prepare();
  node.promise(3, {Solo::slot(1, ballot(1, 3), "pear")});
  node.promise(4, {Solo::slot(1, ballot(3, 4), "plum")});
  const auto accepts = node.sent_of<Accept>();
  ASSERT_FALSE(accepts.empty());
  EXPECT_EQ(accepts[0].values[0].data, "plum");
}

// Simple 2.2: promises for another ballot are none for this one.
TEST(MultiPaxosPaper, S22CountsPromisesOfItsBallotAlone) {
  Solo node;
  node.prepare();
  const Ballot old = node.inspect().ballot;
  node.elapse(seconds(3));
  node.prepare();
  node.receive(2, old, Promise{LogIndex{1}, LogIndex{1}, {}, {}, {}});
  EXPECT_EQ(node.status().role, "candidate");
  node.promise(2);
  EXPECT_EQ(node.status().role, "leader");
}

// Simple 2.2: a value is chosen when a majority has accepted one proposal with it.
TEST(MultiPaxosPaper, S22ChoosesByAMajorityWithItsOwnDisk) {
  Solo node;
  node.lead();
  const Ballot own = node.inspect().ballot;
  node.propose("apple");
  node.receive(2, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  EXPECT_EQ(node.status().commit, LogIndex{0}) << "one of three, its own disk is busy";
  node.receive(3, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  EXPECT_EQ(node.status().commit, LogIndex{1}) << "two of three, whichever";
}

// Simple 2.4: a proposer that learns of a higher number gives way, and waits before it tries again.
TEST(MultiPaxosPaper, S24BacksOff) {
  Solo node;
  node.lead();
  node.receive(2, ballot(9, 3), Preempted{});
  EXPECT_EQ(node.status().role, "follower");
  node.step();
  EXPECT_EQ(node.status().role, "follower");
  EXPECT_GE(node.host().next_wake, node.now() + node.host().config.election_timeout);
  node.prepare();
  EXPECT_EQ(node.inspect().ballot, ballot(10, 1)) << "above what it was told of";
}

// Simple 2.4: phase 1 takes long where much is open, and who begins another one in its midst makes it vain.
TEST(MultiPaxosPaper, S24LetsAProposerGetOn) {
  Solo node;
  const auto is_willing = [&] {
    node.receive(3, {}, Survey{7, {}});
    return node.sent_of<SurveyReply>().back().willing;
  };
  EXPECT_TRUE(is_willing());
  node.receive(2, ballot(1, 2), Prepare{LogIndex{1}, false});
  node.elapse(milliseconds(900));
  node.receive(2, ballot(1, 2), Prepare{LogIndex{5}, false});
  node.elapse(milliseconds(900));
  EXPECT_FALSE(is_willing()) << "the proposer has heard of more slots meanwhile";
  node.receive(2, ballot(1, 2), Prepare{LogIndex{5}, false});
  node.elapse(milliseconds(100));
  EXPECT_TRUE(is_willing()) << "it only repeats itself";
}

// --- The state machine ------------------------------------------------------------------------------------

// Simple 2.2, P2c: only what is above the proposer's own ballots can change the value that it proposes.
TEST(MultiPaxosPaper, S22ReportsOnlyWhatIsNews) {
  Solo node;
  node.accept(2, ballot(1, 2), 1, {"apple", "pear"});
  node.accept(3, ballot(2, 3), 2, {"plum", "fig"});
  node.sync();
  node.receive(3, ballot(3, 3), Prepare{LogIndex{1}, false, ballot(1, 2), LogIndex{2}});
  node.sync();
  const auto promises = node.sent_of<Promise>();
  ASSERT_EQ(promises.size(), 1U);
  ASSERT_EQ(promises[0].slots.size(), 2U);
  EXPECT_EQ(promises[0].slots[0].data, "plum") << "of a higher ballot";
  EXPECT_EQ(promises[0].slots[1].data, "fig") << "the proposer has nothing there";
}

// Simple 3: one prepare is answered for all open instances, in as many messages as it takes.
TEST(MultiPaxosPaper, S3AnswersAPrepareInParts) {
  Solo node(3, [](MultiPaxosConfig& config) { config.append_bytes_max = 1; });
  node.accept(2, ballot(1, 2), 1, {"apple", "pear", "plum"});
  node.sync();
  node.receive(3, ballot(2, 3), Prepare{LogIndex{1}, false});
  node.sync();
  const auto promises = node.sent_of<Promise>();
  ASSERT_EQ(promises.size(), 3U);
  EXPECT_EQ(promises[0].next, LogIndex{2});
  EXPECT_TRUE(promises[0].follows);
  EXPECT_EQ(promises[2].slots[0].data, "plum");
  EXPECT_EQ(promises[2].next, LogIndex{0});
}

// Simple 3: phase 1 is one message for all open instances; the gaps it leaves get a no-op.
TEST(MultiPaxosPaper, S3FillsGapsWithNoOps) {
  Solo node;
  node.prepare();
  node.promise(2, {Solo::slot(3, ballot(1, 3), "apple")});
  const auto accepts = node.sent_of<Accept>();
  ASSERT_FALSE(accepts.empty());
  ASSERT_EQ(accepts[0].first, LogIndex{1});
  ASSERT_EQ(accepts[0].values.size(), 3U);
  EXPECT_EQ(accepts[0].values[0].kind, EntryKind::kNoOp);
  EXPECT_EQ(accepts[0].values[1].kind, EntryKind::kNoOp);
  EXPECT_EQ(accepts[0].values[2].data, "apple");
}

// Simple 3: instances may be chosen in any order, and are executed in theirs.
TEST(MultiPaxosPaper, S3ExecutesInOrder) {
  Solo node;
  node.lead();
  const Ballot own = node.inspect().ballot;
  node.propose("apple");
  node.propose("pear");
  node.receive(2, own, AcceptReply{LogIndex{2}, LogIndex{2}});
  node.receive(3, own, AcceptReply{LogIndex{2}, LogIndex{2}});
  EXPECT_TRUE(node.host().executed.empty());
  node.receive(3, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  node.receive(2, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  ASSERT_EQ(node.host().executed.size(), 2U);
  EXPECT_EQ(node.host().executed[1].command, "pear");
}

// Simple 3: a leader gets at most alpha commands ahead of what is chosen.
TEST(MultiPaxosPaper, S3KeepsWithinItsWindow) {
  Solo node(3, [](MultiPaxosConfig& config) { config.window = 2; });
  node.lead();
  const Ballot own = node.inspect().ballot;
  for (const char* command : {"apple", "pear", "plum"}) node.propose(command);
  EXPECT_EQ(node.status().last_index, LogIndex{2});
  node.sync();
  node.receive(2, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  EXPECT_EQ(node.status().last_index, LogIndex{3});
}

// Simple 3: the members for slot i + alpha are those of the state after slot i.
TEST(MultiPaxosPaper, S3MembersCountAWindowLater) {
  Solo node(3, [](MultiPaxosConfig& config) { config.window = 3; });
  node.lead();
  const Ballot own = node.inspect().ballot;
  auto output = node.host().core().membership()->change(node.host().times(node.now()), node.host().rng,
                                                        {NodeId{1}, NodeId{2}}, {});
  ASSERT_TRUE(output.ok());
  node.host().take(node.now(), std::move(output).value());
  node.sync();
  node.receive(2, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  const Inspection seen = node.inspect();
  ASSERT_EQ(seen.eras.size(), 2U);
  EXPECT_EQ(seen.eras[1].from, LogIndex{4});
  EXPECT_EQ(node.status().voters.size(), 3U) << "slot 2 is still theirs";
  EXPECT_EQ(node.status().last_index, LogIndex{3}) << "filled, so that nobody waits for clients";
}

// --- Engineering ------------------------------------------------------------------------------------------

// Live 5.2: while an acceptor's leader has a lease, it promises nobody else anything.
TEST(MultiPaxosPaper, L52AcceptorsRespectTheLease) {
  Solo node(3, [](MultiPaxosConfig& config) { config.read_mode = ReadMode::kLease; });
  node.elapse(seconds(1));
  node.receive(2, ballot(1, 2), Heartbeat{.chosen = {}, .chain = 0, .round = 1, .sent_at = {}});
  node.receive(3, ballot(2, 3), Prepare{LogIndex{1}});
  EXPECT_EQ(node.inspect().promised, ballot(1, 2));
  node.receive(3, ballot(2, 3), Prepare{LogIndex{1}, true});
  EXPECT_EQ(node.inspect().promised, ballot(2, 3)) << "the leader itself asked for this";
}

// Flexible Paxos: a quorum of each phase has a node in common; fewer acceptances take more promises.
TEST(MultiPaxosPaper, FlexibleQuorums) {
  Solo node(5, [](MultiPaxosConfig& config) { config.accept_quorum = 2; });
  node.prepare();
  node.promise(2);
  node.promise(3);
  EXPECT_EQ(node.status().role, "candidate") << "three of five";
  node.promise(4);
  EXPECT_EQ(node.status().role, "leader");
  node.propose("apple");
  node.sync();
  EXPECT_EQ(node.status().commit, LogIndex{0});
  node.receive(5, node.inspect().ballot, AcceptReply{LogIndex{1}, LogIndex{1}});
  EXPECT_EQ(node.status().commit, LogIndex{1});
}

TEST(MultiPaxosPaper, NobodyStandsUntilAnAcceptQuorumWouldFollow) {
  Solo node(3, [](MultiPaxosConfig& config) { config.accept_quorum = 3; });
  node.elapse(node.host().config.election_timeout * 2);
  node.step();
  const std::vector<Survey> surveys = node.sent_of<Survey>();
  ASSERT_FALSE(surveys.empty());
  for (const std::uint32_t from : {2U, 3U}) {
    EXPECT_EQ(node.inspect().ballot, Ballot{}) << "before the answer of n" << from;
    node.receive(from, Ballot{}, SurveyReply{surveys.front().number, true, LogIndex{}});
  }
  EXPECT_EQ(node.inspect().ballot, (Ballot{1, NodeId{1}}));
}

TEST(MultiPaxosPaper, ALeaderByItsOwnPromiseOutlastsTheLeaseOfARival) {
  Solo node(3, [](MultiPaxosConfig& config) {
    config.accept_quorum = 3;
    config.read_mode = ReadMode::kLease;
  });
  const Duration timeout = node.host().config.election_timeout;
  node.elapse(timeout * 2);
  node.step();
  const auto number = node.sent_of<Survey>().at(0).number;
  for (const std::uint32_t from : {2U, 3U}) node.receive(from, Ballot{}, SurveyReply{number, true, {}});
  node.sync();
  node.elapse(timeout + timeout / 2);
  node.step();
  EXPECT_EQ(node.status().role, "leader");
  node.elapse(timeout);
  node.step();
  EXPECT_NE(node.status().role, "leader") << "nobody has followed";
}

TEST(MultiPaxosPaper, ALeaderStaysWhileLateAnswersComeIn) {
  Solo node;
  node.lead();
  const Duration timeout = node.host().config.election_timeout;
  const MonotonicTime sent = node.now();
  node.elapse(timeout * 3 / 4);
  node.receive(2, node.inspect().ballot, HeartbeatReply{1, sent, {}, {}, {}});
  node.elapse(timeout / 2);
  node.step();
  EXPECT_EQ(node.status().role, "leader");
  node.elapse(timeout);
  node.step();
  EXPECT_NE(node.status().role, "leader");
}

// A new leader's reads wait for what phase 1 found.
TEST(MultiPaxosPaper, ReadsWaitForOpenSlots) {
  Solo node;
  node.prepare();
  node.promise(2, {Solo::slot(1, ballot(1, 3), "apple")});
  const Ballot own = node.inspect().ballot;
  const RequestId read = node.read();
  node.receive(2, own, HeartbeatReply{1, node.now(), {}, {}, {}});
  EXPECT_FALSE(node.host().outcome(read).has_value());
  node.sync();
  node.receive(2, own, AcceptReply{LogIndex{1}, LogIndex{1}});
  node.receive(2, own, HeartbeatReply{2, node.now(), LogIndex{1}, LogIndex{1}, {}});
  ASSERT_TRUE(node.host().outcome(read).has_value());
  EXPECT_EQ(node.host().outcome(read)->index, LogIndex{1});
}

TEST(MultiPaxosLearner, ARepeatedLessonCausesNoRequest) {
  Solo node;
  const Ballot ballot{1, NodeId{2}};
  node.accept(2, ballot, 9, {"ninth"}, 8);
  ASSERT_EQ(node.sent_of<LearnRequest>().size(), 1U);
  const Lesson lesson{LogIndex{8}, {Solo::slot(1, ballot, "first")}};
  node.receive(2, ballot, lesson);
  EXPECT_EQ(node.sent_of<LearnRequest>().size(), 1U);
  node.receive(2, ballot, lesson);
  EXPECT_EQ(node.sent_of<LearnRequest>().size(), 0U);
}

}  // namespace
}  // namespace ordeal::multipaxos::testing
