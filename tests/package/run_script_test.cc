// `./run` from another folder: with a program in place of `ordeal` that says how it was called, and without
// building.

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "tests/paths.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;

TEST(RunScript, LeavesThePathsToTheCaller) {
  const TemporaryDirectory tree;
  const TemporaryDirectory elsewhere;
  fs::create_directories(tree.path() + "/cmake");
  fs::create_directories(tree.path() + "/build/dev/bin");
  fs::copy(std::string(ORDEAL_SOURCE_DIR) + "/run", tree.path());
  const std::string packages =
      tree.write("cmake/packages.sh", "ordeal_install_for_build() { :; }\nordeal_build() { pwd; }\n");
  ASSERT_FALSE(packages.empty());
  const std::string program = tree.write("build/dev/bin/ordeal", "#!/bin/sh\npwd\necho \"$@\"\n");
  fs::permissions(program, fs::perms::owner_all);
  fs::create_symlink(tree.path() + "/run", elsewhere.path() + "/link");

  for (const std::string& script : {tree.path() + "/run", std::string("./link")}) {
    const Finished finished =
        run_program({"/bin/sh", "-c", "cd " + elsewhere.path() + " && " + script + " run --plan mine.yaml"});
    EXPECT_EQ(finished.out, tree.path() + "\n" + elsewhere.path() + "\nrun --plan mine.yaml\n")
        << finished.err;
  }
  EXPECT_TRUE(run_program({tree.path() + "/run"}).out.ends_with("\ntour\n"));
}

}  // namespace
}  // namespace ordeal::test
