// Every protocol of the catalogue, from its row alone.

#include "controller/plan/protocol_rules.h"
#include "controller/sim/search/hunt.h"
#include "controller/sim/search/swarm.h"
#include "controller/sim/simulation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

SimResult run_plan(const Plan& plan, std::uint64_t seed) {
  auto result = simulate(plan, seed, {});
  EXPECT_TRUE(result.ok()) << (result.ok() ? "" : result.error().message);
  return *std::move(result);
}

TEST(Protocols, RunTheirUsualPlan) {
  for (const ProtocolRow* protocol : protocol_rows()) {
    const SimResult result = run_plan(default_plan_of(*protocol), 1);
    EXPECT_EQ(result.outcome, Outcome::kGood) << protocol->name << ": " << result.why;
    EXPECT_THAT(result.summary.vacuous, IsEmpty()) << protocol->name;
    EXPECT_TRUE(result.liveness_checked) << protocol->name;
  }
}

TEST(Protocols, MultiPaxosServesAgainAfterSlowLinks) {
  for (const std::uint64_t seed : {1840, 2045, 2159}) {
    const Plan plan = draw_plan({"multipaxos", {}}, seed);
    const bool jammed = seed == 2159;
    if (seed != 2045) {
      EXPECT_EQ(judges_recovery(plan, *Settings::read(plan)), !jammed) << "seed " << seed;
    }
    const SimResult result = run_plan(plan, seed);
    EXPECT_FALSE(result.bad()) << "seed " << seed << ": " << result.why;
    EXPECT_TRUE(result.liveness_checked) << "seed " << seed;
  }
}

TEST(Protocols, KeepTheirPromiseInASwarm) {
  for (const ProtocolRow* protocol : protocol_rows()) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      const SwarmOptions options{std::string(protocol->name), {}, seconds(20)};
      const SimResult result = run_plan(draw_plan(options, seed), seed);
      EXPECT_FALSE(result.bad()) << protocol->name << ", seed " << seed << ": " << result.why;
    }
  }
}

TEST(Protocols, AreOnlyAskedForSituationsThatTheyCanBeIn) {
  HuntTally tally;
  tally.add(run_plan(draw_plan({"single-copy", {}, seconds(5)}, 1), 1));
  EXPECT_THAT(tally.text(1.0), Not(HasSubstr("vote split")));
  EXPECT_THAT(tally.text(1.0), HasSubstr("request arrived twice"));
}

// What E1 answers before it is on the disk, a power loss takes.
TEST(Protocols, ReplyThatDoesNotWaitForTheDiskIsFound) {
  std::uint64_t found = 0;
  for (std::uint64_t seed = 1; seed <= 200 && found == 0; ++seed) {
    const SimResult result = run_plan(draw_plan({"single-copy", {"E1"}, seconds(20)}, seed), seed);
    if (result.outcome == Outcome::kHistory) found = seed;
  }
  EXPECT_GT(found, 0U) << "no seed up to 200";
}

}  // namespace
}  // namespace ordeal::sim
