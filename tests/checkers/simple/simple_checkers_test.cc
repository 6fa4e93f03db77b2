// The simple checkers on histories that are wrong, and two of them against their definitions on random ones.

#include "checkers/formats/jsonl.h"
#include "checkers/simple/counter.h"
#include "checkers/simple/counter_order.h"
#include "checkers/simple/set_full.h"
#include "checkers/simple/unique_ids.h"
#include "common/prng.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/simple/told_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

Value list(std::initializer_list<int> elements) {
  Value::List out;
  for (const int element : elements) out.push_back(element);
  return out;
}

TEST(UniqueIds, NamesBothWhoGotAnId) {
  HistoryBuilder history;
  does(history, 0, "generate", {}, 5);
  const std::size_t first = does(history, 1, "generate", {}, "a");
  does(history, 0, "generate", {}, 6);
  const std::size_t second = does(history, 2, "generate", {}, "a");
  const Finding finding = make_unique_ids_checker()->check(history.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  ASSERT_EQ(finding.witnesses.size(), 1U);
  EXPECT_EQ(finding.witnesses[0].stuck[0].invoke, first);
  EXPECT_EQ(finding.witnesses[0].stuck[1].invoke, second);
  EXPECT_EQ(figure(finding, "generated"), 4);
  EXPECT_EQ(figure(finding, "duplicated"), 1);
}

TEST(UniqueIds, WhatNobodyKnowsIsNoId) {
  HistoryBuilder history;
  does(history, 0, "generate", {}, 5);
  history.invoke(0, "generate");
  history.info(0);
  EXPECT_EQ(make_unique_ids_checker()->check(history.history(), {}).verdict, Verdict::kValid);
}

TEST(UniqueIds, EachKeyIsAGeneratorOfItsOwn) {
  HistoryBuilder history("orders");
  does(history, 0, "generate", {}, 1);
  history.key("users");
  does(history, 0, "generate", {}, 1);
  EXPECT_EQ(make_unique_ids_checker()->check(history.history(), {}).verdict, Verdict::kValid);
  does(history, 1, "generate", {}, 1);
  const Finding finding = make_unique_ids_checker()->check(history.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.witnesses.at(0).key, Value("users"));
  EXPECT_THAT(finding.why, HasSubstr("key \"users\": the id 1"));
}

Finding count(const HistoryBuilder& history) {
  return make_counter_checker()->check(history.history(), {});
}

TEST(Counter, ReadsLieBetweenWhatWasAddedAndWhatMayHaveBeen) {
  HistoryBuilder history;
  does(history, 0, "add", 3, 3);
  history.invoke(1, "add", 2);
  does(history, 2, "read", {}, 3);
  does(history, 2, "read", {}, 5);
  history.info(1);
  does(history, 2, "read", {}, 3);
  EXPECT_EQ(count(history).verdict, Verdict::kValid);
  const std::size_t guilty = does(history, 2, "read", {}, 2);
  does(history, 2, "read", {}, 6);
  const Finding finding = count(history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(finding, "out-of-bounds"), 2);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, guilty);
  EXPECT_THAT(finding.why, HasSubstr("read 2, but the counter was between 3 and 5 at that time"));
}

Finding order_of_sums(const HistoryBuilder& history) {
  return make_counter_order_checker()->check(history.history(), {});
}

std::size_t read_sum_at(HistoryBuilder& history, std::uint32_t node, Value sum) {
  const std::size_t invoke = history.read(1, std::move(sum));
  history[invoke + 1].node = NodeId(node);
  return invoke;
}

TEST(CounterOrder, FindsALossWithinTheBoundsAtOneNode) {
  HistoryBuilder history;
  history.invoke(0, "add", 5);
  history.info(0);
  const std::size_t earlier = read_sum_at(history, 1, 5);
  read_sum_at(history, 2, 0);
  EXPECT_EQ(order_of_sums(history).verdict, Verdict::kValid);
  const std::size_t later = read_sum_at(history, 1, {});
  EXPECT_EQ(count(history).verdict, Verdict::kValid);
  const Witness witness = order_of_sums(history).witnesses.at(0);
  EXPECT_EQ(witness.anomaly, "decreased");
  EXPECT_EQ(witness.stuck.at(0).invoke, later);
  EXPECT_EQ(witness.stuck.at(1).invoke, earlier);
}

TEST(CounterOrder, AllowsConcurrentReadsOtherKeysAndNegativeAdditions) {
  HistoryBuilder history;
  history.invoke(2, "read");
  does(history, 0, "add", 5, 5);
  read_sum_at(history, 1, 5);
  history[history.ok(2, 0)].node = NodeId(1);
  history.key("other");
  read_sum_at(history, 1, 0);
  history.invoke(0, "add", -1);
  history.info(0);
  read_sum_at(history, 1, -1);
  EXPECT_EQ(order_of_sums(history).verdict, Verdict::kValid);
}

TEST(Counter, AFailedAdditionCountsForNothing) {
  HistoryBuilder history;
  history.invoke(0, "add", 4);
  does(history, 1, "read", {}, 4);
  history.fail(0);
  EXPECT_EQ(count(history).verdict, Verdict::kInvalid);
}

TEST(Counter, EachKeyIsACounterOfItsOwn) {
  HistoryBuilder history("a");
  does(history, 0, "add", 5, 5);
  history.key("b");
  does(history, 1, "read", {}, 0);
  EXPECT_EQ(count(history).verdict, Verdict::kValid);
  does(history, 1, "read", {}, 5);
  EXPECT_EQ(count(history).verdict, Verdict::kInvalid);
}

TEST(Counter, IncrementsAndDecrementsByOneOrMore) {
  HistoryBuilder history;
  does(history, 0, "increment", {}, {});
  does(history, 0, "increment", 4, 4);
  does(history, 0, "decrement", {}, {});
  does(history, 0, "read", {}, 4);
  EXPECT_EQ(count(history).verdict, Verdict::kValid);
  does(history, 0, "read", {}, 5);
  EXPECT_EQ(count(history).verdict, Verdict::kInvalid);
}

TEST(Counter, SaysWhenItCannotTell) {
  HistoryBuilder unread;
  does(unread, 0, "add", 1, 1);
  EXPECT_EQ(count(unread).verdict, Verdict::kUnknown);
  HistoryBuilder words;
  does(words, 0, "add", "one", "one");
  EXPECT_EQ(count(words).verdict, Verdict::kUnknown);
  HistoryBuilder large;
  does(large, 0, "add", Value(INT64_MAX), Value(INT64_MAX));
  does(large, 0, "add", 1, 1);
  EXPECT_EQ(count(large).verdict, Verdict::kUnknown);
}

/// The definition, for steps of one: some moment of the read has a subset of the open additions that fits.
bool fits(const History& history, const Operation& read) {
  const std::vector<Operation> operations = pair_operations(history);
  const std::int64_t seen = *history[*read.complete].value.as_int();
  for (std::size_t moment = read.invoke; moment < *read.complete; ++moment) {
    std::set<std::int64_t> sums = {0};
    for (const Operation& operation : operations) {
      if (history[operation.invoke].f != "add" || operation.invoke > moment) continue;
      const OpType outcome = operation.complete ? history[*operation.complete].type : OpType::kInfo;
      if (outcome == OpType::kFail) continue;
      const std::int64_t delta = *history[operation.invoke].value.as_int();
      const bool certain = outcome == OpType::kOk && *operation.complete <= moment;
      std::set<std::int64_t> next;
      for (const std::int64_t sum : sums) {
        next.insert(sum + delta);
        if (!certain) next.insert(sum);
      }
      sums = next;
    }
    if (sums.contains(seen)) return true;
  }
  return false;
}

TEST(CounterAgainstDefinition, AgreesOnRandomHistories) {
  const FuzzRange range = fuzz_range(20261204);
  std::uint64_t invalid = 0;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    HistoryBuilder history;
    std::map<int, std::string> open;
    int next_process = 4;
    std::vector<int> processes = {0, 1, 2, 3};
    for (std::int64_t events = rng.between(2, 16); events > 0; --events) {
      int& process = processes[rng.below(processes.size())];
      if (open[process].empty()) {
        const bool add = rng.chance(1, 2);
        history.invoke(process, add ? "add" : "read", add ? Value(rng.chance(1, 3) ? -1 : 1) : Value());
        open[process] = add ? "add" : "read";
        continue;
      }
      const bool add = std::exchange(open[process], "") == "add";
      if (add && rng.chance(1, 6)) {
        history.info(process);
        process = next_process++;
      } else if (add && rng.chance(1, 6)) {
        history.fail(process);
      } else if (add) {
        history.ok(process);
      } else {
        history.ok(process, Value(rng.between(-2, 3)));
      }
    }
    std::int64_t wrong = 0;
    for (const Operation& operation : pair_operations(history.history())) {
      const bool read = history.history()[operation.invoke].f == "read" && operation.complete;
      if (read && !fits(history.history(), operation)) ++wrong;
    }
    const Finding finding = count(history);
    ASSERT_EQ(figure(finding, "out-of-bounds"), wrong) << "seed " << range.seed << ", history " << i << '\n'
                                                       << print_jsonl(history.history());
    const Verdict right = figure(finding, "reads") > 0 ? Verdict::kValid : Verdict::kUnknown;
    ASSERT_EQ(finding.verdict, wrong > 0 ? Verdict::kInvalid : right);
    invalid += wrong > 0 ? 1 : 0;
  }
  EXPECT_GT(invalid, range.histories / 8);
  EXPECT_LT(invalid, range.histories * 7 / 8);
}

Finding check_set(const HistoryBuilder& history, StaleReads stale = StaleReads::kAllowed) {
  return make_set_full_checker(stale)->check(history.history(), {});
}

TEST(SetFull, NamesWhatIsLost) {
  HistoryBuilder history;
  const std::size_t added = does(history, 0, "add", 1, 1);
  does(history, 0, "add", 2, 2);
  const std::size_t had = does(history, 1, "read", {}, list({1, 2}));
  const std::size_t guilty = does(history, 1, "read", {}, list({2}));
  does(history, 1, "read", {}, list({2}));
  const Finding finding = check_set(history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(finding, "lost"), 1);
  EXPECT_EQ(figure(finding, "stable"), 1);
  const std::vector<WitnessStep>& steps = finding.witnesses.at(0).stuck;
  EXPECT_EQ(steps.at(0).invoke, guilty);
  EXPECT_EQ(steps.at(1).invoke, added);
  EXPECT_EQ(steps.at(2).invoke, had);
  EXPECT_THAT(finding.why, HasSubstr("did not read 1"));
}

TEST(SetFull, AReplicaThatLacksAnElementHasDivergedWhicheverIsReadLast) {
  for (const bool lags_last : {false, true}) {
    HistoryBuilder history;
    does(history, 0, "add", 1, 1);
    for (const int reader : {1, 2}) {
      const std::size_t at =
          does(history, reader, "read", {}, (reader == 2) == lags_last ? list({}) : list({1}));
      history[at].extra["final"] = true;
    }
    const Finding finding =
        make_set_full_checker(StaleReads::kAllowedUntilFinal)->check(history.history(), {});
    EXPECT_EQ(finding.verdict, Verdict::kInvalid);
    EXPECT_THAT(finding.why, HasSubstr("still lacked 1")) << lags_last;
  }
}

TEST(SetFull, AReadThatMayBeStaleShowsNoLossIfTheFinalReadsFail) {
  for (const char* first_final : {"x", "another key"}) {
    HistoryBuilder history;
    does(history, 0, "add", 1, 1);
    does(history, 0, "add", 2, 2);
    does(history, 1, "read", {}, list({1}));
    history.key(first_final);
    history[history.invoke(1, "read")].extra["final"] = true;
    history.fail(1);
    for (const StaleReads stale : {StaleReads::kAllowed, StaleReads::kAllowedUntilFinal})
      EXPECT_EQ(check_set(history, stale).verdict, Verdict::kUnknown) << first_final;
    EXPECT_EQ(check_set(history, StaleReads::kForbidden).verdict, Verdict::kInvalid);
  }
}

TEST(SetFull, TellsWhatIsLostBeforeWhatCameBack) {
  HistoryBuilder history;
  does(history, 0, "add", 1, 1);
  does(history, 0, "add", 2, 2);
  does(history, 1, "read", {}, list({1, 2}));
  does(history, 1, "read", {}, list({}));
  does(history, 1, "read", {}, list({1}));
  const Finding finding = check_set(history, StaleReads::kForbidden);
  EXPECT_EQ(figure(finding, "stale"), 1);
  EXPECT_EQ(figure(finding, "lost"), 1);
  EXPECT_THAT(finding.why, HasSubstr("did not read 2"));
}

TEST(SetFull, StaleReadsAreAMatterOfTheLevel) {
  HistoryBuilder history;
  does(history, 0, "add", 1, 1);
  does(history, 1, "read", {}, list({}));
  does(history, 1, "read", {}, list({1}));
  const Finding allowed = check_set(history);
  EXPECT_EQ(allowed.verdict, Verdict::kValid);
  EXPECT_EQ(figure(allowed, "stale"), 1);
  EXPECT_EQ(figure(allowed, "stale-latency-max"), 1'000'000);
  const Finding forbidden = check_set(history, StaleReads::kForbidden);
  EXPECT_EQ(forbidden.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(forbidden, "stale"), 1);
}

TEST(SetFull, NamesTheUnexpectedAndTheDuplicated) {
  HistoryBuilder history;
  history.invoke(0, "add", 1);
  history.fail(0);
  does(history, 0, "add", 2, 2);
  does(history, 1, "read", {}, list({1, 2, 2, 7}));
  const Finding finding = check_set(history);
  EXPECT_EQ(figure(finding, "unexpected"), 2);
  EXPECT_EQ(figure(finding, "duplicated"), 1);
  const auto has_addition = ::testing::Contains(::testing::Field(&WitnessStep::invoke, 2U));
  EXPECT_THAT(finding.witnesses, ::testing::Contains(::testing::Field(&Witness::stuck, has_addition)));
}

TEST(SetFull, WithoutAReadAfterwardsNothingIsKnown) {
  HistoryBuilder history;
  does(history, 1, "read", {}, list({}));
  does(history, 0, "add", 1, 1);
  EXPECT_EQ(check_set(history).verdict, Verdict::kUnknown);
}

TEST(SetFull, EachKeyIsASetOfItsOwn) {
  HistoryBuilder history("a");
  does(history, 0, "add", 1, 1);
  history.key("b");
  does(history, 0, "add", 2, 2);
  does(history, 0, "read", {}, list({2}));
  history.key("a");
  does(history, 0, "read", {}, list({1}));
  EXPECT_EQ(check_set(history, StaleReads::kForbidden).verdict, Verdict::kValid);
  const std::size_t guilty = does(history, 0, "read", {}, list({1, 2}));
  const Finding finding = check_set(history);
  EXPECT_EQ(figure(finding, "unexpected"), 1);
  EXPECT_EQ(finding.witnesses.at(0).key, Value("a"));
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, guilty);
}

TEST(SetFull, ARefusedAdditionDoesNotUndoAnother) {
  HistoryBuilder history;
  does(history, 0, "add", 1, 1);
  does(history, 0, "add", 2, 2);
  history.invoke(1, "add", 3);
  history.info(1);
  for (const int element : {1, 3}) {
    history.invoke(0, "add", element);
    history.fail(0);
  }
  does(history, 0, "read", {}, list({1, 2, 3}));
  EXPECT_EQ(check_set(history).verdict, Verdict::kValid);
  does(history, 0, "read", {}, list({2, 3}));
  EXPECT_EQ(figure(check_set(history), "lost"), 1);
}

TEST(SetFull, NothingIsReadBeforeAnybodyAddsIt) {
  HistoryBuilder history;
  const std::size_t guilty = does(history, 0, "read", {}, list({1}));
  const std::size_t added = does(history, 0, "add", 1, 1);
  does(history, 0, "read", {}, list({1}));
  const Finding finding = check_set(history);
  EXPECT_EQ(figure(finding, "unexpected"), 1);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, guilty);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).invoke, added);
}

TEST(SetFull, ReadsTheSetsOfEdn) {
  HistoryBuilder history;
  does(history, 0, "add", 1, 1);
  does(history, 0, "read", {}, Value::Map{{"#set", list({1})}});
  EXPECT_EQ(check_set(history).verdict, Verdict::kValid);
}

TEST(SetFull, WhatItDoesNotKnowMakesItsKeyUnknown) {
  HistoryBuilder history("a");
  does(history, 0, "add", 1, 1);
  history.invoke(0, "remove", 1);
  history.fail(0);
  does(history, 0, "read", {}, list({1}));
  EXPECT_EQ(check_set(history).verdict, Verdict::kValid);
  does(history, 0, "remove", 1, 1);
  does(history, 0, "read", {}, list({}));
  const Finding finding = check_set(history);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why,
              HasSubstr("operation 6 is \"remove\", but the model supports only add, write, read"));
  history.key("b");
  does(history, 0, "read", {}, list({1}));
  EXPECT_EQ(check_set(history).verdict, Verdict::kInvalid);
  history.key({});
  does(history, 0, "clear", {}, {});
  EXPECT_EQ(check_set(history).verdict, Verdict::kUnknown);
}

/// The definitions, element by element and read by read.
std::map<std::string, std::int64_t> set_by_definition(const History& history) {
  std::map<std::string, std::int64_t> out = {
      {"lost", 0}, {"stale", 0}, {"unexpected", 0}, {"never-read", 0}, {"stable", 0}};
  const std::vector<Operation> operations = pair_operations(history);
  const auto is_read = [&](const Operation& operation) {
    return history[operation.invoke].f == "read" && operation.complete &&
           history[*operation.complete].type == OpType::kOk;
  };
  const auto has = [&](const Operation& read, const Value& element) {
    const Value::List& elements = *history[*read.complete].value.as_list();
    return std::find(elements.begin(), elements.end(), element) != elements.end();
  };
  for (std::int64_t number = 0; number < 8; ++number) {
    const Value element(number);
    std::size_t begun = SIZE_MAX;  // by the first addition that may have happened
    std::size_t known = SIZE_MAX;
    std::size_t seen = SIZE_MAX;
    for (const Operation& operation : operations) {
      if (history[operation.invoke].f == "add" && history[operation.invoke].value == element) {
        const OpType outcome = operation.complete ? history[*operation.complete].type : OpType::kInfo;
        if (outcome != OpType::kFail) begun = std::min(begun, operation.invoke);
        if (outcome == OpType::kOk) known = std::min(known, *operation.complete);
      }
      if (is_read(operation) && has(operation, element)) {
        seen = std::min(seen, *operation.complete);
        known = std::min(known, *operation.complete);
      }
    }
    if (seen < begun) {
      ++out["unexpected"];
      continue;
    }
    if (known == SIZE_MAX) continue;
    std::vector<bool> later;  // had it, of the reads that were invoked afterwards, in order
    for (const Operation& operation : operations) {
      if (is_read(operation) && operation.invoke > known) later.push_back(has(operation, element));
    }
    if (later.empty()) {
      ++out["never-read"];
    } else if (std::find(later.begin(), later.end(), false) == later.end()) {
      ++out["stable"];
    } else {
      ++out[later.back() ? "stale" : "lost"];
    }
  }
  return out;
}

TEST(SetFullAgainstDefinition, AgreesOnRandomHistories) {
  const FuzzRange range = fuzz_range(20261205);
  std::map<std::string, std::uint64_t> seen;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    HistoryBuilder history;
    std::vector<int> processes = {0, 1, 2, 3};
    std::map<int, std::string> open;
    int next_process = 4;
    std::int64_t element = 0;
    const std::uint64_t loss = rng.pick(std::vector<int>{0, 1, 4});
    for (std::int64_t events = rng.between(2, 24); events > 0; --events) {
      int& process = processes[rng.below(processes.size())];
      if (open[process].empty()) {
        const bool add = element < 7 && rng.chance(1, 2);
        const bool again = rng.chance(1, 6);
        const Value argument(again ? rng.between(0, element) : element);
        if (add && !again) ++element;
        history.invoke(process, add ? "add" : "read", add ? argument : Value());
        open[process] = add ? "add" : "read";
        continue;
      }
      if (std::exchange(open[process], "") == "read") {
        Value::List elements;
        for (std::int64_t e = 0; e < element; ++e) {
          if (rng.below(8) >= loss + 1) elements.push_back(e);
        }
        if (rng.chance(1, 16)) elements.push_back(rng.between(element, 7));  // never added, or later
        history.ok(process, elements);
      } else if (rng.chance(1, 6)) {
        history.info(process);
        process = next_process++;
      } else if (rng.chance(1, 6)) {
        history.fail(process);
      } else {
        history.ok(process);
      }
    }
    const Finding finding = check_set(history, StaleReads::kForbidden);
    for (const auto& [name, number] : set_by_definition(history.history())) {
      ASSERT_EQ(figure(finding, name), number) << name << ", seed " << range.seed << ", history " << i << '\n'
                                               << print_jsonl(history.history());
      seen[name] += number > 0 ? 1 : 0;
    }
  }
  for (const auto& [name, count] : seen) EXPECT_GT(count, range.histories / 50) << name;
}

}  // namespace
}  // namespace ordeal::testing
