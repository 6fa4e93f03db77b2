// What becomes of packets on a line, without any packet.

#include "nemesis/agent/links/line.h"
#include "nemesis/agent/links/engine_wire.h"
#include "nemesis/agent/links/lateness.h"
#include "nemesis/agent/links/packet.h"
#include "nemesis/agent/links/queue_rules.h"
#include "nemesis/agent/sockets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace ordeal::agent {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr MonotonicTime kNow(1'000'000'000'000);

Line line_with(const Weather& weather) {
  Line line;
  line.set_weather(weather);
  return line;
}

TEST(Line, KeepsTheOrderOfLatePacketsUnlessTheyMayOvertake) {
  for (const bool overtaking : {false, true}) {
    Weather weather;
    weather.delay = milliseconds(10);
    weather.jitter = milliseconds(100);
    weather.overtaking = overtaking;
    Line line = line_with(weather);
    Rng rng(1);
    MonotonicTime last;
    int overtaken = 0;
    for (int i = 0; i < 1000; ++i) {
      const MonotonicTime sent = kNow + milliseconds(i);
      const Fate fate = line.pass(sent, 100, rng);
      ASSERT_TRUE(fate.at.has_value());
      EXPECT_GE(*fate.at - sent, milliseconds(10));
      EXPECT_LE(*fate.at - sent, milliseconds(110));
      if (*fate.at < last) ++overtaken;
      last = *fate.at;
    }
    EXPECT_EQ(overtaken > 0, overtaking);
  }
}

TEST(Line, ANarrowOneTakesOnePacketAfterTheOtherUntilItIsFull) {
  Weather weather;
  weather.bytes_per_second = 10'000;
  Line line = line_with(weather);
  Rng rng(1);
  EXPECT_EQ(line.pass(kNow, 1000, rng).at, kNow + milliseconds(100));
  EXPECT_EQ(line.pass(kNow, 1000, rng).at, kNow + milliseconds(200));
  int taken = 2;
  while (line.pass(kNow, 1000, rng).at) ++taken;
  EXPECT_EQ(taken, 11) << "a second's worth waits behind the one that is under way";
  EXPECT_EQ(line.counts().overflowed, 1U);
  EXPECT_EQ(line.pass(kNow + seconds(5), 1000, rng).at, kNow + milliseconds(5100));
}

TEST(Line, AStuckOneNeitherLosesNorDelivers) {
  Weather weather;
  weather.clogged = true;
  weather.loss = kWhole;
  Line line = line_with(weather);
  Rng rng(1);
  EXPECT_TRUE(line.pass(kNow, 100, rng).stuck);
  EXPECT_EQ(line.counts().lost, 0U);
}

TEST(Weather, OfSeveralFaultsAddsUp) {
  Weather one;
  one.delay = milliseconds(10);
  one.loss = kWhole / 2;
  one.bytes_per_second = 5000;
  Weather other;
  other.delay = milliseconds(5);
  other.loss = kWhole / 2;
  const Weather both = combine(one, other);
  EXPECT_EQ(both.delay, milliseconds(15));
  EXPECT_EQ(both.loss, kWhole / 4 * 3);
  EXPECT_EQ(both.bytes_per_second, 5000U);
  EXPECT_EQ(combine(both, {}), both);
  EXPECT_EQ(combine({}, both), both);
}

TEST(Line, AFaultAnswersOnlyForThePacketsThatItChanged) {
  Weather by_size;
  by_size.size_max = 600;
  Weather slow;
  slow.delay = milliseconds(5);
  Rng rng(1);
  EXPECT_FALSE(is_caused_by(line_with(by_size).pass(kNow, 100, rng), by_size, kNow, 100));
  Line both = line_with(combine(by_size, slow));
  const Fate small = both.pass(kNow, 100, rng);
  EXPECT_FALSE(is_caused_by(small, by_size, kNow, 100));
  EXPECT_TRUE(is_caused_by(small, slow, kNow, 100));
  const Fate large = both.pass(kNow, 601, rng);
  EXPECT_TRUE(is_caused_by(large, by_size, kNow, 601));
  EXPECT_FALSE(is_caused_by(large, slow, kNow, 601));
}

TEST(EngineWire, LinksReadBackAsTheyWerePrinted) {
  Weather weather;
  weather.delay = milliseconds(50);
  weather.jitter = microseconds(1);
  weather.overtaking = true;
  const std::vector<LinkFault> links = {{NodeId(2), {"10.0.0.2", "fd00::2"}, weather, kNow, 7, "f1"}};
  const auto read = parse_links(print_links(links));
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(**read, links);
  EXPECT_FALSE(parse_links("{}")->has_value());
  EXPECT_FALSE(parse_links("[]").ok());
}

TEST(Packet, HeadersOfBothFamiliesAreRead) {
  std::vector<std::uint8_t> ipv4(28);
  ipv4[0] = 0x45;
  ipv4[2] = 1;
  ipv4[12] = 10;
  ipv4[15] = 2;
  const auto four = read_header(ipv4);
  ASSERT_TRUE(four.has_value());
  EXPECT_EQ(four->source, std::string("\x0a\0\0\x02", 4));
  EXPECT_EQ(four->length, 256U);
  std::vector<std::uint8_t> ipv6(48);
  ipv6[0] = 0x60;
  ipv6[5] = 8;
  EXPECT_EQ(read_header(ipv6)->length, 48U);
  EXPECT_EQ(read_header(ipv6)->source.size(), 16U);
  for (std::size_t size = 0; size < 20; ++size)
    EXPECT_FALSE(read_header(std::span(ipv4).first(size)).has_value());
}

TEST(Packet, AProbeIsADatagramToItsPort) {
  std::vector<std::uint8_t> packet(28);
  packet[0] = 0x45;
  packet[9] = 17;
  packet[23] = 99;
  EXPECT_TRUE(is_datagram_to(packet, 99));
  EXPECT_FALSE(is_datagram_to(packet, 98));
  EXPECT_FALSE(is_datagram_to(std::span(packet).first(23), 99));
  packet[9] = 6;
  EXPECT_FALSE(is_datagram_to(packet, 99));
}

TEST(Sockets, AClosedConnectionToAPeerIsNotCountedButDated) {
  const std::vector<SocketEntry> sockets = parse_sockets(
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
      "   0: 00000000:1B9E 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 41 1\n"
      "   1: 0100000A:1B9E 0200000A:C001 06 00000000:00000000 03:00001000 00000000 0 0 0 3\n"
      "   2: 0100000A:1B9E FE00000A:C002 01 00000000:00000000 00:00000000 00000000 0 0 42 1\n"
      "   3: 0100000A:1B9E 0100000A:C003 01 00000000:00000000 00:00000000 00000000 0 0 43 1\n"
      "   4: 0000000000000000FFFF00000100000A:C004 0000000000000000FFFF00000200000A:1B9E 01 0:0 0:0 0 0 0 44 "
      "1\n",
      /*udp=*/false);
  ASSERT_EQ(sockets.size(), 5U);
  EXPECT_TRUE(sockets[0].listens);
  EXPECT_EQ(sockets[0].port, 7070);
  EXPECT_EQ(sockets[0].inode, 41U);
  const Peers peers = {{NodeId(1), {{"10.0.0.1"}, {}}}, {NodeId(2), {{"10.0.0.2"}, {}}}};
  const PeerConnections found = count_peer_connections(sockets, peers, NodeId(1));
  EXPECT_EQ(found.open, 1U);
  EXPECT_EQ(found.last_closed, seconds(60) - milliseconds(0x1000 * 10));
}

TEST(Packet, AFlippedBitLeavesTheHeaderAlone) {
  Rng rng(1);
  for (int i = 0; i < 100; ++i) {
    std::vector<std::uint8_t> packet(22);
    packet[0] = 0x45;
    const std::vector<std::uint8_t> before = packet;
    flip_bit(packet, rng);
    EXPECT_NE(packet, before);
    EXPECT_TRUE(std::equal(before.begin(), before.begin() + 20, packet.begin()));
  }
}

TEST(Lateness, GivesBoundsOfItsPercentiles) {
  Lateness lateness;
  for (int i = 1; i <= 100; ++i) lateness.add(microseconds(i * 10));
  EXPECT_NEAR(static_cast<double>(lateness.percentile_us(50)), 500, 20);
  EXPECT_EQ(lateness.max_us(), 1000);
  lateness.add(seconds(3));
  EXPECT_EQ(lateness.percentile_us(100), 3'000'000);
}

constexpr const char* kSaved =
    "*mangle\n:INPUT ACCEPT [0:0]\n:ORDEAL_LINKS - [0:0]\n"
    "[0:0] -A INPUT -j ORDEAL_LINKS\n[0:0] -A INPUT -p tcp -j ACCEPT\n"
    "[0:0] -A ORDEAL_LINKS -m mark --mark 0x4f52 -j RETURN\n"
    "[0:0] -A ORDEAL_LINKS -s 10.0.0.2/32 -m comment --comment \"ordeal:links\" -j NFQUEUE --queue-num 7118 "
    "--queue-bypass\nCOMMIT\n";

TEST(QueueRules, AreReadAndWrittenWithoutTouchingOthers) {
  EXPECT_THAT(queued_addresses(queue_chains().parse(kSaved).value()), testing::ElementsAre("10.0.0.2"));
  const auto queue_rules_text = [](Family family, std::string_view saved,
                                   const std::vector<std::string>& addresses) {
    return queue_chains().transaction(queue_chains().parse(saved).value(), queue_rules(family, addresses));
  };
  const std::string again = queue_rules_text(Family::kIpv4, kSaved, {"10.0.0.3"});
  EXPECT_THAT(again, HasSubstr("-s 10.0.0.3 "));
  EXPECT_THAT(again, HasSubstr("--queue-bypass"));
  EXPECT_THAT(again, Not(HasSubstr("INPUT"))) << "the jump is there already";
  EXPECT_EQ(queue_rules_text(Family::kIpv4, kSaved, {}),
            "*mangle\n-D INPUT -j ORDEAL_LINKS\n-F ORDEAL_LINKS\n-X ORDEAL_LINKS\nCOMMIT\n");
  EXPECT_EQ(queue_rules_text(Family::kIpv4, {}, {}), "");
  EXPECT_THAT(queue_rules_text(Family::kIpv6, {}, {"fd00::2"}), HasSubstr("--icmpv6-type 135 -j RETURN"));
}

}  // namespace
}  // namespace ordeal::agent
