#include "checkers/formats/output_formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "checkers/formats/dbcop.h"
#include "checkers/formats/edn.h"
#include "checkers/formats/edn_print.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/jepsen_json.h"
#include "checkers/formats/jepsen_log.h"
#include "checkers/formats/jsonl.h"
#include "checkers/formats/plain_transactions.h"
#include "checkers/formats/plume.h"
#include "common/prng.h"
#include "tests/checkers/formats/table_text.h"
#include "tests/checkers/history_builder.h"

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using testing::HistoryBuilder;
using testing::table_text;

std::string text_of(const Result<PrintedHistory>& printed) {
  return printed.ok() ? printed->text : printed.error().message;
}

/// Words of all kinds, so that keywords, numbers and tags are met by what only looks like them.
std::string odd_word(Rng& rng) {
  static const std::vector<std::string> words = {"",      ":",     ":a",       "::a",
                                                 ":a b",  "a",     "x/y",      "12",
                                                 "-0",    "1.5",   "007",      "9223372036854775807",
                                                 "#",     "#set",  "#a",       "#_",
                                                 "##",    "#{",    "nil",      "true",
                                                 "2/3",   "\"",    "\\",       "\n\t\x01",
                                                 "ä€",    ":name", "a,b",      ";",
                                                 "\\a",   "[1 2",  "{:a ",     ":\"",
                                                 "'",     "@x",    "^y",       "9223372036854775808",
                                                 ":@",    ":a/1",  ":1",       ":a:",
                                                 ":#a",   ":a/b",  "\"12\"",   "\"\\\"12\\\"\"",
                                                 "\"a\"", "[1]",   "[12 nil]", "-a",
                                                 "-1",    "#1",    "#a/b/c"};
  return rng.pick(words);
}

Value odd_value(Rng& rng, int depth = 0) {
  switch (rng.below(depth < 3 ? 8 : 6)) {
    case 0:
      return {};
    case 1:
      return rng.chance(1, 2);
    case 2:
      return static_cast<std::int64_t>(rng.next());
    case 3:
      return rng.pick(std::vector<double>{
          0.1, -2.5, 1e300, -5e-324, 1e21, 123456789.5, std::numeric_limits<double>::infinity(),
          -std::numeric_limits<double>::infinity(), std::numeric_limits<double>::quiet_NaN()});
    case 4:
    case 5:
      return odd_word(rng);
    case 6: {
      Value::List list;
      for (std::uint64_t n = rng.below(4); n > 0; --n) list.push_back(odd_value(rng, depth + 1));
      return list;
    }
    default: {
      Value::Map map;
      for (std::uint64_t n = rng.below(4); n > 0; --n) map.emplace(odd_word(rng), odd_value(rng, depth + 1));
      return map;
    }
  }
}

TEST(EdnPrint, IsReadBackAsTheSame) {
  constexpr std::uint64_t kSeed = 21;
  Rng rng(kSeed);
  for (int i = 0; i < 20'000; ++i) {
    const Value value = odd_value(rng);
    std::string text;
    ASSERT_TRUE(append_edn(text, value).ok());
    const Result<std::vector<EdnForm>> again = parse_edn(text);
    ASSERT_TRUE(again.ok()) << text << ": " << again.error().message << ", seed " << kSeed;
    ASSERT_EQ(again->size(), 1u) << text << ", seed " << kSeed;
    ASSERT_EQ(again->front().value, value) << text << ", seed " << kSeed;
  }
}

TEST(EdnPrint, KeepsWhatEdnHasWordsFor) {
  std::string text;
  ASSERT_TRUE(
      append_edn(text, Value::List{":ok", "ok", Value::Map{{"0", 1}, {":from", 2}, {"a b", 3}},
                                   Value::Map{{"#set", Value::List{1, 2}}}, Value::Map{{"#inst", "2026"}}})
          .ok());
  EXPECT_EQ(text, R"([:ok "ok" {0 1, :from 2, "a b" 3} #{1 2} #inst "2026"])");
}

// Clojure's reader ends at what is no keyword.
TEST(EdnPrint, OnlyKeywordsThatEdnHasAreKeywords) {
  const auto printed = [](std::string_view value) {
    std::string text;
    EXPECT_TRUE(append_edn(text, Value(value)).ok());
    return text;
  };
  for (const std::string word :
       {":ok", ":timed-out", ":jepsen.os/debian", ":a.b/c?", ":*x*", ":+", ":1", ":a:b"})
    EXPECT_EQ(printed(word), word);
  for (const std::string word :
       {":@",  "::x", ":a/1", ":a/",   ":/a", ":/",  ":a/b/c", ":a:", ":a::b", ":a@b",
        ":a`", ":~",  ":a^b", ":a\\b", ":-1", ":.5", ":#a",    ":1a", ":ä",    ":a'"}) {
    EXPECT_EQ(printed(word), word.find('\\') == std::string::npos ? '"' + word + '"' : "\":a\\\\b\"");
  }
}

TEST(EdnPrint, RefusesWhatEdnCannotSay) {
  std::string text;
  EXPECT_EQ(append_edn(text, "\xff").error().message, "EDN cannot represent a string that is not UTF-8");
  Value deep;
  for (int i = 0; i < 70; ++i) deep = Value::List{deep};
  EXPECT_EQ(append_edn(text, deep).error().message, "nested deeper than 64");
}

/// Well-formed, with all members that an operation can have.
History random_history(Rng& rng) {
  History history;
  std::map<ProcessId, Op> open;
  std::int64_t next_process = 3;
  std::vector<ProcessId> processes = {ProcessId(0), ProcessId(1), ProcessId(2), kNemesisProcess};
  for (std::uint64_t n = rng.below(20); n > 0; --n) {
    const std::size_t who = rng.below(processes.size());
    const ProcessId process = processes[who];
    Op op;
    const auto at = open.find(process);
    if (at != open.end()) {
      op = at->second;
      op.type = rng.pick(std::vector<OpType>{OpType::kOk, OpType::kFail, OpType::kInfo});
      if (op.type != OpType::kOk) op.error = odd_word(rng);
      open.erase(at);
      if (op.type == OpType::kInfo && process != kNemesisProcess) processes[who] = ProcessId(next_process++);
    } else {
      op.f = rng.pick(std::vector<std::string>{"read", "a b", ":x", "::y", "ä"});
      if (process != kNemesisProcess) op.key = odd_value(rng);
      if (rng.chance(1, 3)) op.intended = Duration(static_cast<std::int64_t>(rng.below(1000)));
      if (rng.chance(1, 3)) op.extra.emplace("x" + odd_word(rng), odd_value(rng));
    }
    op.index = static_cast<std::int64_t>(history.size());
    op.time = milliseconds(static_cast<std::int64_t>(history.size()));
    op.process = process;
    op.value = odd_value(rng);
    if (rng.chance(1, 3)) op.node = NodeId(static_cast<std::uint32_t>(rng.between(1, 9)));
    if (rng.chance(1, 3)) op.session = rng.below(100);
    if (rng.chance(1, 3)) op.version = rng.below(100);
    if (rng.chance(1, 3)) op.attempt = rng.below(100);
    if (op.type == OpType::kInvoke) open[process] = op;
    history.push_back(op);
  }
  return history;
}

TEST(JepsenEdn, IsReadBackAsTheSameHistory) {
  constexpr std::uint64_t kSeed = 22;
  Rng rng(kSeed);
  for (int i = 0; i < 3'000; ++i) {
    const History history = random_history(rng);
    ASSERT_TRUE(check_well_formed(history).ok()) << check_well_formed(history).error().message;
    const auto printed = print_history(history, OutputFormat::kEdn);
    ASSERT_TRUE(printed.ok()) << printed.error().message << ", seed " << kSeed;
    const auto again = parse_edn_history(printed->text);
    ASSERT_TRUE(again.ok()) << again.error().message << "\n" << printed->text << ", seed " << kSeed;
    ASSERT_EQ(again->history, history) << printed->text << "\n"
                                       << print_jsonl(again->history) << ", seed " << kSeed;
    EXPECT_THAT(again->notes, ElementsAre());
  }
}

TEST(JepsenEdn, IsWhatJepsenWrites) {
  HistoryBuilder history;
  history.invoke(1, "cas", Value::List{1, 2});
  history.fail(1, "mismatch");
  Op fault = history.history().back();
  fault.index = 2;
  fault.process = kNemesisProcess;
  fault.type = OpType::kInvoke;
  fault.f = "start-kill";
  fault.key = {};
  fault.value = Value::Map{{"nodes", Value::List{"n1"}}};
  fault.error.clear();
  History all = history.history();
  all.push_back(fault);
  EXPECT_EQ(text_of(print_history(all, OutputFormat::kEdn)),
            "{:process 1, :type :invoke, :f :cas, :key \"x\", :value [1 2], :time 1000000, :index 0}\n"
            "{:process 1, :type :fail, :f :cas, :key \"x\", :value [1 2], :error :mismatch, :time 2000000, "
            ":index 1}\n"
            "{:process :nemesis, :type :info, :f :start-kill, :value {\"nodes\" [\"n1\"]}, :time 2000000, "
            ":index 2, :ordeal/type :invoke}\n");
}

TEST(JepsenEdn, IndependentValuesAreReadBackAsTheSame) {
  HistoryBuilder history("x");
  history.write(1, 5);
  history.key(7);
  history.read(1, 5);
  const auto printed = print_history(history.history(), OutputFormat::kEdnIndependent);
  ASSERT_TRUE(printed.ok()) << printed.error().message;
  EXPECT_THAT(printed->text, HasSubstr(":f :read, :value [7 5]"));
  for (const EdnValues values : {EdnValues::kPlain, EdnValues::kIndependent})
    EXPECT_EQ(parse_edn_history(printed->text, values)->history, history.history());
  history.key(Value());
  history.read(1, 5);
  EXPECT_THAT(text_of(print_history(history.history(), OutputFormat::kEdnIndependent)),
              HasSubstr("operation 4: it has no key"));
}

TEST(JepsenEdn, NamesTheOperationAndWhatItCannotSay) {
  HistoryBuilder history;
  history.write(1, 5);
  history[1].value = "\xff";
  EXPECT_EQ(text_of(print_history(history.history(), OutputFormat::kEdn)),
            "operation 1: EDN cannot represent a string that is not UTF-8");
  history[1].value = 5;
  history[1].version = UINT64_MAX;
  EXPECT_THAT(text_of(print_history(history.history(), OutputFormat::kEdn)),
              HasSubstr("operation 1: the version 18446744073709551615 does not fit"));
  history[1].version.reset();
  history[0].extra.emplace("time", 5);
  EXPECT_EQ(text_of(print_history(history.history(), OutputFormat::kEdn)),
            "operation 0: the extra member \"time\" has the same name as a standard member");
}

/// The same with 0 for the numbers that JSON has not.
Value with_json_numbers(Value value) {
  if (value.as_double() != nullptr && !std::isfinite(*value.as_double())) return 0;
  if (value.as_list() != nullptr) {
    for (Value& item : *value.as_list()) item = with_json_numbers(std::move(item));
  }
  if (value.as_map() != nullptr) {
    for (auto& [name, item] : *value.as_map()) item = with_json_numbers(std::move(item));
  }
  return value;
}

TEST(JepsenJsonPrint, IsReadBackAsTheSameHistory) {
  constexpr std::uint64_t kSeed = 25;
  Rng rng(kSeed);
  for (int i = 0; i < 3'000; ++i) {
    History history = random_history(rng);
    for (Op& op : history) {
      op.key = with_json_numbers(std::move(op.key));
      op.value = with_json_numbers(std::move(op.value));
      for (auto& [name, value] : op.extra) value = with_json_numbers(std::move(value));
    }
    const auto printed = print_history(history, OutputFormat::kJepsenJson);
    ASSERT_TRUE(printed.ok()) << printed.error().message << ", seed " << kSeed;
    const auto again = parse_jepsen_json(printed->text);
    ASSERT_TRUE(again.ok()) << again.error().message << "\n" << printed->text << ", seed " << kSeed;
    ASSERT_EQ(again->history, history) << printed->text << "\n"
                                       << print_jsonl(again->history) << ", seed " << kSeed;
    EXPECT_THAT(again->notes, ElementsAre());
  }
}

TEST(JepsenJsonPrint, IsWhatElleCliReads) {
  HistoryBuilder history{Value()};
  history.invoke(1, "txn", Value::List{Value::List{":append", "x", 1}, Value::List{":r", "y", Value()}});
  history.fail(1, "conflict");
  EXPECT_EQ(text_of(print_history(history.history(), OutputFormat::kJepsenJson)),
            "[{\"f\":\"txn\",\"index\":0,\"process\":1,\"time\":1000000,\"type\":\"invoke\",\"value\":"
            "[[\"append\",\"x\",1],[\"r\",\"y\",null]]},\n"
            "{\"error\":\"conflict\",\"f\":\"txn\",\"index\":1,\"process\":1,\"time\":2000000,"
            "\"type\":\"fail\",\"value\":[[\"append\",\"x\",1],[\"r\",\"y\",null]]}]\n");
  EXPECT_EQ(text_of(print_history({}, OutputFormat::kJepsenJson)), "[]\n");
}

TEST(JepsenJsonPrint, NamesTheOperationAndWhatItCannotSay) {
  HistoryBuilder history;
  history.write(1, 5);
  const auto error_with = [&history](const Value& value) {
    history[1].value = value;
    return text_of(print_history(history.history(), OutputFormat::kJepsenJson));
  };
  EXPECT_EQ(error_with(Value::List{std::numeric_limits<double>::infinity()}),
            "operation 1: JSON cannot represent the number inf");
  EXPECT_EQ(error_with(Value::Map{{"\xff", 1}}),
            "operation 1: JSON cannot represent a member name that is not UTF-8");
  EXPECT_EQ(error_with(Value::Map{{"base64", 1}}),
            "operation 1: a map whose only key is base64 would be read back as a string");
  Value deep;
  for (int i = 0; i < 63; ++i) deep = Value::List{deep};
  EXPECT_TRUE(parse_jepsen_json(error_with(deep)).ok());
  EXPECT_EQ(error_with(Value::List{deep}), "operation 1: nested deeper than 64");
  history[1].value = 5;
  history[1].extra.emplace("time", 5);
  EXPECT_EQ(text_of(print_history(history.history(), OutputFormat::kJepsenJson)),
            "operation 1: the extra member \"time\" has the same name as a standard member");
  history[1].extra.clear();
  history[1].version = UINT64_MAX;
  EXPECT_THAT(text_of(print_history(history.history(), OutputFormat::kJepsenJson)),
              HasSubstr("operation 1: ordeal/version 18446744073709551615 does not fit"));
}

TEST(ElleEdn, WordsAreKeywordsAndRegistersTransactions) {
  HistoryBuilder history("x");
  history.read(1, 7);
  history.cas(1, 7, 8);
  history.key(Value());
  history.invoke(2, "append-txn", Value::List{Value::List{"append", "k", 1}, Value::List{"r", "k", Value()}});
  const auto printed = print_history(history.history(), OutputFormat::kElleEdn);
  EXPECT_EQ(
      text_of(printed),
      "{:process 1, :type :invoke, :f :txn, :value [[:r \"x\" nil]], :time 1000000, :index 0}\n"
      "{:process 1, :type :ok, :f :txn, :value [[:r \"x\" 7]], :time 2000000, :index 1}\n"
      "{:process 1, :type :invoke, :f :txn, :value [[:r \"x\" nil] [:w \"x\" 8]], :time 3000000, :index 2}\n"
      "{:process 1, :type :ok, :f :txn, :value [[:r \"x\" 7] [:w \"x\" 8]], :time 4000000, :index 3}\n"
      "{:process 2, :type :invoke, :f :txn, :value [[:append \"k\" 1] [:r \"k\" nil]], :time 5000000, :index "
      "4}\n");
  const auto again = parse_edn_history(printed->text);
  ASSERT_TRUE(again.ok()) << again.error().message;
  EXPECT_EQ(text_of(print_history(again->history, OutputFormat::kElleEdn)), printed->text);
}

TEST(ElleEdn, ACasThatFailedIsAReadOfWhatItMet) {
  HistoryBuilder history("x");
  const auto mismatch = [&history](int process, const Value& expected) {
    history.invoke(process, "cas", Value::List{expected, 2});
    const std::size_t end = history.fail(process);
    history[end].error = "mismatch";
    return end;
  };
  history[mismatch(1, 1)].extra.emplace("seen", 5);
  const auto printed = print_history(history.history(), OutputFormat::kElleEdn);
  EXPECT_EQ(text_of(printed),
            "{:process 1, :type :invoke, :f :txn, :value [[:r \"x\" nil]], :time 1000000, :index 0}\n"
            "{:process 1, :type :ok, :f :txn, :value [[:r \"x\" 5]], :time 2000000, :index 1}\n");
  EXPECT_TRUE(printed->notes.empty());
  mismatch(1, 1);                                    // met nobody knows what
  history[mismatch(1, 1)].extra.emplace("seen", 1);  // met what it expected
  history.invoke(2, "cas", Value::List{1, 2});
  history.info(2);
  history.invoke(3, "cas", Value::List{1, 2});
  EXPECT_THAT(print_history(history.history(), OutputFormat::kElleEdn)->notes,
              ElementsAre("2 failed compare-and-sets saw a different value, and this fact was left out",
                          "2 compare-and-sets have an unknown outcome, and the values that they may have "
                          "seen were left out"));
}

TEST(ElleEdn, WarnsOfDeletes) {
  HistoryBuilder history{Value("r1")};
  history.invoke(1, "write", Value());
  EXPECT_THAT(print_history(history.history(), OutputFormat::kElleEdn)->notes,
              ::testing::Contains(::testing::HasSubstr("has deletes")));
}

TEST(ElleEdn, NamesTheOperationThatIsNoTransaction) {
  HistoryBuilder history{Value()};
  history.invoke(1, "enqueue", 5);
  EXPECT_EQ(text_of(print_history(history.history(), OutputFormat::kElleEdn)),
            "operation 0: enqueue of 5 is neither a list of [F KEY VALUE] nor a read, write or cas of a key");
}

/// A history of registers that Porcupine's lines can say.
History random_kv_history(Rng& rng) {
  HistoryBuilder history;
  int process = 0;
  for (std::uint64_t n = rng.below(20); n > 0; --n) {
    history.key("k" + std::to_string(rng.below(3)));
    const bool read = rng.chance(1, 2);
    const Value value = "v" + std::to_string(rng.below(9));
    history.invoke(process, read ? "read" : "write", read ? Value() : value);
    switch (rng.below(6)) {
      case 0:
        history.fail(process);
        break;
      case 1:
        history.info(process++);
        break;
      default:
        history.ok(process, read && rng.chance(1, 4) ? Value() : value);
        break;
    }
  }
  return history.history();
}

TEST(PorcupineKv, IsReadBackAsTheSameOperations) {
  constexpr std::uint64_t kSeed = 23;
  Rng rng(kSeed);
  for (int i = 0; i < 500; ++i) {
    const History history = random_kv_history(rng);
    const auto printed = print_history(history, OutputFormat::kPorcupineKv);
    ASSERT_TRUE(printed.ok()) << printed.error().message << ", seed " << kSeed;
    std::string expected;
    for (const Operation& operation : pair_operations(history)) {
      const Op& call = history[operation.invoke];
      const Op& completion = history[*operation.complete];
      if (completion.type == OpType::kFail) continue;
      if (completion.type == OpType::kInfo && call.f == "read") continue;
      expected += to_text(call.key) + call.f + to_text(call.value);
      if (completion.type == OpType::kOk) expected += to_text(completion.value);
      expected += '\n';
    }
    const auto again = parse_edn_history(printed->text);
    ASSERT_TRUE(again.ok()) << again.error().message << ", seed " << kSeed;
    std::string found;
    for (const Operation& operation : pair_operations(again->history)) {
      const Op& call = again->history[operation.invoke];
      found += to_text(call.key) + (call.f == "get" ? "read" : "write") + to_text(call.value);
      if (operation.complete) {
        const Value& value = again->history[*operation.complete].value;
        found += to_text(value == Value("") ? Value() : value);
      }
      found += '\n';
    }
    ASSERT_EQ(found, expected) << "seed " << kSeed;
  }
}

TEST(PorcupineKv, IsWhatPorcupineMatches) {
  HistoryBuilder history("x");
  history.write(1, "a");
  history.read(2, {});
  EXPECT_EQ(text_of(print_history(history.history(), OutputFormat::kPorcupineKv)),
            "{:process 1, :type :invoke, :f :put, :key \"x\", :value \"a\"}\n"
            "{:process 1, :type :ok, :f :put, :key \"x\", :value \"a\"}\n"
            "{:process 2, :type :invoke, :f :get, :key \"x\", :value nil}\n"
            "{:process 2, :type :ok, :f :get, :key \"x\", :value \"\"}\n");
}

// Porcupine would take "" for the answer that never came.
TEST(PorcupineKv, LeavesOutReadsWithoutAnAnswer) {
  HistoryBuilder history("x");
  history.write(1, "a");
  const std::string text = text_of(print_history(history.history(), OutputFormat::kPorcupineKv));
  history.invoke(2, "read", {});
  history.info(2);
  history.invoke(3, "read", {});
  const auto printed = print_history(history.history(), OutputFormat::kPorcupineKv);
  EXPECT_EQ(text_of(printed), text);
  EXPECT_THAT(printed->notes, ElementsAre("2 reads with an unknown outcome were left out"));
}

TEST(PorcupineKv, PorcupinesOwnLinesStayAsTheyAre) {
  const std::string text =
      "{:process 1, :type :invoke, :f :append, :key \"0\", :value \"a\"}\n"
      "{:process 2, :type :invoke, :f :get, :key \"0\", :value nil}\n"
      "{:process 2, :type :ok, :f :get, :key \"0\", :value \"\"}\n"
      "{:process 1, :type :ok, :f :append, :key \"0\", :value \"a\"}\n"
      "{:process 1, :type :invoke, :f :put, :key \"0\", :value \"\"}\n";
  EXPECT_EQ(text_of(print_history(parse_edn_history(text)->history, OutputFormat::kPorcupineKv)), text);
}

TEST(PorcupineKv, NamesTheOperationAndWhatItCannotSay) {
  const auto error_of = [](const Value& first, const Value& second) {
    HistoryBuilder history("x");
    history.write(1, first);
    history.write(1, second);
    return text_of(print_history(history.history(), OutputFormat::kPorcupineKv));
  };
  EXPECT_EQ(error_of("a", 5), "operation 2: the value 5 is an integer, but earlier ones were not");
  EXPECT_EQ(error_of("a", ""), "operation 2: the value is empty, which this format reads as absent");
  EXPECT_THAT(error_of("a", "b\""), HasSubstr("operation 2: the value \"b\"\" contains a quote"));
  EXPECT_EQ(error_of(Value::List{}, "a"), "operation 0: the value [] is not a string or an integer");
  HistoryBuilder history;
  history.cas(1, 1, 2);
  EXPECT_THAT(text_of(print_history(history.history(), OutputFormat::kPorcupineKv)),
              HasSubstr("operation 0: cas is not a read, write or append"));
  HistoryBuilder list;
  list.invoke(1, "append", 1);
  EXPECT_THAT(text_of(print_history(list.history(), OutputFormat::kPorcupineKv)),
              HasSubstr("operation 0: 1 is appended, but Porcupine can append only strings"));
}

/// A history of one register that Porcupine's etcd test can read.
History random_log_history(Rng& rng) {
  HistoryBuilder history{Value()};
  int next_process = 3;
  std::vector<std::pair<int, bool>> processes = {
      {0, false}, {1, false}, {2, false}};  // with an open operation
  for (std::uint64_t n = rng.below(30); n > 0; --n) {
    auto& [process, open] = processes[rng.below(3)];
    const auto value = static_cast<std::int64_t>(rng.below(5));
    if (!open) {
      const std::string f = rng.pick(std::vector<std::string>{"read", "write", "cas"});
      history.invoke(process, f, f == "read" ? Value() : f == "write" ? Value(value) : Value::List{value, 7});
    } else if (rng.chance(1, 4)) {
      const std::size_t end = history.info(process);
      history[end].error = "timed-out";
      process = next_process++;
    } else if (const std::size_t end = history.ok(process); history[end].f == "read") {
      history[end].value = rng.chance(1, 4) ? Value() : Value(value);
    } else if (history[end].f == "cas" && rng.chance(1, 2)) {
      history[end].type = OpType::kFail;
      history[end].error = "mismatch";
    }
    open = !open;
  }
  return history.history();
}

TEST(JepsenLogPrint, IsReadBackAsTheSameOperations) {
  constexpr std::uint64_t kSeed = 26;
  Rng rng(kSeed);
  for (int i = 0; i < 1'000; ++i) {
    History history = random_log_history(rng);
    const auto printed = print_history(history, OutputFormat::kJepsenLog);
    ASSERT_TRUE(printed.ok()) << printed.error().message << ", seed " << kSeed;
    EXPECT_THAT(printed->notes, ElementsAre());
    const auto again = parse_jepsen_log(printed->text);
    ASSERT_TRUE(again.ok()) << again.error().message << ", seed " << kSeed;
    for (Op& op : history) op.time = {};
    ASSERT_EQ(again->history, history) << printed->text << ", seed " << kSeed;
  }
}

TEST(JepsenLogPrint, LeavesOutWhatItCannotSay) {
  HistoryBuilder history("x");
  history.cas(1, 1, 2);
  history.invoke(2, "write", 3);
  history.fail(2);
  history.invoke(2, "cas", Value::List{1, 2});
  history[history.fail(2, "mismatch")].extra.emplace("seen", 2);
  history.invoke(2, "read");
  const auto printed = print_history(history.history(), OutputFormat::kJepsenLog);
  EXPECT_EQ(text_of(printed),
            "INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]\n"
            "INFO  jepsen.util - 1\t:ok\t:cas\t[1 2]\n"
            "INFO  jepsen.util - 2\t:invoke\t:cas\t[1 2]\n"
            "INFO  jepsen.util - 2\t:fail\t:cas\t[1 2]\n"
            "INFO  jepsen.util - 2\t:invoke\t:read\tnil\n");
  EXPECT_THAT(printed->notes, ElementsAre("1 failed operations were left out",
                                          "1 values seen by failed compare-and-sets were left out",
                                          "the key of all operations, \"x\", was left out"));
}

TEST(JepsenLogPrint, NamesTheOperationAndWhatItCannotSay) {
  const auto error_of = [](const Value& second_key, const std::string& f, const Value& value) {
    HistoryBuilder history("x");
    history.write(1, 5);
    history.key(second_key);
    history.invoke(1, f, value);
    return text_of(print_history(history.history(), OutputFormat::kJepsenLog));
  };
  EXPECT_EQ(error_of("y", "read", {}),
            "operation 2: its key is \"y\" and other operations have the key \"x\", but this format has no "
            "keys. Convert to edn-independent, or convert one key at a time");
  EXPECT_EQ(error_of("x", "enqueue", 5),
            "operation 2: enqueue of 5 is not a read, write or cas of a register");
  for (const Value& odd : {Value(), Value("a"), Value(-1)}) {
    EXPECT_THAT(error_of("x", "write", odd),
                HasSubstr("operation 2: " + to_text(odd) + " is not a non-negative integer"));
    EXPECT_THAT(error_of("x", "cas", Value::List{odd, 1}), HasSubstr("is not a non-negative integer"));
  }
}

TEST(OutputFormats, AnUnknownNameListsTheKnown) {
  EXPECT_EQ(parse_output_format_name("xml").error().message,
            "unknown output format \"xml\". Choose one of jsonl, edn, edn-independent, elle-edn, "
            "jepsen-json, jepsen-log, porcupine-kv, plume, awdit, dbcop, cobra");
  for (const OutputFormatInfo& info : list_output_formats())
    EXPECT_EQ(*parse_output_format_name(info.name), info.format);
}

}  // namespace
}  // namespace ordeal
