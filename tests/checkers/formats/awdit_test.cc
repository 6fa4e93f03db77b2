#include "checkers/formats/awdit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/prng.h"
#include "tests/checkers/formats/table_text.h"

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using testing::table_text;

TransactionOutcome outcome_of(Rng& rng) {
  return rng.chance(1, 4) ? TransactionOutcome::kAborted : TransactionOutcome::kCommitted;
}

TEST(Awdit, ReadsSessionsAndTransactions) {
  const auto parsed = parse_awdit("w 1 2\nr 3 0\n-----\nw 1 4\n=====\nr 1 2\r\n");
  ASSERT_TRUE(parsed.ok()) << parsed.error().message;
  const TransactionTable& table = parsed->table;
  EXPECT_EQ(table.session_count(), 2U);
  ASSERT_EQ(table.transaction_count(), 3U);
  EXPECT_EQ(table.access_begin(1), 2U);
  EXPECT_EQ(table.access(1).value, kInitialCode);
  EXPECT_EQ(table.session_of(2), 1U);
}

TEST(Awdit, ZeroIsAValueOfTheKeysWhereItIsWritten) {
  const auto parsed = parse_awdit("r 1 0\nr 2 0\n=====\nw 1 0\n");
  ASSERT_TRUE(parsed.ok());
  EXPECT_NE(parsed->table.access(0).value, kInitialCode);
  EXPECT_EQ(parsed->table.access(0).value, parsed->table.access(2).value);
  EXPECT_EQ(parsed->table.access(1).value, kInitialCode);
}

TEST(Awdit, NamesTheLineAndWhatWasExpected) {
  for (const char* bad : {"x 1 2", "w 1", "w 1 2 3", "w a 2", "-", "--=--", "w 1 99999999999999999999"}) {
    const auto parsed = parse_awdit(std::string("w 1 2\n\n") + bad);
    ASSERT_FALSE(parsed.ok()) << bad;
    EXPECT_EQ(parsed.error().message,
              std::string(
                  "line 3: expected r KEY VALUE, w KEY VALUE, or a line of dashes or equal signs, found '") +
                  bad + "'");
  }
}

TEST(Awdit, PrintsWhatItReads) {
  const std::string text = "w 1 2\nr 3 0\n-----\nw 1 4\n=====\nr 1 2\n";
  const auto printed = print_awdit(parse_awdit(text)->table);
  ASSERT_TRUE(printed.ok()) << printed.error().message;
  EXPECT_EQ(printed->text, text);
  EXPECT_THAT(printed->notes, ElementsAre());
}

TEST(Awdit, WhatWasPrintedIsReadBackAsWhatCommitted) {
  constexpr std::uint64_t kSeed = 24;
  Rng rng(kSeed);
  for (int i = 0; i < 500; ++i) {
    TransactionTableBuilder all;
    TransactionTableBuilder committed;
    std::int64_t written = 0;
    for (std::int64_t s = 0; s < 3; ++s) {
      for (std::uint64_t n = rng.below(4); n > 0; --n) {
        const TransactionOutcome outcome = outcome_of(rng);
        const std::uint32_t t = all.begin(all.session(s), outcome, 0);
        const std::uint64_t accesses = rng.below(4);
        const bool kept = outcome == TransactionOutcome::kCommitted && accesses > 0;
        const std::uint32_t same = kept ? committed.begin(committed.session(s), outcome, 0) : 0;
        for (std::uint64_t a = 0; a < accesses; ++a) {
          const auto key = static_cast<std::int64_t>(rng.below(3));
          const bool write = rng.chance(1, 2);
          const Value value = write ? Value(++written) : Value();
          all.add(t, {.write = write, .key = all.key(key), .value = all.value(value)});
          if (kept)
            committed.add(same, {.write = write, .key = committed.key(key), .value = committed.value(value)});
        }
      }
    }
    const auto printed = print_awdit(*std::move(all).finish());
    ASSERT_TRUE(printed.ok()) << printed.error().message << ", seed " << kSeed;
    const auto again = parse_awdit(printed->text);
    ASSERT_TRUE(again.ok()) << again.error().message << ", seed " << kSeed;
    ASSERT_EQ(table_text(again->table), table_text(*std::move(committed).finish())) << "seed " << kSeed;
  }
}

/// Of one write in a transaction of this outcome, and of a read of it in another session.
std::string print_error(TransactionOutcome outcome, const Value& key, const Value& value) {
  TransactionTableBuilder builder;
  const std::uint32_t writer = builder.begin(builder.session(0), outcome, 0);
  builder.add(writer, {.write = true, .key = builder.key(key), .value = builder.value(value)});
  const std::uint32_t reader = builder.begin(builder.session(1), TransactionOutcome::kCommitted, 1);
  builder.add(reader, {.write = false, .key = builder.key(key), .value = builder.value(value)});
  const auto printed = print_awdit(*std::move(builder).finish());
  return printed.ok() ? "none" : printed.error().message;
}

TEST(Awdit, RefusesToPrintWhatItCannotSay) {
  EXPECT_EQ(print_error(TransactionOutcome::kCommitted, 1, 5), "none");
  EXPECT_THAT(print_error(TransactionOutcome::kAborted, 1, 5),
              HasSubstr("a value from an aborted transaction"));
  EXPECT_THAT(print_error(TransactionOutcome::kUnknown, 1, 5), HasSubstr("the outcome of T0"));
  EXPECT_THAT(print_error(TransactionOutcome::kCommitted, "x", 5), HasSubstr("key \"x\" is not an integer"));
  EXPECT_THAT(print_error(TransactionOutcome::kCommitted, 1, -5), HasSubstr("a negative key or value"));
  for (const Value& nothing : {Value(), Value(0)})
    EXPECT_THAT(print_error(TransactionOutcome::kCommitted, 1, nothing),
                HasSubstr("reserves 0 for the initial value"));
}

}  // namespace
}  // namespace ordeal
