// Queues that lose, make up and repeat, and against their definition on random histories.

#include "checkers/simple/queue.h"

#include "checkers/formats/jsonl.h"
#include "common/prng.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/simple/told_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

Finding check_queue(const HistoryBuilder& history) {
  return make_total_queue_checker()->check(history.history(), {});
}

TEST(TotalQueue, NamesWhatIsLostDoubledAndFromNowhere) {
  HistoryBuilder history;
  const std::size_t lost = does(history, 0, "enqueue", 1, 1);
  does(history, 0, "enqueue", 2, 2);
  history.invoke(3, "enqueue", 3);
  history.info(3);
  does(history, 1, "dequeue", {}, 2);
  does(history, 1, "dequeue", {}, 3);
  EXPECT_EQ(figure(check_queue(history), "lost"), 1);
  does(history, 1, "dequeue", {}, 2);
  does(history, 1, "dequeue", {}, 9);
  const Finding finding = check_queue(history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(finding, "duplicated"), 1);
  EXPECT_EQ(figure(finding, "unexpected"), 1);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, lost);
}

TEST(TotalQueue, TellsTheFirstViolationInTimeFirst) {
  HistoryBuilder history("z");
  does(history, 1, "dequeue", {}, 9);
  for (const std::string key : {"a", "b", "c", "d", "e", "f"}) {
    history.key(key);
    does(history, 1, "dequeue", {}, 9);
  }
  const Finding finding = check_queue(history);
  EXPECT_EQ(finding.witnesses.at(0).key, Value("z"));
  EXPECT_TRUE(finding.why.starts_with("key \"z\": ")) << finding.why;
}

TEST(EmptiedQueue, OnlyLosesWhatWasThereWhenItWasEmpty) {
  const auto check = [](const HistoryBuilder& history) {
    return make_total_queue_checker(Deliveries::kAtLeastOnce, MissingValues::kLostWhenEmpty)
        ->check(history.history(), {});
  };
  HistoryBuilder history;
  does(history, 1, "dequeue", {}, {});
  does(history, 0, "enqueue", 1, 1);
  const Finding unknown = check(history);
  EXPECT_EQ(unknown.verdict, Verdict::kUnknown);
  EXPECT_THAT(unknown.why, HasSubstr("never seen empty"));
  does(history, 1, "dequeue", {}, {});
  does(history, 0, "enqueue", 2, 2);
  const Finding lost = check(history);
  EXPECT_EQ(lost.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(lost, "lost"), 1);
  EXPECT_THAT(lost.why, HasSubstr("1 was enqueued"));
}

TEST(TotalQueue, EachKeyIsAQueueOfItsOwn) {
  HistoryBuilder history("a");
  does(history, 0, "enqueue", 1, 1);
  history.key("b");
  does(history, 1, "dequeue", {}, 1);
  const Finding finding = check_queue(history);
  EXPECT_EQ(figure(finding, "lost"), 1);
  EXPECT_EQ(figure(finding, "unexpected"), 1);
}

TEST(TotalQueue, DuplicatesAreOnlyCountedAndTold) {
  HistoryBuilder history;
  does(history, 0, "enqueue", 1, 1);
  const std::size_t first = does(history, 1, "dequeue", {}, 1);
  const std::size_t second = does(history, 2, "dequeue", {}, 1);
  const Finding allowed = check_queue(history);
  EXPECT_EQ(allowed.verdict, Verdict::kValid);
  EXPECT_EQ(figure(allowed, "duplicated"), 1);
  EXPECT_THAT(allowed.why, ::testing::HasSubstr("1 was dequeued 2 times, but enqueued once"));

  const Finding once = make_total_queue_checker(Deliveries::kOnce)->check(history.history(), {});
  EXPECT_EQ(once.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(once, "duplicated"), 1);
  ASSERT_EQ(once.witnesses.at(0).stuck.size(), 3u);
  EXPECT_EQ(once.witnesses[0].stuck[1].invoke, first);
  EXPECT_EQ(once.witnesses[0].stuck[2].invoke, second);
}

TEST(TotalQueue, ARetryMayHavePutItInTwice) {
  HistoryBuilder history;
  history.invoke(0, "enqueue", 1);
  history.info(0);
  does(history, 1, "enqueue", 1, 1);
  does(history, 2, "dequeue", {}, 1);
  does(history, 2, "dequeue", {}, 1);
  EXPECT_EQ(make_total_queue_checker(Deliveries::kOnce)->check(history.history(), {}).verdict,
            Verdict::kValid);
}

TEST(TotalQueue, NilComesFromAnEmptyQueue) {
  HistoryBuilder history;
  does(history, 1, "dequeue", {}, {});
  EXPECT_EQ(check_queue(history).verdict, Verdict::kUnknown);
  does(history, 0, "enqueue", 1, 1);
  does(history, 1, "dequeue", {}, 1);
  does(history, 1, "dequeue", {}, {});
  EXPECT_EQ(check_queue(history).verdict, Verdict::kValid);
  does(history, 0, "enqueue", {}, {});
  EXPECT_EQ(check_queue(history).verdict, Verdict::kUnknown);
}

TEST(TotalQueue, NothingComesOutBeforeItGoesIn) {
  HistoryBuilder history;
  history.invoke(0, "enqueue", 1);
  does(history, 1, "dequeue", {}, 1);
  history.ok(0);
  EXPECT_EQ(check_queue(history).verdict, Verdict::kValid);
  does(history, 1, "dequeue", {}, 2);
  does(history, 0, "enqueue", 2, 2);
  EXPECT_EQ(figure(check_queue(history), "unexpected"), 1);
}

TEST(TotalQueue, ADequeueOfUnknownOutcomeMayHaveTakenOne) {
  HistoryBuilder history;
  does(history, 0, "enqueue", 1, 1);
  history.invoke(1, "dequeue");
  history.info(1);
  does(history, 0, "drain", {}, Value::List{});
  const Finding finding = check_queue(history);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("1 was enqueued and never dequeued, but operation 2, a dequeue with an "
                                     "unknown outcome, may have taken it"));
  does(history, 0, "enqueue", 2, 2);
  EXPECT_EQ(check_queue(history).verdict, Verdict::kInvalid);
}

TEST(TotalQueue, ADrainOfUnknownOutcomeMayHaveTakenEverything) {
  HistoryBuilder history;
  does(history, 0, "enqueue", 1, 1);
  does(history, 0, "enqueue", 2, 2);
  does(history, 1, "drain", {}, Value::List{1});
  EXPECT_EQ(check_queue(history).verdict, Verdict::kInvalid);
  history.invoke(1, "drain");
  history.info(1);
  EXPECT_EQ(check_queue(history).verdict, Verdict::kUnknown);
}

/// Whether the dequeues of unknown outcome can have taken what is missing: every way to share it out.
bool can_take(std::int64_t unknown, const std::map<Value, std::int64_t>& missing) {
  const auto is_left = [](const auto& item) { return item.second > 0; };
  if (std::none_of(missing.begin(), missing.end(), is_left)) return true;
  if (unknown == 0) return false;
  return std::any_of(missing.begin(), missing.end(), [&](const auto& item) {
    std::map<Value, std::int64_t> less = missing;
    --less[item.first];
    return can_take(unknown - 1, less);
  });
}

/// The definition, dequeue by dequeue.
Verdict queue_by_definition(const History& history) {
  const std::vector<Operation> operations = pair_operations(history);
  const auto outcome = [&](const Operation& operation) {
    return operation.complete ? history[*operation.complete].type : OpType::kInfo;
  };
  std::map<Value, std::int64_t> missing;
  std::int64_t unknown = 0;
  bool any = false;
  for (const Operation& operation : operations) {
    const bool ok = outcome(operation) == OpType::kOk;
    any |= ok;
    if (history[operation.invoke].f == "enqueue") {
      missing[history[operation.invoke].value] += ok ? 1 : 0;
      continue;
    }
    unknown += outcome(operation) == OpType::kInfo ? 1 : 0;
    if (!ok) continue;
    const Value& taken = history[*operation.complete].value;
    --missing[taken];
    const bool came_in = std::any_of(operations.begin(), operations.end(), [&](const Operation& other) {
      return history[other.invoke].f == "enqueue" && history[other.invoke].value == taken &&
             outcome(other) != OpType::kFail && other.invoke < *operation.complete;
    });
    if (!came_in) return Verdict::kInvalid;
  }
  if (!can_take(unknown, missing)) return Verdict::kInvalid;
  return any && can_take(0, missing) ? Verdict::kValid : Verdict::kUnknown;
}

TEST(TotalQueueAgainstDefinition, AgreesOnRandomHistories) {
  const FuzzRange range = fuzz_range(20261221);
  std::map<Verdict, std::uint64_t> seen;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    HistoryBuilder history;
    std::vector<int> processes = {0, 1, 2};
    std::map<int, std::string> open;
    int next_process = 3;
    for (std::int64_t events = rng.between(2, 20); events > 0; --events) {
      int& process = processes[rng.below(processes.size())];
      const Value element(rng.between(1, 3));
      if (open[process].empty()) {
        const bool in = rng.chance(1, 2);
        open[process] = in ? "enqueue" : "dequeue";
        history.invoke(process, open[process], in ? element : Value());
        continue;
      }
      const bool in = std::exchange(open[process], "") == "enqueue";
      if (rng.chance(1, 6)) {
        history.info(process);
        process = next_process++;
      } else if (rng.chance(1, 6)) {
        history.fail(process);
      } else if (in) {
        history.ok(process);
      } else {
        history.ok(process, element);
      }
    }
    const Verdict verdict = queue_by_definition(history.history());
    ASSERT_EQ(check_queue(history).verdict, verdict) << "seed " << range.seed << ", history " << i << '\n'
                                                     << print_jsonl(history.history());
    ++seen[verdict];
  }
  for (const Verdict verdict : {Verdict::kValid, Verdict::kUnknown, Verdict::kInvalid})
    EXPECT_GT(seen[verdict], range.histories / 40) << to_text(verdict);
}

}  // namespace
}  // namespace ordeal::testing
