// The client protocol of MySQL and MariaDB, plain and compressed. A packet has a length and a number. A
// command has the number 0. The others belong to a login, or carry more data of a command.

#include "common/unread_calls.h"
#include "nemesis/agent/messages/call_decoder.h"

#include <map>

namespace ordeal::agent {
namespace {

class MysqlDecoder final : public CallDecoder {
 public:
  Decoded decode(std::string_view bytes) override {
    MessageFields fields(bytes);
    const std::size_t length = fields.little_endian(3);
    const bool is_command = fields.little_endian(1) == 0;
    if (fields.has_failed()) return {};
    if (is_command ? length == 0 : !is_in_session_) return Decoded::invalid();
    const std::string_view body = fields.bytes(length);
    if (fields.has_failed()) return {};
    Decoded decoded = Decoded::message(4 + length);
    if (!is_command) return decoded;
    awaited_ = Awaited::kNothing;
    if (!read_command(MessageFields(body), decoded.call)) return Decoded::invalid();
    is_in_session_ = is_in_session_ || decoded.call;
    return decoded;
  }

  void take_reply(std::string_view bytes) override {
    constexpr std::size_t kHeadBytes = 9;
    constexpr std::size_t kProtocolVersion = 10;
    if (awaited_ == Awaited::kNothing) return;
    reply_ += bytes.substr(0, kHeadBytes - reply_.size());
    if (reply_.size() < kHeadBytes) return;
    MessageFields fields(std::string_view(reply_).substr(3));
    const std::size_t number = fields.little_endian(1);
    const std::size_t first = fields.little_endian(1);
    if (awaited_ == Awaited::kGreeting) {
      is_in_session_ = number == 0 && first == kProtocolVersion;
    } else if (number == 1 && first == 0 && prepared_.size() < kPreparedStatementsMax) {
      prepared_[fields.little_endian(4)] = prepared_[kLatestStatement];
    }
    awaited_ = Awaited::kNothing;
  }

 private:
  enum class Awaited : std::uint8_t { kGreeting, kStatementId, kNothing };
  enum Command : std::uint8_t {
    kQuery = 0x03,
    kPrepare = 0x16,
    kExecute = 0x17,
    kClose = 0x19,
    kLastCommand = 0x1F,
    kExecuteBulk = 0xFA,  ///< of MariaDB
  };
  /// MariaDB's id for the statement that was prepared last.
  static constexpr std::size_t kLatestStatement = UINT32_MAX;

  /// Returns whether the body is a command.
  bool read_command(MessageFields body, std::optional<Statement>& call) {
    const std::size_t command = body.little_endian(1);
    // A compressed packet has the highest byte of a length here.
    const bool may_be_text = body.rest().size() < 2 || body.rest()[1] != 0;
    switch (command) {
      case kQuery:
        call = query_statement(body.rest());
        return may_be_text;
      case kPrepare:
        prepared_[kLatestStatement] = sql_statement(body.rest(), SqlDialect::kMysql);
        awaited_ = Awaited::kStatementId;
        reply_.clear();
        return may_be_text;
      case kExecute:
        call = statement_with_id(body.little_endian(4));
        body.bytes(1);                      // the flags
        return body.little_endian(4) == 1;  // the number of iterations
      case kExecuteBulk:
        call = statement_with_id(body.little_endian(4));
        return body.little_endian(2) <= UINT8_MAX && !body.has_failed();  // the flags
      case kClose:
        prepared_.erase(body.little_endian(4));
        return body.is_exact();
      default:
        return command <= kLastCommand;
    }
  }

  /// Since MySQL 8.0.23, the number of a query's attributes and a 1 may stand before it.
  static std::optional<Statement> query_statement(std::string_view body) {
    if (body.size() < 2 || body[1] != 1) return sql_statement(body, SqlDialect::kMysql);
    if (body[0] != 0) return Statement{"a query with attributes", true};
    return sql_statement(body.substr(2), SqlDialect::kMysql);
  }

  [[nodiscard]] std::optional<Statement> statement_with_id(std::size_t id) const {
    const auto known = prepared_.find(id);
    return known == prepared_.end() ? earlier_statement() : known->second;
  }

  /// It has seen a greeting or a call. Before that, any bytes would pass for a packet of a login.
  bool is_in_session_ = false;
  Awaited awaited_ = Awaited::kGreeting;
  std::string reply_;                                         ///< the first bytes of what is awaited
  std::map<std::size_t, std::optional<Statement>> prepared_;  ///< by id
};

/// Each frame has its length, its number, and the length of its packets. If that is 0, they are not
/// compressed.
class CompressedMysqlDecoder final : public CallDecoder {
 public:
  Decoded decode(std::string_view bytes) override {
    MessageFields fields(bytes);
    const std::size_t length = fields.little_endian(3);
    const bool is_first = fields.little_endian(1) == 0;
    const bool is_compressed = fields.little_endian(3) > 0;
    if (fields.has_failed()) return {};
    if (!is_first && !has_called_) return Decoded::invalid();
    const std::string_view body = fields.bytes(length);
    if (fields.has_failed()) return {};
    Decoded decoded = Decoded::message(bytes.size() - fields.rest().size());
    if (!is_first) return decoded;
    if (is_compressed) decoded.call = Statement{std::string(kCompressedCall), true};
    if (is_compressed ? !begins_as_compressed(body) : !read_packets(body, decoded.call))
      return Decoded::invalid();
    has_called_ = has_called_ || decoded.call;
    return decoded;
  }

 private:
  /// By zlib (RFC 1950, 2.2) or by Zstandard (RFC 8878, 3.1.1).
  static bool begins_as_compressed(std::string_view body) {
    return (body.starts_with('\x78') && body.size() > 2 && MessageFields(body).big_endian(2) % 31 == 0) ||
           body.starts_with("\x28\xb5\x2f\xfd");
  }

  bool read_packets(std::string_view body, std::optional<Statement>& call) {
    while (!body.empty()) {
      Decoded packet = plain_.decode(body);
      if (packet.kind != Decoded::Kind::kMessage) return false;
      if (packet.call) call = std::move(packet.call);
      body.remove_prefix(packet.size);
    }
    return true;
  }

  MysqlDecoder plain_;
  bool has_called_ = false;
};

}  // namespace

std::unique_ptr<CallDecoder> make_mysql_decoder() {
  return std::make_unique<MysqlDecoder>();
}

std::unique_ptr<CallDecoder> make_compressed_mysql_decoder() {
  return std::make_unique<CompressedMysqlDecoder>();
}

}  // namespace ordeal::agent
