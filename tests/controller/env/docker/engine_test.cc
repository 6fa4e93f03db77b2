// Answers of a Docker engine (20.10, API 1.41), as it gave them, and what is made of them.

#include "controller/env/docker/engine.h"
#include "controller/env/container/image.h"
#include "controller/env/docker/containers.h"
#include "controller/env/docker/leftovers.h"
#include "controller/env/docker/targets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <unistd.h>

namespace ordeal::env::docker {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* kContainer =
    R"({"Id":"62d9031438d7","Created":"2026-12-23T09:43:45.023730695Z","State":{"Status":"running","Running":true,)"
    R"("Paused":false,"OOMKilled":false,"ExitCode":0,"StartedAt":"2026-12-23T09:43:45.883591741Z"},)"
    R"("Name":"/shop-etcd1-1","HostConfig":{"NetworkMode":"shop_default","PidMode":""},"Config":{"Image":"etcd:1",)"
    R"("Labels":{"com.docker.compose.project":"shop","com.docker.compose.service":"etcd1"}},"NetworkSettings":)"
    R"({"IPAddress":"","Networks":{"back":{"IPAddress":"172.19.0.5","GlobalIPv6Address":"fd00::5"},)"
    R"("shop_default":{"IPAddress":"172.18.0.2","GlobalIPv6Address":""}}}})";

ContainerState running_container() {
  auto state = parse_container(kContainer);
  EXPECT_TRUE(state.ok());
  return *std::move(state);
}

TEST(DockerEngine, OnlyTheEngineOfThisMachineIsTaken) {
  EXPECT_EQ(*socket_of(""), "/var/run/docker.sock");
  EXPECT_EQ(*socket_of("unix:///run/user/1000/docker.sock"), "/run/user/1000/docker.sock");
  for (const char* elsewhere : {"tcp://10.0.0.7:2376", "ssh://build@host", "unix://"}) {
    const auto socket = socket_of(elsewhere);
    ASSERT_FALSE(socket.ok()) << elsewhere;
    EXPECT_EQ(socket.error().code, ErrorCode::kUnsupported);
    EXPECT_THAT(socket.error().message, HasSubstr(elsewhere));
  }
}

TEST(DockerEngine, ARefusalIsGivenInTheEnginesWords) {
  const auto refused = [](int status, const char* body) {
    return judge_engine_answer("POST /x", status, body).error();
  };
  EXPECT_TRUE(judge_engine_answer("POST /x", 204, "").ok());
  EXPECT_TRUE(judge_engine_answer("POST /containers/x/start", 304, "").ok()) << "it runs already";
  EXPECT_EQ(refused(404, R"({"message":"No such container: nix"})").code, ErrorCode::kNotFound);
  EXPECT_EQ(refused(409, R"({"message":"Container 62d9 is not running"})").code, ErrorCode::kUnavailable);
  EXPECT_EQ(refused(403, R"({"message":"Pool overlaps with other one on this address space"})").code,
            ErrorCode::kPermissionDenied);
  EXPECT_THAT(
      refused(
          400,
          R"({"message":"invalid mount config for type \"bind\": bind source path does not exist: /nix"})")
          .message,
      HasSubstr("bind source path does not exist: /nix"));
  EXPECT_THAT(refused(502, "<html>Bad Gateway</html>").message, HasSubstr("Bad Gateway"));
}

TEST(DockerContainers, StateAndAddressesAreRead) {
  const ContainerState state = running_container();
  EXPECT_EQ(state.name, "shop-etcd1-1");
  EXPECT_TRUE(state.running);
  EXPECT_FALSE(state.paused);
  EXPECT_THAT(state.addresses,
              ElementsAre(std::pair("back", "172.19.0.5"), std::pair("shop_default", "172.18.0.2")));
  EXPECT_THAT(state.more_addresses, ElementsAre("fd00::5"));
  EXPECT_FALSE(parse_container("<html>").ok());
  EXPECT_FALSE(parse_container("{}").ok());
}

TEST(DockerContainers, AnEndIsToldFromOtherEvents) {
  const auto end =
      parse_end(R"({"status":"die","Type":"container","Action":"die","Actor":{"ID":"62d9031438d7",)"
                R"("Attributes":{"exitCode":"137","name":"shop-etcd1-1"}},"time":1798019026})");
  ASSERT_TRUE(end.has_value());
  EXPECT_EQ(end->id, "62d9031438d7");
  EXPECT_EQ(end->exit_code, 137);
  EXPECT_FALSE(
      parse_end(R"({"Type":"container","Action":"start","Actor":{"ID":"62d9031438d7"}})").has_value());
  EXPECT_FALSE(parse_end("{\"Type\":").has_value());
}

TEST(DockerContainers, OutputComesInFramesThatMayBeCutOff) {
  const std::string frames("\1\0\0\0\0\0\0\3one\2\0\0\0\0\0\0\4 two\1\0\0\0\0\0\0\11cut",
                           8 + 3 + 8 + 4 + 8 + 3);
  EXPECT_EQ(unframe(frames), "one twocut");
  EXPECT_EQ(unframe(""), "");
  EXPECT_EQ(unframe("from a terminal\r\n"), "from a terminal\r\n");
}

TEST(DockerContainers, ANodeHasNoRightsOfItsOwn) {
  ContainerSpec spec{.name = "n1", .image = "ordeal:1", .command = {"ordeal-node"}};
  spec.joins = "a1";
  const std::string body = create_body(spec);
  EXPECT_THAT(body, HasSubstr(R"("CapDrop":["ALL"],"CapAdd":[])"));
  EXPECT_THAT(body, HasSubstr(R"("NetworkMode":"container:a1","PidMode":"container:a1")"));
  spec.own_processes = true;
  EXPECT_THAT(create_body(spec), Not(HasSubstr("PidMode")));
}

TEST(DockerContainers, AddressesLeaveTheGatewayAndFitTheSubnet) {
  const auto addresses = addresses_in("172.18.255.0/24", 3);
  ASSERT_TRUE(addresses.ok());
  EXPECT_THAT(*addresses, ElementsAre("172.18.255.2", "172.18.255.3", "172.18.255.4"));
  EXPECT_TRUE(addresses_in("10.0.0.0/29", 5).ok());
  EXPECT_EQ(addresses_in("10.0.0.0/29", 6).error().code, ErrorCode::kUnsupported);
  EXPECT_FALSE(addresses_in("fd00::/64", 1).ok());
}

TEST(DockerImage, LibrariesAreThoseThatTheLoaderFinds) {
  const auto found = libraries_in(
      "\tlinux-vdso.so.1 (0x00007f53f6826000)\n"
      "\tlibmnl.so.0 => /lib/x86_64-linux-gnu/libmnl.so.0 (0x00007f53f6754000)\n"
      "\t/lib64/ld-linux-x86-64.so.2 (0x00007f53f6828000)\n");
  ASSERT_TRUE(found.ok());
  EXPECT_THAT(*found, ElementsAre("/lib/x86_64-linux-gnu/libmnl.so.0", "/lib64/ld-linux-x86-64.so.2"));
  EXPECT_THAT(libraries_in("\tlibfmt.so.9 => /my tools (new)/libfmt.so.9 (0x00007f53f6754000)\n").value(),
              ElementsAre("/my tools (new)/libfmt.so.9"));
  EXPECT_THAT(libraries_in("\tlibrocksdb.so.7.8 => not found\n").error().message,
              HasSubstr("librocksdb.so.7.8"));
}

TEST(DockerTargets, WhatCannotBeCutAloneIsNoNode) {
  ContainerState state = running_container();
  EXPECT_THAT(problem_of_target(state), IsEmpty());
  state.network_mode = "host";
  EXPECT_THAT(problem_of_target(state), HasSubstr("whole machine"));
  state.network_mode = "container:ab12";
  EXPECT_THAT(problem_of_target(state), HasSubstr("another container"));
  state.paused = true;
  EXPECT_THAT(problem_of_target(state), HasSubstr("docker unpause shop-etcd1-1"));
}

TEST(DockerTargets, ANameThatOnlyOneNodeHasStandsForThatNode) {
  std::vector<ContainerState> nodes;
  for (
      const char* body :
      {R"({"Id":"1","Name":"/p-db-1","Config":{"Hostname":"one","Labels":{"com.docker.compose.service":"db"}},)"
       R"("NetworkSettings":{"Networks":{"back":{"Aliases":["db","p-db-1","first"]}}}})",
       R"({"Id":"2","Name":"/p-db-2","Config":{"Labels":{"com.docker.compose.service":"db"}}})",
       R"({"Id":"3","Name":"/p-vote-1","Config":{"Labels":{"com.docker.compose.service":"vote"}}})"})
    nodes.push_back(*parse_container(body));
  const std::map<std::string, NodeId> expected = {{"p-db-1", NodeId(1)},   {"one", NodeId(1)},
                                                  {"first", NodeId(1)},    {"p-db-2", NodeId(2)},
                                                  {"p-vote-1", NodeId(3)}, {"vote", NodeId(3)}};
  EXPECT_EQ(names_of_targets(nodes), expected);
}

TEST(DockerLeftovers, AControllerIsDeadOnlyWhereThatCanBeSeen) {
  const std::string self = controller_name();
  EXPECT_EQ(life_of(self), Life::kAlive);
  const std::size_t start = self.rfind(' ');
  EXPECT_EQ(life_of(self.substr(0, start) + " 1"), Life::kDead) << "another process has its number now";
  EXPECT_EQ(life_of("another-boot/pid:[1]" + self.substr(self.find(' '))), Life::kUnknown);
  EXPECT_EQ(life_of(""), Life::kUnknown);
}

}  // namespace
}  // namespace ordeal::env::docker
