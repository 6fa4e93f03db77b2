#include "node/supervisor/task.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

namespace ordeal::supervisor {
namespace {

using ::testing::ElementsAre;

TEST(Task, IsReadWhole) {
  const ReadTask read = read_task(R"({
    "user": "postgres", "folder": "/d", "environment": ["A=1"], "step_seconds": 90,
    "files": [["/d/x", "two\nlines"], ["/d/key", "k", "400"]],
    "before_first_start": [["initdb", "-D", "/d/db"]], "after_first_start": [["rs"]],
    "processes": [{"name": "postgres", "command": ["postgres", "-D", "/d/db"], "log": "/l"}],
    "started_note": "/d/started", "steps_log": "/s", "stop": "INT"})");
  ASSERT_EQ(read.problem, "");
  EXPECT_EQ(read.task.user, "postgres");
  EXPECT_THAT(read.task.environment, ElementsAre("A=1"));
  ASSERT_EQ(read.task.files.size(), 2U);
  EXPECT_EQ(read.task.files[0].path, "/d/x");
  EXPECT_EQ(read.task.files[0].text, "two\nlines");
  EXPECT_FALSE(read.task.files[0].mode);
  EXPECT_EQ(read.task.files[1].mode, 0400U);
  EXPECT_EQ(read.task.step_seconds, 90);
  ASSERT_EQ(read.task.before_first_start.size(), 1U);
  EXPECT_THAT(read.task.before_first_start[0].command, ElementsAre("initdb", "-D", "/d/db"));
  ASSERT_EQ(read.task.processes.size(), 1U);
  EXPECT_EQ(read.task.processes[0].log, "/l");
  EXPECT_EQ(signal_number(read.task.stop), SIGINT);
}

TEST(Task, WhatMakesNoSenseIsRefused) {
  for (const char* text : {"", "[]", "{}", R"({"processes": []})", R"({"processes": [{"name": "x"}]})",
                           R"({"processes": [{"name": "x", "command": ["x"]}], "stop": "SOON"})"})
    EXPECT_NE(read_task(text).problem, "") << text;
}

}  // namespace
}  // namespace ordeal::supervisor
