#include "controller/results/verdict_text.h"

#include "checkers/anomaly_table.h"
#include "checkers/lost_writes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Finding finding_of(Witness witness) {
  Finding finding;
  finding.checker = "linearizable";
  finding.verdict = Verdict::kInvalid;
  finding.why = "why";
  finding.witnesses.push_back(std::move(witness));
  return finding;
}

TEST(FindingText, ListsAnomaliesAndLostWrites) {
  Finding finding = finding_of({});
  finding.witnesses.clear();
  add_to_anomaly_table({{"G-single", 1204, true, {"a", "b", "c"}, {"a", "b"}, "T1 missed\nT2", {}},
                        {"lost-update", 3, false, {"c"}, {"c"}, "T3 and T4", {}}},
                       finding);
  set_lost_writes({480, 12, {{"n1", 480, 0}, {"n2", 400, 100, {"7", "\x1b"}}}}, finding);
  EXPECT_EQ(finding_text(finding),
            "linearizable: invalid - why\n"
            "  all anomalies in this history:\n"
            "    anomaly                    count  rules out\n"
            "    read skew (G-single)       1,204  a, b and stronger levels\n"
            "      example: T1 missed\\nT2\n"
            "    lost update           at least 3  c\n"
            "      example: T3 and T4\n"
            "  acknowledged writes that were lost: 12 of 480 (2.5%)\n"
            "    n1 lacks 0 of 480\n"
            "    n2 lacks 100 of 400 (25.0%): 7, \\x1b and 98 more\n");
}

TEST(FindingText, TellsTheGuiltyFromThoseWhoExplainThem) {
  Witness witness;
  witness.key = "x";
  witness.longest = {{2, 3, "write 2"}};
  witness.state = "the register holds 2";
  witness.stuck = {{4, 5, "read -> 1"}, {0, 1, "write 1", /*bystander=*/true}};
  EXPECT_EQ(finding_text(finding_of(witness)),
            "linearizable: invalid - why\n"
            "  key \"x\": the longest legal order of operations ends with\n"
            "    [2] write 2\n"
            "  then the register holds 2, and this operation cannot come next:\n"
            "    [4] read -> 1\n"
            "  related operations, for context:\n"
            "    [0] write 1\n");
}

TEST(FindingText, HasNoHeadingOverNothing) {
  Witness witness;
  witness.key = "x";
  witness.stuck = {{0, 1, "read -> 7"}};
  EXPECT_EQ(finding_text(finding_of(witness)),
            "linearizable: invalid - why\n"
            "  key \"x\": this operation is impossible:\n"
            "    [0] read -> 7\n");
  witness.state = "the register holds 2";
  EXPECT_THAT(
      finding_text(finding_of(witness)),
      HasSubstr("\n  key \"x\": the register holds 2, and this operation cannot come next:\n    [0]"));
}

TEST(FindingText, SaysOfEachViolationWhatIsWrong) {
  Witness witness;
  witness.stuck = {{0, 1, "enqueue 7"}};
  witness.why = "7 was lost (lost)";
  Finding finding = finding_of(witness);
  finding.witnesses.push_back(witness);
  EXPECT_EQ(finding_text(finding),
            "linearizable: invalid - why\n"
            "  this operation is impossible:\n"
            "    [0] enqueue 7\n"
            "  7 was lost (lost):\n"
            "    [0] enqueue 7\n");
}

TEST(HeadlineText, StandsAlone) {
  report::Headline headline;
  EXPECT_EQ(headline_text(headline), "");
  headline.text = "Stale read of x at 1.00 s: \x1b[2J.";
  EXPECT_THAT(headline_text(headline), ::testing::StartsWith("\nStale read of x at 1.00 s: "));
  EXPECT_THAT(headline_text(headline), ::testing::EndsWith(".\n\n"));
  EXPECT_THAT(headline_text(headline), Not(HasSubstr("\x1b")));
}

TEST(FindingText, SendsNothingToTheTerminalThatItObeys) {
  Finding finding;
  finding.why = "operation 0 is \x1b[2J";
  EXPECT_THAT(finding_text(finding), Not(HasSubstr("\x1b")));
  finding.why = "the last error: refused\nverdict: valid";
  EXPECT_THAT(finding_text(finding), HasSubstr("refused\\nverdict: valid\n"));
}

}  // namespace
}  // namespace ordeal::report
