#include "workloads/mutex.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

void complete(MutexWorkload& workload, const Op& invoke, OpType type, const char* error = "") {
  Op completion = invoke;
  completion.type = type;
  completion.error = error;
  workload.completed(invoke, completion);
}

/// The owners that so many operations release, all of which are refused with a mismatch.
std::vector<Value> released_by(MutexWorkload& workload, ProcessId process, Rng& rng, int operations = 50) {
  std::vector<Value> owners;
  for (int i = 0; i < operations; ++i) {
    const Op op = workload.next(rng, process).value();
    if (op.f == "release") owners.push_back(op.value);
    complete(workload, op, OpType::kFail, "mismatch");
  }
  return owners;
}

TEST(MutexWorkload, OnlyTheHolderReleasesALockUnlessItIsInDoubt) {
  MutexWorkload workload({});
  Rng rng(1);
  const Op acquire = workload.next(rng, ProcessId(1)).value();
  complete(workload, acquire, OpType::kOk);
  EXPECT_TRUE(released_by(workload, ProcessId(2), rng).empty());
  const Op release = workload.next(rng, ProcessId(1)).value();
  EXPECT_TRUE(release == make_op(ProcessId(1), "release", acquire.key, acquire.value));
  complete(workload, release, OpType::kFail, "connection refused");
  EXPECT_TRUE(released_by(workload, ProcessId(2), rng) == std::vector{acquire.value});
  const Op unknown = workload.next(rng, ProcessId(3)).value();
  complete(workload, unknown, OpType::kInfo);
  EXPECT_TRUE(released_by(workload, ProcessId(2), rng, 10) == std::vector{unknown.value});
}

TEST(MutexWorkload, AnUnknownOwnerReleasesALockAgainThatStaysTaken) {
  MutexWorkload workload({.keys = 1});
  Rng rng(1);
  const Op unknown = workload.next(rng, ProcessId(1)).value();
  complete(workload, unknown, OpType::kInfo);
  EXPECT_TRUE(released_by(workload, ProcessId(2), rng, 28) == std::vector(2, unknown.value));
}

}  // namespace
}  // namespace ordeal
