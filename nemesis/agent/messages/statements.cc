#include "nemesis/agent/messages/statements.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "nemesis/agent/messages/segment.h"

#include <algorithm>
#include <cctype>
#include <tuple>
#include <utility>

namespace ordeal::agent {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kStatementBytesMax = 120;
constexpr std::size_t kSqlBytesMax = 16 << 10;

std::string_view rest_from(std::string_view bytes, std::size_t at) {
  return bytes.substr(std::min(at, bytes.size()));
}

std::string_view up_to_zero(std::string_view bytes) {
  return bytes.substr(0, bytes.find('\0'));
}

std::size_t little_endian(std::string_view bytes) {
  const std::string reversed(bytes.rbegin(), bytes.rend());
  return number_in(reversed, 0, reversed.size());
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

Statement sql_statement(std::string_view sql, bool is_mysql) {
  constexpr std::size_t kColumnsBytesMax = 40;
  constexpr std::string_view kWrites = " insert update delete replace merge commit end call execute ";
  if (sql.empty()) return {"a prepared statement", true};
  Statement statement{without_values(sql.substr(0, kSqlBytesMax), is_mysql)};
  std::string& text = statement.text;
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

bool is_mysql_command(std::string_view bytes) {
  constexpr std::size_t kFullPacketBytesMin = 1000;
  if (bytes.size() < 5 || bytes[3] != 0) return false;
  const std::size_t size = little_endian(bytes.substr(0, 3)) + 4;
  return size == bytes.size() || (size > bytes.size() && bytes.size() > kFullPacketBytesMin);
}

std::optional<Statement> mysql_statement(std::string_view bytes, std::string& prepared) {
  constexpr char kQuery = 0x03;
  constexpr char kPrepare = 0x16;
  constexpr char kExecute = 0x17;
  const std::string before =
      std::exchange(prepared, bytes[4] == kPrepare ? bytes.substr(5, kSqlBytesMax) : "");
  if (bytes[4] != kQuery && bytes[4] != kExecute) return std::nullopt;
  return sql_statement(bytes[4] == kQuery ? bytes.substr(5) : before, true);
}

/// Of several statements in one packet, the first that may write, or else the last.
std::optional<Statement> postgres_statement(std::string_view bytes, std::string& prepared) {
  std::optional<Statement> chosen;
  while (bytes.size() > 5 && "QPBDECSH"sv.find(bytes[0]) != std::string_view::npos && bytes[1] == 0) {
    const std::string_view body = bytes.substr(5);
    if (bytes[0] == 'P') prepared = up_to_zero(rest_from(body, up_to_zero(body).size() + 1));
    if ((bytes[0] == 'Q' || bytes[0] == 'B') && !(chosen && chosen->may_write))
      chosen = sql_statement(bytes[0] == 'Q' ? up_to_zero(body) : prepared, false);
    if (bytes[0] == 'Q' || bytes[0] == 'B') prepared.clear();
    bytes = rest_from(bytes, std::size_t{1} + number_in(bytes, 1, 4));
  }
  return chosen;
}

/// Of an OP_MSG. The first member of its body is the command, and its value is the collection.
std::optional<Statement> mongo_statement(std::string_view bytes) {
  constexpr std::size_t kSectionsAt = 20;
  bytes = rest_from(bytes, kSectionsAt);
  while (bytes.size() > 5 && bytes[0] == 1) bytes = rest_from(bytes, 1 + little_endian(bytes.substr(1, 4)));
  const std::string_view command = up_to_zero(rest_from(bytes, 6));
  if (command.empty() || is_among(command, " hello ismaster ping saslstart saslcontinue endsessions "))
    return std::nullopt;
  const std::string_view collection = bytes[5] == 2 ? up_to_zero(rest_from(bytes, 11 + command.size())) : "";
  const std::string text = std::string(command) + " " + std::string(collection);
  return Statement{without_values(text.substr(0, kStatementBytesMax), false),
                   is_among(command, " insert update delete findandmodify bulkwrite committransaction ")};
}

/// Its lines are the number of words, and then the length and the text of each.
std::optional<Statement> redis_statement(std::string_view bytes) {
  constexpr std::string_view kReads =
      " get mget exists ttl pttl type scan hget hmget hgetall hexists llen lrange blpop brpop scard "
      "sismember "
      "smembers zcard zrange zrangebyscore zscore watch ";
  const std::vector<std::string_view> lines = split_at(bytes.substr(0, kStatementBytesMax), "\r\n");
  if (lines.size() < 3 || !lines[1].starts_with('$') ||
      is_among(lines[2], " auth hello client select ping info config acl migrate "))
    return std::nullopt;
  std::string text(lines[2]);
  if (lines[0] != "*1" && lines.size() > 4 && !is_among(lines[2], " eval evalsha script "))
    text.append(" ").append(lines[4]);
  return Statement{without_values(text, false), !is_among(lines[2], kReads)};
}

}  // namespace

std::optional<Statement> read_statement(std::string_view bytes, std::string& prepared) {
  constexpr std::size_t kMongoOpcodeAt = 12;
  if (rest_from(bytes, kMongoOpcodeAt).starts_with("\xdd\x07\0\0"sv)) return mongo_statement(bytes);
  if (is_mysql_command(bytes)) return mysql_statement(bytes, prepared);
  if (bytes.starts_with("\x17\x03")) return Statement{"an encrypted call", true};
  return bytes.starts_with('*') ? redis_statement(bytes) : postgres_statement(bytes, prepared);
}

std::size_t unanswered_size(std::string_view bytes) {
  // MySQL's COM_STMT_CLOSE, which the number of a statement follows.
  constexpr std::size_t kCloseBytes = 9;
  std::size_t size = 0;
  while (size + kCloseBytes <= bytes.size() && bytes.substr(size).starts_with("\x05\0\0\0\x19"sv))
    size += kCloseBytes;
  return size;
}

}  // namespace ordeal::agent
