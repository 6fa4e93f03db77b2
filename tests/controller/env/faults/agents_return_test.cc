// Agents with a runtime: nodes that it ends and starts, and that come back at other addresses. The agents are
// servers on addresses of loopback.

#include "controller/env/faults/agents.h"
#include "os/clocks.h"
#include "tests/controller/env/fake_server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <list>
#include <mutex>

namespace ordeal::env {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

const NodeId kStays(1);
const NodeId kLeaves(2);

/// Does at once what it is told, to the one node that leaves.
struct FakeRuntime : NodeRuntime {
  Async<Status> bring(Transport&, NodeId, Condition wanted) override {
    if (condition == Condition::kDead && wanted != Condition::kDead) ++starts;
    condition = wanted;
    co_return refusal;
  }
  Async<Result<ProcessState>> look(Transport&, NodeId) override {
    co_return ProcessState{1, condition != Condition::kDead, "S", condition == Condition::kPaused, starts};
  }
  Async<Result<Endpoint>> locate(Transport&, Endpoint last) override {
    if (!places.empty()) last = places.front();
    if (places.size() > 1) places.pop_front();
    last.node = kLeaves;
    co_return last;
  }
  bool carries_out(const FaultSpec& spec) const override {
    return std::holds_alternative<CpuFault>(spec) || NodeRuntime::carries_out(spec);
  }
  Async<Status> limit_cpu(Transport&, NodeId, double) override { co_return Status(); }
  Async<Result<CpuPeriods>> count_periods(Transport&, NodeId) override {
    ++periods.periods;
    co_return periods;
  }
  std::optional<MonotonicTime> started_unasked(NodeId) const override { return started; }
  Duration return_limit() const override { return {}; }
  std::vector<NodeId> take_lost() override { return std::exchange(lost, {}); }

  Condition condition = Condition::kRunning;
  std::uint64_t starts = 1;
  CpuPeriods periods{100, 50};
  std::optional<MonotonicTime> started;
  Status refusal;
  std::deque<Endpoint> places;  ///< one for each question, the last for ever
  std::vector<NodeId> lost;
};

class NodesThatReturn : public testing::Test {
 protected:
  /// At 127.0.0.`host`. Its probes show a cut while it has a fault.
  Endpoint add_agent(NodeId node, std::uint8_t host) {
    const auto& server = servers_.emplace_back(
        [this, node, host, cut = false](const std::string& request) mutable {
          const std::scoped_lock lock(mutex_);
          const std::string line = request.substr(0, request.find(" HTTP"));
          if (line.find("/faults") != std::string::npos && !line.starts_with("GET"))
            cut = line.starts_with("PUT");
          if (line != "POST /lease" && line != "POST /probe" && !line.starts_with("GET"))
            heard_[host].push_back(line + request.substr(request.find("\r\n\r\n") + 4));
          return http(
              200, fmt::format(
                       R"({{"node":"n{0}","state":"in-force","faults":[{{"fault":"f1","state":"in-force"}}],)"
                       R"("emit":{{"n{1}":{{"ipv4":20}}}},"collect":{{"n{1}":{{"ipv4":{2}}}}}}})",
                       node.value(), 3 - node.value(), cut ? 0 : 20));
        },
        listen_on_loopback(host));
    return {node, fmt::format("127.0.0.{}", host), "", 0, 0, server.port()};
  }

  /// What has changed the agent there since the last call.
  std::vector<std::string> heard(int host) {
    const std::scoped_lock lock(mutex_);
    return std::exchange(heard_[host], {});
  }

  void run_until(const std::function<bool()>& done) {
    const MonotonicTime give_up = os::monotonic_now() + seconds(60);
    while (!done() && os::monotonic_now() < give_up) {
      transport.wait(agents.next_due().value_or(give_up));
      agents.run_due(os::monotonic_now());
    }
    EXPECT_TRUE(done());
  }

  EnvironmentOutcome outcome_of(decltype(EnvironmentRequest::verb) verb) {
    result.reset();
    agents.request({EnvironmentRequestId(1), std::move(verb)});
    run_until([this] { return result.has_value(); });
    return result.value().outcome;
  }

  /// What was measured.
  Value verified(decltype(EnvironmentRequest::verb) verb) {
    EXPECT_EQ(outcome_of(std::move(verb)), EnvironmentOutcome::kVerified) << result->reason;
    return result->measured;
  }

  void end_newest_agent() { servers_.pop_back(); }

  void cut() { verified(ApplyFault{FaultId(1), PartitionFault{{{kStays, kLeaves}, {kLeaves, kStays}}}}); }

 private:
  std::mutex mutex_;
  std::map<int, std::vector<std::string>> heard_;
  std::list<FakeNode> servers_;

 protected:
  FakeRuntime runtime;
  Transport transport;
  std::optional<EnvironmentResult> result;
  std::vector<std::string> troubles;
  std::vector<Endpoint> moves;
  std::vector<std::string> notes;
  const std::vector<Endpoint> endpoints = {add_agent(kStays, 1), add_agent(kLeaves, 2)};
  Agents agents{endpoints,
                "token",
                NodeApi::kNone,
                transport,
                {[this](EnvironmentResult given) { result = std::move(given); },
                 [this](const Trouble& trouble) { troubles.push_back(trouble.what); },
                 [this](const Endpoint& endpoint) { moves.push_back(endpoint); },
                 [this](const std::string& note) { notes.push_back(note); }},
                &runtime};
};

TEST_F(NodesThatReturn, TheHealOfALimitSaysHowOftenItHasThrottled) {
  CpuFault limit;
  limit.nodes = {kLeaves};
  limit.share = 10;
  for (const int held : {0, 7}) {
    verified(ApplyFault{FaultId(1 + held), limit});
    runtime.periods.held += held;
    const Value measured = verified(RemoveFault{FaultId(1 + held)});
    ASSERT_NE(measured.find("totals"), nullptr);
    EXPECT_EQ(*measured.find("totals")->find("n2")->find("held"), Value(held));
  }
}

TEST_F(NodesThatReturn, KillsAndPausesAreLeftToTheRuntime) {
  verified(ApplyFault{FaultId(1), PauseFault{{kLeaves}}});
  EXPECT_EQ(runtime.condition, Condition::kPaused);
  verified(ApplyFault{FaultId(2), KillFault{{kLeaves}}});
  EXPECT_EQ(runtime.condition, Condition::kDead);
  EXPECT_THAT(heard(2), IsEmpty());
  verified(RemoveFault{FaultId(2)});
  EXPECT_EQ(runtime.condition, Condition::kPaused) << "the other fault is still in force";
  verified(RemoveFault{FaultId(1)});
  EXPECT_EQ(runtime.condition, Condition::kRunning);
  EXPECT_THAT(moves, IsEmpty());
}

TEST_F(NodesThatReturn, APartitionThatBeganMeanwhileMeetsTheNodeAtItsNewAddress) {
  verified(ApplyFault{FaultId(2), KillFault{{kLeaves}}});
  cut();
  // At first the runtime names an address at which another node's agent answers.
  runtime.places = {endpoints[0], add_agent(kLeaves, 3)};
  const Value measured = verified(RemoveFault{FaultId(2)});
  const std::string peers = R"(PUT /peers{"n1":["127.0.0.1"],"n2":["127.0.0.3"]})";
  EXPECT_THAT(heard(1), ElementsAre(StartsWith("PUT /faults/f1"), peers));
  EXPECT_THAT(heard(2), IsEmpty());
  EXPECT_THAT(heard(3), ElementsAre(peers, StartsWith("PUT /faults/f1"), "POST /ready"));
  EXPECT_THAT(moves, ElementsAre(runtime.places.back()));
  for (const char* part : {"127.0.0.2", "127.0.0.3", "unguarded_ms", R"("planned": true)", "reach"})
    EXPECT_THAT(to_full_text(measured), HasSubstr(part));
}

TEST_F(NodesThatReturn, OneThatNobodyAskedToLeaveIsCutOffAgain) {
  cut();
  runtime.places = {add_agent(kLeaves, 3)};
  runtime.lost = {kLeaves};
  run_until([this] { return notes.size() == 2; });
  verified(ProbeFault{FaultId(1)});
  EXPECT_THAT(to_full_text(verified(RemoveFault{FaultId(1)})), HasSubstr(R"("planned": false)"));
  EXPECT_THAT(troubles, IsEmpty());
}

TEST_F(NodesThatReturn, AFaultIsDeclinedIfItsNodeHasJustLeftUnasked) {
  end_newest_agent();
  runtime.places = {add_agent(kLeaves, 3)};
  EXPECT_EQ(outcome_of(ApplyFault{FaultId(1), PartitionFault{{{kStays, kLeaves}, {kLeaves, kStays}}}}),
            EnvironmentOutcome::kDeclined);
  EXPECT_THAT(result->reason, StartsWith("n2 or its agent went away"));
  verified(RemoveFault{FaultId(1)});
}

TEST_F(NodesThatReturn, AFaultThatFailsOnANodeThatStaysIsNotDeclined) {
  runtime.lost = {kLeaves};
  run_until([this] { return notes.size() == 2; });
  runtime.refusal = Error{ErrorCode::kUnavailable, "it cannot be frozen"};
  EXPECT_EQ(outcome_of(ApplyFault{FaultId(1), PauseFault{{kLeaves}}}), EnvironmentOutcome::kFailed);
}

TEST_F(NodesThatReturn, AFaultThatAlsoActsOnAnotherNodeIsNotDeclined) {
  runtime.refusal = Error{ErrorCode::kUnavailable, "it cannot be frozen"};
  runtime.lost = {kLeaves};
  run_until([this] { return !troubles.empty(); });
  EXPECT_EQ(outcome_of(ApplyFault{FaultId(1), PauseFault{{kStays, kLeaves}}}), EnvironmentOutcome::kFailed);
  EXPECT_EQ(outcome_of(ApplyFault{FaultId(2), PauseFault{{kLeaves}}}), EnvironmentOutcome::kDeclined);
}

TEST_F(NodesThatReturn, TheOthersLearnANewAddressBeforeAnAgentAnswersThere) {
  const Listener silent = listen_on_loopback(3);
  runtime.places = {Endpoint{kLeaves, "127.0.0.3", "", 0, 0, silent.port}};
  runtime.lost = {kLeaves};
  std::vector<std::string> told;
  run_until([&] {
    if (told.empty()) told = heard(1);
    return !told.empty();
  });
  EXPECT_THAT(told, ElementsAre(HasSubstr(R"("n2":["127.0.0.3"])")));
}

TEST_F(NodesThatReturn, OneThatIsStartedDuringItsKillIsUnguardedFromThen) {
  runtime.started = os::monotonic_now();
  verified(ApplyFault{FaultId(2), KillFault{{kLeaves}}});
  cut();
  const Value measured = verified(RemoveFault{FaultId(2)});
  const Value& returned = measured.find("returned")->as_list()->front();
  EXPECT_EQ(*returned.find("unguarded_ms")->as_int(), *returned.find("away_ms")->as_int());
}

TEST_F(NodesThatReturn, APodIsNotKilledWhereItCannotBeDeleted) {
  agents.request(
      {EnvironmentRequestId(1), ApplyFault{FaultId(2), KillFault{.nodes = {kLeaves}, .deletes_pod = true}}});
  run_until([this] { return result.has_value(); });
  EXPECT_EQ(result.value().outcome, EnvironmentOutcome::kUnsupported);
  EXPECT_THAT(result->reason, HasSubstr("no pods to delete"));
}

TEST_F(NodesThatReturn, AKillIsNotHealedWhileTheFinalHealStillLacksItsNode) {
  verified(ApplyFault{FaultId(2), KillFault{{kLeaves}}});
  runtime.refusal = Error{ErrorCode::kUnavailable, "it cannot be scheduled"};
  for (const EnvironmentRequest& request :
       {EnvironmentRequest{EnvironmentRequestId(2), HealAll{}},
        EnvironmentRequest{EnvironmentRequestId(3), RemoveFault{FaultId(2)}}}) {
    result.reset();
    agents.request(request);
    run_until([this] { return result.has_value(); });
    EXPECT_EQ(result.value().outcome, EnvironmentOutcome::kFailed) << request.id.value();
  }
  runtime.refusal = {};
  verified(RemoveFault{FaultId(2)});
}

TEST_F(NodesThatReturn, OneThatIsLateIsTroubleAndLearnsWhatWasHealedMeanwhile) {
  cut();
  runtime.refusal = Error{ErrorCode::kUnavailable, "its machine is silent"};
  runtime.lost = {kLeaves};
  run_until([this] { return !troubles.empty(); });
  verified(RemoveFault{FaultId(1)});
  heard(2);
  runtime.refusal = {};
  run_until([this] { return notes.size() == 2; });
  EXPECT_THAT(heard(2), ElementsAre(StartsWith("PUT /peers"), "DELETE /faults/f1", "POST /ready"));
  EXPECT_THAT(troubles, ElementsAre(HasSubstr("its machine is silent")));
}

TEST(MoveEndpoint, LeavesNoAddressWithTwoNodes) {
  std::vector<Endpoint> all = {
      {NodeId(1), "a", "a6", 0, 0, 0, {"x"}}, {NodeId(2), "b", "b6"}, {NodeId(3), "c", "c6"}};
  EXPECT_EQ(move_endpoint(all, {NodeId(2), "a", "a6", 0, 0, 0, {"x"}}).size(), 2U);
  EXPECT_EQ(peers_body(all), R"({"n1":["b","b6"],"n2":["a","a6","x"],"n3":["c","c6"]})");
}

}  // namespace
}  // namespace ordeal::env
