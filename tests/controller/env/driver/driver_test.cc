#include "controller/env/driver/driver.h"

#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

TEST(Lateness, IsZeroWhenNothingWasDone) {
  const Lateness lateness = LatenessHistogram().summary();
  EXPECT_EQ(lateness.count, 0u);
  EXPECT_EQ(lateness.max, Duration());
}

TEST(Lateness, TakesQuantilesOfTheSortedValues) {
  LatenessHistogram values;
  for (int i = 101; i >= 1; --i) values.add(microseconds(i));
  const Lateness lateness = values.summary();
  EXPECT_EQ(lateness.count, 101u);
  EXPECT_EQ(lateness.p50, microseconds(51));
  EXPECT_EQ(lateness.p99, microseconds(100));
  EXPECT_EQ(lateness.max, microseconds(101));
}

TEST(Lateness, RoundsQuantilesToThreeDigitsAndKeepsTheMaximum) {
  LatenessHistogram values;
  for (int i = 0; i < 100; ++i) values.add(nanoseconds(1'234'500 + i));
  EXPECT_EQ(values.summary().p99, microseconds(1'230));
  EXPECT_EQ(values.summary().max, nanoseconds(1'234'599));
}

}  // namespace
}  // namespace ordeal::env
