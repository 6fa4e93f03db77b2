#include "tests/checkers/queries/reference.h"

#include "checkers/consistency/consistency.h"
#include "checkers/formats/jsonl.h"
#include "checkers/queries/query_excerpt.h"
#include "tests/checkers/fuzz_range.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

namespace ordeal::testing {
namespace {

TEST(QueriesAgainstBruteForce, AgreeAtEveryLevel) {
  const FuzzRange range = fuzz_range(1);
  std::map<std::string_view, std::uint64_t> invalid;
  for (std::uint64_t seed = range.seed; seed < range.seed + range.histories; ++seed) {
    Rng rng(seed);
    const RowHistory rows = random_queries(rng);
    const HistoryTable history = to_history(rows);
    for (const ReferenceLevel& level : kReferenceLevels) {
      const Finding finding = make_consistency_checker(level.name)->check(history, {});
      const bool is_allowed = reference_allows(rows, level);
      ASSERT_EQ(to_text(finding.verdict), is_allowed ? "valid" : "invalid")
          << "seed " << seed << ", " << level.name << ": " << finding.why << "\n"
          << print_jsonl(history.to_history());
      invalid[level.name] += is_allowed ? 0 : 1;
    }
  }
  // The histories must tell the levels apart, or their agreement would show little.
  std::set<std::uint64_t> counts;
  for (const auto& [name, count] : invalid) {
    counts.insert(count);
    RecordProperty(std::string(name), std::to_string(count));
  }
  EXPECT_EQ(counts.size(), kReferenceLevels.size());
}

TEST(QueriesAgainstBruteForce, ACounterexampleViolatesOnlyLevelsThatTheWholeHistoryViolates) {
  const FuzzRange range = fuzz_range(1, kTwinHistories / 10);
  const std::unique_ptr<Checker> strict = make_consistency_checker("strict-serializable");
  for (std::uint64_t seed = range.seed; seed < range.seed + range.histories; ++seed) {
    Rng rng(seed);
    const RowHistory rows = random_queries(rng);
    const HistoryTable history = to_history(rows);
    const Finding finding = strict->check(history, {});
    if (finding.verdict != Verdict::kInvalid) continue;
    const std::optional<History> small = queries::minimise_queries(history, *strict, finding, {});
    ASSERT_TRUE(small) << "seed " << seed;
    ASSERT_EQ(strict->check(*small, {}).verdict, Verdict::kInvalid) << "seed " << seed;
    for (const ReferenceLevel& level : kReferenceLevels) {
      if (!reference_allows(rows, level)) continue;
      ASSERT_EQ(make_consistency_checker(level.name)->check(*small, {}).verdict, Verdict::kValid)
          << "seed " << seed << ", " << level.name << "\n"
          << print_jsonl(history.to_history()) << print_jsonl(*small);
    }
  }
}

}  // namespace
}  // namespace ordeal::testing
