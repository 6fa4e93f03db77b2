// Levels over registers beside each other: what a stronger one allows, no weaker one forbids; and those that
// ask for an order are decided, whatever is known of the values.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/consistency/consistency.h"
#include "common/prng.h"
#include "tests/checkers/anomaly_codes.h"
#include "tests/checkers/consistency/good_excerpts.h"
#include "tests/checkers/consistency/recording.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/transactions/brute_force.h"
#include "tests/checkers/transactions/random_transactions.h"
#include "tests/checkers/transactions/text_history.h"

namespace ordeal::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

Finding check(const std::string& level, const TransactionTable& table) {
  return *check_register_level(level, table, {});
}
Finding check(const std::string& level, const std::string& text) {
  return check(level, transactions(text));
}

constexpr std::array<std::pair<const char*, const char*>, 24> kImplied = {{
    {"strict-serializable", "strong-session-serializable"},
    {"strict-serializable", "strong-snapshot-isolation"},
    {"strong-snapshot-isolation", "strong-session-snapshot-isolation"},
    {"strong-session-serializable", "sequential"},
    {"sequential", "strong-session-serializable"},
    {"strong-session-serializable", "serializable"},
    {"strong-session-serializable", "strong-session-snapshot-isolation"},
    {"strong-session-serializable", "causal-memory"},
    {"strong-session-snapshot-isolation", "snapshot-isolation"},
    {"strong-session-snapshot-isolation", "causal-convergence"},
    {"serializable", "snapshot-isolation"},
    {"causal-memory", "causal"},
    {"causal-memory", "pram"},
    {"causal-convergence", "causal"},
    {"causal-convergence", "read-atomic"},
    {"causal-convergence", "read-your-writes"},
    {"causal-convergence", "monotonic-reads"},
    {"causal-convergence", "monotonic-writes"},
    {"causal-convergence", "writes-follow-reads"},
    {"read-atomic", "read-committed"},
    {"serializable", "repeatable-read"},
    {"repeatable-read", "monotonic-atomic-view"},
    {"snapshot-isolation", "monotonic-atomic-view"},
    {"read-atomic", "monotonic-atomic-view"},
}};

TEST(RegisterLevels, ExcerptsKeepWhatTheWholeKeeps) {
  const FuzzRange range = fuzz_range(20261221, 3'000);
  std::map<std::string, std::uint64_t> excerpts;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    const TransactionTable table = random_table(rng);
    const History history = Recording(table, rng, rng.chance(1, 3)).history();
    const std::string where = "seed " + std::to_string(range.seed) + ", history " + std::to_string(i);
    ASSERT_NO_FATAL_FAILURE(expect_good_excerpts(history, rng, where, excerpts));
  }
  for (const ConsistencyLevelInfo& level : list_consistency_levels()) {
    if (level.name == "read-uncommitted") continue;  // registers do not tell
    EXPECT_GT(excerpts[std::string(level.name)], range.histories / 20) << level.name;
  }
}

TEST(RegisterLevels, NoLevelForbidsWhatAStrongerOneAllows) {
  const FuzzRange range = fuzz_range(20261218, 5'000);
  std::map<std::string, std::uint64_t> told_apart;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    const TransactionTable table = random_table(rng);
    const History history = Recording(table, rng, rng.chance(1, 3)).history();
    std::map<std::string, Verdict> verdicts;
    for (const ConsistencyLevelInfo& level : list_consistency_levels()) {
      const Finding found = make_consistency_checker(level.name)->check(history, {});
      ASSERT_TRUE(has_its_codes(found)) << level.name << ", history " << i << ": " << found.why;
      verdicts.emplace(level.name, found.verdict);
    }
    for (const auto& [strong, weak] : kImplied) {
      ASSERT_NE(verdicts[strong], Verdict::kUnknown) << strong << ", history " << i << ": " << print(table);
      ASSERT_FALSE(verdicts[strong] == Verdict::kValid && verdicts[weak] != Verdict::kValid)
          << strong << " holds, and " << weak << " does not; seed " << range.seed << ", history " << i << ": "
          << print(table);
      if (verdicts[strong] != verdicts[weak]) ++told_apart[strong];
    }
  }
  for (const char* const level : {"strict-serializable", "strong-session-serializable", "serializable"})
    EXPECT_GT(told_apart[level], range.histories / 1000) << level;
}

TEST(RegisterLevels, AgreeWithTheirDefinitionsWhoeverWritesBlindly) {
  const std::map<std::string, Level> definitions = {
      {"snapshot-isolation", Level::kSnapshotIsolation},
      {"strong-session-snapshot-isolation", Level::kSessionSnapshotIsolation},
      {"serializable", Level::kSerializable},
      {"strong-session-serializable", Level::kSequential}};
  const FuzzRange range = fuzz_range(20261217);
  std::map<std::string, std::uint64_t> invalid;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    const TransactionTable table = random_table(rng);
    for (const auto& [level, definition] : definitions) {
      const Verdict expected = holds(table, definition) ? Verdict::kValid : Verdict::kInvalid;
      const Finding found = check(level, table);
      ASSERT_EQ(found.verdict, expected) << level << ", seed " << range.seed << ", history " << i << ": "
                                         << print(table) << ": " << found.why;
      ASSERT_TRUE(has_its_codes(found)) << level << ", history " << i << ": " << found.why;
      if (expected == Verdict::kInvalid) ++invalid[level];
    }
  }
  for (const auto& [level, definition] : definitions)
    EXPECT_GT(invalid[level], range.histories / 20) << level;
}

TEST(RegisterLevels, BlindWritesAreNoReasonNotToKnow) {
  EXPECT_EQ(check("serializable", "wx1 wx2 | rx2").verdict, Verdict::kValid);
  EXPECT_EQ(check("snapshot-isolation", "wx1 | wx2").verdict, Verdict::kValid);
  // Each reader sees another order of the two writers.
  const std::string fractured = "[wx1 wy1] | [wx2 wy2] | [rx1 ry2] | [rx2 ry1]";
  EXPECT_EQ(check("snapshot-isolation", fractured).verdict, Verdict::kInvalid);
  const Finding twice = check("serializable", "wx1 | wx2 | [rx1 rx2]");
  EXPECT_EQ(twice.verdict, Verdict::kInvalid);
  EXPECT_THAT(twice.why, HasSubstr("non-repeatable-read: T2 read \"x\" from T0 and then from T1"));
}

/// Adds a transaction that is over before the next one begins.
void add(History& history, int process, const std::vector<Value::List>& accesses) {
  for (const OpType type : {OpType::kInvoke, OpType::kOk}) {
    Op op;
    op.index = static_cast<std::int64_t>(history.size());
    op.process = ProcessId(process);
    op.type = type;
    op.f = "txn";
    op.value = Value::List(accesses.begin(), accesses.end());
    history.push_back(std::move(op));
  }
}
Verdict verdict(const std::string& level, const History& history) {
  return make_consistency_checker(level)->check(history, {}).verdict;
}

// A search that asks nothing of any session is out of the question at this length.
TEST(RegisterLevels, AStaleReadIsSerializableInALongHistoryToo) {
  constexpr std::int64_t kLength = 20'000;
  TransactionTableBuilder builder;
  const KeyIndex key = builder.key("x");
  for (std::int64_t i = 1; i <= kLength; ++i) {
    const std::uint32_t t = builder.begin(builder.session(i % 8), TransactionOutcome::kCommitted, i);
    builder.add(t, {.write = true, .key = key, .value = builder.value(i)});
  }
  const std::uint32_t stale =
      builder.begin(builder.session(std::int64_t{0}), TransactionOutcome::kCommitted, kLength + 1);
  builder.add(stale, {.key = key, .value = builder.value(std::int64_t{8})});  // its own first write
  const TransactionTable table = std::move(builder).finish().value();
  EXPECT_EQ(check("strong-session-serializable", table).verdict, Verdict::kInvalid);
  EXPECT_EQ(check("serializable", table).verdict, Verdict::kValid);
  EXPECT_EQ(check("snapshot-isolation", table).verdict, Verdict::kValid);
}

TEST(RegisterLevels, VersionsCountAtEachLevelThatAsksForAnOrder) {
  // Who wrote version 3 had read the initial value, and not version 2.
  History history;
  add(history, 0, {Value::List{"w", "x", 1, 2}});
  add(history, 1, {Value::List{"r", "x", Value()}, Value::List{"w", "x", 2, 3}});
  for (const char* const level : {"snapshot-isolation", "serializable", "strong-session-serializable",
                                  "sequential", "strict-serializable"}) {
    EXPECT_EQ(verdict(level, history), Verdict::kInvalid) << level;
  }
}

TEST(RegisterLevels, VersionsOfOneKeyTellOfAnother) {
  // The versions of x say that process 1 was first. So y was 2 and then 1, and process 2 saw it go back.
  History history;
  add(history, 0, {Value::List{"w", "x", 1, 2}, Value::List{"w", "y", 1}});
  add(history, 1, {Value::List{"w", "x", 2, 1}, Value::List{"w", "y", 2}});
  add(history, 2, {Value::List{"r", "y", 1}});
  add(history, 2, {Value::List{"r", "y", 2}});
  EXPECT_EQ(verdict("strong-session-serializable", history), Verdict::kInvalid);
  EXPECT_EQ(verdict("serializable", history), Verdict::kValid);
}

TEST(RegisterLevels, BlindWritesHaveAnOrderInRealTime) {
  History history;
  add(history, 0, {Value::List{"w", "x", 1}});
  add(history, 1, {Value::List{"w", "x", 2}});
  add(history, 2, {Value::List{"r", "x", 1}});
  for (const char* const level : {"strict-serializable", "strong-snapshot-isolation"})
    EXPECT_EQ(verdict(level, history), Verdict::kInvalid) << level;
  EXPECT_EQ(verdict("strong-session-serializable", history), Verdict::kValid);
}

std::vector<std::string> story(const std::string& level, const std::string& text) {
  std::vector<std::string> steps;
  const Finding finding = check(level, text);
  if (finding.witnesses.empty()) return steps;
  for (const WitnessStep& step : finding.witnesses.front().stuck) steps.push_back(step.text);
  return steps;
}

TEST(RegisterLevels, TellWhatEachTransactionDid) {
  EXPECT_THAT(story("serializable", "[rx0 wx1] | [rx0 wx2]"),
              ElementsAre("T0 (r \"x\" nil, w \"x\" 1)", "T1 (r \"x\" nil, w \"x\" 2)"));
  EXPECT_THAT(
      story("writes-follow-reads", "rx1 wx1"),
      ElementsAre("T1 of session 0 (w \"x\" 1) wrote \"x\" after T0 of session 0 (r \"x\" 1) had read "
                  "that value"));
  EXPECT_THAT(story("monotonic-writes", "wx1 wy1 | ry1 rx0"),
              ElementsAre(HasSubstr("T3 of session 1 (r \"x\" nil) read the initial value of \"x\""),
                          HasSubstr("comes after T0 of session 0 (w \"x\" 1) in its session"),
                          HasSubstr("read \"y\" from T1"), HasSubstr("comes after T2")));
}

TEST(RegisterLevels, OfIsolationCallAViolationByItsCircle) {
  // Only the first read tells that 2 came after 1.
  const std::string stale = "wx1 | rx1 wx2 rx1";
  for (const char* const level : {"sequential", "strong-session-serializable", "read-atomic"})
    EXPECT_THAT(check(level, stale).why, StartsWith("G-single-process (")) << level;
  for (const char* const level : {"causal", "causal-convergence"})
    EXPECT_THAT(check(level, stale).why, StartsWith("WriteCORead: ")) << level;
  EXPECT_THAT(check("read-committed", "[wx1 wy1] | rx1 [wx2 wy2] | [rx2 ry1]").why,
              StartsWith("G-single (NonMonotonicRead): "));
  // Whichever of the two was first, the reader missed a write of the other.
  EXPECT_THAT(check("read-atomic", "[wx1 wy1] | [wx2 wy2] | [rx1 ry2]").why,
              StartsWith("G-single (FracturedRead): "));
}

TEST(RegisterLevels, BlameWhoReadTooLateAndNotWhoReadTheSameInTime) {
  History history;
  add(history, 0, {Value::List{"w", "x", 1}});
  add(history, 0, {Value::List{"r", "x", 1}});
  add(history, 0, {Value::List{"w", "x", 2}});
  add(history, 1, {Value::List{"r", "x", 1}});
  EXPECT_EQ(make_consistency_checker("strict-serializable")->check(history, {}).why,
            "G-single-realtime: T6 began after T4 completed; T6 missed the write to \"x\" by T4");
}

TEST(RegisterLevels, SayWhatWasSpentWhenTheSearchIsGivenUp) {
  const TransactionTable table = transactions("wx1 wy1 | wx2 wy2 | wx3 wy3 | rx1 rx2 | ry2 ry3");
  Budget none;
  none.steps_max = 0;
  const Finding finding = *check_register_level("serializable", table, none);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("gave up the search for a serial order after"));
  EXPECT_THAT(finding.why, HasSubstr("Record the server's versions"));
}

}  // namespace
}  // namespace ordeal::testing
