#include "workloads/queue.h"

#include "tests/workloads/history_of.h"

#include <gtest/gtest.h>

#include <deque>
#include <map>

namespace ordeal {
namespace {

const Done kIn{"enqueue", 5, 5};
const Done kOut{"dequeue", {}, 5};
const Done kEmpty{"dequeue", {}, {}};

/// Answers as a right queue does.
void carry_out(QueueWorkload& workload, std::map<Value, std::deque<Value>>& queues, const Op& invoke,
               bool final) {
  Op done = invoke;
  done.type = OpType::kOk;
  std::deque<Value>& queue = queues[invoke.key];
  if (invoke.f == "enqueue") {
    queue.push_back(invoke.value);
  } else if (!queue.empty()) {
    done.value = queue.front();
    queue.pop_front();
  }
  final ? workload.completed_final(invoke, done) : workload.completed(invoke, done);
}

TEST(QueueWorkload, KeepsQueuesShortAndEmptiesThemAtTheEnd) {
  QueueWorkload workload({.keys = 2, .length_max = 10});
  Rng rng(1);
  std::map<Value, std::deque<Value>> queues;
  std::size_t longest = 0;
  for (int i = 0; i < 1000; ++i) {
    carry_out(workload, queues, *workload.next(rng, ProcessId(1)), false);
    for (const auto& [key, queue] : queues) longest = std::max(longest, queue.size());
  }
  EXPECT_EQ(longest, 10U);
  queues[Value("q1")].push_back(5);  // by somebody whose enqueue nobody knows of
  while (const auto op = workload.next_final(rng, ProcessId(1))) carry_out(workload, queues, *op, true);
  for (const auto& [key, queue] : queues) EXPECT_TRUE(queue.empty()) << to_text(key);
}

TEST(QueueWorkload, DrainsAgainAfterALateEnqueue) {
  QueueWorkload workload({.keys = 1, .length_max = 10});
  Rng rng(1);
  std::map<Value, std::deque<Value>> queues;
  while (const auto op = workload.next_final(rng, ProcessId(1))) carry_out(workload, queues, *op, true);
  carry_out(workload, queues, make_op(ProcessId(2), "enqueue", "q1", 5), false);
  while (const auto op = workload.next_final(rng, ProcessId(1))) carry_out(workload, queues, *op, true);
  EXPECT_TRUE(queues[Value("q1")].empty());
}

TEST(QueueWorkload, FindsALostValue) {
  const QueueWorkload workload({});
  EXPECT_EQ(judge(workload, {kIn, kOut, kEmpty}).verdict, Verdict::kValid);
  EXPECT_EQ(judge(workload, {kIn, kEmpty}).verdict, Verdict::kInvalid);
  EXPECT_EQ(judge(workload, {kIn, kOut, kOut, kEmpty}).verdict, Verdict::kValid) << "at least once";
}

TEST(QueueWorkload, LosesNothingInAQueueThatNobodySawEmpty) {
  EXPECT_EQ(judge(QueueWorkload({}), {kEmpty, kIn}).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace ordeal
