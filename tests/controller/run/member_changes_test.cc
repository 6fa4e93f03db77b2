// MemberChanges against a model of a cluster whose commands fail, take effect late and are rolled back.

#include "controller/run/member_changes.h"

#include "nemesis/faults/member_choice.h"
#include "nemesis/faults/targets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using Members = std::vector<NodeId>;
using Action = MemberStep::Action;

Members members_of(std::initializer_list<std::uint32_t> numbers) {
  Members nodes;
  for (const std::uint32_t number : numbers) nodes.emplace_back(number);
  return nodes;
}

Plan plan_with_spares(bool starts_first) {
  Plan plan;
  plan.nodes = 5;
  plan.spares = 2;
  plan.system.members = MembersPlan{2, starts_first};
  return plan;
}

class ModelCluster {
 public:
  explicit ModelCluster(std::uint64_t seed) : rng_(seed) {
    for (const NodeId node : committed) views_[node] = committed;
  }

  EnvironmentResult perform(const MemberStep& step) {
    EnvironmentResult result;
    result.outcome =
        rng_.chance(1, 4) && is_flaky ? EnvironmentOutcome::kFailed : EnvironmentOutcome::kVerified;
    result.reason = "timeout";
    if (step.action == Action::kRestart) {
      restart(step);
    } else if (!views_.contains(step.node)) {
      result.outcome = EnvironmentOutcome::kFailed;
    } else if (step.action == Action::kList) {
      const bool learns = std::ranges::count(committed, step.node) > 0 && step.node != stuck;
      if (learns && (!is_flaky || rng_.chance(1, 2))) views_[step.node] = committed;
      Value::List names;
      for (const NodeId node : views_[step.node]) names.emplace_back(node_name(node));
      result.measured = Value::Map{{"members", std::move(names)}};
    } else if (!refuses) {
      change(step);
    }
    return result;
  }

  /// Runs the present task to its end.
  EnvironmentResult finish(MemberChanges& changes) {
    for (;; now = now + milliseconds(20)) {
      std::optional<MemberStep> asked;
      const auto result = changes.run_due(
          now, /*has_faults=*/false, [](NodeId) { return false; },
          [&](MemberStep step) {
            asked = std::move(step);
            return EnvironmentRequestId();
          });
      if (result) return *result;
      if (asked) {
        EXPECT_TRUE(changes.take(perform(*asked), now));
      }
    }
  }

  Members committed = members_of({1, 2, 3});
  MonotonicTime now;
  bool is_flaky = false;
  bool refuses = false;
  NodeId stuck;  ///< it learns nothing

 private:
  void restart(const MemberStep& step) {
    EXPECT_FALSE(step.wipes && std::ranges::count(committed, step.node) > 0) << "a voter was wiped";
    views_.erase(step.node);
    if (!step.members.empty()) views_[step.node] = {};
  }

  /// An isolated leader shows a change that nobody else ever sees. The next leader overwrites it.
  void change(const MemberStep& step) {
    const bool is_isolated = is_flaky && rng_.chance(1, 3);
    if (views_.contains(isolated_)) views_[isolated_] = committed;
    isolated_ = is_isolated ? step.node : kNoNode;
    Members& members = is_isolated ? views_[step.node] : committed;
    std::erase(members, step.member);
    if (step.action == Action::kAdd)
      members.insert(std::ranges::upper_bound(members, step.member), step.member);
  }

  Rng rng_;
  NodeId isolated_;
  std::map<NodeId, Members> views_;  ///< of the nodes that run
};

MembersFault replacing_n1() {
  return {members_of({2, 3, 4}), {}, members_of({1}), members_of({4}), true};
}

TEST(MemberChanges, ReachEachGoalAndNeverWipeAVoter) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    Plan plan = plan_with_spares(seed % 2 == 0);
    plan.system.start_timeout = seconds(600);
    MemberChanges changes(plan);
    ModelCluster cluster(seed);
    cluster.is_flaky = true;
    Rng rng(seed);
    const Members all = members_of({1, 2, 3, 4, 5});
    for (int round = 0; round < 10; ++round) {
      const NodeId leader = rng.pick(cluster.committed);
      const FaultRequest request{"members", rng.pick(std::vector<std::string>{"add", "remove", "replace"}),
                                 ""};
      const Roster roster{changes.members(), without(all, changes.members()), {}, 2};
      const MembersFault goal = choose_member_change(request, true, roster, {all, leader, {}}, rng).value();
      changes.begin_change(goal, leader, cluster.now);
      ASSERT_EQ(cluster.finish(changes).outcome, EnvironmentOutcome::kVerified);
      ASSERT_EQ(cluster.committed, goal.voters);
      ASSERT_GE(changes.members().size(), 2U);
    }
  }
}

TEST(MemberChanges, ARefusedChangeStaysOpenUntilItIsRepeated) {
  const Plan plan = plan_with_spares(false);
  MemberChanges changes(plan);
  ModelCluster cluster(1);
  cluster.refuses = true;
  changes.begin_change(replacing_n1(), NodeId(1), cluster.now);
  const EnvironmentResult result = cluster.finish(changes);
  EXPECT_EQ(result.outcome, EnvironmentOutcome::kDeclined);
  EXPECT_EQ(result.reason, "n2 lists n1, n2 and n3 as the members, and not n2, n3 and n4");
  EXPECT_EQ(changes.certain_members(), members_of({2, 3}));
  EXPECT_TRUE(changes.is_outside(NodeId(1)));
  cluster.refuses = false;
  changes.begin_change(changes.open_change().value(), NodeId(2), cluster.now);
  EXPECT_EQ(cluster.finish(changes).outcome, EnvironmentOutcome::kVerified);
  EXPECT_EQ(changes.certain_members(), members_of({2, 3, 4}));
}

TEST(MemberChanges, AMemberThatNeverLearnsOfAChangeShowsInTheViews) {
  const Plan plan = plan_with_spares(false);
  MemberChanges changes(plan);
  ModelCluster cluster(1);
  cluster.stuck = NodeId(3);
  changes.begin_change(replacing_n1(), NodeId(1), cluster.now);
  EXPECT_EQ(cluster.finish(changes).outcome, EnvironmentOutcome::kDeclined);
  changes.begin_comparison(seconds(10), cluster.now);
  EXPECT_EQ(cluster.finish(changes).outcome, EnvironmentOutcome::kDeclined);
  EXPECT_THAT(changes.views(), ::testing::ElementsAre(::testing::Pair(NodeId(2), members_of({2, 3, 4})),
                                                      ::testing::Pair(NodeId(3), members_of({1, 2, 3}))));
}

TEST(MemberChoice, ARandomRemovalTakesWhomTheLeaderCannotReach) {
  const Members all = members_of({1, 2, 3, 4, 5});
  Rng rng(1);
  const auto choose = [&](const char* target, bool is_random, const Roster& roster) {
    return choose_member_change({"members", "remove", target}, is_random, roster, {all, NodeId(1), {}}, rng);
  };
  EXPECT_EQ(choose("one", true, {all, {}, members_of({4, 5}), 3})->voters, members_of({1, 2, 3}));
  EXPECT_EQ(choose("one", true, {all, {}, members_of({4, 5}), 4})->removed.size(), 1U);
  EXPECT_EQ(choose("leader", false, {members_of({1, 2, 3}), members_of({4}), {}, 3})->voters,
            members_of({2, 3, 4}));
  EXPECT_THAT(choose("leader", false, {members_of({1, 2, 3}), {}, {}, 3}).error().message,
              ::testing::HasSubstr("members.min"));
}

TEST(MemberTargets, AMinorityIsOneOfBothSetsOfMembers) {
  ClusterView cluster{members_of({1, 2, 3, 4, 5, 6, 7}), NodeId(1), members_of({7})};
  cluster.member_sets = {members_of({1, 2, 3, 4, 5}), members_of({1, 2, 3})};
  std::set<NodeId> ever;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Rng rng(seed);
    const Members chosen = choose_targets("minority", cluster, rng).value();
    EXPECT_GE(without(cluster.member_sets[0], chosen).size(), 3U);
    EXPECT_GE(without(cluster.member_sets[1], chosen).size(), 2U);
    ever.insert(chosen.begin(), chosen.end());
  }
  EXPECT_EQ(Members(ever.begin(), ever.end()), members_of({1, 2, 3, 4, 5, 6}));
}

}  // namespace
}  // namespace ordeal
