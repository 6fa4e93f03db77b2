// The plan's limits as text, and what Ordeal makes of the answers of Prometheus.

#include "controller/campaign/prometheus.h"

#include "controller/plan/plan.h"
#include "controller/sim/settings.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

namespace ordeal::campaign {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Result<Plan> plan_expecting(std::string_view limits) {
  return parse_plan(fmt::format("version: 1\nexpect: {{{}}}", limits), "plan.yaml");
}

TEST(LimitsPlan, IsPrintedAsItWasRead) {
  const Plan plan = plan_expecting(R"(settle: 2s, latency: {after: {max: 1s}, during: {p50: 20ms, p99.9: 2s}},
    metrics: {url: "https://p/x/", lag: 75s, after: [{query: 'up{a="[9m]"}', min: -1e-3}],
              during: [{name: "a: b", query: "rate(e[1m])\n/ 2", min: 0, max: 0.05}]})")
                        .value();
  EXPECT_THAT(plan.expect_limits.latency,
              ::testing::ElementsAre(LatencyLimit{500, milliseconds(20)}, LatencyLimit{999, seconds(2)},
                                     LatencyLimit{1000, seconds(1), true}));
  EXPECT_EQ(plan.expect_limits.metrics.back(), (MetricLimit{"", R"(up{a="[9m]"})", -0.001, {}, true}));
  EXPECT_EQ(parse_plan(print_plan(plan), "printed").value(), plan);
  EXPECT_THAT(sim::Settings::read(plan).error().message, HasSubstr("expect.metrics needs real nodes"));
}

TEST(LimitsPlan, SaysWhatIsWrong) {
  const std::map<std::string, std::string> refusals = {
      {"latency: {}", "has no limit"},
      {"latency: {during: {p0: 1s}}", "Write a percentile"},
      {"latency: {during: {p99.99: 1s}}", "Write a percentile"},
      {"latency: {during: {pnan: 1s}}", "Write a percentile"},
      {"metrics: {url: 'http://p', lag: 5s}", "has no query"},
      {"metrics: {url: 'http://p', lag: 5s, during: [{query: up}]}", "needs a query, and a min or a max"},
      {"metrics: {url: 'http://p', lag: 5s, during: [{query: up, max: 5%}]}", "Write a number"},
      {"metrics: {url: 'http://p', lag: 5s, during: [{query: up, min: 2, max: 1}]}", "min above its max"},
      {"metrics: {url: 'http://p', during: [{query: up, min: 1}]}", "lag must be set to the scrape interval"},
      {"metrics: {url: 'http://p', lag: 1m, during: [{query: 'rate(e[5m:1s])', min: 1}]}", "time is 5m"},
      {"metrics: {url: 'http://p', lag: 1m, during: [{query: 'e offset 1m30s', min: 1}]}", "time is 90s"},
      {"metrics: {url: 'http://p', lag: 90s, during: [{query: 'f(rate(e[1m])[1m:5s])', min: 1}]}",
       "time is 2m"},
      {"metrics: {url: 'http://p', lag: 1m, during: [{query: 'rate(e[1d])', min: 1}]}", "Shorten its range"},
      {"metrics: {url: 'http://', lag: 5s, during: [{query: up, min: 1}]}", "such as http://localhost:9090"},
      {"metrics: {url: 'p:9090', lag: 5s, during: [{query: up, min: 1}]}", "such as http://localhost:9090"},
      {"metrics: {url: 'http://me:hunter2@p', lag: 5s, during: [{query: up, min: 1}]}", kPrometheusLogin}};
  for (const auto& [limits, message] : refusals) {
    const Result<Plan> plan = plan_expecting(limits);
    ASSERT_FALSE(plan.ok()) << limits;
    EXPECT_THAT(plan.error().message, HasSubstr(message));
    EXPECT_THAT(plan.error().message, Not(HasSubstr("hunter2")));
  }
}

class PrometheusAnswers : public ::testing::Test {
 protected:
  void TearDown() override {
    ::unsetenv(kPrometheusToken);
    ::unsetenv(kPrometheusLogin);
  }

  static env::HttpAnswer answer(int status, std::string body) {
    return {true, status, std::move(body), true, ""};
  }
  static env::HttpAnswer result(std::string_view type, std::string_view json, std::string_view more = "") {
    return answer(200, fmt::format(R"({{"status":"success",{}"data":{{"resultType":"{}","result":{}}}}})",
                                   more, type, json));
  }
  [[nodiscard]] verdict::MetricSample read(const env::HttpAnswer& given) const {
    return Prometheus::make(limits).value().read(limit, given);
  }
  [[nodiscard]] verdict::MetricSample two_series(std::string_view a, std::string_view b) const {
    return read(result("vector", fmt::format(R"([{{"metric":{{"pod":"a"}},"value":[1.5,"{}"]}},)"
                                             R"({{"metric":{{"pod":"b"}},"value":[1.5,"{}"]}}])",
                                             a, b)));
  }

  const MetricLimit limit{"", "a + b", 1, 5};
  const LimitsPlan limits{{}, {limit}, "http://p/prefix/", seconds(5), {}};
};

TEST_F(PrometheusAnswers, EachSeriesMustBeWithinTheLimits) {
  EXPECT_EQ(breach_of(limit, two_series("1", "5")), std::nullopt);
  EXPECT_EQ(two_series("1", "5").problem, "");
  EXPECT_EQ(breach_of(limit, two_series("6e0", "2")), 6);
  EXPECT_EQ(two_series("6", "2").series, R"({pod="a"})");
  EXPECT_EQ(two_series("2", "0.5").series, R"({pod="b"})");
  EXPECT_EQ(breach_of(limit, read(result("scalar", R"([1.5,"0"])"))), 0);
}

TEST_F(PrometheusAnswers, WhatIsNotANumberNeverPasses) {
  EXPECT_EQ(two_series("2", "NaN").problem, R"(the result is NaN for {pod="b"})");
  EXPECT_EQ(breach_of(limit, two_series("NaN", "9")), 9);
  EXPECT_EQ(breach_of(limit, two_series("2", "+Inf")), verdict::kMetricInfinity);
  EXPECT_THAT(two_series("2", "-Inf").problem, HasSubstr("infinite"));
  EXPECT_THAT(read(result("vector", R"([{"metric":{},"histogram":[1,{}]}])")).problem, HasSubstr("NaN"));
  EXPECT_THAT(read(result("vector", "[]")).problem, HasSubstr("no series matches"));
  EXPECT_THAT(read(result("scalar", R"([1,"2"])", R"("warnings":["no store"],)")).problem,
              HasSubstr("incomplete"));
  EXPECT_THAT(read({.body = {}, .reason = "refused"}).problem, HasSubstr("did not answer: refused"));
  EXPECT_THAT(read(answer(200, "<html>")).problem, HasSubstr("Check expect.metrics.url"));
}

TEST_F(PrometheusAnswers, OnlyAMistakeStopsTheRunAtOnce) {
  for (const auto& given :
       {answer(400, "{}"), answer(401, ""), answer(404, ""), answer(200, "<html>"), result("matrix", "[]")})
    EXPECT_TRUE(Prometheus::is_refusal(given)) << given.status << given.body;
  for (const auto& given : {env::HttpAnswer(), answer(503, ""), result("vector", "[]")})
    EXPECT_FALSE(Prometheus::is_refusal(given)) << given.status << given.body;
}

TEST_F(PrometheusAnswers, CredentialsAreSentButNeverKept) {
  env::SecretValues given = {{kPrometheusToken, "hunter2\n"}, {"OTHER", "other"}};
  adopt_prometheus_credentials(given);
  EXPECT_EQ(given, (env::SecretValues{{"OTHER", "other"}}));
  EXPECT_EQ(Prometheus::make(limits).value().request(limit).bearer_token, "hunter2");
  EXPECT_EQ(read(answer(500, R"({"error":"bad hunter2"})")).problem, "the query failed: bad ***");
  ::setenv(kPrometheusLogin, "me:p@ss/word", 1);
  EXPECT_THAT(Prometheus::make(limits).error().message, HasSubstr("are both set"));
  ::unsetenv(kPrometheusToken);
  EXPECT_EQ(Prometheus::make(limits).value().request(limit).url,
            "http://me:p%40ss%2Fword@p/prefix/api/v1/query?query=a%20%2B%20b");
  EXPECT_EQ(read(answer(500, R"({"error":"bad p@ss/word"})")).problem, "the query failed: bad ***");
  EXPECT_TRUE(prometheus_credentials({}).empty());
}

}  // namespace
}  // namespace ordeal::campaign
