// Levels over registers with initial values, deletes and other values that are written more than once.

#include "checkers/consistency/consistency.h"
#include "checkers/excerpt.h"
#include "checkers/transactions/register_history.h"
#include "common/prng.h"
#include "tests/checkers/anomaly_codes.h"
#include "tests/checkers/consistency/recording.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/transactions/brute_force.h"
#include "tests/checkers/transactions/text_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

/// These definitions execute the transactions, so they need not know who wrote what was read.
const std::map<std::string_view, Level> kByValues = {
    {"serializable", Level::kSerializable},
    {"repeatable-read", Level::kSerializable},
    {"sequential", Level::kSequential},
    {"strong-session-serializable", Level::kSequential},
    {"snapshot-isolation", Level::kSnapshotIsolation},
    {"strong-session-snapshot-isolation", Level::kSessionSnapshotIsolation},
    {"pram", Level::kPram}};
const std::map<std::string_view, Level> kByWriters = {{"read-your-writes", Level::kReadYourWrites},
                                                      {"monotonic-reads", Level::kMonotonicReads},
                                                      {"monotonic-writes", Level::kMonotonicWrites},
                                                      {"writes-follow-reads", Level::kWritesFollowReads},
                                                      {"causal", Level::kCausal},
                                                      {"causal-convergence", Level::kCausalConvergence},
                                                      {"causal-memory", Level::kCausalMemory},
                                                      {"read-committed", Level::kReadCommitted},
                                                      {"read-atomic", Level::kReadAtomic}};

/// A history with unique values, and what each of them is called in the history that is checked.
struct Renamed {
  History unique;
  Value initial;
  std::map<Value, Value> names = {};

  [[nodiscard]] History history() const {
    History renamed = unique;
    for (Op& op : renamed) {
      for (Value& step : *op.value.as_list()) {
        Value::List& parts = *step.as_list();
        if (parts[0] == Value("w") || op.type == OpType::kOk) parts[2] = name_of(parts[2]);
      }
    }
    return renamed;
  }
  [[nodiscard]] Value name_of(const Value& value) const {
    const auto found = names.find(value);
    return value.is_nil() ? initial : found == names.end() ? value : found->second;
  }
};

Renamed random_renamed(Rng& rng) {
  Renamed made{Recording(random_table(rng), rng, false).history(), rng.chance(1, 2) ? Value(0) : Value()};
  std::map<Value, Value> fresh;
  // A retry would be a second write of the same value, so each write gets a value of its own first.
  std::int64_t count = 0;
  std::map<ProcessId, Value> invoked;
  for (Op& op : made.unique) {
    Value::List& steps = *op.value.as_list();
    for (std::size_t i = 0; i < steps.size(); ++i) {
      Value::List& parts = *steps[i].as_list();
      if (parts[0] != Value("w")) continue;
      if (op.type != OpType::kInvoke) {
        parts[2] = (*(*invoked[op.process].as_list())[i].as_list())[2];
        continue;
      }
      const Value name = rng.chance(1, 3) ? Value() : rng.chance(1, 4) ? Value(0) : parts[2];
      fresh.try_emplace(parts[2], name);
      made.names[1000 + ++count] = fresh[parts[2]];
      parts[2] = 1000 + count;
    }
    if (op.type == OpType::kInvoke) invoked[op.process] = op.value;
  }
  made.names.merge(fresh);
  return made;
}

/// The unique values that have the same name as the one that was read.
std::set<Value> sources_of(const Renamed& made, const Value::List& read) {
  std::set<Value> sources = {Value()};
  for (const Op& op : made.unique) {
    for (const Value& each : *op.value.as_list()) {
      const Value::List& write = *each.as_list();
      if (write[0] == Value("w") && write[1] == read[1]) sources.insert(write[2]);
    }
  }
  std::erase_if(sources, [&](const Value& source) { return made.name_of(source) != made.name_of(read[2]); });
  return sources;
}

/// Small enough to try every choice of writers.
Renamed random_enumerable(Rng& rng) {
  constexpr double kChoicesMax = 500;
  while (true) {
    Renamed made = random_renamed(rng);
    double choices = 1;
    for (const Op& op : made.unique) {
      for (const Value& each : *op.value.as_list()) {
        const Value::List& step = *each.as_list();
        if (op.type == OpType::kOk && step[0] == Value("r"))
          choices *= static_cast<double>(std::max<std::size_t>(1, sources_of(made, step).size()));
      }
    }
    if (choices <= kChoicesMax) return made;
  }
}

/// Tries every writer for each read, from this step on.
bool holds_for_some_writers(Renamed& made, std::string_view level, std::size_t event = 0,
                            std::size_t step = 0) {
  if (event == made.unique.size()) {
    const auto defined = kByWriters.find(level);
    // Other tests compare the remaining levels with their definitions, on unique values.
    return defined != kByWriters.end()
               ? holds(read_register_history(made.unique)->table, defined->second)
               : make_consistency_checker(level)->check(made.unique, {}).verdict == Verdict::kValid;
  }
  Value::List& steps = *made.unique[event].value.as_list();
  if (made.unique[event].type != OpType::kOk || step == steps.size())
    return holds_for_some_writers(made, level, event + 1);
  Value::List& read = *steps[step].as_list();
  if (read[0] == Value("w")) return holds_for_some_writers(made, level, event, step + 1);
  for (const Value& source : sources_of(made, read)) {
    read[2] = source;
    if (holds_for_some_writers(made, level, event, step + 1)) return true;
  }
  return false;
}

TEST(RepeatedValues, AgreeWithBruteForce) {
  const FuzzRange range = fuzz_range(20261230, 30'000);
  std::map<std::string_view, std::map<Verdict, std::uint64_t>> counts;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    const std::string_view level = list_consistency_levels()[i % list_consistency_levels().size()].name;
    if (level == "read-uncommitted") continue;  // Registers do not tell.
    Rng rng = Rng(range.seed).split("history", i);
    Renamed made = kByValues.contains(level) ? random_renamed(rng) : random_enumerable(rng);
    const HistoryTable history = made.history();
    const TransactionTable table = read_register_history(history, history.operations(), made.initial)->table;
    const bool expected =
        kByValues.contains(level) ? holds(table, kByValues.at(level)) : holds_for_some_writers(made, level);
    const std::unique_ptr<Checker> checker = make_consistency_checker(level, made.initial);
    const Finding found = checker->check(history, {});
    ASSERT_EQ(found.verdict, expected ? Verdict::kValid : Verdict::kInvalid)
        << level << ", seed " << range.seed << ", history " << i << ": " << print(table) << ": " << found.why;
    ASSERT_TRUE(has_its_codes(found)) << level << ", history " << i << ": " << found.why;
    ++counts[level][found.verdict];
    if (!expected) continue;
    // A minimised history must not be invalid only because a delete was left out.
    std::vector<std::uint32_t> some;
    for (const OperationRow& operation : history.operations()) {
      if (rng.chance(2, 3)) some.push_back(operation.invoke);
    }
    const Finding part = checker->check(Excerpts(history, ExcerptOf::kEverything).only(some), {});
    ASSERT_EQ(part.verdict, Verdict::kValid) << level << ", history " << i << ": " << part.why;
  }
  for (const auto& [level, verdicts] : counts) EXPECT_EQ(verdicts.size(), 2U) << level;
}

History in_turn(const std::vector<Value::List>& transactions) {
  HistoryBuilder builder{Value()};
  for (const Value::List& steps : transactions) {
    builder.invoke(0, "txn", steps);
    builder.ok(0);
  }
  return builder.history();
}
Value write(Value value) {
  return Value::List{"w", "x", std::move(value)};
}
Value read(Value value) {
  return Value::List{"r", "x", std::move(value)};
}

TEST(RepeatedValues, AKeyThatIsAbsentAfterAWriteNeedsALaterDelete) {
  const auto strict = make_consistency_checker("strict-serializable");
  const History stale = in_turn({{write({})}, {write(1)}, {write({})}, {write(2)}, {read({})}});
  EXPECT_THAT(strict->check(stale, {}).why, HasSubstr("no other choice of writers fits"));
  EXPECT_EQ(make_consistency_checker("serializable")->check(stale, {}).verdict, Verdict::kValid);
  const Finding stopped = strict->check(stale, {.steps_max = 2, .stop = {}});
  EXPECT_EQ(stopped.verdict, Verdict::kUnknown);
  EXPECT_THAT(stopped.why, HasSubstr("Write unique values"));
}

TEST(RepeatedValues, NilIsNotTheInitialValueIfAnotherIsGiven) {
  const auto from_zero = make_consistency_checker("serializable", 0);
  EXPECT_EQ(from_zero->check(in_turn({{read(0), write(5)}}), {}).verdict, Verdict::kValid);
  EXPECT_EQ(anomaly_of(from_zero->check(in_turn({{read({})}}), {})), "thin-air-read");
}

}  // namespace
}  // namespace ordeal::testing
