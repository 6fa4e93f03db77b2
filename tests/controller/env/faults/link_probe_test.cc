// When links are as bad as they should be, by what came of the agents' datagrams.

#include "controller/env/faults/link_probe.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

using testing::HasSubstr;

const Cut kLink{NodeId(1), NodeId(2)};

PacketFault fault_on(const Cut& link) {
  PacketFault fault;
  fault.links = {link};
  return fault;
}

HttpAnswer answer(const std::string& timings) {
  HttpAnswer got;
  got.answered = true;
  got.status = 200;
  got.body = R"({"collect":{},"complete":false,"timings":)" + timings + "}";
  return got;
}

TEST(LinkProbe, PutsFamiliesTogether) {
  LinkMatrix matrix;
  ASSERT_TRUE(parse_timings(answer(R"({"n1":{
      "ipv4":{"arrived":30,"twice":2,"overtaken":1,"late_ns":{"mean":1000000,"min":900000,"max":2000000},
              "span_ns":1000000000,"bytes":5000},
      "ipv6":{"arrived":10,"twice":0,"overtaken":0,"late_ns":{"mean":5000000,"min":4000000,"max":6000000},
              "span_ns":1000000000,"bytes":7000}}})"),
                            NodeId(2), matrix)
                  .ok());
  const LinkSeen& seen = matrix.at(kLink);
  EXPECT_EQ(seen.arrived, 40U);
  EXPECT_EQ(seen.twice, 2U);
  EXPECT_EQ(seen.late_mean, milliseconds(2));
  EXPECT_EQ(seen.late_min, microseconds(900));
  EXPECT_EQ(seen.bytes_per_second, 7000U);
  EXPECT_FALSE(parse_timings(HttpAnswer(), NodeId(2), matrix).ok());
}

LinkSeen calm() {
  LinkSeen seen;
  seen.arrived = 100;
  seen.late_mean = microseconds(200);
  return seen;
}

TEST(LinkProbe, ACalmLinkShowsNoFault) {
  EXPECT_EQ(difference(kLink, calm(), {}, 100), "");
  PacketFault late;
  late.delay = milliseconds(50);
  EXPECT_THAT(difference(kLink, calm(), late, 100), HasSubstr("n1->n2 should have a delay of 50.0ms"));
  PacketFault lossy;
  lossy.loss = 30;
  EXPECT_THAT(difference(kLink, calm(), lossy, 100),
              HasSubstr("should drop 30 % of packets, but 100 of 100"));
  PacketFault stuck;
  stuck.clogged = true;
  EXPECT_THAT(difference(kLink, calm(), stuck, 100), HasSubstr("should be clogged"));
  PacketFault doubled;
  doubled.duplicates = 30;
  EXPECT_THAT(difference(kLink, calm(), doubled, 100), HasSubstr("should duplicate 30 %"));
}

TEST(LinkProbe, ABadLinkShowsWhatWasAskedAndNotThatItIsHealed) {
  LinkSeen seen = calm();
  seen.arrived = 72;
  PacketFault lossy;
  lossy.loss = 30;
  EXPECT_EQ(difference(kLink, seen, lossy, 100), "");
  EXPECT_THAT(difference(kLink, seen, {}, 100), HasSubstr("should drop 0 %"));
  seen = calm();
  seen.late_min = milliseconds(50);
  seen.late_mean = milliseconds(51);
  PacketFault late;
  late.delay = milliseconds(50);
  EXPECT_EQ(difference(kLink, seen, late, 100), "");
  EXPECT_THAT(difference(kLink, seen, {}, 100), HasSubstr("should have a delay of"));
}

TEST(LinkProbe, ABusyMachineDoesNotLookLikeTheHealedFault) {
  LinkSeen busy = calm();
  busy.late_min = milliseconds(20);
  busy.late_mean = milliseconds(80);
  busy.bytes_per_second = 50'000;
  PacketFault lossy;
  lossy.loss = 30;
  PacketFault late;
  late.delay = milliseconds(50);
  PacketFault narrow;
  narrow.bytes_per_second = 10'000;
  PacketFault reordered;
  reordered.overtaking = true;
  for (const PacketFault& healed : {lossy, late, narrow, reordered})
    EXPECT_TRUE(no_longer_delays(healed, busy, {}));
  busy.late_min = milliseconds(50);
  busy.bytes_per_second = 10'000;
  busy.overtaken = 9;
  for (const PacketFault& healed : {late, narrow, reordered})
    EXPECT_FALSE(no_longer_delays(healed, busy, {}));
  EXPECT_TRUE(no_longer_delays(late, busy, late)) << "another delay is still active";
}

TEST(LinkProbe, AddsUpTheFaultsOfOneLinkAlone) {
  PacketFault one = fault_on(kLink);
  one.delay = milliseconds(10);
  one.loss = 50;
  PacketFault other = fault_on(kLink);
  other.loss = 50;
  PacketFault elsewhere = fault_on({NodeId(2), NodeId(1)});
  elsewhere.clogged = true;
  const PacketFault all = weather_of(kLink, {one, other, elsewhere});
  EXPECT_EQ(all.delay, milliseconds(10));
  EXPECT_EQ(all.loss, 75U);
  EXPECT_FALSE(all.clogged);
}

TEST(LinkProbe, OnlyLatenessIsLeftToASmallerBurst) {
  LinkSeen seen = calm();
  seen.late_mean = milliseconds(30);
  EXPECT_TRUE(only_too_late({{kLink, seen}}, {{kLink, PacketFault()}}, {{kLink, 100}}));
  seen.arrived = 80;
  EXPECT_FALSE(only_too_late({{kLink, seen}}, {{kLink, PacketFault()}}, {{kLink, 100}}));
}

TEST(LinkProbe, BurstOverManyDelayedLinksIsSmallUnlessItMeasuresAShare) {
  PacketFault late;
  late.delay = milliseconds(10);
  std::map<Cut, PacketFault> expected;
  for (std::uint32_t from = 1; from <= 7; ++from) {
    for (std::uint32_t to = 1; to <= 7; ++to) {
      if (from != to) expected[Cut{NodeId(from), NodeId(to)}] = late;
    }
  }
  EXPECT_LE(burst_for(expected).count * expected.size(), 150U);
  expected.begin()->second.loss = 10;
  EXPECT_EQ(burst_for(expected).count, 50U);
}

}  // namespace
}  // namespace ordeal::env
