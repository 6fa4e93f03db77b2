#include "node/supervisor/pid_note.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::supervisor {
namespace {

using ::testing::HasSubstr;

TEST(PidNote, NoteIsWrittenAndItsIncarnationRead) {
  const test::TemporaryDirectory directory;
  const std::string file = directory.path() + "/pid";
  EXPECT_EQ(read_incarnation(file), 0U);
  EXPECT_EQ(write_pid_note(file, {10, 11, 12, 0, "", 0}), "");
  EXPECT_EQ(read_incarnation(file), 12U);
  EXPECT_EQ(print_pid_note({10, 0, 12, 12, "exit code 3", 11}),
            "{\"supervisor\": 10, \"replica\": 0, \"incarnation\": 12, \"ended\": 12, \"how\": \"exit code "
            "3\", \"killed\": 11}\n");
}

TEST(PidNote, DamagedNoteCountsFromZero) {
  const test::TemporaryDirectory directory;
  for (const std::string text : {"", "{", "[]", "{\"incarnation\": \"x\"}", "{\"incarnation\": -4}"})
    EXPECT_EQ(read_incarnation(directory.write("pid", text)), 0U) << text;
}

TEST(PidNote, PlaceThatCannotBeWrittenIsSaid) {
  EXPECT_THAT(write_pid_note("/nonexistent/pid", {1, 2, 3, 0, "", 0}), HasSubstr("/nonexistent/pid"));
}

TEST(PidNote, AnEndRecordIsJsonAfterItsMark) {
  EXPECT_EQ(print_end_record({.exit_code = 3, .restarted = true}),
            R"( ordeal-end={"signal":0,"exit_code":3,"finished":false,"restarted":true})");
}

}  // namespace
}  // namespace ordeal::supervisor
