// The records of TLS (RFC 8446, 5.1). Their content is hidden, so a call is the first record of data after
// each reply.

#include "common/unread_calls.h"
#include "nemesis/agent/messages/call_decoder.h"

#include <utility>

namespace ordeal::agent {
namespace {

class TlsDecoder final : public CallDecoder {
 public:
  Decoded decode(std::string_view bytes) override {
    // MySQL's request for TLS gets no reply, so it begins the same turn as the handshake.
    constexpr std::string_view kMysqlRequest("\x20\0\0\1", 4);
    constexpr std::size_t kMysqlRequestBytes = 36;
    if (bytes.starts_with(kMysqlRequest))
      return bytes.size() < kMysqlRequestBytes ? Decoded() : Decoded::message(kMysqlRequestBytes);
    MessageFields fields(bytes);
    const std::size_t type = fields.big_endian(1);
    const std::size_t version = fields.big_endian(2);
    const std::size_t length = fields.big_endian(2);
    if (fields.has_failed()) return {};
    if (type < kChangeCipher || type > kData || version < kOldestVersion || version > kNewestVersion)
      return Decoded::invalid();
    fields.bytes(length);
    if (fields.has_failed()) return {};
    Decoded decoded = Decoded::message(bytes.size() - fields.rest().size());
    // The last record of a handshake follows the change of the cipher. In TLS 1.3, it looks like data.
    const bool is_data = type == kData && !is_in_handshake_;
    is_in_handshake_ = type == kChangeCipher || (type == kHandshake && previous_ != kChangeCipher);
    previous_ = type;
    if (is_data && std::exchange(is_callers_turn_, false))
      decoded.call = Statement{std::string(kEncryptedCall), true};
    return decoded;
  }

  void take_reply(std::string_view /*bytes*/) override { is_callers_turn_ = true; }

 private:
  static constexpr std::size_t kChangeCipher = 20;
  static constexpr std::size_t kHandshake = 22;
  static constexpr std::size_t kData = 23;
  static constexpr std::size_t kOldestVersion = 0x0301;
  static constexpr std::size_t kNewestVersion = 0x0303;

  std::size_t previous_ = 0;  ///< the type of the record before
  bool is_in_handshake_ = false;
  bool is_callers_turn_ = true;
};

}  // namespace

std::unique_ptr<CallDecoder> make_tls_decoder() {
  return std::make_unique<TlsDecoder>();
}

}  // namespace ordeal::agent
