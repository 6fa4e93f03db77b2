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
  ASSERT_TRUE(archive.add_folder("/tmp", 01777).ok());
  ASSERT_TRUE(archive.add_file(deep, std::string(1000, 'x'), 0755).ok());
  ASSERT_TRUE(archive.add_file("/etc/empty", "").ok());
  ASSERT_TRUE(archive.add_link("/usr/sbin/iptables", "/usr/sbin/xtables-nft-multi").ok());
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
  archive.add_entry({'2', "/a/" + name, name, 0777, 1'000'000'000, 7}, "");
  const auto listed = os::run_command({"tar", "--numeric-owner", "-tvf", "-"}, std::move(archive).finish());
  EXPECT_THAT(listed.value().text, testing::MatchesRegex("l[rwx]* 1000000000/7 .* a/n{300} -> n{300}\n"));
}

TEST(DockerArchive, APathThatTheFormatCannotSayIsRefused) {
  Archive archive;
  EXPECT_EQ(archive.add_file("/" + std::string(101, 'x'), "").error().code, ErrorCode::kUnsupported);
}

}  // namespace
}  // namespace ordeal::env::docker
