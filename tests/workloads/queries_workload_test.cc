#include "workloads/queries.h"

#include "checkers/queries/query_step.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

namespace ordeal {
namespace {

using queries::StepKind;

/// The operations of a workload whose database answers each with this outcome.
std::vector<Op> answered_with(OpType outcome, QueriesWorkload& workload, int count) {
  Rng rng(1);
  std::vector<Op> ops;
  for (int i = 0; i < count; ++i) {
    ops.push_back(*workload.next(rng, ProcessId(0)));
    Op completion = ops.back();
    completion.type = outcome;
    workload.completed(ops.back(), completion);
  }
  return ops;
}

TEST(QueriesWorkload, InsertsEachRowOnceAndChangesItOnlyWhileItExists) {
  QueriesWorkload workload({.alter_every = 0});
  std::set<StepKind> kinds;
  std::set<Value> values;
  std::map<Value, bool> exists;
  for (const Op& op : answered_with(OpType::kOk, workload, 1000)) {
    ASSERT_EQ(op.f, "txn");
    ASSERT_LE(op.value.as_list()->size(), 4U);
    for (const Value& each : *op.value.as_list()) {
      const queries::Step step = *queries::as_step(each);
      kinds.insert(step.kind);
      if (!is_write(step.kind)) continue;
      EXPECT_TRUE(step.kind == StepKind::kInsert ? !exists.contains(*step.subject) : exists[*step.subject]);
      EXPECT_TRUE(step.kind == StepKind::kDelete || values.insert(*step.value).second);
      exists[*step.subject] = step.kind != StepKind::kDelete;
    }
  }
  EXPECT_EQ(kinds.size(), 6U);
}

TEST(QueriesWorkload, DropsAnIndexOnlyOnceTheOtherExists) {
  const auto changes = [](OpType outcome) {
    QueriesWorkload workload({.alter_every = 1});
    std::string all;
    for (const Op& op : answered_with(outcome, workload, 10))
      all += op.f == "alter" ? *op.value.as_string() + " " : "";
    return all;
  };
  EXPECT_EQ(changes(OpType::kOk), "create-index-2 drop-index-1 add-column create-index-1 drop-index-2 ");
  EXPECT_EQ(changes(OpType::kInfo).find("drop"), std::string::npos);
}

TEST(QueriesWorkload, FinalReadsCoverEveryRowByKeyAndEveryValueBothWays) {
  QueriesWorkload workload({.alter_every = 0});
  std::map<Value, std::set<StepKind>> read_by;
  std::map<Value, std::int64_t> written;
  for (const Op& op : answered_with(OpType::kInfo, workload, 200)) {
    for (const Value& each : *op.value.as_list()) {
      if (const queries::Step step = *queries::as_step(each); is_write(step.kind))
        written[*step.subject] = *step.value->as_int();
    }
  }
  Rng rng(1);
  while (const std::optional<Op> op = workload.next_final(rng, ProcessId(0))) {
    for (const Value& each : *op->value.as_list()) {
      const queries::Step step = *queries::as_step(each);
      const std::optional<queries::Predicate> predicate = queries::as_predicate(*step.subject);
      for (const auto& [row, value] : written) {
        if (predicate ? predicate->matches(value) : row == *step.subject) read_by[row].insert(step.kind);
      }
    }
  }
  ASSERT_GT(written.size(), 100U);
  for (const auto& [row, value] : written) EXPECT_EQ(read_by[row].size(), 3U) << to_text(row);
}

}  // namespace
}  // namespace ordeal
