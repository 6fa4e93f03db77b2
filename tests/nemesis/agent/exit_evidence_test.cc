// What a replica's file calls say about its exit.

#include "nemesis/agent/calls/exit_evidence.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace ordeal::agent {
namespace {

TEST(ExitEvidence, OnlyRepeatedSyncsAfterTheHealShowThatANodeWorksAgain) {
  ExitEvidence evidence;
  evidence.set_disk_fault(true);
  for (int i = 0; i < 9; ++i) evidence.count_sync("log");
  evidence.set_disk_fault(false);
  for (const char* file : {"log", "index", "state", ".", "log"}) evidence.count_sync(file);
  EXPECT_FALSE(evidence.has_synced_again());
  evidence.set_disk_fault(false);
  evidence.count_sync("log");
  EXPECT_TRUE(evidence.has_synced_again());
  evidence.set_disk_fault(true);
  EXPECT_FALSE(evidence.has_synced_again());
}

TEST(ExitEvidence, AnInterruptionCountsOnlyIfItIsRecentAndRare) {
  ExitEvidence evidence;
  const auto call = [&](std::uint64_t id, int at_ms) {
    evidence.count_call(id, MonotonicTime() + milliseconds(at_ms));
    return evidence.was_just_interrupted();
  };
  EXPECT_FALSE(call(70, 0));
  EXPECT_FALSE(call(71, 10));
  EXPECT_TRUE(call(73, 20));
  EXPECT_TRUE(call(74, 30));
  EXPECT_FALSE(call(75, 1000));
  EXPECT_FALSE(call(99, 1010));
  evidence.node_started();
  EXPECT_FALSE(call(500, 1020));
}

}  // namespace
}  // namespace ordeal::agent
