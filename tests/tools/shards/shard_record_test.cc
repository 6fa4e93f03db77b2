#include "tools/shards/shard_record.h"

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "tests/support/program.h"
#include "tools/shards/shard_set.h"

namespace ordeal::shards {
namespace {

TEST(ShardSplit, GivesEachSeedToExactlyOneShard) {
  for (std::uint32_t count = 1; count <= 12; ++count) {
    for (std::uint64_t last = 0; last <= 150; ++last) {
      std::vector<int> taken(last + 1);
      for (std::uint32_t index = 1; index <= count; ++index) {
        const std::uint64_t share = share_of_shard({index, count}, last);
        for (std::uint64_t number = 0; number < share; ++number)
          ++taken.at(offset_in_shard({index, count}, number));
        EXPECT_GT(offset_in_shard({index, count}, share), last);
      }
      EXPECT_EQ(taken, std::vector<int>(last + 1, 1)) << count << " shards, " << last + 1 << " seeds";
    }
  }
}

TEST(ShardSplit, SpreadsTheSeedsThatRunTwice) {
  for (const std::uint32_t count : {2U, 5U, 10U, 49U, 50U, 51U, 100U, 499U}) {
    for (std::uint32_t index = 1; index <= count; ++index) {
      const std::uint64_t share = share_of_shard({index, count}, 999'999);
      std::uint64_t twice = 0;
      for (std::uint64_t number = 0; number < share; ++number)
        twice += (1 + offset_in_shard({index, count}, number)) % 50 == 0 ? 1 : 0;
      EXPECT_LT(twice * 20, share) << index << "/" << count;
    }
  }
}

TEST(ShardProgressLine, IsReadBackAndToldFromOtherLines) {
  const std::string line = print_shard_progress({{2, 4}, 17, 500, 1});
  EXPECT_EQ(line, "progress: shard=2/4 done=17 total=500 failed=1");
  EXPECT_EQ(print_shard_progress(parse_shard_progress(line + " later=3").value()), line);
  for (const char* other :
       {"", "seed 3: history", "progress: shard=2/4 done=17", "progress: shard=5/4 done=1 total=2 failed=0",
        "progress: shard=0/4 done=1 total=2 failed=0", "progress: shard=2/4 done=-1 total=2 failed=0"})
    EXPECT_FALSE(parse_shard_progress(other).has_value()) << other;
}

TEST(ShardLog, GivesLinesOfAnyLengthAndDropsATornOne) {
  const test::TemporaryDirectory folder;
  std::vector<std::string> lines;
  std::string text;
  for (const std::size_t length : {16'383U, 0U, 5U, 16'384U, 50'000U, 1U}) {
    lines.emplace_back(length, static_cast<char>('a' + lines.size()));
    text += lines.back() + "\n";
  }
  ShardLogReader log(folder.write("1-of-1.jsonl", text + "torn"));
  for (const std::string& line : lines) EXPECT_EQ(log.next().value_or("the end"), line);
  EXPECT_FALSE(log.next().has_value());
}

TEST(ShardCompleteness, NeedsAFinishedRecordAndItsWholeLog) {
  const test::TemporaryDirectory store;
  const Shard shard{2, 3};
  Observer nobody;
  const ShardRecord record{.command = "sim", .shard = shard, .work = {{"--seeds", "1..9"}}};
  EXPECT_FALSE(shard_is_complete(store.path(), shard));
  for (const ShardState state : {ShardState::kFinished, ShardState::kFailed, ShardState::kFinished}) {
    Result<ShardWriter> writer = ShardWriter::begin(store.path(), record, 1, nobody);
    ASSERT_TRUE(writer.ok());
    writer->log(Value("a line"));
    EXPECT_FALSE(shard_is_complete(store.path(), shard));
    EXPECT_TRUE(writer->finish(state, 1, {}).ok());
    EXPECT_EQ(writer->record().exit_code, 1);
    EXPECT_EQ(shard_is_complete(store.path(), shard), state == ShardState::kFinished);
  }
  EXPECT_FALSE(shard_is_complete(store.path(), {1, 3}));
  std::ofstream(store.path() + "/shards/2-of-3.jsonl") << "\"b line\"\n";
  EXPECT_FALSE(shard_is_complete(store.path(), shard));
}

TEST(ImportRun, KeepsTheExactFormsPrivate) {
  namespace fs = std::filesystem;
  const test::TemporaryDirectory shard;
  const test::TemporaryDirectory merged;
  const std::string id = "toy/20270101T000000Z";
  const std::vector<std::string> exact = {".private/system/system.yaml", "shrunk/.private/plan.yaml"};
  for (const std::string& name :
       {exact[0], exact[1], std::string("run.json"), std::string("shrunk/plan.yaml")}) {
    const fs::path file = fs::path(shard.path()) / id / name;
    fs::create_directories(file.parent_path());
    std::ofstream(file) << "{}";
  }
  ASSERT_TRUE(import_run(shard.path(), id, merged.path()).ok());
  const fs::path run = fs::path(merged.path()) / id;
  for (const std::string& name : exact) EXPECT_TRUE(fs::exists(run / name)) << name;
  EXPECT_EQ(fs::status(run / ".private").permissions(), fs::perms::owner_all);
}

}  // namespace
}  // namespace ordeal::shards
