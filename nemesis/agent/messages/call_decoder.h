#pragma once
// A decoder splits what a caller sends on one connection into the messages of one protocol, and says which of
// them are calls. It is strict, because CallReader identifies a protocol by the decoder that reads a call.
// Pure, and safe for any bytes.

#include "nemesis/agent/messages/statements.h"

#include <cstdint>
#include <memory>

namespace ordeal::agent {

/// What stands at the start of some bytes.
struct Decoded {
  enum class Kind : std::uint8_t { kIncomplete, kInvalid, kMessage };

  Kind kind = Kind::kIncomplete;
  std::size_t size = 0;                ///< of the message, whose bytes are all there
  std::optional<Statement> call = {};  ///< none: it is a login, a ping, or only prepares a call
  std::size_t lead = 0;                ///< this many bytes before the message belong to its call too

  [[nodiscard]] static Decoded invalid() { return {Kind::kInvalid}; }
  [[nodiscard]] static Decoded message(std::size_t size, std::optional<Statement> call = {}) {
    return {Kind::kMessage, size, std::move(call)};
  }
};

class CallDecoder {
 public:
  CallDecoder() = default;
  CallDecoder(const CallDecoder&) = delete;
  CallDecoder& operator=(const CallDecoder&) = delete;
  virtual ~CallDecoder() = default;

  /// Requires: the bytes are not empty, and begin behind the previous message. After kIncomplete, they begin
  /// with the same bytes again. It is not used after kInvalid.
  [[nodiscard]] virtual Decoded decode(std::string_view bytes) = 0;
  /// Takes the server's next bytes.
  virtual void take_reply(std::string_view /*bytes*/) {}
};

[[nodiscard]] std::unique_ptr<CallDecoder> make_postgres_decoder();
[[nodiscard]] std::unique_ptr<CallDecoder> make_mysql_decoder();
[[nodiscard]] std::unique_ptr<CallDecoder> make_compressed_mysql_decoder();
[[nodiscard]] std::unique_ptr<CallDecoder> make_mongo_decoder();
[[nodiscard]] std::unique_ptr<CallDecoder> make_redis_decoder();
[[nodiscard]] std::unique_ptr<CallDecoder> make_tls_decoder();

/// A decoder remembers this many prepared statements. Further ones are known only by their position.
inline constexpr std::size_t kPreparedStatementsMax = 10'000;

/// Reads the fields of a message in turn. A field that is not there is empty or 0, and fails the whole.
class MessageFields {
 public:
  explicit MessageFields(std::string_view bytes) : rest_(bytes) {}

  std::string_view bytes(std::size_t size) {
    has_failed_ = has_failed_ || size > rest_.size();
    const std::string_view field = has_failed_ ? std::string_view() : rest_.substr(0, size);
    rest_.remove_prefix(has_failed_ ? rest_.size() : size);
    return field;
  }
  /// Without the zero that ends it.
  std::string_view text() {
    const std::string_view field = bytes(rest_.find('\0'));
    bytes(1);
    return field;
  }
  std::size_t big_endian(std::size_t size) {
    std::size_t number = 0;
    for (const char byte : bytes(size)) number = number << 8U | static_cast<std::uint8_t>(byte);
    return number;
  }
  std::size_t little_endian(std::size_t size) {
    std::size_t number = 0;
    for (std::size_t i = 0; i < size; ++i) number |= big_endian(1) << (8 * i);
    return number;
  }

  [[nodiscard]] std::string_view rest() const { return rest_; }
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  /// Whether all fields were there, and no byte is left.
  [[nodiscard]] bool is_exact() const { return !has_failed_ && rest_.empty(); }

 private:
  std::string_view rest_;
  bool has_failed_ = false;
};

}  // namespace ordeal::agent
