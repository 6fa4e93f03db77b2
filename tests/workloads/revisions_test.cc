#include "workloads/revisions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

Op answer_with(RevisionsWorkload& workload, const Op& invoke, Value result, OpType type = OpType::kOk) {
  Op completion = invoke;
  completion.type = type;
  completion.value = std::move(result);
  completion.node = NodeId(2);
  workload.completed(invoke, completion);
  return invoke;
}

TEST(RevisionsWorkload, BeginsWithEachOperationSoThatAClientShowsWhatItLacks) {
  RevisionsWorkload workload({.range = 0});
  Rng rng(1);
  std::vector<std::string> names;
  while (names.size() < 10) names.push_back(workload.next(rng, ProcessId(0))->f);
  EXPECT_THAT(names, ::testing::ElementsAre("put", "get", "delete", "stale-get", "range-at", "transaction",
                                            "compact", "defragment", "watch", "poll"));
}

TEST(RevisionsWorkload, AsksAnOpenWatchForTheLastChangeInTheEnd) {
  for (const OpType outcome : {OpType::kFail, OpType::kInfo}) {
    RevisionsWorkload workload({.keys = 2});
    Rng rng(2);
    const ProcessId watcher(0);
    Op op = *workload.next(rng, watcher);
    while (op.f != "watch") op = *workload.next(rng, watcher);
    answer_with(workload, op, 1);
    for (const char* key : {"k1", "k2"})
      answer_with(workload, make_op(ProcessId(1), "put", op.key, Value::List{key, 1}), 7);
    answer_with(workload, *workload.next(rng, watcher), {}, outcome);
    const std::optional<Op> last = workload.next_closing(watcher);
    ASSERT_EQ(last.has_value(), outcome == OpType::kFail) << "only an unknown outcome ends a watch";
    if (!last) continue;
    EXPECT_EQ(last->value, Value(7));
    EXPECT_EQ(last->node, NodeId(2));
    answer_with(workload, *last, {}, OpType::kFail);
    answer_with(workload, workload.next_closing(watcher).value(), Value::List{Value(), Value(Value::List())});
    EXPECT_FALSE(workload.next_closing(watcher));
  }
}

/// Opens a watch from revision 1, and then lets another process change both keys at revision 7.
void open_watch_that_is_behind(RevisionsWorkload& workload, Rng& rng, ProcessId watcher) {
  Op op = *workload.next(rng, watcher);
  while (op.f != "watch") op = *workload.next(rng, watcher);
  answer_with(workload, op, 0);
  for (const char* key : {"k1", "k2"})
    answer_with(workload, make_op(ProcessId(1), "put", op.key, Value::List{key, 1}), 7);
}

TEST(RevisionsWorkload, AsksAWatchForTheLastChangeUnlessItsClientHasMovedOn) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    RevisionsWorkload workload({.keys = 2});
    Rng rng(seed);
    open_watch_that_is_behind(workload, rng, ProcessId(0));
    answer_with(workload, *workload.next(rng, ProcessId(0)), Value::List{Value(), Value(Value::List())});
    EXPECT_TRUE(workload.next_closing(ProcessId(0))) << seed;
  }
}

TEST(RevisionsWorkload, ResumesOnceAWatchThatEndsInItsLastPoll) {
  RevisionsWorkload workload({.keys = 2});
  Rng rng(2);
  open_watch_that_is_behind(workload, rng, ProcessId(0));
  answer_with(workload, workload.next_closing(ProcessId(0)).value(), {}, OpType::kInfo);
  const Op resumed = answer_with(workload, workload.next_closing(ProcessId(5)).value(), 7);
  EXPECT_EQ(resumed.f, "watch");
  EXPECT_EQ(resumed.value, Value(Value::List{"", Value(), 1}));
  EXPECT_EQ(answer_with(workload, workload.next_closing(ProcessId(5)).value(), {}, OpType::kInfo).value,
            Value(7));
  EXPECT_FALSE(workload.next_closing(ProcessId(6)));
}

TEST(RevisionsWorkload, MaintainsAnAttachedStoreOnlyIfThePlanSaysSo) {
  WorkloadOptions options;
  spare_shared_store(options);
  EXPECT_THAT(operations_left_out(options), ::testing::ElementsAre("compact", "defragment"));
  options.value = Value::Map{{"maintain_attached", "1"}};
  spare_shared_store(options);
  EXPECT_TRUE(operations_left_out(options).empty());
  EXPECT_FALSE(leave_out_operation(options, "put"));
  EXPECT_TRUE(leave_out_operation(options, "poll"));
  EXPECT_THAT(operations_left_out(options), ::testing::ElementsAre("watch"));
}

}  // namespace
}  // namespace ordeal
