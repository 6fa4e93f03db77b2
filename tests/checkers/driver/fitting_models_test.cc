// Histories of objects that are no registers, though their operations are called read and write, checked
// without a model: nobody is accused, and the models that fit are named.

#include "checkers/driver/fitting_models.h"

#include "checkers/driver/driver.h"
#include "common/long_number.h"
#include "tests/checkers/history_builder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

Finding judge_as_usual(const HistoryBuilder& history, const std::string& model = "") {
  LoadedHistory loaded;
  loaded.history = HistoryTable(history.history());
  const Result<Finding> finding = check_loaded(loaded, model, {});
  EXPECT_TRUE(finding.ok());
  return finding.ok() ? *finding : Finding();
}

Value set_of(Value::List elements) {
  return Value::Map{{"#set", std::move(elements)}};
}

TEST(FittingModels, RowsThatAreReadTogetherAreNoRegister) {
  HistoryBuilder history;
  history.write(0, 3);
  history.write(1, 4);
  history.read(2, set_of({3, 4}));
  const Finding finding = judge_as_usual(history);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("read {#set: [3 4]}, but only single values are written"));
  EXPECT_THAT(finding.why, HasSubstr("--model, such as set-full"));
  EXPECT_EQ(judge_as_usual(history, "register").verdict, Verdict::kInvalid) << "it was named";
  EXPECT_EQ(judge_as_usual(history, "set-full").verdict, Verdict::kValid);
  history.read(2, set_of({4}));
  EXPECT_EQ(judge_as_usual(history, "set-full").verdict, Verdict::kInvalid);
}

TEST(FittingModels, RowsThatAreAllTheSameAreNoRegister) {
  HistoryBuilder history;
  history.write(0, 4);
  history.read(2, Value::List{4, 4, 4});
  EXPECT_EQ(judge_as_usual(history).verdict, Verdict::kUnknown);
  EXPECT_THAT(judge_as_usual(history).why, HasSubstr("`ordeal list models` lists them"));
}

TEST(FittingModels, ALongNumberIsASingleValue) {
  const Value wide = long_number("18446744073709551617");
  for (const auto& [written, found] : {std::pair(wide, Value(1)), std::pair(Value(1), wide)}) {
    HistoryBuilder history;
    history.write(0, written);
    history.read(1, found);
    EXPECT_EQ(judge_as_usual(history).verdict, Verdict::kInvalid) << to_text(written);
  }
}

TEST(FittingModels, BalancesAreNoRegister) {
  for (const Value& balances : {Value(Value::Map{{"0", 10}, {"1", 20}}), Value(Value::List{10, 20, 5})}) {
    HistoryBuilder history;
    history.read(0, balances);
    const Finding finding = judge_as_usual(history);
    EXPECT_EQ(finding.verdict, Verdict::kUnknown);
    EXPECT_THAT(finding.why, HasSubstr("but nothing was written. Choose a model with --model, such as bank"));
    EXPECT_EQ(judge_as_usual(history, "bank").verdict, Verdict::kValid);
  }
}

TEST(FittingModels, AnswersToRowsThatWereWrittenAsPairsAreNoRegister) {
  HistoryBuilder history;
  history.write(0, Value::List{"row", 4});
  history.read(2, 4);
  EXPECT_EQ(judge_as_usual(history).verdict, Verdict::kUnknown);
}

TEST(FittingModels, AReadThatAsksForARowIsNoRegister) {
  HistoryBuilder history;
  history.write(0, 4);
  history.invoke(1, "read", 5);
  history.fail(1, "not found");
  history.write(0, 6);
  history.invoke(1, "read", 4);
  history.ok(1, 4);
  const Finding finding = judge_as_usual(history);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("is a read with the argument 5"));
}

TEST(FittingModels, ARegisterMayHoldAnything) {
  HistoryBuilder lists;
  lists.write(0, Value::List{1, 2, 3});
  lists.write(0, 7);
  lists.read(1, Value::List{1, 2, 3});
  EXPECT_EQ(judge_as_usual(lists).verdict, Verdict::kInvalid) << "a stale read";
  HistoryBuilder swapped;
  swapped.write(0, 1);
  swapped.invoke(0, "cas", Value::List{1, Value::List{5, 6, 7}});
  swapped.ok(0);
  swapped.read(1, Value::List{5, 6, 7});
  EXPECT_EQ(judge_as_usual(swapped).verdict, Verdict::kValid);
}

TEST(FittingModels, AreThoseThatKnowTheOperations) {
  const auto suggested = [](const std::vector<std::string>& words, const Value& read = 1) {
    HistoryBuilder history;
    for (const std::string& word : words) {
      history.invoke(0, word);
      history.ok(0, read);
    }
    return suggest_models(HistoryTable(history.history()));
  };
  EXPECT_THAT(suggested({"txn"}), HasSubstr("such as serializable"));
  EXPECT_THAT(suggested({"enqueue", "dequeue"}), HasSubstr("such as fifo-queue or total-queue"));
  EXPECT_THAT(suggested({"enqueue", "drain"}), HasSubstr("such as total-queue"));
  EXPECT_THAT(suggested({"acquire", "release"}), HasSubstr("such as mutex"));
  EXPECT_THAT(suggested({"generate"}), HasSubstr("such as unique-ids"));
  EXPECT_THAT(suggested({"add", "read"}), HasSubstr("such as counter"));
  EXPECT_THAT(suggested({"add", "read"}, Value::List{1, 2, 3}), HasSubstr("such as set-full"));
  EXPECT_THAT(suggested({"read", "transfer"}, Value::Map{{"a", 1}}), HasSubstr("such as bank"));
  EXPECT_THAT(suggested({"send", "poll"}), HasSubstr("such as kafka-log"));
  EXPECT_THAT(suggested({"get", "put"}), HasSubstr("such as append"));
  EXPECT_THAT(suggested({"levitate"}), HasSubstr("`ordeal list models`"));
}

}  // namespace
}  // namespace ordeal::testing
