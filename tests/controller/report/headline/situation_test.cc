// What a headline says of faults: only what the probes prove, and never one cause among several.

#include "checkers/simple/counter.h"
#include "checkers/simple/outages.h"
#include "checkers/simple/queue.h"
#include "checkers/simple/set_full.h"
#include "tests/controller/report/headline/story.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(Headline, DatesAFaultFromWhenItIsProven) {
  const auto text_with = [](std::int64_t latest) {
    Story story;
    story.write(1, "a", 1);
    story.cut_off(1);
    story.between(300, latest);
    story.write(2, "b", 2);
    story.read(1, "a", 1);
    return story.headline().text;
  };
  EXPECT_THAT(text_with(387), HasSubstr("cut off from all other nodes since 0.38 s"));
  EXPECT_THAT(text_with(504), HasSubstr("since 0.51 s")) << "the write of 0.50 s may have crossed the cut";
}

TEST(Headline, SaysThatAnOperationWasOpenDuringAFaultThatIsLongOver) {
  const auto text_if = [](bool is_open) {
    Story story;
    story.write(2, "a", 2);
    if (is_open) story.invoke(1, "write", "b");
    story.cut_off(2);
    story.join();
    story.key("other");
    for (int i = 0; i < 30; ++i) story.write(3, "z", 1);
    story.key("x");
    if (!is_open) story.invoke(1, "write", "b");
    story.ok(1);
    story.read(2, "a", 1);
    return story.headline().text;
  };
  EXPECT_THAT(text_if(false), HasSubstr("No fault was active"));
  EXPECT_THAT(text_if(true), HasSubstr("An operation was open during a fault"));
}

TEST(Headline, DoesNotCallAFaultActiveWhileItComesOrGoes) {
  Story coming;
  coming.kill(1);
  coming.between(100, 450);
  coming.read(2, "a", 2);
  EXPECT_THAT(coming.headline().text, HasSubstr("At that time, the kill fault was being injected (n1)."));
  Story going;
  going.cut_off(2);
  going.join();
  going.between(300, 650);
  going.read(2, "a", 2);
  EXPECT_THAT(going.headline().text,
              HasSubstr("n2, cut off from all other nodes from 0.20 s to 0.30 s, answered"));
}

TEST(Headline, NamesNoFaultAloneWhereAnEarlierOneMayBeTheCause) {
  Story story;
  story.kill_and_restart(1);
  story.cut_off(3);
  story.read(2, "a", 2);
  EXPECT_THAT(
      story.headline().text,
      HasSubstr("At that time, n3 was cut off from all other nodes. There was 1 earlier fault (kill n1)."));
}

TEST(Headline, NamesTheFaultsAfterALostEnqueueAndCountsTheLosses) {
  Story story;
  for (const int value : {7, 8}) {
    story.invoke(1, "enqueue", value);
    story.ok(1);
  }
  story.kill_and_restart(1);
  const Finding finding = make_total_queue_checker()->check(story.slow(), {});
  EXPECT_THAT(make_headline(story.slow(), {finding}, {}, 5).text,
              HasSubstr("7 was enqueued and never dequeued. There was 1 fault from then on (kill n1). In "
                        "total, 2 values were lost."));
}

TEST(Headline, NamesAFaultThatEndedJustBeforeACounterFell) {
  Story story;
  story.invoke(1, "add", 7);
  story.ok(1);
  story.kill_and_restart(1);
  story.read(2, 0, 1);
  const Finding finding = make_counter_checker()->check(story.slow(), {});
  EXPECT_THAT(make_headline(story.slow(), {finding}, {}, 5).text,
              HasSubstr("There was 1 earlier fault (kill n1)."));
}

TEST(Headline, NamesAllFaultsBeforeALoss) {
  const auto text_after = [](int kills) {
    Story story;
    story.invoke(1, "add", 7);
    story.ok(1);
    story.cut_off(3);
    story.join();
    for (int i = 0; i < kills; ++i) story.kill_and_restart(1);
    story.read(2, Value::List{}, 2);
    const Finding finding = make_set_full_checker(StaleReads::kForbidden)->check(story.slow(), {});
    return make_headline(story.slow(), {finding}, {}, 5).text;
  };
  EXPECT_THAT(text_after(0), HasSubstr(" before a fault (partition n1 n2 n4 n5 | n3). It is missing"));
  EXPECT_THAT(text_after(1), Not(HasSubstr("before a fault")));
  EXPECT_THAT(text_after(1),
              HasSubstr("There were 2 faults before that read (partition n1 n2 n4 n5 | n3 and kill n1)."));
  EXPECT_THAT(text_after(4), HasSubstr("There were 5 faults before that read (4 kill and 1 partition)."));
}

TEST(Headline, NamesAllFaultsBeforeACrash) {
  Outages outages;
  outages.crashes = {{NodeId(3), milliseconds(5200), "signal 11"}};
  Value::Map details;
  note_outages(outages, details);
  Finding finding = outage();
  finding.details = details;
  Story story;
  story.kill_and_restart(3);
  story.kill_and_restart(1);
  EXPECT_THAT(make_headline(story.slow(), {finding}, {}, 5).text,
              HasSubstr(" s after the last of 2 faults (kill n3 and kill n1)."));
}

}  // namespace
}  // namespace ordeal::report
