// MongoDB's wire protocol. A command is a document whose first member has the command's name, and the
// collection as its value.

#include "common/unread_calls.h"
#include "nemesis/agent/messages/call_decoder.h"

namespace ordeal::agent {
namespace {

class MongoDecoder final : public CallDecoder {
 public:
  Decoded decode(std::string_view bytes) override {
    MessageFields header(bytes);
    const std::size_t size = header.little_endian(4);
    header.bytes(4);  // the request's id
    const bool is_reply = header.little_endian(4) != 0;
    const std::size_t opcode = header.little_endian(4);
    if (header.has_failed()) return {};
    if (size <= kHeaderBytes || is_reply || (opcode != kQuery && opcode != kCompressed && opcode != kMessage))
      return Decoded::invalid();
    MessageFields body(header.bytes(size - kHeaderBytes));
    if (header.has_failed()) return {};
    if (opcode == kCompressed) return Decoded::message(size, Statement{std::string(kCompressedCall), true});
    body.bytes(4);  // the flags
    if (opcode == kQuery) skip_to_query(body);
    if (opcode == kMessage) skip_to_body(body);
    std::optional<Statement> call = read_command(body);
    return body.has_failed() ? Decoded::invalid() : Decoded::message(size, std::move(call));
  }

 private:
  static constexpr std::size_t kHeaderBytes = 16;
  static constexpr std::size_t kQuery = 2004;
  static constexpr std::size_t kCompressed = 2012;
  static constexpr std::size_t kMessage = 2013;

  static void skip_to_query(MessageFields& body) {
    body.text();    // the namespace
    body.bytes(8);  // how many documents to skip and to return
  }

  /// Sections of the kind 1 hold the documents to write, and may come before the command.
  static void skip_to_body(MessageFields& body) {
    while (body.little_endian(1) == 1) body.bytes(body.little_endian(4) - 4);
  }

  static std::optional<Statement> read_command(MessageFields& document) {
    constexpr std::size_t kString = 2;
    document.bytes(4);  // its length
    const bool has_collection = document.little_endian(1) == kString;
    const std::string_view command = document.text();
    if (!has_collection) return mongo_statement(command, "");
    document.bytes(4);  // the length of the string
    return mongo_statement(command, document.text());
  }
};

}  // namespace

std::unique_ptr<CallDecoder> make_mongo_decoder() {
  return std::make_unique<MongoDecoder>();
}

}  // namespace ordeal::agent
