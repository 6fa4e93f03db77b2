// What an agent needs beside a cluster that somebody else runs: names, changing addresses, a target by pid.

#include "nemesis/agent/command.h"
#include "nemesis/agent/family.h"
#include "nemesis/agent/wait.h"
#include "tests/nemesis/agent/cluster.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <filesystem>

namespace ordeal::agent::test {
namespace {

using ordeal::test::Program;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::chrono::seconds kPatience{30};
constexpr const char* kCutOfN2 = R"({"kind":"partition","drop_from":["n2"],"ttl_ms":60000})";
constexpr const char* kLongPause = R"({"kind":"pause","ttl_ms":60000})";
/// Like the process through which containerd or CRI-O starts a container, it reaps every child that it has.
constexpr const char* kContainerRuntime = R"(
import contextlib, os, sys
if os.fork() == 0:
    os.execv(sys.argv[1], sys.argv[1:])
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()
)";

class Attached : public ::testing::Test {
 protected:
  void SetUp() override {
    if (missing_sandbox()) GTEST_SKIP() << "SKIPPED, NOT TESTED: " << *missing_sandbox();
    cluster = std::make_unique<Cluster>(3);
  }

  /// In place of the node's agent, one without pid file, token file and addresses.
  std::unique_ptr<Program> replace_agent(int node, const std::vector<std::string>& flags, pid_t beside = 0) {
    cluster->ask(node, "POST", "/quit");
    EXPECT_EQ(cluster->agent(node).wait(kPatience).exit_code, 0);
    std::vector<std::string> command = {find_program("nsenter"), "--net=/run/netns/" + Cluster::space(node)};
    if (beside != 0)
      command.insert(command.end(), {"--target", std::to_string(beside), "--pid", "--mount", "--no-fork",
                                     find_program("python3"), "-c", kContainerRuntime});
    command.insert(command.end(), {std::string(kSandboxPrograms) + "/ordeal-agent", "--listen",
                                   "0.0.0.0:7000", "--state", fmt::format("/run/agent-test/other{}", node)});
    command.insert(command.end(), flags.begin(), flags.end());
    auto agent = std::make_unique<Program>(
        command, std::vector{fmt::format("ORDEAL_AGENT_TOKEN={}", Cluster::kToken)});
    EXPECT_TRUE(agent->wait_for_text("listens on", kPatience));
    return agent;
  }

  static ProcessRef child_of(const Program& program) {
    const std::vector<ProcessRef> family = family_of({program.pid(), read_stat(program.pid())->start_ticks});
    // An agent's helpers are its siblings, and start later.
    return *std::ranges::min_element(family.begin() + 1, family.end(), {}, [](const ProcessRef& process) {
      return std::pair(process.start_ticks, process.pid);
    });
  }

  static bool is_traced(const ProcessRef& process) {
    return number_in_file(fmt::format("/proc/{}/status", process.pid), "TracerPid:") != 0;
  }

  /// By default a program with a child and threads, as PID 1 of a namespace, and n1's agent beside it. Gives
  /// that PID 1.
  ProcessRef attach_to_first_process(std::vector<std::string> command = {
                                         std::string(kSandboxPrograms) + "/agent_dummy_node",
                                         "/run/agent-test/first.pid"}) {
    command.insert(command.begin(), {find_program("unshare"), "--pid", "--fork", "--mount-proc"});
    container = std::make_unique<Program>(command);
    EXPECT_TRUE(container->wait_for_text("started", kPatience));
    const ProcessRef first = child_of(*container);
    joined = replace_agent(1, {"--node", "n1", "--peer", "n1", "--target-pid", "1"}, first.pid);
    return first;
  }

  std::unique_ptr<Cluster> cluster;
  std::unique_ptr<Program> container;
  std::unique_ptr<Program> joined;
};

TEST_F(Attached, FaultsInForceFollowAPeerToItsNewAddress) {
  const auto passes = [](const char* from) { return UdpLink(from, "n1", Cluster::ipv4(1)).passes(); };
  for (const char* fault :
       {kCutOfN2, R"({"kind":"packets","from":["n2"],"loss_ppm":1000000,"ttl_ms":60000})"}) {
    cluster->ask(1, "PUT", "/peers", R"({"n1":["10.77.0.1"],"n2":["10.77.0.2"],"n3":["10.77.0.3"]})");
    cluster->ask(1, "PUT", "/faults/a", fault);
    EXPECT_FALSE(passes("n2")) << fault;
    cluster->ask(1, "PUT", "/peers", R"({"n1":["10.77.0.1"],"n2":["10.77.0.3"],"n3":["10.77.0.2"]})");
    EXPECT_TRUE(wait_until([&] { return passes("n2"); }, seconds(30))) << fault;
    EXPECT_FALSE(passes("n3")) << fault;
    EXPECT_EQ(cluster->ask(1, "GET", "/faults").at("faults").at(0).at("state"), "in-force");
  }
}

TEST_F(Attached, WrongPeersAreRefusedAndChangeNothing) {
  const auto before = cluster->ask(1, "GET", "/peers");
  for (const char* body : {R"({"n1":[],"n2":[]})", R"({"n1":[],"n2":[],"n3":[],"n4":[]})",
                           R"({"n1":[],"n2":["10.77.0.9"],"n3":["10.77.0.9"]})",
                           R"({"n1":[],"n2":["etcd"],"n3":[]})", R"({"n1":[],"n2":"10.77.0.9","n3":[]})"})
    EXPECT_EQ(cluster->call(1, "PUT", "/peers", body).status, 400) << body;
  EXPECT_EQ(cluster->ask(1, "GET", "/peers"), before);
}

TEST_F(Attached, MembersHaveAnyNameAndGetTheirAddressesLater) {
  const auto one = replace_agent(1, {"--node", "etcd-0", "--peer", "etcd-0", "--peer", "etcd-1"});
  const auto other = replace_agent(2, {"--node", "etcd-1", "--peer", "etcd-1", "--peer", "etcd-0"});
  for (const int node : {1, 2})
    cluster->ask(node, "PUT", "/peers", R"({"etcd-0":["10.77.0.1"],"etcd-1":["10.77.0.2"]})");
  EXPECT_EQ(cluster->ask(2, "GET", "/node").at("node"), "etcd-1");
  const auto reach = cluster->ask(1, "POST", "/probe", R"({"kind":"reach","count":5,"timeout_ms":5000})");
  EXPECT_EQ(reach.at("reach").at("etcd-1").at("ipv4"), 5);
  cluster->ask(1, "PUT", "/faults/a", R"({"kind":"partition","drop_from":["etcd-1"],"ttl_ms":60000})");
  EXPECT_THAT(Cluster::table(1, false), HasSubstr("10.77.0.2"));
  EXPECT_EQ(cluster->call(1, "PUT", "/faults/b", kLongPause).status, 422);
}

TEST_F(Attached, QuitHealsAnswersAndEnds) {
  cluster->ask(1, "PUT", "/faults/a", kCutOfN2);
  EXPECT_EQ(cluster->ask(1, "POST", "/quit").at("faults").at(0).at("state"), "absent");
  EXPECT_THAT(Cluster::table(1, false), Not(HasSubstr("ORDEAL")));
  EXPECT_EQ(cluster->agent(1).wait(kPatience).exit_code, 0);
}

TEST_F(Attached, AnAgentThatNobodyReachesEnds) {
  const auto agent = replace_agent(1, {"--node", "n1", "--peer", "n1", "--first-request-max", "1"});
  const auto ended = agent->wait(kPatience);
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.err, HasSubstr("did not reach this agent"));
}

TEST_F(Attached, OnlyOpenMetricsNeedNoTokenAndASecondHeaderMayCarryIt) {
  const std::string ready = "/run/agent-test/ready";
  const auto agent =
      replace_agent(1, {"--node", "n1", "--peer", "n1", "--open-metrics", "--ready-file", ready});
  const auto status = [](int node, const char* line, const char* token) {
    return raw_http(Cluster::ipv4(node), 7000,
                    fmt::format("{} HTTP/1.1\r\nHost: a\r\nConnection: close\r\nX-Ordeal-Token: {}\r\n\r\n",
                                line, token))
        .status;
  };
  EXPECT_EQ(status(1, "GET /metrics", ""), 200);
  EXPECT_EQ(status(2, "GET /metrics", ""), 401);
  EXPECT_EQ(status(1, "POST /ready", "wrong"), 401);
  EXPECT_FALSE(std::filesystem::exists(ready));
  EXPECT_EQ(status(1, "POST /ready", Cluster::kToken), 200);
  EXPECT_TRUE(std::filesystem::exists(ready));
}

TEST_F(Attached, TheFirstProcessOfAContainerIsPausedAndKilledFromInside) {
  const ProcessRef first = attach_to_first_process();
  cluster->ask(1, "PUT", "/faults/a", kLongPause);
  EXPECT_TRUE(family_stopped(first));
  EXPECT_EQ(cluster->ask_process(1).at("threads_stopped"), true);
  cluster->ask(1, "DELETE", "/faults/a");
  for (const ProcessRef& process : family_of(first)) EXPECT_FALSE(all_threads_stopped(process.pid));
  cluster->call(1, "PUT", "/faults/a", R"({"kind":"kill","ttl_ms":60000})");
  EXPECT_TRUE(wait_until([&] { return !is_alive(first); }, seconds(30)));
}

TEST_F(Attached, APauseEndsWithItsAgent) {
  const ProcessRef first = attach_to_first_process();
  cluster->ask(1, "PUT", "/faults/a", kLongPause);
  ASSERT_TRUE(send_signal(child_of(*joined), SIGKILL).ok());
  EXPECT_TRUE(wait_until([&] { return !all_threads_stopped(first.pid); }, seconds(30)));
  EXPECT_TRUE(is_alive(first));
}

TEST_F(Attached, NoHelperOfAKilledAgentBecomesAChildOfTheFirstProcess) {
  const ProcessRef first = attach_to_first_process();
  const std::size_t own_processes = family_of(first).size();
  const ProcessRef agent = child_of(*joined);
  cluster->ask(1, "PUT", "/faults/a", R"({"kind":"cpu","share_ppm":500000,"ttl_ms":60000})");
  EXPECT_EQ(family_of(agent).size(), 1U);
  ASSERT_TRUE(send_signal(agent, SIGKILL).ok());
  EXPECT_TRUE(wait_until([&] { return !is_traced(first); }, seconds(30)));
  EXPECT_EQ(family_of(first).size(), own_processes);
}

TEST_F(Attached, AFirstProcessThatCrashesUnderAFaultDies) {
  // Its stack overflows as soon as it gets the signal.
  const ProcessRef first = attach_to_first_process(
      {find_program("bash"), "-c",
       "ulimit -s 512; f() { f; }; trap f USR1; echo started; while :; do sleep 0.1; done"});
  cluster->ask(1, "PUT", "/faults/a", R"({"kind":"disk","sync_delay_us":1000,"ttl_ms":60000})");
  ASSERT_TRUE(is_traced(first));
  ASSERT_TRUE(send_signal(first, SIGUSR1).ok());
  EXPECT_TRUE(wait_until([&] { return !is_alive(first); }, seconds(30)));
}

TEST_F(Attached, APauseEndsWhenItsAgentHangs) {
  const ProcessRef first = attach_to_first_process();
  cluster->ask(1, "PUT", "/faults/a", R"({"kind":"pause","ttl_ms":1000})");
  const ProcessRef agent = child_of(*joined);
  ASSERT_TRUE(send_signal(agent, SIGSTOP).ok());
  EXPECT_TRUE(wait_until([&] { return !all_threads_stopped(first.pid); }, seconds(30)));
  EXPECT_TRUE(is_alive(first));
}

}  // namespace
}  // namespace ordeal::agent::test
