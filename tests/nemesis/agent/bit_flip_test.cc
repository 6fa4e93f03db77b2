#include "nemesis/agent/bit_flip.h"

#include "tests/support/program.h"

#include <gtest/gtest.h>

namespace ordeal::agent {
namespace {

TEST(BitFlip, HitsDataAndNeitherTextNorEmptyRoomNorTheRecord) {
  const ordeal::test::TemporaryDirectory folder;
  const std::string room(1000, '\0');
  const std::string wal = folder.write("wal", "bbbbb" + room);
  static_cast<void>(folder.write("log", "started\n"));
  static_cast<void>(folder.write("marker", "m" + room));
  static_cast<void>(folder.write("next-wal", room));
  const auto place = choose_bit(folder.path(), folder.write("record", "xxxxxxxx" + room));
  ASSERT_TRUE(place.ok());
  ASSERT_TRUE(set_flipped(*place, true).ok());
  EXPECT_EQ(ordeal::test::read_file(wal), "bbcbb" + room);
  for (int undoers = 0; undoers < 2; ++undoers) ASSERT_TRUE(set_flipped(*place, false).ok());
  EXPECT_EQ(ordeal::test::read_file(wal), "bbbbb" + room);
}

TEST(BitFlip, HealingLeavesARewrittenFileAlone) {
  const ordeal::test::TemporaryDirectory folder;
  EXPECT_FALSE(choose_bit(folder.path(), "").ok());
  const std::string wal = folder.write("wal", std::string("bbbbb") + '\0');
  const auto place = choose_bit(folder.path(), "");
  ASSERT_TRUE(place.ok());
  ASSERT_TRUE(set_flipped(*place, true).ok());
  static_cast<void>(folder.write("wal", "ccccc"));
  ASSERT_TRUE(set_flipped(*place, false).ok());
  EXPECT_EQ(ordeal::test::read_file(wal), "ccccc");
}

}  // namespace
}  // namespace ordeal::agent
