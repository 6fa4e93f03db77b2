// RESP, the protocol of Redis and Valkey. A command is a line `*COUNT`, and then a line `$LENGTH` and a line
// of that length for each word.

#include "common/text_parts.h"
#include "nemesis/agent/messages/call_decoder.h"

#include <utility>

namespace ordeal::agent {
namespace {

class RedisDecoder final : public CallDecoder {
 public:
  Decoded decode(std::string_view bytes) override {
    while (!count_ || read_ < *count_) {
      const Decoded::Kind part = read_part(bytes.substr(size_));
      if (part != Decoded::Kind::kMessage) return {part};
    }
    count_.reset();
    read_ = 0;
    return Decoded::message(std::exchange(size_, 0),
                            redis_statement(std::exchange(command_, {}), std::exchange(key_, {})));
  }

 private:
  /// Reads the count, or else the next word.
  Decoded::Kind read_part(std::string_view bytes) {
    constexpr std::size_t kLineBytesMax = 13;
    if (bytes.empty()) return Decoded::Kind::kIncomplete;
    if (bytes.front() != (count_ ? '$' : '*')) return Decoded::Kind::kInvalid;
    const std::size_t end = bytes.substr(0, kLineBytesMax).find("\r\n");
    if (end == std::string_view::npos)
      return bytes.size() < kLineBytesMax ? Decoded::Kind::kIncomplete : Decoded::Kind::kInvalid;
    const std::optional<std::uint32_t> number = to_number<std::uint32_t>(bytes.substr(1, end - 1));
    if (!number) return Decoded::Kind::kInvalid;
    MessageFields fields(bytes.substr(end + 2));
    if (count_) {
      const std::string_view word = fields.bytes(*number);
      const bool is_ended = fields.bytes(2) == "\r\n";
      if (!is_ended) return fields.has_failed() ? Decoded::Kind::kIncomplete : Decoded::Kind::kInvalid;
      if (read_ < 2) (read_ == 0 ? command_ : key_) = word;
      ++read_;
    } else {
      count_ = number;
    }
    size_ += bytes.size() - fields.rest().size();
    return Decoded::Kind::kMessage;
  }

  // What it has read of the current command. So one with many words is not read again for each packet.
  std::optional<std::uint32_t> count_;
  std::uint32_t read_ = 0;  ///< words
  std::size_t size_ = 0;    ///< bytes
  std::string command_;
  std::string key_;
};

}  // namespace

std::unique_ptr<CallDecoder> make_redis_decoder() {
  return std::make_unique<RedisDecoder>();
}

}  // namespace ordeal::agent
