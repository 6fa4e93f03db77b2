// When a lock that is refused after a fault must have been granted again.

#include "controller/verdict/rounds.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

namespace ordeal::verdict {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::IsEmpty;

/// One lock with a limit of 15 s. Each operation takes a second.
class LockRecovery : public ::testing::Test {
 protected:
  LockRecovery() {
    plan_.workload.name = "mutex";
    plan_.expect_recovery = seconds(15);
  }

  void record(Op op, OpType outcome, std::string error, Value result) {
    op.time = now_;
    history_.push_back(op);
    op.time = now_ = now_ + seconds(1);
    op.type = outcome;
    op.error = std::move(error);
    op.value = std::move(result);
    history_.push_back(op);
  }
  void call(const char* f, int owner, OpType outcome, const Value& result = {}) {
    record(make_op(ProcessId(++processes_), f, "m1", owner), outcome,
           outcome == OpType::kFail ? "mismatch" : "", result.is_nil() ? Value(owner) : result);
  }
  void refuse(int times) {
    for (int i = 0; i < times; ++i) call("acquire", 1000 + processes_, OpType::kFail);
  }
  void kill() {
    Value::Map value{{"fault", ++faults_}, {"kind", "kill"}, {"nodes", Value::List{Value("n1")}}};
    for (const char* f : {"start-kill", "stop-kill"}) {
      value["earliest"] = value["latest"] = now_.ns();
      record(make_op(kNemesisProcess, f, {}, value), OpType::kOk, "", value);
    }
  }
  [[nodiscard]] Decision decide() const {
    const HistoryTable table(history_);
    const report::RunInfo info;
    Decision decision;
    judge_locks({plan_, table, info}, decision);
    return decision;
  }
  [[nodiscard]] bool is_accused() const { return !decide().findings.empty(); }

  Plan plan_;
  History history_;
  Duration now_ = seconds(1);
  int processes_ = 0;
  int faults_ = 0;
};

TEST_F(LockRecovery, TheLimitStartsWhenTheHolderHasReleasedIt) {
  call("acquire", 1, OpType::kOk);
  kill();
  refuse(30);
  EXPECT_FALSE(is_accused());
  EXPECT_THAT(decide().vacuous, IsEmpty());
  call("release", 1, OpType::kFail);
  refuse(15);
  EXPECT_FALSE(is_accused());
  refuse(3);
  ASSERT_TRUE(is_accused());
  EXPECT_EQ(anomaly_of(decide().findings.front()), "lock-not-recovered");
}

TEST_F(LockRecovery, AStallCanExplainOnlyRefusalsThatEnd) {
  kill();
  refuse(20);
  EXPECT_NE(decide().findings.at(0).details.find(kBeyondStalls), nullptr);
  call("acquire", 1, OpType::kOk);
  EXPECT_EQ(decide().findings.at(0).details.find(kBeyondStalls), nullptr);
}

TEST_F(LockRecovery, ALeaseRunsOnWithoutItsHolderAndMayBeginAgainAtTheHeal) {
  call("acquire", 1, OpType::kOk, Value::Map{{"validity", seconds(20).ns()}});
  refuse(10);
  kill();
  call("release", 1, OpType::kFail);
  refuse(18);
  EXPECT_THAT(decide().vacuous, IsEmpty());
  EXPECT_THAT(decide().unchecked, ElementsAre(Field(&Unchecked::code, "lock-recovery")));
  refuse(15);
  EXPECT_FALSE(is_accused());
  refuse(5);
  EXPECT_TRUE(is_accused());
}

TEST_F(LockRecovery, AnUnknownAcquireMayArriveAfterItsRelease) {
  call("acquire", 1, OpType::kInfo);
  kill();
  call("release", 1, OpType::kFail);
  refuse(20);
  EXPECT_FALSE(is_accused());
  EXPECT_THAT(decide().vacuous, ElementsAre(Field(&VacuousReason::code, "recovery-unseen")));
  call("release", 1, OpType::kFail);
  EXPECT_TRUE(is_accused());
}

TEST_F(LockRecovery, RefusalsBetweenFrequentFaultsProveNothingAndPassNothing) {
  for (int round = 0; round < 6; ++round) {
    kill();
    refuse(5);
  }
  EXPECT_FALSE(is_accused());
  EXPECT_EQ(decide().vacuous.size(), 1U);
  call("acquire", 1, OpType::kOk);
  EXPECT_THAT(decide().vacuous, IsEmpty());
  EXPECT_THAT(decide().doubts, IsEmpty());
}

}  // namespace
}  // namespace ordeal::verdict
