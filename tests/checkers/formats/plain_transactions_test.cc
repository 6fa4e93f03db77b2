// Histories written as plain transactions: plume, awdit and dbcop.

#include "checkers/formats/plain_transactions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/formats/dbcop.h"
#include "checkers/formats/output_formats.h"
#include "checkers/formats/plume.h"
#include "tests/checkers/formats/table_text.h"
#include "tests/checkers/history_builder.h"

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using testing::HistoryBuilder;
using testing::table_text;

std::string printed(const Result<PrintedHistory>& result) {
  return result.ok() ? result->text : result.error().message;
}

TEST(PlainTransactions, WhatWasSeenOfTheUnknownCommitted) {
  HistoryBuilder history("x");
  history.invoke(1, "write", "a");
  history.info(1);
  history.invoke(2, "write", "b");
  history.info(2);
  history.read(3, "a");
  history.read(4, {});
  const auto plume = print_history(history.history(), OutputFormat::kPlume);
  ASSERT_TRUE(plume.ok()) << plume.error().message;
  EXPECT_EQ(plume->text, "w(1,1,0,0)\nw(1,2,1,-1)\nr(1,1,2,1)\nr(1,0,3,2)\n");
  EXPECT_THAT(plume->notes, ElementsAre("of 2 transactions with an unknown outcome, 1 were read from and "
                                        "count as committed. The rest count as aborted",
                                        "1 keys are numbered from 1", "2 values are numbered from 1"));
  const auto dbcop = print_history(history.history(), OutputFormat::kDbcop);
  ASSERT_TRUE(dbcop.ok()) << dbcop.error().message;
  EXPECT_EQ(table_text(parse_dbcop(dbcop->text)->table), table_text(parse_plume(plume->text)->table));
}

// Both formats keep 0 for the initial value.
TEST(PlainTransactions, ZeroIsAValueLikeOthers) {
  HistoryBuilder history(7);
  history.write(1, 0);
  history.read(2, 0);
  history.read(3, {});
  EXPECT_EQ(printed(print_history(history.history(), OutputFormat::kPlume)),
            "w(7,1,0,0)\nr(7,1,1,1)\nr(7,0,2,2)\n");
}

TEST(PlainTransactions, AwditHasThoseThatCommitted) {
  HistoryBuilder history("x");
  history.write(1, "a");
  history.invoke(2, "write", "b");
  history.info(2);
  history.read(3, "a");
  const auto awdit = print_history(history.history(), OutputFormat::kAwdit);
  ASSERT_TRUE(awdit.ok()) << awdit.error().message;
  EXPECT_EQ(awdit->text, "w 1 1\n=====\nr 1 1\n");
  EXPECT_THAT(awdit->notes,
              ElementsAre(HasSubstr("of 1 transactions with an unknown outcome, 0 were read from"),
                          "1 keys are numbered from 1", "2 values are numbered from 1",
                          "1 aborted transactions that were never read from were left out"));
}

TEST(PlainTransactions, SeveralDatabasesDoNotBecomeOne) {
  HistoryBuilder history("a database");
  history.invoke(1, "txn", Value::List{Value(Value::List{"w", "x", 1})});
  history.ok(1);
  for (const OutputFormat format : {OutputFormat::kPlume, OutputFormat::kDbcop})
    EXPECT_THAT(printed(print_history(history.history(), format)),
                HasSubstr("but this format holds only one database"));
}

TEST(OutputFormats, TransactionsWithoutTimesStaySo) {
  const auto parsed = parse_plume("w(1,10,0,0)\nr(1,10,1,1)\n");
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(printed(print_transactions(parsed->table, OutputFormat::kPlume)), "w(1,10,0,0)\nr(1,10,1,1)\n");
  EXPECT_EQ(
      printed(print_transactions(parsed->table, OutputFormat::kEdn)),
      "these transactions have no timestamps, so they can be converted only to plume, awdit, dbcop or cobra");
}

}  // namespace
}  // namespace ordeal
