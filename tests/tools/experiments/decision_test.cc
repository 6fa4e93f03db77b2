#include "tools/experiments/decision.h"

#include "common/prng.h"
#include "controller/statistics/intervals.h"
#include "tools/experiments/pages/claims_markdown.h"
#include "tools/experiments/pages/experiment_page.h"
#include "tools/experiments/result_json.h"
#include "tools/experiments/words.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <functional>

namespace ordeal::experiments {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

TEST(MedianInterval, IsTheNarrowestThatErrsToEachSideWithAtMostOneFortieth) {
  std::vector<double> binomial = {1};  // a row of Pascal's triangle, as probabilities
  for (std::size_t n = 1; n <= 300; ++n) {
    binomial.push_back(0);
    for (std::size_t i = n; i > 0; --i) binomial[i] = (binomial[i] + binomial[i - 1]) / 2;
    binomial[0] /= 2;
    const auto [low, high] = median_ranks(n);
    double below = 0;
    for (std::size_t i = 0; i <= low; ++i) below += binomial[i];
    EXPECT_EQ(below <= 0.025, n >= kMedianSamplesMin) << n;
    EXPECT_GT(below + binomial[low + 1], 0.025) << n;
    EXPECT_EQ(high, n - 1 - low);
  }
  EXPECT_NEAR(unseen_rate_max(6), 0.39, 0.005);
  EXPECT_NEAR(unseen_rate_max(100), 0.03, 0.005);
}

TrialResult decide_values(const Rule& rule, const std::vector<double>& values) {
  std::vector<Sample> samples;
  samples.reserve(values.size());
  for (const double value : values) samples.push_back({samples.size() + 1, value});
  return decide_trial(rule, samples);
}

TEST(MedianInterval, CoversTheTrueMedianOfSkewedAndOfTwoPeakedRuns) {
  // Each maps a uniform number to a value, in order, so the true median is the value of one half.
  const std::vector<std::function<double(double)>> shapes = {[](double u) { return 1 / (1 - u); },
                                                             [](double u) { return u < 0.45 ? u : 100 + u; }};
  Rng rng(1);
  for (const auto& shape : shapes) {
    for (const std::size_t runs : {6, 10, 30}) {
      int covered = 0;
      for (int sample = 0; sample < 2000; ++sample) {
        std::vector<double> values(runs);
        for (double& value : values) value = shape(static_cast<double>(rng.below(1'000'000)) / 1e6);
        const TrialResult result = decide_values({}, values);
        covered += result.low <= shape(0.5) && shape(0.5) <= result.high ? 1 : 0;
      }
      EXPECT_GE(covered, 1900) << runs;
      EXPECT_LT(covered, 1990) << runs;  // An interval of all numbers would cover too.
    }
  }
}

TEST(Check, IsOpenWhileItsIntervalOrAnUndefinedRatioCrossesABound) {
  Rule rule;
  rule.least = 2;
  rule.most = 4;
  EXPECT_EQ(decide_values(rule, {2, 3, 3, 3, 3, 4}).standing, Standing::kHolds);
  EXPECT_EQ(decide_values(rule, {2, 3, 3, 3, 3, 5}).standing, Standing::kOpen);
  EXPECT_EQ(decide_values(rule, {3, 3, 3, 3, 3, NAN}).standing, Standing::kOpen);
  EXPECT_EQ(decide_values(rule, {5, 5, 6, 7, 8, HUGE_VAL}).standing, Standing::kFails);
  EXPECT_EQ(decide_values(rule, {0, 0, 1, 1, 1, 1}).standing, Standing::kFails);
  EXPECT_EQ(decide_values(rule, {0, 3, 3, 3, 3, 3, 3, 3, 9}).standing, Standing::kHolds);
}

TEST(Check, IsDecidedByOneCounterexampleOrOneWitness) {
  Rule rule;
  rule.most = 0;
  rule.scope = Scope::kAll;
  EXPECT_EQ(decide_values(rule, {0, 0, 0, 0, 0, 0}).standing, Standing::kHolds);
  EXPECT_EQ(decide_values(rule, {0, 0, 0, 1, 0, 0}).standing, Standing::kFails);
  EXPECT_EQ(decide_values(rule, {0, 0, 0, 1, 0, 1}).example, 4U);
  rule.scope = Scope::kSome;
  EXPECT_EQ(decide_values(rule, {1, 1, 1, 1, 0, 1}).standing, Standing::kHolds);
  EXPECT_EQ(decide_values(rule, {1, 1, 1, 1, 1, 1}).standing, Standing::kFails);
}

/// Plans 0 and 1 are the cells, and plan 2 is the control. A negative value makes the run vacuous.
Surroundings plans_as_written() {
  return {.make_plan = [](const Plan& written, const std::string&, const std::string&) {
    return Result<CompletedPlan>({written});
  }};
}

class Decision : public ::testing::Test {
 protected:
  using ValueOf = std::function<double(RunKey)>;

  RunRecords run_all(const ValueOf& value_of, std::uint32_t rounds = 8) const {
    RunRecords records;
    for (auto runs = missing_runs(experiment, rounds, {}, records); !runs.empty();
         runs = missing_runs(experiment, rounds, {}, records)) {
      RunRecord& record = records[runs.front()];
      record.values["goodput"] = value_of(runs.front());
      if (value_of(runs.front()) < 0) record.vacuous = "<b>no fault</b>";
    }
    return records;
  }
  Judgement decide(const std::vector<double>& by_plan, const char* environment = "sim") const {
    return judge(experiment, environment, run_all([&](RunKey run) { return by_plan[run.plan]; })).value();
  }

  Experiment experiment = parse_experiment(R"(
version: 1
name: size
claim: {episodes: [E1], says: It is <b>fast</b> | really., theory: Small is fast., expect: depends}
plan: {}
runs: {sim: 8, real: 8}
factors: {size: {<b>small</b>: {nodes: 3}, large: {nodes: 5}}}
checks: [{measure: goodput, least: 10}]
controls: [{measure: goodput, least: 1, with: {nodes: 1}}]
)",
                                           "e.yaml", plans_as_written())
                              .value();
};

TEST_F(Decision, FollowsTheCellsAndNotTheExpectation) {
  EXPECT_EQ(decide({20, 20, 1}).answer, Answer::kSupported);
  EXPECT_EQ(decide({5, 5, 1}).answer, Answer::kRefuted);
  EXPECT_EQ(decide({20, 5, 1}).answer, Answer::kDepends);
  const auto varying = [](RunKey run) { return run.plan == 1 && run.seed % 2 == 0 ? 5 : 20; };
  EXPECT_EQ(judge(experiment, "sim", run_all(varying))->answer, Answer::kInconclusive);
  EXPECT_THAT(finding_sentences(experiment, decide({20, 5, 1})),
              ElementsAre(HasSubstr("True for “<b>small</b>”: goodput was 20/s"),
                          HasSubstr("False for “large”: goodput was 5/s")));
}

TEST_F(Decision, IsVoidWhenASpareSeedWouldHideAViolation) {
  RunRecords records = run_all([](RunKey run) { return run.plan == 0 && run.seed == 3 ? -1 : 20; });
  EXPECT_EQ(judge(experiment, "sim", records)->answer, Answer::kSupported);
  records.at({0, 3}).headline = "Stale read of r1.";
  EXPECT_EQ(judge(experiment, "sim", records)->answer, Answer::kVoid);
}

TEST_F(Decision, IsVoidWhenItHangsOnARunThatNoCheckerCouldDecide) {
  experiment = parse_experiment(
                   "{version: 1, name: safe, question: Safe, plan: {}, runs: {sim: 8}, checks: [{measure: "
                   "invalid, most: 0, in: all}]}",
                   "e.yaml", plans_as_written())
                   .value();
  RunRecords records = run_all([](RunKey run) { return run.seed == 3 ? -1 : 0; });
  for (auto& [run, record] : records) record.values["invalid"] = 0;
  EXPECT_EQ(judge(experiment, "sim", records)->answer, Answer::kSupported);
  records.at({0, 3}).suspect = true;
  EXPECT_EQ(judge(experiment, "sim", records)->answer, Answer::kVoid);
  records.at({0, 5}).values["invalid"] = 1;
  EXPECT_EQ(judge(experiment, "sim", records)->answer, Answer::kRefuted);
}

TEST_F(Decision, ExitsWithZeroForTheExpectedVerdict) {
  EXPECT_EQ(exit_code(experiment, Answer::kDepends), 0);
  EXPECT_EQ(exit_code(experiment, Answer::kSupported), 1);
  EXPECT_EQ(exit_code(experiment, Answer::kVoid), 2);
  experiment.claim.reset();
  EXPECT_EQ(exit_code(experiment, Answer::kSupported), 0);
  EXPECT_EQ(exit_code(experiment, Answer::kDepends), 1);
}

TEST_F(Decision, IsVoidWhenOneRunOfAControlFails) {
  const auto values = [](RunKey run) { return run == RunKey{2, 2} ? 0 : 20; };
  EXPECT_EQ(judge(experiment, "sim", run_all(values))->answer, Answer::kVoid);
}

TEST_F(Decision, ReplacesVacuousRunsUntilTheyAreAThirdOfAPlan) {
  const auto with_vacuous = [&](std::uint64_t count) {
    return judge(experiment, "sim",
                 run_all([&](RunKey run) { return run.plan == 0 && run.seed <= count ? -1 : 20; }))
        .value();
  };
  EXPECT_EQ(with_vacuous(3).answer, Answer::kSupported);
  EXPECT_EQ(with_vacuous(3).trials[0].samples[0].seed, 1 + kSpareSeedStep);
  EXPECT_EQ(with_vacuous(4).answer, Answer::kVoid);
}

TEST_F(Decision, GivesUpOnAPlanWhoseRunsAreAllVacuous) {
  const RunRecords records = run_all([](RunKey) { return -1; });
  EXPECT_EQ(records.size(), 1 + kSpareSeeds);
  EXPECT_EQ(judge(experiment, "sim", records)->answer, Answer::kVoid);
}

TEST_F(Decision, NeedsSixRoundsAndSaysWhenSomeAreMissing) {
  const auto values = [](RunKey) { return 20; };
  EXPECT_FALSE(judge(experiment, "sim", run_all(values, 5)));
  const Results results{{judge(experiment, "sim", run_all(values, 7)).value()}, {}};
  EXPECT_THAT(evidence_sentences(experiment, results), HasSubstr("only 7 of the 8 planned"));
}

TEST_F(Decision, RunsEverySecondRoundBackwards) {
  EXPECT_THAT(missing_runs(experiment, 3, {}, {}),
              ElementsAre(RunKey{0, 1}, RunKey{1, 1}, RunKey{2, 1}, RunKey{2, 2}, RunKey{1, 2}, RunKey{0, 2},
                          RunKey{0, 3}, RunKey{1, 3}));
}

TEST_F(Decision, KeepsAnInfiniteValueInARecordAndRefusesAnAbsentOne) {
  RunRecord record;
  EXPECT_FALSE(parse_record(print_record(record), experiment.plans[0]).ok());
  record.values["goodput"] = HUGE_VAL;
  EXPECT_EQ(parse_record(print_record(record), experiment.plans[0])->values, record.values);
}

TEST_F(Decision, PutsADisagreementBeforeTheVerdictOfTheRealEnvironment) {
  const Results results{{decide({20, 20, 1}), decide({20, 5, 1}, "local")}, {}};
  const std::string page = render_experiment_page(experiment, results, "ordeal <b>");
  ASSERT_THAT(page, HasSubstr("</span>It depends"));
  EXPECT_LT(page.find("The environments disagree"), page.find("</span>It depends"));
  EXPECT_THAT(page, Not(HasSubstr("<b>fast")));
  EXPECT_THAT(page, Not(HasSubstr("<b>small")));
}

TEST_F(Decision, TitlesAControlWithoutTheLevelThatItReplaces) {
  experiment = parse_experiment(R"(
version: 1
name: size
question: Is it fast?
plan: {}
runs: {sim: 8}
factors: {nodes: [3, 5], load.rate: [10, 20]}
checks: [{measure: goodput, least: 10}]
controls: [{measure: goodput, least: 1, with: {nodes: 1}}]
)",
                                "e.yaml", plans_as_written())
                   .value();
  RunRecords records = run_all([](RunKey) { return 20; });
  for (auto& run : records) run.second.goodput = {20, 20};
  const Results results{{judge(experiment, "sim", records).value()}, {}};
  EXPECT_THAT(render_experiment_page(experiment, results, "ordeal"),
              HasSubstr("<h3>Control: load.rate = 10, nodes = 1</h3>"));
}

TEST_F(Decision, IsListedWithItsEnvironmentAmongAllEpisodes) {
  const Series series{"",
                      {{"E1", "Speed", ""}, {"E2", "Teams", "It is about people."}, {"E3", "Caches", ""}}};
  const std::vector<MeasuredClaim> claims = {{experiment, {{decide({20, 5, 1})}, {}}}};
  std::string pages = render_claims_markdown(series, claims, "plots") +
                      render_episode_markdown(series.episodes[0], claims, "") +
                      render_claim_markdown(claims[0], "");
  // Within a block of code, a label is text without escapes.
  const std::size_t block = pages.find("```yaml\n");
  pages.erase(block, pages.find("\n```\n", block) - block);
  for (const std::string& index : {render_claims_index(series, claims), pages}) {
    EXPECT_THAT(index, HasSubstr("It depends"));
    EXPECT_THAT(index, HasSubstr(", simulated"));
    EXPECT_THAT(index, HasSubstr("Tested in a real environment: 0."));
    EXPECT_THAT(index, HasSubstr("It is about people."));
    EXPECT_THAT(index, HasSubstr("No experiment has been written"));
    EXPECT_THAT(index, Not(HasSubstr("<b>")));
  }
}

}  // namespace
}  // namespace ordeal::experiments
