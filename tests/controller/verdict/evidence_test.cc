// The rules about evidence, against model shops. They take every tenth seed of ORDEAL_SEEDS, because a shop's
// run is longer than a store's, and may have a control.

#include "controller/campaign/finish.h"
#include "controller/run/commands/command_terms.h"
#include "controller/store/run_json.h"
#include "controller/verdict/commands/refusals.h"
#include "tests/controller/verdict/model_shop.h"
#include "tests/controller/verdict/virtual_run.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <string>

namespace ordeal::testing {
namespace {

struct ShopTruth {
  Trait trait;
  const char* name;
  const char* outcome;  ///< as `outcome_of_shop` begins
  /// It is unset if the symptom shows only when it happens to meet one of the examiner's probes.
  std::optional<bool> has_control = true;
};

constexpr std::array kShopTruths = {
    ShopTruth{Trait::kPlain, "plain", "valid", false},
    ShopTruth{Trait::kQuota, "quota", "vacuous without-faults"},
    ShopTruth{Trait::kLoginQuota, "login quota", "vacuous without-faults"},
    ShopTruth{Trait::kExpiringLogin, "expiring login", "valid", std::nullopt},
    ShopTruth{Trait::kLoginHidesFailure, "a login hides its failure", "valid", false},
    ShopTruth{Trait::kFirstPage, "first page", "vacuous without-faults"},
    ShopTruth{Trait::kRandomPage, "random page", "vacuous without-faults"},
    ShopTruth{Trait::kCappedTable, "capped table", "valid"},
    ShopTruth{Trait::kErrorIn200, "error in a 200", "vacuous error-replies", false},
    ShopTruth{Trait::kRefusesInOtherWords, "refuses in other words", "vacuous error-replies", false},
    ShopTruth{Trait::kWarmsUp, "warms up", "valid", false},
    ShopTruth{Trait::kBacksOff, "backs off", "valid", false},
    ShopTruth{Trait::kLateOnce, "late once", "valid", false},
    ShopTruth{Trait::kAlwaysLate, "always late", "vacuous stalled"},
    ShopTruth{Trait::kInMemory, "in memory", "valid"},
    ShopTruth{Trait::kLosesJobs, "loses jobs", "invalid half-done"},
    ShopTruth{Trait::kLosesWithWarning, "loses with a warning", "invalid half-done"},
    ShopTruth{Trait::kLosesBeforePage, "loses before its page", "invalid half-done"},
    ShopTruth{Trait::kAlwaysLoses, "always loses", "invalid half-done"},
    ShopTruth{Trait::kReusesNumbers, "reuses numbers", "invalid half-done"},
    ShopTruth{Trait::kReplaysAll, "replays all", "invalid duplicated"},
    ShopTruth{Trait::kReadsStayDown, "reads stay down", "invalid read-not-recovered"},
    ShopTruth{Trait::kLoginsStayDown, "logins stay down", "invalid setup-not-recovered"},
    ShopTruth{Trait::kReadsStayDownAtOne, "reads stay down at one", "invalid read-not-recovered"},
    ShopTruth{Trait::kLoginsStayDownAtOne, "logins stay down at one", "invalid setup-not-recovered"},
    ShopTruth{Trait::kForgetsUsers, "forgets its users", "invalid recovery-too-long"},
    ShopTruth{Trait::kWorkerStops, "worker stops", "invalid work-not-recovered"},
    ShopTruth{Trait::kStaysDown, "stays down", "invalid recovery-too-long"},
    ShopTruth{Trait::kGivesUp, "gives up", "invalid work-not-recovered"},
    ShopTruth{Trait::kHangsIfIdle, "hangs if idle", "invalid work-not-recovered"},
    ShopTruth{Trait::kLeaksPool, "leaks its pool", "invalid recovery-too-long"},
    ShopTruth{Trait::kOnlyLogsFullDisk, "only logs a full disk", "invalid half-done"},
    ShopTruth{Trait::kFullDiskWipesAll, "a full disk wipes all", "invalid lost"},
    ShopTruth{Trait::kOneEntryMisses, "one entry misses writes", "invalid half-done"},
    ShopTruth{Trait::kCacheHidesLoss, "a cache hides the loss", "invalid lost"},
    ShopTruth{Trait::kSlowCacheHidesLoss, "a cache that starts slowly hides the loss", "invalid lost"},
    ShopTruth{Trait::kLastCacheHidesLoss, "the second of two slow caches hides the loss", "invalid lost"},
    ShopTruth{Trait::kNeverRestarts, "never restarts", "valid"},
    ShopTruth{Trait::kCannotRestart, "cannot restart after the fault", "vacuous restart-failed"},
    ShopTruth{Trait::kBreaksPromise, "breaks its promise", "invalid lost"}};

campaign::RunResult run_shop(const ShopScenario& scenario, std::uint64_t seed, bool plays_control = true) {
  ModelShop shop(scenario);
  ModelShop fresh(scenario);
  return run_model(scenario, seed, shop, plays_control ? &fresh : nullptr);
}

std::string outcome_of_shop(const report::VerdictRecord& record) {
  if (record.verdict == report::RunVerdict::kVacuous) return "vacuous " + record.vacuous.front().code;
  if (record.verdict != report::RunVerdict::kInvalid) return std::string(to_text(record.verdict));
  return fmt::format("invalid {}", anomaly_of(record.findings.front()));
}

/// As `ordeal check` does.
verdict::Decision decide_again(const Plan& plan, const campaign::RunResult& run) {
  verdict::Evidence evidence;
  evidence.info = run.info;
  evidence.stored = {.record = run.verdict};
  return verdict::decide(&plan, run.history, evidence);
}

std::vector<report::Excused> excused_again(const Plan& plan, const campaign::RunResult& run) {
  report::ReportInput input;
  input.info = run.info;
  input.excused = decide_again(plan, run).excused;
  return report::make_verdict(input).excused;
}

void expect_only_the_database_blamed(const report::VerdictRecord& record) {
  for (const report::RoundResult& round : record.rounds) {
    const bool has_failed = round.outcome == report::RoundOutcome::kFailed;
    const bool is_invalid = record.verdict == report::RunVerdict::kInvalid;
    EXPECT_TRUE(!has_failed || (is_invalid && round.fault.ends_with("db-1")))
        << round.fault << ": " << round.why;
  }
}

TEST(Evidence, GivesEachShopItsVerdictAndPlaysAControlOnlyAfterASymptom) {
  const auto [first, last] = seeds_to_try();
  for (std::uint64_t seed = first; seed <= last; seed += 10) {
    const ShopTruth& truth = kShopTruths.at(seed / 10 % kShopTruths.size());
    SCOPED_TRACE(fmt::format("seed {}, {}", seed, truth.name));
    const ShopScenario scenario = draw_shop(truth.trait, seed);
    const campaign::RunResult run = run_shop(scenario, seed);
    if (first == last) print_run(scenario.plan, run);
    EXPECT_EQ(outcome_of_shop(run.verdict), truth.outcome);
    const bool has_control = run.history.find_name(kControlResult).has_value();
    EXPECT_EQ(has_control, truth.has_control.value_or(has_control));
    EXPECT_EQ(decide_again(scenario.plan, run).verdict, run.verdict.verdict);
    // These two go on losing in later rounds.
    if (truth.trait != Trait::kAlwaysLoses && truth.trait != Trait::kReusesNumbers)
      expect_only_the_database_blamed(run.verdict);
  }
}

TEST(Evidence, WithoutAControlTheGuessesDecideAndTheRunSaysSo) {
  for (const auto& [trait, expected] : {std::pair(Trait::kCappedTable, report::RunVerdict::kValid),
                                        std::pair(Trait::kInMemory, report::RunVerdict::kVacuous),
                                        std::pair(Trait::kLoginQuota, report::RunVerdict::kVacuous),
                                        std::pair(Trait::kQuota, report::RunVerdict::kInvalid)}) {
    const report::VerdictRecord record = run_shop(draw_shop(trait, 1), 1, /*plays_control=*/false).verdict;
    EXPECT_EQ(record.verdict, expected);
    EXPECT_EQ(std::ranges::count(record.unchecked, "control", &Unchecked::code), 1);
  }
}

TEST(Evidence, ALoginThatExpiresAfterTheFinalCountIsRenewedToo) {
  EXPECT_EQ(outcome_of_shop(run_shop(draw_shop(Trait::kExpiringLogin, 7631), 7631).verdict), "valid");
}

TEST(Evidence, LateNewsOfTheExaminersOwnStopIsNoCrash) {
  ShopScenario scenario = draw_shop(Trait::kCacheHidesLoss, 1);
  scenario.restart_delay = seconds(1);
  scenario.tells_stops_late = true;
  EXPECT_EQ(run_shop(scenario, 1).verdict.verdict, report::RunVerdict::kInvalid);
}

TEST(Evidence, ALongOutageComesLastAndHasItsOwnName) {
  const report::VerdictRecord record = run_shop(draw_shop(Trait::kGivesUp, 1), 1).verdict;
  EXPECT_EQ(record.rounds.back().name, "long kill db");
  EXPECT_TRUE(record.rounds.back().never_recovered);
  EXPECT_EQ(std::ranges::count(record.unchecked, "longer-faults", &Unchecked::code), 0);
}

TEST(Evidence, NoRestartOfACallerClearsWhatItHasLeaked) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    ShopScenario scenario = draw_shop(Trait::kBacksOff, seed);
    scenario.plan.time_limit = seconds(200);
    EXPECT_EQ(run_shop(scenario, seed).verdict.rounds.at(2).name, "kill db") << seed;
  }
}

TEST(Evidence, NoShutdownOfACallerClearsWhatItHasLeaked) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    ShopScenario scenario = draw_shop(Trait::kBacksOff, seed);
    scenario.plan.random_faults->kinds = {"kill", "shutdown"};
    scenario.plan.time_limit = seconds(200);
    const auto rounds = run_shop(scenario, seed).verdict.rounds;
    for (std::size_t round = 0; round < 4; ++round)
      EXPECT_FALSE(rounds.at(round).name.ends_with(" db")) << seed << ": " << rounds.at(round).name;
  }
}

TEST(Evidence, ALongOutageHasItsLongerLimitAlsoOnABusyMachine) {
  ShopScenario scenario = draw_shop(Trait::kBacksOff, 1);
  scenario.is_busy = true;
  const report::RoundResult round = run_shop(scenario, 1).verdict.rounds.back();
  EXPECT_GT(round.recovered_in, scenario.plan.expect_recovery);
  EXPECT_EQ(round.outcome, report::RoundOutcome::kPassed) << round.why;
}

TEST(Evidence, ABusyMachineIsNotBlamedForAPageOrAQuota) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    ShopScenario scenario = draw_shop(seed % 2 == 0 ? Trait::kFirstPage : Trait::kQuota, seed);
    scenario.is_busy = true;
    EXPECT_EQ(outcome_of_shop(run_shop(scenario, seed).verdict), "vacuous without-faults") << seed;
  }
}

TEST(Evidence, AnExcusedOutageStaysInTheVerdictWithItsExcuse) {
  const ShopScenario scenario = draw_shop(Trait::kQuota, 1);
  campaign::RunResult run = run_shop(scenario, 1);
  ASSERT_FALSE(run.verdict.excused.empty());
  EXPECT_EQ(run.verdict.excused.front().why, "this also happens without faults");
  EXPECT_EQ(report::parse_verdict(report::print_verdict(run.verdict))->excused, run.verdict.excused);
  EXPECT_EQ(excused_again(scenario.plan, run), run.verdict.excused);
  run.verdict.excused.front().why = "the words of an older version";
  EXPECT_EQ(excused_again(scenario.plan, run), run.verdict.excused);
}

TEST(Evidence, AStoredExcuseThatNamesANodeIsListedOnce) {
  const ShopScenario scenario = draw_shop(Trait::kLoginQuota, 1);
  const campaign::RunResult run = run_shop(scenario, 1);
  ASSERT_FALSE(run.verdict.excused.empty());
  EXPECT_THAT(run.verdict.excused.front().what, ::testing::HasSubstr("kill db-1"));
  EXPECT_EQ(excused_again(scenario.plan, run), run.verdict.excused);
}

TEST(Evidence, AHalfDoneWriteOfUnknownOutcomeDiffersAndFailsNoRound) {
  const report::VerdictRecord record = run_shop(draw_shop(Trait::kLeavesOrders, 1), 1).verdict;
  EXPECT_EQ(record.verdict, report::RunVerdict::kValid);
  EXPECT_TRUE(std::ranges::any_of(record.rounds, [](const report::RoundResult& round) {
    return std::ranges::count(round.anomalies, "differs", &report::RoundAnomaly::code) > 0;
  }));
}

TEST(Evidence, TheTimeLimitDoesNotCutTheWaitOnABusyMachine) {
  ShopScenario scenario = draw_shop(Trait::kLeaksPool, 1);
  scenario.plan.random_faults->role = "db";
  scenario.plan.time_limit = scenario.plan.expect_recovery * 2 + seconds(8);
  EXPECT_EQ(outcome_of_shop(run_shop(scenario, 1).verdict), "invalid recovery-too-long");
}

TEST(Evidence, DataThatWasNotReadIsNotOk) {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    ShopScenario scenario = draw_shop(Trait::kFirstPage, seed);
    scenario.capacity = 20;
    for (const report::RoundResult& round : run_shop(scenario, seed).verdict.rounds)
      EXPECT_FALSE(round.data_checked) << seed;
  }
}

TEST(Evidence, ARoundThatRecoveredHasNoGoodDataUnlessThatWasRead) {
  std::ptrdiff_t recovered = 0;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    for (const report::RoundResult& round :
         run_shop(draw_shop(Trait::kRandomPage, seed), seed).verdict.rounds) {
      recovered += round.recovered_in ? 1 : 0;
      EXPECT_FALSE(round.data_checked) << seed;
    }
  }
  EXPECT_GT(recovered, 0);
}

void expect_true_table(std::uint64_t seed, bool prints) {
  const ShopScenario scenario = draw_shop(seed % 2 == 0 ? Trait::kPlain : Trait::kWarmsUp, seed);
  const campaign::RunResult run = run_shop(scenario, seed);
  if (prints) print_run(scenario.plan, run);
  for (const report::RoundResult& round : run.verdict.rounds) {
    SCOPED_TRACE(fmt::format("seed {}, {}", seed, round.fault));
    const bool is_database = round.fault.ends_with("db-1");
    const double share = is_database ? 0 : round.fault.ends_with("worker-1") ? 1 : 0.5;
    Duration recovery = round.fault.starts_with("kill") ? scenario.restart_delay : Duration();
    if (is_database && scenario.trait == Trait::kWarmsUp) recovery += scenario.period;
    EXPECT_NEAR(round.served_share.value_or(-1), share, 0.1);
    EXPECT_NEAR(round.recovered_in.value_or(seconds(-9)).seconds(), recovery.seconds(), 1);
  }
}

TEST(Evidence, TheTableShowsWhatSteadyUsersWouldHaveMet) {
  const auto [first, last] = seeds_to_try();
  for (std::uint64_t seed = first; seed <= last; seed += 51) expect_true_table(seed, first == last);
  expect_true_table(9130, /*prints=*/false);  // All clients hang at one web server.
}

TEST(Evidence, AnAttachedRunSaysThatItFollowedNoHealthCheck) {
  ShopScenario scenario = draw_shop(Trait::kPlain, 1);
  scenario.plan.system.is_attached = true;
  const report::VerdictRecord record = run_shop(scenario, 1, /*plays_control=*/false).verdict;
  EXPECT_EQ(std::ranges::count(record.unchecked, "health", &Unchecked::code), 1);
}

TEST(Evidence, ErrorsDifferByTheirStatusButNotByTheirAddressOrDuration) {
  EXPECT_TRUE(is_same_error("no reply from 10.0.0.1 port 80 after 404 ms",
                            "no reply from 10.0.0.2 port 80 after 7 ms"));
  EXPECT_FALSE(is_same_error("the URL returned error: 429", "the URL returned error: 500"));
  EXPECT_FALSE(is_same_error("exited with code 7", "exited with code 22"));
  EXPECT_EQ(status_in_error("ended with exit code 22: the URL returned error: 403"), 403);
  EXPECT_EQ(status_in_error("no reply from 10.0.0.1 port 443 after 401 ms"), std::nullopt);
  EXPECT_FALSE(has_error_text("ended with exit code 22"));
  EXPECT_TRUE(has_error_text("ended with exit code 22: the URL returned error: 429"));
}

}  // namespace
}  // namespace ordeal::testing
