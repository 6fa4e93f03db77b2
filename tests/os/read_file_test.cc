#include "os/files.h"
#include "os/pipe.h"
#include "tests/support/program.h"

#include <gtest/gtest.h>

#include <sys/stat.h>
#include <unistd.h>

#include <thread>

namespace ordeal::os {
namespace {

TEST(ReadFile, ReadsAProcFileWhoseSizeIsZero) {
  ASSERT_EQ(std::filesystem::file_size("/proc/self/status"), 0U);
  const auto text = read_file("/proc/self/status");
  ASSERT_TRUE(text.ok());
  EXPECT_NE(text->find("\nPid:"), std::string::npos);
}

TEST(ReadFile, AcceptsTheLimitAndRefusesOneByteMore) {
  const test::TemporaryDirectory folder;
  const std::string file = folder.write("file", "12345");
  EXPECT_EQ(*read_file(file, 5), "12345");
  EXPECT_EQ(*read_file(file, kNoSizeLimit), "12345");
  EXPECT_EQ(read_file(file, 4).error().code, ErrorCode::kResourceExhausted);
}

TEST(ReadFile, WaitsForTheWriterOfAPipeOnlyWhenAsked) {
  const test::TemporaryDirectory folder;
  const std::string fifo = folder.path() + "/fifo";
  ASSERT_EQ(::mkfifo(fifo.c_str(), 0600), 0);
  EXPECT_EQ(*read_file(fifo), "");

  const std::jthread writer([&] { static_cast<void>(folder.write("fifo", "token")); });
  EXPECT_EQ(*read_file(fifo, kNoSizeLimit, Pipes::kWait), "token");
}

TEST(ReadFile, GivesNoAdviceOnWriting) {
  EXPECT_EQ(path_error("read", "/a", EACCES).message, "cannot read /a: Permission denied");
  EXPECT_EQ(path_error("write", "/a", EACCES).message,
            "cannot write /a: Permission denied. Choose a location that you can write to");
}

TEST(ReadToEnd, ReadsAPipeUntilItIsClosed) {
  auto pipe = make_pipe();
  ASSERT_TRUE(pipe.ok());
  ASSERT_EQ(::write(pipe->write.get(), "abc", 3), 3);
  pipe->write.close();
  EXPECT_EQ(read_to_end(pipe->read.get()), "abc");
}

}  // namespace
}  // namespace ordeal::os
