#include "controller/clients/policy_client.h"

#include "controller/clients/ordeal_kv.h"
#include "controller/clients/program_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal {
namespace {

/// Drives a policy client over either kind of client. A script has a letter for the fate of each attempt:
/// o (ok), m (mismatch), r (connection refused), l (connection lost), t (no answer).
class PolicyClientTest : public ::testing::Test {
 protected:
  PolicyClientTest() {
    options_.policy.attempts = 3;
    options_.attempt_timeout = milliseconds(100);
    kv_.nodes = 3;
    kv_.repeated = true;
  }

  ClientOutcome perform(const std::string& f, std::string_view script, bool final = false) {
    if (!client_) make();
    Op op;
    op.f = f;
    op.key = "k";
    if (f != "read") op.value = f == "cas" ? Value(Value::List{"a", "b"}) : Value("a");
    sent_.clear();
    timers_.clear();
    ClientOutput output = client_->on(now_, rng_, Invoke{op, std::nullopt, final});
    while (!output.outcome) {
      timers_.insert(timers_.end(), output.timers.begin(), output.timers.end());
      sent_.insert(sent_.end(), output.sends.begin(), output.sends.end());
      const ClientInput input = next_input(output.sends.empty() ? 't' : script.at(sent_.size() - 1));
      output = client_->on(now_, rng_, input);
    }
    EXPECT_EQ(sent_.size(), script.size()) << script;
    return *output.outcome;
  }

  PolicyClientOptions options_;
  OrdealKvOptions kv_;
  bool external_ = false;
  Now now_;
  std::vector<WireRequest> sent_;

 private:
  void make() {
    std::unique_ptr<Client> inner = make_ordeal_kv(ProcessId(0), kv_);
    if (external_) inner = std::make_unique<ProgramClient>(ProcessId(0), ProgramClientOptions());
    traffic_.emplace(options_.policy, 3);
    client_.emplace(std::move(inner), options_, *traffic_);
  }

  ClientInput next_input(char fate) {
    if (fate == 't') {
      const auto first = std::ranges::min_element(timers_, {}, &TimerRequest::at);
      const TimerRequest timer = *first;
      timers_.erase(first);
      now_.monotonic = timer.at;
      return TimerFired{timer.id};
    }
    const WireId id = sent_.back().id;
    if (fate == 'r' || fate == 'l') return WireClosed{id, fate == 'l', "gone"};
    if (external_)
      return WireReply{
          id, 200, fate == 'o' ? R"({"type":"ok","value":null})" : R"({"type":"fail","error":"mismatch"})"};
    return WireReply{id, 200,
                     fate == 'o' ? R"({"committed":true,"results":[{"ok":true,"version":1}]})"
                                 : R"({"committed":false,"results":[{"ok":false,"value":"c","version":1}]})"};
  }

  Rng rng_{1};
  std::optional<Traffic> traffic_;
  std::optional<PolicyClient> client_;
  std::vector<TimerRequest> timers_;
};

TEST_F(PolicyClientTest, RepeatsAWriteWithTheSameSessionStamp) {
  const ClientOutcome outcome = perform("write", "tlo");
  EXPECT_EQ(outcome.type, OpType::kOk);
  EXPECT_EQ(outcome.attempt, 3U);
  EXPECT_THAT(sent_[0].body, ::testing::HasSubstr(R"("session":1,"sequence":1,)"));
  EXPECT_EQ(sent_[2].body, sent_[0].body);
  perform("write", "o");
  EXPECT_THAT(sent_[0].body, ::testing::HasSubstr(R"("sequence":2,)"));
}

TEST_F(PolicyClientTest, IsFailOnlyIfEveryAttemptFailed) {
  for (const char* script : {"trr", "rlr", "rrt", "lm"}) {
    const ClientOutcome outcome = perform("cas", script);
    EXPECT_EQ(outcome.type, OpType::kInfo) << script;
    EXPECT_THAT(outcome.error, ::testing::AnyOf("timeout", "connection lost: gone")) << script;
    EXPECT_THAT(outcome.extra, ::testing::IsEmpty()) << script;
  }
  EXPECT_EQ(perform("cas", "rrr").type, OpType::kFail);
  EXPECT_EQ(perform("cas", "rm").error, "mismatch");
}

TEST_F(PolicyClientTest, DoesNotRepeatAnUnknownWriteWhereTheProtocolHasNoSessions) {
  kv_.sessions = false;
  EXPECT_EQ(perform("write", "rt").type, OpType::kInfo);
  EXPECT_EQ(perform("read", "tlo").type, OpType::kOk);
}

TEST_F(PolicyClientTest, RepeatsOnlyReadsAndDefiniteFailuresOfAnExternalSystem) {
  external_ = true;
  EXPECT_EQ(perform("write", "rl").type, OpType::kInfo);
  EXPECT_THAT(sent_[1].body, ::testing::HasSubstr(R"("timeout_ms":100)"));
  EXPECT_EQ(perform("write", "t").type, OpType::kInfo);
  EXPECT_EQ(perform("cas", "m").type, OpType::kFail);
  EXPECT_EQ(perform("read", "tlo").type, OpType::kOk);
}

TEST_F(PolicyClientTest, RepeatsAnyWriteWithSessionsOff) {
  external_ = true;
  options_.policy.sessions = false;
  EXPECT_EQ(perform("write", "lo").type, OpType::kOk);
  EXPECT_EQ(perform("write", "lrr").type, OpType::kInfo);
}

TEST_F(PolicyClientTest, ARefusalIsFailUnlessAnEarlierAttemptIsUnknown) {
  options_.policy.breaker = BreakerPolicy{.per_node = true, .failures = 1, .of = 1, .open = seconds(9)};
  EXPECT_EQ(perform("write", "t").type, OpType::kInfo);
  const ClientOutcome refused = perform("write", "");
  EXPECT_EQ(refused.type, OpType::kFail);
  EXPECT_EQ(refused.error, kBreakerOpen);
  EXPECT_EQ(refused.attempt, 0U);
  EXPECT_EQ(refused.node, NodeId(1));
}

TEST_F(PolicyClientTest, AFinalReadPassesAnOpenBreakerAndKeepsToTheAllowedNodes) {
  options_.policy.breaker = BreakerPolicy{.per_node = false, .failures = 1, .of = 1, .open = seconds(9)};
  options_.policy.nodes = {NodeId(2)};
  perform("read", "r");
  EXPECT_EQ(perform("read", "o", /*final=*/true).type, OpType::kOk);
  EXPECT_EQ(sent_[0].endpoint, NodeId(2));
}

TEST_F(PolicyClientTest, AllAttemptsTogetherKeepToTheOperationTimeout) {
  options_.policy.attempts = 9;
  options_.policy.backoff = BackoffPolicy{milliseconds(50), seconds(1), Jitter::kNone};
  options_.operation_timeout = milliseconds(380);
  kv_.sends_timeout = true;
  perform("read", "ttt");  // They start at 0, 150 and 350 ms.
  EXPECT_EQ(now_.monotonic, MonotonicTime() + milliseconds(380));
  EXPECT_THAT(sent_[1].body, ::testing::StartsWith(R"({"timeout_ms":100,)"));
  EXPECT_THAT(sent_[2].body, ::testing::StartsWith(R"({"timeout_ms":30,)"));
}

TEST_F(PolicyClientTest, WithoutAttemptsTheOperationTimeoutAloneApplies) {
  options_.policy.attempts.reset();
  options_.policy.balance = Balance::kInTurn;
  perform("read", "t");
  EXPECT_EQ(now_.monotonic, MonotonicTime() + options_.operation_timeout);
  EXPECT_THAT(sent_[0].body, ::testing::Not(::testing::HasSubstr("timeout_ms")));
}

TEST_F(PolicyClientTest, StopsRetryingWhenTheBudgetIsUsedUp) {
  options_.policy.budget = 10;
  for (std::uint32_t i = 0; i < kBudgetRetriesMax / 2; ++i) perform("read", "rrr");
  EXPECT_EQ(perform("read", "r").attempt, 1U);
}

TEST(Backoff, DoublesUpToItsLimit) {
  Rng rng(1);
  const BackoffPolicy backoff{milliseconds(200), seconds(1), Jitter::kNone};
  EXPECT_EQ(backoff_delay(backoff, 1, rng), milliseconds(200));
  EXPECT_EQ(backoff_delay(backoff, 3, rng), milliseconds(800));
  EXPECT_EQ(backoff_delay(backoff, 99, rng), seconds(1));
}

TEST(Backoff, JitterCoversTheUpperHalfOrAllOfTheDelay) {
  for (const Jitter jitter : {Jitter::kEqual, Jitter::kFull}) {
    Rng rng(1);
    std::vector<std::int64_t> delays(1000);
    for (std::int64_t& ms : delays) ms = backoff_delay({milliseconds(100), seconds(1), jitter}, 1, rng).ms();
    EXPECT_EQ(std::ranges::min(delays), jitter == Jitter::kEqual ? 50 : 0);
    EXPECT_EQ(std::ranges::max(delays), 99);
  }
}

}  // namespace
}  // namespace ordeal
