#include "controller/run/commands/footprints.h"

#include "workloads/workload.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using Defect = Footprints::Defect;

/// A history in which two writes of the baseline have each left an order and an invoice.
class FootprintsTest : public ::testing::Test {
 protected:
  void begin(Value::Map options = {}) {
    write();
    write();
    count("11", "11");
    options["places"] = Value::Map{{"orders", 1}, {"invoices", 1}};
    add(make_op(kNemesisProcess, kRightFootprint, {}, std::move(options)));
  }

  void write(OpType outcome = OpType::kOk) {
    Op op = make_op(ProcessId(0), kWriteCommand, {}, fmt::format("mk{:07}", footprints_.last_number() + 1));
    add(op);
    op.type = outcome;
    add(op);
  }

  void fault() { quiet_since_ = now_ + milliseconds(1); }

  /// A digit for each write.
  void count(std::string_view orders, std::string_view invoices) {
    const auto runs = [](std::string_view digits) {
      Value::List list;
      for (const char digit : digits)
        list.emplace_back(Value::List{std::ssize(list) + 1, std::ssize(list) + 1, digit - '0'});
      return list;
    };
    add(make_op(kNemesisProcess, kMarkCount, {},
                Value::Map{{"began", (now_ + milliseconds(1)).ns()},
                           {"quiet_since", quiet_since_.ns()},
                           {"places", Value::Map{{"orders", runs(orders)}, {"invoices", runs(invoices)}}}}));
  }

  void add(Op op) {
    op.time = now_ = now_ + seconds(1);
    footprints_.add(op, 0);
  }

  [[nodiscard]] std::map<std::int64_t, Defect> violations() const {
    std::map<std::int64_t, Defect> all;
    for (const Footprints::WrongWrite& wrong : footprints_.wrong()) {
      if (wrong.is_violation) all[wrong.number] = wrong.defect;
    }
    return all;
  }

  Footprints footprints_;
  Duration now_;
  Duration quiet_since_;
};

TEST_F(FootprintsTest, LearnsOnlyWhatAllAcknowledgedWritesLeftAlike) {
  write();
  write(OpType::kInfo);
  write();
  count("202", "110");
  EXPECT_EQ(footprints_.common(), (Footprints::Counts{{"orders", 2}}));
}

TEST_F(FootprintsTest, AnAcknowledgedWriteMustHaveTheWholeFootprint) {
  begin();
  for (int i = 0; i < 4; ++i) write();
  count("110111", "110021");
  EXPECT_EQ(violations(), (std::map<std::int64_t, Defect>{
                              {3, Defect::kLost}, {4, Defect::kHalfDone}, {5, Defect::kDoubled}}));
  EXPECT_EQ(footprints_.right_example(), 6);
}

TEST_F(FootprintsTest, AnUnknownOutcomeMayOnlyNotBeDoubled) {
  begin();
  for (int i = 0; i < 4; ++i) write(OpType::kInfo);
  count("110121", "110021");
  EXPECT_EQ(violations(), (std::map<std::int64_t, Defect>{{5, Defect::kDoubled}}));
  EXPECT_EQ(footprints_.wrong().size(), 2U);
}

TEST_F(FootprintsTest, AtomicForbidsAHalfDoneWriteWithAnUnknownOutcome) {
  begin({{"atomic", true}});
  write(OpType::kInfo);
  write(OpType::kInfo);
  count("1101", "1100");
  EXPECT_EQ(violations(), (std::map<std::int64_t, Defect>{{4, Defect::kHalfDone}}));
}

TEST_F(FootprintsTest, APlaceThatDropsItsOldestMarksWithoutAFaultIsNotChecked) {
  begin();
  write();
  count("111", "011");
  EXPECT_EQ(footprints_.checked(), (Footprints::Counts{{"orders", 1}}));
  EXPECT_TRUE(violations().empty());
}

TEST_F(FootprintsTest, TheSameLossAcrossAFaultIsAViolation) {
  begin();
  write();
  fault();
  count("111", "011");
  count("111", "011");
  EXPECT_EQ(violations(), (std::map<std::int64_t, Defect>{{1, Defect::kHalfDone}}));
}

TEST_F(FootprintsTest, AStatedFootprintIsAlwaysChecked) {
  begin({{"stated", true}});
  count("11", "01");
  EXPECT_EQ(violations().size(), 1U);
}

TEST_F(FootprintsTest, APlaceThatKeepsTheBaselineIsNotAWindow) {
  begin();
  write();
  count("111", "111");
  count("111", "110");
  EXPECT_EQ(violations().size(), 1U);
}

TEST_F(FootprintsTest, AMarkThatComesBackDoesNotMakeAWindow) {
  begin();
  count("11", "01");
  count("11", "11");
  fault();
  count("11", "00");
  EXPECT_EQ(violations().size(), 2U);
}

TEST_F(FootprintsTest, AWriteIsPendingUntilALaterOneHasComeThrough) {
  begin();
  write();
  const Duration healed = now_;
  write();
  count("1111", "1100");
  EXPECT_EQ(footprints_.count_pending(healed), 1);
  count("1111", "1101");
  const Duration overtaken = now_;
  EXPECT_EQ(footprints_.count_pending(healed), 0);
  count("1111", "1101");
  ASSERT_EQ(footprints_.wrong().size(), 1U);
  EXPECT_EQ(footprints_.wrong().front().to, overtaken);
}

TEST_F(FootprintsTest, AWriteThatNoCountCoversIsUnseenAndNotWrong) {
  begin();
  write();
  count("111", "11");
  EXPECT_EQ(footprints_.count_unseen(Duration(), footprints_.checked()), 1);
  EXPECT_TRUE(footprints_.wrong().empty());
}

}  // namespace
}  // namespace ordeal
