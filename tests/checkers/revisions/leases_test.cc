#include "checkers/revisions/leases.h"

#include "tests/checkers/revisions/scripted.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

/// The anomaly, or else the verdict, after a grant of 3 s at time 0.
std::string outcome_of_lease(const std::string& script) {
  const Finding finding = testing::check_script(*make_leases_checker(), "0 grant 3000 -> 3000 " + script);
  return std::string(finding.verdict == Verdict::kInvalid ? anomaly_of(finding) : to_text(finding.verdict));
}

TEST(Leases, DoNotEndBeforeTheirTime) {
  EXPECT_EQ(outcome_of_lease("@2000 1 read null -> null"), "expired-early");
  EXPECT_EQ(outcome_of_lease("@2900 1 read null -> null"), "valid");
  EXPECT_EQ(outcome_of_lease("@2000 0 renew null -> 3000  @4000 0 renew null -> null"), "expired-early");
  EXPECT_EQ(outcome_of_lease("@2000 0 renew null -> ?  @4000 1 read null -> null"), "valid");
  EXPECT_EQ(outcome_of_lease("@4000 1 read null -> null  0 renew null -> 3000"), "expired-early");
}

TEST(Leases, MayEndAfterARevocationOrAWrongClock) {
  EXPECT_EQ(outcome_of_lease("0 revoke null -> ?  1 read null -> null"), "valid");
  EXPECT_EQ(outcome_of_lease("0 revoke null -> !  1 read null -> null"), "expired-early");
  EXPECT_EQ(outcome_of_lease("nemesis start-clock  1 read null -> null"), "valid");
  EXPECT_EQ(outcome_of_lease("nemesis start-partition  1 read null -> null"), "expired-early");
}

TEST(Leases, DoNotKeepTheirKeysForLong) {
  EXPECT_EQ(outcome_of_lease("0 revoke null -> null  1 read null -> 1"), "lease-revived");
  EXPECT_EQ(outcome_of_lease("0 revoke null -> null  1 renew null -> 3000"), "lease-revived");
  EXPECT_EQ(outcome_of_lease("@4000 1 read null -> null  1 read null -> 1"), "lease-revived");
  EXPECT_EQ(outcome_of_lease("@9000 0 renew null -> null  @12000 1 read null -> 1"), "expired-late");
  EXPECT_EQ(outcome_of_lease("0 revoke null -> ?  1 read null -> 1"), "valid");
  EXPECT_EQ(outcome_of_lease("@10000 1 read null -> 1"), "valid");
  EXPECT_EQ(outcome_of_lease("@12000 1 read null -> 1"), "expired-late");
  EXPECT_EQ(outcome_of_lease("@2000 0 renew null -> ?  @12000 1 read null -> 1"), "valid");
  EXPECT_EQ(outcome_of_lease("nemesis start-clock  nemesis stop-clock  @17000 1 read null -> 1"), "valid");
  const std::string fault = "nemesis start-partition  @5000 nemesis stop-partition ";
  EXPECT_EQ(outcome_of_lease(fault + "@12000 1 read null -> 1"), "valid");
  EXPECT_EQ(outcome_of_lease(fault + "@17000 1 read null -> 1"), "expired-late");
}

TEST(Leases, NeedTheirTimeInEachGrant) {
  EXPECT_EQ(outcome_of_lease("0 renew null -> \"soon\""), "unknown");
  EXPECT_EQ(outcome_of_lease("0 read null -> 0"), "unknown");
}

TEST(Leases, ThatWereNeverSeenGoneAreListedAsNotChecked) {
  const Finding finding =
      testing::check_script(*make_leases_checker(), "0 grant 9000 -> 9000  1 read null -> 1");
  EXPECT_EQ(finding.unchecked.at(0).code, "leases-unended");
}

}  // namespace
}  // namespace ordeal
