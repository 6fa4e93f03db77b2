#include "controller/env/container/archive.h"

#include "os/process.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::env::docker {
namespace {

using testing::HasSubstr;

TEST(DockerArchive, TarReadsWhatWasAdded) {
  Archive archive;
  const std::string deep = "/opt/" + std::string(90, 'd') + "/" + std::string(60, 'e') + "/program";
  archive.add_folder("/tmp", 01777);
  archive.add_file(deep, std::string(1000, 'x'), 0755);
  archive.add_file("/etc/empty", "");
  archive.add_link("/usr/sbin/iptables", "/usr/sbin/xtables-nft-multi");
  const std::string bytes = std::move(archive).finish();
  EXPECT_EQ(bytes.size() % 512, 0U);
  const auto listed = os::run_command({"tar", "-tvf", "-"}, bytes);
  ASSERT_TRUE(listed.ok());
  EXPECT_EQ(listed->exit_code, 0) << listed->text;
  EXPECT_THAT(listed->text, HasSubstr("drwxrwxrwt"));
  EXPECT_THAT(listed->text,
              testing::ContainsRegex("drwxr-xr-x [^\n]* usr/?\ndrwxr-xr-x [^\n]* usr/sbin/?\n"));
  EXPECT_THAT(listed->text, HasSubstr("1000 1970-01-01 00:00 " + deep.substr(1)));
  EXPECT_THAT(listed->text, HasSubstr("usr/sbin/iptables -> /usr/sbin/xtables-nft-multi"));
}

TEST(DockerArchive, ACopiedEntryKeepsLongNamesAndLargeOwners) {
  Archive archive;
  const std::string name(300, 'n');
  archive.add_entry({S_IFLNK, "/a/" + name, 0777, 1'000'000'000, 7}, name);
  const auto listed = os::run_command({"tar", "--numeric-owner", "-tvf", "-"}, std::move(archive).finish());
  EXPECT_THAT(listed.value().text, testing::MatchesRegex("l[rwx]* 1000000000/7 .* a/n{300} -> n{300}\n"));
}

TEST(DockerArchive, TwoArchivesCanBeJoinedWithoutTheFirstOnesEnd) {
  const std::string long_name = std::string(200, 'x') + "\xc3\xbc\xff";
  Archive first;
  first.add_file(long_name, "one ");
  Archive second;
  second.add_file("b", "two");
  std::string bytes = std::move(first).finish();
  bytes.resize(bytes.size() - Archive().finish().size());
  bytes += std::move(second).finish();
  EXPECT_EQ(os::run_command({"tar", "-xOf", "-", long_name, "b"}, bytes).value().text, "one two");
}

TEST(DockerArchive, HasNothingOfTheMachineOrTheTime) {
  Archive archive;
  archive.add_file("a", "text");
  const std::string bytes = std::move(archive).finish();
  EXPECT_THAT(os::run_command({"tar", "--utc", "-tvf", "-"}, bytes).value().text,
              testing::MatchesRegex("-rw-r--r-- 0/0 +4 1970-01-01 00:00 a\n"));
}

}  // namespace
}  // namespace ordeal::env::docker
