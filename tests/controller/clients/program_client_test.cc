#include "controller/clients/program_client.h"

#include "checkers/formats/json_text.h"
#include "controller/clients/padded_client.h"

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

TEST(PaddedClient, SendsLongValuesAndTakesBackOnlyWholeOnes) {
  const auto client = with_padding(std::make_unique<ProgramClient>(ProcessId(1), ProgramClientOptions()), 32);
  Rng rng{1};
  Value sent;
  const auto ask = [&](const char* f, Value value, const std::string& read) {
    Op op;
    op.f = f;
    op.key = "x";
    op.value = std::move(value);
    const WireRequest line = client->on({}, rng, Invoke{op}).sends.at(0);
    sent = *parse_json(line.body)->find("value");
    const std::string answer = R"({"type":"ok","value":")" + read + R"("})";
    return client->on({}, rng, WireReply{line.id, 200, answer}).outcome.value().value;
  };
  const std::string number = std::string(30, '0') + "17";
  const std::string text = std::string(29, '.') + "0-5";
  const Value change = Value::List{"0-5", 17};
  EXPECT_EQ(ask("cas", change, ""), change);
  EXPECT_EQ(sent, Value(Value::List{text, number}));
  EXPECT_EQ(ask("read", {}, number), Value(17));
  EXPECT_EQ(ask("read", {}, text), Value("0-5"));
  EXPECT_NE(ask("read", {}, number.substr(0, 20)), Value(17));
  EXPECT_NE(ask("read", {}, "x" + number.substr(1)), Value(17));
  EXPECT_NE(ask("read", {}, text.substr(1)), Value("0-5"));
}

TEST(ProgramClient, TakesIdsOfAnySize) {
  const auto id = [](const std::string& value) {
    return outcome_of_answer("generate", "x", {}, (R"({"type":"ok","value":)" + value + "}").c_str()).value;
  };
  EXPECT_EQ(id("9223372036854775807"), Value(INT64_MAX));
  for (const char* text :
       {"9223372036854775808", "[1,-123456789012345678901234567890]", "1700000000123456789.0000000001"})
    EXPECT_EQ(print_json(id(text)), text);
  EXPECT_EQ(id(R"("a\"99999999999999999999")"), Value("a\"99999999999999999999"));
}

TEST(ProgramClient, NullIsAValueAndWritesNeedNone) {
  EXPECT_EQ(outcome_of_answer("read", "x", {}, R"({"type":"ok","value":null})").type, OpType::kOk);
  EXPECT_EQ(outcome_of_answer("write", "x", "5", R"({"type":"ok"})").type, OpType::kOk);
  const Value::List steps(1, Value(Value::List{"append", "x", "5"}));
  EXPECT_EQ(outcome_of_answer("txn", {}, steps, R"({"type":"ok"})").type, OpType::kOk);
}

TEST(ProgramClient, KeepsAnErrorOfAnyTypeAndShortensALongOne) {
  EXPECT_EQ(outcome_of_answer("write", "x", 5, R"({"type":"fail","error":{"code":40001}})").error,
            R"({"code":40001})");
  std::string answer = R"({"type":"info","error":"x)";
  for (int i = 0; i < 1'000'000; ++i) answer += "\xc3\xa9";
  const std::string error = outcome_of_answer("write", "x", 5, (answer + R"("})").c_str()).error;
  EXPECT_LT(error.size(), 1100U);
  EXPECT_THAT(error, ::testing::EndsWith("\xc3\xa9... (2000001 bytes)"));
}

TEST(ProgramClient, ACasThatIsOkAndFalseIsNoSuccess) {
  const Value::List change{5, 6};
  EXPECT_EQ(outcome_of_answer("cas", "x", change, R"({"type":"ok","value":false})").type, OpType::kInfo);
  EXPECT_EQ(outcome_of_answer("cas", "x", change, R"({"type":"ok","value":true})").type, OpType::kOk);
}

TEST(ProgramClient, SortsTheRowsOfAQuery) {
  const Value query = *parse_json(R"([["rp",["between",1,9],null]])");
  const char* const answer = R"({"type":"ok","value":[["rp",["between",1,9],[[2,[5]],[1,[7,3]]]]]})";
  EXPECT_EQ(print_json(outcome_of_answer("txn", {}, query, answer).value),
            R"([["rp",["between",1,9],[[1,[7,3]],[2,[5]]]]])");
}

/// The nodes that a client with `retry` asks, if each gives this answer.
std::string nodes_retried(const char* f, const char* answer, bool elsewhere = true) {
  ProgramClientOptions options;
  options.nodes = 3;
  options.retry = true;
  options.retry_elsewhere = elsewhere;
  ProgramClient client(ProcessId(1), options);
  Op op;
  op.f = f;
  Rng rng{1};
  std::string asked;
  for (ClientOutput output = client.on({}, rng, Invoke{op}); !output.outcome;) {
    asked += node_name(output.sends.at(0).endpoint);
    output = client.on({}, rng, WireReply{output.sends.at(0).id, 200, answer});
  }
  return asked;
}

TEST(ProgramClient, RetriesOnlyWhatCertainlyHadNoEffect) {
  EXPECT_EQ(nodes_retried("write", R"({"type":"fail","error":"not the primary"})"), "n1n2n3");
  EXPECT_EQ(nodes_retried("read", R"({"type":"info"})"), "n1n2n3");
  EXPECT_EQ(nodes_retried("read", R"({"type":"info"})", false), "n1n1n1");
  EXPECT_EQ(nodes_retried("write", R"({"type":"info"})"), "n1");
  EXPECT_EQ(nodes_retried("dequeue", R"({"type":"info"})"), "n1");
  EXPECT_EQ(nodes_retried("cas", R"({"type":"fail","error":"mismatch"})"), "n1");
}

}  // namespace
}  // namespace ordeal
