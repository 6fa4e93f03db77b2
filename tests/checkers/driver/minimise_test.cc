// Whatever the model, what is left of a bad history is bad when it is read again.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/consistency/consistency.h"
#include "checkers/driver/driver.h"
#include "checkers/driver/models.h"
#include "checkers/formats/json_text.h"
#include "checkers/formats/jsonl.h"

namespace ordeal {
namespace {

using ::testing::HasSubstr;

class MinimiseFile : public ::testing::Test {
 protected:
  MinimiseFile()
      : path_(std::filesystem::temp_directory_path() / ("ordeal-minimise-" + std::to_string(::getpid()))) {}
  ~MinimiseFile() override { std::filesystem::remove(path_); }

  Result<CheckReport> check(const std::string& text, const std::string& model, bool minimise = true) {
    std::ofstream(path_, std::ios::binary) << text;
    CheckOptions options;
    options.model = model;
    options.minimise = minimise;
    return check_file(path_.string(), options);
  }

  /// What is left of a bad history, which has to be bad.
  History minimised(const std::string& text, const std::string& model) {
    const Result<CheckReport> whole = check(text, model);
    EXPECT_TRUE(whole.ok()) << model << ": " << whole.error().message;
    if (!whole.ok()) return {};
    EXPECT_EQ(whole->verdict(), Verdict::kInvalid) << model << ": " << whole->findings.at(0).why;
    const std::string left = print_jsonl(whole->minimised);
    const Result<CheckReport> again = check(left, model, false);
    EXPECT_TRUE(again.ok()) << model << ": " << again.error().message;
    if (again.ok()) {
      EXPECT_EQ(again->verdict(), Verdict::kInvalid) << model << ": " << again->findings.at(0).why << left;
    }
    return whole->minimised;
  }

  std::filesystem::path path_;
};

/// What is done, one after the other: NAME ARGUMENT ANSWER, both JSON without spaces.
using Told = std::vector<std::string_view>;

void tell(History& history, const Value& key, std::int64_t process, std::string_view told) {
  const std::size_t first = told.find(' ');
  const std::size_t second = told.find(' ', first + 1);
  Op op;
  op.key = key;
  op.process = ProcessId(process);
  op.f = told.substr(0, first);
  for (const auto& [type, text] : {std::pair(OpType::kInvoke, told.substr(first + 1, second - first - 1)),
                                   std::pair(OpType::kOk, told.substr(second + 1))}) {
    op.type = type;
    op.value = *parse_json(text);
    op.index = static_cast<std::int64_t>(history.size());
    op.time = milliseconds(op.index);
    history.push_back(op);
  }
}

struct Planted {
  Told harmless;                  ///< done to each of many keys
  Told bad;                       ///< done to one more
  std::size_t events = 0;         ///< that are needed
  std::string_view by = "12345";  ///< the processes of what is bad
};

const std::map<std::string_view, Planted>& planted() {
  static const Told locked = {"acquire null 1", "release null null"};
  static const std::map<std::string_view, Planted> all = {
      {"register", {{"write 1 1", "read null 1"}, {"write 1 1", "write 2 2", "read null 1"}, 6}},
      {"cas-register", {{"write 1 1", "read null 1"}, {"write 1 1", "write 2 2", "read null 1"}, 6}},
      {"mutex", {{"acquire null null", "release null null"}, {"release null null"}, 2}},
      {"owned-mutex", {{"acquire null null", "release null null"}, {"release null null"}, 2}},
      {"reentrant-mutex", {{"acquire null null", "release null null"}, {"release null null"}, 2}},
      {"fenced-mutex", {locked, {"release null null"}, 2}},
      {"reentrant-fenced-mutex", {locked, {"release null null"}, 2}},
      {"append", {{"append \"a\" \"a\"", "read null \"a\""}, {"read null \"b\""}, 2}},
      {"fifo-queue", {{"enqueue 1 1", "dequeue null 1"}, {"dequeue null 2"}, 2}},
      {"linearizable-set", {{"add 1 1", "read null [1]"}, {"read null [2]"}, 2}},
      {"linearizable-counter", {{"add 1 1", "read null 1"}, {"read null 2"}, 2}},
      {"unique-ids",
       {{"generate null 1", "generate null 2"},
        {"generate null 1", "generate null 2", "generate null 1"},
        4}},
      {"counter",
       {{"add 1 1", "read null 1"}, {"read null 0", "add 1 1", "read null 1", "read null 2", "add 1 1"}, 4}},
      {"set-full",
       {{"add 1 1", "read null [1]"}, {"add 1 1", "add 2 2", "read null [1,2]", "read null [1]"}, 6}},
      {"set-full-linearizable",
       {{"add 1 1", "read null [1]"}, {"add 1 1", "add 2 2", "read null [1]", "read null [1,2]"}, 6}},
      {"total-queue",
       {{"enqueue 1 1", "dequeue null 1"}, {"enqueue 1 1", "enqueue 2 2", "dequeue null 2"}, 2}},
      {"emptied-queue",
       {{"enqueue 1 1", "dequeue null 1"},
        {"enqueue 1 1", "enqueue 2 2", "dequeue null 2", "dequeue null null"},
        4}},
      {"exactly-once-queue",
       {{"enqueue 1 1", "dequeue null 1"}, {"enqueue 1 1", "dequeue null 1", "dequeue null 1"}, 6}},
      {"monotonic-timestamps",
       {{"generate null 1", "generate null 2"},
        {"generate null 1", "generate null 3", "generate null 2"},
        4}},
      {"bank",
       {{"read null {\"a\":1}"},
        {"transfer 1 1", "read null {\"a\":1}", "read null {\"a\":1}", "read null {\"a\":2}"},
        4}},
      {"lock-safety", {locked, {"acquire null 2", "acquire null 1"}, 4}},
      {"lock-overlap", {locked, {"acquire null 1", "acquire null 2"}, 4}},
      {"lock-fencing", {locked, {"acquire null 2", "acquire null 1"}, 4}},
      {"lock-harm", {locked, {"acquire null 1", "increment null null", "read null 0"}, 6}},
      {"lock-overrun",
       {locked, {"acquire null 1", "release null null", "acquire null 2", "increment null null"}, 8, "1121"}},
  };
  return all;
}

TEST_F(MinimiseFile, IsBadStillWhateverTheObject) {
  for (const auto& [model, plant] : planted()) {
    History history;
    for (int key = 0; key < 30; ++key) {
      for (const std::string_view told : plant.harmless) tell(history, key, key % 3, told);
    }
    for (std::size_t i = 0; i < plant.bad.size(); ++i) tell(history, "bad", plant.by[i], plant.bad[i]);
    const History small = minimised(print_jsonl(history), std::string(model));
    EXPECT_EQ(small.size(), plant.events) << model << ":\n" << print_jsonl(small);
  }
}

/// Transactions of sessions, mostly harmless; session and transaction are the last two numbers of each
/// access.
std::string bare_transactions() {
  std::string text;
  int transaction = 0;
  const auto add = [&](int session, const std::vector<std::string>& accesses) {
    ++transaction;
    for (const std::string& access : accesses)
      text += access + "," + std::to_string(session) + "," + std::to_string(transaction) + ")\n";
  };
  for (int i = 100; i < 200; ++i)
    add(i % 5, {"w(" + std::to_string(i) + ",1", "r(" + std::to_string(i) + ",1"});
  add(10, {"w(1,1"});
  add(10, {"w(1,2"});
  add(11, {"r(1,2"});
  add(11, {"r(1,1"});  // against the order of the writer
  add(12, {"w(5,1"});
  add(12, {"r(5,0"});  // not its own write
  add(13, {"r(5,1"});
  add(13, {"r(5,0"});  // back again
  add(14, {"r(2,2", "w(2,1"});
  add(17, {"r(2,1", "w(2,2"});  // each before the other
  add(15, {"w(3,1", "w(4,1"});
  add(16, {"r(3,1", "r(4,0"});  // half a transaction, after it had seen it
  return text;
}

TEST_F(MinimiseFile, IsBadStillWhateverTheLevel) {
  const std::string lists =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"txn","key":null,"value":[["append","x",1],["append","y",1]]}
{"index":1,"time":1,"process":1,"type":"invoke","f":"txn","key":null,"value":[["append","x",2],["append","y",2]]}
{"index":2,"time":2,"process":0,"type":"ok","f":"txn","key":null,"value":[["append","x",1],["append","y",1]]}
{"index":3,"time":3,"process":1,"type":"ok","f":"txn","key":null,"value":[["append","x",2],["append","y",2]]}
{"index":4,"time":4,"process":2,"type":"invoke","f":"txn","key":null,"value":[["append","z",2]]}
{"index":5,"time":5,"process":2,"type":"ok","f":"txn","key":null,"value":[["append","z",2]]}
{"index":6,"time":6,"process":2,"type":"invoke","f":"txn","key":null,"value":[["r","x",null],["r","y",null]]}
{"index":7,"time":7,"process":2,"type":"ok","f":"txn","key":null,"value":[["r","x",[1,2]],["r","y",[2,1]]]}
)";
  const std::set<std::string_view> in_real_time = {"read-uncommitted", "strong-snapshot-isolation",
                                                   "strict-serializable"};
  for (const ConsistencyLevelInfo& level : list_consistency_levels()) {
    const std::string model(level.name);
    const History small = minimised(in_real_time.contains(model) ? lists : bare_transactions(), model);
    EXPECT_GT(small.size(), 0U) << model;
    EXPECT_LE(small.size(), 8U) << model << ":\n" << print_jsonl(small);
  }
}

// A write of version 7 and, after it, one of version 3: nothing but the server's versions says what is wrong.
TEST_F(MinimiseFile, KeepsTheVersionsThatAVerdictRestsOn) {
  const std::string text =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"txn","key":null,"value":[["w","x",1]]}
{"index":1,"time":1,"process":0,"type":"ok","f":"txn","key":null,"value":[["w","x",1,7]]}
{"index":2,"time":2,"process":0,"type":"invoke","f":"txn","key":null,"value":[["w","x",2]]}
{"index":3,"time":3,"process":0,"type":"ok","f":"txn","key":null,"value":[["w","x",2,3]]}
{"index":4,"time":4,"process":0,"type":"invoke","f":"txn","key":null,"value":[["r","y",null]]}
{"index":5,"time":5,"process":0,"type":"ok","f":"txn","key":null,"value":[["r","y",null]]}
)";
  EXPECT_EQ(minimised(text, "strong-session-serializable").size(), 4U);
}

// Session 1 read key 1 before anybody wrote it and is later in the file than session 0: only in a made-up
// order is that wrong. The lost update of key 1 by sessions 0 and 2 is wrong whatever the order was.
TEST_F(MinimiseFile, TimesThatNobodyRecordedAccuseNobody) {
  const std::string text = "r(2,5,0,0)\nr(1,0,0,0)\nw(1,1,0,0)\nw(2,5,1,1)\nr(1,0,2,2)\nw(1,2,2,2)\n";
  for (const std::string model : {"strict-serializable", "strong-snapshot-isolation"}) {
    const History small = minimised(text, model);
    std::set<std::int64_t> sessions;
    for (const Op& op : small) sessions.insert(op.process.value());
    EXPECT_EQ(sessions, (std::set<std::int64_t>{0, 2})) << model << ":\n" << print_jsonl(small);
  }
}

// A compare-and-set from 1 to 1 gave it another version. What is left does not say so any more, and the
// server did no wrong.
TEST_F(MinimiseFile, ACompareAndSetInPlaceExplainsAVersion) {
  const std::string text =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"write","key":"x","value":1}
{"index":1,"time":1,"process":0,"type":"ok","f":"write","key":"x","value":1,"version":1}
{"index":2,"time":2,"process":0,"type":"invoke","f":"cas","key":"x","value":[1,1]}
{"index":3,"time":3,"process":0,"type":"ok","f":"cas","key":"x","value":[1,1],"version":2}
{"index":4,"time":4,"process":1,"type":"invoke","f":"cas","key":"x","value":[1,2]}
{"index":5,"time":5,"process":1,"type":"ok","f":"cas","key":"x","value":[1,2],"version":3}
{"index":6,"time":6,"process":2,"type":"invoke","f":"read","key":"x","value":null}
{"index":7,"time":7,"process":2,"type":"ok","f":"read","key":"x","value":1,"version":2}
)";
  const History small = minimised(text, "strict-serializable");
  EXPECT_EQ(small.size(), 6U);
  EXPECT_THAT(print_jsonl(small), HasSubstr("[1,2]"));
}

// An invocation lists its reads without their values, so only the completion shows which of them must go.
TEST_F(MinimiseFile, AReadOfAnotherTransactionLeavesTheInvocationToo) {
  const std::string text = R"({"index":0,"time":0,"process":0,"type":"invoke","f":"txn","value":[["w","y",1]]}
{"index":1,"time":1,"process":0,"type":"ok","f":"txn","value":[["w","y",1]]}
{"index":2,"time":2,"process":0,"type":"invoke","f":"txn","value":[["r","y",null],["w","x",2]]}
{"index":3,"time":3,"process":0,"type":"ok","f":"txn","value":[["r","y",1],["w","x",2]]}
{"index":4,"time":4,"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}
{"index":5,"time":5,"process":1,"type":"ok","f":"txn","value":[["r","x",null]]}
)";
  EXPECT_EQ(minimised(text, "strict-serializable").size(), 4U);
}

// It was invoked before the write of the value that it expects, and wrote nothing: the value is not its own.
TEST_F(MinimiseFile, ACompareAndSetInPlaceWritesNothing) {
  const std::string text =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"cas","key":"x","value":[1,1]}
{"index":1,"time":1,"process":1,"type":"invoke","f":"write","key":"x","value":1}
{"index":2,"time":2,"process":1,"type":"ok","f":"write","key":"x","value":1}
{"index":3,"time":3,"process":0,"type":"ok","f":"cas","key":"x","value":[1,1]}
{"index":4,"time":4,"process":1,"type":"invoke","f":"cas","key":"x","value":[1,2]}
{"index":5,"time":5,"process":1,"type":"ok","f":"cas","key":"x","value":[1,2]}
{"index":6,"time":6,"process":2,"type":"invoke","f":"read","key":"x","value":null}
{"index":7,"time":7,"process":2,"type":"ok","f":"read","key":"x","value":1}
)";
  EXPECT_EQ(minimised(text, "strict-serializable").size(), 6U);
}

// Jepsen's clients answer so when they gave up waiting, and an ok need not repeat what was asked.
TEST_F(MinimiseFile, ACompareAndSetMayBeAnsweredWithoutItsValues) {
  for (const char* const answer :
       {R"("info","value":":timed-out")", R"("info","value":null)", R"("ok","value":null)"}) {
    const std::string text =
        R"({"index":0,"time":0,"process":0,"type":"invoke","f":"write","key":"x","value":1}
{"index":1,"time":1,"process":0,"type":"ok","f":"write","key":"x","value":1}
{"index":2,"time":2,"process":1,"type":"invoke","f":"cas","key":"x","value":[1,2]}
{"index":3,"time":3,"process":1,"f":"cas","key":"x","type":)" +
        std::string(answer) + R"(}
{"index":4,"time":4,"process":2,"type":"invoke","f":"read","key":"x","value":null}
{"index":5,"time":5,"process":2,"type":"ok","f":"read","key":"x","value":2}
{"index":6,"time":6,"process":2,"type":"invoke","f":"read","key":"x","value":null}
{"index":7,"time":7,"process":2,"type":"ok","f":"read","key":"x","value":null}
)";
    for (const std::string model :
         {"register", "sequential", "monotonic-reads", "causal", "causal-convergence"})
      EXPECT_FALSE(minimised(text, model).empty()) << model << answer;
  }
}

// Somebody read what a failed compare-and-set would have written. What it saw may go, but not that.
TEST_F(MinimiseFile, AnAbortedReadIsNoThinAir) {
  const std::string text =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"write","key":"x","value":2}
{"index":1,"time":1,"process":0,"type":"ok","f":"write","key":"x","value":2}
{"index":2,"time":2,"process":0,"type":"invoke","f":"cas","key":"x","value":[1,5]}
{"index":3,"time":3,"process":0,"type":"fail","f":"cas","key":"x","value":[1,5],"error":"mismatch","seen":2}
{"index":4,"time":4,"process":1,"type":"invoke","f":"read","key":"x","value":null}
{"index":5,"time":5,"process":1,"type":"ok","f":"read","key":"x","value":5}
)";
  for (const std::string model : {"read-your-writes", "strict-serializable", "register"})
    EXPECT_THAT(print_jsonl(minimised(text, model)), HasSubstr("[1,5]")) << model;
}

TEST_F(MinimiseFile, EveryModelIsMinimisedOrSaysThatItCannotBe) {
  std::set<std::string_view> known;
  for (const auto& [model, plant] : planted()) known.insert(model);
  for (const ConsistencyLevelInfo& level : list_consistency_levels()) known.insert(level.name);
  known.insert("multi-register");  // its transactions name their registers themselves
  for (const ModelInfo& model : list_models()) {
    if (known.contains(model.name)) continue;
    const Result<CheckReport> refused = check("", std::string(model.name));
    ASSERT_FALSE(refused.ok()) << model.name;
    EXPECT_THAT(refused.error().message, HasSubstr("cannot be minimised"));
  }
}

TEST_F(MinimiseFile, TransactionsNameTheirRegisters) {
  History history;
  for (int i = 0; i < 9; ++i) {
    const std::string write = R"([["w","x",)" + std::to_string(i) + "]]";
    tell(history, {}, i, "txn " + write + " " + write);
  }
  tell(history, {}, 10, R"(txn [["r","x",null]] [["r","x",5]])");
  EXPECT_FALSE(minimised(print_jsonl(history), "multi-register").empty());
}

// The same key and value in another database are others.
TEST_F(MinimiseFile, KeepsWhatWasReadApartByDatabase) {
  History history;
  tell(history, 1, 0, R"(txn [["w","x",1]] [["w","x",1]])");
  for (const std::string_view told :
       {R"(txn [["w","x",1]] [["w","x",1]])", R"(txn [["w","x",2]] [["w","x",2]])",
        R"(txn [["r","x",null]] [["r","x",1]])"})
    tell(history, 2, 0, told);
  const std::string left = print_jsonl(minimised(print_jsonl(history), "strict-serializable"));
  EXPECT_THAT(check(left, "strict-serializable", false)->findings.at(0).why, HasSubstr("G-single"));
}

}  // namespace
}  // namespace ordeal
