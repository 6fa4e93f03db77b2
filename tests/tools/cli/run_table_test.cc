#include "tools/cli/run_printer.h"

#include <gtest/gtest.h>

namespace ordeal::cli {
namespace {

TEST(RunTable, TheWorstVerdictComesLast) {
  EXPECT_EQ(run_table({{7, 1, "invalid", "stale read of k1", "store/a/report.html"},
                       {8, 0, "valid", "", "store/b/report.html"},
                       {9, 2, "vacuous", "", "store/c/report.html"},
                       {10, 0, "valid", "", "store/d/report.html"}}),
            "\n4 runs: 1 invalid 1 vacuous 2 valid\n"
            "  seed 8          valid    store/b/report.html\n"
            "  seed 10         valid    store/d/report.html\n"
            "  seed 9          vacuous  store/c/report.html\n"
            "  seed 7          invalid  store/a/report.html\n"
            "    stale read of k1\n"
            "worst verdict: invalid\n");
}

TEST(RunTable, ARunThatBrokeOffIsNamed) {
  EXPECT_EQ(run_table({{1, 255, "", "", ""}, {2, 0, "valid", "", "r"}}),
            "\n2 runs: 1 no verdict (exit code 255) 1 valid\n"
            "  seed 2          valid    r\n"
            "  seed 1          no verdict (exit code 255) \n"
            "worst verdict: no verdict (exit code 255)\n");
}

TEST(RunTable, OneRunNeedsNoTable) {
  EXPECT_EQ(run_table({{1, 1, "invalid", "x", "r"}}), "");
}

}  // namespace
}  // namespace ordeal::cli
