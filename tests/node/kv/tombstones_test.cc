#include "tests/node/kv/replica.h"

#include <gtest/gtest.h>

namespace ordeal::kv {
namespace {

StepResult read_key(const Replica& replica, const Bytes& key) {
  return replica.answer({{}, {get(key)}}).results.at(0);
}

TEST(Tombstones, DoNotGrowUnderASteadyLoad) {
  Replica replica({.tombstones_max = 4});
  for (int i = 0; i < 200; ++i) {
    replica.apply({{}, {put(std::to_string(i), "v")}});
    replica.apply({{}, {erase(std::to_string(i))}});
  }
  // Four tombstones, their places in the order, and two counters.
  EXPECT_EQ(replica.store.content.size(), 4U + 4 + 2);
  EXPECT_LE(replica.store.erased_in_scans, 200U);
  EXPECT_EQ(read_key(replica, "196").version, Version(394));
  EXPECT_EQ(read_key(replica, "195").version, Version(0));
}

TEST(Tombstones, TakeNoLaterWriteWithThem) {
  Replica replica({.tombstones_max = 2});
  replica.apply({{}, {erase("a"), erase("b")}});
  replica.apply({{}, {put("a", "earlier")}});
  replica.apply({{}, {put("b", "at once"), erase("c"), erase("d")}});
  EXPECT_EQ(read_key(replica, "a").value, Stored(Bytes("earlier")));
  EXPECT_EQ(read_key(replica, "b").value, Stored(Bytes("at once")));
}

TEST(Tombstones, OfEarlierReleasesStay) {
  Replica replica({.tombstones_max = 1});
  replica.apply_bytes(encode(Command{{}, {erase("old")}}).substr(1));
  EXPECT_EQ(replica.store.content.size(), 1U);
  for (const char* key : {"a", "b"}) replica.apply_bytes(encode(Command{{}, {erase(key)}}, seconds(1)));
  EXPECT_EQ(read_key(replica, "old").version, Version(1));
  EXPECT_EQ(read_key(replica, "a").version, Version(0));
}

}  // namespace
}  // namespace ordeal::kv
