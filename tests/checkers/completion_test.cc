// An answer says what was read, and nothing else than was asked for.

#include "checkers/completion.h"

#include "tests/checkers/history_builder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

Value step(const char* f, int key, Value value = {}) {
  return Value::List{f, key, std::move(value)};
}

/// What is wrong with the answer; empty: nothing.
std::string problem_of(Value question, Value answer) {
  HistoryBuilder history;
  history.invoke(0, "txn", std::move(question));
  history.ok(0, std::move(answer));
  const HistoryTable table(history.history());
  const Status status = check_completion(table, table.operations().front());
  return status.ok() ? "" : status.error().message;
}

TEST(Completion, AnAnswerAddsWhatWasRead) {
  const Value question = Value::List{step("append", 1, 2), step("r", 3)};
  EXPECT_EQ(problem_of(question, Value::List{step("append", 1, 2), step("r", 3, Value::List{4})}), "");
  EXPECT_EQ(problem_of(question, Value::List{step(":append", 1, 2), step("read", 3)}), "") << "other words";
  EXPECT_EQ(problem_of(question, {}), "");
}

TEST(Completion, AReadThatIsNotAnsweredIsNamed) {
  const Value question = Value::List{step("append", 1, 2), step("r", 3)};
  const Value append = step("append", 1, 2);
  for (const Value& answer :
       {Value(Value::List{append}), Value(Value::List{append, step("r", 4, Value::List{})}),
        Value(Value::List{append, step("r", 3), step("r", 3)}), Value(Value::List{step("r", 3), append})}) {
    EXPECT_THAT(problem_of(question, answer), HasSubstr("operation 0 is txn")) << to_text(answer);
    EXPECT_THAT(problem_of(question, answer), HasSubstr("must list the same reads")) << to_text(answer);
  }
  EXPECT_THAT(problem_of(Value::List{step("r", 3)}, Value::List{}), HasSubstr("must list the same reads"));
}

TEST(Completion, AnotherWriteIsNamed) {
  EXPECT_THAT(problem_of(Value::List{step("w", 1, 2)}, Value::List{step("w", 1, 3)}),
              HasSubstr("the completion must repeat the written value"));
}

}  // namespace
}  // namespace ordeal::testing
