// What goes wrong with an engine, played from replies that Docker 20.10 gave (ids and unread members cut).

#include "common/text_parts.h"
#include "controller/env/docker/container_runtime.h"
#include "controller/env/docker/leftovers.h"
#include "controller/env/docker/targets.h"
#include "os/clocks.h"
#include "os/percent.h"
#include "tests/controller/env/fake_server.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/un.h>

#include <mutex>

namespace ordeal::env::docker {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const NodeId kNode(1);
constexpr const char* kRuns = R"("Status":"running","Running":true,"Paused":false,"ExitCode":0)";
constexpr const char* kIsPaused = R"("Status":"paused","Running":true,"Paused":true,"ExitCode":0)";
constexpr const char* kWasKilled = R"("Status":"exited","Running":false,"Paused":false,"ExitCode":137)";
constexpr const char* kHasExited = R"("Status":"exited","Running":false,"Paused":false,"ExitCode":0)";
constexpr const char* kOneAgent = R"([{"Id":"a1","Names":["/ordeal-0badcafe-n1-agent"],"State":"exited",)"
                                  R"("Labels":{"ordeal.run":"ordeal-0badcafe","ordeal.target":"e966"}}])";

std::string container(const char* state) {
  return fmt::format(
      R"({{"Id":"e966","Name":"/shop-etcd1-1","State":{{{},"StartedAt":"2026-12-25T01:18:12.415968621Z"}},)"
      R"("HostConfig":{{"NetworkMode":"shop_default","NanoCpus":0,"CpuPeriod":0,"CpuQuota":0}}}})",
      state);
}

Listener listen_at(const std::string& path) {
  Listener listener{os::Fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0))};
  sockaddr_un address{AF_UNIX, {}};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  EXPECT_EQ(::bind(listener.socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  EXPECT_EQ(::listen(listener.socket.get(), 16), 0);
  return listener;
}

class DockerReplies : public testing::Test {
 protected:
  DockerReplies() {
    runtime.add(*parse_container(container(kRuns)), "a1", "ordeal-0badcafe-n1-agent");
    reply("GET /containers/e966/json", 200, container(kRuns));
  }

  /// To requests that contain this text; all others get 204. Status 0 closes the connection.
  void reply(const std::string& request, int status, const std::string& body) {
    const std::scoped_lock lock(mutex_);
    replies_[request] = status == 0 ? std::nullopt : std::optional(http(status, body));
  }
  std::vector<std::string> asked() {
    const std::scoped_lock lock(mutex_);
    return asked_;
  }
  /// Its error; empty: it went well.
  std::string outcome(Async<Status> work) {
    for (work.resume(); !work.done();) transport.wait(os::monotonic_now() + seconds(1));
    const Status status = work.await_resume();
    return status.ok() ? "" : status.error().message;
  }
  std::string bring(Condition condition) { return outcome(runtime.bring(transport, kNode, condition)); }

  test::TemporaryDirectory folder;
  Engine engine{folder.path() + "/docker.sock"};
  ContainerRuntime runtime{engine};
  Transport transport;

 private:
  std::optional<std::string> answer(const std::string& request) {
    const std::scoped_lock lock(mutex_);
    asked_.push_back(request.substr(0, request.find(" HTTP")));
    for (const auto& [part, given] : replies_) {
      if (asked_.back().find(part) != std::string::npos) return given;
    }
    return http(204, "");
  }

  std::mutex mutex_;
  std::map<std::string, std::optional<std::string>> replies_;
  std::vector<std::string> asked_;
  FakeNode server_{[this](const std::string& request) { return answer(request); },
                   listen_at(engine.socket())};
};

TEST_F(DockerReplies, RequestsNameTheVersionOfTheEngine) {
  reply("GET /version", 200, R"({"ApiVersion":"1.52","MinAPIVersion":"1.44"})");
  ASSERT_TRUE(engine.agree_on_version().ok());
  EXPECT_TRUE(engine.ask("GET", "/info").ok());
  EXPECT_THAT(asked(), ElementsAre("GET /version", "GET /v1.52/info"));
}

TEST_F(DockerReplies, AContainerThatWasRecreatedIsNamed) {
  reply("GET /containers/e966/json", 404, R"({"message":"No such container: e966"})");
  EXPECT_THAT(bring(Condition::kPaused), HasSubstr("shop-etcd1-1 was removed or recreated"));
}

TEST_F(DockerReplies, ACrashJustBeforeOurKillIsStillACrash) {
  reply("e966/kill", 409, R"({"message":"Cannot kill container: e966: Container e966 is not running"})");
  EXPECT_THAT(bring(Condition::kDead), HasSubstr("is not running"));
  EXPECT_FALSE(runtime.explains_end(kNode));
  EXPECT_THAT(runtime.take_lost(), ElementsAre(kNode));
}

TEST_F(DockerReplies, AKillWhoseAnswerWasLostIsHealedAllTheSame) {
  reply("e966/kill", 0, "");
  EXPECT_THAT(bring(Condition::kDead), HasSubstr("does not answer"));
  EXPECT_TRUE(runtime.explains_end(kNode));
  reply("GET /containers/e966/json", 200, container(kWasKilled));
  reply("e966/start", 404, R"({"message":"network 8ee4412bc043 not found"})");
  EXPECT_THAT(bring(Condition::kRunning), HasSubstr("network 8ee4412bc043 not found"));
  reply("e966/start", 204, "");
  EXPECT_EQ(bring(Condition::kRunning), "");
}

TEST_F(DockerReplies, ALimitThatIsRefusedOrIgnoredIsNotInForce) {
  reply("e966/update", 400, R"j({"message":"CPU cfs quota can not be less than 1ms (i.e. 1000)"})j");
  EXPECT_THAT(outcome(runtime.limit_cpu(transport, kNode, 1)), HasSubstr("less than 1ms"));
  reply("e966/update", 200, R"({"Warnings":null})");
  EXPECT_THAT(outcome(runtime.limit_cpu(transport, kNode, 10)), HasSubstr("did not apply"));
}

TEST_F(DockerReplies, WhatItsOwnerHasStoppedIsStartedNeitherByARunNorByASweep) {
  reply("GET /containers/e966/json", 200, container(kWasKilled));
  EXPECT_THAT(bring(Condition::kRunning), HasSubstr("docker logs shop-etcd1-1"));
  reply("GET /containers/json", 200, kOneAgent);
  reply("GET /containers/a1/json", 200, container(kHasExited));
  EXPECT_TRUE(remove_run(engine, "ordeal-0badcafe").ok());
  EXPECT_THAT(asked(), Contains(StartsWith("DELETE /containers/a1")));
  EXPECT_THAT(asked(), Not(Contains(HasSubstr("/start"))));
}

TEST_F(DockerReplies, AnAgentStaysForTheNextSweepWhileItsTargetIsNotHealed) {
  reply("GET /containers/json", 200, replace_all(kOneAgent, "-agent", "-agent.paused"));
  reply("GET /containers/e966/json", 200, container(kIsPaused));
  reply("e966/unpause", 0, "");
  EXPECT_FALSE(remove_run(engine, "ordeal-0badcafe").ok());
  EXPECT_THAT(asked(), Not(Contains(StartsWith("DELETE"))));
}

TEST_F(DockerReplies, AChangeIsMarkedBeforeItIsMade) {
  EXPECT_EQ(bring(Condition::kPaused), "");
  EXPECT_THAT(asked(),
              ElementsAre(StartsWith("GET"), HasSubstr("a1/rename?name=ordeal-0badcafe-n1-agent.paused"),
                          HasSubstr("e966/pause")));
  reply("a1/rename", 500, R"({"message":"no space left"})");
  EXPECT_THAT(outcome(runtime.limit_cpu(transport, kNode, 10)), HasSubstr("no space left"));
  EXPECT_THAT(asked(), Not(Contains(HasSubstr("/update"))));
}

TEST_F(DockerReplies, OnlyWhatARunHasSetIsTakenBack) {
  const std::string limited = R"({"Id":"e966","Name":"/db","State":{"Running":true,"Paused":true},)"
                              R"("HostConfig":{"CpuQuota":1000}})";
  const auto agent = [](const std::string& marks) {
    return R"([{"Id":"a1","Names":["/ordeal-0badcafe-n1-agent)" + marks +
           R"("],"Labels":{"ordeal.run":"ordeal-0badcafe","ordeal.target":"e966","ordeal.cpu":"{}"}}])";
  };
  reply("GET /containers/e966/json", 200, limited);
  EXPECT_EQ(outcome(runtime.limit_cpu(transport, kNode, 0)), "");
  reply("GET /containers/json", 200, agent(".CpuQuota10000"));
  EXPECT_TRUE(remove_run(engine, "ordeal-0badcafe").ok());
  EXPECT_THAT(asked(), Not(Contains(StartsWith("POST /containers/e966"))));
  reply("GET /containers/json", 200, agent(".CpuQuota1000.paused"));
  EXPECT_TRUE(remove_run(engine, "ordeal-0badcafe").ok());
  EXPECT_THAT(asked(), Contains("POST /containers/e966/update"));
  EXPECT_THAT(asked(), Contains("POST /containers/e966/unpause"));
}

TEST_F(DockerReplies, AContainerThatOnlyInheritedOurLabelIsLeftAlone) {
  reply("GET /containers/json", 200,
        R"([{"Id":"b2","Names":["/copy"],"Labels":{"ordeal.run":"ordeal-0badcafe"}}])");
  EXPECT_TRUE(sweep(engine).ok());
  EXPECT_THAT(asked(), Not(Contains(HasSubstr("b2"))));
}

TEST_F(DockerReplies, AProjectThatCannotBeTestedSaysWhy) {
  const auto refusal = [&](const char* what) { return find_targets(engine, what).error().message; };
  const char* shop =
      R"([{"Id":"e966","Names":["/shop-etcd1-1"],"Labels":{"com.docker.compose.project":"shop",)"
      R"("com.docker.compose.service":"etcd1"}}])";
  reply(os::percent_encode("project=shop"), 200, shop);
  reply(os::percent_encode("project\""), 200, shop);
  reply(os::percent_encode("project=ship"), 200, "[]");
  reply("ordeal.target", 200, kOneAgent);
  EXPECT_THAT(refusal("ship"), HasSubstr("These projects exist: shop"));
  EXPECT_THAT(refusal("shop:etcd9"), HasSubstr("no service etcd9"));
  EXPECT_THAT(refusal("shop"), HasSubstr("being tested by the run ordeal-0badcafe"));
}

TEST(DockerLimits, AreLoweredAndRestoredInTheFormThatTheContainerHas) {
  EXPECT_EQ(update_body({}, 10), R"({"CpuQuota":10000})");
  EXPECT_EQ(update_body({}, 12.5), R"({"CpuQuota":12500})");
  EXPECT_EQ(update_body({}, 0), R"({"CpuQuota":-1})");
  EXPECT_EQ(update_body({0, 25'000, 50'000}, 10), R"({"CpuQuota":5000})");
  EXPECT_EQ(update_body({0, 25'000, 50'000}, 90), R"({"CpuQuota":25000})") << "never more than it had";
  EXPECT_EQ(update_body({1'500'000'000, 0, 0}, 10), R"({"NanoCpus":100000000})");
  EXPECT_EQ(update_body({1'500'000'000, 0, 0}, 0), R"({"NanoCpus":1500000000})");
  EXPECT_EQ(parse_periods(R"({"cpu_stats":{"throttling_data":{"periods":10,"throttled_periods":9}}})")->held,
            9);
  EXPECT_FALSE(parse_periods("{}").ok());
}

}  // namespace
}  // namespace ordeal::env::docker
