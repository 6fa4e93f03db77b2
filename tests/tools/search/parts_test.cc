// The names of points, and the number of jobs.

#include "tools/search/name_mask.h"
#include "tools/search/pacer.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace ordeal::search {
namespace {

const FilePoint kRename{"rename", "snap/#", "create snap/tmp"};

TEST(NameMask, MasksFoldersThatAreNamedAfterHashes) {
  NameMask mask;
  for (const char* start : {"ab", "cd", "ef", "fa", "be", "dd", "#"})
    mask.learn(fmt::format("data/{}/block", start));
  for (const char* file : {"meta/db", "meta/layout", "data/index"}) mask.learn(file);
  EXPECT_EQ(mask.apply("data/ca/block"), "data/*/block");
  EXPECT_EQ(mask.apply("data/index"), "data/index");
  EXPECT_EQ(mask.apply("meta/db"), "meta/db");
  EXPECT_EQ(mask.apply("meta/tmpzco_derc"), "meta/tmp*");
  EXPECT_FALSE(mask.learn("data/ee/block"));
}

TEST(NameMask, KeepsWhatACallFollowsOnlyWithinItsFolder) {
  const NameMask mask;
  EXPECT_EQ(mask.apply(kRename), kRename);
  EXPECT_EQ(mask.apply({"sync", "snap", "rename snap/#"}).follows, "rename snap/#");
  EXPECT_EQ(mask.apply({"write", "wal/#", "rename snap/#"}).follows, "");
  EXPECT_EQ(mask.apply({"write", "wal/#", "start"}).follows, "start");
}

struct Machine {
  Pacer pacer;
  MonotonicTime now = {};
  report::ProcessorTime used = {};

  /// After five minutes in which each job asks for `share` of the machine.
  std::uint32_t settled_jobs(double share) {
    for (int second = 0; second < 300; ++second) {
      used.all += 1000;
      used.busy += static_cast<std::uint64_t>(1000 * std::min(1.0, share * pacer.jobs()));
      pacer.observe(now = now + seconds(1), pacer.jobs(), used);
    }
    return pacer.jobs();
  }
};

TEST(Pacer, FollowsTheProcessorsAndTheMemory) {
  constexpr std::uint64_t kGibibyte = std::uint64_t{1} << 30U;
  Machine roomy{{0, 2, 64 * kGibibyte}};
  EXPECT_EQ(roomy.settled_jobs(0.17), 5U);
  roomy.pacer.starved();
  EXPECT_EQ(roomy.pacer.jobs(), 4U);
  EXPECT_EQ(roomy.settled_jobs(0.42), 2U);
  Machine small{{0, 2, 6 * kGibibyte}};
  EXPECT_EQ(small.settled_jobs(0.01), 3U);
  Machine fixed{{7, 2, kGibibyte}};
  fixed.pacer.starved();
  EXPECT_EQ(fixed.settled_jobs(0.5), 7U);
}

TEST(FilePoint, HasTheSameNameInEveryRun) {
  EXPECT_EQ(file_pattern("wal/0000000000000001-00000000000004d2.wal"), "wal/#-#.wal");
  EXPECT_EQ(file_pattern("version-2/currentEpoch.tmp"), "version-#/currentEpoch.tmp");
  EXPECT_EQ(file_pattern("tmp-0f8fad5b-dbcb-469f-abcd-70867728950e.x"), "tmp-#-#-#-#-#.x");
  EXPECT_EQ(file_pattern("ib_logfile0"), "ib_logfile#");
  EXPECT_EQ(file_pattern("raft/S-xKq7PbWz/tav.idx"), "raft/S-#/tav.idx");
  EXPECT_EQ(file_pattern("db/#.log"), "db/#.log");
  for (const std::string random : {"mgWIEG", "SBgw12", "soa1xr", "X123MQ"})
    EXPECT_EQ(file_pattern("sentinel.conf." + random), "sentinel.conf.#");
  EXPECT_EQ(file_pattern("raftDB/nodeId"), "raftDB/nodeId");
  EXPECT_EQ(file_pattern("Table1/LOG001.backup"), "Table#/LOG#.backup");
  EXPECT_TRUE((FilePoint{"", "snap/17", ""}.matches(kRename)));
  EXPECT_TRUE((FilePoint{"rename", "s*p/*", "create *"}.matches(kRename)));
  EXPECT_FALSE((FilePoint{"rename", "*.tmp", ""}.matches(kRename)));
  EXPECT_FALSE((FilePoint{"sync", "", ""}.matches(kRename)));
}

}  // namespace
}  // namespace ordeal::search
