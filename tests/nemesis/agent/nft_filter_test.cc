#include "nemesis/agent/nft_filter.h"

#include "nemesis/agent/chain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::agent {
namespace {

std::string nft_partition_at(Duration since_1970) {
  const ChainSet chains = partition_chains();
  const std::string text =
      chains.transaction(chains.parse("").value(), partition_rules(Family::kIpv4, {{"10.0.0.2", "f1", 109}}));
  return translate_to_nft(Family::kIpv4, text, WallTime(since_1970.ns())).value().script;
}

TEST(NftFilter, DropsUntilTheEndOfTheLastSecond) {
  EXPECT_THAT(nft_partition_at(milliseconds(100'750)),
              ::testing::AllOf(::testing::HasSubstr("ORDEAL_IN_ipv4 lease0 { ipv4 timeout 9s250ms }"),
                               ::testing::HasSubstr("ip saddr 10.0.0.2 meta nfproto @lease0 counter drop")));
}

TEST(NftFilter, GivesARuleWhoseTimeIsOverNoElement) {
  EXPECT_THAT(nft_partition_at(seconds(110)), ::testing::Not(::testing::HasSubstr("add element")));
}

TEST(NftFilter, RefusesARuleThatItCannotTranslateInFull) {
  for (const std::string rule :
       {"-m statistic --mode random -j DROP", "-j NFQUEUE", "--datestop never -j DROP"})
    EXPECT_FALSE(translate_to_nft(Family::kIpv4, ":ORDEAL_X - [0:0]\n-A ORDEAL_X " + rule, {}).ok()) << rule;
}

}  // namespace
}  // namespace ordeal::agent
