// The checkers as another project gets them: installed into a folder of its own, or by URL. Builds the
// examples of docs/guides/checkers-library.md, and others, outside the tree, and runs them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/paths.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;
using ::testing::StartsWith;

const std::string kExamples = std::string(ORDEAL_SOURCE_DIR) + "/docs/examples/checkers-library";
const std::string kValid = kExamples + "/valid.jsonl";
const std::string kStale = kExamples + "/stale-read.jsonl";

/// Runs it to its end, which has to be a good one, and gives what it printed.
std::string run(const std::vector<std::string>& command, const std::vector<std::string>& environment = {}) {
  const Finished finished = run_program(command, std::chrono::minutes(9), environment);
  EXPECT_EQ(finished.exit_code, 0) << command[0] << '\n' << finished.out << finished.err;
  return finished.out;
}

/// The path of a program; empty when there is none.
std::string find_program(const std::string& name) {
  const char* path = std::getenv("PATH");
  std::string folders = path != nullptr ? path : "";
  for (std::size_t end = 0; !folders.empty(); folders.erase(0, end == std::string::npos ? end : end + 1)) {
    end = folders.find(':');
    const std::string file = folders.substr(0, end) + '/' + name;
    if (access(file.c_str(), X_OK) == 0) return file;
  }
  return "";
}

class CheckersPackage : public ::testing::Test {
 protected:
  static void SetUpTestSuite() {
    folder_ = std::make_unique<TemporaryDirectory>();
    run({ORDEAL_CMAKE, "--install", ORDEAL_BUILD_DIR, "--component", "ordeal-checkers", "--prefix",
         prefix()});
  }
  static void TearDownTestSuite() { folder_.reset(); }

  static std::string prefix() { return folder_->path() + "/installed"; }
  static std::string library() { return prefix() + "/" ORDEAL_LIBDIR; }

  static std::unique_ptr<TemporaryDirectory> folder_;
};

std::unique_ptr<TemporaryDirectory> CheckersPackage::folder_;

/// What a header includes in quotes.
std::set<std::string> quoted_includes(const std::string& text) {
  const std::string word = "#include \"";
  std::set<std::string> names;
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at)) {
    at += word.size();
    names.insert(text.substr(at, text.find('"', at) - at));
  }
  return names;
}

/// Writes a file of a project; its name is known.
void put(const TemporaryDirectory& folder, const std::string& name, const std::string& text) {
  EXPECT_EQ(folder.write(name, text), folder.path() + '/' + name);
}

/// A project of somebody's, with a common/result.h of its own. `get` makes ordeal::checkers known.
std::string write_project(const TemporaryDirectory& folder, const std::string& get) {
  fs::create_directories(folder.path() + "/common");
  put(folder, "common/result.h", "struct Result { const char* text = \"mine\"; };\n");
  put(folder, "CMakeLists.txt",
      "cmake_minimum_required(VERSION 3.25)\nproject(mine LANGUAGES CXX)\n" + get +
          "\nadd_executable(mine main.cc)\n"
          "target_include_directories(mine PRIVATE .)\n"
          "target_link_libraries(mine PRIVATE ordeal::checkers)\n");
  put(folder, "main.cc", R"(
#include "common/result.h"

#include <ordeal/checkers/driver/driver.h>
#include <ordeal/version.h>
#include "checkers/driver/models.h"
#include "common/history.h"

#include <iostream>

#if ORDEAL_VERSION_NUMBER < 1000
#error "0.1.0 was the first"
#endif

int main(int, char** argv) {
  ordeal::CheckOptions options;
  options.model = "register";
  const ordeal::Result<ordeal::CheckReport> report = ordeal::check_file(argv[1], options);
  std::cout << Result().text << ' ' << ordeal::to_text(report->verdict()) << '\n';
  return ordeal::make_model_checker("mutex").ok() && ordeal::History().empty() ? 0 : 1;
}
)");
  return folder.path();
}

std::vector<std::string> configure(const std::string& source, const std::vector<std::string>& options) {
  std::vector<std::string> command = {ORDEAL_CMAKE,
                                      "-S",
                                      source,
                                      "-B",
                                      source + "/build",
                                      "-G",
                                      ORDEAL_GENERATOR,
                                      "-DCMAKE_C_COMPILER=" ORDEAL_CC,
                                      "-DCMAKE_CXX_COMPILER=" ORDEAL_CXX};
  command.insert(command.end(), options.begin(), options.end());
  return command;
}

/// Options that hide packages.
std::vector<std::string> without(const std::vector<std::string>& packages) {
  std::vector<std::string> options;
  for (const std::string& name : packages) options.push_back("-DCMAKE_DISABLE_FIND_PACKAGE_" + name + "=ON");
  return options;
}

const std::vector<std::string> kOnlyForTheRest = {"RocksDB", "CURL",  "yaml-cpp", "prometheus-cpp",
                                                  "spdlog",  "CLI11", "GTest"};

TEST_F(CheckersPackage, HasEveryHeaderThatItsHeadersInclude) {
  const fs::path root = prefix() + "/include/ordeal";
  ASSERT_TRUE(fs::exists(root / "checkers" / "checker.h"));
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(root)) {
    if (!entry.is_regular_file()) continue;
    for (const std::string& name : quoted_includes(read_file(entry.path())))
      EXPECT_TRUE(fs::exists(entry.path().parent_path() / name)) << entry.path() << " includes " << name;
  }
}

TEST_F(CheckersPackage, LivesBesideHeadersOfTheSameName) {
  const TemporaryDirectory folder;
  const std::string project = write_project(folder, "find_package(ordeal-checkers CONFIG REQUIRED)");
  run(configure(project, {"-DCMAKE_PREFIX_PATH=" + prefix()}));
  run({ORDEAL_CMAKE, "--build", project + "/build"});
  EXPECT_EQ(run({project + "/build/mine", kValid}), "mine valid\n");
}

TEST_F(CheckersPackage, IsFetchedByUrl) {
  const TemporaryDirectory folder;
  const std::string archive = folder.path() + "/ordeal.tar";
  run({"/bin/tar", "-C", ORDEAL_SOURCE_DIR, "-cf", archive, "CMakeLists.txt", "cmake", "common", "checkers",
       "LICENSE", "THIRD_PARTY.md"});
  const std::string project =
      write_project(folder, "include(FetchContent)\nFetchContent_Declare(ordeal URL file://" + archive +
                                ")\nFetchContent_MakeAvailable(ordeal)");
  // Neither optimised nor to be debugged, because that compiles in half the time.
  std::vector<std::string> options = without(kOnlyForTheRest);
  options.insert(options.end(), {"-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_CXX_FLAGS_DEBUG=-O0"});
  run(configure(project, options));
  run({ORDEAL_CMAKE, "--build", project + "/build"});
  EXPECT_EQ(run({project + "/build/mine", kStale}), "mine invalid\n");
}

TEST_F(CheckersPackage, NeedsNothingOfCppForC) {
  const TemporaryDirectory folder;
  for (const std::string languages : {"C", "C CXX"}) {
    put(folder, "CMakeLists.txt",
        "cmake_minimum_required(VERSION 3.25)\nproject(mine LANGUAGES " + languages +
            ")\nfind_package(ordeal-checkers CONFIG REQUIRED)\n"
            "add_executable(mine " +
            kExamples +
            "/check_events.c)\n"
            "target_link_libraries(mine PRIVATE ordeal::checkers_c)\n");
    std::vector<std::string> options = without({"Boost", "fmt", "ZLIB"});
    options.push_back("-DCMAKE_PREFIX_PATH=" + prefix());
    run(configure(folder.path(), options));
    run({ORDEAL_CMAKE, "--build", folder.path() + "/build"});
    EXPECT_THAT(run({folder.path() + "/build/mine"}), StartsWith("fresh read: valid\n"));
  }
}

TEST_F(CheckersPackage, SaysWhatTheCppLibraryLacks) {
  const TemporaryDirectory folder;
  put(folder, "CMakeLists.txt",
      "cmake_minimum_required(VERSION 3.25)\nproject(mine LANGUAGES CXX)\n"
      "find_package(ordeal-checkers CONFIG REQUIRED COMPONENTS CXX)\n");
  std::vector<std::string> options = without({"fmt"});
  options.push_back("-DCMAKE_PREFIX_PATH=" + prefix());
  const Finished finished = run_program(configure(folder.path(), options), std::chrono::minutes(9));
  EXPECT_NE(finished.exit_code, 0);
  EXPECT_THAT(finished.out + finished.err, HasSubstr("fmt::fmt (Debian: "));
}

TEST_F(CheckersPackage, IsFoundByPkgConfig) {
  const std::string pkg_config = find_program("pkg-config");
  if (pkg_config.empty()) GTEST_SKIP() << "there is no pkg-config, and no package of ours needs it";
  const std::string path = "PKG_CONFIG_PATH=" + library() + "/pkgconfig";
  const std::string program = folder_->path() + "/pkg-config-example";
  const auto build = [&](const std::string& compiler, const std::string& source, const std::string& package) {
    run({"/bin/sh", "-c",
         compiler + " " + kExamples + "/" + source + " -o " + program + " $(" + pkg_config +
             " --cflags --libs " + package + ")"},
        {path});
  };
  build(ORDEAL_CC " -std=c99", "check_events.c", "ordeal-checkers");
  EXPECT_THAT(run({program}, {"LD_LIBRARY_PATH=" + library()}), StartsWith("fresh read: valid\n"));
  // The example uses the include lines of before, which CMake's target goes on finding.
  build(ORDEAL_CXX " -std=c++20 -I" + prefix() + "/include/ordeal", "check_files.cc", "ordeal-checkers-cxx");
  EXPECT_THAT(run({program, kValid}), StartsWith(kValid + ": valid\n"));
}

TEST_F(CheckersPackage, IsFoundByAnotherProject) {
  const std::string build = folder_->path() + "/build";
  run({ORDEAL_CMAKE, "-S", kExamples, "-B", build, "-G", ORDEAL_GENERATOR, "-DCMAKE_PREFIX_PATH=" + prefix(),
       "-DCMAKE_C_COMPILER=" ORDEAL_CC, "-DCMAKE_CXX_COMPILER=" ORDEAL_CXX});
  run({ORDEAL_CMAKE, "--build", build});
  const std::string out = run({build + "/check_files", kValid, kStale});
  EXPECT_THAT(out, StartsWith(kValid + ": valid\n" + kStale + ": invalid\n  key \"x\": p1 read -> 1 "));
  EXPECT_THAT(out, HasSubstr("\ntwo holders: invalid\n"));
  EXPECT_THAT(run({build + "/check_events"}), StartsWith("fresh read: valid\nstale read: invalid\n"));
}

TEST_F(CheckersPackage, IsConfiguredWithoutWhatTheRestNeeds) {
  std::vector<std::string> command = configure(ORDEAL_SOURCE_DIR, without(kOnlyForTheRest));
  command[4] = folder_->path() + "/alone";
  command.push_back("-DORDEAL_ONLY_CHECKERS=ON");
  run(command);
}

TEST_F(CheckersPackage, IsC99) {
  const std::string program = folder_->path() + "/c_example";
  run({ORDEAL_CC, "-std=c99", "-Wall", "-Wextra", "-pedantic", "-Werror", "-I" + prefix() + "/include",
       kExamples + "/check_events.c", "-o", program, "-L" + library(), "-lordeal-checkers"});
  // Where no ldconfig looks, as the documentation says.
  EXPECT_THAT(run({program}, {"LD_LIBRARY_PATH=" + library()}),
              StartsWith("fresh read: valid\nstale read: invalid\n  key \"x\": p1 read -> 1 "));
}

TEST_F(CheckersPackage, IsLoadedByPython) {
  const std::string python = find_program("python3");
  if (python.empty()) GTEST_SKIP() << "there is no python3, and no package of ours needs it";
  const std::string out = run(
      {python, "-B", kExamples + "/check_files.py", library() + "/libordeal-checkers.so.1", kValid, kStale});
  EXPECT_THAT(
      out, StartsWith(kValid + ": valid\n" + kStale + ": invalid\n  [4] p1 read -> 1 (invoked at 0.005 s"));
}

}  // namespace
}  // namespace ordeal::test
