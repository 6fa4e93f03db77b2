#include "controller/verdict/rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::verdict {
namespace {

using ::testing::HasSubstr;

RunSummary stopped() {
  LiveViolation violation;
  violation.what = "stale read";
  violation.answer.index = 70;
  violation.answer.time = milliseconds(12'300);
  violation.answer.key = "r4";
  violation.invoke = 68;
  RunSummary summary;
  summary.progress.elapsed = seconds(11);
  summary.progress.violation = violation;
  summary.stopped_at_violation = true;
  return summary;
}

Finding found(Verdict verdict) {
  Finding finding;
  finding.checker = "linearizable";
  finding.verdict = verdict;
  return finding;
}

TEST(LiveFinding, SaysWhenAndByWhat) {
  const auto finding = live_finding(stopped(), {found(Verdict::kInvalid)});
  ASSERT_TRUE(finding);
  EXPECT_EQ(finding->verdict, Verdict::kInvalid);
  EXPECT_EQ(finding->why, "the load was stopped after a violation at 12.300s: stale read of key r4");
  EXPECT_FALSE(live_finding(RunSummary(), {found(Verdict::kValid)}));
}

TEST(LiveFinding, WhatWasSeenCountsWhenNoCheckerGotSoFar) {
  RunSummary summary = stopped();
  summary.stopped_at_violation = false;
  EXPECT_FALSE(live_finding(summary, {found(Verdict::kInvalid)})) << "the checker says it better";
  const auto finding = live_finding(summary, {found(Verdict::kUnknown)});
  ASSERT_TRUE(finding);
  EXPECT_EQ(finding->verdict, Verdict::kInvalid);
  EXPECT_EQ(anomaly_of(*finding), "non-linearizable");
  EXPECT_EQ(finding->why, "the live checker found a violation at 12.300s: stale read of key r4");
}

TEST(LiveFinding, WhatAllCheckersDenyIsNoVerdict) {
  const auto finding = live_finding(stopped(), {found(Verdict::kValid)});
  ASSERT_TRUE(finding);
  EXPECT_EQ(finding->verdict, Verdict::kUnknown);
  EXPECT_THAT(finding->why, HasSubstr("the checkers disagree"));
}

TEST(LiveFinding, CheckersThatDisagreeAreAnInternalErrorThatNamesBoth) {
  const Status status = check_agreement(stopped(), {found(Verdict::kValid)});
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, ErrorCode::kInternal);
  EXPECT_THAT(status.error().message, HasSubstr("stale read of key r4"));
  EXPECT_THAT(status.error().message, HasSubstr("linearizable finds the whole history valid"));
}

TEST(LiveFinding, CheckersThatGaveUpOrSawNothingBeforeDoNotDisagree) {
  EXPECT_TRUE(check_agreement(stopped(), {found(Verdict::kInvalid)}).ok());
  EXPECT_TRUE(check_agreement(stopped(), {found(Verdict::kUnknown)}).ok());
  EXPECT_TRUE(check_agreement(RunSummary(), {found(Verdict::kValid)}).ok());
  EXPECT_TRUE(check_agreement(RunSummary(), {found(Verdict::kInvalid)}).ok()) << "by a final read";
}

}  // namespace
}  // namespace ordeal::verdict
