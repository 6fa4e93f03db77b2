// Gray failures are told when health check and clients disagree, and only then.

#include "controller/report/report.h"
#include "controller/store/health_log.h"
#include "controller/store/run_json.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::report {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct Struck {
  Duration latency = milliseconds(1);
  int fails_one_in = 0;
  std::string error = "refused";
  std::string kind = "gray";
  std::string shape = "slow-sync";
};

/// Two healthy nodes answer in 1 ms for 10 s, but for n2 under a fault from 4 s to 8 s.
ReportInput run_with(const Struck& struck) {
  ReportInput input;
  input.info.nodes = 2;
  input.info.health = {{NodeId(1), {}, true, PeerView::kFine}, {NodeId(2), {}, true, PeerView::kFine}};
  History history;
  const auto add = [&](Op op, Duration length, OpType outcome) {
    history.push_back(op);
    op.time += length;
    op.type = outcome;
    if (outcome != OpType::kOk) op.error = struck.error;
    history.push_back(op);
  };
  for (int i = 0; i < 200; ++i) {
    Op op;
    op.f = "read";
    op.time = milliseconds(50 * i + 1);
    op.node = NodeId(i % 2 == 0 ? 1 : 2);
    const bool hit = op.node == NodeId(2) && op.time > seconds(4) && op.time < seconds(8);
    const bool fails = hit && struck.fails_one_in > 0 && i / 2 % struck.fails_one_in == 0;
    add(op, hit ? struck.latency : milliseconds(1), fails ? OpType::kFail : OpType::kOk);
  }
  for (const int second : {4, 8}) {
    Op op;
    op.process = kNemesisProcess;
    op.f = (second == 4 ? "start-" : "stop-") + struck.kind;
    op.time = seconds(second);
    op.value = Value::Map{{"fault", 1}, {"shape", struck.shape}, {"nodes", Value::List{Value("n2")}}};
    add(op, {}, OpType::kOk);
  }
  std::stable_sort(history.begin(), history.end(), [](const Op& a, const Op& b) { return a.time < b.time; });
  input.history = history;
  return input;
}

std::vector<std::string> told_of(const Struck& struck) {
  return make_verdict(run_with(struck)).gray_failures;
}

TEST(Health, TenfoldLatencyIsGrayAndNinefoldIsNot) {
  EXPECT_THAT(told_of({.latency = milliseconds(10)}),
              ElementsAre(HasSubstr("From 4.0 s to 8.0 s (gray slow-sync n2) every health check passed, but "
                                    "the p99 of all requests rose")));
  EXPECT_THAT(told_of({.latency = milliseconds(9)}), IsEmpty());
}

TEST(Health, AFifthOfOneNodesRequestsIsGrayButMismatchesAreAnswers) {
  EXPECT_THAT(told_of({.fails_one_in = 5}),
              ElementsAre(HasSubstr("20 % of the requests to n2 failed. Peers noticed nothing.")));
  EXPECT_THAT(told_of({.fails_one_in = 6}), IsEmpty());
  EXPECT_THAT(told_of({.fails_one_in = 1, .error = "mismatch"}), IsEmpty());
}

TEST(Health, WhatTheHealthCheckSawIsNotGray) {
  ReportInput input = run_with({.fails_one_in = 1});
  input.info.health.push_back({NodeId(2), seconds(5), true, PeerView::kLagging});
  EXPECT_THAT(make_verdict(input).gray_failures, ElementsAre(HasSubstr("Peers saw n2 lagging.")));
  input.info.health.back().healthy = false;
  EXPECT_THAT(make_verdict(input).gray_failures, IsEmpty());
}

TEST(Health, RedClientsUnderAGreenCheckAreToldEvenIfTheyAreNoGrayFailure) {
  constexpr std::string_view kAllWell = "No fault affected clients";
  EXPECT_THAT(*render_report(run_with({})), HasSubstr(kAllWell));
  ReportInput input = run_with({.fails_one_in = 1});
  input.info.health.push_back({NodeId(1), seconds(7), false, PeerView::kFine});
  const std::string html = *render_report(input);
  EXPECT_THAT(html, HasSubstr("between 4.0 s and 8.0 s, requests to n2 were slow or failed"));
  EXPECT_THAT(html, testing::Not(HasSubstr(kAllWell)));
}

TEST(Health, APartitionIsToldInTheSectionAlone) {
  const ReportInput input = run_with({.fails_one_in = 1, .kind = "partition"});
  EXPECT_THAT(make_verdict(input).gray_failures, IsEmpty());
  EXPECT_THAT(*render_report(input), HasSubstr(R"(data-testid="disagreement">From 4.0 s)"));
}

TEST(Health, IsStoredAndShownAsText) {
  const ReportInput input = run_with({.fails_one_in = 1, .shape = "<i>"});
  EXPECT_EQ(parse_run_info(print_run_info(input.info))->health, input.info.health);
  EXPECT_EQ(parse_verdict(print_verdict(make_verdict(input)))->gray_failures.size(), 1U);
  EXPECT_THAT(*render_report(input), HasSubstr("(gray &lt;i&gt; n2)"));
}

TEST(Health, TheLogKeepsChangesOfWhatOthersSay) {
  HealthLog log;
  NodeObservation said;
  said.node = NodeId(2);
  said.reachable = true;
  log.observe(seconds(1), said);
  said.node = NodeId(1);
  said.healthy = false;
  said.disconnected = std::vector<NodeId>{NodeId(2)};
  log.observe(seconds(2), said);
  log.observe(seconds(3), said);
  EXPECT_THAT(log.changes(), ElementsAre(HealthChange{NodeId(2), seconds(1), true, PeerView::kUnknown},
                                         HealthChange{NodeId(1), seconds(2), false, PeerView::kUnknown},
                                         HealthChange{NodeId(2), seconds(2), true, PeerView::kDisconnected}));
}

}  // namespace
}  // namespace ordeal::report
