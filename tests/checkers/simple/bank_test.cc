// The checkers of a bank: the total of each read, and the final balances.

#include "checkers/simple/bank.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/simple/told_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

TEST(Bank, DoesNotCallAFractionMissing) {
  HistoryBuilder history;
  does(history, 0, "read", {}, Value::Map{{"a", 0.5}, {"b", 0.5}});
  const Finding finding = make_bank_checker({})->check(history.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("balances must be integers"));
}

TEST(Bank, NamesReadsOfNoMoment) {
  const auto balances = [](int a, int b) { return Value(Value::Map{{"a", a}, {"b", b}}); };
  HistoryBuilder history;
  does(history, 0, "read", {}, balances(6, 4));
  does(history, 0, "transfer", {}, {});
  does(history, 0, "read", {}, balances(9, 1));
  EXPECT_EQ(make_bank_checker({})->check(history.history(), {}).verdict, Verdict::kValid);
  EXPECT_EQ(make_bank_checker({.total = 11})->check(history.history(), {}).verdict, Verdict::kInvalid);
  const std::size_t wrong = does(history, 0, "read", {}, balances(9, 4));
  does(history, 0, "read", {}, balances(11, -1));
  does(history, 0, "read", {}, Value::Map{{"a", 10}});
  does(history, 0, "read", {}, Value::Map{{"a", 10}, {"b", Value()}});
  const Finding finding = make_bank_checker({})->check(history.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  for (const char* name : {"wrong-total", "negative-balance", "missing-balance", "other-accounts"}) {
    EXPECT_EQ(figure(finding, name), 1) << name;
  }
  EXPECT_EQ(finding.witnesses.front().stuck.at(0).invoke, wrong) << "the first in time";
  EXPECT_EQ(make_bank_checker({.total = {}, .negative_balances = true})
                ->check(history.history(), {})
                .details.find("negative-balance")
                ->as_int()[0],
            0);
}

/// Account 0 has sent 30 to account 1, and perhaps 5 more.
Finding check_final_balances(const Value& balances, bool marked = true, bool overdue = false) {
  const auto transfer = [](int amount) { return Value::Map{{"from", 0}, {"to", 1}, {"amount", amount}}; };
  HistoryBuilder history;
  does(history, 0, "transfer", transfer(30), transfer(30));
  history.invoke(0, "transfer", transfer(9));
  history.fail(0, "mismatch");
  history.invoke(0, "transfer", transfer(5));
  history.info(0);
  // Only a node's last final read counts.
  for (const Value& read : {Value(Value::List{100, 100}), balances}) {
    const std::size_t at = does(history, 1, "read", {}, read);
    if (marked) history[at].extra["final"] = true;
    if (overdue) history[at].extra["overdue"] = true;
  }
  return make_bank_transfers_checker({})->check(history.history(), {});
}

TEST(Bank, FinalBalancesAreWhatTheTransfersLeave) {
  EXPECT_EQ(check_final_balances(Value(Value::List{70, 130})).verdict, Verdict::kValid);
  EXPECT_EQ(check_final_balances(Value::Map{{"0", 65}, {"1", 135}}).verdict, Verdict::kValid);
  EXPECT_EQ(check_final_balances(Value(Value::List{61, 139})).verdict, Verdict::kInvalid);
  EXPECT_THAT(check_final_balances(Value(Value::List{100, 100})).why,
              HasSubstr("balance of 100 for account 0, but the transfers leave it with 65 to 70"));
  EXPECT_EQ(check_final_balances(Value(Value::List{Value(70)})).verdict, Verdict::kUnknown);
  EXPECT_EQ(check_final_balances(Value(Value::List{100, 100}), /*marked=*/false).verdict, Verdict::kValid);
}

TEST(Bank, ATransferOfUnknownOutcomeMustEndWhole) {
  const auto overdue = [](const Value& balances) { return check_final_balances(balances, true, true); };
  EXPECT_EQ(overdue(Value(Value::List{65, 135})).verdict, Verdict::kValid);
  EXPECT_THAT(overdue(Value(Value::List{65, 130})).why, HasSubstr("total is 5 too low"));
  EXPECT_THAT(overdue(Value(Value::List{70, 135})).why, HasSubstr("total is 5 too high"));
  const Finding early = check_final_balances(Value(Value::List{65, 130}));
  EXPECT_EQ(early.verdict, Verdict::kValid);
  EXPECT_EQ(early.unchecked.at(0).code, "transfers-halfway");
}

TEST(Bank, BalancesMayBeAList) {
  HistoryBuilder history;
  does(history, 0, "read", {}, Value::List{5, 6, 7});
  does(history, 0, "read", {}, Value::List{6, 5, 7});
  EXPECT_EQ(make_bank_checker({})->check(history.history(), {}).verdict, Verdict::kValid);
  does(history, 0, "read", {}, Value::List{6, 5, 6});
  const Finding finding = make_bank_checker({})->check(history.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why, HasSubstr("read a total of 17, expected 18"));
  does(history, 0, "read", {}, Value::Map{{"#set", Value::List{5, 6}}});
  EXPECT_EQ(make_bank_checker({})->check(history.history(), {}).verdict, Verdict::kInvalid);
}

TEST(Bank, OneWrongReadDoesNotAccuseTheOthers) {
  const auto balances = [](int a, int b) { return Value(Value::Map{{"a", a}, {"b", b}}); };
  HistoryBuilder history;
  const std::size_t poor = does(history, 0, "read", {}, balances(10, 9));
  const std::size_t short_of_one = does(history, 0, "read", {}, Value::Map{{"a", 20}});
  does(history, 0, "read", {}, balances(10, 10));
  does(history, 0, "read", {}, balances(9, 11));
  const Finding finding = make_bank_checker({})->check(history.history(), {});
  ASSERT_EQ(finding.witnesses.size(), 2U);
  EXPECT_EQ(finding.witnesses[0].stuck.at(0).invoke, poor);
  EXPECT_EQ(finding.witnesses[1].stuck.at(0).invoke, short_of_one);
}

TEST(Bank, WithoutReadsNothingIsKnown) {
  EXPECT_EQ(make_bank_checker({})->check(History(), {}).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace ordeal::testing
