// The rules of the verdict against model stores. ORDEAL_SEEDS=A..B chooses the seeds. With one seed, as in
// ORDEAL_SEEDS=7..7, the test prints its plan and its history.

#include "controller/run/examiner/backlog.h"
#include "tests/controller/verdict/virtual_run.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>

namespace ordeal::testing {
namespace {

using report::RunVerdict;

constexpr std::array kTruthNames = {"correct", "harmless", "unseen", "unproven", "broken"};

bool is_wrong(Truth truth, const report::VerdictRecord& record) {
  const RunVerdict verdict = record.verdict;
  const auto names_a_node = [](const Unchecked& entry) {
    return entry.code == "every-node" || entry.code == "node-stopped" || entry.code == "served-share";
  };
  if (verdict == RunVerdict::kValid && truth == Truth::kUnseen)
    return std::ranges::none_of(record.unchecked, names_a_node);
  if (verdict == RunVerdict::kValid) return truth == Truth::kBroken || truth == Truth::kUnproven;
  return verdict == RunVerdict::kInvalid && (truth == Truth::kCorrect || truth == Truth::kUnproven);
}

/// Empty: the table blames no other fault than the one at which the bug acted, and does not clear that one.
std::string mistake_in_table(const Scenario& scenario, const VirtualRun& run) {
  const report::VerdictRecord& record = run.result.verdict;
  const bool is_invalid = record.verdict == RunVerdict::kInvalid;
  const SystemPlan& system = scenario.plan.system;
  const Duration limit = scenario.plan.expect_recovery + seconds(1) +
                         (system.declares_start_timeout ? system.start_timeout : Duration());
  for (const report::RoundResult& round : record.rounds) {
    const bool has_failed = round.outcome == report::RoundOutcome::kFailed;
    if (has_failed && !is_invalid) return "a round failed, but the run is not invalid";
    if (round.outcome == report::RoundOutcome::kPassed && round.recovered_in > limit &&
        !run.result.history.find_name(kCaughtUp))
      return fmt::format("round {} passed above its limit", round.number);
    if (!scenario.plan.random_faults || !is_invalid) continue;
    // Other workloads go on to contradict themselves after a loss.
    const bool acts_once = scenario.bug == Bug::kLosesData
                               ? scenario.plan.workload.name == "set"
                               : scenario.bug != Bug::kServesSome && scenario.bug != Bug::kExitsAgainAndAgain;
    if (has_failed &&
        (round.number < scenario.bug_fault() || (acts_once && round.number > scenario.bug_fault())))
      return fmt::format("round {} is blamed", round.number);
    if (acts_once && round.number == scenario.bug_fault() && round.outcome == report::RoundOutcome::kPassed)
      return "the round of the bug passed";
    if (scenario.bug != Bug::kLosesData &&
        std::ranges::any_of(round.anomalies, &report::RoundAnomaly::of_data))
      return "the restart's loss is blamed";
  }
  return {};
}

bool lacks_passed_round(const report::VerdictRecord& record) {
  return record.verdict == RunVerdict::kValid && !record.rounds.empty() &&
         std::ranges::count(record.rounds, report::RoundOutcome::kPassed, &report::RoundResult::outcome) == 0;
}

std::string outcome_words(const VirtualRun& run) {
  const report::VerdictRecord& verdict = run.result.verdict;
  const bool is_vacuous = verdict.verdict == RunVerdict::kVacuous;
  return fmt::format("{} store: {} {}", kTruthNames.at(static_cast<std::size_t>(run.truth)),
                     to_text(verdict.verdict), is_vacuous ? verdict.vacuous.front().code : "");
}

TEST(Verdict, IsNeverWrongForAModelStoreAndIsMostlyDecided) {
  const auto [first, last] = seeds_to_try();
  std::map<std::string, std::vector<std::uint64_t>> outcomes;
  std::uint64_t correct = 0;
  std::uint64_t valid = 0;
  std::uint64_t broken = 0;
  std::uint64_t invalid = 0;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const Scenario scenario = draw_scenario(seed);
    const Status allowed = check_plan(scenario.plan);
    ASSERT_TRUE(allowed.ok()) << "seed " << seed << ": " << allowed.error().message;
    const VirtualRun run = run_virtually(scenario, seed);
    const report::VerdictRecord& verdict = run.result.verdict;
    if (first == last) {
      print_run(scenario.plan, run.result);
      fmt::print("{}\n", describe_scenario(scenario));
    }
    EXPECT_FALSE(is_wrong(run.truth, verdict)) << fmt::format(
        "seed {}: {}; {}, {}; {}", seed, outcome_words(run), scenario.plan.workload.name,
        describe_scenario(scenario), verdict.findings.empty() ? "" : verdict.findings.front().why);
    EXPECT_EQ(mistake_in_table(scenario, run), "")
        << "seed " << seed << ": " << scenario.plan.workload.name << ", " << describe_scenario(scenario);
    // Independent nodes have no traffic that a partition could cut, and their system.yaml says so.
    EXPECT_FALSE(lacks_passed_round(verdict) && !scenario.plan.system.independent_nodes) << "seed " << seed;
    outcomes[outcome_words(run)].push_back(seed);
    broken += run.truth == Truth::kBroken ? 1 : 0;
    invalid += run.truth == Truth::kBroken && verdict.verdict == RunVerdict::kInvalid ? 1 : 0;
    correct += run.truth == Truth::kCorrect ? 1 : 0;
    valid += run.truth == Truth::kCorrect && verdict.verdict == RunVerdict::kValid ? 1 : 0;
  }
  for (const auto& [outcome, all] : outcomes)
    fmt::print("{:6} {} (seeds {} to {})\n", all.size(), outcome, all.front(), all.back());
  EXPECT_GE(valid * 20, correct * 19);
  EXPECT_GE(invalid * 10, broken * 9);
}

TEST(Verdict, FindsErrorsThatAreClearOnlyForAllKindsOfRequestTogether) {
  constexpr std::uint64_t kSeed = 39057;
  const Scenario scenario = draw_scenario(kSeed);
  ASSERT_EQ(scenario.bug, Bug::kServesMost);
  EXPECT_EQ(run_virtually(scenario, kSeed).result.verdict.verdict, RunVerdict::kInvalid);
}

TEST(Verdict, ExitsThatAStallHasHiddenAreNotLate) {
  constexpr std::uint64_t kSeed = 45625;
  const VirtualRun run = run_virtually(draw_scenario(kSeed), kSeed);
  ASSERT_EQ(run.truth, Truth::kCorrect);
  EXPECT_NE(run.result.verdict.verdict, RunVerdict::kInvalid);
}

TEST(Verdict, FindsACrashLoopThatKeepsStepWithTheRounds) {
  constexpr std::uint64_t kSeed = 46381;
  const Scenario scenario = draw_scenario(kSeed);
  ASSERT_EQ(scenario.bug, Bug::kExitsAgainAndAgain);
  EXPECT_EQ(run_virtually(scenario, kSeed).result.verdict.verdict, RunVerdict::kInvalid);
}

TEST(Verdict, AControlWaitsUntilACacheShowsThatARestartLosesData) {
  constexpr std::uint64_t kSeed = 7176;
  const Scenario scenario = draw_scenario(kSeed);
  ASSERT_TRUE(scenario.design == Design::kCache && scenario.stops_slowly);
  const report::VerdictRecord record = run_virtually(scenario, kSeed).result.verdict;
  EXPECT_EQ(record.verdict, RunVerdict::kValid);
  EXPECT_EQ(std::ranges::count(record.unchecked, "durability", &Unchecked::code), 1);
}

}  // namespace
}  // namespace ordeal::testing
