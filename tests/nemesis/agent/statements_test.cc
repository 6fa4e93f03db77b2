#include "nemesis/agent/messages/statements.h"

#include <gtest/gtest.h>

namespace ordeal::agent {
namespace {

/// "w" marks one that may write.
std::string name_of(const std::optional<Statement>& statement) {
  return statement ? (statement->may_write ? "w " : "r ") + statement->text : "none";
}

std::string mysql_name(const std::string& sql) {
  return name_of(sql_statement(sql, SqlDialect::kMysql));
}

std::string postgres_name(const std::string& sql) {
  return name_of(sql_statement(sql, SqlDialect::kPostgres));
}

TEST(Statements, QueriesLoseTheirValues) {
  EXPECT_EQ(mysql_name("UPDATE `t2` /* 7 */ SET a = 'it\\'s', b = \"x\" WHERE id IN (1, 2, 3);"),
            "w UPDATE t2 SET a = ?, b = ? WHERE id IN (?)");
  EXPECT_EQ(mysql_name("SELECT a FROM t FOR UPDATE"), "r SELECT a FROM t FOR UPDATE");
  EXPECT_EQ(mysql_name("SAVEPOINT s1406_x1"), "r SAVEPOINT ?");
  EXPECT_EQ(postgres_name("DELETE FROM \"t\" WHERE id = $1"), "w DELETE FROM t WHERE id = ?");
}

TEST(Statements, AWriteCountsAlsoBehindARead) {
  EXPECT_EQ(postgres_name("BEGIN; INSERT INTO t VALUES ('a''b', $$c$$)"),
            "w BEGIN; INSERT INTO t VALUES (?)");
  EXPECT_EQ(postgres_name("WITH x AS (UPDATE t SET a = 1) SELECT 1"),
            "w WITH x AS (UPDATE t SET a = ?) SELECT ?");
  EXPECT_EQ(postgres_name("SELECT '" + std::string(20'000, 'v') + "'; COMMIT"), "w SELECT ?; COMMIT");
}

TEST(Statements, LongListsOfColumnsAreLeftOut) {
  const std::string columns = "alpha, beta, gamma, delta, epsilon, zeta, eta, theta";
  EXPECT_EQ(mysql_name("SELECT " + columns + " FROM t"), "r SELECT ... FROM t");
  EXPECT_EQ(mysql_name("INSERT INTO t (" + columns + ") VALUES (1)"), "w INSERT INTO t (...) VALUES (?)");
}

TEST(Statements, MongoAndRedisHaveACommandAndItsObject) {
  EXPECT_EQ(name_of(mongo_statement("insert", "users")), "w insert users");
  EXPECT_EQ(name_of(mongo_statement("find", "t")), "r find t");
  EXPECT_EQ(name_of(redis_statement("SET", "order:17")), "w SET order:?");
  EXPECT_EQ(name_of(redis_statement("get", "k")), "r get k");
  EXPECT_EQ(name_of(redis_statement("EVAL", "return 'secret'")), "w EVAL");
}

TEST(Statements, LoginsAndPingsAreNotCalls) {
  EXPECT_EQ(name_of(redis_statement("AUTH", "secret")), "none");
  EXPECT_EQ(name_of(mongo_statement("saslStart", "")), "none");
  EXPECT_EQ(postgres_name("-- ping"), "none");
}

}  // namespace
}  // namespace ordeal::agent
