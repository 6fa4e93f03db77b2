#include "controller/run/commands/differences.h"

#include "checkers/detail_members.h"
#include "workloads/workload.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

/// Each write leaves an order, whose status is one letter. It is "p" in the baseline's two writes. Each event
/// takes a second.
class DifferencesTest : public ::testing::Test {
 protected:
  /// `before`: the statuses in a count before the one that ends the baseline.
  void begin(std::string_view before = "pp") {
    write(2);
    differences_.add_baseline(count_of(before), now_);
    differences_.add_baseline(count_of("pp"), now_);
    add(make_op(kNemesisProcess, kRightFootprint, {}, Value::Map{{"places", Value::Map{{"orders", 1}}}}));
    differences_.learn({{"orders", 1}}, {}, now_);
  }

  void write(int times = 1) {
    for (int i = 0; i < times; ++i) {
      Op op = make_op(ProcessId(0), kWriteCommand, {}, fmt::format("mk{:07}", footprints_.last_number() + 1));
      add(op);
      op.type = OpType::kOk;
      add(op);
    }
  }

  void fault() {
    differences_.follow_faults(true, now_);
    wait(1);
    differences_.follow_faults(false, now_);
  }
  void wait(int length) { now_ = now_ + seconds(length); }
  void count(std::string_view statuses) {
    const Value answer = count_of(statuses);
    differences_.add_count(answer, now_);
  }

  /// The numbers of the writes, by their value.
  [[nodiscard]] std::map<std::string, std::vector<std::int64_t>> shown() const {
    std::map<std::string, std::vector<std::int64_t>> all;
    const Value line = differences_.conclude(Duration(), seconds(10));
    for (const Value& found : detail_list(line, "found")) {
      for (const Value& each : detail_list(found, "writes"))
        all[detail_text(found, "value")].push_back(detail_number(each, "number"));
    }
    return all;
  }

  Value statement_;
  Footprints footprints_;
  Differences differences_{footprints_};

 private:
  Value count_of(std::string_view statuses) {
    Value::List values;
    for (const char letter : statuses)
      values.emplace_back(
          Value::List{std::ssize(values) + 1, std::ssize(values) + 1, std::string(1, letter)});
    const Value::List rows = {Value(Value::List{1, std::ssize(statuses), 1})};
    Value answer = Value::Map{{"places", Value::Map{{"orders", rows}}},
                              {"values", Value::Map{{"orders", Value::Map{{"status", values}}}}},
                              {"statement", statement_}};
    add(make_op(kNemesisProcess, kMarkCount, {}, answer));
    return answer;
  }

  void add(Op op) {
    op.time = now_ = now_ + seconds(1);
    footprints_.add(op, 0);
  }

  Duration now_;
};

using ShownWrites = std::map<std::string, std::vector<std::int64_t>>;

TEST_F(DifferencesTest, ShowsAValueThatAFaultLeaves) {
  begin();
  write();
  fault();
  write();
  count("ppxp");
  EXPECT_EQ(shown(), (ShownWrites{{"x", {3}}}));
}

TEST_F(DifferencesTest, ForgetsAValueThatGoesAway) {
  begin();
  write();
  fault();
  count("ppx");
  EXPECT_EQ(differences_.count_pending(seconds(100)), 1);
  count("ppp");
  EXPECT_EQ(differences_.count_all(), 0);
}

TEST_F(DifferencesTest, HidesAValueThatAWriteFarFromFaultsHasToo) {
  begin();
  write(2);
  wait(20);
  write(2);
  fault();
  write();
  count("ppxpxyp");
  EXPECT_EQ(shown(), (ShownWrites{{"y", {6}}}));
}

TEST_F(DifferencesTest, ShowsAValueThatAllWritesHaveSinceAFault) {
  begin();
  fault();
  write(6);
  count("ppxxxxxx");
  EXPECT_EQ(shown()["x"].size(), 6);
}

TEST_F(DifferencesTest, ShowsAnUnfinishedValueThatOnlySomeWritesHaveSinceAFault) {
  begin("px");
  fault();
  write(6);
  count("ppxpxpxp");
  EXPECT_EQ(shown(), (ShownWrites{{"x", {3, 5, 7}}}));
}

TEST_F(DifferencesTest, ShowsWhatAFaultDoesToOldRows) {
  begin();
  write();
  wait(20);
  fault();
  write();
  count("xxxp");
  EXPECT_EQ(shown(), (ShownWrites{{"x", {1, 2, 3}}}));
}

TEST_F(DifferencesTest, HidesAClock) {
  begin();
  fault();
  write(3);
  count("ppabc");
  EXPECT_EQ(shown(), ShownWrites());
}

TEST_F(DifferencesTest, NeverHidesAStatedValue) {
  statement_ = Value::Map{{"values", Value::Map{{"orders", Value::Map{{"status", "p"}}}}}};
  begin();
  EXPECT_EQ(differences_.unmet_statement(), "");
  write(2);
  count("ppxp");
  EXPECT_EQ(shown(), (ShownWrites{{"x", {3}}}));
}

}  // namespace
}  // namespace ordeal
