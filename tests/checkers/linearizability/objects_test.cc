// The objects against a naive twin on random small histories: the same verdict on each, and the answer that
// is accused is the first that no order explains.

#include "checkers/linearizability/objects/objects.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "checkers/formats/jsonl.h"
#include "checkers/linearizability/linearizable.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/linearizability/object_kinds.h"

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

constexpr std::uint64_t kObjectSeed = 20261128;

TEST(Objects, AgreeWithTheirNaiveTwins) {
  const FuzzRange range = fuzz_range(kObjectSeed);
  for (const Kind& kind : object_kinds()) {
    std::uint64_t invalid = 0;
    for (std::uint64_t i = 0; i < range.histories; ++i) {
      Rng rng = Rng(range.seed).split(kind.name, i);
      const History history = random_object_history(rng, kind);
      const bool expected = has_an_order(history, kind, history.size());
      const Finding finding = make_linearizable_checker(kind.factory)->check(history, {});
      ASSERT_EQ(finding.verdict, expected ? Verdict::kValid : Verdict::kInvalid)
          << kind.name << ", seed " << range.seed << ", history " << i << '\n'
          << finding.why << '\n'
          << print_jsonl(history);
      if (expected) continue;
      ++invalid;
      const std::size_t answer = finding.witnesses.at(0).stuck.at(0).complete.value();
      ASSERT_TRUE(has_an_order(history, kind, answer) && !has_an_order(history, kind, answer + 1))
          << kind.name << ", seed " << range.seed << ", history " << i << ": accuses " << answer << '\n'
          << print_jsonl(history);
    }
    // Both verdicts must be common, or the comparison shows little.
    EXPECT_GT(invalid, range.histories / 20) << kind.name;
    EXPECT_LT(invalid, range.histories * 19 / 20) << kind.name;
  }
}

Finding judge(const ObjectFactory& factory, const HistoryBuilder& history) {
  return make_linearizable_checker(factory)->check(history.history(), {});
}

// Whether the queue was empty in the midst of it cannot be told; that an element came out twice can.
TEST(Objects, WhatIsProvenOfAQueueIsNotSearchedFor) {
  constexpr int kClients = 40;
  HistoryBuilder history;
  history.invoke(0, "enqueue", 1);
  history.ok(0);
  history.invoke(1, "dequeue");
  history.info(1);
  history.invoke(2, "dequeue");
  history.invoke(3, "enqueue", 2);
  history.ok(3);
  history.invoke(4, "dequeue");
  history.ok(4, 1);
  history.ok(2);
  for (int client = 10; client < 10 + kClients; ++client) history.invoke(client, "enqueue", 100 + client);
  for (int client = 10; client < 10 + kClients; ++client) history.ok(client);
  history.invoke(0, "dequeue");
  history.ok(0, 149);
  const std::size_t guilty = history.invoke(0, "dequeue");
  history.ok(0, 149);
  for (const int element : {200, 201}) {
    history.invoke(0, "enqueue", element);
    history.ok(0);
  }
  Budget budget;
  budget.steps_max = 100'000;
  const Finding finding = make_linearizable_checker(make_fifo_queue())->check(history.history(), budget);
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, guilty);
}

TEST(Objects, ASetDoesNotTakeAnUnknownElementForAnother) {
  HistoryBuilder history;
  history.invoke(0, "add", -1);
  history.invoke(1, "read");
  history.invoke(2, "read");
  const std::size_t guilty = history.ok(2, Value::List{"g"});
  history.invoke(2, "read");
  history.ok(2, Value::List{});
  history.ok(1, Value::List{"a", "b", "c", "d", "e", "f"});
  const Finding finding = judge(make_set(), history);
  ASSERT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).complete, guilty) << finding.why;
}

TEST(Objects, QueueNamesTheElementThatOvertook) {
  HistoryBuilder history;
  history.invoke(0, "enqueue", 1);
  history.ok(0);
  history.invoke(0, "enqueue", 2);
  history.ok(0);
  history.invoke(1, "dequeue");
  history.ok(1, 2);
  history.invoke(2, "enqueue", 3);  // no part of the story
  history.ok(2);
  const Finding finding = judge(make_fifo_queue(), history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why, HasSubstr("p1 dequeue"));
  EXPECT_THAT(finding.why, HasSubstr("cannot come next: it dequeued 2, but 1 is first"));
  EXPECT_EQ(finding.witnesses.at(0).longest.size(), 2u);
}

TEST(Objects, MutexNamesTheHolder) {
  HistoryBuilder history;
  history.invoke(0, "acquire");
  history.ok(0);
  history.invoke(1, "release");
  history.ok(1);
  EXPECT_THAT(judge(make_mutex({}), history).why, HasSubstr("it released the mutex, but p0 held it"));
}

TEST(Objects, FenceThatDoesNotGrow) {
  HistoryBuilder history;
  for (const int fence : {5, 5}) {
    history.invoke(0, "acquire");
    history.ok(0, fence);
    history.invoke(0, "release");
    history.ok(0);
  }
  EXPECT_THAT(judge(make_mutex({.reentrant = false, .fenced = true}), history).why,
              HasSubstr("it got fence 5, but fence 5 had already been issued"));
}

TEST(Objects, SetReadsTheSetsOfEdn) {
  HistoryBuilder history;
  history.invoke(0, "add", 1);
  history.ok(0);
  history.invoke(1, "read");
  history.ok(1, Value::Map{{"#set", Value::List{1}}});
  EXPECT_EQ(judge(make_set(), history).verdict, Verdict::kValid);
}

TEST(Objects, SetSaysWhatIsMissing) {
  HistoryBuilder history;
  history.invoke(0, "add", 1);
  history.ok(0);
  history.invoke(1, "read");
  history.ok(1, Value::List{9});
  EXPECT_THAT(judge(make_set(), history).why,
              HasSubstr("it returned [9], which is not in the set, and omitted [1], which is"));
}

TEST(Objects, WhatFailedDoesNotSayThatThereAreLists) {
  HistoryBuilder history;
  history.invoke(0, "append", 5);
  history.fail(0);
  history.invoke(0, "append", "a");
  history.ok(0);
  history.invoke(0, "read");
  history.ok(0, "a");
  EXPECT_EQ(judge(make_append(), history).verdict, Verdict::kValid);
}

/// Rounds of appends by fifty clients at once; the last read shows them in the order of `list`.
History appends_of_many(const Value::List& list) {
  HistoryBuilder history;
  for (int round = 0; round < 20; ++round) {
    for (int process = 0; process < 50; ++process) history.invoke(process, "append", round * 50 + process);
    for (int process = 0; process < 50; ++process) history.ok(process);
  }
  history.invoke(0, "read");
  history.ok(0, list);
  return history.history();
}

TEST(Objects, AppendsOfManyClientsNeedNoSearch) {
  Value::List list;
  for (int round = 0; round < 20; ++round) {
    for (int process = 49; process >= 0; --process) list.emplace_back(round * 50 + process);
  }
  Budget budget;
  budget.steps_max = 1;
  const auto checker = make_linearizable_checker(make_append());
  EXPECT_EQ(checker->check(appends_of_many(list), budget).verdict, Verdict::kValid);
  std::swap(list[120], list[170]);  // of different rounds
  const Finding finding = checker->check(appends_of_many(list), budget);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why, HasSubstr("p0 read"));
}

TEST(Objects, TransactionsWithUniqueWritesNeedNoSearch) {
  constexpr int kClients = 40;
  HistoryBuilder history;
  for (int i = 0; i < kClients; ++i)
    history.invoke(i, "txn", Value::List{Value::List{"w", i, 1}, Value::List{"w", "shared", i}});
  for (int i = 0; i < kClients; ++i) history.ok(i);
  const Value read = Value::List{Value::List{"r", 0, 1}, Value::List{"r", "shared", 0}};
  history.invoke(0, "txn", read);
  history.ok(0, read);
  Budget budget;
  budget.steps_max = 10 * kClients;
  EXPECT_EQ(make_linearizable_checker(make_multi_register({}))->check(history.history(), budget).verdict,
            Verdict::kValid);
}

TEST(Objects, WhatNobodyMadeNeedsNoSearch) {
  struct Case {
    ObjectFactory object;
    std::string change;
    std::function<Value(int)> made;  ///< by each client
    Value late;                      ///< made when it was seen already
    std::string look;
    Value asked;
    Value answer;
  };
  const auto small = [](int client) { return Value(client % 5); };
  const auto write = [](int client) {
    return Value(Value::List{Value(Value::List{"w", client % 3, client % 5})});
  };
  const auto list = [](int client) { return Value(Value::List{client % 5, client % 3}); };
  const Value seen = Value::List{1, 99};
  const std::vector<Case> cases = {
      {make_fifo_queue(), "enqueue", small, 99, "dequeue", {}, 99},
      {make_set(), "add", [](int client) { return Value(client); }, 99, "read", {}, seen},
      {make_append(), "append", small, 99, "read", {}, seen},
      {make_append(), "put", list, seen, "read", {}, seen},
      {make_multi_register({}), "txn", write, Value::List{Value(Value::List{"w", 1, 99})}, "txn",
       Value::List{Value(Value::List{"r", 1, {}})}, Value::List{Value(Value::List{"r", 1, 99})}}};
  constexpr int kClients = 30;
  for (const Case& each : cases) {
    HistoryBuilder history;
    for (int client = 0; client < kClients; ++client) history.invoke(client, each.change, each.made(client));
    history.ok(0);
    const std::size_t guilty = history.invoke(kClients, each.look, each.asked);
    history.ok(kClients, each.answer);
    for (int client = 1; client < kClients; ++client) history.ok(client);
    history.invoke(0, each.change, each.late);
    Budget budget;
    budget.steps_max = 1'000;
    const Finding finding = make_linearizable_checker(each.object)->check(history.history(), budget);
    ASSERT_EQ(finding.verdict, Verdict::kInvalid) << each.change << ": " << finding.why;
    EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, guilty) << finding.why;
  }
}

/// Five clients at once enqueue, round after round; then one dequeues it all, each round in reverse.
HistoryBuilder queue_of_many(const std::vector<int>& lost) {
  constexpr int kRounds = 20;
  constexpr int kClients = 5;
  HistoryBuilder history;
  for (int round = 0; round < kRounds; ++round) {
    for (int client = 0; client < kClients; ++client)
      history.invoke(client, "enqueue", round * kClients + client);
    for (int client = 0; client < kClients; ++client) history.ok(client);
  }
  for (int i = 0; i < kRounds * kClients; ++i) {
    const int element = i - i % kClients + kClients - 1 - i % kClients;
    if (std::ranges::find(lost, element) != lost.end()) continue;
    history.invoke(9, "dequeue");
    history.ok(9, element);
  }
  history.invoke(9, "dequeue");
  history.ok(9);
  return history;
}

TEST(Objects, QueueOfDifferentElementsNeedsNoSearch) {
  Budget budget;
  budget.steps_max = 1;
  const auto checker = make_linearizable_checker(make_fifo_queue());
  EXPECT_EQ(checker->check(queue_of_many({}).history(), budget).verdict, Verdict::kValid);
  const Finding finding = checker->check(queue_of_many({42}).history(), budget);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why, HasSubstr("it dequeued 49, but 42 is first"));
}

/// Twenty adds time out, and every second took effect; twenty are ok, and a read shows all but `missing`.
History adds_that_time_out(int missing) {
  HistoryBuilder history;
  Value::List all;
  for (int element = 0; element < 40; ++element) {
    history.invoke(element, "add", element);
    if (element < 20) history.info(element);
    if (element >= 20) history.ok(element);
    if ((element >= 20 || element % 2 == 0) && element != missing) all.emplace_back(element);
  }
  history.read(50, all);
  return history.history();
}

TEST(Objects, AddsThatTimeOutNeedNoSearch) {
  Budget budget;
  budget.steps_max = 1;
  const auto checker = make_linearizable_checker(make_set());
  EXPECT_EQ(checker->check(adds_that_time_out(2), budget).verdict, Verdict::kValid);
  const Finding finding = checker->check(adds_that_time_out(30), budget);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why, HasSubstr("p50 read"));
}

TEST(Objects, AddsThatTimeOutAreTriedWhenAReadShowsThem) {
  Budget budget;
  budget.steps_max = 200;
  const auto checker = make_linearizable_checker(make_set());
  for (const bool lost : {false, true}) {
    HistoryBuilder history;
    Value::List all;
    for (int element = 0; element < 40; ++element) {
      history.invoke(element, "add", element);
      history.info(element);
      if (element % 2 == 0) all.emplace_back(element);
    }
    for (const int element : {100, 101}) {
      history.invoke(50, "add", element);
      history.ok(50);
    }
    history.invoke(50, "remove", 100);
    history.ok(50);
    if (!lost) all.emplace_back(101);
    const std::size_t read = history.read(50, all);
    const Finding finding = checker->check(history.history(), budget);
    ASSERT_EQ(finding.verdict, lost ? Verdict::kInvalid : Verdict::kValid) << finding.why;
    if (!lost) continue;
    EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, read);
  }
}

TEST(Objects, CounterThatMayNotFitIsUnknown) {
  HistoryBuilder history;
  for (int i = 0; i < 2; ++i) {
    history.invoke(0, "add", std::numeric_limits<std::int64_t>::max() / 2 + 1);
    history.ok(0);
  }
  EXPECT_THAT(judge(make_counter(), history).why,
              HasSubstr("operation 2 is an add that may overflow the 64-bit sum"));
}

TEST(Objects, QueueOfNilIsUnknown) {
  HistoryBuilder history;
  history.invoke(0, "enqueue");
  history.ok(0);
  const Finding finding = judge(make_fifo_queue(), history);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("operation 0 is an enqueue of nil"));
}

TEST(Objects, AnAnswerThatNamesAnotherWriteIsUnknown) {
  struct Case {
    ObjectFactory object;
    std::string f;
    Value asked;
    Value answer;
  };
  const auto transaction = [](const char* write, int value) {
    return Value(Value::List{Value::List{write, "x", value}, Value::List{"read", "x", value}});
  };
  const std::vector<Case> cases = {
      {make_fifo_queue(), "enqueue", 1, 2},
      {make_counter(), "add", 1, 2},
      {make_set(), "add", 1, 2},
      {make_append(), "append", "a", "b"},
      {make_append(), "put", Value::List{1}, Value::List{2}},
      {make_multi_register({}), "txn", transaction("write", 1), transaction("write", 2)}};
  for (const Case& each : cases) {
    HistoryBuilder history;
    history.invoke(0, each.f, each.asked);
    history.ok(0, each.answer);
    const Finding finding = judge(each.object, history);
    EXPECT_EQ(finding.verdict, Verdict::kUnknown) << each.f;
    EXPECT_THAT(finding.why, HasSubstr("operation 0 is " + each.f)) << finding.why;
    EXPECT_THAT(finding.why, HasSubstr("the completion must repeat the written value"));
  }
  HistoryBuilder changed;
  changed.invoke(0, "add", 1);
  changed.ok(0, true);
  EXPECT_EQ(judge(make_set(), changed).verdict, Verdict::kValid) << "it says that the set changed";
}

TEST(Objects, AFenceMayBeAMemberOfTheAnswer) {
  for (const char* name : {"fence", ":fence"}) {
    HistoryBuilder history;
    const auto hold = [&](int fence) {
      history.invoke(0, "acquire");
      history.ok(0, Value::Map{{"client", "a"}, {name, fence}});
      history.invoke(0, "release");
      history.ok(0);
    };
    hold(17);
    hold(18);
    EXPECT_EQ(judge(make_mutex({.reentrant = false, .fenced = true}), history).verdict, Verdict::kValid);
    hold(18);
    const Finding finding = judge(make_mutex({.reentrant = false, .fenced = true}), history);
    EXPECT_EQ(finding.verdict, Verdict::kInvalid) << name;
    EXPECT_THAT(finding.why, HasSubstr("fence")) << name;
  }
}

TEST(Objects, WhatTheObjectHasNotIsUnknown) {
  HistoryBuilder history;
  history.invoke(0, "peek");
  history.ok(0, 1);
  const Finding finding = judge(make_fifo_queue(), history);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("operation 0 is peek, but a queue supports only enqueue and dequeue"));
}

/// All at once, in whatever order their answers come.
HistoryBuilder enqueued_together(const std::vector<int>& payloads, bool backwards) {
  HistoryBuilder history;
  const int count = static_cast<int>(payloads.size());
  for (int process = 0; process < count; ++process)
    history.invoke(process, "enqueue", payloads[static_cast<std::size_t>(process)]);
  for (int i = 0; i < count; ++i) history.ok(backwards ? count - 1 - i : i);
  return history;
}

// A retry puts the same payload in again. To try all orders of twelve would take minutes.
TEST(Objects, AQueueMayHoldEqualElements) {
  Budget budget;
  budget.steps_max = 1000;
  const auto checker = make_linearizable_checker(make_fifo_queue());
  for (const bool backwards : {false, true}) {
    HistoryBuilder history = enqueued_together({7, 1, 2, 3, 4, 5, 6, 7, 8, 1, 10, 11}, backwards);
    for (const int payload : {3, 7, 1, 2, 11, 4, 5, 6, 1, 8, 10, 7}) {
      history.invoke(20, "dequeue");
      history.ok(20, payload);
    }
    EXPECT_EQ(checker->check(history.history(), budget).verdict, Verdict::kValid) << backwards;
    history.invoke(20, "dequeue");
    history.ok(20, 7);
    EXPECT_EQ(checker->check(history.history(), budget).verdict, Verdict::kInvalid) << "a third 7";
  }
}

TEST(Objects, SpentBudgetIsUnknown) {
  HistoryBuilder history;
  for (int process = 0; process < 12; ++process) history.invoke(process, "enqueue", process / 2);
  for (int process = 0; process < 12; ++process) history.ok(process);
  history.invoke(20, "dequeue");  // which takes one of them, or none
  history.info(20);
  history.invoke(0, "enqueue", 99);
  history.ok(0);
  history.invoke(0, "dequeue");
  history.ok(0, 99);
  Budget budget;
  budget.steps_max = 1000;
  const Finding finding = make_linearizable_checker(make_fifo_queue())->check(history.history(), budget);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("the limit of 1000 states was reached"));
}

}  // namespace
}  // namespace ordeal::testing
