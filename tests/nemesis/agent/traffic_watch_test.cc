#include "nemesis/agent/traffic_watch.h"

#include <gmock/gmock.h>

#include <random>

namespace ordeal::agent {
namespace {

using namespace std::string_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Key;
using ::testing::Pair;

/// From 192.0.2.1 to 10.0.0.2.
std::string watched_packet(char protocol, const std::string& segment) {
  return "\x45\0\0\0\0\0\0\0\0"s + protocol + "\0\0\xC0\0\2\1\x0A\0\0\2"s + segment;
}

/// From port 25 to port 80.
std::string watched_segment(char flags, const std::string& data = "") {
  return watched_packet(6, "\0\x19\0\x50\0\0\0\0\0\0\0\0\x50"s + flags + "\0\0\0\0\0\0"s + data);
}

const std::string kWatchedQuestion = "\3Pay\4test\0\0\1\0\1"s;
/// An alias, and then the address.
const std::string kWatchedReply =
    watched_packet(17, std::string(8, '\0') + "\0\0\x81\x80\0\1\0\2\0\0\0\0"s + kWatchedQuestion +
                           "\xC0\x0C\0\5\0\1\0\0\0\0\0\3\1x\0"s + "\1x\0\0\1\0\1\0\0\0\0\0\4\xC0\0\2\7"s);

TEST(TrafficWatch, KeepsEachNameWithTheAddressesThatItGot) {
  SeenTraffic seen;
  seen.add(watched_packet(17, std::string(8, '\0') + "\0\0\1\0\0\1\0\0\0\0\0\0"s + kWatchedQuestion), false);
  EXPECT_THAT(seen.lookups, ElementsAre(Pair("pay.test", IsEmpty())));
  seen.add(kWatchedReply, false);
  EXPECT_THAT(seen.lookups, ElementsAre(Pair("pay.test", ElementsAre("192.0.2.7"))));
}

TEST(TrafficWatch, OnlyAResetOnLoopbackIsTheFiltersRefusal) {
  SeenTraffic seen;
  seen.add(watched_segment(4), false);
  EXPECT_THAT(seen.refused, IsEmpty());
  seen.add(watched_segment(4), true);
  EXPECT_THAT(seen.refused, ElementsAre("192.0.2.1:25"));
}

TEST(TrafficWatch, TellsHttpFromOtherProtocols) {
  SeenTraffic seen;
  seen.add(watched_segment(0, "GET key\r\n"), false);
  EXPECT_THAT(seen.http, IsEmpty());
  seen.add(watched_segment(0, "POST /mail HTTP/1.1\r\n"), false);
  EXPECT_THAT(seen.http, ElementsAre("10.0.0.2:80"));
}

TEST(TrafficWatch, DropsWhatTheSearchListAdded) {
  SeenTraffic seen;
  for (const char* name : {"db.shop.svc.cluster.local", "pay.test.cluster.local", "pay.test.corp", "pay.test",
                           "ldap.corp", "mail.test.cluster.local"})
    seen.lookups[name];
  seen.drop_searched_names(
      "nameserver 10.0.0.1\nsearch shop.svc.cluster.local svc.cluster.local cluster.local corp\n");
  EXPECT_THAT(seen.lookups, ElementsAre(Key("ldap.corp"), Key("mail.test"), Key("pay.test")));
}

TEST(TrafficWatch, DamagedPacketsCannotFillItsMemory) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test must repeat
  SeenTraffic seen;
  for (int i = 0; i < 20'000; ++i) {
    std::string packet = kWatchedReply;
    packet[random() % packet.size()] = static_cast<char>(random());
    seen.add(packet.substr(0, random() % (packet.size() * 2)), true);
  }
  EXPECT_EQ(seen.lookups.size(), 300U);
}

}  // namespace
}  // namespace ordeal::agent
