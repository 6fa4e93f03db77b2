// Levels of isolation of histories of lists, by the names that users know.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/consistency/consistency.h"

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

/// One transaction after the other, each in a process of its own.
History serial(const std::vector<Value::List>& answers) {
  History history;
  for (std::size_t t = 0; t < answers.size(); ++t) {
    for (const OpType type : {OpType::kInvoke, OpType::kOk}) {
      Op op;
      op.index = static_cast<std::int64_t>(history.size());
      op.time = nanoseconds(1'000'000 * op.index);
      op.process = ProcessId(static_cast<std::int64_t>(t));
      op.type = type;
      op.f = "txn";
      op.value = answers[t];
      history.push_back(std::move(op));
    }
  }
  return history;
}
Finding check(const std::string& level, const History& history) {
  return make_consistency_checker(level)->check(history, {});
}

Value read(const char* key, Value::List list) {
  return Value::List{"r", key, std::move(list)};
}

TEST(ConsistencyOfLists, NothingWasAppendedAndNothingRead) {
  const History history = serial({{read("x", {})}, {read("x", {})}});
  EXPECT_EQ(check("read-committed", history).verdict, Verdict::kValid);
  EXPECT_EQ(check("strict-serializable", history).verdict, Verdict::kValid);
  EXPECT_THAT(check("serializable", serial({{read("x", {1})}})).why,
              HasSubstr("which no transaction appended"));
}

Value append(const char* key, int element) {
  return Value::List{"append", key, element};
}

TEST(ConsistencyOfLists, SaysWhoDidWhatAndWhen) {
  const History history =
      serial({{append("x", 1), append("y", 1)}, {read("x", {1}), append("x", 2)}, {read("x", {2, 1})}});
  const Finding finding = check("serializable", history);
  EXPECT_EQ(finding.why, "incompatible-order: T2 read 1 in \"x\" where T4 read 2");
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).text, "T4 (process 2, 0.004 s to 0.005 s: r \"x\" [2 1])");
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).text,
            "T2 (process 1, 0.002 s to 0.003 s: r \"x\" [1], append \"x\" 2)");
}

TEST(ConsistencyOfLists, SaysTheEndOfWhatIsLong) {
  Value::List elements;
  Value::List appends;
  for (int element = 1; element <= 9; ++element) {
    elements.push_back(element);
    appends.push_back(append("x", element));
  }
  History history = serial({appends, {read("x", elements)}, {read("x", {9})}});
  for (Op& op : history) op.time = Duration();
  EXPECT_EQ(check("serializable", history).witnesses.at(0).stuck.at(1).text,
            "T2 (process 1: r \"x\" [3 more, 4 5 6 7 8 9])");
}

// If each access looked through all others, this would take minutes.
TEST(ConsistencyOfLists, ATransactionMayUseManyKeys) {
  constexpr std::int64_t kKeys = 100'000;
  std::vector<Value::List> answers(2);
  for (std::int64_t key = 0; key < kKeys; ++key) {
    answers[0].push_back(Value::List{"append", key, 1});
    answers[1].push_back(Value::List{"r", key, Value()});
    answers[1].push_back(Value::List{"append", key, 2});
  }
  EXPECT_THAT(check("strict-serializable", serial(answers)).why, HasSubstr("G-single-realtime"));
}

}  // namespace
}  // namespace ordeal::testing
