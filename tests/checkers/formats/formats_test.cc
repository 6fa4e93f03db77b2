#include "checkers/formats/formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/formats/edn_text.h"
#include "checkers/formats/jepsen_log.h"

namespace ordeal {
namespace {

using ::testing::HasSubstr;

TEST(Formats, TellsThemApart) {
  EXPECT_EQ(detect_format("{\"index\":0"), HistoryFormat::kJsonl);
  EXPECT_EQ(detect_format("\n { \"index\":0"), HistoryFormat::kJsonl);
  EXPECT_EQ(detect_format(""), HistoryFormat::kJsonl);
  EXPECT_EQ(detect_format("{:process 0"), HistoryFormat::kEdn);
  EXPECT_EQ(detect_format("; a comment\n[{:process 0"), HistoryFormat::kEdn);
  EXPECT_EQ(detect_format("({:type :invoke"), HistoryFormat::kEdn);
  EXPECT_EQ(detect_format("#jepsen.history.Op{:index 0"), HistoryFormat::kEdn);
  EXPECT_EQ(detect_format("[{\"process\":0"), HistoryFormat::kJepsenJson);
  EXPECT_EQ(detect_format(" [\n {\n  \"type\":"), HistoryFormat::kJepsenJson);
  EXPECT_EQ(detect_format("{\n  \"ClientId\": 1"), HistoryFormat::kEtcd);
  EXPECT_EQ(detect_format("INFO  jepsen.util - 0\t:invoke\t:read\tnil"), HistoryFormat::kJepsenLog);
  EXPECT_EQ(detect_format("starting\nINFO  jepsen.util - 0\t:invoke\t:read\tnil"), HistoryFormat::kJepsenLog);
  EXPECT_EQ(detect_format("INFO [jepsen worker 1] jepsen.print: 0\t:invoke\t:read\tnil"),
            HistoryFormat::kJepsenLog);
  EXPECT_EQ(detect_format("0\t:invoke\t:read\tnil\n"), HistoryFormat::kJepsenLog);
  EXPECT_EQ(detect_format("0 :smile: this is no history\n"), std::nullopt);
  EXPECT_EQ(detect_format("\xef\xbb\xbf{:process 0"), HistoryFormat::kEdn);
  EXPECT_EQ(detect_format("<html>"), std::nullopt);
  EXPECT_EQ(detect_format("INFO  jepsen.util - all clients are done\n"), std::nullopt);
  EXPECT_EQ(detect_format(std::string_view("\x7f"
                                           "ELF\0\0",
                                           6)),
            std::nullopt);
}

TEST(Formats, JsonLinesWithoutAnIndexAreJepsens) {
  const std::string jepsen = R"({"type":"invoke","process":0,"f":"read","value":null})";
  EXPECT_EQ(detect_format(jepsen + "\n" + jepsen + "\n"), HistoryFormat::kJepsenJson);
  EXPECT_EQ(detect_format(R"({"type":"ok","process":0,"time":1,"index":0,"value":[["r",1,2]]})"),
            HistoryFormat::kJepsenJson)
      << "no f";
  EXPECT_EQ(detect_format(R"({"type":"ok","process":0,"time":1,"index":0,"f":"read"})"),
            HistoryFormat::kJsonl);
  EXPECT_EQ(detect_format(R"({"index":0,"value":1})"), HistoryFormat::kJsonl);
}

TEST(Formats, NamesLeadBack) {
  for (const FormatInfo& info : list_formats()) {
    EXPECT_EQ(*parse_format_name(info.name), info.format);
    EXPECT_EQ(to_text(info.format), info.name);
  }
}

TEST(Formats, AnUnknownNameListsTheKnown) {
  const Result<HistoryFormat> format = parse_format_name("xml");
  ASSERT_FALSE(format.ok());
  EXPECT_EQ(format.error().message,
            "unknown format \"xml\". Choose one of jsonl, edn, edn-independent, jepsen-json, jepsen-log, "
            "plume, awdit, dbcop, dbcop-json, dbcop-text, cobra, etcd");
}

ParsedHistory log(std::string_view text) {
  Result<ParsedHistory> parsed = parse_jepsen_log(text);
  EXPECT_TRUE(parsed.ok()) << parsed.error().message;
  return parsed.ok() ? *std::move(parsed) : ParsedHistory();
}

std::string log_error(std::string_view text) {
  const Result<ParsedHistory> parsed = parse_jepsen_log(text);
  return parsed.ok() ? "no error" : parsed.error().message;
}

TEST(JepsenLog, AFailedCasMetAnotherValue) {
  const ParsedHistory parsed =
      log("INFO  jepsen.util - 1\t:invoke\t:cas\t[0 3]\n"
          "INFO  jepsen.util - 1\t:fail\t:cas\t[0 3]\n");
  ASSERT_EQ(parsed.history.size(), 2u);
  EXPECT_EQ(parsed.history[1].type, OpType::kFail);
  EXPECT_EQ(parsed.history[1].error, "mismatch");
}

TEST(JepsenLog, ReadsAValueAsTheEdnParserDoes) {
  for (const std::string text :
       {"nil",        "nile",       "0",      "7",    "007",  "010", "-1",    "+1",
        "4294967295", "4294967296", "12N",    "1.5",  "1x",   "1 2", "[0 3]", "[nil 3]",
        "[0 03]",     "[0 3 4]",    "[0  3]", "[ 3]", "[3 ]", "[ ]", "[0 3",  "[0 3]]"}) {
    const Result<std::vector<EdnForm>> forms = parse_edn(text);
    const Result<ParsedHistory> parsed = parse_jepsen_log("INFO  jepsen.util - 1\t:invoke\t:write\t" + text);
    ASSERT_EQ(parsed.ok(), forms.ok() && forms->size() == 1) << text;
    if (!parsed.ok()) continue;
    EXPECT_EQ(parsed->history.at(0).value, forms->front().value) << text;
  }
}

TEST(JepsenLog, TimedOutIsAFailureForReadsAlone) {
  const ParsedHistory parsed =
      log("INFO  jepsen.util - 1\t:invoke\t:read\tnil\n"
          "INFO  jepsen.util - 2\t:invoke\t:cas\t[0 3]\n"
          "INFO  jepsen.util - 1\t:fail\t:read\t:timed-out\n"
          "INFO  jepsen.util - 2\t:fail\t:cas\t:timed-out\r\n");
  ASSERT_EQ(parsed.history.size(), 4u);
  EXPECT_EQ(parsed.history[2].type, OpType::kFail);
  EXPECT_EQ(parsed.history[3].type, OpType::kInfo);
  EXPECT_EQ(parsed.history[3].value, Value(Value::List{0, 3}));
  EXPECT_EQ(parsed.history[3].error, "timed-out");
}

TEST(JepsenLog, SkipsOtherLinesWithANote) {
  const ParsedHistory parsed = log("hello\nINFO  jepsen.util - :nemesis\t:info\t:start\tnil\n\n");
  EXPECT_EQ(parsed.history.size(), 1u);
  EXPECT_EQ(parsed.history[0].process, kNemesisProcess);
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre("skipped 2 lines that are not operations"));
}

TEST(JepsenLog, ColumnsMayBeApartBySpaces) {
  const ParsedHistory parsed =
      log("INFO  jepsen.util - 1   :invoke :cas    [0 3]\n"
          "INFO  jepsen.util - 1   :info   :cas    :timed-out\n"
          "INFO  jepsen.util - all clients are done\n");
  ASSERT_EQ(parsed.history.size(), 2u);
  EXPECT_EQ(parsed.history[1].type, OpType::kInfo);
  EXPECT_EQ(parsed.history[1].value, Value(Value::List{0, 3}));
  EXPECT_THAT(parsed.notes, ::testing::ElementsAre("skipped 1 lines that are not operations"));
}

// The lines of Jepsen's tutorial, and of its newer versions.
TEST(JepsenLog, ReadsWhatEachVersionWrote) {
  for (const std::string start :
       {"INFO  jepsen.util - ", "INFO [2017-03-30 19:10:30,590] jepsen worker 4 - jepsen.util ",
        "2021-10-05 17:02:02,131{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "2026-07-30 12:00:00,200{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ", ""}) {
    for (const std::string process : {"3", ":nemesis"}) {
      const std::string text = start + process + "\t:info\t:write\t5\n";
      EXPECT_EQ(detect_format(text), HistoryFormat::kJepsenLog) << text;
      const ParsedHistory parsed = log(text);
      ASSERT_EQ(parsed.history.size(), 1u) << text;
      EXPECT_EQ(parsed.history[0].process, process == "3" ? ProcessId(3) : kNemesisProcess);
      EXPECT_EQ(parsed.history[0].value, Value(5));
    }
  }
}

TEST(JepsenLog, HistoryTxtHasTheLinesAlone) {
  const ParsedHistory parsed =
      log("0\t:invoke\t:write\t5\n:nemesis\t:info\t:start\tnil\n0\t:info\t:write\t5\t:timeout\n");
  ASSERT_EQ(parsed.history.size(), 3u);
  EXPECT_EQ(parsed.history[0].value, Value(5));
  EXPECT_EQ(parsed.history[1].process, kNemesisProcess);
  EXPECT_EQ(parsed.history[2].type, OpType::kInfo);
  EXPECT_EQ(parsed.history[2].error, "timeout");
  EXPECT_TRUE(parsed.notes.empty());
  EXPECT_EQ(log_error("0\t:invoke\t:write\t5\n0\t:done\t:write\t5\n"),
            "line 2: \":done\", expected :invoke, :ok, :fail or :info");
}

TEST(JepsenLog, NamesTheLineAndWhatWasExpected) {
  EXPECT_EQ(log_error("x\njepsen.util - one\t:ok\t:read\t1"),
            "line 2: \"one\", expected a process: a non-negative integer or :nemesis");
  EXPECT_EQ(log_error("jepsen.util - 1\tok\t:read\t1"),
            "line 1: \"ok\", expected :invoke, :ok, :fail or :info");
  EXPECT_EQ(log_error("jepsen.util - 1\t:ok\tread\t1"),
            "line 1: \"read\", expected an operation, such as :read");
  EXPECT_EQ(log_error("jepsen.util - 1\t:ok\t:read\t[1"), "line 1: \"[1\", expected one EDN value");
  EXPECT_THAT(log_error("nothing\nof it\n"), HasSubstr("none of the 2 lines is an operation"));
}

}  // namespace
}  // namespace ordeal
