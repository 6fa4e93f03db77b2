// Plans of earlier releases are read by this one.

#include "controller/plan/plan.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "tests/paths.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

TEST(Compatibility, EveryPlanIsRead) {
  int plans = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(std::string(ORDEAL_SOURCE_DIR) +
                                                                         "/tests/compatibility")) {
    if (entry.path().extension() != ".yaml" || entry.path().string().find("/plans/") == std::string::npos)
      continue;
    ++plans;
    const auto plan = parse_plan(read_file(entry.path()), entry.path().string());
    EXPECT_TRUE(plan.ok()) << (plan.ok() ? "" : plan.error().message);
  }
  EXPECT_GE(plans, 27);
}

}  // namespace
}  // namespace ordeal::test
