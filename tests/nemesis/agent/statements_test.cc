#include "nemesis/agent/messages/statements.h"

#include "common/prng.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace ordeal::agent {
namespace {

using namespace std::string_literals;

std::string mysql_packet(const std::string& body) {
  return std::string{static_cast<char>(body.size()), static_cast<char>(body.size() >> 8U), 0, 0} + body;
}

std::string postgres_message(char type, const std::string& body) {
  return std::string{type, 0, 0, static_cast<char>((body.size() + 4) >> 8U),
                     static_cast<char>(body.size() + 4)} +
         body;
}

std::string mongo_command(const std::string& member) {
  return "\x40\0\0\0\3\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0\x20\0\0\0"s + member;
}

/// Of the calls of one connection. "w" marks those that may write.
std::vector<std::string> calls_of(const std::vector<std::string>& packets) {
  std::vector<std::string> calls;
  std::string prepared;
  for (const std::string& packet : packets) {
    if (const auto call = read_statement(packet, prepared))
      calls.push_back((call->may_write ? "w " : "r ") + call->text);
  }
  return calls;
}

TEST(Statements, MysqlQueriesLoseTheirValues) {
  EXPECT_EQ(
      calls_of({mysql_packet("\3UPDATE `t2` /* 7 */ SET a = 'it\\'s', b = \"x\" WHERE id IN (1, 2, 3);"),
                mysql_packet("\3SELECT a FROM t FOR UPDATE"), mysql_packet("\3SAVEPOINT s1406_x1")}),
      (std::vector{"w UPDATE t2 SET a = ?, b = ? WHERE id IN (?)"s, "r SELECT a FROM t FOR UPDATE"s,
                   "r SAVEPOINT ?"s}));
}

TEST(Statements, AnExecutionHasTheTextThatWasJustPrepared) {
  EXPECT_EQ(
      calls_of({mysql_packet("\x16SELECT ?"), mysql_packet("\x17\1\0\0\0"s), mysql_packet("\x17\2\0\0\0"s)}),
      (std::vector{"r SELECT ?"s, "w a prepared statement"s}));
  const std::string bind = postgres_message('B', "\0\0\0\0"s) + postgres_message('E', "\0\0\0\0\0"s);
  EXPECT_EQ(calls_of({postgres_message('P', "\0DELETE FROM \"t\" WHERE id = $1\0\0\0"s), bind, bind}),
            (std::vector{"w DELETE FROM t WHERE id = ?"s, "w a prepared statement"s}));
}

TEST(Statements, AWriteCountsAlsoBehindARead) {
  EXPECT_EQ(
      calls_of({postgres_message('Q', "BEGIN; INSERT INTO t VALUES ('a''b', $$c$$)\0"s),
                postgres_message('Q', "WITH x AS (UPDATE t SET a = 1) SELECT 1\0"s)}),
      (std::vector{"w BEGIN; INSERT INTO t VALUES (?)"s, "w WITH x AS (UPDATE t SET a = ?) SELECT ?"s}));
}

TEST(Statements, LongListsOfColumnsAreLeftOut) {
  const std::string columns = "alpha, beta, gamma, delta, epsilon, zeta, eta, theta";
  EXPECT_EQ(calls_of({mysql_packet("\3SELECT " + columns + " FROM t"),
                      mysql_packet("\3INSERT INTO t (" + columns + ") VALUES (1)")}),
            (std::vector{"r SELECT ... FROM t"s, "w INSERT INTO t (...) VALUES (?)"s}));
}

TEST(Statements, MongoAndRedisHaveACommandAndItsObject) {
  EXPECT_EQ(
      calls_of({mongo_command("\2insert\0\6\0\0\0users\0"s), mongo_command("\2find\0\2\0\0\0t\0"s),
                "*3\r\n$3\r\nSET\r\n$8\r\norder:17\r\n$6\r\nsecret\r\n", "*2\r\n$3\r\nget\r\n$1\r\nk\r\n"}),
      (std::vector{"w insert users"s, "r find t"s, "w SET order:?"s, "r get k"s}));
}

TEST(Statements, LoginsAndOtherProtocolsAreNotCalls) {
  EXPECT_EQ(calls_of({postgres_message('p', "secret\0"s), "\7\0\0\1secret\0"s,
                      "*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n", mongo_command("\x10saslStart\0\1\0\0\0"s),
                      "POST / HTTP/1.1\r\n\r\n", ""}),
            std::vector<std::string>());
}

TEST(Statements, ClosingAStatementAsksForNoReply) {
  EXPECT_EQ(unanswered_size(mysql_packet("\x19\1\0\0\0"s) + mysql_packet("\3COMMIT")), 9U);
  EXPECT_EQ(unanswered_size(mysql_packet("\3COMMIT")), 0U);
}

TEST(Statements, DamagedPacketsGiveShortPrintableTexts) {
  const std::vector<std::string> packets = {
      mysql_packet("\3INSERT INTO t (a) VALUES ('b') /* c */ -- d\n" + std::string(200, 'e')),
      postgres_message('P', "s\0SELECT $$a$$ FROM t\0"s) + postgres_message('B', "\0s\0"s),
      mongo_command("\2insert\0\6\0\0\0users\0"s), "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"};
  Rng rng(1);
  std::string prepared;
  for (int i = 0; i < 20'000; ++i) {
    std::string packet = rng.pick(packets);
    packet[rng.below(packet.size())] = static_cast<char>(rng.below(256));
    if (rng.chance(1, 2)) packet.resize(rng.below(packet.size()));
    const std::string text = read_statement(packet, prepared).value_or(Statement()).text;
    ASSERT_LE(text.size(), 124U) << i;
    ASSERT_TRUE(std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; })) << i;
  }
}

}  // namespace
}  // namespace ordeal::agent
