// The trials with a late message, and the rotation.

#include "tests/tools/search/imagined_search.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ranges>

namespace ordeal::search {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::Ge;
using ::testing::IsSupersetOf;
using ::testing::Le;
using namespace imagined;

const FaultRequest kIsolation{"partition", "isolate-one", "one"};

TEST(SearchScenes, HoldsEachKindOfMessageAcrossAnElectionAndThenInjectsAFault) {
  Scope scope = imagined_scope();
  scope.repertoire.requests.append_range(
      std::vector<FaultRequest>{{"request", "hold", "leader", {}, "peers"}, {"pause", "", "leader"}});
  // The imagined system lets each trigger at a send miss, so aimed trials would rule the sends out.
  scope.without = {Method::kAimed};
  Planner planner(scope, {});
  std::set<std::string> seen;
  explore(planner, 50, [&](const Job& job) {
    for (const Trial& trial : job.trials) {
      const auto hold =
          std::ranges::find(trial.events, "hold", [](const FaultEvent& each) { return each.request.shape; });
      if (trial.method != Method::kLate) continue;
      seen.insert(hold->trigger ? hold->trigger->send.begins : "any message");
      for (auto later = std::next(hold); later != trial.events.end(); ++later) {
        const bool is_within = end_of(*later) < end_of(*hold);
        seen.insert(!is_within ? "at once" : later->request.target == "leader" ? "election" : "same term");
        if (is_within && later->request.target != "leader" && later->request.target != kThatNode) {
          EXPECT_EQ(later->request.target, hold->request.to)
              << "only the receiver's pause avoids an election";
        }
        if (!is_within) {
          const bool would_lose_it = later->request.fault == "power";
          EXPECT_THAT(later->at - end_of(*hold), AllOf(Ge(would_lose_it ? kBrief * 3 : Duration()),
                                                       Le(kBrief * (would_lose_it ? 4 : 3))));
        }
      }
    }
    Record record = imagine(job, kNoBug);
    record.had_leader = true;
    for (const char* kind : {"*append", "*vote"})
      record.sightings.push_back({0, 0, {"", {"send", "peers", kind}}, {}, false, 90});
    return record;
  });
  EXPECT_THAT(seen, IsSupersetOf({"*append", "*vote", "any message", "election", "same term", "at once"}));
}

TEST(SearchScenes, ARotationLeavesEachNodeOnceAsTheOnlyOneThatCanLead) {
  const Repertoire repertoire{{kIsolation}};
  Rng rng(1);
  for (const std::uint32_t nodes : {3U, 5U}) {
    std::map<Duration, std::set<std::string>> cuts;
    for (const FaultEvent& event : Composer(repertoire, {seconds(1), seconds(1)}, rng).rotation(nodes, true))
      cuts[event.at].insert(event.request.target);
    std::set<std::string> leaders;
    for (const auto& [returned, away] : cuts | std::views::values | std::views::pairwise) {
      ASSERT_EQ(returned.size() + away.size(), nodes - 1);
      for (std::uint32_t n = 1; n <= nodes; ++n) {
        if (const std::string name = node_name(NodeId(n)); !returned.contains(name) && !away.contains(name))
          leaders.insert(name);
      }
    }
    EXPECT_EQ(leaders.size(), nodes);
  }
}

TEST(SearchScenes, DamageThatOnlyARotationShowsIsBlamedOnItsFaultToo) {
  Scope scope = imagined_scope();
  scope.repertoire.requests.push_back(kIsolation);
  Planner planner(scope, {});
  explore(planner, 40, [](const Job& job) {
    bool is_damaged = false;
    Record record = imagine(job, [&](const Events& events) {
      is_damaged = is_damaged || after(kPowerOfAll)(events);
      return is_damaged && after({"partition", "isolate-one", "n2"})(events);
    });
    for (const Played& played : record.played) {
      if (record.failed() && after(kPowerOfAll)(record.events_of(played)))
        record.symptoms.front().since = played.began;
    }
    return record;
  });
  EXPECT_THAT(sentences(planner), Contains("A power loss and a partition lead to a lost write."));
}

}  // namespace
}  // namespace ordeal::search
