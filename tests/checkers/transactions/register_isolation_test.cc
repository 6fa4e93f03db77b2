// Isolation over registers: anomalies by name, what versions and times add, and the definitions, executed in
// all orders, on random small histories.

#include "checkers/transactions/register_isolation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>

#include "common/prng.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/transactions/brute_force.h"
#include "tests/checkers/transactions/random_transactions.h"
#include "tests/checkers/transactions/text_history.h"

namespace ordeal::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

using Names = std::vector<std::string>;

RegisterIsolationFinding check(const TransactionTable& table, const std::vector<VersionClaim>& versions = {},
                               const std::vector<std::uint32_t>& completes = {}) {
  const Result<RegisterIsolationFinding> finding = check_register_isolation(table, versions, completes);
  EXPECT_TRUE(finding.ok()) << finding.error().message;
  return *finding;
}

Names names(const RegisterIsolationFinding& finding) {
  Names out;
  for (const TransactionAnomaly& anomaly : finding.anomalies) out.push_back(anomaly.name);
  return out;
}
Names names(const std::string& text) {
  return names(check(transactions(text)));
}

TEST(RegisterIsolation, NamesWhatIsWrongWithoutACircle) {
  EXPECT_THAT(names("wx1! | rx1"), ElementsAre("G1a"));
  EXPECT_THAT(names("[wx1 wx2] | rx1"), ElementsAre("G1b"));
  EXPECT_THAT(names("rx9"), ElementsAre("thin-air-read"));
  EXPECT_THAT(names("[wx1 rx0]"), ElementsAre("internal"));
  EXPECT_THAT(names("[rx1 wx1]"), ElementsAre("future-read"));
  EXPECT_THAT(names("wx1 rx1"), IsEmpty());
}

TEST(RegisterIsolation, NamesCirclesByTheirSteps) {
  EXPECT_THAT(names("[wx1 ry1] | [wy1 rx1]"), ElementsAre("G1c"));
  // Read skew.
  EXPECT_THAT(names("[wx1 wy1] | [rx0 ry1]"), ElementsAre("G-single"));
  // Write skew: snapshot isolation allows it.
  const RegisterIsolationFinding skew = check(transactions("[rx0 ry0 wy1] | [rx0 ry0 wx1]"));
  EXPECT_THAT(names(skew), ElementsAre("G2-item"));
  EXPECT_TRUE(skew.holds(IsolationLevel::kSnapshotIsolation, SessionOrder::kNone));
  EXPECT_FALSE(skew.holds(IsolationLevel::kSerializable, SessionOrder::kNone));
  // Long fork.
  EXPECT_THAT(names("wx1 | wy1 | [rx1 ry0] | [rx0 ry1]"), ElementsAre("long-fork"));
}

TEST(RegisterIsolation, NamesLostUpdates) {
  const RegisterIsolationFinding lost = check(transactions("[rx0 wx1] | [rx0 wx2]"));
  ASSERT_FALSE(lost.anomalies.empty());
  EXPECT_EQ(lost.anomalies.front().name, "lost-update");
  EXPECT_THAT(lost.anomalies.front().text, HasSubstr("both read \"x\" from the initial state and wrote it"));
  EXPECT_FALSE(lost.holds(IsolationLevel::kSnapshotIsolation, SessionOrder::kNone));
}

TEST(RegisterIsolation, SaysWhatIsNotKnown) {
  EXPECT_FALSE(check(transactions("wx1 rx1 [rx1 wx2] [rx2 wx3]")).unordered);
  EXPECT_THAT(check(transactions("wx1 | wx2")).unordered.value_or(""),
              HasSubstr("the order of the writes to \"x\""));
}

TEST(RegisterIsolation, RefusesWritesOfTheInitialValue) {
  const auto error = [](const std::string& text) {
    const auto finding = check_register_isolation(transactions(text), {}, {});
    return finding.ok() ? std::string() : finding.error().message;
  };
  EXPECT_THAT(error("wx1 wx0 | rx0"),
              HasSubstr("writes nil to \"x\", but nil is also the initial value of every key"));
  EXPECT_EQ(error("wx1 | wx0! | rx0"), "");
}

TEST(RegisterIsolation, VersionsTellTheOrder) {
  // One session sees 1 and then 2, the other 2 and then 1: only an order of the values tells that it is
  // wrong.
  const TransactionTable table = transactions("wx1 | wx2 | rx1 rx2 | rx2 rx1");
  EXPECT_THAT(names(check(table)), IsEmpty());
  const std::vector<VersionClaim> versions = {{0, 1, 7}, {0, 2, 9}};
  const RegisterIsolationFinding finding = check(table, versions);
  EXPECT_THAT(names(finding), ElementsAre("G-single-process"));
  EXPECT_TRUE(finding.holds(IsolationLevel::kSerializable, SessionOrder::kNone));
  EXPECT_FALSE(finding.unordered);
  EXPECT_THAT(names(check(table, {{0, 1, 7}, {0, 2, 7}})), ElementsAre("incompatible-order"));
}

TEST(RegisterIsolation, TimesTellWhatIsStale) {
  const TransactionTable table = transactions("wx1 | rx0");
  ASSERT_GT(table.origin(1), 0U);
  EXPECT_THAT(names(check(table, {}, {50, 60})), IsEmpty());
  const RegisterIsolationFinding stale = check(table, {}, {0, 60});  // the write is over when the read begins
  EXPECT_THAT(names(stale), ElementsAre("G-single-realtime"));
  EXPECT_TRUE(stale.holds(IsolationLevel::kSerializable, SessionOrder::kProcess));
}

// To look through the values that came after one for each that is added would take minutes.
TEST(RegisterIsolation, ManyMayUpdateTheSameValue) {
  TransactionTableBuilder builder;
  const KeyIndex key = builder.key("x");
  for (std::int64_t i = 1; i <= 400'000; ++i) {
    const std::uint32_t t = builder.begin(builder.session(i % 8), TransactionOutcome::kCommitted, i);
    if (i > 1) builder.add(t, {.key = key, .value = builder.value(std::int64_t{1})});
    builder.add(t, {.write = true, .key = key, .value = builder.value(i)});
  }
  const RegisterIsolationFinding finding = check(std::move(builder).finish().value());
  ASSERT_FALSE(finding.anomalies.empty());
  EXPECT_EQ(finding.anomalies.front().name, "lost-update");
}

struct Asked {
  Level definition;
  IsolationLevel level;
  SessionOrder order;
};
constexpr std::array<Asked, 4> kAsked = {{
    {Level::kSnapshotIsolation, IsolationLevel::kSnapshotIsolation, SessionOrder::kNone},
    {Level::kSessionSnapshotIsolation, IsolationLevel::kSnapshotIsolation, SessionOrder::kProcess},
    {Level::kSerializable, IsolationLevel::kSerializable, SessionOrder::kNone},
    {Level::kSequential, IsolationLevel::kSerializable, SessionOrder::kProcess},
}};

TEST(RegisterIsolationAgainstBruteForce, AgreesOnRandomHistories) {
  const FuzzRange range = fuzz_range(20261130);
  std::map<Level, std::uint64_t> invalid;
  std::uint64_t unknown = 0;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    const TransactionTable table =
        random_transactions(rng, {.sessions = static_cast<std::uint32_t>(rng.between(1, 4)),
                                  .transactions = static_cast<std::uint32_t>(rng.between(2, 5)),
                                  .keys = static_cast<std::uint32_t>(rng.between(1, 2)),
                                  .accesses_max = static_cast<std::uint32_t>(rng.between(1, 4)),
                                  .odd_outcomes_of_16 = rng.chance(1, 3) ? 3U : 0U,
                                  .lies_of_16 = rng.chance(1, 3) ? 3U : 0U});
    const RegisterIsolationFinding finding = check(table);
    for (const Asked& asked : kAsked) {
      const bool expected = holds(table, asked.definition);
      const bool found = finding.holds(asked.level, asked.order);
      const bool open = found && finding.unordered;
      unknown += open ? 1 : 0;
      ASSERT_TRUE(open || found == expected)
          << to_text(asked.level, asked.order) << " holds: " << expected << ", seed " << range.seed
          << ", history " << i << ": " << print(table);
      if (!expected && !open) ++invalid[asked.definition];
    }
  }
  EXPECT_LT(unknown, range.histories * 3);
  for (const auto& [level, count] : invalid) EXPECT_GT(count, range.histories / 20);
  EXPECT_EQ(invalid.size(), kAsked.size());
}

}  // namespace
}  // namespace ordeal::testing
