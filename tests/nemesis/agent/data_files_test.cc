#include "nemesis/agent/data_files.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal::agent {
namespace {

using ordeal::test::read_file;
using testing::ElementsAre;

TEST(DataFiles, ChoosesRecentDataAndNeitherMarkersNorEmptyRoomNorOurOwn) {
  const ordeal::test::TemporaryDirectory folder;
  EXPECT_FALSE(choose_files({folder.path()}, {}).ok());
  const std::string room(1000, '\0');
  const std::string marker = folder.write("marker", "m" + room);
  EXPECT_THAT(choose_files({folder.path()}, {}).value(), ElementsAre(marker));
  const std::string wal = folder.write("wal", std::string(400, 'b') + room);
  const std::string text = folder.write("journal.txt", std::string(300, 't'));
  const std::string old = folder.write("snapshot", std::string(900, 's'));
  std::filesystem::last_write_time(old, std::filesystem::last_write_time(marker) - std::chrono::minutes(1));
  static_cast<void>(folder.write("next-wal", room));
  const DataFolder data{folder.path(), {folder.write("record", std::string(999, 'x'))}};
  EXPECT_THAT(choose_files(data, {}).value(), ElementsAre(wal, text));
  EXPECT_THAT(choose_files(data, {"snap*", "marker", "record"}).value(), ElementsAre(old, marker));
  EXPECT_THAT(choose_files(data, {"*.blk"}).error().message, testing::HasSubstr("matches *.blk"));
}

TEST(DataFiles, APatternCoversFoldersAndNeverFollowsALink) {
  const ordeal::test::TemporaryDirectory folder;
  const ordeal::test::TemporaryDirectory outside;
  std::filesystem::create_directories(folder.path() + "/db/wal");
  const std::string inside = folder.write("db/wal/1.log", "a");
  std::filesystem::create_symlink(outside.write("other.log", "b"), folder.path() + "/db/link.log");
  std::filesystem::create_directory_symlink(outside.path(), folder.path() + "/db/linked");
  for (const char* pattern : {"db", "*.log", "*/wal", "*"})
    EXPECT_THAT(choose_files({folder.path()}, {pattern}).value(), ElementsAre(inside)) << pattern;
}

TEST(DataFiles, FlipsBitsOfDataAndPutsThemBack) {
  const ordeal::test::TemporaryDirectory folder;
  const std::string room(1000, '\0');
  const std::string wal = folder.write("wal", std::string(16, 'b') + room);
  const std::vector<BitPlace> places = choose_bits(wal, 2);
  for (const BitPlace& place : places) ASSERT_TRUE(set_flipped(place, true).ok());
  EXPECT_EQ(read_file(wal), "bbbbcbbbbbbbbcbb" + room);
  for (int undoers = 0; undoers < 2; ++undoers) {
    for (auto place = places.rbegin(); place != places.rend(); ++place)
      ASSERT_TRUE(set_flipped(*place, false).ok());
  }
  EXPECT_EQ(read_file(wal), std::string(16, 'b') + room);
  EXPECT_EQ(choose_bits(folder.write("one", "x"), 8).size(), 1U);
}

TEST(DataFiles, FlipsBitsInAllOfTheData) {
  const ordeal::test::TemporaryDirectory folder;
  constexpr std::int64_t kFront = 5 << 20;
  const std::string reserved = folder.write("reserved", std::string(kFront, 'R') + std::string(1 << 20, 'b'));
  const std::vector<BitPlace> places = choose_bits(reserved, 8);
  ASSERT_EQ(places.size(), 8U);
  EXPECT_LT(places.front().offset, 1 << 20);
  EXPECT_GT(places.back().offset, kFront);
  const std::string empty = folder.write("empty", std::string(kFront, '\0') + "bbbb");
  EXPECT_THAT(choose_files({folder.path()}, {"empty"}).value(), ElementsAre(empty));
  const BitPlace place = choose_bits(empty, 1).at(0);
  EXPECT_EQ(place.offset, kFront + 2);
  EXPECT_TRUE(set_flipped(place, true).ok());
}

TEST(DataFiles, HealingLeavesARewrittenOrDeletedFileAlone) {
  const ordeal::test::TemporaryDirectory folder;
  const std::string wal = folder.write("wal", "bbbbb");
  const BitPlace place = choose_bits(wal, 1).at(0);
  ASSERT_TRUE(set_flipped(place, true).ok());
  static_cast<void>(folder.write("wal", "ccccc"));
  ASSERT_TRUE(set_flipped(place, false).ok());
  EXPECT_EQ(read_file(wal), "ccccc");
  std::filesystem::remove(wal);
  EXPECT_TRUE(set_flipped(place, false).ok());
}

TEST(DataFiles, TruncatesTheDataAndNotOnlyTheRoomBehindIt) {
  const ordeal::test::TemporaryDirectory folder;
  const std::string wal = folder.write("wal", "abcdefgh" + std::string(5 << 20, '\0'));
  ASSERT_TRUE(truncate_data(wal, 2).ok());
  EXPECT_EQ(read_file(wal), "abcdef");
  ASSERT_TRUE(truncate_data(wal, 0).ok());
  EXPECT_EQ(read_file(wal), "abc");
  ASSERT_TRUE(truncate_data(wal, 100).ok());
  EXPECT_EQ(read_file(wal), "");
}

TEST(DataFiles, PutsACopyBackAlsoIfItsFileIsGone) {
  const ordeal::test::TemporaryDirectory folder;
  const std::vector<std::string> files = {folder.write("grown", "old"), folder.write("gone", "kept")};
  const std::vector<FileCopy> copies = copy_files(files).value();
  static_cast<void>(folder.write("grown", "old and new"));
  std::filesystem::remove(files[1]);
  for (const FileCopy& copy : copies) ASSERT_TRUE(put_back(copy).ok());
  EXPECT_EQ(read_file(files[0]), "old");
  EXPECT_EQ(read_file(files[1]), "kept");
}

}  // namespace
}  // namespace ordeal::agent
