#include "nemesis/agent/write_watch.h"

#include <gtest/gtest.h>

#include <string_view>

namespace ordeal::agent {
namespace {

/// A character for each sample: `w` has a write of 100 bytes, `f` a write and a flush, and `.` nothing.
std::uint64_t unflushed_in(std::string_view samples, std::uint64_t flushes_before = 3) {
  os::DiskCounts counts{5000, flushes_before};
  UnflushedWrites writes;
  writes.add(counts);
  for (const char sample : samples) {
    if (sample != '.') counts.written_bytes += 100;
    if (sample == 'f') ++counts.flushes;
    writes.add(counts);
  }
  return writes.bytes();
}

TEST(UnflushedWrites, AWriteWhoseFlushIsYetToComeDoesNotCount) {
  EXPECT_EQ(unflushed_in("ffwfffw"), 0U);
  EXPECT_EQ(unflushed_in("......w"), 0U);
  EXPECT_EQ(unflushed_in("f..ww.......f..ww"), 0U) << "writeback between commits of the journal";
}

TEST(UnflushedWrites, ACommitOfTheJournalDoesNotHideThem) {
  EXPECT_EQ(unflushed_in("ww"), 200U);
  EXPECT_EQ(unflushed_in("fww.wwwwfw"), 600U);
}

TEST(UnflushedWrites, ADeviceThatCountsNoFlushesShowsNothing) {
  EXPECT_EQ(unflushed_in("wwwwwwww", 0), 0U);
}

}  // namespace
}  // namespace ordeal::agent
