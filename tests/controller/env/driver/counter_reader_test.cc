#include "controller/env/driver/counter_reader.h"

#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

using Counters = std::map<std::string, std::uint64_t>;

constexpr std::string_view kCountedMetrics = R"(# TYPE ordeal_incarnation gauge
ordeal_incarnation 2
ordeal_storage_sync_seconds_count 12
ordeal_storage_sync_seconds_sum 0.5
ordeal_peer_bytes_total{direction="out",peer="n2"} 2e+06
ordeal_peer_payload_bytes_total{peer="n2"} 1.5e+06
ordeal_peer_payload_bytes_total{peer="n3"} 4
)";
constexpr std::string_view kCountedStatus = R"({"incarnation":2,"figures":{"calls":3},"peers":[{},{}]})";

TEST(ParseCounters, SumsOverPeersAndLeavesOutWhatTheNodeDoesNotReport) {
  EXPECT_EQ(parse_counters(kCountedMetrics, kCountedStatus).value().of_process,
            (Counters{{"bytes", 1'500'004}, {"calls", 3}, {"syncs", 12}}));
}

TEST(ParseCounters, CountsMessages) {
  const std::string metrics = std::string(kCountedMetrics) + "ordeal_peer_messages_total{peer=\"n2\"} 9";
  EXPECT_EQ(parse_counters(metrics, kCountedStatus).value().of_process.at("messages"), 9U);
}

TEST(ParseCounters, KnowsThatANodeWithoutPeersSendsNothing) {
  EXPECT_EQ(parse_counters("ordeal_incarnation 1\n", R"({"incarnation":1,"peers":[]})").value().of_process,
            (Counters{{"bytes", 0}, {"messages", 0}}));
}

TEST(ParseCounters, RefusesPagesThatAreMissingOrOfDifferentLives) {
  EXPECT_FALSE(parse_counters("", kCountedStatus));
  EXPECT_FALSE(parse_counters(kCountedMetrics, ""));
  EXPECT_FALSE(parse_counters(kCountedMetrics, R"({"incarnation":3})"));
}

}  // namespace
}  // namespace ordeal::env
