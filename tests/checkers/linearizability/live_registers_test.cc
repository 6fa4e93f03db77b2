// The live checker says the same as the checker of whole histories, at the first event from which on that one
// says it.

#include "checkers/linearizability/live_registers.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "checkers/formats/jsonl.h"
#include "checkers/linearizability/linearizable.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/linearizability/random_history.h"

namespace ordeal::testing {
namespace {

constexpr std::int64_t kProcessesOfAKey = 1'000'000;

/// Histories of one register each, dealt into one, each under a key and processes of its own.
History deal(std::vector<History> registers, Rng& rng) {
  History history;
  std::vector<std::size_t> next(registers.size());
  std::vector<std::size_t> left(registers.size());
  for (std::size_t i = 0; i < left.size(); ++i) left[i] = i;
  while (!left.empty()) {
    const std::size_t chosen = rng.below(left.size());
    const std::size_t key = left[chosen];
    if (next[key] == registers[key].size()) {
      left.erase(left.begin() + static_cast<std::ptrdiff_t>(chosen));
      continue;
    }
    Op op = std::move(registers[key][next[key]++]);
    op.index = static_cast<std::int64_t>(history.size());
    op.time = nanoseconds(op.index);
    op.process = ProcessId(op.process.value() + static_cast<std::int64_t>(key) * kProcessesOfAKey);
    op.key = static_cast<std::int64_t>(key);
    // That something else was there, and not what, is beyond the live checker.
    if (op.error == "mismatch" && !op.extra.contains("seen")) op.error = "refused";
    history.push_back(std::move(op));
  }
  return history;
}

std::optional<std::int64_t> by_cutting(const History& history) {
  const auto invalid_after = [&](const Op& last) {
    const History part(history.begin(), history.begin() + last.index + 1);
    const Finding finding = make_linearizable_register_checker()->check(HistoryTable(part), Budget{});
    EXPECT_NE(finding.verdict, Verdict::kUnknown);
    return finding.verdict == Verdict::kInvalid;
  };
  const auto first = std::partition_point(history.begin(), history.end(),
                                          [&](const Op& last) { return !invalid_after(last); });
  return first == history.end() ? std::nullopt : std::optional(first->index);
}

/// Each key is retired with its last invocation, as a workload does it.
std::optional<std::int64_t> live(const History& history, bool has_deletes = false) {
  std::map<Value, std::int64_t> last;
  for (const Op& op : history) {
    if (op.type == OpType::kInvoke) last[op.key] = op.index;
  }
  LiveRegisters registers(has_deletes);
  for (const Op& op : history) {
    registers.take(op);
    if (last[op.key] == op.index) registers.retire(op.key);
  }
  if (!registers.violation()) return std::nullopt;
  return registers.violation()->answer.index;
}

void compare_with_cutting(const FuzzRange& range, std::uint32_t operations_max, std::uint32_t processes_max,
                          int lies) {
  std::uint64_t invalid = 0;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    const std::uint32_t lies_of_16 = rng.chance(1, 2) ? static_cast<std::uint32_t>(rng.between(0, lies)) : 0;
    std::vector<History> registers;
    for (std::int64_t key = rng.between(1, 4); key > 0; --key) {
      registers.push_back(
          random_history(rng, {.processes = static_cast<std::uint32_t>(rng.between(1, processes_max)),
                               .operations = static_cast<std::uint32_t>(rng.between(2, operations_max)),
                               .values = 0,
                               .unknown_of_16 = static_cast<std::uint32_t>(rng.between(0, 4)),
                               .lies_of_16 = lies_of_16,
                               .failed_cas_sees = true}));
    }
    const History history = deal(std::move(registers), rng);
    const std::optional<std::int64_t> expected = by_cutting(history);
    ASSERT_EQ(live(history), expected) << "seed " << range.seed << ", history " << i << '\n'
                                       << print_jsonl(history);
    if (expected) ++invalid;
  }
  EXPECT_GT(invalid, range.histories / 8);
  EXPECT_LT(invalid, range.histories * 7 / 8);
}

TEST(LiveRegisters, AgreeWithTheWholeCheckOnSmallHistories) {
  compare_with_cutting(fuzz_range(20261217), 8, 4, 4);
}

/// Turns about a third of the plain writes into deletes, by replacing their values wherever they occur.
History with_deletes(History history, Rng& rng) {
  std::set<Value> deleted;
  for (const Op& op : history) {
    if (op.type == OpType::kInvoke && op.f == "write" && rng.chance(1, 3)) deleted.insert(op.value);
  }
  const auto blank = [&](Value& value) { value = deleted.contains(value) ? Value() : value; };
  for (Op& op : history) {
    blank(op.value.as_list() != nullptr ? op.value.as_list()->front() : op.value);
    if (op.extra.contains("seen")) blank(op.extra.at("seen"));
  }
  return history;
}

TEST(LiveRegisters, WithDeletesAccuseOnlyWhatTheWholeCheckDoes) {
  const FuzzRange range = fuzz_range(20270105, 4'000);
  std::uint64_t wrong = 0;
  std::uint64_t found = 0;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    History made = random_history(rng, {.processes = static_cast<std::uint32_t>(rng.between(1, 4)),
                                        .operations = static_cast<std::uint32_t>(rng.between(2, 30)),
                                        .values = 0,
                                        .unknown_of_16 = static_cast<std::uint32_t>(rng.between(0, 4)),
                                        .lies_of_16 = static_cast<std::uint32_t>(rng.between(0, 2)),
                                        .failed_cas_sees = true});
    const History history = with_deletes(deal({std::move(made)}, rng), rng);
    const std::optional<std::int64_t> first = by_cutting(history);
    const std::optional<std::int64_t> accused = live(history, /*has_deletes=*/true);
    ASSERT_TRUE(!accused || (first && *first <= *accused)) << "history " << i << '\n' << print_jsonl(history);
    wrong += first ? 1 : 0;
    found += accused ? 1 : 0;
  }
  EXPECT_GT(wrong, range.histories / 20);
  EXPECT_GT(found, wrong / 2);
}

TEST(LiveRegisters, AgreeWithTheWholeCheckOnLongHistories) {
  compare_with_cutting(fuzz_range(20261218, 100), 600, 8, 1);
}

class Recording {
 public:
  void invoke(std::int64_t process, std::string f, const Value& value = {}) {
    Op op;
    op.process = ProcessId(process);
    op.f = std::move(f);
    op.key = "r1";
    op.value = value;
    open_[process] = op;
    add(op);
  }
  void ok(std::int64_t process, const Value& value = {}) {
    Op op = open_.at(process);
    op.type = OpType::kOk;
    if (op.f == "read") op.value = value;
    add(op);
  }
  void does(std::string f, const Value& value) {
    invoke(0, f, f == "read" ? Value() : value);
    ok(0, value);
  }
  [[nodiscard]] std::string said() const {
    return registers_.violation() ? to_text(*registers_.violation()) : "nothing";
  }
  [[nodiscard]] const LiveRegisters& registers() const { return registers_; }

 private:
  void add(Op op) {
    op.index = index_++;
    op.time = milliseconds(2000 + op.index);
    registers_.take(op);
  }

  std::int64_t index_ = 0;
  std::map<std::int64_t, Op> open_;
  LiveRegisters registers_;
};

TEST(LiveRegisters, SayWhatIsWrongWhereAndWhen) {
  Recording stale;
  stale.does("write", "a");
  stale.does("write", "b");
  EXPECT_EQ(stale.said(), "nothing");
  stale.does("read", "a");
  EXPECT_EQ(stale.said(), "2.005s: stale read of key r1");
  EXPECT_EQ(stale.registers().violation()->invoke, 4);
  EXPECT_EQ(stale.registers().violation()->answer.value, Value("a"));

  Recording lost;
  lost.does("write", "a");
  lost.does("cas", Value::List{"a", "b"});
  lost.does("cas", Value::List{"a", "c"});
  EXPECT_EQ(lost.said(), "2.005s: lost update of key r1");

  Recording invented;
  invented.does("read", "a value of more than eight bytes");
  EXPECT_EQ(invented.said(), "2.001s: read of a stale or never-written value of key r1");
}

TEST(LiveRegisters, TellEqualWordsOfDifferentKindsApart) {
  Recording numbers;
  numbers.does("write", 5);
  numbers.does("read", 5);
  EXPECT_EQ(numbers.said(), "nothing");
  numbers.does("read", "5");
  EXPECT_NE(numbers.said(), "nothing");
}

TEST(LiveRegisters, TellLongListsApartByTheirEnds) {
  Value::List first(1000, "element");
  Value::List second = first;
  second.back() = "another";
  Recording lists;
  lists.does("write", first);
  lists.does("write", second);
  lists.does("read", first);
  EXPECT_EQ(lists.said(), "2.005s: stale read of key r1");
}

// A workload goes on for ever with fresh keys and processes.
TEST(LiveRegisters, ForgetKeysThatAreRetired) {
  LiveRegisters registers;
  std::int64_t index = 0;
  std::uint64_t early = 0;
  for (int key = 0; key < 2'000; ++key) {
    for (int i = 0; i < 100; ++i) {
      Op op;
      op.index = index++;
      op.process = ProcessId(key * 100 + i);
      op.f = "write";
      op.key = key;
      op.value = i;
      registers.take(op);
      op.index = index++;
      op.type = i % 50 == 0 ? OpType::kInfo : OpType::kOk;
      registers.take(op);
    }
    registers.retire(key);
    if (key == 0) early = registers.bytes();
  }
  EXPECT_FALSE(registers.violation());
  EXPECT_EQ(registers.bytes(), early);
}

}  // namespace
}  // namespace ordeal::testing
