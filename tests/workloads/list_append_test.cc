#include "workloads/list_append.h"

#include "common/yaml/document.h"
#include "workloads/catalog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

namespace ordeal {
namespace {

TEST(ListAppendWorkload, AppendsEachElementOnceAndRetiresFullLists) {
  ListAppendWorkload workload({.keys = 2, .appends_per_key = 5, .steps_max = 3});
  Rng rng(1);
  std::map<Value, std::size_t> appends;
  std::set<Value> elements;
  for (int i = 0; i < 200; ++i) {
    const auto op = workload.next(rng, ProcessId(1));
    ASSERT_TRUE(op.has_value());
    const Value::List& steps = *op->value.as_list();
    EXPECT_GE(steps.size(), 1U);
    EXPECT_LE(steps.size(), 3U);
    for (const Value& step : steps) {
      const Value::List& parts = *step.as_list();
      if (parts[0] != Value("append")) continue;
      EXPECT_TRUE(elements.insert(parts[2]).second) << to_text(step);
      ++appends[parts[1]];
    }
  }
  EXPECT_GT(appends.size(), 10U);
  for (const auto& [list, count] : appends) EXPECT_LE(count, 5U) << to_text(list);
}

TEST(ListAppendWorkload, ReadsEveryListBackSeveralTimes) {
  ListAppendWorkload workload({.keys = 3, .appends_per_key = 64, .steps_max = 1});
  Rng rng(1);
  std::map<std::string, int> reads;
  while (const auto op = workload.next_final(rng, ProcessId(1))) ++reads[to_text(op->value)];
  EXPECT_EQ(reads.size(), 3U);
  for (const auto& [read, count] : reads) EXPECT_EQ(count, kFinalReadsPerKey) << read;
}

TEST(ListAppendWorkload, FindsAReadThatMissesAnAppend) {
  History history;
  const auto add = [&](std::int64_t process, OpType type, Value value) {
    Op op;
    op.index = static_cast<std::int64_t>(history.size());
    op.time = microseconds(op.index);
    op.process = ProcessId(process);
    op.type = type;
    op.f = "txn";
    op.value = std::move(value);
    history.push_back(std::move(op));
  };
  const Value append = Value::List{Value(Value::List{"append", "l1", "1"})};
  add(0, OpType::kInvoke, append);
  add(0, OpType::kOk, append);
  add(1, OpType::kInvoke, Value::List{Value(Value::List{"r", "l1", Value()})});
  add(1, OpType::kOk, Value::List{Value(Value::List{"r", "l1", Value()})});
  const auto checkers = ListAppendWorkload({}).checkers();
  ASSERT_EQ(checkers.size(), 1U);
  EXPECT_EQ(checkers[0]->check(history, Budget()).verdict, Verdict::kInvalid);
}

TEST(ListAppendWorkload, ReadsItsOptionsBackAsItPrintedThem) {
  const WorkloadKind& kind = *find_workload("list-append");
  WorkloadOptions options;
  kind.read(load_yaml("{keys: 3, steps_max: 9}", "plan.yaml").value(), "workload", options);
  EXPECT_EQ(kind.print(options), "  keys: 3\n  appends_per_key: 64\n  steps_max: 9\n");
  EXPECT_FALSE(kind.check(options, {}).has_value());
}

}  // namespace
}  // namespace ordeal
