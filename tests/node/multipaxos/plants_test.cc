// Each planted bug, with the schedule that brings it out and its clean twin.

#include "tests/node/multipaxos/cluster.h"
#include "tests/node/testing/expect_caught.h"

namespace ordeal::multipaxos::testing {
namespace {

using node_testing::find_stale;
using node_testing::is_answered;
using node_testing::is_between;

void expect_caught(const std::string& plant, const std::string& found, const ClusterOptions& options,
                   const std::function<std::string(Cluster&)>& schedule) {
  node_testing::expect_caught_in<Cluster>(plant, found, options, schedule);
}

bool is_kind(const InFlight& message, std::string_view kind) {
  const std::optional<Message> decoded = decode_message(message.payload);
  return decoded && kind_name(decoded->body) == kind;
}
std::function<bool(const InFlight&)> of_kind(std::string_view kind) {
  return [kind](const InFlight& message) { return is_kind(message, kind); };
}
std::function<bool(const InFlight&)> between(std::uint32_t from, std::uint32_t to) {
  return [=](const InFlight& message) { return is_between(message, from, to); };
}

/// An election timeout passes, then `candidate` asks and prepares, and hears from `others` alone, in this
/// order. Nobody learns or accepts anything meanwhile.
void elect_with(Cluster& cluster, std::uint32_t candidate, const std::vector<std::uint32_t>& others,
                Duration passes = seconds(1)) {
  cluster.skip(passes);
  cluster.campaign(candidate);
  for (const char* kind : {"survey", "survey-reply", "prepare", "promise"}) {
    cluster.sync(candidate);
    for (const std::uint32_t other : others) {
      cluster.deliver_if([&](const InFlight& m) {
        return is_kind(m, kind) && (is_between(m, candidate, other) || is_between(m, other, candidate));
      });
      cluster.sync(other);
    }
  }
}

/// A value that only its leader has, on its disk.
void propose_alone(Cluster& cluster, std::uint32_t leader, const Bytes& command) {
  cluster.propose(leader, command);
  cluster.drop_if(of_kind("accept"));
  cluster.sync(leader);
}

TEST(MultiPaxosPlants, P1ForgetsItsPromise) {
  expect_caught("P1", "durability", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.kill(2);
    cluster.restart(2);
    return "";
  });
}

TEST(MultiPaxosPlants, P2TakesTheFirstValue) {
  expect_caught("P2", "agreement", {.nodes = 5}, [](Cluster& cluster) {
    cluster.elect(1);
    propose_alone(cluster, 1, "apple");
    cluster.kill(1);
    elect_with(cluster, 2, {3, 4});
    cluster.wire.clear();
    cluster.propose(2, "pear");
    cluster.deliver_if(between(2, 3));
    cluster.deliver_if(between(2, 4));
    for (const std::uint32_t node : {2, 3, 4}) cluster.sync(node);
    cluster.deliver_if(of_kind("accept-reply"));  // Pear is chosen; only n2 knows.
    cluster.kill(2);
    cluster.wire.clear();
    cluster.restart(1);
    elect_with(cluster, 5, {1, 3});
    return "";
  });
}

TEST(MultiPaxosPlants, P3TakesALateAccept) {
  expect_caught("P3", "agreement", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.propose(1, "apple");
    // For n2 and n3 the leader has been silent for long, for itself not.
    cluster.host(2).ahead = cluster.host(3).ahead = seconds(2);
    elect_with(cluster, 2, {3}, {});
    cluster.deliver_if([](const InFlight& m) { return is_between(m, 1, 3) && is_kind(m, "accept"); });
    cluster.sync(3);
    cluster.sync(1);
    cluster.deliver_if([](const InFlight& m) { return is_between(m, 3, 1) && is_kind(m, "accept-reply"); });
    cluster.propose(2, "pear");
    return "";
  });
}

TEST(MultiPaxosPlants, P4AcceptsWithoutPromising) {
  expect_caught("P4", "monotonicity", {.nodes = 5}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.propose(1, "apple");
    cluster.drop_if([](const InFlight& m) { return is_kind(m, "accept") && !is_between(m, 1, 3); });
    cluster.sync(1);
    cluster.kill(1);
    elect_with(cluster, 2, {4, 5});
    cluster.propose(2, "pear");
    for (const std::uint32_t node : {3, 4}) {
      cluster.deliver_if([=](const InFlight& m) { return is_between(m, 2, node) && is_kind(m, "accept"); });
      cluster.sync(node);
    }
    cluster.sync(2);
    cluster.deliver_if(of_kind("accept-reply"));  // Pear is chosen, n3's acceptance being one of three.
    cluster.deliver_if(between(1, 3));            // The older accept comes late.
    cluster.sync(3);
    cluster.kill(2);
    cluster.kill(4);
    cluster.wire.clear();
    cluster.restart(1);
    elect_with(cluster, 5, {1, 3});
    return "";
  });
}

TEST(MultiPaxosPlants, P5CountsALatePromise) {
  expect_caught("P5", "agreement", {}, [](Cluster& cluster) {
    cluster.skip(seconds(1));
    cluster.campaign(1);
    cluster.deliver_if(of_kind("survey"));
    cluster.deliver_if(of_kind("survey-reply"));
    cluster.sync(1);
    cluster.deliver_if(between(1, 2));
    cluster.sync(2);  // n2's promise for ballot 1.1 is under way, and will be for long.
    std::vector<InFlight> late;
    std::copy_if(cluster.wire.begin(), cluster.wire.end(), std::back_inserter(late), of_kind("promise"));
    cluster.wire.clear();
    elect_with(cluster, 3, {2});
    cluster.wire.clear();
    cluster.propose(3, "apple");
    cluster.deliver_if(between(3, 2));
    cluster.sync(3);
    cluster.sync(2);
    cluster.deliver_if(between(2, 3));
    cluster.wire.clear();
    cluster.kill(3);
    // n1 tries again, and hears the old promise before the new one.
    cluster.skip(seconds(2));
    cluster.campaign(1);
    cluster.deliver_if(between(1, 2));
    cluster.deliver_if(of_kind("survey-reply"));
    cluster.sync(1);
    cluster.wire = late;
    cluster.deliver_if(of_kind("promise"));
    cluster.propose(1, "pear");
    return "";
  });
}

TEST(MultiPaxosPlants, P6SharesABallot) {
  expect_caught("P6", "one-leader-a-ballot", {}, [](Cluster& cluster) {
    cluster.skip(seconds(1));
    cluster.campaign(1);
    cluster.campaign(2);
    cluster.deliver_if(of_kind("survey"));
    cluster.deliver_if(of_kind("survey-reply"));
    cluster.sync(1);
    cluster.sync(2);
    cluster.deliver_if(between(1, 3));
    cluster.deliver_if(between(2, 3));
    cluster.sync(3);
    cluster.deliver_if(of_kind("promise"));
    return "";
  });
}

TEST(MultiPaxosPlants, P7KeepsQuietAboutWhatIsChosen) {
  expect_caught("P7", "agreement", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.isolate({3});
    cluster.propose(1, "apple");
    cluster.settle();
    cluster.kill(1);
    cluster.heal();
    elect_with(cluster, 3, {2});
    cluster.propose(3, "pear");
    return "";
  });
}

TEST(MultiPaxosPlants, P8KeepsItsValueAndSaysYes) {
  expect_caught("P8", "quorum-durability", {.nodes = 5}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.propose(1, "apple");
    cluster.deliver_if(between(1, 2));
    cluster.sync(2);
    cluster.kill(1);
    cluster.wire.clear();
    elect_with(cluster, 3, {4, 5});
    cluster.propose(3, "pear");
    cluster.sync(3);
    for (const std::uint32_t node : {2, 4}) {
      cluster.deliver_if(between(3, node));
      cluster.sync(node);
    }
    cluster.deliver_if(of_kind("accept-reply"));
    return "";
  });
}

TEST(MultiPaxosPlants, P9LeavesAGap) {
  expect_caught("P9", "stalled", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.propose(1, "apple");
    cluster.drop_if(of_kind("accept"));
    cluster.propose(1, "pear");
    cluster.deliver_if(between(1, 2));
    cluster.sync(2);
    cluster.kill(1);
    cluster.wire.clear();
    cluster.elect(2);
    const RequestId request = cluster.propose(2, "plum");
    cluster.elapse(seconds(3));
    return is_answered(cluster, 2, request) ? "" : "stalled";
  });
}

TEST(MultiPaxosPlants, P10SyncsNowAndThen) {
  expect_caught("P10", "quorum-durability", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.slow_disks = {NodeId{2}, NodeId{3}};
    cluster.propose(1, "apple");
    cluster.settle();
    return "";
  });
}

TEST(MultiPaxosPlants, P11LeadsWithTooFew) {
  expect_caught("P11", "agreement", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.isolate({3});
    cluster.propose(1, "apple");
    cluster.settle();
    cluster.skip(seconds(1));
    cluster.campaign(3);
    cluster.sync(3);
    cluster.propose(3, "pear");
    return "";
  });
}

TEST(MultiPaxosPlants, P12TakesWhatWasCutForFree) {
  ClusterOptions options;
  options.tweak = [](MultiPaxosConfig& config) {
    config.snapshot_every = 3;
    config.snapshot_keep = 1;
  };
  expect_caught("P12", "agreement", options, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.isolate({3});
    for (const char* command : {"apple", "pear", "plum", "fig", "kiwi"}) cluster.propose(1, command);
    cluster.settle();
    cluster.kill(1);
    cluster.heal();
    elect_with(cluster, 3, {2});
    cluster.propose(3, "cherry");
    return "";
  });
}

TEST(MultiPaxosPlants, P13ChangesMembersAtOnce) {
  expect_caught("P13", "agreement", {}, [](Cluster& cluster) {
    cluster.elect(1);
    if (!cluster.change(1, {1}, {2, 3}).ok()) return "refused";
    cluster.deliver_if(of_kind("accept"));
    cluster.propose(1, "apple");
    cluster.drop_if(of_kind("accept"));
    cluster.sync(2);
    cluster.sync(3);
    cluster.sync(1);
    cluster.deliver_if(of_kind("accept-reply"));
    cluster.step(1);
    cluster.kill(1);
    cluster.wire.clear();
    elect_with(cluster, 2, {3});
    cluster.propose(2, "pear");
    return "";
  });
}

TEST(MultiPaxosPlants, P14ReadsBeforeItKnows) {
  expect_caught("P14", "stale read", {}, [](Cluster& cluster) {
    cluster.elect(1);
    cluster.propose(1, "apple");
    cluster.deliver_if(between(1, 2));
    cluster.sync(2);
    cluster.sync(1);
    cluster.deliver_if(between(2, 1));  // Chosen, and acknowledged.
    cluster.kill(1);
    cluster.wire.clear();
    elect_with(cluster, 2, {3});
    const RequestId read = cluster.read(2);
    cluster.deliver_if(of_kind("heartbeat"));
    cluster.sync(3);
    cluster.deliver_if(of_kind("heartbeat-reply"));
    return find_stale(cluster, 2, read, LogIndex{1});
  });
}

TEST(MultiPaxosPlants, P15NeverBacksOff) {
  expect_caught("P15", "nothing is chosen", {}, [](Cluster& cluster) {
    cluster.skip(seconds(1));
    cluster.campaign(1);
    cluster.campaign(2);
    for (int i = 0; i < 200; ++i) {
      for (const std::uint32_t node : {1, 2, 3}) cluster.sync(node);
      cluster.deliver_if([](const InFlight&) { return true; });
      cluster.skip(milliseconds(20));
      for (const std::uint32_t node : {1, 2, 3}) cluster.propose(node, "apple");
    }
    return cluster.host(1).status().commit > LogIndex{} ? "" : "nothing is chosen";
  });
}

// The judge, not the protocol: a value that a node has on its disk stays there while it is written for
// another ballot.
TEST(MultiPaxosInvariants, CountAValueThatIsWrittenAgain) {
  Cluster cluster(ClusterOptions{});
  cluster.elect(1);
  cluster.propose(1, "apple");
  cluster.deliver_if([](const InFlight& m) { return is_between(m, 1, 2) && is_kind(m, "accept"); });
  cluster.sync(2);  // Its answer is under way.
  cluster.sync(1);
  cluster.host(2).ahead = cluster.host(3).ahead = seconds(2);
  elect_with(cluster, 3, {2}, {});
  cluster.deliver_if([](const InFlight& m) { return is_between(m, 3, 2) && is_kind(m, "accept"); });
  cluster.deliver_if([](const InFlight& m) { return is_between(m, 2, 1) && is_kind(m, "accept-reply"); });
  EXPECT_EQ(cluster.host(1).status().commit, LogIndex{1});
  EXPECT_EQ(cluster.violation_text(), "");
}

}  // namespace
}  // namespace ordeal::multipaxos::testing
