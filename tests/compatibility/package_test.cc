// What was written against the checkers' library of an earlier release: every header is still installed, and
// the examples of then compile, link and run unchanged.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/compatibility/releases.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

const std::string kExamples = fixture("0.1/checkers-library");
const std::string kValid = kExamples + "/valid.jsonl";
const std::string kStale = kExamples + "/stale-read.jsonl";

/// Runs it to its end, which has to be a good one, and gives what it printed.
std::string run(const std::vector<std::string>& command, const std::vector<std::string>& environment = {}) {
  const Finished finished = run_program(command, std::chrono::seconds(100), environment);
  EXPECT_EQ(finished.exit_code, 0) << command[0] << '\n' << finished.out << finished.err;
  return finished.out;
}

class CompatiblePackage : public ::testing::Test {
 protected:
  void SetUp() override {
    run({ORDEAL_CMAKE, "--install", ORDEAL_BUILD_DIR, "--component", "ordeal-checkers", "--prefix",
         prefix()});
  }
  [[nodiscard]] std::string prefix() const { return folder_.path() + "/installed"; }
  [[nodiscard]] std::string library() const { return prefix() + "/" ORDEAL_LIBDIR; }

  TemporaryDirectory folder_;
};

class InstalledHeaders : public CompatiblePackage, public ::testing::WithParamInterface<Release> {};

TEST_P(InstalledHeaders, AreAllThere) {
  std::istringstream headers(read_file(fixture(GetParam().path) + "/installed-headers.txt"));
  std::size_t count = 0;
  for (std::string name; std::getline(headers, name); ++count)
    EXPECT_TRUE(std::filesystem::exists(prefix() + '/' + name)) << name;
  EXPECT_EQ(count, GetParam().headers);
}

INSTANTIATE_TEST_SUITE_P(Compatibility, InstalledHeaders, releases(), NameByPath());

TEST_F(CompatiblePackage, BuildsTheExamples) {
  const std::string build = folder_.path() + "/build";
  run({ORDEAL_CMAKE, "-S", kExamples, "-B", build, "-G", ORDEAL_GENERATOR, "-DCMAKE_PREFIX_PATH=" + prefix(),
       "-DCMAKE_C_COMPILER=" ORDEAL_CC, "-DCMAKE_CXX_COMPILER=" ORDEAL_CXX});
  run({ORDEAL_CMAKE, "--build", build});
  const std::string out = run({build + "/check_files", kValid, kStale});
  EXPECT_THAT(out, StartsWith(kValid + ": valid\n" + kStale + ": invalid\n"));
  EXPECT_THAT(out, HasSubstr("\ntwo holders: invalid\n"));
  EXPECT_THAT(run({build + "/check_events"}), StartsWith("fresh read: valid\nstale read: invalid\n"));
}

// A program that was compiled with the header of then runs with the library of now: the shape of the
// structures and every function are the same.
TEST_F(CompatiblePackage, RunsProgramsThatWereCompiledBefore) {
  const std::string header = read_file(kExamples + "/ordeal_checkers.h");
  const std::regex function("(ordeal_[a-z_]+)\\(");
  std::string uses = "#include <ordeal/ordeal_checkers.h>\n#include <stdio.h>\nint main(void) {\n";
  std::set<std::string> names;
  for (std::sregex_iterator at(header.begin(), header.end(), function), end; at != end; ++at)
    names.insert((*at)[1]);
  ASSERT_GE(names.size(), 8U);
  for (const std::string& name : names) uses += "  if (!" + name + ") return 1;\n";
  const std::string all = folder_.write("all.c", uses + "  puts(\"all\");\n  return 0;\n}\n");
  const std::string include = folder_.path() + "/then";
  std::filesystem::create_directories(include + "/ordeal");
  std::filesystem::copy_file(kExamples + "/ordeal_checkers.h", include + "/ordeal/ordeal_checkers.h");
  for (const std::string& source : {all, kExamples + "/check_events.c"}) {
    const std::string program = folder_.path() + "/program";
    run({ORDEAL_CC, "-std=c99", "-I" + include, source, "-o", program, "-L" + library(),
         "-lordeal-checkers"});
    EXPECT_THAT(run({program}, {"LD_LIBRARY_PATH=" + library()}),
                StartsWith(source == all ? "all\n" : "fresh read: valid\nstale read: invalid\n"));
  }
}

}  // namespace
}  // namespace ordeal::test
