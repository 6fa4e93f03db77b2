#include "checkers/formats/cobra.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "common/prng.h"
#include "tests/checkers/formats/bytes_builder.h"
#include "tests/checkers/formats/table_text.h"

namespace ordeal {
namespace {

using testing::BytesBuilder;
using ::testing::ElementsAre;
using testing::table_text;

constexpr std::uint64_t kInitWrite = 0xbebeebee;
constexpr std::uint64_t kNullWrite = 0xdeadbeef;

BytesBuilder& cobra_read(BytesBuilder& bytes, std::uint64_t write, std::uint64_t key) {
  return bytes.byte('R').big(write).big(write).big(key).big(77);
}
BytesBuilder& cobra_write(BytesBuilder& bytes, std::uint64_t write, std::uint64_t key) {
  return bytes.byte('W').big(write).big(key).big(77);
}

std::string cobra_error(std::string_view bytes) {
  const NamedBytes file{.name = "T0.log", .bytes = bytes};
  const Result<ParsedTransactions> parsed = parse_cobra({&file, 1});
  return parsed.ok() ? "no error" : parsed.error().message;
}

TEST(Cobra, ReadsALogForEachSession) {
  BytesBuilder first;
  cobra_write(cobra_read(first.byte('S').big(1), kInitWrite, 5), 100, 5).byte('C').big(1);
  cobra_read(first.byte('S').big(2), kNullWrite, UINT64_MAX).byte('C').big(2);
  BytesBuilder second;
  cobra_read(second.byte('S').big(3), 100, 5).byte('C').big(3);
  const std::vector<NamedBytes> files = {{.name = "T0.debug", .bytes = "what"},
                                         {.name = "T0.log", .bytes = first.bytes()},
                                         {.name = "T1.log", .bytes = second.bytes()}};
  const auto parsed = parse_cobra(files);
  ASSERT_TRUE(parsed.ok()) << parsed.error().message;
  EXPECT_EQ(table_text(parsed->table),
            "0 committed: r 5 nil, w 5 100\n"
            "0 committed: r -1 nil\n"
            "1 committed: r 5 100\n");
  EXPECT_EQ(parsed->table.session_name(1), Value("T1.log"));
  EXPECT_THAT(parsed->notes, ElementsAre("1 files were skipped because their names do not end in .log"));
}

TEST(Cobra, BeginsAndCommitsMayHaveTimes) {
  constexpr std::uint64_t kTime = 1'600'000'000'000'000'000;
  BytesBuilder bytes;
  cobra_write(bytes.byte('S').big(1).big(kTime), 100, 5).byte('C').big(1).big(kTime + 1);
  cobra_read(bytes.byte('S').big(2).big(kTime + 2), 100, 5).byte('C').big(2).big(kTime + 3);
  const NamedBytes file{.name = "T0.log", .bytes = bytes.bytes()};
  const auto parsed = parse_cobra({&file, 1});
  ASSERT_TRUE(parsed.ok()) << parsed.error().message;
  EXPECT_EQ(table_text(parsed->table),
            "0 committed: w 5 100\n"
            "0 committed: r 5 100\n");
  const std::string cut = bytes.bytes().substr(0, bytes.bytes().size() - 3);
  EXPECT_THAT(cobra_error(cut), ::testing::HasSubstr("an 8-byte timestamp"));
}

TEST(Cobra, ANumberThatIsWrittenIsNoInitialValue) {
  BytesBuilder bytes;
  cobra_read(cobra_read(bytes.byte('S').big(1), kNullWrite, 5), kNullWrite, 6).byte('C').big(1);
  cobra_write(bytes.byte('S').big(2), kNullWrite, 5).byte('C').big(2);
  const NamedBytes file{.name = "T0.log", .bytes = bytes.bytes()};
  const auto parsed = parse_cobra({&file, 1});
  ASSERT_TRUE(parsed.ok()) << parsed.error().message;
  EXPECT_EQ(table_text(parsed->table),
            "0 committed: r 5 3735928559, r 6 nil\n"
            "0 committed: w 5 3735928559\n");
}

TEST(Cobra, SaysWhatItLeavesOutAndWhatIsOpen) {
  BytesBuilder bytes;
  cobra_read(bytes.byte('S').big(1), 0xabcdefab, 5);
  cobra_write(bytes, 100, 5);
  const NamedBytes file{.name = "T0.log", .bytes = bytes.bytes()};
  const auto parsed = parse_cobra({&file, 1});
  ASSERT_TRUE(parsed.ok()) << parsed.error().message;
  EXPECT_EQ(table_text(parsed->table), "0 unknown: w 5 100\n");
  EXPECT_THAT(
      parsed->notes,
      ElementsAre("1 reads were left out because they saw Cobra's deletes or garbage collection",
                  "1 transactions have no commit at the end of their logs, so their outcome is unknown"));
}

TEST(Cobra, NamesTheFileTheByteAndWhatWasExpected) {
  EXPECT_EQ(cobra_error("X"), "byte 0: expected S, W, R or C, found 58");
  EXPECT_EQ(cobra_error("W"), "byte 0: expected S, which begins a transaction, found 57");
  EXPECT_EQ(cobra_error("S123"), "byte 1: expected an 8-byte transaction number, found 31 32 33");
  BytesBuilder twice;
  twice.byte('S').big(1).byte('S').big(2);
  EXPECT_EQ(cobra_error(twice.bytes()),
            "byte 9: expected W, R or C within a transaction, found 53 00 00 00 00 00 00 00");
  BytesBuilder other;
  other.byte('S').big(1).byte('C').big(2);
  EXPECT_EQ(cobra_error(other.bytes()),
            "byte 10: expected the number of the open transaction, 1, found 00 00 00 00 00 00 00 02");
  BytesBuilder cut;
  cut.byte('S').big(1).byte('R').big(1).big(2).big(3);
  EXPECT_EQ(cobra_error(cut.bytes()),
            "byte 34: expected the four 8-byte numbers of a read, found the end of the file");
  const std::vector<NamedBytes> files = {{.name = "T0.log", .bytes = ""}, {.name = "T1.log", .bytes = "X"}};
  EXPECT_EQ(parse_cobra(files).error().message, "T1.log: byte 0: expected S, W, R or C, found 58");
}

std::vector<NamedBytes> views_of(const PrintedHistory& printed) {
  std::vector<NamedBytes> files;
  for (const PrintedFile& file : printed.files) files.push_back({.name = file.name, .bytes = file.text});
  return files;
}

TEST(Cobra, PrintsALogForEachSession) {
  TransactionTableBuilder builder;
  const std::uint32_t first = builder.begin(builder.session(7), TransactionOutcome::kCommitted, 0);
  builder.add(first, {.write = false, .key = builder.key(5), .value = kInitialCode});
  builder.add(first, {.write = true, .key = builder.key(5), .value = builder.value(9)});
  const std::uint32_t second = builder.begin(builder.session(8), TransactionOutcome::kCommitted, 0);
  builder.add(second, {.write = false, .key = builder.key(5), .value = builder.value(9)});
  const auto printed = print_cobra(*std::move(builder).finish());
  ASSERT_TRUE(printed.ok()) << printed.error().message;
  ASSERT_EQ(printed->files.size(), 2U);
  const std::uint64_t write = (std::uint64_t{1} << 32) + 1;
  BytesBuilder bytes;
  bytes.byte('S').big(1).byte('R').big(kInitWrite).big(kInitWrite).big(5).big(0);
  bytes.byte('W').big(write).big(5).big(9).byte('C').big(1);
  EXPECT_EQ(printed->files[0].name, "T0.log");
  EXPECT_EQ(printed->files[0].text, bytes.bytes());
  BytesBuilder other;
  other.byte('S').big(2).byte('R').big(1).big(write).big(5).big(9).byte('C').big(2);
  EXPECT_EQ(printed->files[1].text, other.bytes());
}

/// Each read has the access that wrote what it found, by position; -1 for the beginning and -2 for nobody.
std::string who_read_from_whom(const TransactionTable& table) {
  std::map<std::pair<KeyIndex, ValueCode>, int> writes;
  std::string out;
  for (const bool write : {true, false}) {
    for (std::uint32_t i = 0; i < table.access_count(); ++i) {
      const Access access = table.access(i);
      if (access.write != write) continue;
      out += (write ? "w " : "r ") + to_text(table.key_name(access.key));
      if (write) {
        writes.emplace(std::pair(access.key, access.value), static_cast<int>(i));
      } else {
        const auto writer = writes.find({access.key, access.value});
        out += " " + std::to_string(access.value == kInitialCode ? -1
                                    : writer == writes.end()     ? -2
                                                                 : writer->second);
      }
      out += '\n';
    }
  }
  return out;
}

TEST(Cobra, WhatWasPrintedIsReadBackAsTheSame) {
  constexpr std::uint64_t kSeed = 27;
  Rng rng(kSeed);
  for (int i = 0; i < 500; ++i) {
    TransactionTableBuilder builder;
    std::int64_t written = 0;
    for (std::uint64_t n = rng.between(1, 8); n > 0; --n) {
      const std::uint32_t t = builder.begin(builder.session(static_cast<std::int64_t>(rng.below(3))),
                                            TransactionOutcome::kCommitted, 0);
      for (std::uint64_t a = rng.between(1, 3); a > 0; --a) {
        const bool write = rng.chance(1, 2);
        const std::int64_t value = write ? ++written : static_cast<std::int64_t>(rng.below(9));
        builder.add(t, {.write = write,
                        .key = builder.key(static_cast<std::int64_t>(rng.below(3))),
                        .value = value == 0 ? kInitialCode : builder.value(value)});
      }
    }
    const auto table = std::move(builder).finish();
    const auto printed = print_cobra(*table);
    ASSERT_TRUE(printed.ok()) << printed.error().message << ", seed " << kSeed;
    const auto again = parse_cobra(views_of(*printed));
    ASSERT_TRUE(again.ok()) << again.error().message << ", seed " << kSeed;
    ASSERT_EQ(who_read_from_whom(again->table), who_read_from_whom(*table)) << "seed " << kSeed;
    ASSERT_EQ(again->table.transaction_count(), table->transaction_count()) << "seed " << kSeed;
  }
}

TEST(Cobra, RefusesToPrintAValueThatWasWrittenTwice) {
  TransactionTableBuilder builder;
  const std::uint32_t t = builder.begin(builder.session(0), TransactionOutcome::kCommitted, 0);
  for (int i = 0; i < 2; ++i)
    builder.add(t, {.write = true, .key = builder.key(5), .value = builder.value(9)});
  const auto printed = print_cobra(*std::move(builder).finish());
  ASSERT_FALSE(printed.ok());
  EXPECT_THAT(printed.error().message, ::testing::HasSubstr("writes 9 to 5, as another write did"));
}

}  // namespace
}  // namespace ordeal
