// `ordeal check` of a run's directory: what the run said of its own worth counts too.

#include "tools/cli/check_command.h"

#include "controller/campaign/exit_code.h"
#include "controller/store/run_json.h"
#include "os/files.h"
#include "tests/support/program.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/stat.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <limits>

namespace ordeal::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

class CheckOfARun : public testing::Test {
 protected:
  void SetUp() override {
    static_cast<void>(directory_.write(
        "history.jsonl",
        "{\"index\":0,\"time\":1,\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"key\":"
        "\"x\",\"value\":\"1\"}\n"
        "{\"index\":1,\"time\":2,\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"key\":\"x\","
        "\"value\":\"1\"}\n"));
  }
  void write_verdict(const std::vector<std::string>& vacuous) {
    report::VerdictRecord record;
    record.verdict = report::RunVerdict::kValid;
    record.exit_code = kExitValid;
    for (const std::string& text : vacuous) record.vacuous.emplace_back("too-few-faults", text);
    static_cast<void>(directory_.write("verdict.json", report::print_verdict(record)));
  }
  void write_run_info() {
    report::RunInfo info;
    info.name = "of the store";
    info.environment = "local";
    info.seed = 42;
    static_cast<void>(directory_.write("run.json", report::print_run_info(info)));
  }
  [[nodiscard]] std::string path(const std::string& name) const { return directory_.path() + "/" + name; }
  /// Of the run's directory, or of a file in it; with a report of that name.
  [[nodiscard]] int check(const std::string& name = "", const std::string& report = "") const {
    CheckCommandOptions options;
    options.path = name.empty() ? directory_.path() : path(name);
    if (!report.empty()) options.report = path(report);
    return check_command(options);
  }

  test::TemporaryDirectory directory_;
};

TEST_F(CheckOfARun, ThatIsAHistoryAloneIsJudged) {
  EXPECT_EQ(check(), kExitValid);
}

TEST_F(CheckOfARun, ThatWasKilledProvesNothing) {
  write_run_info();
  EXPECT_EQ(check(), kExitUnknown);
}

TEST_F(CheckOfARun, ThatWasKilledMayHaveShownAViolation) {
  write_run_info();
  std::string history = os::read_file(path("history.jsonl")).value();
  history +=
      R"({"index":2,"time":3,"process":1,"type":"invoke","f":"read","key":"x","value":null}
{"index":3,"time":4,"process":1,"type":"ok","f":"read","key":"x","value":"2"}
)";
  static_cast<void>(directory_.write("history.jsonl", history));
  EXPECT_EQ(check(), kExitInvalid);
}

TEST_F(CheckOfARun, IsJudgedByTheModelOfItsWorkload) {
  static_cast<void>(
      directory_.write("history.jsonl",
                       R"({"index":0,"time":1,"process":0,"type":"invoke","f":"add","key":"s1","value":5}
{"index":1,"time":2,"process":0,"type":"ok","f":"add","key":"s1","value":5}
{"index":2,"time":3,"process":0,"type":"invoke","f":"read","key":"s1","value":null}
{"index":3,"time":4,"process":0,"type":"ok","f":"read","key":"s1","value":[]}
)"));
  EXPECT_EQ(check(), kExitUnknown) << "these are no registers";
  static_cast<void>(directory_.write("plan.executed.yaml", "version: 1\nworkload: {name: set}\n"));
  EXPECT_EQ(check(), kExitInvalid);
}

TEST_F(CheckOfARun, IsJudgedByEveryCheckerOfItsWorkload) {
  static_cast<void>(
      directory_.write("history.jsonl",
                       R"({"index":0,"time":1,"process":0,"type":"invoke","f":"txn","value":[["w","x",1]]}
{"index":1,"time":2,"process":0,"type":"ok","f":"txn","value":[["w","x",1]]}
)"));
  static_cast<void>(directory_.write("plan.executed.yaml",
                                     "version: 1\nprotocol: crdt\nworkload: {name: causal-session}\n"));
  EXPECT_EQ(check("", "again.html"), kExitValid);
  const std::string html = os::read_file(path("again.html")).value();
  EXPECT_THAT(html, HasSubstr("causal-convergence"));
  EXPECT_THAT(html, HasSubstr("writes-follow-reads"));
}

TEST_F(CheckOfARun, WhoseReplicasDidNotConvergeStaysInvalid) {
  report::VerdictRecord record;
  record.findings = {{"linearizable", Verdict::kInvalid, "this is judged anew", {}, {}}};
  static_cast<void>(directory_.write("verdict.json", report::print_verdict(record)));
  EXPECT_EQ(check(), kExitValid);
  record.findings = {{"replicas", Verdict::kInvalid, "their final states differ", {}, {}}};
  static_cast<void>(directory_.write("verdict.json", report::print_verdict(record)));
  EXPECT_EQ(check(), kExitInvalid);
}

TEST_F(CheckOfARun, KeepsTheOptionsOfItsCheckers) {
  static_cast<void>(directory_.write(
      "history.jsonl",
      R"({"index":0,"time":1,"process":0,"type":"invoke","f":"read","key":"bank","value":[0,1]}
{"index":1,"time":2,"process":0,"type":"ok","f":"read","key":"bank","value":[107,100]}
)"));
  static_cast<void>(
      directory_.write("plan.executed.yaml", "version: 1\nworkload: {name: bank, accounts: 2}\n"));
  EXPECT_EQ(check(), kExitInvalid) << "all reads agree, but the bank began with 200";
}

TEST_F(CheckOfARun, TellsWhatWasNeverPromisedFromABrokenPromise) {
  static_cast<void>(directory_.write(
      "history.jsonl",
      os::read_file(path("history.jsonl")).value() +
          R"({"index":2,"time":3,"process":1,"type":"invoke","f":"read","key":"x","value":null}
{"index":3,"time":4,"process":1,"type":"ok","f":"read","key":"x","value":null}
)"));
  write_run_info();
  const auto report_by = [&](const std::string& protocol) {
    static_cast<void>(directory_.write("plan.executed.yaml",
                                       "version: 1\nworkload: {name: register}\nprotocol: " + protocol));
    EXPECT_EQ(check("", "again.html"), kExitInvalid);
    return os::read_file(path("again.html")).value();
  };
  EXPECT_THAT(report_by("raft"), testing::AllOf(HasSubstr("This run violates <strong>linearizability"),
                                                Not(HasSubstr("The system does not guarantee that"))));
  EXPECT_THAT(report_by("crdt"), testing::AllOf(HasSubstr("crdt is not linearizable"),
                                                HasSubstr("The system does not guarantee that")));
}

TEST_F(CheckOfARun, ThatProvedSomethingIsValid) {
  write_verdict({});
  EXPECT_EQ(check(), kExitValid);
}

TEST_F(CheckOfARun, ThatWasVacuousStaysSo) {
  write_verdict({"no fault was active"});
  EXPECT_EQ(check(), kExitUnknown);
}

TEST_F(CheckOfARun, WhoseVerdictIsDamagedProvesNothing) {
  static_cast<void>(directory_.write("verdict.json", "{\"verdict\":"));
  EXPECT_EQ(check(), kExitUnknown);
}

TEST_F(CheckOfARun, ThatWasVacuousStaysSoWhenItsHistoryIsNamed) {
  write_verdict({"no fault was active"});
  EXPECT_EQ(check("history.jsonl"), kExitUnknown);
}

TEST_F(CheckOfARun, SaysNothingOfAnotherHistoryBesideIt) {
  write_run_info();
  write_verdict({"no fault was active"});
  static_cast<void>(directory_.write("other.jsonl", os::read_file(path("history.jsonl")).value()));
  EXPECT_EQ(check("other.jsonl", "report.html"), kExitValid);
  const std::string html = os::read_file(path("report.html")).value();
  EXPECT_THAT(html, HasSubstr("data-testid=\"plan-name\">other.jsonl"));
  EXPECT_THAT(html, Not(HasSubstr("data-testid=\"seed\"")));
}

TEST_F(CheckOfARun, MakesTheReportWithWhatLiesBesideTheHistory) {
  write_run_info();
  write_verdict({});
  static_cast<void>(directory_.write("plan.executed.yaml", "name: of the store\n"));
  EXPECT_EQ(check("", "again.html"), kExitValid);
  const std::string html = os::read_file(path("again.html")).value();
  EXPECT_THAT(html, HasSubstr("data-testid=\"verdict\">Valid"));
  EXPECT_THAT(html, HasSubstr("data-testid=\"seed\">42"));
  EXPECT_THAT(html, HasSubstr("name: of the store"));
}

TEST_F(CheckOfARun, MakesTheReportOfAHistoryThatNothingLiesBeside) {
  EXPECT_EQ(check("history.jsonl", "report.html"), kExitValid);
  EXPECT_THAT(os::read_file(path("report.html")).value(),
              HasSubstr("data-testid=\"plan-name\">history.jsonl"));
}

/// A write and a read at these times, in nanoseconds.
std::string history_at(const std::array<std::int64_t, 4>& times) {
  return fmt::format(
      R"({{"index":0,"time":{},"process":0,"type":"invoke","f":"write","key":"x","value":1}}
{{"index":1,"time":{},"process":0,"type":"ok","f":"write","key":"x","value":1}}
{{"index":2,"time":{},"process":1,"type":"invoke","f":"read","key":"x","value":null}}
{{"index":3,"time":{},"process":1,"type":"ok","f":"read","key":"x","value":1}}
)",
      times[0], times[1], times[2], times[3]);
}

TEST_F(CheckOfARun, DrawsTimesBeforeZeroFromTheirStart) {
  static_cast<void>(
      directory_.write("old.jsonl", history_at({-9'000'000'000'000, -8'000'000'000'000, 1'000, 3'000})));
  EXPECT_EQ(check("old.jsonl", "report.html"), kExitValid);
  EXPECT_THAT(os::read_file(path("report.html")).value(), HasSubstr("data-testid=\"duration\">150 min 0 s"));
}

TEST_F(CheckOfARun, DrawsTimesOfDayFromTheirStart) {
  constexpr std::int64_t kDay = 1'765'000'000'000'000'000;
  static_cast<void>(directory_.write(
      "day.jsonl", history_at({kDay, kDay + 1'000'000, kDay + 2'000'000, kDay + 4'000'000})));
  EXPECT_EQ(check("day.jsonl", "report.html"), kExitValid);
  EXPECT_THAT(os::read_file(path("report.html")).value(), HasSubstr("data-testid=\"duration\">4.00 ms"));
}

TEST_F(CheckOfARun, DrawsAHistoryWithoutTimesByItsOrder) {
  static_cast<void>(directory_.write("order.jsonl", history_at({0, 0, 0, 0})));
  EXPECT_EQ(check("order.jsonl", "report.html"), kExitValid);
  const std::string html = os::read_file(path("report.html")).value();
  EXPECT_THAT(html, HasSubstr("data-testid=\"time-note\">This history has no timestamps."));
  for (const std::string absent :
       {"data-testid=\"duration\"", "a second</small>", "id=\"latency\"", "#latency"})
    EXPECT_THAT(html, Not(HasSubstr(absent)));
}

TEST_F(CheckOfARun, TakesASingleEventForNoHistoryWithoutTimes) {
  const std::string history = history_at({5, 0, 0, 0});
  static_cast<void>(directory_.write("one.jsonl", history.substr(0, history.find('\n') + 1)));
  EXPECT_EQ(check("one.jsonl", "report.html"), kExitUnknown);
  EXPECT_THAT(os::read_file(path("report.html")).value(), Not(HasSubstr("This history has no")));
}

TEST_F(CheckOfARun, KeepsTimesThatBeginSoonAfterZero) {
  static_cast<void>(directory_.write("soon.jsonl", history_at({1'000'000, 2'000'000, 3'000'000, 4'000'000})));
  EXPECT_EQ(check("soon.jsonl", "report.html"), kExitValid);
  const std::string html = os::read_file(path("report.html")).value();
  EXPECT_THAT(html, HasSubstr("data-testid=\"duration\">4.00 ms"));
  EXPECT_THAT(html, Not(HasSubstr("time-note")));
}

TEST_F(CheckOfARun, RefusesToDrawTimesThatLieTooFarApart) {
  constexpr std::int64_t kFirst = std::numeric_limits<std::int64_t>::min();
  static_cast<void>(directory_.write("far.jsonl", history_at({kFirst, 0, 1, 2})));
  EXPECT_EQ(check("far.jsonl", "report.html"), kExitArguments);
}

/// What `ordeal check` prints, and its exit code.
struct Printed {
  int exit_code = -1;
  std::string out;
  std::string err;
};

Printed print_check(const CheckCommandOptions& options) {
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const int exit_code = check_command(options);
  return {exit_code, testing::internal::GetCapturedStdout(), testing::internal::GetCapturedStderr()};
}

TEST_F(CheckOfARun, SaysThatAFormatHasNoTimesBeforeItChecks) {
  CheckCommandOptions options;
  options.path = directory_.write("plume.txt", "w(0,1,0,0)\nr(0,1,1,1)\n");
  options.format = "plume";
  options.report = path("report.html");
  const Printed printed = print_check(options);
  EXPECT_EQ(printed.exit_code, kExitArguments);
  EXPECT_THAT(printed.err, HasSubstr("have no timestamps"));
  EXPECT_EQ(printed.out, "");
  EXPECT_FALSE(os::read_file(options.report).ok());
}

/// The options that name a file to write.
class CheckOutput : public CheckOfARun,
                    public testing::WithParamInterface<std::string CheckCommandOptions::*> {
 protected:
  [[nodiscard]] Printed check_to(const std::string& output) const {
    CheckCommandOptions options;
    options.path = directory_.path();
    options.*GetParam() = output;
    return print_check(options);
  }
};

TEST_P(CheckOutput, ThatCannotBeWrittenIsRefusedBeforeTheCheck) {
  ASSERT_EQ(::mkfifo(path("pipe").c_str(), 0600), 0);
  for (const std::string& output : {path("absent/file"), std::string(directory_.path()), path("pipe")}) {
    const Printed printed = check_to(output);
    EXPECT_EQ(printed.exit_code, kExitArguments) << output;
    EXPECT_THAT(printed.err, HasSubstr(output));
    EXPECT_EQ(printed.out, "") << output;
  }
}

TEST_P(CheckOutput, NeverReplacesTheHistory) {
  const std::string before = os::read_file(path("history.jsonl")).value();
  const Printed printed =
      check_to(path("../") + std::filesystem::path(directory_.path()).filename().string() + "/history.jsonl");
  EXPECT_EQ(printed.exit_code, kExitArguments);
  EXPECT_THAT(printed.err, HasSubstr("would replace the history"));
  EXPECT_EQ(os::read_file(path("history.jsonl")).value(), before);
}

TEST_P(CheckOutput, ComesAfterTheVerdict) {
  const Printed printed = check_to(path("output"));
  EXPECT_EQ(printed.exit_code, kExitValid);
  EXPECT_THAT(printed.out, testing::ContainsRegex("verdict: valid\n[a-z]+: "));
}

INSTANTIATE_TEST_SUITE_P(Options, CheckOutput,
                         testing::Values(&CheckCommandOptions::report, &CheckCommandOptions::certificate,
                                         &CheckCommandOptions::minimise));

/// The second write has the older version: nothing else is wrong.
constexpr const char* kWrongVersions =
    R"({"index":0,"time":0,"process":0,"type":"invoke","f":"txn","key":null,"value":[["w","x",1]]}
{"index":1,"time":1,"process":0,"type":"ok","f":"txn","key":null,"value":[["w","x",1,7]]}
{"index":2,"time":2,"process":0,"type":"invoke","f":"txn","key":null,"value":[["w","x",2]]}
{"index":3,"time":3,"process":0,"type":"ok","f":"txn","key":null,"value":[["w","x",2,3]]}
)";

TEST_F(CheckOfARun, SaysWhenACertificateClaimsNothing) {
  CheckCommandOptions options;
  options.path = path("versions.jsonl");
  std::ofstream(options.path) << kWrongVersions;
  options.model = "strong-session-serializable";
  options.certificate = path("certificate");
  options.minimise = path("small");
  const Printed printed = print_check(options);
  EXPECT_EQ(printed.exit_code, kExitInvalid);
  EXPECT_THAT(printed.out, HasSubstr("proves nothing: a limit was reached, or the verdict depends on data"));
  EXPECT_THAT(printed.out, HasSubstr("(4 of 4 events)"));
}

TEST_F(CheckOfARun, LeavesNoOlderMinimisedHistory) {
  CheckCommandOptions options;
  options.path = directory_.path();
  options.minimise = path("small");
  std::ofstream(options.minimise) << "of an earlier check";
  const Printed printed = print_check(options);
  EXPECT_THAT(printed.out, HasSubstr("nothing was written, because the history is not known to be invalid"));
  EXPECT_THAT(printed.out, HasSubstr("minimised: removed "));
  EXPECT_FALSE(std::filesystem::exists(options.minimise));
}

TEST_F(CheckOfARun, RefusesTwoOutputsInOneFile) {
  CheckCommandOptions options;
  options.path = directory_.path();
  options.report = path("output");
  options.certificate = path("./output");
  EXPECT_EQ(print_check(options).exit_code, kExitArguments);
}

TEST_F(CheckOfARun, RefusesTwoOutputsInOneFileThatIsNotThereYet) {
  const std::filesystem::path before = std::filesystem::current_path();
  CheckCommandOptions options;
  options.path = directory_.path();
  options.report = "output";
  options.certificate = "./output";
  std::filesystem::current_path(directory_.path());
  EXPECT_EQ(print_check(options).exit_code, kExitArguments);
  std::filesystem::current_path(before);
}

TEST_F(CheckOfARun, NeverWritesIntoAHistoryThatIsAFolder) {
  CheckCommandOptions options;
  options.path = directory_.path();
  options.format = "cobra";
  std::filesystem::create_directories(path("client/1"));
  for (const char* name : {"T1.log", "client/1/T1.log"}) {
    options.report = path(name);
    EXPECT_THAT(print_check(options).err, HasSubstr("that folder holds the history")) << name;
  }
}

TEST_F(CheckOfARun, WritesBesideAHistoryOfJepsen) {
  std::filesystem::remove(path("history.jsonl"));
  std::ofstream(path("history.edn")) << "{:process 0, :type :invoke, :f :read, :value nil}\n"
                                        "{:process 0, :type :ok, :f :read, :value nil}\n";
  CheckCommandOptions options;
  options.path = directory_.path();
  options.certificate = path("certificate");
  EXPECT_EQ(print_check(options).err, "");
  options.certificate = path("history.edn");
  EXPECT_THAT(print_check(options).err, HasSubstr("would replace the history"));
}

}  // namespace
}  // namespace ordeal::cli
