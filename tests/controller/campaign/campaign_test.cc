// The library as another part of Ordeal uses it: a plan goes in, data comes out, and nothing is printed.

#include "controller/campaign/campaign.h"

#include "checkers/final_reads.h"
#include "controller/campaign/check_run.h"
#include "controller/env/places.h"
#include "controller/store/store.h"
#include "tests/paths.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <set>

namespace ordeal::campaign {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* kQuietPlan = R"(version: 1
name: quiet
protocol: single-copy
nodes: 1
time_limit: 1s
load: {concurrency: 2, rate: 100}
expect: {operations: 1, faults: 0}
)";

class CountingObserver final : public Observer {
 public:
  void started(const report::RunInfo& /*info*/, const std::filesystem::path& in) override { directory = in; }
  void progress(const RunProgress& progress) override { phases.insert(progress.phase); }
  void note(NoteKind /*kind*/, const std::string& text) override { notes += text + '\n'; }
  void checking(std::uint64_t count) override { events = count; }

  std::filesystem::path directory;
  std::set<RunPhase> phases;
  std::string notes;
  std::uint64_t events = 0;
};

/// The parameter is the environment.
class CampaignLibrary : public testing::TestWithParam<std::string> {
 protected:
  [[nodiscard]] CampaignOptions options_for(const std::string& text) const {
    CampaignOptions options;
    options.plan = parse_plan(text, "plan.yaml").value();
    options.plan.seed = 1;
    options.place = env::find_place(GetParam());
    options.store = store_.path();
    options.programs = ORDEAL_BINARY_DIR;
    return options;
  }

  /// Captures the descriptors themselves, so that a child process that prints is caught too.
  Result<RunResult> run_silently(const CampaignOptions& options) {
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    Result<RunResult> result = run_campaign(options, observer_);
    const std::string printed = testing::internal::GetCapturedStderr();
    EXPECT_THAT(testing::internal::GetCapturedStdout() + printed, IsEmpty());
    return result;
  }

  test::TemporaryDirectory store_;
  CountingObserver observer_;
};

TEST_P(CampaignLibrary, ReturnsAViolationAsData) {
  CampaignOptions options =
      options_for(test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/plans/plants/R5.yaml"));
  options.plan.stop_at_violation = true;
  options.for_real_nodes = true;
  const Result<RunResult> result = run_silently(options);
  ASSERT_TRUE(result.ok()) << result.error().message;
  EXPECT_EQ(result->info.environment, GetParam());
  EXPECT_EQ(result->verdict.verdict, report::RunVerdict::kInvalid);
  const report::Headline& headline = result->verdict.headline;
  // Real nodes may give the old value before the new one is acknowledged. The history then cannot tell which
  // it is.
  EXPECT_THAT(headline.kind,
              testing::AnyOf("stale read",
                             GetParam() == std::string("sim") ? "stale read" : "stale read or lost write"));
  EXPECT_THAT(headline.text, HasSubstr(node_name(headline.node)));

  // The history holds the very read that the headline names.
  std::vector<Op> named;
  for (const Op& op : result->history.to_history()) {
    if (op.time == headline.time && op.type == OpType::kOk && op.key == headline.key) named.push_back(op);
  }
  ASSERT_THAT(named, testing::SizeIs(1));
  EXPECT_EQ(named[0].f, "read");

  const Result<CheckedRun> again = check_run(result->directory / report::file_names::kHistory, {});
  ASSERT_TRUE(again.ok()) << again.error().message;
  EXPECT_EQ(again->run.verdict.headline, headline);
  EXPECT_EQ(again->run.history.size(), result->history.size());
}

TEST_P(CampaignLibrary, RunsAgainInTheSameProcess) {
  for (int run = 0; run < 2; ++run) {
    const Result<RunResult> result = run_silently(options_for(kQuietPlan));
    ASSERT_TRUE(result.ok()) << result.error().message;
    EXPECT_EQ(result->verdict.verdict, report::RunVerdict::kValid);
    EXPECT_THAT(result->verdict.headline.text, IsEmpty());
    EXPECT_GT(result->verdict.operations.ok, 0U);
    EXPECT_EQ(report::count_outcomes(result->history), result->verdict.operations);
    EXPECT_TRUE(std::filesystem::exists(result->directory / report::file_names::kReport));
    if (result->simulation) continue;
    EXPECT_EQ(observer_.directory, result->directory);
    EXPECT_THAT(observer_.phases, Contains(RunPhase::kDone));
    EXPECT_THAT(observer_.notes, HasSubstr("load ended"));
    EXPECT_EQ(observer_.events, result->history.size());
  }
}

TEST_P(CampaignLibrary, MeasuresALoadUnderAStandingDelay) {
  const Result<RunResult> result = run_silently(options_for(R"(version: 1
protocol: single-copy
nodes: 2
time_limit: 1s
workload: {keys: 2, mix: {write: 1}}
load: {concurrency: 2, rate: 50}
client: {attempts: 2, attempt_timeout: 5s, nodes: n2}
faults:
  standing:
    - {fault: packets, shape: delay, target: all, delay: 20ms}
expect: {operations: 1}
)"));
  ASSERT_TRUE(result.ok()) << result.error().message;
  ASSERT_EQ(result->verdict.verdict, report::RunVerdict::kValid);
  const report::PhaseSpan* load = report::load_phase(result->info);
  ASSERT_NE(load, nullptr);
  EXPECT_GE(load->to - load->from, seconds(1));

  std::int64_t writes = 0;
  std::map<ProcessId, Duration> invoked;
  for (const Op& op : result->history.to_history()) {
    EXPECT_TRUE(op.f != "start-packets" || op.time <= load->from);
    if (op.f != "write" || op.extra.contains(kExaminerMark)) continue;
    EXPECT_EQ(op.node, NodeId(2));
    if (op.type == OpType::kInvoke) {
      ++writes;
      invoked[op.process] = op.time;
    } else if (op.time < load->to) {
      EXPECT_GE(op.time - invoked[op.process], milliseconds(40));  // n1 holds both keys.
      EXPECT_EQ(op.attempt, 1U);
    }
  }
  const auto& counts = result->info.counts;
  EXPECT_THAT(counts.at("n1").at("commands"), testing::AllOf(testing::Gt(0), testing::Le(writes)));
  EXPECT_GT(counts.at("n1").at("syncs"), 0);
  EXPECT_GT(counts.at("n2").at("bytes"), 0);
}

TEST_P(CampaignLibrary, ReturnsAWrongPlanAsAnError) {
  CampaignOptions options = options_for(kQuietPlan);
  options.plan.plants = {"X9"};
  const Result<RunResult> result = run_silently(options);
  ASSERT_FALSE(result.ok());
  EXPECT_EQ(result.error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(result.error().message, HasSubstr("X9"));
}

TEST_P(CampaignLibrary, ReturnsAStoreThatCannotBeMadeAsAnError) {
  CampaignOptions options = options_for(kQuietPlan);
  options.store = "/dev/null/store";
  const Result<RunResult> result = run_silently(options);
  ASSERT_FALSE(result.ok());
  EXPECT_THAT(result.error().message, HasSubstr("/dev/null/store"));
}

INSTANTIATE_TEST_SUITE_P(Environments, CampaignLibrary, testing::Values("sim", "local"),
                         [](const auto& environment) { return environment.param; });

}  // namespace
}  // namespace ordeal::campaign
