#include "tools/experiments/measure.h"
#include "common/prng.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

namespace ordeal::experiments {
namespace {

/// The load lasts from 1 s to 5 s on the history's clock. Arguments are milliseconds since its start.
class MeasuredRun : public ::testing::Test {
 protected:
  MeasuredRun() {
    plan.nodes = 2;
    plan.time_limit = seconds(4);
    plan.load.rate = 10;  // Each client sends once a second.
    info.phases = {{"starting", Duration(), seconds(1)}, {"load", seconds(1), seconds(5)}};
  }

  void add(int from, int to, OpType type, const char* f = "read", std::uint32_t node = 1) {
    Op op;
    op.process = ProcessId(static_cast<std::int64_t>(history.size()));
    op.f = f;
    op.node = NodeId(node);
    op.time = milliseconds(1000 + from);
    history.push_back(op);
    op.type = type;
    op.time = milliseconds(1000 + to);
    history.push_back(op);
  }

  Result<double> take(std::string_view name, Measure measure = {}) const {
    const auto kinds = measure_kinds();
    measure.kind = &*std::find_if(kinds.begin(), kinds.end(),
                                  [&](const MeasureKind& kind) { return kind.name == name; });
    History sorted = history;
    std::stable_sort(sorted.begin(), sorted.end(), [](const Op& a, const Op& b) { return a.time < b.time; });
    for (std::size_t i = 0; i < sorted.size(); ++i) sorted[i].index = static_cast<std::int64_t>(i);
    const HistoryTable table(sorted);
    return RunMeter(plan, info, verdict, table).take(measure);
  }

  Plan plan;
  report::RunInfo info;
  report::VerdictRecord verdict;
  History history;
};

TEST_F(MeasuredRun, CountsOnlyTheLoadAndTheChosenOperations) {
  add(0, 100, OpType::kOk);
  add(500, 800, OpType::kOk, "write", 2);
  add(1000, 1200, OpType::kFail, "cas");
  history.back().error = "mismatch";
  add(3000, 3400, OpType::kInfo, "write");
  history.back().attempt = 3;
  add(4100, 9000, OpType::kOk);  // a final read

  EXPECT_DOUBLE_EQ(*take("served", {.nodes = {NodeId(1)}}), 0.25)
      << "each stands for the time since the last";
  EXPECT_DOUBLE_EQ(*take("unserved", {.f = {"write"}}), 0.5);
  EXPECT_DOUBLE_EQ(*take("mean"), 0.2);
  EXPECT_DOUBLE_EQ(*take("p50"), 0.2);
  EXPECT_DOUBLE_EQ(*take("p50", {.nodes = {NodeId(2)}}), 0.3);
  EXPECT_DOUBLE_EQ(*take("goodput", {.from = milliseconds(700), .to = milliseconds(1200)}), 2);
  EXPECT_DOUBLE_EQ(*take("outage"), 2.8);
  EXPECT_DOUBLE_EQ(*take("outage", {.to = seconds(1)}), 0.7);
  EXPECT_DOUBLE_EQ(*take("attempts"), 1.5);
  EXPECT_DOUBLE_EQ(*take("open"), 0.25);
}

TEST_F(MeasuredRun, DoesNotTakeFailingFastForFast) {
  add(0, 1, OpType::kFail);
  add(10, 11, OpType::kFail);
  add(20, 520, OpType::kOk);
  EXPECT_TRUE(std::isinf(*take("p50")));
  EXPECT_DOUBLE_EQ(*take("mean"), 0.5);
}

TEST_F(MeasuredRun, CountsWaitingAndArrivalsThatNeverStartedInAnOpenLoop) {
  plan.load = {.open = true, .concurrency = 1, .rate = 10};
  add(3000, 3100, OpType::kOk);
  history.front().intended = seconds(1);
  EXPECT_DOUBLE_EQ(*take("mean"), 3.1);
  EXPECT_DOUBLE_EQ(*take("served"), 1.0 / 40);
  EXPECT_DOUBLE_EQ(*take("served", {.from = seconds(2)}), 0);
}

TEST_F(MeasuredRun, HasNoValueWhereThereWasNothingToMeasure) {
  add(0, 100, OpType::kOk);
  info.counts = {{"n1", {{"syncs", 4}, {"bytes", 9}}}, {"n2", {{"syncs", 3}}}};
  verdict.findings = {{"a", Verdict::kValid, "", {}, {}}, {"b", Verdict::kUnknown, "", {}, {}}};

  EXPECT_DOUBLE_EQ(*take("syncs"), 7);
  EXPECT_DOUBLE_EQ(*take("invalid", {.checker = "a"}), 0);
  EXPECT_FALSE(take("bytes").ok());
  EXPECT_FALSE(take("invalid").ok());
  EXPECT_FALSE(take("invalid", {.checker = "c"}).ok());
  EXPECT_FALSE(take("goodput", {.f = {"raed"}}).ok());
  EXPECT_FALSE(take("p50", {.from = seconds(1)}).ok());
  EXPECT_FALSE(take("gray").ok());
  EXPECT_FALSE(take("elections").ok());
}

TEST_F(MeasuredRun, CountsEachElectionDuringTheLoadOnce) {
  info.leaders = {{NodeId(1), Term(1), milliseconds(500), seconds(2)},
                  {NodeId(2), Term(2), seconds(3), seconds(4)},
                  {NodeId(2), Term(2), milliseconds(4500), seconds(6)}};
  EXPECT_DOUBLE_EQ(*take("elections"), 1);
}

TEST_F(MeasuredRun, CountsElectionsOfASystemWithoutTerms) {
  const auto led = [](std::uint32_t node, int from, int to, bool resumed = false) {
    return report::LeaderInterval{NodeId(node), Term(1), milliseconds(from), milliseconds(to), resumed};
  };
  info.leaders = {led(1, 0, 1500),          led(2, 1500, 2000), led(1, 2000, 2500),
                  led(1, 3000, 3500, true), led(2, 3600, 6000), led(1, 4000, 4100, true)};
  EXPECT_DOUBLE_EQ(*take("elections"), 3);
}

TEST_F(MeasuredRun, WeighsTheWaitOfAClosedLoopByTime) {
  plan.load = {.open = false, .concurrency = 1, .rate = 10};
  for (int at = 0; at < 1000; at += 100) add(at, at + 1, OpType::kOk);
  add(1000, 4500, OpType::kInfo);
  EXPECT_NEAR(*take("served"), 0.225, 1e-9) << "until the last one that was served";
}

TEST_F(MeasuredRun, GivesAStuckClientTheWeightOfABusyOne) {
  plan.load = {.open = false, .concurrency = 3, .rate = 30};
  const auto by = [&](std::int64_t client) {
    history.back().process = history[history.size() - 2].process = ProcessId(client);
  };
  for (int at = 0; at < 4000; at += 10) {
    add(at, at + 1, OpType::kOk);
    by(at / 10 % 2);
  }
  add(0, 4500, OpType::kInfo, "read", 2);
  by(2);
  EXPECT_NEAR(*take("served"), 2.0 / 3, 1e-9);
  EXPECT_NEAR(*take("unserved", {.from = seconds(2)}), 1.0 / 3, 1e-9) << "it has waited since before";
}

TEST_F(MeasuredRun, DoesNotLetScatteredTimeoutsOutweighTheAnswersBetweenThem) {
  plan.load = {.open = false, .concurrency = 1, .rate = 0};
  // Each pair of outcomes follows equally often, as with independent ones.
  for (int at = 0; at < 4000; at += 200) {
    add(at, at + 1, OpType::kOk);
    add(at + 1, at + 2, OpType::kOk);
    add(at + 2, at + 101, OpType::kInfo);
    add(at + 101, at + 200, OpType::kInfo);
  }
  // The last failure has no operation after it, so it stands for its own 99 ms too.
  EXPECT_NEAR(*take("served"), 0.5 - 0.099 / 4, 1e-9);
}

TEST_F(MeasuredRun, EstimatesIndependentTimeoutsOfSeveralClientsWithoutBias) {
  plan.load = {.open = false, .concurrency = 4, .rate = 0};
  Rng rng(1);
  std::array<int, 4> free_at = {0, 1, 2, 3};
  for (auto* next = free_at.begin(); *next < 4000; next = std::ranges::min_element(free_at)) {
    const bool fails = *next >= 1000 && rng.chance(2, 5);
    const int end = *next + (fails ? 8 : 1);
    add(*next, end, fails ? OpType::kInfo : OpType::kOk);
    history.back().process = history[history.size() - 2].process = ProcessId(next - free_at.begin());
    *next = end;
  }
  EXPECT_NEAR(*take("served"), 0.25 + 0.75 * 0.6, 0.03) << "the healthy start makes them no outages";
}

TEST_F(MeasuredRun, TellsShortOutagesFromChance) {
  plan.load = {.open = false, .concurrency = 1, .rate = 0};
  for (int from = 0; from < 4000; from += 1000) {
    for (int at = from; at < from + 600; at += 5) add(at, at + 1, OpType::kOk);
    add(from + 600, from + 800, OpType::kInfo);
    add(from + 800, from + 1000, OpType::kInfo);
  }
  // Three of them ended, on average halfway through their last operation.
  EXPECT_NEAR(*take("served"), 0.6 + 3 * 0.025, 0.01);
}

TEST_F(MeasuredRun, LeavesOutTheExaminerAndNeedsEveryNameOfAFilter) {
  add(0, 100, OpType::kOk);
  add(200, 300, OpType::kFail, "write", 2);
  history[2].extra["examiner"] = true;
  EXPECT_DOUBLE_EQ(*take("served"), 1);
  EXPECT_FALSE(take("p50", {.f = {"read", "write"}}).ok());
  EXPECT_FALSE(take("p50", {.nodes = {NodeId(1), NodeId(2)}}).ok());
}

}  // namespace
}  // namespace ordeal::experiments
