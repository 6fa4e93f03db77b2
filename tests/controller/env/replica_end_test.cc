// Who ended a replica, from what its supervisor and its log say.

#include "controller/env/replica_end.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::env {
namespace {

using testing::HasSubstr;

class ReplicaEnds : public testing::Test {
 protected:
  std::optional<ReplicaEnd> find(const std::string& note, const std::string& log = "") {
    return find_replica_end(NodeId(2), directory_.write("pid.json", note), directory_.write("node.log", log),
                            count_memory_kills());
  }

  test::TemporaryDirectory directory_;
};

TEST_F(ReplicaEnds, NothingIsSaidOfOneThatRuns) {
  EXPECT_FALSE(find("").has_value()) << "before the file is there";
  EXPECT_FALSE(find(R"({"supervisor":1,"replica":7,"incarnation":1,"ended":0,"how":""})").has_value());
}

TEST_F(ReplicaEnds, ACrashComesWithTheLastComplaint) {
  const auto end = find(R"({"supervisor":1,"replica":0,"incarnation":3,"ended":3,"how":"signal 6"})",
                        "[2026-01-01] [info] serving\nraft.cc:7: check failed: term > 0\n"
                        "[2026-01-01] [info] replica 7 ended with signal 6\n");
  ASSERT_TRUE(end.has_value());
  EXPECT_EQ(end->incarnation, 3U);
  EXPECT_FALSE(end->death.outside);
  EXPECT_EQ(end->death.how, "signal 6 (SIGABRT)");
  EXPECT_EQ(end->death.words, "check failed: term > 0");
}

TEST_F(ReplicaEnds, ACrashIsStillToldWhenTheNextOneRuns) {
  const auto end = find(R"({"supervisor":1,"replica":9,"incarnation":4,"ended":3,"how":"exit code 3"})");
  ASSERT_TRUE(end.has_value());
  EXPECT_EQ(end->incarnation, 3U);
}

TEST_F(ReplicaEnds, AnExitThatNobodyAskedForIsACrash) {
  const auto end =
      find(R"({"replica":0,"incarnation":1,"ended":1,"how":"exit code 0 without being asked to stop"})");
  ASSERT_TRUE(end.has_value());
  EXPECT_FALSE(end->death.outside);
  EXPECT_TRUE(end->death.looks_orderly);
}

TEST_F(ReplicaEnds, SignalsOfPeopleAndOfTheKernelComeFromOutside) {
  const auto killed = find(R"({"supervisor":1,"replica":0,"incarnation":4,"ended":3,"how":"exit code 3"})");
  ASSERT_TRUE(killed.has_value());
  EXPECT_EQ(killed->incarnation, 4U) << "the last one had no time to say anything";
  EXPECT_TRUE(killed->death.outside);
  EXPECT_THAT(killed->death.how, HasSubstr("signal 9"));
  for (const char* how : {"exit code 0", "signal 15"}) {
    const auto ended = find(std::string(R"({"replica":0,"incarnation":1,"ended":1,"how":")") + how + "\"}");
    ASSERT_TRUE(ended.has_value()) << how;
    EXPECT_TRUE(ended->death.outside) << how;
  }
}

TEST_F(ReplicaEnds, ABadAccessShowsBehindAScriptAndInTheLastPanic) {
  const auto is_bad = [&](const std::string& code, const std::string& log) {
    return find(R"({"replica":0,"incarnation":1,"ended":1,"how":"exit code )" + code + "\"}", log)
        .value()
        .death.bad_access;
  };
  EXPECT_TRUE(is_bad("139", ""));
  EXPECT_TRUE(is_bad("135", ""));
  EXPECT_FALSE(is_bad("134", ""));
  const std::string nil = "panic: runtime error\n[signal SIGSEGV: code=0x1]\n\ngoroutine 1 [running]:\n";
  const std::string end = "\nordeal-supervisor: ended ordeal-end={\"exit_code\":2}\n";
  EXPECT_TRUE(is_bad("2", nil));
  EXPECT_TRUE(is_bad("2", end + nil + end));
  EXPECT_FALSE(is_bad("1", nil));
  EXPECT_FALSE(is_bad("2", nil + "panic: sync failed\n"));
  EXPECT_FALSE(is_bad("2", nil + end + "sync failed\n"));
  EXPECT_FALSE(is_bad("2", nil + end + "db exited unexpectedly with exit code 2\n" + end));
}

TEST_F(ReplicaEnds, ATraceInTheSharedOutputCountsOnlyAfterTheSignalOfThisStop) {
  const auto stop = [&](const std::string& log) {
    return find(R"({"replica":0,"incarnation":1,"ended":1,"how":"signal 15"})", log).value().death;
  };
  const std::string panic = "panic: closed\n\ngoroutine 1 [running]:\n";
  const std::string asked = "ordeal-supervisor: asking the programs to stop\n";
  const std::string answer = "ordeal-supervisor: web answered the signal to stop with exit code ";
  const NodeDeath crash = stop(asked + panic + answer + "2\n");
  EXPECT_FALSE(crash.outside);
  EXPECT_EQ(crash.how, "exit code 2");
  EXPECT_EQ(crash.words, "panic: closed");
  EXPECT_TRUE(stop(asked + panic + answer + "1\n").outside);
  const NodeDeath orderly = stop(asked + panic + answer + "2\n" + panic + asked + answer + "2\n");
  EXPECT_TRUE(orderly.outside);
  EXPECT_EQ(orderly.words, "web answered the signal to stop with exit code 2");
}

TEST(EndRecord, DecidesWhateverTheWordsSay) {
  const std::string words = "ordeal-supervisor: replica 7 ended with signal 9";
  EXPECT_FALSE(read_end_record(words).has_value());
  EXPECT_FALSE(read_end_record(words + R"( ordeal-end={"signal":1)").has_value());
  const auto crash = read_end_record(words + R"( ordeal-end={"signal":11})");
  EXPECT_EQ(replica_death(NodeId(1), crash, "").value().how, "signal 11 (SIGSEGV)");
  EXPECT_TRUE(read_end_record(words + R"( ordeal-end={"finished":true})").value().finished);
  const auto restart = read_end_record(words + R"( ordeal-end={"exit_code":3,"restarted":true})");
  EXPECT_EQ(restart.value().exit_code, 3);
  EXPECT_FALSE(replica_death(NodeId(1), restart, "").has_value());
}

}  // namespace
}  // namespace ordeal::env
