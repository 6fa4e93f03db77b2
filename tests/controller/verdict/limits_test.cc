// `expect.latency` and `expect.metrics`: which round a limit blames, and that missing data never passes.

#include "controller/verdict/limits/limits.h"

#include "checkers/simple/stall_times.h"
#include "controller/plan/limit_rules.h"
#include "controller/report/report.h"
#include "controller/verdict/limits/metric_samples.h"
#include "tests/controller/verdict/model_shop.h"
#include "tests/controller/verdict/virtual_run.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::string_view kErrorsDuring =
    "metrics: {url: 'http://prometheus', lag: 4s, during: [{name: errors, query: errors, max: 1}]}";
constexpr std::string_view kErrorsAfter =
    "settle: 3s, metrics: {url: 'http://prometheus', lag: 4s, after: [{query: errors, max: 1}]}";

/// A load of 70 s, with ten requests a second, and with faults of 5 s.
class LimitedRun {
 public:
  using Sampled = std::function<std::optional<verdict::MetricSample>(std::int64_t second)>;

  explicit LimitedRun(std::string_view limits, const std::vector<std::int64_t>& fault_seconds = {10, 30, 50})
      : plan_(parse_plan(fmt::format("version: 1\nexpect: {{{}}}", limits), "plan").value()) {
    for (const std::int64_t second : fault_seconds) {
      const Value value = Value::Map{{"fault", second}, {"kind", "pause"}, {"nodes", Value::List{"n1"}}};
      nemesis(second * 1000, "start-pause", OpType::kInvoke, value);
      nemesis(second * 1000 + 1, "start-pause", OpType::kOk, value);
      nemesis(second * 1000 + 4999, "stop-pause", OpType::kInvoke, value);
      nemesis(second * 1000 + 5000, "stop-pause", OpType::kOk, value);
    }
  }

  void nemesis(std::int64_t at_ms, std::string_view f, OpType type, Value value) {
    add(make_op(kNemesisProcess, f, {}, std::move(value)), type, at_ms);
  }
  /// The requests that begin in this time take `length_ms`, and end so.
  LimitedRun& slow(std::int64_t from_s, std::int64_t to_s, std::int64_t length_ms,
                   OpType outcome = OpType::kOk) {
    for (std::int64_t at = from_s * 1000; at < to_s * 1000; at += 100) slow_[at] = {length_ms, outcome};
    return *this;
  }
  LimitedRun& sample(const Sampled& sampled) {
    for (std::int64_t second = 0; second < 70; ++second) {
      if (auto sample = sampled(second))
        samples_.emplace_back(*sample).time = milliseconds(second * 1000 + 500);
    }
    return *this;
  }
  /// The metric is 7 in this time, and otherwise 0.
  LimitedRun& high(std::int64_t from_s, std::int64_t to_s) {
    return sample([=](std::int64_t second) { return reading(from_s <= second && second < to_s ? 7 : 0); });
  }
  static verdict::MetricSample reading(double value) { return {0, {}, value, value}; }

  /// Such as "invalid: passed failed passed".
  std::string outcome() {
    finish();
    const verdict::RoundFacts facts{plan_, input_.history, input_.info};
    verdict::Decision decision;
    verdict::judge_limits(facts, decision);
    decision.verdict = verdict::judge(decision.findings, decision.vacuous);
    for (const Finding& finding : decision.findings) said += finding.why + "\n";
    for (const VacuousReason& reason : decision.vacuous) said += reason.text + "\n";
    for (const Unchecked& entry : report::gather_unchecked({}, decision.findings)) said += entry.text + "\n";
    // Otherwise the last round of a vacuous run is always inconclusive.
    decision.vacuous.clear();
    std::string text = fmt::format("{}:", to_text(decision.verdict));
    for (const report::RoundResult& round : verdict::judge_rounds(facts, decision))
      text += fmt::format(" {}", round_outcome_name(round.outcome));
    return text;
  }
  std::string page() {
    finish();
    input_.plan_text = print_plan(plan_);
    return report::render_report(input_).value();
  }

  std::string said;
  std::string error = "refused";  ///< of the requests that are not served

 private:
  void add(Op op, OpType type, std::int64_t at_ms) {
    op.type = type;
    op.time = milliseconds(at_ms);
    events_.push_back(std::move(op));
  }

  void finish() {
    for (std::int64_t at = 0; at < 70'000; at += 100) {
      const auto [length_ms, outcome] =
          slow_.contains(at) ? slow_.at(at) : std::pair(std::int64_t{5}, OpType::kOk);
      Op op = make_op(ProcessId(at), "read", "x");
      op.node = NodeId(2);
      add(op, OpType::kInvoke, at + 2);
      op.error = outcome == OpType::kOk ? "" : error;
      add(op, outcome, at + 2 + length_ms);
    }
    std::ranges::stable_sort(events_, {}, &Op::time);
    for (std::int64_t index = 0; Op & op : events_) op.index = index++;
    const std::vector<Op> lines = verdict::sample_lines(samples_, events_.size(), events_.back().time);
    events_.insert(events_.end(), lines.begin(), lines.end());
    for (const Op& op : events_) ASSERT_TRUE(input_.history.add(op).ok());
    input_.info.nodes = 3;
    input_.info.phases = {{"load", Duration(), seconds(70)}};
  }

  Plan plan_;
  std::vector<Op> events_;
  std::map<std::int64_t, std::pair<std::int64_t, OpType>> slow_;
  std::vector<verdict::MetricSample> samples_;
  report::ReportInput input_;
};

TEST(MetricLimits, FailExactlyTheRoundThatBreaksThem) {
  EXPECT_EQ(LimitedRun(kErrorsDuring).high(0, 0).outcome(), "valid: passed passed passed");
  LimitedRun run(kErrorsDuring);
  EXPECT_EQ(run.high(32, 38).outcome(), "invalid: passed failed passed");
  EXPECT_THAT(run.said, HasSubstr("the metric 'errors' was 7 at 32.5s, above the limit of 1"));
}

TEST(MetricLimits, SeeABreachThatIsScrapedOnlyAfterTheHeal) {
  EXPECT_EQ(LimitedRun(kErrorsDuring).high(39, 40).outcome(), "invalid: passed failed passed");
  EXPECT_EQ(LimitedRun(kErrorsDuring).high(41, 45).outcome(), "valid: passed passed passed");
}

TEST(MetricLimits, DoNotBlameALaterRoundForAnOldBreach) {
  EXPECT_EQ(LimitedRun(kErrorsDuring).high(12, 33).outcome(), "invalid: failed inconclusive passed");
  LimitedRun run(kErrorsDuring);
  EXPECT_EQ(run.high(0, 70).outcome(), "vacuous: inconclusive inconclusive inconclusive");
  EXPECT_THAT(run.said, HasSubstr("as it already was before the fault"));
}

TEST(MetricLimits, BlameNeitherOfTwoFaultsThatAreCloserThanTheLag) {
  EXPECT_EQ(LimitedRun(kErrorsDuring, {10, 16, 50}).high(17, 19).outcome(),
            "invalid: inconclusive inconclusive passed");
  LimitedRun run(kErrorsDuring, {10, 16, 50});
  EXPECT_EQ(run.high(0, 0).outcome(), "valid: inconclusive passed passed");
  EXPECT_THAT(run.said, HasSubstr("needs 5s of load without a fault after the heal"));
}

TEST(MetricLimits, AfterAHealApplyOnceTheSystemHasHadItsTime) {
  EXPECT_EQ(LimitedRun(kErrorsAfter).high(31, 43).outcome(), "valid: passed passed passed");
  EXPECT_EQ(LimitedRun(kErrorsAfter).high(31, 44).outcome(), "invalid: passed failed passed");
  EXPECT_EQ(LimitedRun(kErrorsAfter).high(31, 70).outcome(), "invalid: passed failed inconclusive");
}

TEST(MetricLimits, NeverPassWithoutData) {
  const auto outage = [](const std::optional<verdict::MetricSample>& answer) {
    return [=](std::int64_t second) { return 32 <= second && second < 37 ? answer : LimitedRun::reading(0); };
  };
  LimitedRun failed(kErrorsDuring);
  EXPECT_EQ(failed.sample(outage(verdict::MetricSample{.time = {}, .problem = "it is down"})).outcome(),
            "vacuous: passed inconclusive passed");
  EXPECT_THAT(failed.said, HasSubstr("has no data at 32.5s: it is down"));
  EXPECT_THAT(failed.said, Not(HasSubstr("held")));
  EXPECT_EQ(LimitedRun(kErrorsDuring).sample(outage(std::nullopt)).outcome(),
            "vacuous: passed inconclusive passed");
  EXPECT_EQ(LimitedRun(kErrorsAfter).outcome(), "vacuous: inconclusive inconclusive inconclusive");
}

TEST(MetricLimits, NeedASampleFromTheEndOfTheRound) {
  const auto until = [](std::int64_t end) {
    return [=](std::int64_t second) {
      return second < end ? std::optional(LimitedRun::reading(0)) : std::nullopt;
    };
  };
  EXPECT_EQ(LimitedRun(kErrorsDuring).sample(until(60)).outcome(), "valid: passed passed passed");
  EXPECT_EQ(LimitedRun(kErrorsDuring).sample(until(58)).outcome(), "vacuous: passed passed inconclusive");
}

TEST(MetricLimits, BlameNoRoundForAnAnswerThatMayDescribeTheNext) {
  const auto late = [](std::int64_t second) {
    verdict::MetricSample sample = LimitedRun::reading(second == 28 ? 7 : 0);
    sample.took = milliseconds(2500);
    return sample;
  };
  LimitedRun run(kErrorsAfter);
  EXPECT_THAT(run.sample(late).outcome(), HasSubstr("vacuous: inconclusive"));
  EXPECT_THAT(run.said, HasSubstr("answered only after this round"));
}

TEST(MetricLimits, ThatNoRoundCouldCheckMakeTheRunVacuous) {
  EXPECT_EQ(LimitedRun(kErrorsDuring, {}).high(0, 0).outcome(), "vacuous:");
  EXPECT_EQ(LimitedRun(kErrorsAfter, {60}).high(0, 0).outcome(), "vacuous: inconclusive");
}

TEST(LatencyLimits, FailTheRoundWhosePercentileIsTooHigh) {
  EXPECT_EQ(LimitedRun("latency: {during: {p50: 100ms}}").slow(31, 32, 300).outcome(),
            "valid: passed passed passed");
  LimitedRun run("latency: {during: {p90: 100ms}}");
  EXPECT_EQ(run.slow(31, 32, 300).outcome(), "invalid: passed failed passed");
  EXPECT_THAT(run.said, HasSubstr("over 50 requests, above the limit of 100ms"));
}

TEST(LatencyLimits, DoNotBlameAFaultForWhatWasSlowBeforeIt) {
  EXPECT_EQ(LimitedRun("latency: {during: {p90: 100ms}}").slow(31, 60, 300).outcome(),
            "invalid: passed failed inconclusive");
  EXPECT_EQ(LimitedRun("latency: {during: {p90: 1ms}}").outcome(),
            "vacuous: inconclusive inconclusive inconclusive");
}

TEST(LatencyLimits, CountTimeoutsAsSlowAndQuickRefusalsNotAtAll) {
  EXPECT_EQ(LimitedRun("latency: {during: {p50: 9s}}").slow(30, 35, 5000, OpType::kInfo).outcome(),
            "invalid: passed failed passed");
  EXPECT_EQ(LimitedRun("latency: {during: {p50: 100ms}}")
                .slow(30, 34, 1, OpType::kFail)
                .slow(34, 35, 300)
                .outcome(),
            "invalid: passed failed passed");
  EXPECT_EQ(LimitedRun("latency: {during: {p50: 100ms}}", {30}).slow(30, 35, 1, OpType::kFail).outcome(),
            "vacuous: inconclusive");
}

TEST(LatencyLimits, CountATimeoutThatIsShorterThanTheLimit) {
  LimitedRun run("latency: {during: {p90: 500ms}}");
  run.error = "Read timed out";
  EXPECT_EQ(run.slow(31, 32, 300, OpType::kInfo).outcome(), "invalid: passed failed passed");
  EXPECT_THAT(run.said, HasSubstr("above the limit of 500ms, because 10 of 50 requests timed out"));
}

TEST(LatencyLimits, AfterAHealIgnoreTheTimeToSettleAndTheNextFault) {
  constexpr std::string_view kAfter = "settle: 3s, latency: {after: {max: 1500ms}}";
  EXPECT_EQ(LimitedRun(kAfter).slow(29, 38, 4000).outcome(), "valid: passed passed passed");
  EXPECT_EQ(LimitedRun(kAfter).slow(38, 39, 4000).outcome(), "invalid: passed failed passed");
}

TEST(LatencyLimits, AccuseNobodyWhileOrdealWasStalled) {
  LimitedRun run("latency: {during: {p90: 100ms}}");
  run.nemesis(33'000, kStalled, OpType::kInvoke, Value::Map{{"ns", seconds(2).ns()}});
  EXPECT_EQ(run.slow(31, 32, 1000).outcome(), "vacuous: passed inconclusive passed");
  EXPECT_THAT(run.said, HasSubstr("Ordeal itself was stalled"));
}

TEST(Limits, ArePlottedWithTheirTextEscaped) {
  LimitedRun run(
      "latency: {during: {p99: 1s}}, metrics: {url: 'http://p', lag: 4s, during: [{name: <b>, query: e, max: "
      "1}]}");
  const std::string page =
      run.sample([](std::int64_t second) {
           return verdict::MetricSample{0, {}, 0, second == 32 ? verdict::kMetricInfinity : 0, "<i>"};
         })
          .page();
  EXPECT_THAT(page, HasSubstr("During each fault: p99 latency"));
  EXPECT_THAT(page, HasSubstr("the metric &#39;&lt;b&gt;&#39; over time"));
  EXPECT_THAT(page, HasSubstr("was +Inf for &lt;i&gt; at 32.5s"));
  EXPECT_THAT(page, HasSubstr(R"(<rect class="broken")"));
  EXPECT_THAT(page, Not(HasSubstr("nan ")));
}

TEST(Limits, GetTheirTimeBetweenRounds) {
  std::set<bool> schedules;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    ShopScenario scenario = draw_shop(Trait::kPlain, seed);
    Plan& plan = scenario.plan;
    for (std::uint32_t round = 0; FaultEvent & event : plan.fault_events) {
      event.round = ++round;
      event.at = {};
    }
    plan.time_limit = seconds(100);
    plan.expect_limits = {{}, {{"", "errors", {}, 1, true}}, "http://prometheus", seconds(6), seconds(2)};
    schedules.insert(plan.random_faults.has_value());
    ModelShop shop(scenario);
    const campaign::RunResult run = run_model(scenario, seed, shop, nullptr);
    ASSERT_FALSE(run.verdict.rounds.empty()) << seed;
    const report::PhaseSpan& load = *load_phase(run.info);
    EXPECT_GE(run.verdict.rounds.front().began - load.from, metrics_delay(plan)) << seed;
    for (const report::RoundResult& round : run.verdict.rounds)
      EXPECT_GE(std::min(round.ended, load.to) - round.healed, rest_for_limits(plan)) << seed;
  }
  EXPECT_EQ(schedules.size(), 2U);
}

}  // namespace
}  // namespace ordeal::testing
