#include "checkers/consistency/consistency.h"
#include "controller/report/transaction_layout.h"
#include "controller/report/violation.h"
#include "tests/checkers/history_builder.h"
#include "tests/controller/report/transactions_sample.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using testing::HistoryBuilder;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

Value r(Value key, Value value = {}) {
  return Value::List{"r", std::move(key), std::move(value)};
}
Value w(Value key, Value value) {
  return Value::List{"w", std::move(key), std::move(value)};
}
Value append(Value key, Value value) {
  return Value::List{"append", std::move(key), std::move(value)};
}

Finding judge(std::string_view level, const History& history) {
  return make_consistency_checker(level)->check(history, {});
}

std::vector<std::string> texts_of(const TransactionStory& story) {
  std::vector<std::string> texts;
  for (const StoryArrow& arrow : story.arrows) texts.push_back(arrow.text);
  return texts;
}

std::vector<std::string> guilty_lines(const TransactionStory& story) {
  std::vector<std::string> lines;
  for (const StoryTransaction& transaction : story.transactions) {
    for (const StoryLine& line : transaction.lines) {
      if (line.guilty) lines.push_back(transaction.name + ": " + line.text);
    }
  }
  return lines;
}

/// T0 and T1 read both accounts and each writes another: write skew.
History write_skew() {
  HistoryBuilder builder{Value()};
  builder.invoke(0, "txn", Value::List{r("x"), r("y"), append("x", 1)});
  builder.invoke(1, "txn", Value::List{r("x"), r("y"), append("y", 2)});
  builder.ok(0, Value::List{r("x", Value::List{}), r("y", Value::List{}), append("x", 1)});
  builder.ok(1, Value::List{r("x", Value::List{}), r("y", Value::List{}), append("y", 2)});
  builder.invoke(0, "txn", Value::List{r("x"), r("y")});
  builder.ok(0, Value::List{r("x", Value::List{1}), r("y", Value::List{2})});
  return builder.history();
}

TEST(TransactionStory, NamesThePredicateInACycle) {
  const auto upsert = [](int row, const Value& found) {
    return Value::List{Value::List{"rp", Value::List{"=", 4}, found},
                       Value::List{"rp", Value::List{"=", 5}, found}, Value::List{"insert", row, 5}};
  };
  HistoryBuilder builder{Value()};
  for (const int process : {0, 1}) builder.invoke(process, "txn", upsert(process, {}));
  for (const int process : {0, 1}) builder.ok(process, upsert(process, Value::List{}));
  const History history = builder.history();
  const TransactionStory story = tell_transactions(history, judge("serializable", history).witnesses.at(0));
  EXPECT_THAT(texts_of(story), ElementsAre("T0's query for value = 5 did not see T1 insert 1 = 5",
                                           "T1's query for value = 5 did not see T0 insert 0 = 5"));
  EXPECT_THAT(guilty_lines(story), ElementsAre("T0: query value = 5 → no rows", "T0: insert 0 = 5",
                                               "T1: query value = 5 → no rows", "T1: insert 1 = 5"));
}

TEST(TransactionStory, TellsTheCircleOfAWriteSkew) {
  const History history = write_skew();
  const Finding finding = judge("serializable", history);
  ASSERT_THAT(finding.witnesses, SizeIs(1));
  ASSERT_TRUE(is_about_transactions(history, finding.witnesses[0]));
  const TransactionStory story = tell_transactions(history, finding.witnesses[0]);
  EXPECT_THAT(texts_of(story),
              ElementsAre("T0 did not see T1 append 2 to y", "T1 did not see T0 append 1 to x"));
  EXPECT_THAT(guilty_lines(story),
              ElementsAre("T0: read y → []", "T0: append 1 to x", "T1: read x → []", "T1: append 2 to y"));
}

TEST(TransactionStory, TellsReadsOfRegistersWithTheirValues) {
  HistoryBuilder builder{Value()};
  builder.invoke(0, "txn", Value::List{w("x", 1), w("y", 1)});
  builder.ok(0);
  builder.invoke(0, "txn", Value::List{w("x", 2), w("y", 2)});
  builder.ok(0);
  builder.invoke(1, "txn", Value::List{r("x"), r("y")});
  builder.ok(1, Value::List{r("x", 1), r("y", 2)});
  const Finding finding = judge("causal", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const TransactionStory story = tell_transactions(builder.history(), finding.witnesses.at(0));
  EXPECT_THAT(texts_of(story), ElementsAre("T4 read x = 1 from T0", "T4 did not see T2 write x = 2",
                                           "T2 followed T0 in p0", "T4 read y = 2 from T2"));
  EXPECT_THAT(finding.why, HasSubstr("T4 of session 1")) << "the sentence names them as the figure does";
}

TEST(TransactionStory, TellsASessionThatDoesNotSeeItsOwnWrite) {
  HistoryBuilder builder;
  builder.write(0, 1);
  builder.read(0, {});
  const Finding finding = judge("read-your-writes", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const TransactionStory story = tell_transactions(builder.history(), finding.witnesses.at(0));
  EXPECT_THAT(texts_of(story), ElementsAre("T2 followed T0 in p0", "T2 did not see T0 write x = 1"));
}

TEST(TransactionStory, TellsASessionWhoseReadsGoBack) {
  HistoryBuilder builder;
  builder.write(0, 1);
  builder.write(1, 2);
  for (const int value : {1, 2, 1}) builder.read(2, value);
  const Finding finding = judge("monotonic-reads", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const TransactionStory story = tell_transactions(builder.history(), finding.witnesses.at(0));
  EXPECT_THAT(texts_of(story), ::testing::UnorderedElementsAre("T6 comes after T0, yet read x from T2",
                                                               "T8 comes after T2, yet read x from T0"));
}

TEST(TransactionStory, MarksAReadThatIsWrongByItself) {
  HistoryBuilder builder{Value()};
  builder.invoke(0, "txn", Value::List{r("x"), r("y")});
  builder.ok(0, Value::List{r("x", Value::List{9}), r("y", Value::List{})});
  builder.invoke(0, "txn", Value::List{append("y", 1)});
  builder.ok(0);
  const Finding finding = judge("read-committed", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const TransactionStory story = tell_transactions(builder.history(), finding.witnesses.at(0));
  EXPECT_THAT(story.arrows, IsEmpty());
  EXPECT_THAT(guilty_lines(story), ElementsAre("T0: read x → [9]"));
}

TEST(TransactionStory, NamesAnAbortedWriter) {
  HistoryBuilder builder{Value()};
  builder.invoke(0, "txn", Value::List{append("x", 1)});
  builder.fail(0);
  builder.invoke(1, "txn", Value::List{r("x")});
  builder.ok(1, Value::List{r("x", Value::List{1})});
  const Finding finding = judge("read-committed", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const TransactionStory story = tell_transactions(builder.history(), finding.witnesses.at(0));
  EXPECT_EQ(story.transactions.at(0).outcome, "aborted");
  EXPECT_THAT(texts_of(story), ElementsAre("T2 read 1 in x from T0"));
}

TEST(TransactionStory, KeepsWhatIsGuiltyOfALongTransaction) {
  HistoryBuilder builder{Value()};
  Value::List asked;
  Value::List answered;
  for (int i = 0; i < 40; ++i) {
    asked.push_back(r(i));
    answered.push_back(r(i, i == 39 ? Value::List{9} : Value::List{}));
  }
  builder.invoke(0, "txn", asked);
  builder.ok(0, answered);
  builder.invoke(0, "txn", Value::List{append(0, 1)});
  builder.ok(0);
  const Finding finding = judge("read-committed", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const TransactionStory story = tell_transactions(builder.history(), finding.witnesses.at(0));
  EXPECT_THAT(guilty_lines(story), ElementsAre("T0: read 39 → [9]"));
  EXPECT_THAT(story.transactions.at(0).lines, SizeIs(8));
  EXPECT_EQ(story.transactions.at(0).lines_left_out, 32U);
}

TEST(TransactionStory, LeavesOutWhatIsNotInTheHistory) {
  Witness witness;
  witness.edges = {{.from = 77, .to = 0, .reason = OrderReason::kWriteRead, .key = "x", .observer = {}}};
  witness.stuck = {{99, std::nullopt, "x"}};
  EXPECT_THAT(tell_transactions(write_skew(), witness).transactions, IsEmpty());
  EXPECT_THAT(violation_html(write_skew(), witness, {}, 5, 0), Not(HasSubstr("<svg")));
}

struct Drawn {
  ReportInput input = make_transactions_sample({.seed = 2});
  std::vector<FaultRecord> faults = faults_of(input.history);
  TransactionStory story = tell_transactions(input.history, input.findings.at(0).witnesses.at(0));
  TransactionLayout layout = lay_out(input.history, story, faults, 5);
};

TEST(TransactionLayout, TheSampleIsACircleOfThree) {
  const Drawn drawn;
  EXPECT_THAT(drawn.story.transactions, SizeIs(3));
  EXPECT_THAT(drawn.story.arrows, SizeIs(3));
  EXPECT_THAT(drawn.story.transactions, Each(Field(&StoryTransaction::outcome, "")));
}

TEST(TransactionLayout, KeepsBoxesInTheirLanesAndLabelsApart) {
  const Drawn drawn;
  const TransactionLayout& layout = drawn.layout;
  for (std::size_t a = 0; a < layout.boxes.size(); ++a) {
    EXPECT_LE(drawn.story.transactions[a].right, layout.width);
    for (std::size_t b = 0; b < a; ++b) {
      if (layout.boxes[a].lane <= layout.boxes[b].lane) continue;
      EXPECT_GT(layout.boxes[a].top, layout.boxes[b].top + layout.boxes[b].height);
    }
    for (const Route& route : layout.routes) {
      EXPECT_TRUE(route.track + 10 < layout.boxes[a].top ||
                  route.track - 10 > layout.boxes[a].top + layout.boxes[a].height)
          << "a label covers a box";
    }
  }
  for (std::size_t a = 0; a < layout.routes.size(); ++a) {
    EXPECT_GE(layout.routes[a].label_left, 0);
    EXPECT_LE(layout.routes[a].label_right, layout.width);
    for (std::size_t b = 0; b < a; ++b) {
      EXPECT_TRUE(layout.routes[a].track != layout.routes[b].track ||
                  layout.routes[a].label_left > layout.routes[b].label_right ||
                  layout.routes[b].label_left > layout.routes[a].label_right)
          << "two labels run into each other";
    }
  }
}

TEST(TransactionFigure, ShowsTheFaultThatWasInForceAndSaysTheSameInWords) {
  const Drawn drawn;
  const std::string html =
      violation_html(drawn.input.history, drawn.input.findings[0].witnesses[0], drawn.faults, 5, 0);
  EXPECT_THAT(html, HasSubstr("partition n1 n4 n5 | n2 n3"));
  for (const StoryArrow& arrow : drawn.story.arrows)
    EXPECT_THAT(html, HasSubstr("<li data-testid=\"dependency\">" + arrow.text));
}

TEST(TransactionFigure, NamesTheNodeOfEachTransaction) {
  History history = write_skew();
  history[2].node = NodeId(4);
  history[3].node = NodeId(17);
  const std::string html = violation_html(history, judge("serializable", history).witnesses.at(0), {}, 25, 0);
  EXPECT_THAT(html, HasSubstr(">on n4</text>"));
  EXPECT_THAT(html, HasSubstr(">on n17</text>"));
}

/// Each transaction misses what the next one appends.
std::string draw_ring(int transactions) {
  HistoryBuilder builder{Value()};
  for (int i = 0; i < transactions; ++i)
    builder.invoke(i, "txn", Value::List{r(i), append((i + 1) % transactions, 1)});
  for (int i = 0; i < transactions; ++i)
    builder.ok(i, Value::List{r(i, Value::List{}), append((i + 1) % transactions, 1)});
  Value::List all;
  for (int i = 0; i < transactions; ++i) all.push_back(r(i, Value::List{1}));
  builder.invoke(0, "txn", all);
  builder.ok(0, all);
  const Finding finding = judge("serializable", builder.history());
  return violation_html(builder.history(), finding.witnesses.at(0), {}, 5, 0);
}

TEST(TransactionFigure, SaysThatACircleLeadsBackToWhereItBegan) {
  EXPECT_THAT(draw_ring(3), HasSubstr("These dependencies form a cycle."));
  const std::string large = draw_ring(15);
  EXPECT_THAT(large, HasSubstr("4 more are not shown."));
  EXPECT_THAT(large, HasSubstr("These dependencies and those that are not shown form a cycle."));
}

TEST(TransactionFigure, SaysOfOtherContradictionsOnlyThatNoOrderAgrees) {
  HistoryBuilder builder{Value()};
  builder.invoke(0, "txn", Value::List{w("x", 1), w("y", 1)});
  builder.ok(0);
  builder.invoke(0, "txn", Value::List{w("x", 2), w("y", 2)});
  builder.ok(0);
  builder.invoke(1, "txn", Value::List{r("x"), r("y")});
  builder.ok(1, Value::List{r("x", 1), r("y", 2)});
  const Finding finding = judge("causal", builder.history());
  const std::string html = violation_html(builder.history(), finding.witnesses.at(0), {}, 5, 0);
  EXPECT_THAT(html, HasSubstr("No order of the transactions agrees with all of them."));
  EXPECT_THAT(html, Not(HasSubstr("form a cycle")));
}

TEST(TransactionFigure, HostileKeysAndValuesNeverBecomeMarkup) {
  const std::string hostile = "</text><script>alert(1)</script><img src=x onerror=alert(1)>";
  HistoryBuilder builder{Value()};
  builder.invoke(0, "txn", Value::List{append(hostile, hostile)});
  builder.fail(0);
  builder.invoke(1, "txn", Value::List{r(hostile)});
  builder.ok(1, Value::List{r(hostile, Value::List{hostile})});
  const Finding finding = judge("read-committed", builder.history());
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const std::string html = violation_html(builder.history(), finding.witnesses.at(0), {}, 5, 0);
  EXPECT_THAT(html, HasSubstr("<svg"));
  EXPECT_THAT(html, Not(HasSubstr("<script")));
  EXPECT_THAT(html, Not(HasSubstr("<img")));
}

}  // namespace
}  // namespace ordeal::report
