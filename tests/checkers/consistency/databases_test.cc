// Transactions that have a key themselves: each key is a database, and nothing is promised between them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checkers/consistency/consistency.h"
#include "checkers/keyed_checker.h"

namespace ordeal::testing::databases {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

struct Transaction {
  int process = 0;
  Value database;
  Value::List answer;
};

/// One transaction after the other.
History serial(const std::vector<Transaction>& transactions) {
  History history;
  for (const Transaction& transaction : transactions) {
    for (const OpType type : {OpType::kInvoke, OpType::kOk}) {
      Op op;
      op.index = static_cast<std::int64_t>(history.size());
      op.process = ProcessId(transaction.process);
      op.type = type;
      op.f = "txn";
      op.key = transaction.database;
      op.value = transaction.answer;
      history.push_back(std::move(op));
    }
  }
  return history;
}
Finding check(std::string_view level, const History& history) {
  return make_consistency_checker(level)->check(history, {});
}

Value step(const char* f, const char* key, Value value) {
  return Value::List{f, key, std::move(value)};
}
const Value kWrite = step("w", "x", 1);
const Value kReadNothing = step("r", "x", {});
const Value kAppend = step("append", "x", 1);

TEST(Databases, WhatIsWrittenInOneIsNotInTheOthers) {
  for (const ConsistencyLevelInfo& level : list_consistency_levels()) {
    if (level.name == "read-uncommitted") continue;  // Registers do not tell it.
    // Nor does the order of a session count between them.
    const History history = serial({{0, 1, {kWrite}}, {0, 2, {kReadNothing}}, {1, 2, {kWrite}}});
    EXPECT_EQ(check(level.name, history).verdict, Verdict::kValid) << level.name;
  }
  const History lists = serial({{0, 1, {kAppend}}, {0, 2, {kReadNothing}}, {1, 2, {kAppend}}});
  EXPECT_EQ(check("strict-serializable", lists).verdict, Verdict::kValid);
}

TEST(Databases, AViolationIsToldWithItsKey) {
  for (const Value& write : {kWrite, kAppend}) {
    const Finding finding =
        check("strict-serializable", serial({{0, 1, {write}}, {0, 2, {write}}, {1, 2, {kReadNothing}}}));
    EXPECT_EQ(finding.verdict, Verdict::kInvalid);
    EXPECT_THAT(finding.why, StartsWith("key 2: G-single-realtime: T"));
    EXPECT_EQ(anomaly_of(finding), "g-single-realtime");
    ASSERT_EQ(finding.witnesses.size(), 1);
    EXPECT_EQ(finding.witnesses.front().key, Value(2));
    EXPECT_EQ(finding.witnesses.front().stuck.back().invoke, 4);
    EXPECT_EQ(finding.witnesses.front().stuck.back().complete, 5);
  }
}

TEST(Databases, OfSomeTransactionsNobodyKnowsWhichTheyMean) {
  const Finding finding = check("serializable", serial({{0, 1, {kWrite}}, {1, {}, {kReadNothing}}}));
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("Give a key to every transaction or to none"));
}

TEST(Databases, ListsDoNotMakeDatabasesOfRegisters) {
  History history = serial({{9, "l", {kAppend}}});
  const auto add = [&](int process, const char* f, const char* key, const Value& value) {
    for (const OpType type : {OpType::kInvoke, OpType::kOk}) {
      Op op;
      op.index = static_cast<std::int64_t>(history.size());
      op.process = ProcessId(process);
      op.type = type;
      op.f = f;
      op.key = Value(key);
      op.value = value;
      history.push_back(std::move(op));
    }
  };
  add(0, "write", "a", 1);
  add(0, "write", "b", 1);
  add(1, "read", "b", 1);
  add(1, "read", "a", {});
  EXPECT_THAT(check("causal", history).why, HasSubstr("Give a key to every transaction or to none"));
}

TEST(Databases, HaveNoCertificates) {
  const auto level = make_consistency_checker("serializable");
  const auto& prover = dynamic_cast<const HistoryProver&>(*level);
  const Value read_from_nowhere = step("r", "x", 2);
  for (const Value& read : {kReadNothing, read_from_nowhere})
    EXPECT_EQ(prover.prove(serial({{0, 1, {kWrite}}, {1, 2, {read}}}), {}).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace ordeal::testing::databases
