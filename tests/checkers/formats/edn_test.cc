#include "checkers/formats/edn.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>
#include <set>

#include "checkers/formats/edn_print.h"
#include "checkers/formats/edn_text.h"
#include "common/long_number.h"
#include "common/prng.h"

namespace ordeal {
namespace {

using ::testing::HasSubstr;

Value one(std::string_view text) {
  const Result<std::vector<EdnForm>> forms = parse_edn(text);
  EXPECT_TRUE(forms.ok()) << forms.error().message;
  if (!forms.ok() || forms->size() != 1) return "not one form";
  return forms->front().value;
}

std::string edn_error(std::string_view text) {
  const Result<std::vector<EdnForm>> forms = parse_edn(text);
  return forms.ok() ? "no error" : forms.error().message;
}

TEST(EdnText, ReadsEveryKind) {
  EXPECT_EQ(one("nil"), Value());
  EXPECT_EQ(one("true"), Value(true));
  EXPECT_EQ(one("-12"), Value(-12));
  EXPECT_EQ(one("+12N"), Value(12));
  EXPECT_EQ(one("1.5e3"), Value(1500));
  EXPECT_EQ(one("1.5e-3"), Value(0.0015));
  EXPECT_EQ(one("2.5M"), Value(2.5));
  EXPECT_EQ(one("2/3"), Value("2/3"));
  EXPECT_EQ(one(":timed-out"), Value(":timed-out"));
  EXPECT_EQ(one("some.ns/symbol"), Value("some.ns/symbol"));
  EXPECT_EQ(one(R"("a\tb\u00e9\"")"), Value("a\tb\xc3\xa9\""));
  EXPECT_EQ(one("\\a"), Value("a"));
  EXPECT_EQ(one("\\newline"), Value("\n"));
  EXPECT_EQ(one("[\\backspace \\formfeed]"), Value(Value::List{"\b", "\f"}));
  EXPECT_EQ(one("\\u0041"), Value("A"));
  EXPECT_EQ(one("\\("), Value("("));
  EXPECT_EQ(one("[1 (2 3), nil]"), Value(Value::List{1, Value::List{2, 3}, Value()}));
  EXPECT_EQ(one("{:a 1, \"b\" 2, 3 4}"), Value(Value::Map{{":a", 1}, {"b", 2}, {"3", 4}}));
  EXPECT_EQ(one("#{1 2}"), Value(Value::Map{{"#set", Value::List{1, 2}}}));
  EXPECT_EQ(one("#{2 1}"), one("#{1 2}")) << "a set has no order";
  EXPECT_EQ(one("[0x5a07e868 -0X10 0 -0 0.5]"), Value(Value::List{0x5a07e868, -16, 0, 0, 0.5}));
  EXPECT_EQ(one("#inst \"2026\""), Value(Value::Map{{"#inst", "2026"}}));
  EXPECT_EQ(one("##-Inf"), Value(-std::numeric_limits<double>::infinity()));
}

TEST(EdnText, SkipsCommentsAndDiscards) {
  EXPECT_EQ(one("; a comment\n [1 #_ [2 3] #_#_ 4 5 6 ; another\n]"), Value(Value::List{1, 6}));
}

TEST(EdnText, MetadataSaysNothing) {
  EXPECT_EQ(one("^{:line 3} [1]"), one("[1]"));
  EXPECT_EQ(one("[^:private x ^String ^int y]"), one("[x y]"));
  EXPECT_EQ(edn_error("^{:line 3}"), "line 1: unexpected end of input, expected a form after the metadata");
}

TEST(EdnText, IntegersBeyond64BitsKeepEveryDigit) {
  EXPECT_NE(one("9223372036854775808"), one(R"("9223372036854775808")"));
  EXPECT_EQ(one("9223372036854775808"), long_number("9223372036854775808"));
  EXPECT_EQ(one("-9223372036854775809N"), long_number("-9223372036854775809"));
  EXPECT_EQ(one("0x10000000000000000"), Value("0x10000000000000000"));
}

TEST(EdnText, ACharacterMayBeWrittenInTwoHalves) {
  EXPECT_EQ(one(R"("a\ud83d\ude00b")"), one("\"a\xf0\x9f\x98\x80"
                                            "b\""));
  EXPECT_EQ(one(R"("\uD83D\uDE01")"), Value("\xf0\x9f\x98\x81"));
  EXPECT_EQ(one(R"("\udbff\udfff")"), Value("\xf4\x8f\xbf\xbf"));
}

// Java's strings may have them alone, and then they are different strings, too.
TEST(EdnText, AHalfThatStandsAloneIsItself) {
  const std::vector<std::string> texts = {R"("\ud83d")",       R"("\ude00")",        R"("\ud83e")",
                                          R"("\ufffd")",       R"("\ud83d\u0041")",  R"("\ud83d\ud83d")",
                                          R"("\ude00\ud83d")", R"("\ud83dx\ude00")", "\\ud83f"};
  std::set<Value> values;
  for (const std::string& text : texts) {
    EXPECT_TRUE(values.insert(one(text)).second) << text;
    std::string again;
    ASSERT_TRUE(append_edn(again, one(text)).ok()) << text;
    EXPECT_EQ(one(again), one(text)) << again;
  }
}

TEST(EdnText, DecimalsAreExact) {
  EXPECT_EQ(one("9007199254740993M"), Value(std::int64_t{9007199254740993}));
  EXPECT_EQ(one("9007199254740993.00M"), Value(std::int64_t{9007199254740993}));
  EXPECT_EQ(one("0.10M"), Value(0.1)) << "what floating point has";
  EXPECT_EQ(one("0.1000000000000000055M"), long_number("0.1000000000000000055"));
  EXPECT_EQ(one("-12.345678901234567890M"), long_number("-12.34567890123456789"));
  EXPECT_EQ(one("123456789012345678901M"), one("123456789012345678901N"));
  EXPECT_EQ(one("1E+20M"), long_number("100000000000000000000"));
  EXPECT_EQ(one("1e-400M"), Value("1e-400"));
  EXPECT_NE(one("1e-400M"), one("1e-401M"));
  EXPECT_EQ(edn_error("1.2.3M"), "line 1: 1.2.3M is not a number");
}

TEST(EdnText, KindsOfKeysAreKept) {
  const Value map =
      one(R"({1 :a, "1" :b, nil :c, "nil" :d, [1 "x"] :e, "[1 \"x\"]" :f, "\"1\"" :g, 1.5 :h})");
  ASSERT_NE(map.as_map(), nullptr);
  EXPECT_EQ(map.as_map()->size(), 8u);
  ASSERT_NE(map.find("1"), nullptr);
  EXPECT_EQ(*map.find("1"), Value(":a"));
  std::string again;
  ASSERT_TRUE(append_edn(again, map).ok());
  EXPECT_EQ(one(again), map) << again;
  EXPECT_THAT(again, HasSubstr("1 :a"));
  EXPECT_THAT(again, HasSubstr("\"1\" :b"));
  EXPECT_EQ(edn_error("{1 2, 1.0 3}"), "line 1: duplicate key 1");
}

TEST(EdnText, NamesTheLineOfWhatIsWrong) {
  EXPECT_EQ(edn_error("[1\n2"), "line 2: unexpected end of input, expected ']'");
  EXPECT_EQ(edn_error("\n)"), "line 2: unmatched ')'");
  EXPECT_EQ(edn_error("{:a}"), "line 1: unmatched '}'");
  EXPECT_EQ(edn_error("{:a 1 :a 2}"), "line 1: duplicate key :a");
  EXPECT_EQ(edn_error("\"abc"), "line 1: unexpected end of input, expected '\"'");
  EXPECT_EQ(edn_error("\"\\q\""), "line 1: unknown escape in a string");
  EXPECT_EQ(edn_error("\"\\u00g0\""), "line 1: expected four hexadecimal digits after \\u");
  EXPECT_EQ(edn_error("12x"), "line 1: 12x is not a number");
  EXPECT_EQ(edn_error("0x"), "line 1: 0x is not a 64-bit number");
  EXPECT_EQ(edn_error("0x-1"), "line 1: 0x-1 is not a 64-bit number");
  EXPECT_EQ(edn_error("-017"), "line 1: -017 begins with a zero, but octal numbers are not supported");
  EXPECT_EQ(edn_error("#{1 2 1}"), "line 1: duplicate element 1 in a set");
  EXPECT_EQ(edn_error("1e999"), "line 1: 1e999 does not fit into 64 bits");
  EXPECT_EQ(edn_error(":"), "line 1: expected a name after ':'");
  EXPECT_EQ(edn_error("#"), "line 1: unexpected end of input, expected a tag");
  EXPECT_EQ(edn_error("##Nothing"), "line 1: ##Nothing is not ##Inf, ##-Inf or ##NaN");
  EXPECT_EQ(edn_error("\\"), "line 1: unexpected end of input, expected a character");
  EXPECT_EQ(edn_error("\xff"), "line 1: the text is not UTF-8");
  EXPECT_EQ(edn_error(std::string_view("a\0b", 3)), "line 1: a control character outside of a string");
}

TEST(EdnText, BoundsNesting) {
  for (const std::string_view opening : {"[", "{", "#{", "#a ", "#_", "("}) {
    std::string text;
    for (int i = 0; i < 200'000; ++i) text += opening;
    EXPECT_THAT(edn_error(text), HasSubstr("nested deeper than 64")) << opening;
  }
}

TEST(EdnText, SurvivesDamage) {
  constexpr std::uint64_t kSeed = 5;
  Rng rng(kSeed);
  const std::string text =
      R"([{:process 1, :type :ok, :f :cas, :value [1 #{2 \a} "x\n"] :t #inst "1"} #_ 3 4.5e6 nil])";
  for (int i = 0; i < 50'000; ++i) {
    std::string damaged = text.substr(0, text.size() - rng.below(8));
    for (std::uint64_t n = rng.below(4); n > 0; --n) {
      damaged[rng.below(damaged.size())] =
          static_cast<char>(rng.pick(std::vector<int>{'[', '}', '"', '\\', '#', '_', ':', 0, 255, ' '}));
    }
    const Result<std::vector<EdnForm>> forms = parse_edn(damaged);
    if (!forms.ok()) {
      ASSERT_FALSE(forms.error().message.empty()) << "seed " << kSeed;
    }
  }
}

ParsedHistory history_of(std::string_view text, EdnValues values = EdnValues::kPlain) {
  Result<ParsedHistory> parsed = parse_edn_history(text, values);
  EXPECT_TRUE(parsed.ok()) << parsed.error().message;
  return parsed.ok() ? *std::move(parsed) : ParsedHistory();
}

std::string history_error(std::string_view text) {
  const Result<ParsedHistory> parsed = parse_edn_history(text);
  return parsed.ok() ? "no error" : parsed.error().message;
}

TEST(Edn, ReadsAnOperation) {
  const ParsedHistory parsed = history_of(
      "[{:process 3, :type :info, :f :cas, :value [1 2], :time 17, :index 0, :error :timed-out, :ext {:a "
      "1}}]");
  ASSERT_EQ(parsed.history.size(), 1u);
  const Op& op = parsed.history[0];
  EXPECT_EQ(op.process, ProcessId(3));
  EXPECT_EQ(op.type, OpType::kInfo);
  EXPECT_EQ(op.f, "cas");
  EXPECT_EQ(op.value, Value(Value::List{1, 2}));
  EXPECT_EQ(op.time, nanoseconds(17));
  EXPECT_EQ(op.error, "timed-out");
  EXPECT_EQ(op.extra, (Value::Map{{"ext", Value::Map{{":a", 1}}}}));
}

TEST(Edn, ReadsVectorsListsLinesAndRecords) {
  const std::string op = "{:process 0, :type :invoke, :f :read, :value nil}";
  for (const std::string& text : {"[" + op + "\n" + op + "]", "(" + op + op + ")", op + "\n" + op,
                                  "#jepsen.history.Op" + op + "\n#jepsen.history.Op" + op}) {
    EXPECT_EQ(history_of(text).history.size(), 2u) << text;
  }
}

TEST(Edn, CountsPositionsAndKeepsAnotherIndex) {
  const ParsedHistory parsed = history_of("{:process 0, :type :invoke, :f :read, :value nil, :index 40}");
  EXPECT_EQ(parsed.history[0].index, 0);
  EXPECT_EQ(parsed.history[0].extra, (Value::Map{{"source-index", 40}}));
}

TEST(Edn, RaisesTimesThatGoBack) {
  const ParsedHistory parsed = history_of(
      "{:process 0, :type :invoke, :f :read, :value nil, :time 9}"
      "{:process 0, :type :ok, :f :read, :value nil, :time 7}");
  EXPECT_EQ(parsed.history[1].time, nanoseconds(9));
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre(HasSubstr("1 timestamps are out of order")));
  EXPECT_TRUE(check_well_formed(parsed.history).ok());
}

std::string timed(std::int64_t time, int process, std::string_view rest) {
  return "{:time " + std::to_string(time) + ", :process " + std::to_string(process) + ", " +
         std::string(rest) + "}\n";
}

TEST(Edn, LogsOneBehindTheOtherAreOrderedByTime) {
  const std::string one_client =
      timed(30, 1, ":type :invoke, :f :read, :value nil") + timed(40, 1, ":type :ok, :f :read, :value nil");
  const std::string other =
      timed(10, 2, ":type :invoke, :f :write, :value 5") + timed(20, 2, ":type :ok, :f :write, :value 5");
  const ParsedHistory parsed = history_of(one_client + other);
  ASSERT_EQ(parsed.history.size(), 4u);
  EXPECT_EQ(parsed.history[0].f, "write");
  EXPECT_EQ(parsed.history[2].f, "read");
  EXPECT_EQ(parsed.history[2].index, 2);
  EXPECT_EQ(parsed.history[2].extra, (Value::Map{{"source-index", 0}})) << "where it stands in the file";
  EXPECT_TRUE(check_well_formed(parsed.history).ok());
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre(HasSubstr("sorted by time")));
}

// Nothing says that one was over before the other began.
TEST(Edn, WhatBeginsWhenAnotherEndsOverlapsIt) {
  const std::string one_client =
      timed(10, 1, ":type :invoke, :f :write, :value 5") + timed(20, 1, ":type :ok, :f :write, :value 5");
  const std::string other =
      timed(5, 2, ":type :invoke, :f :read, :value nil") + timed(9, 2, ":type :ok, :f :read, :value nil") +
      timed(20, 2, ":type :invoke, :f :read, :value nil") + timed(30, 2, ":type :ok, :f :read, :value nil");
  const History history = history_of(one_client + other).history;
  ASSERT_EQ(history.size(), 6u);
  EXPECT_EQ(history[3].process, ProcessId(2));
  EXPECT_EQ(history[4].process, ProcessId(1));
}

TEST(Edn, RefusesTimesThatAreNoOrder) {
  const auto write = [](std::int64_t from, std::int64_t to, int process) {
    return timed(from, process, ":type :invoke, :f :write, :value 5") +
           timed(to, process, ":type :ok, :f :write, :value 5");
  };
  EXPECT_THAT(history_error(write(30, 40, 0) + write(10, 20, 0)),
              HasSubstr("give each client its own process"));
  EXPECT_THAT(history_error(write(10, 20, 1) + write(20, 30, 1) + write(10, 20, 2) + write(20, 30, 2)),
              HasSubstr("processes 1 and 2 both complete one operation and invoke another at 20 ns"));
  EXPECT_THAT(history_error(write(30, 40, 1) + write(10, 20, 2) + "{:process 3, :type :invoke, :f :read}"),
              HasSubstr("some operations have none"));
}

TEST(Edn, AnIndexIsAnOrderWhateverTheTimesSay) {
  const std::string rest = ":type :invoke, :f :read, :value nil, :index ";
  const ParsedHistory parsed = history_of(timed(9, 1, rest + "0") + timed(7, 2, rest + "1"));
  EXPECT_EQ(parsed.history[0].process, ProcessId(1));
  EXPECT_EQ(parsed.history[1].time, nanoseconds(9));
  EXPECT_THAT(parsed.notes,
              ::testing::ElementsAre(HasSubstr("1 timestamps are out of order. The order of the index")));
  EXPECT_THAT(history_error(timed(9, 1, rest + "3") + timed(7, 2, rest + "1")),
              HasSubstr("the index decreases from 3 to 1. Sort the operations by index"));
  EXPECT_THAT(history_error(timed(9, 1, rest + "3") + timed(7, 2, rest + "3")),
              HasSubstr("the index 3 appears twice"));
}

// As in Elle's examples.
TEST(Edn, OperationsWithoutAProcessAreOfOneEach) {
  const std::string read = "{:type :invoke, :f :read, :value nil}";
  const ParsedHistory parsed =
      history_of(read +
                 "{:type :invoke, :f :write, :value 7} {:type :invoke, :f :write, :value 8}"
                 "{:type :ok, :f :write, :value 8} {:type :ok, :f :write, :value 7}"
                 "{:type :ok, :f :read, :value 7}" +
                 read);
  std::vector<std::int64_t> processes;
  for (const Op& op : parsed.history) processes.push_back(op.process.value());
  EXPECT_THAT(processes, ::testing::ElementsAre(0, 1, 2, 2, 1, 0, 3));
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre(HasSubstr("have no process")));
  EXPECT_THAT(history_error(read + read + "{:type :ok, :f :read, :value 7}"),
              HasSubstr("it could complete operation 0 or 1, because no operation has a process. Give every "
                        "operation a process"));
  EXPECT_THAT(history_error("{:type :ok, :f :read, :value 7}" + read),
              HasSubstr("this completion has no matching invocation"));
  EXPECT_THAT(history_error(read + "{:process 1, :type :ok, :f :read, :value 7}"),
              HasSubstr("it has process 1, but earlier operations have no process"));
}

TEST(Edn, GivesTheNemesisInvocations) {
  const std::string info = "{:process :nemesis, :type :info, :f :start, :value nil}";
  const ParsedHistory parsed = history_of(info + info + info);
  ASSERT_EQ(parsed.history.size(), 3u);
  EXPECT_EQ(parsed.history[0].type, OpType::kInvoke);
  EXPECT_EQ(parsed.history[1].type, OpType::kInfo);
  EXPECT_EQ(parsed.history[2].type, OpType::kInvoke);
  EXPECT_TRUE(check_well_formed(parsed.history).ok());
}

TEST(Edn, AListWithoutAnFIsATransaction) {
  const ParsedHistory parsed = history_of("{:process 0, :type :invoke, :value [[:append 4 2]]}");
  EXPECT_EQ(parsed.history[0].f, "txn");
}

TEST(Edn, SplitsIndependentValues) {
  const ParsedHistory parsed =
      history_of("{:process 0, :type :invoke, :f :cas, :value [7 [1 2]]}", EdnValues::kIndependent);
  EXPECT_EQ(parsed.history[0].key, Value(7));
  EXPECT_EQ(parsed.history[0].value, Value(Value::List{1, 2}));
}

// Nothing has a value when it is read: [7 nil] can only be a key and none.
TEST(Edn, TakesApartWhatReadsShowToBeIndependent) {
  const std::string write = "{:process 0, :type :invoke, :f :write, :value [7 1]}\n";
  const std::string read = "{:process 1, :type :invoke, :f :read, :value [7 nil]}\n";
  const ParsedHistory parsed =
      history_of("{:process :nemesis, :type :info, :f :start, :value nil}\n" + write + read);
  EXPECT_EQ(parsed.history[1].key, Value(7));
  EXPECT_EQ(parsed.history[1].value, Value(1));
  EXPECT_EQ(parsed.history[2].key, Value(7));
  EXPECT_EQ(parsed.history[2].value, Value());
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre(HasSubstr("jepsen.independent")));
  for (const std::string plain : {"{:process 1, :type :invoke, :f :read, :value nil}",
                                  "{:process 1, :type :invoke, :f :read, :key x, :value [7 nil]}"}) {
    EXPECT_EQ(history_of(write + plain).history[0].value, Value(Value::List{7, 1})) << plain;
  }
  const ParsedHistory mixed = history_of(write + read + "{:process 2, :type :invoke, :f :read, :value nil}");
  EXPECT_EQ(mixed.history[1].key, Value(7));
  EXPECT_EQ(mixed.history[2].key, Value()) << "it is about none of the keys";
}

constexpr std::string_view kOk = "{:process 0, :type :ok, ";

/// The same operation as it is asked for and as it is answered.
std::string both(const std::string& rest, const std::string& answer = ":ok") {
  return "{:process 0, :type :invoke, " + rest + "}\n{:process 0, :type " + answer + ", " + rest + "}\n";
}

// Who asks for a lock, or what a queue holds, gives no value either; a compare-and-set has two.
TEST(Edn, TakesApartWhatAnyQuestionShowsToBeIndependent) {
  for (const std::string& history :
       {both(":f :acquire, :value [7 nil]"),
        both(":f :write, :value [7 1]") + both(":f :cas, :value [7 [1 2]]"),
        both(":f :enqueue, :value [7 1]") + both(":f :dequeue, :value [7 nil]")}) {
    for (const Op& op : history_of(history).history) EXPECT_EQ(op.key, Value(7)) << history;
  }
  for (const std::string& plain : {both(":f :write, :value [7 nil]"), both(":f :cas, :value [7 nil]"),
                                   both(":f :cas, :value [[1 2] [3 4]]"), both(":f :add, :value [7 nil]")})
    EXPECT_EQ(history_of(plain).history[0].key, Value()) << plain;
}

TEST(Edn, AnAnswerWithoutAValueIsAboutTheKeyThatWasAskedFor) {
  const std::string text =
      "{:process 0, :type :invoke, :f :read, :value [7 nil]}\n{:process 0, :type :fail, :f :read, :value "
      "nil}";
  for (const EdnValues values : {EdnValues::kPlain, EdnValues::kIndependent}) {
    const ParsedHistory parsed = history_of(text, values);
    EXPECT_EQ(parsed.history[1].key, Value(7));
    EXPECT_EQ(parsed.history[1].value, Value());
    const std::string cas = "{:process 1, :type :invoke, :f :cas, :value [1 [1 2]]}\n";
    const std::string read = "{:process 0, :type :invoke, :f :read, :value [7 nil]}\n";
    const ParsedHistory bare = history_of(cas + "{:process 1, :type :ok, :f :cas, :value [1 2]}\n" + read +
                                              "{:process 0, :type :info, :f :read, :value :timeout}",
                                          values);
    EXPECT_EQ(bare.history[1].key, Value(1));
    EXPECT_EQ(bare.history[1].value, Value(Value::List{1, 2}));
    EXPECT_EQ(bare.history[3].key, Value(7));
  }
}

// Elle's own examples are answers alone.
TEST(Edn, AnswersAloneGetInvocations) {
  const std::string ok(kOk);
  const ParsedHistory parsed =
      history_of(ok + ":f nil, :value [[:append :x 1] [:r :y [1]]]}\n" + ok +
                 ":value [[:r :y nil]]}\n{:process 1, :type :ok, :value [[:append :y 1]]}");
  EXPECT_TRUE(check_well_formed(parsed.history).ok());
  ASSERT_EQ(parsed.history.size(), 6U);
  std::string types;
  for (const Op& op : parsed.history) types += op.type == OpType::kInvoke ? 'i' : 'o';
  EXPECT_EQ(types, "iioioo") << "whoever could have been at work was";
  EXPECT_EQ(to_text(parsed.history[0].value), R"([[":append" ":x" 1] [":r" ":y" nil]])");
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre(HasSubstr("the history has no invocations")));
}

TEST(Edn, AProcessWithoutInvocationsGoesOnUnderAnotherNumber) {
  std::string text;
  for (const char* const type : {"ok", "info", "ok"})
    text += std::string("{:process 0, :type :") + type + ", :value [[:append :x " +
            std::to_string(text.size()) + "]]}\n";
  const ParsedHistory parsed = history_of(text);
  EXPECT_TRUE(check_well_formed(parsed.history).ok());
  EXPECT_EQ(parsed.history.back().process, ProcessId(1));
}

TEST(Edn, TransactionsAndDeletesHaveOtherNames) {
  const ParsedHistory forks =
      history_of(both(":f :write, :value [[:w 0 1]]") + both(":f :read, :value [[:r 0 1]]"));
  for (const Op& op : forks.history) EXPECT_EQ(op.f, "txn");
  const ParsedHistory deletes = history_of(both(":f :delete, :key 1"));
  for (const Op& op : deletes.history) EXPECT_EQ(op.f, "write");
  EXPECT_EQ(history_of(both(":f :delete, :value 3")).history[0].f, "delete") << "an element of something";
  const std::string asked = "{:process 0, :type :invoke, :f :delete, :value ";
  const std::string answered = "}\n{:process 0, :type :ok, :f :delete, :value ";
  for (const std::string& values : {asked + "nil" + answered + "true}", asked + "3" + answered + "nil}"})
    EXPECT_TRUE(check_well_formed(history_of(values).history).ok()) << values;
}

TEST(Edn, NamesTheLineAndWhatWasExpected) {
  EXPECT_EQ(history_error("\n[1]"),
            "line 2: expected a map, such as {:process 0, :type :invoke, :f :read, :value nil}, but found 1");
  EXPECT_EQ(history_error("{:process 1 :type :ok :f :read} {:type :ok :f :read}"),
            "line 1: :process is missing, expected a non-negative integer or :nemesis");
  EXPECT_EQ(history_error("[{:process -1 :type :ok :f :read}]"),
            "line 1: :process is -1, expected a non-negative integer or :nemesis");
  EXPECT_EQ(history_error("[{:process 1 :type :done :f :read}]"),
            "line 1: :type is \":done\", expected :invoke, :ok, :fail or :info");
  EXPECT_EQ(history_error("{:process 1 :type :invoke :f :read :time 0.5}"),
            "line 1: :time is 0.5, expected a whole number of nanoseconds");
  EXPECT_EQ(history_error("[{:process 1 :type :ok}]"), "line 1: :f is missing, expected a keyword");
  EXPECT_EQ(history_error("[{:process 1 :type :ok :f :read}"),
            "line 1: unexpected end of input, expected ']'");
  EXPECT_EQ(history_error("[] []"), "line 1: unexpected text after the end of the history");
}

}  // namespace
}  // namespace ordeal
