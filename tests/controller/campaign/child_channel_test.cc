#include "controller/campaign/child_channel.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace ordeal::campaign {
namespace {

class Transcript final : public Observer {
 public:
  void progress(const RunProgress& progress) override {
    lines.push_back(std::string(to_text(progress.phase)) + " " + to_text(progress.in_phase) + " " +
                    (progress.gives_up ? to_text(*progress.gives_up) : "-") + " " +
                    (progress.violation ? to_text(*progress.violation) : "-"));
  }
  void note(NoteKind /*kind*/, const std::string& text) override { lines.push_back(text); }

  std::vector<std::string> lines;
};

TEST(ChildChannel, ReplaysWhatADirectObserverSees) {
  ChildChannel channel;
  Transcript direct;
  Transcript replayed;
  RunProgress progress;
  progress.phase = RunPhase::kHealing;
  progress.in_phase = seconds(7);
  for (int round = 0; round < 3; ++round) {
    for (Observer* observer : std::vector<Observer*>{&direct, &channel}) {
      observer->progress(progress);
      observer->note(NoteKind::kRun, std::string(100'000, static_cast<char>('a' + round)) + "\n\xff");
    }
    channel.replay(replayed);
    progress.gives_up = seconds(45);
    progress.violation = LiveViolation{.what = "stale read", .answer = {}, .invoke = 3};
    progress.violation->answer.type = OpType::kOk;
    progress.violation->answer.f = "read";
    progress.violation->answer.key = "r4";
    progress.violation->answer.time = milliseconds(1203);
  }
  EXPECT_EQ(replayed.lines.size(), 6U);
  EXPECT_EQ(replayed.lines, direct.lines);
  EXPECT_FALSE(channel.outcome().has_value());
}

TEST(ChildChannel, CarriesTheOutcome) {
  ChildChannel channel;
  Observer nobody;
  RunResult sent;
  sent.directory = "store/a/b";
  sent.beyond_promise = true;
  sent.agreement = Error{ErrorCode::kInternal, "the checkers disagree"};
  sent.driver.emplace().invoke = {4, milliseconds(1), milliseconds(2), milliseconds(3)};
  channel.finished(sent);
  channel.replay(nobody);
  const RunResult got = channel.outcome().value().value();
  EXPECT_EQ(got.directory, sent.directory);
  EXPECT_TRUE(got.beyond_promise);
  EXPECT_EQ(got.agreement.error().message, "the checkers disagree");
  EXPECT_EQ(got.driver.value().invoke.p99, milliseconds(2));

  channel.finished(Error{ErrorCode::kUnavailable, "n1 does not start"});
  channel.replay(nobody);
  EXPECT_EQ(channel.outcome().value().error().code, ErrorCode::kUnavailable);
}

}  // namespace
}  // namespace ordeal::campaign
