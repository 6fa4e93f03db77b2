#include "nemesis/agent/messages/statements.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <algorithm>
#include <cctype>
#include <tuple>
#include <utility>

namespace ordeal::agent {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kStatementBytesMax = 120;
constexpr std::size_t kSqlBytesMax = 1 << 20;

std::string_view rest_from(std::string_view bytes, std::size_t at) {
  return bytes.substr(std::min(at, bytes.size()));
}

/// `words` has a blank before and after each.
bool is_among(std::string_view word, std::string_view words) {
  return words.find(" " + ascii_lower(word) + " ") != std::string_view::npos;
}

bool is_word_byte(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '$';
}

/// Numbers, parameters, and names that are made up for the moment, as those of savepoints are.
bool is_value_word(std::string_view word) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return is_digit(word.front()) || word.front() == '$' || std::ranges::count_if(word, is_digit) >= 3;
}

/// Of the text in quotes with which `sql` begins.
std::size_t quoted_size(std::string_view sql, bool has_escapes) {
  std::size_t end = 1;
  while (end < sql.size() && sql[end] != sql.front()) end += has_escapes && sql[end] == '\\' ? 2 : 1;
  return end + 1;
}

/// Also drops comments, quotes around names, and what is not ASCII.
std::string without_values(std::string_view sql, bool is_mysql) {
  std::string text;
  const auto add = [&](std::string_view part) {
    if ((part != " " && part != "?") || (!text.empty() && !text.ends_with(part))) text += part;
    if (text.ends_with("?, ?") || text.ends_with("?,?")) text.erase(text.rfind(','));
  };
  for (std::size_t size = 1; !sql.empty(); sql = rest_from(sql, std::exchange(size, 1))) {
    const char first = sql.front();
    if (first == '\'' || (first == '"' && is_mysql)) {
      size = quoted_size(sql, is_mysql || text.ends_with('E'));
      add("?");
    } else if (sql.starts_with("/*") || sql.starts_with("$$")) {
      size = std::min(sql.find(first == '$' ? "$$" : "*/", 2), sql.size()) + 2;
      add(first == '$' ? "?" : " ");
    } else if (sql.starts_with("-- ")) {
      size = sql.find('\n');
    } else if (is_word_byte(first)) {
      size = static_cast<std::size_t>(std::ranges::find_if_not(sql, is_word_byte) - sql.begin());
      add(is_value_word(sql.substr(0, size)) ? "?" : sql.substr(0, size));
    } else if (first != '"' && first != '`') {
      add(first > ' ' && first <= '~' ? sql.substr(0, 1) : " ");
    }
  }
  return text.substr(0, text.find_last_not_of(" ;") + 1);
}

Statement command_statement(std::string_view command, std::string_view object, bool may_write) {
  std::string text(command.substr(0, kStatementBytesMax));
  text.append(" ").append(object.substr(0, kStatementBytesMax));
  return {without_values(text, false).substr(0, kStatementBytesMax), may_write};
}

}  // namespace

std::optional<Statement> sql_statement(std::string_view sql, SqlDialect dialect) {
  constexpr std::size_t kColumnsBytesMax = 40;
  constexpr std::string_view kWrites = " insert update delete replace merge commit end call execute ";
  Statement statement{without_values(sql.substr(0, kSqlBytesMax), dialect == SqlDialect::kMysql),
                      sql.size() > kSqlBytesMax};
  std::string& text = statement.text;
  if (text.empty() && !statement.may_write) return std::nullopt;
  for (const std::string_view part : split_at(text, ";()")) {
    const std::vector<std::string_view> words = split_at(part, " ");
    statement.may_write = statement.may_write || (!words.empty() && is_among(words.front(), kWrites));
  }
  const std::string lower = ascii_lower(text);
  // A long list of columns would hide the table and the condition.
  for (const auto& [verb, before, after] :
       {std::tuple("select "sv, "select "sv, " from "sv), std::tuple("insert "sv, "("sv, ")"sv)}) {
    const std::size_t from = std::min(lower.find(before), lower.size()) + before.size();
    const std::size_t to = lower.find(after, from);
    if (lower.starts_with(verb) && to != std::string::npos && to - from > kColumnsBytesMax)
      text.replace(from, to - from, "...");
  }
  if (text.size() > kStatementBytesMax)
    text = text.substr(0, text.rfind(' ', kStatementBytesMax)).substr(0, kStatementBytesMax) + " ...";
  return statement;
}

Statement earlier_statement() {
  return {"a prepared statement", true};
}

std::optional<Statement> mongo_statement(std::string_view command, std::string_view collection) {
  if (command.empty() || is_among(command, " hello ismaster ping saslstart saslcontinue endsessions "))
    return std::nullopt;
  return command_statement(
      command, collection,
      is_among(command, " insert update delete findandmodify bulkwrite committransaction "));
}

std::optional<Statement> redis_statement(std::string_view command, std::string_view key) {
  constexpr std::string_view kReads =
      " get mget exists ttl pttl type scan hget hmget hgetall hexists llen lrange blpop brpop scard "
      "sismember smembers zcard zrange zrangebyscore zscore watch ";
  if (command.empty() ||
      is_among(command, " auth hello client select ping info config acl migrate replconf "))
    return std::nullopt;
  return command_statement(command, is_among(command, " eval evalsha script ") ? "" : key,
                           !is_among(command, kReads));
}

}  // namespace ordeal::agent
