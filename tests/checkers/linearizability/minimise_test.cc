// What is left of a bad history is as little as a person would have kept.

#include "checkers/minimise.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/formats/jsonl.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/objects.h"
#include "tests/checkers/history_builder.h"

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

History minimised(const Checker& checker, const HistoryTable& table) {
  std::vector<KeyProof> proofs;
  for (const KeySlice& slice : split_by_key(table))
    proofs.push_back(*dynamic_cast<const KeyedChecker&>(checker).prove_key(table, slice, {}));
  return minimise(table, proofs);
}

void acquire_and_release(HistoryBuilder& history, int process) {
  history.invoke(process, "acquire");
  history.ok(process);
  history.invoke(process, "release");
  history.ok(process);
}

TEST(Minimise, MutexLosesItsHarmlessHolds) {
  HistoryBuilder history;
  for (int i = 0; i < 40; ++i) acquire_and_release(history, i % 4);
  history.invoke(0, "acquire");
  history.ok(0);
  acquire_and_release(history, 1);  // while the other holds it
  const auto checker = make_linearizable_checker(make_mutex({}));
  const History small = minimised(*checker, history.history());
  EXPECT_EQ(small.size(), 4U) << print_jsonl(small);
  EXPECT_EQ(checker->check(small, {}).verdict, Verdict::kInvalid);
}

TEST(Minimise, HoldOfAReentrantMutexGoesAsAWhole) {
  HistoryBuilder history;
  for (int i = 0; i < 10; ++i) {
    history.invoke(0, "acquire");
    history.ok(0);
    acquire_and_release(history, 0);
    history.invoke(0, "release");
    history.ok(0);
  }
  history.invoke(1, "release");  // of what nobody held
  history.ok(1);
  const auto checker = make_linearizable_checker(make_mutex({.reentrant = true, .fenced = false}));
  const History small = minimised(*checker, history.history());
  EXPECT_EQ(small.size(), 2U) << print_jsonl(small);
  EXPECT_EQ(checker->check(small, {}).verdict, Verdict::kInvalid);
}

// Without the write of what was read it would look as if nobody had written it.
TEST(Minimise, OneBadKeyIsEnough) {
  HistoryBuilder history;
  for (int key = 0; key < 20; ++key) {
    history.key(key);
    history.write(0, 1);
    history.write(0, 2);
    history.read(1, key == 12 ? 9 : 1);  // 9 comes from nowhere, 1 is stale
  }
  const auto checker = make_linearizable_register_checker();
  const History small = minimised(*checker, history.history());
  ASSERT_EQ(small.size(), 2U) << print_jsonl(small);
  EXPECT_EQ(small.front().key, Value(12)) << "which takes the fewest operations";
  EXPECT_EQ(checker->check(small, {}).verdict, Verdict::kInvalid);
}

TEST(Minimise, AnOldValueKeepsItsWriter) {
  HistoryBuilder history;
  for (int value = 1; value <= 40; ++value) history.write(value % 4, value);
  history.read(5, 20);
  const auto checker = make_linearizable_register_checker();
  const History small = minimised(*checker, history.history());
  ASSERT_EQ(small.size(), 6U) << print_jsonl(small);
  EXPECT_EQ(small[0].value, Value(20));
  EXPECT_EQ(small[5].value, Value(20));
  EXPECT_EQ(checker->check(small, {}).verdict, Verdict::kInvalid);
}

// Nor as if nobody had, when it was undone, not written yet, or only one of several conditions.
TEST(Minimise, AValueKeepsTheWriterThatTellsWhyItIsWrong) {
  const auto checker = make_linearizable_register_checker();
  const auto left = [&](const HistoryBuilder& history) {
    const History small = minimised(*checker, history.history());
    EXPECT_EQ(checker->check(small, {}).verdict, Verdict::kInvalid) << print_jsonl(small);
    return checker->check(small, {}).why;
  };
  HistoryBuilder aborted;
  aborted.invoke(0, "write", 7);
  aborted.fail(0);
  aborted.read(1, 7);
  EXPECT_THAT(left(aborted), HasSubstr("only a failed operation ever wrote 7"));
  HistoryBuilder undone;
  undone.write(0, 1);
  undone.invoke(0, "cas", Value::List{2, 7});
  undone.fail(0, "mismatch");
  undone.read(1, 7);
  EXPECT_THAT(left(undone), HasSubstr("only a failed operation ever wrote 7"));
  HistoryBuilder early;
  early.read(0, 7);
  early.write(1, 7);
  EXPECT_THAT(left(early), HasSubstr("7 was first written later"));
  HistoryBuilder in_place;
  in_place.write(0, 3);
  in_place.write(0, 4);
  in_place.invoke(1, "cas", Value::List{3, 3});
  in_place.ok(1);
  EXPECT_THAT(left(in_place), HasSubstr("the register holds 4"));
  HistoryBuilder open;
  open.write(0, 1);
  open.invoke(1, "cas", Value::List{1, 3});
  open.info(1);
  open.write(0, 2);
  open.read(0, 3);
  EXPECT_THAT(print_jsonl(minimised(*checker, open.history())), HasSubstr(R"("value":1)"));
  HistoryBuilder silent;
  silent.write(0, 1);
  silent.write(0, 2);
  silent.invoke(1, "cas", Value::List{1, 3});
  silent[silent.ok(1)].value = Value();
  EXPECT_THAT(left(silent), HasSubstr("the register holds 2"));
  HistoryBuilder seen;
  seen.write(0, 1);
  seen.write(0, 2);
  seen.invoke(1, "cas", Value::List{2, 1});
  seen[seen.fail(1, "mismatch")].extra["seen"] = 1;
  EXPECT_THAT(left(seen), HasSubstr("the register holds 2"));
}

}  // namespace
}  // namespace ordeal::testing
