// `ordeal convert`: from a run's directory to another tool's file.

#include "tools/cli/check_command.h"

#include "controller/campaign/exit_code.h"
#include "os/files.h"
#include "tests/support/program.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>

namespace ordeal::cli {
namespace {

class Convert : public testing::Test {
 protected:
  void SetUp() override {
    static_cast<void>(directory_.write(
        "history.jsonl",
        "{\"index\":0,\"time\":1,\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"key\":"
        "\"x\",\"value\":\"1\"}\n"
        "{\"index\":1,\"time\":2,\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"key\":\"x\","
        "\"value\":\"1\"}\n"));
  }
  /// To a file of the folder.
  [[nodiscard]] int convert(const std::string& path, const std::string& to,
                            const std::string& name = "out") const {
    ConvertCommandOptions options;
    options.path = path;
    options.to = to;
    options.output = std::string(directory_.path()) + "/" + name;
    return convert_command(options);
  }
  [[nodiscard]] std::string output() const { return std::string(directory_.path()) + "/out"; }

  test::TemporaryDirectory directory_;
};

TEST_F(Convert, WritesTheHistoryOfARun) {
  ASSERT_EQ(convert(directory_.path(), "porcupine-kv"), kExitValid);
  EXPECT_EQ(*os::read_file(output()),
            "{:process 0, :type :invoke, :f :put, :key \"x\", :value \"1\"}\n"
            "{:process 0, :type :ok, :f :put, :key \"x\", :value \"1\"}\n");
}

TEST_F(Convert, WhatItWroteCanBeConvertedBack) {
  const std::string history = std::string(directory_.path()) + "/history.jsonl";
  const std::string before = *os::read_file(history);
  ASSERT_EQ(convert(history, "edn"), kExitValid);
  ASSERT_EQ(convert(output(), "jsonl", "again"), kExitValid);
  EXPECT_EQ(*os::read_file(std::string(directory_.path()) + "/again"), before);
}

// What it writes may say less than the history, which may be the only one.
TEST_F(Convert, NeverReplacesTheHistory) {
  const std::string history = std::string(directory_.path()) + "/history.jsonl";
  const std::string before = *os::read_file(history);
  std::filesystem::create_symlink("history.jsonl", std::string(directory_.path()) + "/link");
  for (const std::string name : {"history.jsonl", "link"}) {
    EXPECT_EQ(convert(directory_.path(), "elle-edn", name), kExitArguments) << name;
    EXPECT_EQ(convert(history, "elle-edn", name), kExitArguments) << name;
    EXPECT_EQ(*os::read_file(history), before);
  }
}

TEST_F(Convert, RefusesAFolderAndWhatIsInNone) {
  std::filesystem::create_directory(output());
  EXPECT_EQ(convert(directory_.path(), "edn"), kExitArguments);
  EXPECT_EQ(convert(directory_.path(), "edn", "absent/out"), kExitArguments);
}

TEST_F(Convert, ReplacesWhatALinkLeadsTo) {
  const std::string file = directory_.write("file", "old");
  std::filesystem::create_symlink("file", output());
  ASSERT_EQ(convert(directory_.path(), "edn"), kExitValid);
  EXPECT_TRUE(std::filesystem::is_symlink(output()));
  EXPECT_THAT(*os::read_file(file), testing::StartsWith("{:process 0"));
}

TEST_F(Convert, WritesIntoAPipeAndLeavesIt) {
  ASSERT_EQ(::mkfifo(output().c_str(), 0600), 0);
  const int end = ::open(output().c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  ASSERT_GE(end, 0);
  EXPECT_EQ(convert(directory_.path(), "edn"), kExitValid);
  char first[9] = {};
  EXPECT_EQ(::read(end, first, 8), 8);
  ::close(end);
  EXPECT_STREQ(first, "{:proces");
  EXPECT_TRUE(std::filesystem::is_fifo(output()));
}

TEST_F(Convert, WritesNothingElseToStandardOutput) {
  std::filesystem::create_symlink("/dev/stdout", output());
  testing::internal::CaptureStdout();
  std::printf("before\n");
  EXPECT_EQ(convert(directory_.path(), "porcupine-kv"), kExitValid);
  EXPECT_EQ(testing::internal::GetCapturedStdout(),
            "before\n{:process 0, :type :invoke, :f :put, :key \"x\", :value \"1\"}\n"
            "{:process 0, :type :ok, :f :put, :key \"x\", :value \"1\"}\n");
}

TEST_F(Convert, WritesAFolderThatIsNotThereYet) {
  ASSERT_EQ(convert(directory_.path(), "cobra", "out/"), kExitValid);
  EXPECT_THAT(*os::read_file(output() + "/T0.log"), testing::StartsWith("S"));
  for (const std::string name : {"out", "out/", "absent/out"})
    EXPECT_EQ(convert(directory_.path(), "cobra", name), kExitArguments) << name;
  EXPECT_EQ(convert(output(), "cobra", "out/in"), kExitArguments);
}

TEST_F(Convert, WritesNothingWhenTheFormatCannotSayIt) {
  static_cast<void>(directory_.write("plume", "w(1,10,0,0)\n"));
  EXPECT_EQ(convert(std::string(directory_.path()) + "/plume", "edn"), kExitArguments);
  EXPECT_EQ(convert(directory_.path(), "xml"), kExitArguments);
  EXPECT_FALSE(os::read_file(output()).ok());
}

}  // namespace
}  // namespace ordeal::cli
