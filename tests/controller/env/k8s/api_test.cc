// The client of the API server, against replies that a real one gave (tests/k8s/record).

#include "controller/env/k8s/api/log_stream.h"
#include "controller/env/k8s/api/rights.h"
#include "tests/controller/env/loopback.h"
#include "tests/paths.h"
#include "tests/support/program.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <thread>

namespace ordeal::env::k8s {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::string recorded(const std::string& name) {
  return test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/tests/k8s/replies/" + name);
}

/// Gives one reply to each connection, in order, and closes it.
class Playback {
 public:
  explicit Playback(const std::vector<std::string>& replies) : thread_([this, replies] { serve(replies); }) {}
  ~Playback() { requests(); }

  [[nodiscard]] Access access() const {
    Access access;
    access.server = fmt::format("http://127.0.0.1:{}", listener_.port);
    return access;
  }
  /// Ends it.
  const std::vector<std::string>& requests() {
    ::shutdown(listener_.socket.get(), SHUT_RDWR);
    if (thread_.joinable()) thread_.join();
    return requests_;
  }

 private:
  void serve(const std::vector<std::string>& replies) {
    for (const std::string& reply : replies) {
      const os::Fd client(::accept4(listener_.socket.get(), nullptr, nullptr, SOCK_CLOEXEC));
      if (!client.open()) return;
      std::string& request = requests_.emplace_back();
      for (char c = 0; !request.ends_with("\r\n\r\n") && ::read(client.get(), &c, 1) == 1;) request += c;
      const std::string text =
          fmt::format("HTTP/1.1 {} -\r\nConnection: close\r\n\r\n{}", reply.substr(0, 3), reply.substr(4));
      EXPECT_GT(::send(client.get(), text.data(), text.size(), MSG_NOSIGNAL), 0);
    }
  }

  Listener listener_ = listen_on_loopback();
  std::vector<std::string> requests_;
  std::thread thread_;
};

Error refusal(const std::string& name) {
  Playback server(std::vector(11, recorded(name)));
  const auto answer = Api(server.access()).ask({"GET", "/pods"});
  return answer.ok() ? Error{ErrorCode::kInternal, "it was not refused"} : answer.error();
}

TEST(KubernetesApi, ARefusalHasItsCodeAndTheServersWords) {
  for (const auto& [name, code, words] :
       {std::tuple("401", ErrorCode::kPermissionDenied, "Log in again"),
        {"403", ErrorCode::kPermissionDenied, "cannot list resource \"pods\""},
        {"404", ErrorCode::kNotFound, "\"db-1\" not found"},
        {"409", ErrorCode::kUnavailable, "does not match the UID"},
        {"429", ErrorCode::kUnavailable, "(429)"}}) {
    const Error error = refusal(name);
    EXPECT_EQ(error.code, code) << name;
    EXPECT_THAT(error.message, HasSubstr(words));
  }
}

TEST(KubernetesApi, PodSecurityIsToldFromALackOfRights) {
  EXPECT_THAT(explain_policy(refusal("403-policy"), "test").message,
              AllOf(HasSubstr("(Pod Security: baseline)"), HasSubstr("enforce=privileged")));
  EXPECT_THAT(explain_policy(refusal("403"), "test").message, Not(HasSubstr("Pod Security")));
}

TEST(KubernetesApi, AsksAgainWhenThrottled) {
  Playback server({recorded("429"), recorded("429"), recorded("pod")});
  EXPECT_TRUE(Api(server.access()).ask({"GET", "/pods"}).ok());
}

TEST(KubernetesApi, AsksAgainAfterAConflictOfAQuotaButNotOfTheObject) {
  Playback server({R"(409 {"reason":"Conflict","details":{"name":"small","kind":"resourcequotas"}})",
                   recorded("pod"), R"(409 {"reason":"Conflict","details":{"name":"db-0","kind":"pods"}})"});
  Api api(server.access());
  EXPECT_TRUE(api.ask({"DELETE", "/pods"}).ok());
  EXPECT_EQ(api.ask({"DELETE", "/pods"}).error().code, ErrorCode::kUnavailable);
}

TEST(KubernetesApi, RunsThePluginAgainWhenItsCredentialsHaveExpired) {
  Playback server({recorded("pod")});
  Access access = server.access();
  access.token = "old";
  access.expires = WallTime(1);
  access.plugin.command = {
      "/bin/echo", R"({"status":{"token":"new","expirationTimestamp":"2100-01-01T02:00:00.5+02:00"}})"};
  Api api(access);
  EXPECT_TRUE(api.ask({"GET", "/pods"}).ok());
  EXPECT_THAT(server.requests(), ElementsAre(HasSubstr("Bearer new\r")));
  EXPECT_EQ(api.access().expires, WallTime(seconds(4'102'444'800).ns()));
}

TEST(KubernetesApi, ATokenThatHasExpiredIsReadAgain) {
  const test::TemporaryDirectory folder;
  Playback server({recorded("401"), recorded("pod")});
  Access access = server.access();
  access.token = "old";
  access.token_file = folder.write("token", "new\n");
  EXPECT_TRUE(Api(access).ask({"GET", "/pods"}).ok());
  EXPECT_THAT(server.requests(), ElementsAre(HasSubstr("Bearer old\r"), HasSubstr("Bearer new\r")));
}

TEST(KubernetesApi, AServerIsAskedAtItsAddressUnderTheNameOfItsCertificate) {
  Playback server({recorded("pod")});
  Access access = server.access();
  access.server_name = "api.localhost";
  EXPECT_TRUE(Api(access).ask({"GET", "/pods"}).ok());
  EXPECT_THAT(server.requests(), ElementsAre(HasSubstr("Host: api.localhost:")));
}

TEST(KubernetesEvents, WhatEndedAnEarlierContainerExcusesNoCrash) {
  Playback server(std::vector<std::string>(
      2, R"(200 {"items":[{"lastTimestamp":"2026-01-01T00:00:05Z","message":"probe"}]})"));
  Api api(server.access());
  Pod pod;
  pod.containers["db"].ended_start = "2026-01-01T00:00:01Z";
  EXPECT_EQ(why_stopped(api, pod, "db"), "probe");
  pod.containers["db"].ended_start = "2026-01-01T00:00:05Z";
  EXPECT_EQ(why_stopped(api, pod, "db"), "");
}

TEST(KubernetesEvents, TheirAbsenceProvesACrashOnlyWhileNoneWereDropped) {
  Playback server({R"(200 {"items":[{"count":1},{"count":3}]})",
                   R"(200 {"items":[{"count":1},{"count":24}]})", recorded("403")});
  Api api(server.access());
  const Pod pod = parse_pod(R"({"spec":{"containers":[{"name":"db","livenessProbe":{}},{"name":"other"}]}})");
  EXPECT_FALSE(may_be_stopped_unseen(api, pod, "other"));
  EXPECT_FALSE(may_be_stopped_unseen(api, pod, "db"));
  EXPECT_TRUE(may_be_stopped_unseen(api, pod, "db"));
  EXPECT_TRUE(may_be_stopped_unseen(api, pod, "db")) << "the events cannot be read";
}

TEST(KubernetesWatch, GoesOnFromTheLastWholeEventWhenItDrops) {
  const std::string events = recorded("watch");
  const std::size_t second = events.find('\n', 4) + 1;
  const std::size_t at = events.find("resourceVersion") + std::string_view("resourceVersion\":\"").size();
  const std::string version = events.substr(at, events.find('"', at) - at);
  Playback server({recorded("list"), events.substr(0, second + 50), "200\n" + events.substr(second)});
  Api api(server.access());
  EXPECT_TRUE(PodWatch(api, "app=db").wait_until_gone(seconds(60)).ok());
  EXPECT_THAT(server.requests(), ElementsAre(HasSubstr("app%3Ddb "), HasSubstr("watch=true"),
                                             HasSubstr("resourceVersion=" + version + " ")));
}

TEST(KubernetesWatch, ListsAgainWhenItsVersionHasExpired) {
  Playback server({recorded("list"), recorded("410"), recorded("list-empty")});
  Api api(server.access());
  PodWatch watch(api, "app=db");
  ASSERT_TRUE(watch.wait_until(seconds(60), [] { return Status(); }).ok());
  EXPECT_TRUE(watch.pod("db-0").runs("db-0"));
  EXPECT_TRUE(watch.wait_until_gone(seconds(60)).ok());
  EXPECT_THAT(server.requests().at(2), Not(HasSubstr("watch=true")));
}

TEST(KubernetesWatch, NamesAPodThatStaysOnADeadMachine) {
  Playback server({R"(200 {"metadata": {"resourceVersion": "1"}, "items": [{
    "metadata": {"name": "db-0", "uid": "1", "deletionTimestamp": "2026-01-01T00:00:00Z"},
    "status": {"conditions": [{"type": "DisruptionTarget", "status": "True", "reason": "DeletionByTaintManager"}]}}]})"});
  Api api(server.access());
  const Status gone = PodWatch(api, "app=db").wait_until_gone(seconds(60));
  ASSERT_FALSE(gone.ok());
  EXPECT_THAT(gone.error().message, HasSubstr("pod db-0 stays"));
}

TEST(KubernetesWatch, NoticesARestartThoughTheKubeletTellsOfNoEnd) {
  std::string restarted = recorded("pod").substr(4);
  const std::string first = parse_pod(restarted).container("db-0").id;
  restarted.replace(restarted.find(first), first.size(), "second");
  std::erase(restarted, '\n');
  const std::string event = R"({"type":"MODIFIED","object":)" + restarted + "}\n";
  Playback server({recorded("list"), "200\n" + event + event});
  Api api(server.access());
  PodWatch watch(api, "app=db");
  const auto is_new = [&] {
    return watch.pod("db-0").container("db-0").id == "second" ? Status() : not_yet("");
  };
  ASSERT_TRUE(watch.wait_until(seconds(60), is_new).ok());
  EXPECT_EQ(watch.pod("db-0").container("db-0").ended_id, first);
}

TEST(KubernetesWatch, PodsThatCannotBeListedAreNotGone) {
  for (const std::string& reply : {recorded("403"), std::string("200\n<html>")}) {
    Playback server({reply});
    Api api(server.access());
    EXPECT_FALSE(PodWatch(api, "app=db").wait_until_gone(seconds(60)).ok());
  }
}

TEST(KubernetesLog, GivesEachLineOnceThoughItsConnectionDrops) {
  const std::string first = "200\n2026-01-01T00:00:00.100000000Z one\n2026-01-01T00:00:00.200000000Z t";
  Playback server({first, first + "wo\n"});
  Api api(server.access());
  Pod pod;
  pod.containers["node"].id = "1";
  std::vector<std::string> lines;
  for (LogStream log(api); !log.complete(); api.wait()) {
    pod.containers["node"].running = lines.empty();
    for (const std::string& line : log.take(pod, "node")) lines.push_back(line);
  }
  EXPECT_THAT(lines, ElementsAre("one", "two"));
}

}  // namespace
}  // namespace ordeal::env::k8s
