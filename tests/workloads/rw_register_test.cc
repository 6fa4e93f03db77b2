#include "workloads/rw_register.h"

#include "tests/workloads/history_of.h"

#include <gtest/gtest.h>

#include <set>

namespace ordeal {
namespace {

TEST(RwRegisterWorkload, WritesEachValueOnceAndNoKeyTwiceInATransaction) {
  RwRegisterWorkload workload({.keys = 2, .writes_per_key = 64, .steps_max = 4});
  Rng rng(1);
  std::set<Value> values;
  std::set<std::size_t> lengths;
  for (int i = 0; i < 200; ++i) {
    const Op op = *workload.next(rng, ProcessId(1));
    std::set<Value> written;
    lengths.insert(op.value.as_list()->size());
    for (const Value& step : *op.value.as_list()) {
      const Value::List& parts = *step.as_list();
      if (parts[0] == Value("r")) continue;
      EXPECT_TRUE(written.insert(parts[1]).second) << to_text(op.value);
      EXPECT_TRUE(values.insert(parts[2]).second) << to_text(op.value);
    }
  }
  EXPECT_EQ(lengths, (std::set<std::size_t>{1, 2, 3, 4}));
}

TEST(RwRegisterWorkload, FindsAStaleRead) {
  const RwRegisterWorkload workload({});
  const Value write = Value::List{Value(Value::List{"w", "k1", 5})};
  const Value read = Value::List{Value(Value::List{"r", "k1", Value()})};
  const Value read_it = Value::List{Value(Value::List{"r", "k1", 5})};
  EXPECT_EQ(judge(workload, {{"txn", write, write}, {"txn", read, read_it}}).verdict, Verdict::kValid);
  EXPECT_EQ(judge(workload, {{"txn", write, write}, {"txn", read, read}}).verdict, Verdict::kInvalid);
}

}  // namespace
}  // namespace ordeal
