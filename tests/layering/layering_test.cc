// Applies the rules to the tree, and shows on planted violations that each of them can fail.

#include "tests/layering/rules.h"
#include "tests/paths.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

namespace ordeal::layering {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

namespace fs = std::filesystem;

// Functions above the limit that exist already. They may only shrink or go; nothing is added.
const std::map<std::string, std::size_t> kKnownLong = {};

std::vector<SourceFile> tree(const std::vector<std::string>& endings) {
  const fs::path root = ORDEAL_SOURCE_DIR;
  std::vector<SourceFile> files;
  for (auto it = fs::recursive_directory_iterator(root); it != fs::recursive_directory_iterator(); ++it) {
    const std::string path = it->path().lexically_relative(root).generic_string();
    if (it->is_directory()) {
      if (path == "build" || path == "store" || path[0] == '.' || path == "tests/histories")
        it.disable_recursion_pending();
      continue;
    }
    for (const std::string& ending : endings) {
      if (!path.ends_with(ending)) continue;
      std::ostringstream text;
      text << std::ifstream(it->path()).rdbuf();
      files.push_back({path, text.str()});
    }
  }
  return files;
}

TEST(Layering, EveryIncludeIsInTheTable) {
  const auto files = tree({".h", ".cc"});
  ASSERT_GT(files.size(), 20U);
  for (const SourceFile& file : files) EXPECT_THAT(check_includes(file), IsEmpty());
}

TEST(Layering, TheTableAllowsToolsOnlyToTools) {
  for (const SourceFile& row : table_as_files()) {
    if (row.path.starts_with("tools/")) continue;
    EXPECT_THAT(row.text, ::testing::Not(HasSubstr("\"tools"))) << row.path;
  }
}

TEST(Layering, OnlyItsRowKnowsACore) {
  for (const SourceFile& file : tree({".h", ".cc"})) EXPECT_THAT(check_cores(file), IsEmpty());
}

TEST(Layering, TopLevelFoldersFormNoCycle) {
  EXPECT_THAT(check_cycles(tree({".h", ".cc"})), IsEmpty());
}

TEST(Layering, OnePlaceAsksWhetherASystemIsExternal) {
  for (const SourceFile& file : tree({".h", ".cc"})) EXPECT_THAT(check_system_kind(file), IsEmpty());
}

TEST(Layering, OnlyTheVerdictAndTheExaminerJudgeARun) {
  for (const SourceFile& file : tree({".h", ".cc"})) EXPECT_THAT(check_judges(file), IsEmpty());
}

TEST(Rules, RefusesASecondJudge) {
  for (const std::string line :
       {"finding.verdict = Verdict::kInvalid;", "return\n report::RunVerdict::kVacuous;",
        "Finding f{name, Verdict::kInvalid, why};", "summary.vacuous.emplace_back(code, text);"}) {
    EXPECT_THAT(check_judges({"controller/campaign/finish.cc", line}), ElementsAre(HasSubstr("decides")))
        << line;
    EXPECT_THAT(check_judges({"tools/cli/main.cc", line}), ElementsAre(HasSubstr("decides"))) << line;
    EXPECT_THAT(check_judges({"controller/verdict/decide.cc", line}), IsEmpty());
  }
  EXPECT_THAT(check_judges({"tools/cli/main.cc", "if (verdict == RunVerdict::kInvalid) return;"}), IsEmpty());
}

TEST(Layering, NamesOfFaultsAreNotComparedAsText) {
  for (const SourceFile& file : tree({".h", ".cc"})) EXPECT_THAT(check_name_comparisons(file), IsEmpty());
}

TEST(Rules, RefusesComparisonWithTheNameOfAFault) {
  for (const std::string line :
       {R"(if (card.fault != "kill") return;)", R"(return fault.shape == "short-write";)",
        R"(count(random.kinds, "kill") > 0)", R"(text(fault, "kind") == "partition")",
        R"(info->environment == "sim")"}) {
    EXPECT_THAT(check_name_comparisons({"tools/search/x.cc", line}), ElementsAre(HasSubstr("x.cc:1")))
        << line;
    EXPECT_THAT(check_name_comparisons({"nemesis/faults/x.cc", line}), IsEmpty());
  }
  EXPECT_THAT(check_name_comparisons({"tools/search/x.cc", R"(op.f == "transfer" || kind == "Secret")"}),
              IsEmpty());
}

TEST(Layering, SharedCodeDoesNotNameKubernetes) {
  for (const SourceFile& file : tree({".h", ".cc"})) EXPECT_THAT(check_environments(file), IsEmpty());
}

TEST(Layering, FilesAreShortAndFinished) {
  for (const SourceFile& file : tree({".h", ".cc"})) EXPECT_THAT(check_text(file), IsEmpty());
}

TEST(Layering, LongFunctionsOnlyShrink) {
  for (const SourceFile& file : tree({".h", ".cc"})) {
    for (const LongFunction& function : long_functions(file)) {
      const auto known = kKnownLong.find(function.name);
      const std::size_t limit = known == kKnownLong.end() ? kFunctionLinesMax : known->second;
      EXPECT_LE(function.lines, limit) << function.name << " has " << function.lines << " lines";
    }
  }
}

TEST(Layering, EverySourceIsBuilt) {
  EXPECT_THAT(check_named(tree({".cc"}), tree({"CMakeLists.txt"})), IsEmpty());
}

TEST(Rules, RefusesFolderThatTheTableForbids) {
  EXPECT_THAT(check_includes({"node/raft/log.cc", "#include \"node/host/host.h\"\n"}),
              ElementsAre(HasSubstr("node/raft/log.cc:1: node/raft may not include node/host/host.h")));
  EXPECT_THAT(check_includes({"checkers/checker.cc", "#include \"checkers/driver/driver.h\"\n"}),
              ElementsAre(HasSubstr("may not include")));
  EXPECT_THAT(check_includes({"node/raft/log.cc", "#include \"node/kv/kv.h\"\n#include \"common/ids.h\"\n"}),
              IsEmpty());
}

TEST(Rules, RefusesTheReportInTheVerdictAndTheTimeline) {
  for (const SourceFile& row : table_as_files()) {
    if (row.path != "controller/verdict" && row.path != "controller/timeline") continue;
    EXPECT_THAT(row.text, ::testing::Not(HasSubstr("controller/report")));
  }
  EXPECT_THAT(check_includes({"controller/verdict/x.cc", "#include \"controller/report/encode.h\"\n"}),
              ElementsAre(HasSubstr("may not include")));
}

TEST(Rules, AllowsTheFilesOfAFolderWithoutItsSubfolders) {
  const std::string path = "controller/env/k8s/job/job.cc";
  EXPECT_THAT(check_includes({path, "#include \"controller/env/cluster.h\"\n"}), IsEmpty());
  EXPECT_THAT(check_includes({path, "#include \"controller/env/docker/engine.h\"\n"}),
              ElementsAre(HasSubstr("may not include")));
}

TEST(Rules, RefusesToolsInTheController) {
  const std::string line = "#include \"tools/search/search.h\"\n";
  for (const std::string folder : {"controller/campaign", "controller/env/k8s", "controller/report"})
    EXPECT_THAT(check_includes({folder + "/x.cc", line}), ElementsAre(HasSubstr("may not include tools/")));
  EXPECT_THAT(check_includes({"tools/cli/x.cc", line}), IsEmpty());
}

TEST(Rules, FindsCycleOfTopLevelFolders) {
  std::vector<SourceFile> files = {{"a/x.h", "#include \"b/x.h\"\n#include \"a/y.h\"\n"},
                                   {"b/x.h", "#include \"c/x.h\"\n"},
                                   {"d/x.h", "#include \"a/x.h\"\n"}};
  EXPECT_THAT(check_cycles(files), IsEmpty());
  files.push_back({"c/x.h", "#include \"a/y.h\"\n"});
  EXPECT_THAT(check_cycles(files),
              ElementsAre(HasSubstr("a is in"), HasSubstr("b is in"), HasSubstr("c is in")));
}

TEST(Rules, RefusesASecondTestForExternalSystems) {
  for (const std::string line :
       {"if (plan.system.folder.empty()) return;", "id == SystemKind::Id::kExternal"})
    EXPECT_THAT(check_system_kind({"controller/run/parts.cc", line}), ElementsAre(HasSubstr("parts.cc:1")));
}

TEST(Rules, RefusesCoreThatIsNamedOutsideOfItsRow) {
  for (const std::string line : {"#include \"node/raft/raft.h\"", "make_raft(config);", "class RaftNode {};",
                                 "if (protocol == \"raft\") return;", "constexpr int kRaft = 1;"}) {
    EXPECT_THAT(check_cores({"controller/sim/world.cc", "\n" + line + "\n"}),
                ElementsAre(HasSubstr("controller/sim/world.cc:2")))
        << line;
    EXPECT_THAT(check_cores({"node/protocols/raft_row.cc", line}), IsEmpty());
    EXPECT_THAT(check_cores({"node/protocols/settings.cc", line}), ElementsAre(HasSubstr("names raft")));
  }
  for (const std::string line : {"// as in Raft", "/* raft */ int x;", "const Path draft = beside(path);",
                                 "std::string protocol = \"raft\";"})
    EXPECT_THAT(check_cores({"controller/sim/world.cc", line}), IsEmpty()) << line;
}

TEST(Rules, RefusesKubernetesInSharedCode) {
  for (const std::string line : {"void configure(const k8s::Settings&);", "fail(\"Kubernetes keeps it\");"}) {
    EXPECT_THAT(check_environments({"controller/env/place.h", line}), ElementsAre(HasSubstr("place.h:1")));
    EXPECT_THAT(check_environments({"controller/env/k8s/place.h", line}), IsEmpty());
  }
  EXPECT_THAT(check_environments({"controller/env/place.h", "// as on Kubernetes"}), IsEmpty());
}

TEST(Rules, RefusesLibraryThatTheTableForbids) {
  EXPECT_THAT(check_includes({"node/raft/log.cc", "\n#include <boost/asio.hpp>\n"}),
              ElementsAre(HasSubstr("node/raft/log.cc:2: node/raft may not use Boost.Asio")));
  EXPECT_THAT(check_includes({"node/host/peers.cc", "#include <boost/asio.hpp>\n"}), IsEmpty());
}

TEST(Rules, RefusesClockThreadAndFileInPureFolder) {
  for (const std::string header : {"thread", "chrono", "random", "fstream", "sys/socket.h", "unistd.h"}) {
    EXPECT_THAT(check_includes({"common/ids.cc", "#include <" + header + ">\n"}),
                ElementsAre(HasSubstr("is pure")));
    EXPECT_THAT(check_includes({"node/host/host.cc", "#include <" + header + ">\n"}), IsEmpty());
  }
}

TEST(Rules, RefusesUnknownFolder) {
  EXPECT_THAT(check_includes({"misc/x.cc", ""}), ElementsAre(HasSubstr("not in the table")));
}

TEST(Rules, RefusesUnfinishedAndOverlongFiles) {
  EXPECT_THAT(check_text({"common/a.cc",
                          "// TO"
                          "DO later\n"}),
              ElementsAre(HasSubstr("common/a.cc:1")));
  std::string longer;
  for (std::size_t i = 0; i <= kFileLinesMax; ++i) longer += "\n";
  EXPECT_THAT(check_text({"common/a.cc", longer}), ElementsAre(HasSubstr("split it")));
  EXPECT_THAT(check_text({"common/a.h", "int x;\n"}), ElementsAre(HasSubstr("#pragma once")));
}

std::string function_of(std::size_t body_lines) {
  std::string text =
      "namespace a {\nclass B {\n int c() const { return '{'; }\n};\nint B::long_one(int x) {\n";
  for (std::size_t i = 0; i < body_lines; ++i) text += "  if (x) { call(\"}\"); }  // }\n";
  return text + "}\n}\n";
}

TEST(Rules, FindsLongFunctions) {
  EXPECT_THAT(long_functions({"common/a.cc", function_of(kFunctionLinesMax - 2)}), IsEmpty());
  const auto found = long_functions({"common/a.cc", function_of(kFunctionLinesMax)});
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].name, "common/a.cc:B::long_one");
  EXPECT_EQ(found[0].lines, kFunctionLinesMax + 2);
}

TEST(Rules, FindsSourceThatNothingBuilds) {
  const std::vector<SourceFile> lists = {
      {"tests/raft/CMakeLists.txt", "ordeal_test(raft SOURCES log_test.cc)"}};
  EXPECT_THAT(check_named({{"tests/raft/log_test.cc", ""}}, lists), IsEmpty());
  EXPECT_THAT(check_named({{"tests/raft/og_test.cc", ""}, {"tests/kv/log_test.cc", ""}}, lists),
              ElementsAre(HasSubstr("tests/raft/og_test.cc"), HasSubstr("tests/kv/log_test.cc")));
}

}  // namespace
}  // namespace ordeal::layering
