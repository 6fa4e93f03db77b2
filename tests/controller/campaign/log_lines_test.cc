// Which lines of the nodes' logs a failed run quotes.

#include "controller/campaign/log_lines.h"
#include "controller/campaign/round_logs.h"
#include "tests/support/program.h"
#include "workloads/workload.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

namespace ordeal::campaign {
namespace {

TEST(LogLines, AShapeLeavesOutNumbersAndFolders) {
  EXPECT_EQ(line_shape("2026-01-02 10:11:12,345 cannot open /tmp/a/n1/log: term 7"),
            line_shape("2026-03-04 09:00:00,001 cannot open /tmp/b/n3/log: term 1234"));
  EXPECT_NE(line_shape("cannot open /data/log"), line_shape("cannot open /data/snapshot"));
}

TEST(LogLines, AnAlarmOfOneNodeIsQuotedOnce) {
  const test::TemporaryDirectory run;
  const std::filesystem::path logs = std::filesystem::path(run.path()) / "nodes";
  std::filesystem::create_directories(logs);
  const std::string usual = "fatal errors will be logged\nSocketException: connection reset\n";
  std::ofstream(logs / "node-web-1.log") << usual;
  std::ofstream(logs / "node-db-1.log")
      << usual << "EOFException at 12\r\n\tat Log.read\nEOFException at 99\n";
  const std::vector<report::LogQuote> quotes = quote_logs(run.path(), HistoryTable(), {"web-1", "db-1"});
  ASSERT_EQ(quotes.size(), 1U);
  EXPECT_EQ(quotes.front().node, NodeId(2));
  EXPECT_EQ(quotes.front().text, "EOFException at 12");
}

TEST(LogLines, TheLastWordsOfACrashComeBeforeEarlierWarnings) {
  const auto first_quote = [](const std::string& end) {
    const test::TemporaryDirectory run;
    const std::filesystem::path logs = std::filesystem::path(run.path()) / "nodes";
    std::filesystem::create_directories(logs);
    std::ofstream log(logs / "node-web-1.log");
    RoundLogs times(logs, {"web-1"});
    for (const char* part : {"lock", "system", "schema", "data"})
      log << "WARN: [" << part << "] Error: connect ECONNREFUSED\n";
    log << end << "\napp exited unexpectedly with exit code 1" << '\n' << std::flush;
    times.note_sizes(seconds(5));
    times.count_lines();
    std::ofstream(logs.parent_path() / kLogLinesFile) << times.print_times();
    Op crash = make_op(kNemesisProcess, "crash", {}, Value::Map{{"node", "n1"}, {"how", "exit code 1"}});
    crash.time = seconds(5);
    return quote_logs(run.path(), History{crash}, {"web-1"}).at(0).text;
  };
  EXPECT_EQ(first_quote("MaxRetriesPerRequestError: limit"), "MaxRetriesPerRequestError: limit");
  EXPECT_EQ(first_quote("giving up"), "giving up");
  EXPECT_EQ(first_quote("panic: closed\n\ngoroutine 1 [running]:\nmain.main()\n\ta.go:1"), "panic: closed");
}

TEST(LogLines, OfAPythonTracebackOnlyTheExceptionIsRead) {
  const test::TemporaryDirectory logs;
  std::ofstream(std::filesystem::path(logs.path()) / "node-worker-1.log")
      << "billiard.einfo.ExceptionWithTraceback: \nTraceback (most recent call last):\n  File x\n"
         "OperationalError: connection failed\n\nThe above exception was the direct cause of the following\n";
  const std::vector<LogLine> lines = read_log_lines(logs.path(), {"worker-1"});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_EQ(lines.front().quote.text, "OperationalError: connection failed");
}

TEST(LogLines, ALineCountsByItsTimeAndItsAbsenceFromTheBaseline) {
  const test::TemporaryDirectory run;
  const std::filesystem::path logs = std::filesystem::path(run.path()) / "nodes";
  std::filesystem::create_directories(logs);
  std::ofstream log(logs / "node-db-1.log");
  log << "error: checksums are disabled" << '\n' << std::flush;
  RoundLogs times(logs, {"db-1"});
  for (const auto& [second, line] : {std::pair(5, "warning: an earlier round"),
                                     {11, "error: checksums are disabled"},
                                     {12, "Connection to broker lost"},
                                     {25, "panic in a later round"}}) {
    log << line << '\n' << std::flush;
    times.note_sizes(seconds(second));
  }
  times.count_lines();
  std::ofstream(logs.parent_path() / kLogLinesFile) << times.print_times();
  const std::vector<LogLine> lines =
      unusual_log_lines(run.path(), HistoryTable(), {"db-1"}, seconds(10), seconds(20));
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_EQ(lines.front().quote.text, "Connection to broker lost");
  EXPECT_EQ(lines.front().at, seconds(12));
}

TEST(LogLines, LoseTheirColoursAndKeepOtherEscapes) {
  std::string line = "\x1b[1;31mdenied\x1b[39m \x1b[2J\r";
  clean_log_line(line);
  EXPECT_EQ(line, "denied \x1b[2J");
}

TEST(TimedLines, ARestartAnnouncesNoPassword) {
  const test::TemporaryDirectory run;
  const std::filesystem::path logs = std::filesystem::path(run.path()) / "nodes";
  std::filesystem::create_directories(logs);
  std::ofstream log(logs / "node-db-1.log");
  RoundLogs times(logs, {"db-1"});
  log << "the admin's password is now kX93mq7LwP04zT\nwrite  kX93mq7LwP04zU has a wrong password\n"
      << std::flush;
  times.note_sizes(seconds(1));
  times.count_lines();

  const std::vector<report::TimedLine> lines = times.timed_lines(std::nullopt).logs.at(0).lines;

  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines[0].text, "the admin's password is now ***");
  EXPECT_EQ(lines[1].text, "write  kX93mq7LwP04zU has a wrong password");
}

TEST(TimedLines, ALongLogKeepsItsRareLinesAndThoseOfTheFocus) {
  const test::TemporaryDirectory run;
  const std::filesystem::path logs = std::filesystem::path(run.path()) / "nodes";
  std::filesystem::create_directories(logs);
  std::ofstream log(logs / "node-db-1.log");
  log << "generated password" << '\n' << std::flush;
  const WallTime zero(1'795'600'000'000'000'000);
  RoundLogs times(logs, {"web-1", "db-1"}, zero);
  for (int second = 1; second <= 50; ++second) {
    for (int i = 0; i < 1000; ++i) log << (second == 7 && i == 1 ? "disk full" : "served") << "\n";
    log.flush();
    times.note_sizes(seconds(second));
  }
  log << "stopped" << '\n' << std::flush;
  times.count_lines();
  std::ofstream(logs.parent_path() / kLogLinesFile) << times.print_times();

  const report::NodeLogs timed =
      RoundLogs::read(run.path(), logs, {"web-1", "db-1"}).timed_lines(seconds(30));

  EXPECT_EQ(timed.zero, zero);
  ASSERT_EQ(timed.logs.size(), 1U);
  EXPECT_EQ(timed.logs.front().node, NodeId(2));
  const std::vector<report::TimedLine>& lines = timed.logs.front().lines;
  EXPECT_LT(lines.size(), 10'000U);
  EXPECT_EQ(lines.front().number, 2U) << "what a node says at its start may be secret";
  EXPECT_EQ(std::ranges::count(lines, seconds(30), &report::TimedLine::seen), 1000);
  EXPECT_GT(std::ranges::count(lines, seconds(45), &report::TimedLine::seen), 100);
  EXPECT_THAT(lines, testing::Contains(testing::FieldsAre(6003, seconds(7), "disk full")));
  EXPECT_THAT(lines.back(), testing::FieldsAre(50'002, std::nullopt, "stopped"));
}

class LogsOfRounds : public ::testing::Test {
 protected:
  LogsOfRounds() {
    std::ofstream(file_) << "password hunter2-hunter2\n";
    logs_ = RoundLogs(folder_.path(), {"web-1", "db-1"});
  }
  void log(int second, const std::string& text) {
    std::ofstream(file_, std::ios::app) << text;
    logs_.note_sizes(seconds(second));
  }
  /// Round 1 is from 10 s to 20 s, and round 2 from there to 30 s.
  auto excerpts() {
    std::vector<report::RoundResult> rounds(2);
    for (std::uint32_t i = 0; i < 2; ++i) {
      rounds[i].number = i + 1;
      rounds[i].began = seconds(10) * (i + 1);
      rounds[i].ended = seconds(10) * (i + 2);
    }
    return logs_.excerpts(folder_.path(), rounds);
  }

  const test::TemporaryDirectory folder_;
  const std::filesystem::path file_ = std::filesystem::path(folder_.path()) / "node-db-1.log";
  RoundLogs logs_;
};

TEST_F(LogsOfRounds, EachRoundGetsItsLinesFromTheMaskedLog) {
  log(11, "refused hunter2-");
  log(21, "hunter2\nready");
  logs_.count_lines();
  std::ofstream(file_) << "password ***\nrefused ***\nready";
  EXPECT_EQ(excerpts().at(1).at(0).node, NodeId(2));
  EXPECT_EQ(excerpts().at(1).at(0).text, "node-db-1.log\n     2  refused ***");
  EXPECT_EQ(excerpts().at(2).at(0).text, "node-db-1.log\n     3  ready");
}

TEST_F(LogsOfRounds, ALongLogKeepsItsRareLinesAndItsEnd) {
  for (int i = 0; i < 400; ++i) log(11, i == 200 ? "panic\n" : "GET " + std::to_string(i) + "\n");
  for (std::size_t i = 1; i < 150; ++i) log(12, std::string(i, 'x') + "\n");
  log(13, "bye\n");
  logs_.count_lines();
  const std::string text = excerpts().at(1).at(0).text;
  EXPECT_EQ(std::ranges::count(text, '\n'), 80);
  EXPECT_THAT(text, ::testing::AllOf(::testing::HasSubstr("panic"), ::testing::EndsWith("bye")));
}

TEST_F(LogsOfRounds, ALogThatShrankOrCameLateHasNoTimes) {
  std::ofstream(file_.parent_path() / "node-web-1.log") << "fetched at once\n";
  log(11, "before\n");
  std::filesystem::resize_file(file_, 0);
  log(12, "a\nb\n");
  log(13, std::string(100, 'c'));
  logs_.count_lines();
  EXPECT_TRUE(excerpts().empty());
}

}  // namespace
}  // namespace ordeal::campaign
