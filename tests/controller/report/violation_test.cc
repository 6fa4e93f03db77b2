#include "controller/report/violation.h"

#include "controller/report/violation_layout.h"
#include "controller/timeline/wording.h"
#include "tests/controller/report/sample.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::testing::Contains;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

struct Violated {
  ReportInput input = make_sample({.seed = 2, .violation = true});
  std::vector<FaultRecord> faults = faults_of(input.history);
  const Witness& witness() const { return input.findings.at(0).witnesses.at(0); }
  ViolationLayout layout() const { return lay_out(input.history, witness(), faults, 5); }
};

TEST(ViolationLayout, KeepsTheRealOrderOfAllEvents) {
  const Violated violated;
  const ViolationLayout layout = violated.layout();
  for (const Bar& a : layout.bars) {
    for (const Bar& b : layout.bars) {
      if (a.complete && !a.open_ended && *a.complete < b.invoke) {
        EXPECT_LT(a.right, b.left) << a.label << " was answered before " << b.label << " was sent";
      }
      if (a.invoke < b.invoke) {
        EXPECT_LT(a.left, b.left);
      }
    }
  }
}

TEST(ViolationLayout, EveryLabelFitsItsBarAndEveryBarTheFigure) {
  const Violated violated;
  const ViolationLayout layout = violated.layout();
  for (const Bar& bar : layout.bars) {
    EXPECT_GE(bar.right - bar.left, text_width(bar.label + bar.served) + 27) << bar.label;
    EXPECT_LE(bar.right, layout.width);
    EXPECT_GE(bar.left, kGutter);
  }
  for (std::size_t i = 1; i < layout.ticks.size(); ++i) {
    const double gap = layout.ticks[i].x - layout.ticks[i - 1].x;
    EXPECT_GE(gap, text_width(layout.ticks[i].text)) << "two numbers of the axis run into each other";
  }
  for (const Band& band : layout.bands) EXPECT_LE(kGutter + text_width(band.label), layout.width);
}

TEST(ViolationLayout, ShadesAFaultOnlyFromWhenItIsProven) {
  Violated violated;
  const Bar last = violated.layout().bars.back();
  const HistoryTable& history = violated.input.history;
  FaultRecord fault;
  fault.kind = "kill";
  fault.began = TimeBounds{Duration(), history.time(*last.complete)};
  const ViolationLayout layout = lay_out(history, violated.witness(), {fault}, 5);
  ASSERT_THAT(layout.bands, SizeIs(1));
  EXPECT_LT(layout.bands[0].left, last.left);
  EXPECT_DOUBLE_EQ(layout.bands[0].proven_left, last.right);
  EXPECT_THAT(violation_html(history, violated.witness(), {fault}, 5, 0), HasSubstr("class=\"changing\""));
}

TEST(ViolationLayout, ShowsTheFaultThatOverlaps) {
  const Violated violated;
  const ViolationLayout layout = violated.layout();
  ASSERT_THAT(layout.bands, SizeIs(1));
  EXPECT_EQ(layout.bands[0].label, "kill n1");
}

TEST(ViolationLayout, LeavesOutTheBeginningOfALongOrderAndSaysSo) {
  Violated violated;
  Witness witness = violated.witness();
  const WitnessStep step = witness.longest[0];
  witness.longest.insert(witness.longest.begin(), 30, step);
  EXPECT_EQ(lay_out(violated.input.history, witness, {}, 5).left_out, witness.longest.size() - 10);
  EXPECT_THAT(violation_html(violated.input.history, witness, {}, 5, 0),
              HasSubstr("(24 earlier ones are not shown)"));
}

TEST(ViolationLayout, StepsOutsideTheHistoryAreLeftOut) {
  Witness witness;
  witness.stuck = {{1'000'000, std::nullopt, "x"}, {0, 1'000'000, "y"}};
  const History history(1);
  EXPECT_THAT(lay_out(history, witness, {}, 5).bars, IsEmpty());
  EXPECT_THAT(violation_html(history, witness, {}, 5, 0), Not(HasSubstr("<svg")));
}

TEST(ViolationLayout, ALongListShowsTheElementThatTheWitnessIsAbout) {
  Value::List elements;
  for (std::int64_t element = 1; element <= 100; ++element) elements.emplace_back(element);
  History history(4);
  history[0].f = history[1].f = "add";
  history[0].value = history[1].value = Value(77);
  history[1].type = OpType::kFail;
  history[2].f = history[3].f = "read";
  history[3].type = OpType::kOk;
  history[3].value = elements;
  Witness witness;
  witness.stuck = {{2, 3, "read 77, whose add had failed"}, {0, 1, "failed to add it"}};
  EXPECT_EQ(lay_out(history, witness, {}, 3).bars.at(1).label, "read → [… 77 …]");
}

TEST(Violation, WithoutTimesSaysNotHowLongAfter) {
  const Violated violated;
  const std::string html =
      violation_html(violated.input.history, violated.witness(), violated.faults, 5, 0, /*timed=*/false);
  EXPECT_THAT(html, HasSubstr("It began after operation"));
}

TEST(Violation, NamesTheGuiltyTheStateAndWhy) {
  const Violated violated;
  const std::string html = violation_html(violated.input.history, violated.witness(), violated.faults, 5, 0);
  EXPECT_THAT(html, HasSubstr(violated.witness().state));
  EXPECT_THAT(html, HasSubstr("had been overwritten"));
  EXPECT_THAT(html, HasSubstr("so it must come after that one"));
  EXPECT_THAT(html, HasSubstr("class=\"arrow\""));
  const Op guilty = violated.input.history.op(violated.witness().stuck[0].invoke);
  EXPECT_THAT(html, HasSubstr("<strong>p" + std::to_string(guilty.process.value()) + "</strong>"));
}

TEST(Violation, DrawsTheNodeThatAnsweredAndFoldsTheSteps) {
  const Violated violated;
  const std::string html = violation_html(violated.input.history, violated.witness(), violated.faults, 5, 0);
  const NodeId node = violated.input.history.node(*violated.witness().stuck[0].complete);
  const std::size_t bar = html.find("class=\"bar guilty\"");
  ASSERT_NE(bar, std::string::npos);
  EXPECT_THAT(html.substr(bar, html.find("</g>", bar) - bar), HasSubstr("> on " + node_name(node) + "<"));
  EXPECT_LT(html.find("</svg>"), html.find("<details>"));
  EXPECT_LT(html.find("<details>"), html.find("had been overwritten"));
}

TEST(Violation, LabelsAnAcknowledgedUpdateWithoutAnEmptyResult) {
  Op invoke;
  invoke.f = "add";
  invoke.value = 3;
  Op complete;
  complete.type = OpType::kOk;
  EXPECT_EQ(operation_words(invoke, &complete), "add 3");
  invoke.f = "read";
  invoke.value = Value();
  EXPECT_EQ(operation_words(invoke, &complete), "read → nil");
}

TEST(Violation, AnOperationWithoutAnswerHasNoRightEdge) {
  Violated violated;
  Witness witness = violated.witness();
  witness.stuck[0].complete.reset();
  const ViolationLayout layout = lay_out(violated.input.history, witness, {}, 5);
  EXPECT_TRUE(layout.bars.back().open_ended);
  EXPECT_THAT(violation_html(violated.input.history, witness, {}, 5, 0), HasSubstr("no answer"));
}

/// Two operations that a checker only names: an addition, and a read that misses it.
Witness lost_element(const Violated& violated) {
  Witness witness;
  const Witness& told = violated.witness();
  witness.stuck = {told.stuck.at(0), told.longest.at(0)};
  witness.stuck[0].text = "p3 did not read 7";
  witness.stuck[1].text = "p1 added it";
  return witness;
}

TEST(Violation, OperationsThatShowItByThemselvesAreToldInTheOrderOfTime) {
  const Violated violated;
  const Witness witness = lost_element(violated);
  const ViolationLayout layout = lay_out(violated.input.history, witness, violated.faults, 5);
  ASSERT_THAT(layout.bars, SizeIs(2));
  EXPECT_EQ(layout.bars[0].why, "p1 added it");
  EXPECT_TRUE(layout.bars[0].guilty && layout.bars[1].guilty);
  EXPECT_EQ(layout.bars[1].number, 2U);
  const std::string html = violation_html(violated.input.history, witness, violated.faults, 5, 0);
  EXPECT_THAT(html, HasSubstr("These operations show the violation"));
  EXPECT_THAT(html, HasSubstr("kill n1"));
  EXPECT_THAT(html, Not(HasSubstr("The longest legal order")));
}

TEST(Violation, WhoDidNothingWrongIsNotAccused) {
  Violated violated;
  Witness& witness = violated.input.findings.at(0).witnesses.at(0);
  const Operation first = pair_operations(violated.input.history.to_history()).front();
  witness.stuck.push_back({first.invoke, first.complete, "wrote it long ago", /*bystander=*/true});
  const ViolationLayout layout = violated.layout();
  EXPECT_FALSE(layout.bars.back().guilty);
  EXPECT_THAT(guilty_invokes(violated.input.findings), Not(Contains(first.invoke)));
  EXPECT_THAT(witness_invokes(violated.input.findings), Contains(first.invoke));
  const std::string html = violation_html(violated.input.history, witness, {}, 5, 0);
  EXPECT_THAT(html, HasSubstr("only for context:</p><ul class=\"bystanders\"><li class=\"bystander\">"));
}

TEST(Violation, WithoutAnOrderNoneIsAnnounced) {
  const Violated violated;
  Witness witness = violated.witness();
  witness.longest.clear();
  const std::string html = violation_html(violated.input.history, witness, {}, 5, 0);
  EXPECT_THAT(html, HasSubstr("<p class=\"state\">State: "));
  EXPECT_THAT(html, Not(HasSubstr("The longest legal order")));
}

TEST(Violation, OverlappingFaultsAreTransparentTogether) {
  const Violated violated;
  std::vector<FaultRecord> faults = violated.faults;
  faults.insert(faults.end(), violated.faults.begin(), violated.faults.end());
  const std::string html = violation_html(violated.input.history, violated.witness(), faults, 5, 0);
  EXPECT_THAT(html, ContainsRegex("<g class=\"bands\">(<rect class=\"band\"[^>]*/>){2}</g>"));
}

TEST(Violation, DrawsAFewOfVeryManyGuiltyAndCountsTheRest) {
  const Violated violated;
  Witness witness = lost_element(violated);
  witness.stuck.resize(500, witness.stuck[0]);
  EXPECT_THAT(lay_out(violated.input.history, witness, {}, 5).bars, SizeIs(16));
  EXPECT_THAT(violation_html(violated.input.history, witness, {}, 5, 0), HasSubstr("and 484 more"));
}

TEST(ViolationLayout, OfManyFaultsShowsThoseDuringAnOperation) {
  const Violated violated;
  Witness witness = lost_element(violated);
  const Operation first = pair_operations(violated.input.history.to_history()).front();
  witness.stuck[1] = {first.invoke, first.complete, "long ago"};
  std::vector<FaultRecord> faults;
  for (int i = 0; i < 4; ++i) faults.insert(faults.end(), violated.faults.begin(), violated.faults.end());
  const ViolationLayout layout = lay_out(violated.input.history, witness, faults, 5);
  EXPECT_THAT(layout.bands, SizeIs(4)) << "the kill of n1, four times";
  EXPECT_EQ(layout.faults_left_out, 20U);
  EXPECT_THAT(violation_html(violated.input.history, witness, faults, 5, 0),
              HasSubstr("20 more faults began and ended"));
}

TEST(Violation, CollectsGuiltyAndWitnessInvocations) {
  const Violated violated;
  EXPECT_THAT(guilty_invokes(violated.input.findings), SizeIs(1));
  EXPECT_THAT(witness_invokes(violated.input.findings), SizeIs(5));
}

}  // namespace
}  // namespace ordeal::report
