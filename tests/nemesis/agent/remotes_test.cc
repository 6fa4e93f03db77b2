// Faults towards a dependency and towards clients, on real connections between namespaces. The agent of n1
// injects them. Servers in n2 and n3 stand in for whatever is outside.

#include "common/text_parts.h"
#include "nemesis/agent/confinement.h"
#include "nemesis/agent/wait.h"
#include "os/fd.h"
#include "tests/nemesis/agent/cluster.h"
#include "tests/nemesis/agent/meter.h"
#include "tests/nemesis/agent/sandbox.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <netdb.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <boost/json/value.hpp>

#include <thread>

namespace ordeal::agent::test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// A socket in the namespace of `node`, which `use` binds or connects to the address.
os::Fd socket_in(int node, int type, const std::string& address, int port,
                 int (*use)(int, const sockaddr*, socklen_t)) {
  os::Fd made;
  std::thread([&] {
    const os::Fd space(open(("/run/netns/" + Cluster::space(node)).c_str(), O_RDONLY | O_CLOEXEC));
    ASSERT_EQ(setns(space.get(), CLONE_NEWNET), 0);
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST;
    addrinfo* found = nullptr;
    ASSERT_EQ(getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found), 0);
    made = os::Fd(socket(found->ai_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (use(made.get(), found->ai_addr, found->ai_addrlen) != 0 && errno != EINPROGRESS) made = os::Fd();
    freeaddrinfo(found);
  }).join();
  return made;
}

os::Fd tcp_server(int node, int port) {
  os::Fd server = socket_in(node, SOCK_STREAM, "::", port, bind);
  EXPECT_EQ(listen(server.get(), 16), 0);
  return server;
}

enum class Reply { kConnected, kRefused, kSilence };

/// Only a silence has to wait for its limit, so the other limit is generous.
bool connection_meets(Reply expected, int from, const std::string& address, int port) {
  const os::Fd client = socket_in(from, SOCK_STREAM, address, port, connect);
  if (!client.open()) return expected == Reply::kRefused;
  pollfd polled{client.get(), POLLOUT, 0};
  if (poll(&polled, 1, expected == Reply::kSilence ? 100 : 10'000) == 0) return expected == Reply::kSilence;
  return expected == ((polled.revents & POLLERR) != 0 ? Reply::kRefused : Reply::kConnected);
}

class Remotes : public ::testing::Test {
 protected:
  void SetUp() override {
    if (missing_sandbox()) GTEST_SKIP() << "SKIPPED, NOT TESTED: " << *missing_sandbox();
    cluster_ = std::make_unique<Cluster>(3);
    for (const int node : {1, 2, 3}) {
      for (const int port : {6379, 50051}) servers_.push_back(tcp_server(node, port));
    }
  }

  void inject(const std::string& members, int node = 1) {
    EXPECT_EQ(
        cluster_->ask(node, "PUT", "/faults/f", fmt::format(R"({{{},"ttl_ms":60000}})", members)).at("state"),
        "in-force");
  }
  boost::json::object fault() { return cluster_->ask(1, "GET", "/faults").at("faults").at(0).as_object(); }
  std::int64_t system_packets() { return fault().at("system_packets").as_int64(); }

  std::unique_ptr<Cluster> cluster_;
  std::vector<os::Fd> servers_;
};

/// Whether a query for this name leaves n1 for the name server in n2.
bool lookup_leaves(int type, const std::string& name) {
  std::string query(12, '\0');
  for (const std::string_view label : split_at(name, "."))
    (query += static_cast<char>(label.size())) += label;
  query.append("\0\0\1\0\1", 5);
  const os::Fd client = socket_in(1, type, Cluster::ipv4(2), 53, connect);
  pollfd polled{client.get(), POLLOUT, 0};
  EXPECT_EQ(poll(&polled, 1, 10'000), 1);
  if (send(client.get(), query.data(), query.size(), MSG_NOSIGNAL) < 0) return false;
  // A refused segment brings a reset, and any other is acknowledged.
  int error = 0;
  for (int unsent = type == SOCK_STREAM ? 1 : 0; unsent > 0 && error == 0;) {
    socklen_t size = sizeof error;
    ioctl(client.get(), TIOCOUTQ, &unsent);
    getsockopt(client.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  }
  return error == 0;
}

TEST_F(Remotes, ACopyInAClusterLooksUpOnlyItsOwnNames) {
  const ordeal::test::TemporaryDirectory folder;
  const std::string resolver = folder.write(
      "resolv.conf", "search shop.svc.lab.local svc.lab.local lab.local corp\nnameserver 10.77.0.2\n");
  servers_.push_back(tcp_server(2, 53));
  Options options;
  options.confines = options.limits_lookups = true;
  options.allowed = {"10.77.0.3"};
  std::thread([&] {
    const os::Fd space(open("/run/netns/n1", O_RDONLY | O_CLOEXEC));
    ASSERT_EQ(setns(space.get(), CLONE_NEWNET), 0);
    for (int time = 0; time < 2; ++time) {
      const Status confined = confine(options, {}, resolver.c_str());
      ASSERT_TRUE(confined.ok()) << confined.error().message;
    }
  }).join();
  for (const int type : {SOCK_DGRAM, SOCK_STREAM}) {
    for (const char* name : {"db.shop.svc.lab.local", "DB.Shop.SVC.Lab.Local", "3.0.77.10.in-addr.arpa"})
      EXPECT_TRUE(lookup_leaves(type, name)) << name;
    for (const char* name : {"pay.test", "pay.corp", "lab.local.pay.test", "4.0.77.10.in-addr.arpa"})
      EXPECT_FALSE(lookup_leaves(type, name)) << name;
  }
}

TEST_F(Remotes, ACutSilencesOnlyTheNamedPortAndKeepsItsCountAcrossRenewals) {
  inject(R"("kind":"dependency","addresses":["10.77.0.2:6379","[fd77::2]:6379"])");
  EXPECT_TRUE(connection_meets(Reply::kConnected, 1, Cluster::ipv4(2), 50051));
  EXPECT_TRUE(connection_meets(Reply::kConnected, 1, Cluster::ipv4(3), 6379));
  EXPECT_EQ(system_packets(), 0);
  EXPECT_TRUE(connection_meets(Reply::kSilence, 1, Cluster::ipv4(2), 6379));
  EXPECT_TRUE(connection_meets(Reply::kSilence, 1, Cluster::ipv6(2), 6379));
  cluster_->ask(1, "POST", "/lease", R"({"ttl_ms":90000})");
  EXPECT_GE(system_packets(), 2);
  cluster_->ask(1, "DELETE", "/faults/f");
  EXPECT_TRUE(connection_meets(Reply::kConnected, 1, Cluster::ipv4(2), 6379));
  for (const bool ipv6 : {false, true}) EXPECT_THAT(Cluster::table(1, ipv6), Not(HasSubstr("ORDEAL")));
}

TEST_F(Remotes, ACutFromEverythingSparesTheAgentItsProbesAndIncomingConnections) {
  inject(R"("kind":"dependency","addresses":["0.0.0.0/0","::/0"])");
  EXPECT_EQ(cluster_->matrix({}), cluster_->expected({}));
  for (const int port : {6379, 50051}) {
    EXPECT_TRUE(connection_meets(Reply::kConnected, 2, Cluster::ipv4(1), port));
    EXPECT_TRUE(connection_meets(Reply::kConnected, 2, Cluster::ipv6(1), port));
  }
  EXPECT_TRUE(connection_meets(Reply::kRefused, 2, Cluster::ipv4(1), 8080));
  EXPECT_EQ(system_packets(), 0);
  // A real partition gives the sender of a datagram no error.
  const os::Fd sender = socket_in(1, SOCK_DGRAM, Cluster::ipv4(2), 8125, connect);
  EXPECT_EQ(send(sender.get(), "x", 1, 0), 1);
  EXPECT_EQ(system_packets(), 1);
  EXPECT_FALSE(UdpLink("n1", "n2", Cluster::ipv4(2)).passes());
}

TEST_F(Remotes, ARejectRefusesNewConnectionsAndResetsOldOnes) {
  const os::Fd old = socket_in(1, SOCK_STREAM, Cluster::ipv4(2), 6379, connect);
  inject(R"("kind":"dependency","reject":true,"addresses":["10.77.0.0/30:6379","fd77::2"])");
  EXPECT_TRUE(connection_meets(Reply::kRefused, 1, Cluster::ipv4(2), 6379));
  EXPECT_TRUE(connection_meets(Reply::kRefused, 1, Cluster::ipv6(2), 6379));
  ASSERT_EQ(send(old.get(), "x", 1, MSG_NOSIGNAL), 1);
  pollfd polled{old.get(), POLLIN, 0};
  ASSERT_EQ(poll(&polled, 1, 10'000), 1);
  EXPECT_NE(polled.revents & POLLERR, 0);
}

TEST_F(Remotes, ARejectBetweenNodesIsSeenByTheSenderAndByTheProbes) {
  inject(R"("kind":"reject","from":["n2"])", 1);
  inject(R"("kind":"reject","from":["n1"])", 2);
  EXPECT_EQ(cluster_->matrix({{1, 2}, {2, 1}}), cluster_->expected({{1, 2}, {2, 1}}));
  EXPECT_EQ(system_packets(), 0);
  EXPECT_TRUE(connection_meets(Reply::kRefused, 2, Cluster::ipv4(1), 6379));
  EXPECT_TRUE(connection_meets(Reply::kRefused, 1, Cluster::ipv6(2), 6379));
  EXPECT_TRUE(connection_meets(Reply::kConnected, 3, Cluster::ipv4(1), 6379));
  EXPECT_EQ(system_packets(), 1);
}

TEST_F(Remotes, ACutFromTheClientsSparesTheAgentThatTheyShareAnAddressWith) {
  EXPECT_EQ(cluster_->ask(1, "GET", "/caller").at("address"), "10.77.0.254");
  inject(R"("kind":"dependency","clients":true,"addresses":["10.77.0.254","10.77.0.2"])");
  EXPECT_TRUE(connection_meets(Reply::kSilence, 2, Cluster::ipv4(1), 6379));
  EXPECT_TRUE(connection_meets(Reply::kConnected, 3, Cluster::ipv4(1), 6379));
  EXPECT_GE(system_packets(), 1);
}

TEST_F(Remotes, ADelayAndALossMeetOnlyThePacketsOfTheAddress) {
  inject(R"("kind":"packets","loss_ppm":1000000,"addresses":["10.77.0.0/24:6379"])");
  EXPECT_TRUE(connection_meets(Reply::kConnected, 1, Cluster::ipv4(2), 50051));
  EXPECT_EQ(system_packets(), 0);
  EXPECT_TRUE(connection_meets(Reply::kSilence, 1, Cluster::ipv4(2), 6379));
  inject(R"("kind":"packets","delay_us":30000,"addresses":["fd77::2"])");
  const Metered seen = meter({"n2", "n1", Cluster::ipv6(1), 10, 1000, 40, 300});
  EXPECT_GE(seen.late_ms, 30);
  EXPECT_GE(system_packets(), 10);
  cluster_->ask(1, "DELETE", "/faults/f");
  EXPECT_THAT(must_run({"nsenter", "--net=/run/netns/n1", "ip6tables-save"}), Not(HasSubstr("ORDEAL")));
}

TEST_F(Remotes, RulesThatVanishAreReportedAndADeadAgentLeavesNone) {
  inject(R"("kind":"dependency","addresses":["10.77.0.2"])");
  EXPECT_THAT(Cluster::table(1, false), HasSubstr("--datestop"));
  must_run({"nsenter", "--net=/run/netns/n1", "iptables", "-D", "OUTPUT", "-j", "ORDEAL_REMOTE_OUT"});
  EXPECT_EQ(fault().at("state"), "failed");
  cluster_->kill_agent(1);
  EXPECT_TRUE(
      wait_until([] { return Cluster::table(1, false).find("ORDEAL") == std::string::npos; }, seconds(20)));
}

TEST_F(Remotes, OnlyAddressesReachTheFirewall) {
  for (const char* address : {"10.77.0.2 -j ACCEPT", "redis", "127.0.0.1:6379"}) {
    const std::string body =
        fmt::format(R"({{"kind":"dependency","addresses":["{}"],"ttl_ms":1000}})", address);
    EXPECT_EQ(cluster_->call(1, "PUT", "/faults/f", body).status, 400) << address;
  }
  EXPECT_THAT(cluster_->call(1, "POST", "/resolve", R"({"name":"localhost"})").body, HasSubstr("127.0.0.1"));
}

}  // namespace
}  // namespace ordeal::agent::test
