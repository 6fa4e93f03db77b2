// A hard history is unknown when the budget ends, with the reason and the cost, and never valid.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/objects.h"
#include "common/prng.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/linearizability/random_history.h"

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

Budget steps(std::uint64_t max) {
  Budget budget;
  budget.steps_max = max;
  return budget;
}
Budget bytes(std::uint64_t max) {
  Budget budget;
  budget.bytes_max = max;
  return budget;
}

/// Fifty clients on one key with five values, and answers that are often wrong.
History hard_history() {
  Rng rng(99);
  History history = random_history(rng, {.processes = 50,
                                         .operations = 1'000,
                                         .values = 5,
                                         .unknown_of_16 = 0,
                                         .lies_of_16 = 0,
                                         .failed_cas_sees = false});
  // A last read of the initial value, which was written over, forces the search through everything.
  Op read;
  read.index = static_cast<std::int64_t>(history.size());
  read.time = history.back().time;
  read.process = ProcessId(1'000);
  read.f = "read";
  read.key = "x";
  history.push_back(read);
  read.index += 1;
  read.type = OpType::kOk;
  history.push_back(read);
  return history;
}

TEST(Budget, StepsEndInUnknownWithTheReason) {
  const Finding finding = make_linearizable_register_checker()->check(hard_history(), steps(20'000));
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("key \"x\": no verdict: the limit of 20000 states was reached"));
  EXPECT_THAT(finding.why, HasSubstr("1001 operations"));
  EXPECT_TRUE(finding.witnesses.empty());
  EXPECT_LE(*finding.details.find("states")->as_int(), 20'000);
}

// Whoever has to make the history easier needs to know where it is hard, and what it cost.
TEST(Budget, FiftyContendedClientsAreUnknownWithKeySegmentAndCost) {
  History history;
  // A quiet beginning is no part of the trouble.
  for (const OpType type : {OpType::kInvoke, OpType::kOk}) {
    Op read;
    read.process = ProcessId(2'000);
    read.type = type;
    read.f = "read";
    read.key = "x";
    history.push_back(read);
  }
  for (const Op& op : hard_history()) history.push_back(op);
  for (std::size_t i = 0; i < history.size(); ++i) history[i].index = static_cast<std::int64_t>(i);
  for (const Budget& budget : {steps(20'000), bytes(4 << 20)}) {
    const Finding finding = make_linearizable_register_checker()->check(history, budget);
    EXPECT_EQ(finding.verdict, Verdict::kUnknown);
    EXPECT_THAT(finding.why, HasSubstr("key \"x\": no verdict: the limit of "));
    const std::int64_t states = *finding.details.find("states")->as_int();
    const std::int64_t peak = *finding.details.find("bytes-peak")->as_int();
    EXPECT_THAT(finding.why, HasSubstr(fmt::format("({} states visited, {} bytes, ", states, peak)));
    EXPECT_LE(peak, 16 << 20);
    const std::string segment = "between operation ";
    const std::size_t at = finding.why.find(segment);
    ASSERT_NE(at, std::string::npos) << finding.why;
    std::istringstream words(finding.why.substr(at + segment.size()));
    std::size_t first = 0;
    std::size_t last = 0;
    std::string to;
    std::string operation;
    words >> first >> to >> operation >> last;
    EXPECT_GE(first, 2) << finding.why;
    EXPECT_LT(last, history.size()) << finding.why;
    EXPECT_LT(first, last) << finding.why;
  }
}

TEST(Budget, ALongWayIsNotStuck) {
  HistoryBuilder history;
  for (int i = 0; i < 100; ++i) history.write(0, i % 2);
  const Finding finding = make_linearizable_register_checker()->check(history.history(), steps(50));
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("The search reached p0 write 1"));
  EXPECT_THAT(finding.why, Not(HasSubstr("stuck")));
}

TEST(Budget, TheSameStepsGiveTheSameFinding) {
  const History history = hard_history();
  const Budget budget = steps(5'000);
  const Finding first = make_linearizable_register_checker()->check(history, budget);
  const Finding second = make_linearizable_register_checker()->check(history, budget);
  EXPECT_EQ(first.why, second.why);
  EXPECT_EQ(first.details, second.details);
}

TEST(Budget, BytesEndInUnknownWithTheReason) {
  const Finding finding = make_linearizable_register_checker()->check(hard_history(), bytes(1 << 20));
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("the limit of 1048576 bytes of memory was reached"));
  EXPECT_LE(*finding.details.find("bytes-peak")->as_int(), 4 << 20);  // A container may have doubled once.
}

/// One client that does all this, one after the other.
void expect_little_memory(const ObjectFactory& object, const HistoryBuilder& history) {
  const Finding finding = make_linearizable_checker(object)->check(history.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kValid) << finding.why;
  EXPECT_LT(*finding.details.find("bytes-peak")->as_int(), 16 << 20);
}

TEST(Budget, MemoryDoesNotGrowWithTheSquareOfTheLength) {
  constexpr std::int64_t kElements = 3'000;
  HistoryBuilder queue;
  HistoryBuilder set;
  HistoryBuilder registers;
  Value::List all;
  for (std::int64_t i = 0; i < kElements; ++i) {
    queue.invoke(0, "enqueue", i);
    queue.ok(0);
    set.invoke(0, "add", i);
    set.ok(0);
    all.emplace_back(i);
    registers.invoke(0, "txn", Value::List{Value::List{"w", i, i}, Value::List{"w", kElements - i, i}});
    registers.ok(0);
  }
  for (std::int64_t i = 0; i < kElements; ++i) {
    queue.invoke(0, "dequeue");
    queue.ok(0, i);
  }
  set.read(0, all);
  // A value with two writers needs the search.
  for (const char* f : {"w", "w", "r"}) {
    registers.invoke(0, "txn", Value::List{Value(Value::List{f, "twice", 1})});
    registers.ok(0, Value::List{Value(Value::List{f, "twice", 1})});
  }
  expect_little_memory(make_fifo_queue(), queue);
  expect_little_memory(make_set(), set);
  expect_little_memory(make_multi_register({}), registers);
}

TEST(Budget, StopIsAskedAndObeyed) {
  int asked = 0;
  Budget budget;
  budget.stop = [&] { return ++asked > 3; };
  const Finding finding = make_linearizable_register_checker()->check(hard_history(), budget);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("the check was stopped"));
  EXPECT_EQ(asked, 4);
}

TEST(Budget, NothingToSpendIsNeverValid) {
  Rng rng(1);
  const History history = random_history(rng, {.processes = 3, .operations = 20});
  const Finding finding = make_linearizable_register_checker()->check(history, steps(0));
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
}

TEST(Budget, IsForEachKey) {
  Rng rng(2);
  History history = random_history(rng, {.processes = 3, .operations = 20});
  const Finding one = make_linearizable_register_checker()->check(history, {});
  const auto spent = static_cast<std::uint64_t>(*one.details.find("states")->as_int());
  const std::size_t size = history.size();
  for (std::size_t i = 0; i < size; ++i) {
    Op op = history[i];
    op.index += static_cast<std::int64_t>(size);
    op.time = op.time + history[size - 1].time;
    op.process = op.process + 1'000;
    op.key = "y";
    history.push_back(op);
  }
  EXPECT_EQ(make_linearizable_register_checker()->check(history, steps(spent + 1)).verdict, Verdict::kValid);
}

}  // namespace
}  // namespace ordeal::testing
