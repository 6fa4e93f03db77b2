// Which witnesses a finding keeps.

#include "checkers/simple/finding_builder.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::testing {
namespace {

TEST(FindingBuilder, KeepsTheEarliestWitnessesAndTheFirstOfEachKind) {
  std::vector<std::size_t> positions = {0, 1, 2, 3, 4, 5, 6, 7};
  for (int pass = 0; pass < 2; ++pass) {
    FindingBuilder builder("any");
    for (const std::size_t position : positions) {
      Witness witness;
      witness.stuck.emplace_back().invoke = position;
      builder.accuse(position < 6 ? "duplicated" : "lost", witness, std::to_string(position));
    }
    const Finding finding = std::move(builder).finish("");
    std::string kept;
    for (const Witness& witness : finding.witnesses) kept += witness.summary;
    EXPECT_EQ(kept, "012346");
    EXPECT_EQ(finding.why, "0 (duplicated)");
    std::ranges::reverse(positions);
  }
}

}  // namespace
}  // namespace ordeal::testing
