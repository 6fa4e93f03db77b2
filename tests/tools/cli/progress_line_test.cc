#include "tools/cli/progress_line.h"

#include <gtest/gtest.h>

namespace ordeal::cli {
namespace {

RunProgress busy_load() {
  RunProgress progress;
  progress.phase = RunPhase::kLoad;
  progress.elapsed = milliseconds(12'000);
  progress.invoked = 5210;
  progress.ok = 4980;
  progress.fail = 190;
  progress.info = 40;
  progress.leader = NodeId(2);
  progress.term = Term(4);
  progress.faults_in_force = {"partition n1,n4,n5 | n2,n3", "kill n5"};
  return progress;
}

TEST(ProgressText, ShowsWhatIsBrokenFirst) {
  EXPECT_EQ(
      progress_text(busy_load(), seconds(60), 431.0),
      "load 12s of 60s  partition n1,n4,n5 | n2,n3; kill n5  leader n2  431/s  4980 ok 190 fail 40 info");
}

TEST(ProgressText, EightyColumnsShowTheViolationAndTheFaults) {
  RunProgress progress = busy_load();
  progress.violation = LiveViolation{.what = "stale read", .answer = {}, .invoke = 0};
  progress.violation->answer.time = milliseconds(12'300);
  const std::string line = fit_line(progress_text(progress, seconds(60), 431.0), 80);
  EXPECT_EQ(line.size(), 79U);
  EXPECT_TRUE(line.starts_with("load 12s of 60s  stale read at 12.3s  partition n1,n4,n5 | n2,n3; kill n5"))
      << line;
}

TEST(ProgressText, SaysHowLongHealingTakesAndWhenItGivesUp) {
  RunProgress progress;
  progress.phase = RunPhase::kHealing;
  progress.elapsed = seconds(20);
  progress.in_phase = seconds(7);
  EXPECT_TRUE(progress_text(progress, seconds(20), 0).starts_with("healing 7s  "));
  progress.gives_up = seconds(45);
  EXPECT_TRUE(progress_text(progress, seconds(20), 0).starts_with("healing 7s, gives up at 45s  "));
}

TEST(ProgressText, ALineEndsBetweenCharactersAndHasNothingThatATerminalObeys) {
  EXPECT_EQ(fit_line("äöüß", 4), "äöü");
  EXPECT_EQ(fit_line("abc", 4), "abc");
  EXPECT_EQ(fit_line("a\x1b[2J", 80).find('\x1b'), std::string::npos);
}

TEST(ProgressText, SaysWhenNobodyLeads) {
  EXPECT_NE(progress_text({}, seconds(60), 0.0).find("no leader"), std::string::npos);
}

TEST(ProgressText, DoesNotMissALeaderWhereThereIsNone) {
  EXPECT_EQ(progress_text({}, seconds(60), 0.0, /*has_leaders=*/false).find("leader"), std::string::npos);
}

TEST(ProgressLine, WritesWholeLinesWhereThereIsNoTerminal) {
  std::FILE* out = std::tmpfile();
  ASSERT_NE(out, nullptr);
  {
    EXPECT_FALSE(ProgressLine(out, seconds(5), /*at_once=*/false).is_due(seconds(4)));
    EXPECT_FALSE(ProgressLine(out, Duration(), /*at_once=*/true).is_due(seconds(60)));
    ProgressLine line(out, seconds(5), /*at_once=*/true);
    EXPECT_TRUE(line.is_due());
    line.show("first");
    EXPECT_FALSE(line.is_due(seconds(1)));  // too soon
    EXPECT_TRUE(line.is_due(line.age() + seconds(6)));
    line.show("second");
    line.note("leader n1");
  }
  std::rewind(out);
  std::string text(4096, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), out));
  std::fclose(out);
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 3);
  EXPECT_EQ(text.find('\r'), std::string::npos);
}

}  // namespace
}  // namespace ordeal::cli
