#include "controller/campaign/recorder.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::campaign {
namespace {

History write_that_timed_out(const Value& value) {
  Op invoke;
  invoke.time = milliseconds(2);
  invoke.f = "write";
  invoke.key = "x";
  invoke.value = value;
  invoke.node = NodeId(3);
  invoke.intended = milliseconds(1);
  Op end = invoke;
  end.index = 1;
  end.type = OpType::kInfo;
  end.error = "timeout";
  end.session = 4;
  end.version = 5;
  end.attempt = 2;
  end.extra = {{"token", 6}};
  return {invoke, end};
}

Recorder recorder_in(const test::TemporaryDirectory& run) {
  return {report::HistoryWriter::open(run.path() + "/history.jsonl").value(), run.path(), MonotonicTime()};
}

TEST(RunRecorder, ReadsBackWhatItWasGiven) {
  for (const Value& value :
       Value::List{Value(), Value(-7), Value(0.5), Value("line\nfeed"), Value("\xff\xfe"),
                   Value(Value::List{1, "two"}), Value(std::string(2 << 20, 'v'))}) {
    const test::TemporaryDirectory run;
    Recorder recorder = recorder_in(run);
    EXPECT_TRUE(recorder.read_history().value().empty());
    const History history = write_that_timed_out(value);
    recorder.append(history);
    EXPECT_TRUE(recorder.read_history().value().to_history() == history) << to_text(value);
  }
}

TEST(RunRecorder, RefusesAHistoryThatLostEvents) {
  const test::TemporaryDirectory run;
  Recorder recorder = recorder_in(run);
  recorder.append(write_that_timed_out(1));
  const std::filesystem::path file = run.path() + "/history.jsonl";
  std::filesystem::resize_file(file, std::filesystem::file_size(file) - 10);
  EXPECT_THAT(recorder.read_history().error().message, testing::HasSubstr("has 1 of 2 events"));
  std::filesystem::remove(file);
  EXPECT_THAT(recorder.read_history().error().message, testing::HasSubstr("cannot be read back"));
}

}  // namespace
}  // namespace ordeal::campaign
