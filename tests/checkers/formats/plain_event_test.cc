// The fast readers of plain events say what the general readers say, on random texts that are nearly plain.

#include "checkers/formats/edn.h"
#include "checkers/formats/edn_event.h"
#include "checkers/formats/json_event.h"
#include "checkers/formats/jsonl.h"
#include "checkers/formats/jsonl_table.h"
#include "checkers/micro_op.h"
#include "checkers/same_text.h"
#include "common/prng.h"
#include "tests/checkers/fuzz_range.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

constexpr std::uint64_t kPlainSeed = 20270103;

/// Writes histories in either syntax. Each has its own habits, so that many need no repair and have no error.
class TextMaker {
 public:
  TextMaker(Rng rng, bool edn) : rng_(rng), edn_(edn) {}

  std::string history() {
    const std::string newline = one_of({"\n", "\n", "\r\n", " \n\n"});
    std::string text;
    for (std::int64_t events = rng_.between(1, 8); events > 0; --events) text += event() + newline;
    if (edn_ && rng_.chance(1, 3)) text = "[" + text + "]";
    if (rng_.chance(1, 8)) text.pop_back();
    if (rng_.chance(1, 4)) damage(text);
    return text;
  }

 private:
  std::string one_of(std::initializer_list<const char*> texts) {
    return texts.begin()[rng_.below(texts.size())];
  }
  bool is_odd() { return rng_.chance(oddity_, 30); }
  [[nodiscard]] std::string word(const std::string& name) const {
    return edn_ ? ":" + name : '"' + name + '"';
  }
  [[nodiscard]] std::string nil() const { return edn_ ? "nil" : "null"; }
  [[nodiscard]] std::string list(const std::vector<std::string>& items) const {
    return fmt::format("[{}]", fmt::join(items, edn_ ? " " : comma_));
  }

  std::string number() {
    if (is_odd()) {
      return one_of({"-0", "007", "1.5", "1e3", "2N", "+1", "-", "1/2", "9223372036854775807",
                     "9223372036854775808", "-9223372036854775808", "18446744073709551617",
                     "1000000000000000000000000001"});
    }
    std::string digits = std::to_string(rng_.between(1, 9));
    for (std::uint64_t more = rng_.below(19); more > 0; --more) digits += std::to_string(rng_.below(10));
    return is_odd() ? "-" + digits : digits;
  }
  std::string scalar() {
    if (is_odd())
      return one_of({"true", "nils", "\"a\\n\"", "\"\xc3\xa4\"", "\":x\"", "\"\"", "[]", "::x", "\"\x7f\""});
    if (rng_.chance(1, 3)) return number();
    return rng_.chance(1, 3) ? nil() : word(one_of({"x", "y", "a-longer/name", "a-name-of-more-than-16"}));
  }
  std::string value() {
    switch (is_odd() ? rng_.below(6) : shape_) {
      case 0:
        return list({scalar(), scalar()});
      case 1:
        return list({scalar(), list({scalar(), scalar()})});
      case 2:
        return list({list({word("r"), "1", scalar()}),
                     is_odd() ? list({word("r"), "2"}) : list({word("w"), "2", "3"})});
      case 3:
        return list({scalar(), scalar(), scalar()});
      default:
        return scalar();
    }
  }

  std::string event() {
    std::vector<std::string> members;
    const auto add = [&](const std::string& name, const std::string& text) {
      if (is_odd() && rng_.chance(1, 4)) return;
      members.push_back(word(name) + colon_ + (is_odd() && rng_.chance(1, 4) ? value() : text));
    };
    if (indexed_) add("index", std::to_string(index_));
    index_ += edn_ && is_odd() ? rng_.between(-1, 3) : 1;
    time_ += is_odd() ? -5 : rng_.between(0, 9);
    if (timed_) add("time", std::to_string(time_));
    add("process", rng_.chance(1, 6) ? word("nemesis") : std::to_string(rng_.below(3)));
    add("type", word(one_of({"invoke", "invoke", "ok", "fail", "info"})));
    add("f", word(is_odd() ? "delete" : shape_ == 2 && !is_odd() ? "txn" : one_of({"read", "write", "cas"})));
    if (keyed_) add("key", scalar());
    add("value", value());
    if (rng_.chance(1, 6)) add("error", is_odd() ? scalar() : word("mismatch"));
    const std::string own = edn_ ? "ordeal/" : "";
    if (rng_.chance(1, 6)) add(own + "node", is_odd() ? "\"n0\"" : "\"n3\"");
    if (rng_.chance(1, 4)) add(own + one_of({"intended", "session", "version", "attempt"}), number());
    if (rng_.chance(1, 6)) add(is_odd() ? one_of({"time", "source-index", "types"}) : "seen", scalar());
    if (shuffled_ && !members.empty()) std::swap(members.front(), members[rng_.below(members.size())]);
    return fmt::format("{}{{{}}}", edn_ && is_odd() ? "#jepsen.history.Op" : "", fmt::join(members, comma_));
  }

  void damage(std::string& text) {
    constexpr std::string_view kBytes = "\"\\{}[](),:;#_^/09-.e \n\r\t\x01\xff";
    const std::size_t at = rng_.below(text.size());
    text.replace(at, rng_.below(3), rng_.below(2), kBytes[rng_.below(kBytes.size())]);
  }

  Rng rng_;
  const bool edn_;
  const std::uint64_t oddity_ = rng_.below(3);
  const std::uint64_t shape_ = rng_.below(7);
  const bool indexed_ = !edn_ || rng_.chance(1, 2);
  const bool timed_ = !edn_ || rng_.chance(3, 4);
  const bool keyed_ = rng_.chance(edn_ ? 1 : 3, 4);
  const bool shuffled_ = rng_.chance(1, 3);
  const std::string colon_ = edn_ ? " " : one_of({":", ":", ":", ": ", " :\t"});
  const std::string comma_ = edn_ ? one_of({", ", ", ", " ", ",\n "}) : one_of({",", ",", ",", ", "});
  std::int64_t index_ = 0;
  std::int64_t time_ = 0;
};

/// Equal cells show that both have filled their pools in the same order.
void expect_same_table(const HistoryTable& fast, const History& slow) {
  HistoryTable table;
  for (const Op& op : slow) ASSERT_TRUE(add_numbered(op, table).ok());
  ASSERT_EQ(print_jsonl(fast.to_history()), print_jsonl(table.to_history()));
  for (std::size_t i = 0; i < table.size(); ++i) {
    EXPECT_EQ(fast.key(i).bits, table.key(i).bits);
    EXPECT_EQ(fast.value(i).bits, table.value(i).bits);
  }
}

template <class T>
std::string message_of(const Result<T>& result) {
  return result.ok() ? "" : result.error().message;
}

enum class EdnOutcome : std::uint8_t { kRefused, kComplete, kRepaired };

EdnOutcome expect_same_edn(const std::string& text, EdnValues values) {
  const Result<ParsedHistory> slow = parse_edn_history(text, values);
  Result<std::optional<ForeignTable>> read = parse_edn_table(text, values);
  if (read.ok() && read->value().needs_repairs()) {
    const Result<ParsedHistory> fast = std::move(read->value()).repair();
    EXPECT_EQ(message_of(fast), message_of(slow));
    EXPECT_TRUE(!fast.ok() || !slow.ok() || (fast->history == slow->history && fast->notes == slow->notes));
    return EdnOutcome::kRepaired;
  }
  EXPECT_EQ(message_of(read), message_of(slow));
  if (!read.ok() || !slow.ok()) return EdnOutcome::kRefused;
  EXPECT_TRUE(slow->notes.empty());
  expect_same_table(read->value().table(), slow->history);
  return EdnOutcome::kComplete;
}

TEST(PlainEvents, InEdnAreReadAsTheGeneralReaderReadsThem) {
  const testing::FuzzRange range = testing::fuzz_range(kPlainSeed, 30'000);
  std::map<EdnOutcome, std::uint64_t> outcomes;
  for (std::uint64_t i = 0; i < range.histories && !HasFailure(); ++i) {
    const std::string text = TextMaker(Rng(range.seed).split("edn", i), true).history();
    SCOPED_TRACE(fmt::format("seed {}, history {}:\n{}", range.seed, i, text));
    ++outcomes[expect_same_edn(text, i % 8 == 0 ? EdnValues::kIndependent : EdnValues::kPlain)];
  }
  for (const EdnOutcome outcome : {EdnOutcome::kRefused, EdnOutcome::kComplete, EdnOutcome::kRepaired})
    EXPECT_GE(outcomes[outcome], range.histories / 10);
}

Result<ParsedTable> read_in_pieces(std::string_view text, std::size_t size) {
  JsonlTableReader reader;
  for (std::size_t at = 0; at < text.size(); at += size) {
    // A copy, so that a sanitizer sees a read beyond the piece.
    const std::string_view piece = text.substr(at, size);
    const std::vector<char> copy(piece.begin(), piece.end());
    if (Status fed = reader.feed({copy.data(), copy.size()}); !fed.ok()) return fed.error();
  }
  return std::move(reader).finish();
}

TEST(PlainEvents, InJsonAreReadAsTheGeneralReaderReadsThem) {
  const testing::FuzzRange range = testing::fuzz_range(kPlainSeed, 30'000);
  std::uint64_t accepted = 0;
  for (std::uint64_t i = 0; i < range.histories && !HasFailure(); ++i) {
    const std::string text = TextMaker(Rng(range.seed).split("json", i), false).history();
    SCOPED_TRACE(fmt::format("seed {}, history {}:\n{}", range.seed, i, text));
    const Result<ParsedHistory> slow = parse_jsonl(text);
    const Result<ParsedTable> fast = read_in_pieces(text, 1 + i % 700);
    // Only the reader of columns looks at the index, and completes reads.
    if (message_of(fast).find("its index is") != std::string::npos) continue;
    ASSERT_EQ(message_of(fast), message_of(slow));
    if (!fast.ok() || std::ranges::count(fast->notes, kShortReadsNote) > 0) continue;
    EXPECT_EQ(fast->notes, slow->notes);
    expect_same_table(fast->table, slow->history);
    ++accepted;
  }
  EXPECT_GE(accepted, range.histories / 4);
}

TEST(PlainEvents, IncludeWhatOrdealPythonAndJepsenWrite) {
  const std::string lines =
      R"({"index":0,"time":1767225600000000000,"process":3,"type":"invoke","f":"cas","key":"x","value":[1,"a"],"node":"n1"})"
      "\n"
      R"({"type": "ok", "f": "read", "value": null, "process": 3, "time": 5, "index": 1})"
      "\r\n";
  HistoryTable table;
  EXPECT_EQ(add_plain_lines(lines + "{\"ind", 0, table), lines.size());
  PlainEvent event;
  for (const std::string text :
       {"{:index 0, :time 5, :type :invoke, :process 3, :f :cas, :value [7 [1 2]]}",
        "#jepsen.history.Op{:process 3 :type :info :f :read :value nil :error :timeout}"})
    EXPECT_EQ(parse_plain_edn(text + "\n{", event), text.size());
}

TEST(PlainEvents, InEdnKeepAnIndexWithGapsAsTheirNumber) {
  Result<std::optional<ForeignTable>> read =
      parse_edn_table("{:index 4, :process 0, :type :invoke, :f :write, :value 1}", EdnValues::kPlain);
  EXPECT_EQ(read->value().table().number(0), 4U);
}

TEST(SameText, SeesADifferenceInAnyByte) {
  for (std::string text; text.size() < 20; text += 'a') {
    EXPECT_TRUE(same_text(text, std::string(text)));
    EXPECT_FALSE(same_text(text, text + 'a'));
    for (std::size_t i = 0; i < text.size(); ++i)
      EXPECT_FALSE(same_text(text, std::string(text).replace(i, 1, "b")));
  }
}

}  // namespace
}  // namespace ordeal
