// PostgreSQL's frontend protocol, version 3. A call is a Query or a Bind. It is not the Execute, because the
// server takes the snapshot of a SELECT when it binds.

#include "nemesis/agent/messages/byte_stream.h"
#include "nemesis/agent/messages/call_decoder.h"

#include <map>
#include <utility>

namespace ordeal::agent {
namespace {

class PostgresDecoder final : public CallDecoder {
 public:
  Decoded decode(std::string_view bytes) override {
    if (bytes.front() == 0) return decode_startup(bytes);
    if (!std::string_view("QPBDECSHXFdcfp").contains(bytes.front())) return Decoded::invalid();
    MessageFields header(bytes.substr(1));
    const std::size_t length = header.big_endian(4);
    if (header.has_failed()) return {};
    if (length < 4 || length > kMessageBytesMax) return Decoded::invalid();
    const std::string_view body = header.bytes(length - 4);
    if (header.has_failed()) return {};
    Decoded decoded = Decoded::message(1 + length);
    if (!read_body(bytes.front(), MessageFields(body), decoded.call)) return Decoded::invalid();
    const bool prepares = bytes.front() == 'P' || (bytes.front() == 'D' && lead_ > 0);
    decoded.lead = std::exchange(lead_, prepares ? lead_ + decoded.size : 0);
    has_called_ = has_called_ || decoded.call;
    return decoded;
  }

 private:
  /// The first messages have no type. They begin a session, ask for encryption, or cancel a query.
  static Decoded decode_startup(std::string_view bytes) {
    constexpr std::size_t kVersion = 3;
    constexpr std::size_t kRequestCode = 1234;
    MessageFields fields(bytes);
    const std::size_t size = fields.big_endian(4);
    const std::size_t major = fields.big_endian(2);
    if (fields.has_failed()) return {};
    if (size < 8 || (major != kVersion && major != kRequestCode)) return Decoded::invalid();
    return size > bytes.size() ? Decoded() : Decoded::message(size);
  }

  /// Returns whether the body fits the type.
  bool read_body(char type, MessageFields body, std::optional<Statement>& call) {
    switch (type) {
      case 'Q':
        call = sql_statement(body.text(), SqlDialect::kPostgres);
        return body.is_exact();
      case 'P':
        return read_parse(body);
      case 'B':
        return read_bind(body, call);
      case 'C':
        if (body.bytes(1) == "S") prepared_.erase(std::string(body.text()));
        return !body.has_failed();
      case 'S':
      case 'H':
      case 'X':
      case 'c':
        return body.is_exact();
      default:
        return true;
    }
  }

  bool read_parse(MessageFields& body) {
    const std::string name(body.text());
    const std::string_view sql = body.text();
    body.bytes(4 * body.big_endian(2));  // the types of the parameters
    if (prepared_.size() < kPreparedStatementsMax || prepared_.contains(name))
      prepared_[name] = sql_statement(sql, SqlDialect::kPostgres);
    return body.is_exact();
  }

  bool read_bind(MessageFields& body, std::optional<Statement>& call) {
    constexpr std::size_t kNull = UINT32_MAX;
    body.text();  // the portal
    const std::string name(body.text());
    body.bytes(2 * body.big_endian(2));  // the formats of the parameters
    for (std::size_t left = body.big_endian(2); left > 0 && !body.has_failed(); --left) {
      if (const std::size_t size = body.big_endian(4); size != kNull) body.bytes(size);
    }
    body.bytes(2 * body.big_endian(2));  // the formats of the results
    const auto known = prepared_.find(name);
    call = known == prepared_.end() ? earlier_statement() : known->second;
    // Drivers parse the unnamed statement just before they bind it. If that is missing, this packet has
    // overtaken the start of the stream.
    return body.is_exact() && (known != prepared_.end() || !name.empty() || has_called_);
  }

  std::map<std::string, std::optional<Statement>> prepared_;  ///< by name
  std::size_t lead_ = 0;  ///< the bytes of the latest run of Parse messages
  bool has_called_ = false;
};

}  // namespace

std::unique_ptr<CallDecoder> make_postgres_decoder() {
  return std::make_unique<PostgresDecoder>();
}

}  // namespace ordeal::agent
