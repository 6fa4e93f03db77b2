#include "controller/systems/external/known_answers.h"

#include "checkers/formats/json_text.h"
#include "workloads/workload.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

/// The answers of a client, as JSON. An empty one is silence.
struct ScriptedClient {
  std::string absent = R"({"type":"ok","value":null})";
  std::string written = R"({"type":"ok","value":12})";
  std::string mismatch = R"({"type":"fail","error":"mismatch"})";
  std::string match = R"({"type":"ok"})";
  NodeId takes_writes{1};
};

std::string ok_with(const std::string& value) {
  return R"({"type":"ok","value":)" + value + "}";
}

std::map<std::string, Op> trial_operations(const std::string& workload) {
  const auto op = [](const char* f) { return std::pair(std::string(f), make_op({}, f, "k1", 5)); };
  if (workload == "register") return {op("read"), op("write"), op("cas")};
  if (workload == "bank") return {op("read"), op("transfer")};
  if (workload == "queue") return {op("enqueue"), op("dequeue")};
  if (workload == "set" || workload == "counter") return {op("read"), op("add")};
  return {{"txn", make_op({}, "txn", {}, *parse_json(R"([["r","k1",null]])"))}};
}

/// Empty if the client passes.
std::string refusal_of(const std::string& workload, const ScriptedClient& client) {
  bool holds = false;
  const auto answer = [&](const Op& op, NodeId node) -> std::string {
    if (op.f == "cas") return op.value.as_list()->front() == Value(12) ? client.match : client.mismatch;
    if (op.f == "transfer") return client.mismatch;
    const bool reads = op.f == "read" || op.f == "dequeue" || print_json(op.value).starts_with(R"([["r")");
    if (reads) return holds ? client.written : client.absent;
    if (node != client.takes_writes) return R"({"type":"fail","error":"not the primary"})";
    holds = true;
    return R"({"type":"ok"})";
  };
  const auto ask = [&](const Op& op, NodeId node) {
    const std::string text = answer(op, node);
    return text.empty() ? Value() : *parse_json(text);
  };
  const Status status = check_known_answers(
      {"toy.py", workload, trial_operations(workload), {NodeId(1), NodeId(2), NodeId(3)}, NodeId(1), ask, [] {
       }});
  return status.ok() ? "" : status.error().message;
}

TEST(KnownAnswers, RefusesAnythingButNullForAnAbsentRegister) {
  for (const char* value : {R"("")", "0", "-1", "false", R"("None")", "[]", "{}"}) {
    EXPECT_THAT(refusal_of("register", {.absent = ok_with(value)}),
                testing::AllOf(testing::HasSubstr("toy.py"), testing::HasSubstr("an unwritten key"),
                               testing::HasSubstr(value), testing::HasSubstr("null if")));
  }
  EXPECT_THAT(refusal_of("register", {.absent = R"({"type":"ok"})"}), testing::HasSubstr(R"(in "value")"));
}

TEST(KnownAnswers, RefusesAValueThatComesBackInAnotherForm) {
  for (const char* value : {R"("12\n")", R"("b'12'")", "[12]", R"("12.0")", "true"}) {
    EXPECT_THAT(refusal_of("register", {.written = ok_with(value), .takes_writes = NodeId(3)}),
                testing::HasSubstr("a key that it had written"))
        << value;
  }
}

TEST(KnownAnswers, RefusesAMismatchThatIsAnsweredOk) {
  const auto advice = testing::HasSubstr(R"({"type":"fail","error":"mismatch"})");
  EXPECT_THAT(refusal_of("register", {.mismatch = ok_with("false")}), advice);
  EXPECT_THAT(refusal_of("register", {.mismatch = ok_with("0"), .match = ok_with("1")}), advice);
  EXPECT_THAT(refusal_of("bank", {.absent = ok_with("[100]"), .mismatch = ok_with("false")}), advice);
}

TEST(KnownAnswers, LeavesToTheCheckersWhatTheSystemMayHaveAnswered) {
  const std::string info = R"({"type":"info","error":"timeout","value":""})";
  for (const std::string& read : {ok_with("null"), ok_with("7"), ok_with(R"("12")"), info, std::string()})
    EXPECT_EQ(refusal_of("register", {.absent = read, .written = read}), "") << read;
  for (const std::string& cas : {std::string(R"({"type":"ok"})"), ok_with("0"), ok_with("[99,100]"), info})
    EXPECT_EQ(refusal_of("register", {.mismatch = cas, .match = cas}), "") << cas;
  EXPECT_EQ(refusal_of("register", {.takes_writes = kNoNode}), "");
}

TEST(KnownAnswers, KnowsTheFormOfEachWorkload) {
  struct Row {
    const char* workload;
    const char* right;
    const char* wrong;
  };
  for (const Row& row :
       {Row{"set", R"([5,"7"])", R"(["b'5'"])"}, Row{"set", "[]", R"("5,7")"}, Row{"counter", "0", R"("")"},
        Row{"queue", "5", "[5]"}, Row{"bank", "[100,0]", R"(["100.00"])"},
        Row{"list-append", R"([["r","k1",[12]]])", R"([["r","k1","12"]])"},
        Row{"rw-register", R"([["r","k1",null,3]])", R"([["r","k1",0]])"},
        Row{"long-fork", R"([["r","k1",12]])", "[12]"}}) {
    EXPECT_EQ(refusal_of(row.workload, {ok_with(row.right), ok_with(row.right)}), "") << row.workload;
    EXPECT_NE(refusal_of(row.workload, {ok_with(row.wrong), ok_with(row.wrong)}), "") << row.workload;
  }
}

}  // namespace
}  // namespace ordeal::env
