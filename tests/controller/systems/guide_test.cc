// The files that docs/guides/your-own-database.md shows are those that come with Ordeal, so that what a
// reader types works.

#include "tests/paths.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

TEST(Guide, ShowsTheFilesOfTheSmallStoreAsTheyAre) {
  const std::string guide =
      test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/docs/guides/your-own-database.md");
  for (const char* name : {"server.py", "client.py", "system.yaml"}) {
    const std::string file = test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/systems/pantry/" + name);
    ASSERT_FALSE(file.empty()) << name;
    EXPECT_THAT(guide, testing::HasSubstr("\n" + file + "```\n")) << name;
  }
}

TEST(Guide, ShowsTheMembersOfEtcdAsTheyAre) {
  const std::string file = test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/systems/etcd/system.yaml");
  const std::size_t begin = file.find("\nmembers:");
  ASSERT_NE(begin, std::string::npos);
  EXPECT_THAT(test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/docs/guides/your-own-database.md"),
              testing::HasSubstr(file.substr(begin, file.find("faults:", begin) - begin) + "```\n"));
}

}  // namespace
}  // namespace ordeal
