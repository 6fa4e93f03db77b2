#include "workloads/bank.h"

#include "tests/workloads/history_of.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

TEST(BankWorkload, MovesMoneyBetweenTwoAccounts) {
  BankWorkload workload({.accounts = 3, .transfer_max = 7});
  Rng rng(1);
  int transfers = 0;
  for (int i = 0; i < 200; ++i) {
    const Op op = *workload.next(rng, ProcessId(1));
    if (op.f == "read") {
      EXPECT_EQ(op.value, Value(Value::List{0, 1, 2}));
      continue;
    }
    ++transfers;
    const std::int64_t from = *op.value.find("from")->as_int();
    const std::int64_t to = *op.value.find("to")->as_int();
    const std::int64_t amount = *op.value.find("amount")->as_int();
    EXPECT_NE(from, to);
    for (const std::int64_t account : {from, to}) EXPECT_TRUE(account >= 0 && account < 3) << account;
    EXPECT_TRUE(amount >= 1 && amount <= 7) << amount;
  }
  EXPECT_GT(transfers, 50);
}

TEST(BankWorkload, KnowsAFinalReadThatLacksAnAcknowledgedTransfer) {
  BankWorkload workload({.accounts = 2});
  Rng rng(1);
  Op transfer;
  while (transfer.f != "transfer") transfer = *workload.next(rng, ProcessId(0));
  const Op untouched = make_op({}, "read", "bank", Value::List{100, 100});
  EXPECT_FALSE(workload.is_behind(untouched));
  Op completion = transfer;
  completion.type = OpType::kOk;
  workload.completed(transfer, completion);
  EXPECT_TRUE(workload.is_behind(untouched));
}

TEST(BankWorkload, FindsMoneyThatCameOrWentAndDebts) {
  const BankWorkload workload({.accounts = 2});
  const auto verdict = [&](std::int64_t one, std::int64_t other) {
    return judge(workload, {{"read", Value::List{0, 1}, Value::List{one, other}}}).verdict;
  };
  EXPECT_EQ(verdict(30, 170), Verdict::kValid);
  EXPECT_EQ(verdict(30, 100), Verdict::kInvalid);
  EXPECT_EQ(verdict(130, 100), Verdict::kInvalid);
  EXPECT_EQ(verdict(-30, 230), Verdict::kInvalid);
}

}  // namespace
}  // namespace ordeal
