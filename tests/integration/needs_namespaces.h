#pragma once
// The fixture of tests that start local nodes. They are skipped where namespaces are forbidden, as in an
// ordinary container.

#include "tests/support/program.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

namespace ordeal::test {

class NeedsNamespaces : public ::testing::Test {
 protected:
  /// It does not ask Ordeal, because a bug there would then skip the tests that should find it.
  void SetUp() override {
    const std::string user = ::geteuid() == 0 ? "" : "--map-root-user";
    const Finished tried =
        run_program({"/bin/sh", "-c", "unshare " + user + " --net --pid --fork --mount-proc true"});
    if (tried.exit_code != 0) GTEST_SKIP() << "this machine allows no namespaces: " << tried.err;
  }
};

}  // namespace ordeal::test
