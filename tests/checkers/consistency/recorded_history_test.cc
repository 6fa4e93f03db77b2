// What a recorded history says beside who read what: retries, answers that contradict their question,
// versions of the server, and times.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "checkers/consistency/consistency.h"
#include "tests/checkers/transactions/text_history.h"

namespace ordeal::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

Finding judge(std::string_view level, const History& history) {
  return make_consistency_checker(level)->check(history, {});
}
Finding judge(std::string_view level, const std::string& text) {
  return *check_register_level(level, transactions(text), {});
}

/// Levels that are decided over registers.
std::vector<std::string_view> register_levels() {
  std::vector<std::string_view> names;
  for (const ConsistencyLevelInfo& level : list_consistency_levels()) {
    if (level.name != "read-uncommitted") names.push_back(level.name);
  }
  return names;
}

/// One operation after the other, each in a process of its own.
class Recorder {
 public:
  Recorder& add(const char* f, const Value& key, const Value& asked, const Value& answer,
                OpType outcome = OpType::kOk) {
    const ProcessId process(static_cast<std::int64_t>(history_.size()));
    for (const auto& [type, value] : {std::pair(OpType::kInvoke, asked), std::pair(outcome, answer)}) {
      Op op;
      op.index = static_cast<std::int64_t>(history_.size());
      op.process = process;
      op.type = type;
      op.f = f;
      op.key = key;
      op.value = value;
      history_.push_back(std::move(op));
    }
    return *this;
  }
  /// A transaction of one step.
  Recorder& add(const Value::List& asked, const Value::List& answer, OpType outcome = OpType::kOk) {
    return add("txn", {}, Value::List{Value(asked)}, Value::List{Value(answer)}, outcome);
  }

  operator const History&() const { return history_; }  // NOLINT: it stands for what it recorded

 private:
  History history_;
};

const Value::List kWrite1 = {"w", "x", 1};
const Value::List kReadNothing = {"r", "x", Value()};

TEST(Retries, TheOneThatFailedDidNotWriteTheValue) {
  const History history =
      Recorder().add(kWrite1, kWrite1, OpType::kFail).add(kWrite1, kWrite1).add(kReadNothing, {"r", "x", 1});
  for (const std::string_view level : register_levels()) {
    EXPECT_EQ(judge(level, history).verdict, Verdict::kValid) << level;
    // Whichever session comes first.
    if (level.starts_with("strict") || level == "strong-snapshot-isolation") continue;
    EXPECT_EQ(judge(level, "wx1! | wx1 | rx1").verdict, Verdict::kValid) << level;
    EXPECT_EQ(judge(level, "wx1 | wx1! | rx1").verdict, Verdict::kValid) << level;
  }
}

TEST(Retries, WhatAllFailedToWriteNobodyCanRead) {
  for (const std::string_view level : register_levels())
    EXPECT_EQ(judge(level, "wx1! | wx1! | rx1").verdict, Verdict::kInvalid) << level;
  EXPECT_THAT(judge("serializable", "wx1! | wx1! | rx1").why, HasSubstr("G1a"));
}

TEST(Retries, TwoThatMayHaveWrittenTheValueCannotBeToldApart) {
  const Finding finding = judge("serializable", "wx1? | wx1! wx1 | rx1");
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why,
              HasSubstr("T0 of session 0 (w \"x\" 1) and T2 of session 1 (w \"x\" 1) both write 1"));
}

TEST(Contradictions, OfAnAnswerAndItsQuestionAreNoVerdict) {
  const std::vector<History> histories = {
      Recorder().add("write", "x", 1, 2).add("read", "x", {}, 2),
      Recorder().add("cas", "x", Value::List{Value(), 1}, Value::List{Value(), 2}).add("read", "x", {}, 2),
      Recorder().add(kWrite1, {"w", "x", 2}).add(kReadNothing, {"r", "x", 2}),
      Recorder().add(kWrite1, {"w", "x", 2}).add(kReadNothing, kWrite1),
      Recorder().add(kWrite1, {"w", "y", 1}),
      Recorder().add(kWrite1, {"r", "x", 1}),
  };
  for (const std::string_view level : register_levels()) {
    for (const History& history : histories) {
      const Finding finding = judge(level, history);
      EXPECT_EQ(finding.verdict, Verdict::kUnknown) << level;
      EXPECT_THAT(finding.why, HasSubstr("operation 0 is ")) << level;
    }
  }
  const History lists = Recorder().add({"append", "x", 1}, {"append", "x", 2});
  EXPECT_THAT(judge("serializable", lists).why, HasSubstr("operation 0 is txn"));
}

TEST(Contradictions, AnAnswerMayLeaveOutWhatWasWritten) {
  const History history = Recorder().add("write", "x", 1, {}).add("read", "x", {}, 1);
  EXPECT_EQ(judge("strict-serializable", history).verdict, Verdict::kValid);
}

TEST(Contradictions, LongNamesOfStepsAreNone) {
  Recorder recorder;
  recorder.add({"write", "x", 1}, {"write", "x", 1}).add({"read", "x", {}}, {"read", "x", 2});
  EXPECT_THAT(judge("serializable", recorder).why, HasSubstr("which no transaction wrote"));
}

TEST(Versions, AValueThatIsWrittenOnceHasOne) {
  const History history = Recorder().add(kWrite1, {"w", "x", 1, 7}).add(kReadNothing, {"r", "x", 1, 8});
  const Finding finding = judge("serializable", history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.why,
            "incompatible-order: T0 wrote 1 to \"x\" once, but the server reports it as both version 7 and "
            "version 8");
}

// Two transactions wrote a key in turns. Levels of isolation forbid that; but nobody saw it in a session.
TEST(Versions, OfWritesThatNobodyElseSeesRefuteNoSessionGuarantee) {
  const Value::List first = {Value::List{"w", "x", 1, 1}, Value::List{"w", "x", 3, 3}};
  const History history = Recorder().add("txn", {}, first, first).add({"w", "x", 2, 2}, {"w", "x", 2, 2});
  for (const char* const level :
       {"read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"})
    EXPECT_EQ(judge(level, history).verdict, Verdict::kValid) << level;
  const Finding finding = judge("read-committed", history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why, StartsWith("G0: "));
}

TEST(Versions, OfAValueThatIsWrittenAgainAreThoseOfTheLast) {
  const Value::List twice = {Value::List{"w", "x", 1, 1}, Value::List{"w", "x", 1, 2}};
  History history = Recorder()
                        .add("txn", {}, twice, twice)
                        .add({"w", "x", 5, 4}, {"w", "x", 5, 4})
                        .add(kReadNothing, {"r", "x", 5, 4})
                        .add(kReadNothing, {"r", "x", 1, 2});
  for (std::size_t i = 6; i < 8; ++i) history[i].process = history[4].process;
  EXPECT_EQ(judge("monotonic-reads", history).verdict, Verdict::kInvalid);
}

TEST(Versions, MayBeTheReplicasOwnWhereNobodyAgrees) {
  const History history = Recorder()
                              .add(kWrite1, {"w", "x", 1, 1})
                              .add({"w", "x", 2}, {"w", "x", 2, 1})
                              .add(kReadNothing, {"r", "x", 1, 1})
                              .add(kReadNothing, {"r", "x", 2, 1});
  for (const char* const level : {"causal", "causal-memory", "pram"})
    EXPECT_EQ(judge(level, history).verdict, Verdict::kValid) << level;
  EXPECT_EQ(judge("causal-convergence", history).verdict, Verdict::kInvalid);
}

TEST(Versions, AValueThatIsPutInItsOwnPlaceHasSeveral) {
  History cas = Recorder()
                    .add("write", "x", 1, 1)
                    .add("cas", "x", Value::List{1, 1}, Value::List{1, 1})
                    .add("read", "x", {}, 1);
  cas[1].version = 7;
  cas[3].version = 8;
  cas[5].version = 8;
  EXPECT_EQ(judge("serializable", cas).verdict, Verdict::kValid);
  const Value::List twice = {Value::List{"w", "x", 1, 7}, Value::List{"w", "x", 1, 8}};
  EXPECT_EQ(judge("serializable", Recorder().add("txn", {}, twice, twice)).verdict, Verdict::kValid);
}

TEST(Times, WhereThereAreNoneAWeakerLevelMayStillBeViolated) {
  const std::string fractured = "[wx1 wy1] | [rx1 ry0]";
  const Finding strict = judge("strict-serializable", fractured);
  EXPECT_EQ(strict.verdict, Verdict::kInvalid);
  EXPECT_THAT(strict.why, HasSubstr("strong-session-serializable is violated, which is weaker: G-single"));
  const Finding snapshots = judge("strong-snapshot-isolation", fractured);
  EXPECT_EQ(snapshots.verdict, Verdict::kInvalid);
  EXPECT_THAT(snapshots.why, HasSubstr("strong-session-snapshot-isolation is violated"));
  // By the order of its session alone, and by that of blind writes, which takes a search.
  EXPECT_EQ(judge("strict-serializable", "wx1 rx0").verdict, Verdict::kInvalid);
  EXPECT_EQ(judge("strict-serializable", "wx1 | wx2 | rx1 rx2 | rx2 rx1").verdict, Verdict::kInvalid);
  const Finding open = judge("strict-serializable", "wx1 | rx1");
  EXPECT_EQ(open.verdict, Verdict::kUnknown);
  EXPECT_THAT(open.why, HasSubstr("the format has no times"));
}

TEST(Times, WhereNothingTookPartNoneAreMissing) {
  for (const OpType outcome : {OpType::kFail, OpType::kInfo}) {
    const History history = Recorder().add("read", "x", {}, {}, outcome);
    for (const std::string_view level : register_levels())
      EXPECT_EQ(judge(level, history).verdict, Verdict::kValid) << level;
  }
}

std::vector<std::string> steps_of(std::string_view level, const std::string& text) {
  std::vector<std::string> steps;
  const Finding finding = judge(level, text);
  for (const WitnessStep& step : finding.witnesses.at(0).stuck) steps.push_back(step.text);
  return steps;
}

// Where only an exact search tells that no order of the writes will do, one of them shows a circle with a
// name.
TEST(Stories, HaveTheNamesThatPeopleKnow) {
  const std::vector<std::array<std::string, 3>> cases = {
      {"sequential", "wx1 wx2 | rx2 rx1", "G-single-process"},
      {"snapshot-isolation", "[wx1 wy1] | wx2 | wy2 | [rx2 ry1] | [rx1 ry2]", "long-fork"},
      {"snapshot-isolation", "[wx1 wy1] | [wx2 wy2] | [rx1 ry2]", "G-single"},
      {"serializable", "[wx1 wy1 rz0] | [rx0 wy2] | [ry2 wz1]", "G2-item"},
      {"strong-session-serializable", "[rx2 wy1] [rx1 wy2] | wx1 wx2", "G-single-process"},
      {"read-committed", "wx1! | rx1", "G1a (AbortedRead)"},
      {"read-committed", "[wx1 wx2] | rx1", "G1b (IntermediateRead)"},
      {"read-committed", "[wx1 ry1] | [wy1 rx1]", "G1c (CyclicCO)"},
  };
  for (const auto& [level, text, name] : cases) {
    const Finding finding = judge(level, text);
    EXPECT_THAT(finding.why, StartsWith(name + ": ")) << level << ": " << text;
    EXPECT_EQ(finding.verdict, Verdict::kInvalid) << text;
  }
}

TEST(Stories, HaveTheirNamesAsCodes) {
  const std::vector<std::array<std::string, 3>> cases = {
      {"sequential", "wx1 wx2 | rx2 rx1", "g-single-process"},
      {"serializable", "[wx1 wy1 rz0] | [rx0 wy2] | [ry2 wz1]", "g2-item"},
      {"strict-serializable", "wx1! | rx1", "g1a"},
      {"read-committed", "wx1! | rx1", "g1a"},
      {"read-committed", "[wx1 wx2] | rx1", "g1b"},
      {"read-committed", "[wx1 ry1] | [wy1 rx1]", "g1c"},
      {"read-committed", "rx1", "thin-air-read"},
      {"causal", "wx1 | rx1 wx2 rx1", "write-co-read"},
      {"causal", "wx1 rx0", "write-co-init-read"},
      {"read-your-writes", "wx1 rx0", "read-not-your-write"},
  };
  for (const auto& [level, text, code] : cases)
    EXPECT_EQ(anomaly_of(judge(level, text)), code) << level << ": " << text;
}

TEST(Stories, AStaleReadInRealTimeNamesItsSource) {
  const History history = Recorder().add("write", "x", 1, 1).add("write", "x", 2, 2).add("read", "x", {}, 1);
  const Finding finding = judge("strict-serializable", history);
  EXPECT_THAT(finding.why, StartsWith("G-single-realtime: "));
  const std::vector<WitnessStep>& steps = finding.witnesses.at(0).stuck;
  ASSERT_EQ(steps.size(), 3U);
  EXPECT_THAT(steps[2].text, StartsWith("T0 (w \"x\" 1"));
  EXPECT_TRUE(steps[2].bystander);
}

TEST(Stories, NameTheKeyThatWasReadFromTheOther) {
  const std::string saw = "read \"x\" from T0 of session 0";
  const std::string missed = "read the initial value of \"y\"";
  for (const char* const level : {"read-committed", "read-atomic", "causal"}) {
    EXPECT_THAT(steps_of(level, "[wx1 wy1] | [rx1 ry0]"), ElementsAre(HasSubstr(missed), HasSubstr(saw)))
        << level;
  }
  EXPECT_THAT(steps_of("read-atomic", "[wx1 wy1] | [ry0 rx1]"),
              ElementsAre(HasSubstr(missed), HasSubstr(saw)));
  // Read committed does not ask for the order of the session.
  EXPECT_THAT(steps_of("read-committed", "[wx1 wy1] [rx1 ry0]"),
              ElementsAre(HasSubstr(missed), HasSubstr(saw)));
  EXPECT_THAT(steps_of("read-atomic", "wx1 rx0"),
              ElementsAre(HasSubstr("\"x\""), HasSubstr("in its session")));
}

}  // namespace
}  // namespace ordeal::testing
