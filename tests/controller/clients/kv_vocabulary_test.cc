#include "controller/clients/kv_vocabulary.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

Op operation(const char* f, Value value = {}) {
  Op op;
  op.f = f;
  op.key = "x";
  op.value = std::move(value);
  return op;
}

/// What the client sends.
std::string body_of(const char* workload, const Op& op) {
  return encode_transaction({{}, find_kv_vocabulary(workload).steps(op)});
}

/// What it says when these were found.
KvMeaning meaning_of(const char* workload, const Op& op, std::vector<KvFound> found, bool done = true) {
  const KvVocabulary& vocabulary = find_kv_vocabulary(workload);
  KvAnswer answer;
  answer.kind = done ? KvAnswerKind::kDone : KvAnswerKind::kNotMatched;
  answer.found = std::move(found);
  Rng rng(1);
  return vocabulary.meaning(op, vocabulary.steps(op), answer, rng);
}

TEST(KvVocabulary, EachObjectHasItsSteps) {
  EXPECT_EQ(body_of("set", operation("add", 5)), R"({"steps":[{"op":"append","key":"x","value":"5"}]})");
  EXPECT_EQ(body_of("counter", operation("add", 5)),
            R"({"steps":[{"op":"add","key":"x","least":null,"value":"5"}]})");
  EXPECT_EQ(body_of("unique-ids", operation("generate")),
            R"({"steps":[{"op":"add","key":"x","least":null,"value":"1"}]})");
  EXPECT_EQ(body_of("queue", operation("enqueue", 5)),
            R"({"steps":[{"op":"append","key":"x","value":"5"}]})");
  EXPECT_EQ(body_of("bank", operation("read", Value::List{0, 1})),
            R"({"steps":[{"op":"get","key":"x-0"},{"op":"get","key":"x-1"}]})");
  EXPECT_EQ(body_of("bank", operation("transfer", Value::Map{{"from", 0}, {"to", 1}, {"amount", 5}})),
            R"({"steps":[{"op":"add","key":"x-1","least":null,"value":"5"},)"
            R"({"op":"add","key":"x-0","least":"-100","value":"-5"}]})");
}

TEST(KvVocabulary, WhatNobodyWroteIsTheObjectAtItsBeginning) {
  const std::vector<KvFound> nothing(1);
  EXPECT_EQ(meaning_of("set", operation("read"), nothing).value, Value(Value::List()));
  EXPECT_EQ(meaning_of("counter", operation("read"), nothing).value, Value(0));
  EXPECT_TRUE(meaning_of("queue", operation("dequeue"), nothing).value.is_nil());
  EXPECT_EQ(meaning_of("bank", operation("read", Value::List{0}), nothing).value, Value(Value::List{100}));
}

TEST(KvVocabulary, NumbersComeBackAsNumbers) {
  EXPECT_EQ(meaning_of("set", operation("read"), {{Value::List{"5", "7"}, 3}}).value,
            Value(Value::List{5, 7}));
  EXPECT_EQ(meaning_of("counter", operation("read"), {{"-5", 3}}).value, Value(-5));
  EXPECT_EQ(meaning_of("unique-ids", operation("generate"), {{"12", 3}}).value, Value(12));
  EXPECT_EQ(meaning_of("bank", operation("read", Value::List{0, 1}), {{"-30", 3}, {"30", 3}}).value,
            Value(Value::List{70, 130}));
  EXPECT_EQ(meaning_of("register", operation("read"), {{"5", 3}}).value, Value("5"));
}

TEST(KvVocabulary, ATransferThatTheBalanceDoesNotAllowDidNotHappen) {
  const Op transfer = operation("transfer", Value::Map{{"from", 0}, {"to", 1}, {"amount", 5}});
  EXPECT_TRUE(meaning_of("bank", transfer, {{"5", 3}, {"-5", 3}}).ok);
  EXPECT_FALSE(meaning_of("bank", transfer, {{"5", 3}, {"-98", 2}}, false).ok);
}

TEST(KvVocabulary, TransactionsOverRegistersSayTheVersions) {
  Op op = operation("txn", Value::List{Value::List{"r", "x", Value()}, Value::List{"w", "x", 7}});
  op.key = Value();
  EXPECT_EQ(body_of("rw-register", op),
            R"({"steps":[{"op":"get","key":"x"},{"op":"put","key":"x","value":"7"}]})");
  EXPECT_EQ(to_text(meaning_of("rw-register", op, {{"5", 3}, {{}, 9}}).value),
            R"([["r" "x" 5 3] ["w" "x" 7 9]])");
}

TEST(KvVocabulary, WhatTheWorkloadDoesNotHaveHasNoSteps) {
  for (const char* workload : {"register", "list-append", "rw-register", "long-fork", "set", "counter",
                               "bank", "unique-ids", "queue"}) {
    EXPECT_TRUE(find_kv_vocabulary(workload).steps(operation("juggle")).empty()) << workload;
    Op no_key = operation("read");
    no_key.key = Value();
    EXPECT_TRUE(find_kv_vocabulary(workload).steps(no_key).empty()) << workload;
  }
}

}  // namespace
}  // namespace ordeal
