#include "node/supervisor/stored_files.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

namespace ordeal::supervisor {
namespace {

using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

class StoredFiles : public ::testing::Test {
 protected:
  void add(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((root_ / name).parent_path());
    std::ofstream(root_ / name) << text;
  }

  /// Returns the path in this field of each printed line, relative to the root.
  [[nodiscard]] std::vector<std::string> printed_paths(int field) const {
    std::vector<std::string> paths;
    std::istringstream lines(out_.str());
    for (std::string line; std::getline(lines, line);) {
      std::istringstream fields(line);
      std::string hex;
      for (int i = 0; i <= field; ++i) fields >> hex;
      std::string path;
      for (std::size_t i = 0; i < hex.size(); i += 2)
        path += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
      if (path.starts_with(root_.string())) paths.push_back(path.substr(root_.string().size() + 1));
    }
    return paths;
  }

  const test::TemporaryDirectory folder_;
  const std::filesystem::path root_ = std::filesystem::canonical(folder_.path());
  FileSearch search_{root_, "mkab000"};
  std::ostringstream out_;
};

TEST_F(StoredFiles, AFileBelongsToTheOnlyMarkInItsNameOrText) {
  add("2027/MKAB001.png", std::string("\0", 1));
  add("a\tb\nc", "mkab002 and mkab0029 again");
  add("long", std::string(9000, ' ') + "mkab003");
  add("mkab004/one", "mkab004");
  add("mkab004/two", "");
  add("no mark", "mkab00x mkab00");
  add("journal", "mkab001 mkab002");
  add("segment", std::string("\0mkab005", 8));
  add("page-cache/entry", "mkab006");
  add("access.log", "mkab007");
  add("mounted/file", "mkab008");
  std::filesystem::create_directory_symlink(root_, root_ / "loop");
  EXPECT_EQ(print_marked_files({{root_ / "mounted"}}, search_, out_), "");
  EXPECT_THAT(printed_paths(1), UnorderedElementsAre("2027/MKAB001.png", "a\tb\nc", "long", "mkab004"));
}

TEST_F(StoredFiles, AVolumeThatIsNotReadWholeIsAnError) {
  add("one", "text");
  add("two", "text");
  EXPECT_THAT(print_marked_files({}, {root_, "mkab000", 1}, out_), HasSubstr("over 1 files"));
  EXPECT_NE(print_marked_files({}, {root_, "mkab000", 2, 7}, out_), "");
  EXPECT_EQ(print_marked_files({}, {root_, "mkab000", 2, 8}, out_), "");
}

TEST_F(StoredFiles, AVolumeIsAWritableFolderThatIsNotForACache) {
  for (const char* name : {"uploads/a", "code/a", "cache/a", "hosts"}) add(name, "");
  print_volumes(
      {{root_ / "uploads", true}, {root_ / "code", false}, {root_ / "cache", true}, {root_ / "hosts", true}},
      out_);
  EXPECT_THAT(printed_paths(1), UnorderedElementsAre("uploads"));
}

TEST_F(StoredFiles, ADatabaseOfSqliteIsOpenOrHasAUsualName) {
  for (const char* name : {"data/app.db", "open", "closed", "node_modules/a.db", "mounted.sqlite"})
    add(name, "SQLite format 3");
  add("other.db", "something else entirely");
  const std::ifstream open(root_ / "open");
  print_sqlite_files({{root_}, {root_ / "mounted.sqlite"}}, out_);
  EXPECT_THAT(printed_paths(2), UnorderedElementsAre("data/app.db", "open", "mounted.sqlite"));
}

}  // namespace
}  // namespace ordeal::supervisor
