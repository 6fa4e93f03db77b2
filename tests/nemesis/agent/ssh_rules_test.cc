#include "nemesis/agent/ssh_rules.h"

#include "nemesis/agent/chain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::agent {
namespace {

TEST(SshRules, BeginAChainOfAnyNameInAnyTable) {
  const std::string rules =
      "*mangle\n:ORDEAL_NEW - [0:0]\n-I OUTPUT 1 -j ORDEAL_NEW\n-I ORDEAL_NEW 1 -j DROP\n";
  std::string expected = rules;
  for (const char* match : {"-i lo", "-o lo", "-p tcp -m tcp --dport 2222", "-p tcp -m tcp --sport 2222"})
    expected += std::string("-I ORDEAL_NEW 1 ") + match + " -m comment --comment ordeal::ssh -j RETURN\n";
  EXPECT_EQ(with_ssh_rules(rules + "COMMIT\n", {2222}), expected + "COMMIT\n");
}

TEST(SshRules, AreNotAddedToAChainThatIsDeleted) {
  const std::string removal = "*filter\n:ORDEAL_TRY - [0:0]\n-X ORDEAL_TRY\nCOMMIT\n";
  EXPECT_EQ(with_ssh_rules(removal, {22}), removal);
}

TEST(SshRules, AreNotAddedWithoutAPort) {
  const std::string rules = "*filter\n:ORDEAL_IN - [0:0]\nCOMMIT\n";
  EXPECT_EQ(with_ssh_rules(rules, {}), rules);
}

TEST(SshRules, AreReadBackAsOrdealsOwn) {
  const auto state = partition_chains().parse(R"(*filter
:ORDEAL_IN - [0:0]
:ORDEAL_TRY - [0:0]
[3:180] -A ORDEAL_IN -p tcp -m tcp --dport 22 -m comment --comment "ordeal::ssh" -j RETURN
[0:0] -A ORDEAL_TRY -i lo -m comment --comment "ordeal::ssh" -j RETURN
COMMIT
)");
  ASSERT_TRUE(state.ok());
  EXPECT_THAT(chain_state(*state).strange, ::testing::IsEmpty());
  EXPECT_EQ(state->at(kTrialChainName).ssh_rules, 1U);
}

}  // namespace
}  // namespace ordeal::agent
