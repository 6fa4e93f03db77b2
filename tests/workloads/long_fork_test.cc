#include "workloads/long_fork.h"

#include "tests/workloads/history_of.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

namespace ordeal {
namespace {

TEST(LongForkWorkload, WritesEachKeyOnceAndReadsWholeGroups) {
  LongForkWorkload workload({.groups = 2, .keys_per_group = 3, .operations_per_group = 20});
  Rng rng(1);
  std::set<Value> written;
  std::set<Value> read;
  for (int i = 0; i < 200; ++i) {
    const Op op = *workload.next(rng, ProcessId(1));
    const Value::List& steps = *op.value.as_list();
    const Value::List& first = *steps.front().as_list();
    if (first[0] == Value("w")) {
      EXPECT_EQ(steps.size(), 1U);
      EXPECT_TRUE(written.insert(first[1]).second) << to_text(op.value);
      continue;
    }
    EXPECT_EQ(steps.size(), 3U);
    for (const Value& step : steps) read.insert((*step.as_list())[1]);
  }
  EXPECT_GE(written.size(), 20U);
  for (const Value& key : written) EXPECT_TRUE(read.contains(key)) << to_text(key);
}

TEST(LongForkWorkload, FindsTwoReadsThatSawTheWritesInOppositeOrder) {
  const LongForkWorkload workload({});
  const auto steps = [](const char* f, Value one, Value other) {
    Value::List list;
    list.push_back(Value::List{f, "g1-1", std::move(one)});
    if (*f == 'r') list.push_back(Value::List{f, "g1-2", std::move(other)});
    return Value(std::move(list));
  };
  const Value ask = steps("r", {}, {});
  const Done write_one{"txn", steps("w", 1, {}), steps("w", 1, {})};
  const Value second = Value::List{Value(Value::List{"w", "g1-2", 1})};
  const Done write_other{"txn", second, second};
  const Done saw_one{"txn", ask, steps("r", 1, {})};
  const Done saw_other{"txn", ask, steps("r", {}, 1)};
  EXPECT_EQ(judge(workload, {write_one, write_other, saw_one}).verdict, Verdict::kValid);
  const Finding forked = judge(workload, {write_one, write_other, saw_one, saw_other});
  EXPECT_EQ(forked.verdict, Verdict::kInvalid);
  EXPECT_THAT(forked.why, ::testing::HasSubstr("fork"));
}

}  // namespace
}  // namespace ordeal
