// The table of rounds in the terminal, in JUnit and in the report.

#include "checkers/formats/jsonl.h"
#include "controller/report/report.h"
#include "controller/report/round_table.h"
#include "controller/results/command_result.h"
#include "controller/results/summary.h"
#include "controller/store/store.h"
#include "os/files.h"
#include "tests/controller/report/sample_rounds.h"
#include "tests/support/program.h"
#include "tools/cli/brief_text.h"
#include "tools/cli/round_lines.h"
#include "tools/cli/rounds_text.h"
#include "tools/cli/terminal.h"
#include "workloads/workload.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace ordeal::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(RoundsOutput, TheWorstComesFirst) {
  EXPECT_EQ(
      rounds_text(report::sample_rounds(), 110),
      "round  fault         served  recovered in  data             exits                     result\n"
      "3      kill <redis>  0%      never         lost write: 373  -                         failed\n"
      "2      cut web → db  <1%     not seen      not checked      -                         inconclusive\n"
      "1      pause db      99%     0.4 s         ok               worker restarted 2 times  passed\n"
      "3 rounds: 1 failed, 1 inconclusive, 1 passed\n"
      "  round 3: nobody was served for 30 s after the heal\n"
      "  round 2: the load ended first\n\n");
  EXPECT_EQ(rounds_text({}, 110), "");
}

TEST(RoundsOutput, RacesHaveNoColumnsAboutAnOutage) {
  EXPECT_THAT(rounds_text(report::sample_rounds(), 110, /*is_race=*/true),
              ::testing::ContainsRegex("^round +trial +data +exits +result\n3 +kill <redis> +lost write"));
}

TEST(RoundsOutput, AnUncertainAnomalySaysSoAtEveryWidth) {
  auto rounds = report::sample_rounds();
  rounds[1].anomalies = {{"lost", 5, false, true, 2, 3}};
  rounds[1].fault = "\x1b[2J\n" + std::string(150, 'x');
  EXPECT_THAT(rounds_text(rounds, std::nullopt),
              HasSubstr("lost write: at least 5 (from any of rounds 2-3)"));
  for (std::size_t columns = 40; columns <= 110; ++columns) {
    std::istringstream text(rounds_text(rounds, columns));
    EXPECT_THAT(text.str(), HasSubstr("2-3)"));
    EXPECT_THAT(text.str(), Not(HasSubstr("\x1b")));
    for (std::string line; std::getline(text, line);) EXPECT_LE(characters_in(line), columns) << line;
  }
}

TEST(RoundsOutput, OfHundredsOnlyTheWorstAreShown) {
  std::vector rounds(300, report::sample_rounds().front());
  rounds.back() = report::sample_rounds().back();
  EXPECT_THAT(rounds_text(rounds, 110), HasSubstr("kill <redis>"));
  EXPECT_EQ(std::ranges::count(rounds_text(rounds, 110), '\n'), 5);
  EXPECT_EQ(std::ranges::count(rounds_text(rounds, std::nullopt), '\n'), 304);
}

TEST(RoundsOutput, OneCauseIsSaidOnce) {
  std::vector rounds(3, report::sample_rounds().back());
  for (std::uint32_t i = 0; i < rounds.size(); ++i) rounds[i].number = i + 1;
  EXPECT_THAT(rounds_text(rounds, 110), HasSubstr("3 failed\n  rounds 1, 2, 3: nobody was served"));
}

TEST(RoundsOutput, NoReasonRepeatsTheColumnOfTheData) {
  std::vector rounds = {report::sample_rounds().back()};
  rounds[0].never_recovered = false;
  rounds[0].anomalies = {{"lost", 3, true, true, 3, 3}};
  EXPECT_THAT(rounds_text(rounds, 110), Not(HasSubstr("round 3: ")));
  EXPECT_THAT(rounds_text(rounds, std::nullopt), HasSubstr("round 3: "));
}

TEST(RoundsOutput, ALineCallsNoWriteWrongBeforeTheVerdict) {
  report::RoundResult round = report::sample_rounds().front();
  round.name = "pause db";
  round.exits.clear();
  round.anomalies = {{"lost", 3, true, true, 1, 1}};
  EXPECT_THAT(
      round_line(round, seconds(170)),
      ::testing::MatchesRegex("round 1 +pause db +99% served +recovered in 0.4 s +3 min left +3 writes "
                              "still in doubt"));
}

TEST(RoundsOutput, TheLineOfTheLastRoundWaitsForTheExaminer) {
  const test::TemporaryDirectory folder;
  const std::filesystem::path run = folder.path();
  report::RunInfo info;
  info.nodes = 3;
  ASSERT_TRUE(report::RunDirectory(run, "run").write_run_info(info).ok());
  History history;
  const auto add = [&](Op op, std::int64_t from_ms, std::int64_t to_ms) {
    for (const std::int64_t time_ms : {from_ms, to_ms}) {
      op.type = time_ms == from_ms ? OpType::kInvoke : OpType::kOk;
      op.time = milliseconds(time_ms);
      op.index = std::ssize(history);
      history.push_back(op);
    }
    ASSERT_TRUE(
        os::replace_file(run / report::file_names::kHistory, print_jsonl(history), os::Durable::kNo).ok());
  };
  const Value fault = Value::Map{{"fault", 1}, {"kind", "pause"}, {"nodes", Value::List{"n1"}}};
  add(make_op(kNemesisProcess, "start-pause", {}, fault), 1'000, 1'001);
  add(make_op(kNemesisProcess, "stop-pause", {}, fault), 1'999, 2'000);
  add(make_op(ProcessId(0), "read", "x"), 2'001, 2'002);
  const Plan plan;
  RoundLines lines(plan, run);
  RunProgress progress;
  progress.faults_asked = 1;
  for (const RunPhase phase : {RunPhase::kConverging, RunPhase::kFinalReads}) {
    progress.phase = phase;
    EXPECT_THAT(lines.take(progress), ::testing::IsEmpty());
  }
  add(make_op(kNemesisProcess, "recovery-probe", {}, Value::Map{{"probe", 1}, {"node", "n1"}}), 3'000,
      26'800);
  progress.phase = RunPhase::kDone;
  EXPECT_THAT(lines.take(progress), ::testing::ElementsAre(HasSubstr("recovered in 24.8 s")));
}

TEST(RoundsOutput, TheCommandForARoundKeepsWhatWasTypedButForTheChoiceAndTheFiles) {
  report::RunInfo info;
  info.command = {"./ordeal", "run", "--skip", "long *", "--system", "my shop", "--junit=a.xml", "--json"};
  report::RoundResult round;
  round.name = "kill it's";
  EXPECT_EQ(report::replay_command(info, round), R"(ordeal run --system 'my shop' --only 'kill it'\''s')");
}

TEST(RoundsOutput, TheWorstAndTheEarliestFailedRoundEachGetACommand) {
  campaign::RunResult result;
  result.info.command = {"ordeal", "run"};
  auto& rounds = result.verdict.rounds = std::vector(3, report::sample_rounds().back());
  for (std::uint32_t i = 0; i < rounds.size(); ++i) {
    rounds[i].number = i + 1;
    rounds[i].name = std::string(1, static_cast<char>('a' + i));
  }
  EXPECT_EQ(replay_text(result), "round 1 alone: ordeal run --only a\n");
  rounds[0].anomalies = rounds[1].anomalies = {};
  rounds[0].never_recovered = rounds[1].never_recovered = false;
  EXPECT_EQ(replay_text(result), "round 3 alone: ordeal run --only c\nround 1 alone: ordeal run --only a\n");
}

TEST(RoundsOutput, MarkupStaysTextInTheSummaryAndTheReport) {
  const std::string markup = "<b>|[a](http://b) `c` *d* @e\n# f";
  report::ReportInput input;
  input.info.name = markup;
  input.info.command = {"ordeal", "run"};
  input.info.system_folder = "/shop";
  input.rounds = report::sample_rounds();
  input.rounds[0] = input.rounds[2];
  for (report::RoundAnomaly& anomaly : input.rounds[0].anomalies) anomaly.known = markup;
  input.rounds[2].fault = input.rounds[2].name = input.rounds[2].why = markup;
  report::VerdictRecord verdict = report::make_verdict(input);
  verdict.headline.text = markup;
  std::string summary =
      report::results_markdown("run", 1, {{{report::result_of(input.info, verdict, ""), {}}}, {markup}});
  EXPECT_THAT(summary, HasSubstr("| known |"));
  // Inside the fence nothing is markup, and no line of it can close the fence.
  const std::size_t fence = summary.find("```sh\nordeal run --only '<b>|");
  ASSERT_NE(fence, std::string::npos) << summary;
  EXPECT_EQ(summary.substr(summary.find('\n', fence + 6), 5), "\n```\n");
  summary.erase(fence, summary.find("\n```\n", fence) + 5 - fence);
  for (const char* part : {"<b>", ">|", "[a]", "http:", "`c`", "*d*", "@e", "\n# f"})
    EXPECT_THAT(summary, Not(HasSubstr(part)));
  EXPECT_THAT(report::render_report(input).value(), Not(HasSubstr("<b>|")));
  EXPECT_THAT(report::render_report_so_far(input, {}).value(), Not(HasSubstr("<b>|")));
}

TEST(RoundsOutput, JunitCanFollowARoundByItsName) {
  report::VerdictRecord verdict;
  verdict.rounds = report::sample_rounds();
  verdict.rounds[0].name = verdict.rounds[2].name = "kill db";
  verdict.rounds[1].name = "cut";
  report::RunInfo info;
  info.name = "shop";
  const auto junit = [&] {
    return report::results_junit("run", 2, {{{report::result_of(info, verdict, ""), seconds(1)}}});
  };
  EXPECT_THAT(junit(), HasSubstr(R"(tests="3" failures="1")"));
  EXPECT_THAT(junit(), HasSubstr(R"(name="shop: kill db")"));
  for (report::RoundAnomaly& anomaly : verdict.rounds[2].anomalies) anomaly.known = "later";
  EXPECT_THAT(junit(), HasSubstr(R"(<skipped message="known: later">)"));
}

TEST(RoundsOutput, JunitHasACaseForEachRound) {
  report::VerdictRecord verdict;
  verdict.rounds = report::sample_rounds();
  const auto junit = [&](int code) {
    verdict.exit_code = code;
    return report::results_junit("run", code, {{{report::result_of({}, verdict, ""), seconds(1)}}});
  };
  EXPECT_THAT(junit(1), HasSubstr(R"(tests="4" failures="2" errors="0")"));
  EXPECT_THAT(junit(1), HasSubstr(": kill &lt;redis&gt;\""));
  verdict.rounds.pop_back();
  EXPECT_THAT(junit(0), HasSubstr(R"(tests="3" failures="0" errors="0" time="1.000" skipped="1")"));
  EXPECT_THAT(junit(0), HasSubstr(R"(<skipped message="the load ended first">)"));
  EXPECT_THAT(junit(2), HasSubstr(R"(tests="3" failures="0" errors="2")"));
}

TEST(RoundsOutput, TheReportLinksToTimesAndLogs) {
  report::ReportInput input;
  input.info.node_names = {"db-1"};
  input.rounds = report::sample_rounds();
  input.round_logs[3] = {{NodeId(1), "peer n1 said <b>"}};
  input.files = {"nodes/node-db-1.log"};
  const std::string html = report::render_report(input).value();
  EXPECT_EQ(html.find("<section id="), html.find(R"(<section id="rounds")"));
  EXPECT_LT(html.find("kill &lt;redis&gt;"), html.find("pause db"));
  for (const char* part : {R"(data-from="15.000" data-to="20.000")", R"(href="#round-3")", R"(id="round-3")",
                           "<summary>db-1<", "peer n1 said &lt;b&gt;", R"(href="#whole-logs")"})
    EXPECT_THAT(html, HasSubstr(part));
  EXPECT_THAT(html, Not(HasSubstr("<redis>")));
}

TEST(RoundsOutput, APartialRecoveryIsToldOnceAndNamesItsLimit) {
  report::ReportInput input;
  input.history = History{make_op(kNemesisProcess, "probe", {}, {})};
  Finding& finding = input.findings.emplace_back();
  finding.checker = "availability";
  finding.verdict = Verdict::kInvalid;
  Witness& witness = finding.witnesses.emplace_back();
  witness.anomaly = "kind-not-recovered";
  witness.why = "no write was served";
  witness.stuck = {{0, std::nullopt, witness.why}};
  const std::string text = violation_text(report::make_verdict(input), input.history, input.info);
  EXPECT_THAT(text, HasSubstr(witness.why));
  EXPECT_EQ(text.find(witness.why), text.rfind(witness.why)) << text;
  EXPECT_THAT(text, HasSubstr("expect.recovery"));
}

}  // namespace
}  // namespace ordeal::cli
