// Which of a system's programs go into the image.

#include "controller/env/docker/machine_files.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>

namespace ordeal::env::docker {
namespace {

TEST(MachineFiles, AnOwnBuildIsPackedButNoInterpreter) {
  if (!std::filesystem::exists("/usr/bin/perl")) GTEST_SKIP() << "/usr/bin/perl is not installed";
  const test::TemporaryDirectory folder;
  System system;
  system.programs = {"perl", "sleep"};
  for (const std::string& name : system.programs)
    std::filesystem::copy_file("/usr/bin/perl", folder.path() + "/" + name);
  const char* set = std::getenv("PATH");
  ASSERT_NE(set, nullptr);
  const std::string path = set;
  ::setenv("PATH", folder.path().c_str(), 1);
  EXPECT_THAT(programs_to_pack(system), testing::ElementsAre("sleep"));
  ::setenv("PATH", path.c_str(), 1);
}

}  // namespace
}  // namespace ordeal::env::docker
