#include "tools/serve/run_metrics.h"

#include "checkers/formats/jsonl.h"
#include "controller/store/live.h"
#include "os/clocks.h"
#include "tests/controller/report/temporary_directory.h"
#include "tools/serve/browse.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <sstream>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Op metered_op(std::int64_t ms, int process, OpType type, std::string f) {
  Op op;
  op.time = milliseconds(ms);
  op.process = ProcessId(process);
  op.type = type;
  op.f = std::move(f);
  return op;
}

/// The sum of the samples of this name that have all of these labels. None: no sample has them.
std::optional<double> sum_of(const std::string& text, const std::string& name,
                             const std::vector<std::string>& labels = {}) {
  std::optional<double> sum;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const auto has = [&](const std::string& label) { return line.find(label) != std::string::npos; };
    if (line.starts_with(name + "{") && std::ranges::all_of(labels, has))
      sum = sum.value_or(0) + std::stod(line.substr(line.rfind(' ')));
  }
  return sum;
}

/// A store with one run that has begun.
class MeteredRun : public ::testing::Test {
 protected:
  RunDirectory begin(const std::string& name) const {
    RunDirectory run = store_.create(name, now_).value();
    RunInfo info;
    info.name = name;
    info.started = now_;
    EXPECT_TRUE(run.write_run_info(info).ok());
    return run;
  }
  void append_bytes(const std::string& bytes) const {
    std::ofstream(run_->path() / file_names::kHistory, std::ios::app) << bytes;
  }
  void append(const History& history) const { append_bytes(print_jsonl(history)); }
  static void conclude(const RunDirectory& run, RunVerdict verdict) {
    VerdictRecord record;
    record.verdict = verdict;
    record.exit_code = exit_code(verdict);
    EXPECT_TRUE(run.write_verdict(record).ok());
  }
  std::optional<double> sum(const std::string& name, const std::vector<std::string>& labels = {}) {
    return sum_of(metrics_.scrape(now_), "ordeal_run_" + name, labels);
  }
  bool in_phase(const std::string& phase) {
    return sum("phase", {fmt::format(R"(phase="{}")", phase)}) == 1 && sum("phase") == 1;
  }

  const WallTime now_ = os::now().wall;
  TemporaryDirectory temporary_;
  const Store store_{temporary_.path()};
  std::optional<RunDirectory> run_ = begin("test");
  RunMetrics metrics_{store_};
};

TEST_F(MeteredRun, FollowsThePhasesToTheVerdict) {
  EXPECT_TRUE(in_phase("starting"));
  append({metered_op(0, 0, OpType::kInvoke, "read")});
  for (const auto& [phase, name] : {std::pair(RunPhase::kLoad, "load"),
                                    {RunPhase::kHealing, "healing"},
                                    {RunPhase::kConverging, "converging"},
                                    {RunPhase::kFinalReads, "final reads"},
                                    {RunPhase::kDone, "stopping"}}) {
    RunProgress progress;
    progress.phase = phase;
    ASSERT_TRUE(write_live(run_->path(), progress).ok());
    EXPECT_TRUE(in_phase(name)) << name;
  }
  remove_live(run_->path());
  EXPECT_TRUE(in_phase("checking"));
  EXPECT_EQ(sum("verdict"), 0);
  conclude(*run_, RunVerdict::kInvalid);
  EXPECT_TRUE(in_phase("done"));
  EXPECT_EQ(sum("verdict", {R"("invalid")"}), 1);
  EXPECT_EQ(sum("verdict"), 1);
}

TEST_F(MeteredRun, CountsEachCompletionOnceAndWaitsForTheRestOfALine) {
  const std::string last = print_jsonl(metered_op(9, 1, OpType::kInfo, "write")) + "\n";
  append({metered_op(0, 0, OpType::kInvoke, "read"), metered_op(1, 1, OpType::kInvoke, "write"),
          metered_op(2, 0, OpType::kOk, "read")});
  append_bytes("damaged\n" + last.substr(0, 20));
  EXPECT_EQ(sum("operations_total", {R"(f="read")", R"(outcome="ok")"}), 1);
  EXPECT_EQ(sum("operations_total", {R"(f="write")", R"(outcome="info")"}), 0);
  EXPECT_EQ(sum("operations_open"), 1);
  append_bytes(last.substr(20));
  EXPECT_EQ(sum("operations_total", {R"(f="write")", R"(outcome="info")"}), 1);
  EXPECT_EQ(sum("operations_total"), 2);
  EXPECT_EQ(sum("operations_open"), 0);
}

TEST_F(MeteredRun, LatencyBeginsAtThePlannedStart) {
  Op late = metered_op(2'000, 0, OpType::kInvoke, "read");
  late.intended = milliseconds(250);
  append({late, metered_op(2'250, 0, OpType::kOk, "read")});
  EXPECT_EQ(sum("operation_seconds_sum"), 2);
  EXPECT_EQ(sum("operation_seconds_bucket", {R"(le="1")"}), 0);
  EXPECT_EQ(sum("operation_seconds_bucket", {R"(le="2.5")"}), 1);
}

TEST_F(MeteredRun, AFaultIsActiveFromItsProbeToThatOfItsHeal) {
  append({metered_op(0, -1, OpType::kInvoke, "start-kill")});
  EXPECT_EQ(sum("faults_active"), 0);
  append({metered_op(1, -1, OpType::kOk, "start-kill"), metered_op(2, -1, OpType::kInvoke, "stop-kill"),
          metered_op(3, -1, OpType::kInfo, "stop-kill")});
  EXPECT_EQ(sum("faults_active", {R"(kind="kill")"}), 1);
  append({metered_op(4, -1, OpType::kInvoke, "heal"), metered_op(5, -1, OpType::kOk, "heal")});
  EXPECT_EQ(sum("faults_active"), 0);
  EXPECT_EQ(sum("faults_total"), 1);
  EXPECT_EQ(sum("operations_total"), std::nullopt);
}

TEST_F(MeteredRun, ARunWhoseControllerDiedHasNoVerdictAndNoActiveFault) {
  append({metered_op(0, -1, OpType::kInvoke, "start-kill"), metered_op(1, -1, OpType::kOk, "start-kill")});
  EXPECT_EQ(sum("faults_active"), 1);
  run_.reset();
  EXPECT_TRUE(in_phase("interrupted"));
  EXPECT_EQ(sum("faults_active"), 0);
  EXPECT_EQ(sum("verdict"), 0);
}

TEST_F(MeteredRun, NamesOfFunctionsAreEscapedAndLimited) {
  append({metered_op(0, 0, OpType::kInvoke, "a\"b\n"), metered_op(0, 0, OpType::kOk, "a\"b\n")});
  for (int i = 1; i < 40; ++i) {
    const std::string f = fmt::format("f{}", i);
    append({metered_op(i, 0, OpType::kInvoke, f), metered_op(i, 0, OpType::kOk, f)});
  }
  const std::string escaped = R"(f="a\"b\n")";
  EXPECT_EQ(sum("operations_total", {escaped}), 1);
  EXPECT_EQ(sum("operations_total", {R"(f="other")"}), 8);
  EXPECT_EQ(sum("operations_total"), 40);
}

TEST_F(MeteredRun, ALongHistoryIsReadOverSeveralScrapes) {
  const std::string lines =
      print_jsonl(History{metered_op(0, 0, OpType::kInvoke, "read"), metered_op(1, 0, OpType::kOk, "read")});
  append_bytes(lines + lines);
  conclude(*run_, RunVerdict::kValid);
  RunMetrics slow(store_, {}, lines.size() + 5);
  EXPECT_EQ(sum_of(slow.scrape(now_), "ordeal_run_history_unread_bytes"),
            static_cast<double>(lines.size() - 5));
  EXPECT_FALSE(slow.delivered(now_));
  EXPECT_EQ(sum_of(slow.scrape(now_), "ordeal_run_operations_total"), 2);
  EXPECT_TRUE(slow.delivered(now_));
}

TEST_F(MeteredRun, WhatIsReadAheadIsInTheNextScrape) {
  RunMetrics slow(store_, {}, 50);
  static_cast<void>(slow.scrape(now_));
  append({metered_op(0, -1, OpType::kInvoke, "start-kill"), metered_op(1, -1, OpType::kOk, "start-kill"),
          metered_op(2, 0, OpType::kInvoke, "read"), metered_op(3, 0, OpType::kOk, "read")});
  while (slow.read_ahead()) {
  }
  const std::string text = slow.scrape(now_);
  EXPECT_EQ(sum_of(text, "ordeal_run_history_unread_bytes"), 0);
  EXPECT_EQ(sum_of(text, "ordeal_run_operations_total"), 1);
  EXPECT_EQ(sum_of(text, "ordeal_run_faults_active"), 1);
}

TEST_F(MeteredRun, AVerdictStaysBesideTheNextRunForAWhile) {
  conclude(*run_, RunVerdict::kValid);
  const RunDirectory next = begin("next");
  const std::string both = metrics_.scrape(now_);
  EXPECT_EQ(sum_of(both, "ordeal_run_verdict", {run_->id()}), 1);
  EXPECT_EQ(sum_of(both, "ordeal_run_verdict", {next.id()}), 0);
  EXPECT_EQ(both.find("# TYPE ordeal_run_verdict"), both.rfind("# TYPE ordeal_run_verdict"));
  const std::string later = metrics_.scrape(now_ + kRunExportedFor * 2);
  EXPECT_THAT(later, Not(HasSubstr(run_->id())));
  EXPECT_THAT(later, HasSubstr(next.id()));
}

TEST_F(MeteredRun, TheNumberOfEndedRunsIsLimited) {
  for (std::size_t i = 0; i < kEndedRunsExportedMax + 2; ++i) static_cast<void>(begin("ended"));
  EXPECT_EQ(sum("info"), static_cast<double>(kEndedRunsExportedMax + 1));
  EXPECT_EQ(sum("info", {run_->id()}), 1);
}

TEST_F(MeteredRun, AServerOfTheStoreWaitsOnlyForAKnownScraper) {
  const Browser browser(store_, {});
  EXPECT_FALSE(browser.awaits_scrape(now_));
  EXPECT_THAT(browser.handle({"GET", "/metrics", ""}, now_).body, HasSubstr("ordeal_run_phase{"));
  conclude(*run_, RunVerdict::kValid);
  EXPECT_EQ(browser.handle({"HEAD", "/metrics", ""}, now_).status, 200);
  EXPECT_TRUE(browser.awaits_scrape(now_));
  EXPECT_EQ(browser.handle({"GET", "/metrics", ""}, now_).status, 200);
  EXPECT_FALSE(browser.awaits_scrape(now_));
}

TEST_F(MeteredRun, AServerOfMetricsHidesTheStoreAndOtherRuns) {
  const RunDirectory other = begin("other");
  const Browser browser(store_, {}, [&] { return std::vector<std::string>{run_->id()}; });
  EXPECT_TRUE(browser.awaits_scrape(now_));
  const std::string text = browser.handle({"GET", "/metrics", ""}, now_).body;
  EXPECT_THAT(text, HasSubstr(run_->id()));
  EXPECT_THAT(text, Not(HasSubstr(other.id())));
  EXPECT_THAT(text, Not(HasSubstr("ordeal_store_runs")));
  for (const std::string& target :
       std::vector<std::string>{"/", "/files", "/runs/" + run_->id() + "/run.json"})
    EXPECT_EQ(browser.handle({"GET", target, ""}, now_).status, 404) << target;
}

}  // namespace
}  // namespace ordeal::report
