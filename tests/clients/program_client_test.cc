#include "clients/program_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

ClientOutcome outcome_of_answer(const char* f, Value key, Value value, const char* answer) {
  Op op;
  op.f = f;
  op.key = std::move(key);
  op.value = std::move(value);
  Rng rng{1};
  ProgramClient client(ProcessId(1), {});
  const ClientOutput asked = client.on({}, rng, Invoke{op});
  return client.on({}, rng, WireReply{asked.sends.at(0).id, 200, answer}).outcome.value();
}

TEST(ProgramClient, AnAnswerThatLeavesOutWhatWasReadProvesNothing) {
  for (const char* f : {"read", "dequeue", "generate"}) {
    const ClientOutcome outcome = outcome_of_answer(f, "x", {}, R"({"type":"ok","result":5})");
    EXPECT_EQ(outcome.type, OpType::kInfo) << f;
    EXPECT_THAT(outcome.error, ::testing::HasSubstr(R"(without "value")"));
  }
  const Value::List steps(1, Value(Value::List{"r", "x", Value()}));
  EXPECT_EQ(outcome_of_answer("txn", {}, steps, R"({"type":"ok"})").type, OpType::kInfo);
}

TEST(ProgramClient, TakesIdsOfAnySize) {
  const auto id = [](const std::string& value) {
    return outcome_of_answer("generate", "x", {}, (R"({"type":"ok","value":)" + value + "}").c_str()).value;
  };
  EXPECT_EQ(id("9223372036854775807"), Value(INT64_MAX));
  EXPECT_EQ(id("9223372036854775808"), Value("9223372036854775808"));
  EXPECT_EQ(id("[1,-123456789012345678901234567890]"),
            Value(Value::List{1, "-123456789012345678901234567890"}));
  EXPECT_EQ(id(R"("a\"99999999999999999999")"), Value("a\"99999999999999999999"));
}

TEST(ProgramClient, NullIsAValueAndWritesNeedNone) {
  EXPECT_EQ(outcome_of_answer("read", "x", {}, R"({"type":"ok","value":null})").type, OpType::kOk);
  EXPECT_EQ(outcome_of_answer("write", "x", "5", R"({"type":"ok"})").type, OpType::kOk);
  const Value::List steps(1, Value(Value::List{"append", "x", "5"}));
  EXPECT_EQ(outcome_of_answer("txn", {}, steps, R"({"type":"ok"})").type, OpType::kOk);
}

}  // namespace
}  // namespace ordeal
