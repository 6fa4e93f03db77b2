#include "controller/env/ssh/machines.h"

#include "controller/env/ssh/login_script.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::env::ssh {
namespace {

Machine machine_with(const std::string& name, const std::string& address, bool expires = true,
                     bool queues = true) {
  return {{name, address},
          "",
          22,
          {"127.0.0.1", "172.17.0.1", address},
          fmt::format(R"({{"capabilities": {{"packet_filter_ipv4": {{"available": true}},
                                            "kernel_expiry": {{"available": {}, "install": "xt_time"}}}},
                          "faults": {{"kill": {{"available": true}}, "packets": {{"available": {}, "detail": "no queue"}}}}}})",
                      expires, queues)};
}

TEST(SshHosts, MayHaveAUserAndAnAddress) {
  const auto hosts = parse_hosts("db1,admin@db2=10.0.0.2,db3=FD00:0::3");
  ASSERT_TRUE(hosts.ok());
  ASSERT_EQ(hosts->size(), 3U);
  EXPECT_EQ((*hosts)[0].address, "");
  EXPECT_EQ((*hosts)[1].name, "admin@db2");
  EXPECT_EQ((*hosts)[2].address, "fd00::3");
}

TEST(SshHosts, AreNeverOptionsOrShellWords) {
  for (const char* text : {"", " \n", ",db1", "db1, ,db2", "db1,db1", "-v", "db1 -v", "db1;", "db$1",
                           "db1=", "db1=name", "=10.0.0.1"})
    EXPECT_FALSE(parse_hosts(text).ok()) << text;
}

std::string text_or_error(const Result<std::vector<Host>>& hosts) {
  return hosts.ok() ? hosts_text(*hosts) : hosts.error().message;
}

TEST(SshHosts, MayBeSeparatedByBlanksAndLineEnds) {
  for (const char* text : {"a, b, c", "a b\tc", "a\r\nb\r\nc\r", " a ,\nb,c,\n", "a,\u00a0b,c,"})
    EXPECT_EQ(text_or_error(parse_hosts(text)), "a,b,c") << text;
}

TEST(SshHostsFile, IsReadAsEditorsSaveIt) {
  using namespace std::string_view_literals;
  for (const std::string_view bytes :
       {"a\nb"sv, "\ufeff# mine, all\r\na # first\r\n\r\n\tb \r\n"sv, "a\rb\r"sv, "# one line\na b\n"sv,
        "a,,\n,,\nb,,\n"sv, "\xff\xfe\x61\0\n\0b\0"sv})
    EXPECT_EQ(text_or_error(parse_hosts_file(bytes, "f")), "a,b") << bytes;
}

TEST(SshHostsFile, IsRefusedWithTheLineThatIsWrong) {
  const auto error = [](const char* bytes) { return text_or_error(parse_hosts_file(bytes, "f")); };
  EXPECT_THAT(error("# none\n"), ::testing::HasSubstr("f names no machine"));
  EXPECT_THAT(error("a\r\n\r\n[db]\r\n"), ::testing::HasSubstr("'[db]' in f:3"));
  EXPECT_THAT(error("a\nb\na\n"), ::testing::HasSubstr("twice in f:3"));
  EXPECT_THAT(error("10.0.0.1 a\n10.0.0.2 b\n"), ::testing::HasSubstr("f:1 has 'a' after '10.0.0.1'"));
}

TEST(SshMachines, NeedAnAddressThatIsTheirsAlone) {
  const auto problem = [](const std::string& address) {
    std::vector<Machine> machines = {machine_with("db1", "10.0.0.1"), machine_with("db2", "10.0.0.2")};
    machines[0].host.address = address;
    const Status status = check_addresses(machines, {"10.0.0.9"});
    return status.ok() ? "" : status.error().message;
  };
  EXPECT_EQ(problem("10.0.0.1"), "");
  EXPECT_THAT(problem("127.0.0.1"), ::testing::HasSubstr("loopback"));
  EXPECT_THAT(problem("10.0.0.9"), ::testing::HasSubstr("the controller's"));
  EXPECT_THAT(problem("10.0.0.7"), ::testing::HasSubstr("no interface"));
  EXPECT_THAT(problem("172.17.0.1"), ::testing::HasSubstr("db2 has it too"));
}

TEST(SshMachines, OfferWhatAllOfThemSupport) {
  const auto support =
      common_support({machine_with("db1", "10.0.0.1"), machine_with("db2", "10.0.0.2", true, false)});
  ASSERT_TRUE(support.ok());
  EXPECT_TRUE(support->kinds.at("kill").available);
  EXPECT_FALSE(support->kinds.at("packets").available);
  EXPECT_EQ(support->kinds.at("packets").detail, "on db2: no queue");
}

TEST(SshMachines, CanBeKilledIfTheirRulesCannotExpire) {
  const auto support =
      common_support({machine_with("db1", "10.0.0.1"), machine_with("db2", "10.0.0.2", false)});
  ASSERT_TRUE(support.ok());
  EXPECT_TRUE(support->kinds.at("kill").available);
}

TEST(SshLoginScript, IsTwoQuotedWordsThatNoLoginShellChanges) {
  const std::string script = login_script({"run", "/var/tmp/ordeal-0123abcd", "ab-12"}, 1024);
  EXPECT_EQ(script.find_first_of("!\\\n"), std::string::npos);
  EXPECT_EQ(std::ranges::count(script, '\''), 4);
}

}  // namespace
}  // namespace ordeal::env::ssh
