#pragma once
// Reads the calls to a database from the reassembled stream of one connection. The connection may be older
// than the reader, as those of a pool are, so no handshake tells its protocol. Instead, each protocol's
// decoder reads the stream, and the first that gets a whole call is the only one from then on. A decoder that
// fails before that starts again after the server's next reply, where a message begins. Pure.

#include "nemesis/agent/messages/byte_stream.h"
#include "nemesis/agent/messages/call_decoder.h"

#include <vector>

namespace ordeal::agent {

struct StreamCall {
  Statement statement;
  std::uint32_t start = 0;  ///< the sequence number of its first byte
};

class CallReader {
 public:
  /// Returns the calls that the server can execute once it has this segment, and could not before.
  [[nodiscard]] std::vector<StreamCall> take_request(const Segment& segment);
  /// Takes a segment of the server. Returns whether that has answered bytes which could not be read.
  [[nodiscard]] bool take_reply(const Segment& segment);

 private:
  struct Candidate {
    std::unique_ptr<CallDecoder> decoder;  ///< null: the stream does not have its protocol
    std::size_t at = 0;                    ///< where in `bytes_` its next message begins
    bool has_read = false;                 ///< a whole message
  };

  /// Takes back what was read, because the stream begins earlier than it seemed.
  void rewind(std::uint32_t sequence);
  void advance(Candidate& candidate, std::vector<StreamCall>& calls) const;
  /// Gives each protocol that has no decoder a new one, which begins at this place in `bytes_`.
  void start_decoders(std::size_t at);
  /// Drops the bytes that no decoder needs any more.
  void trim();
  /// The sequence number of this place in `bytes_`.
  [[nodiscard]] std::uint32_t sequence_at(std::size_t at) const;

  ByteStream requests_;
  ByteStream replies_;
  std::string bytes_;                  ///< the end of `requests_`
  std::vector<Candidate> candidates_;  ///< one for each protocol
  /// A SYN, a reply or a call has shown where the stream begins. Until then, `bytes_` has all of it.
  bool is_start_known_ = false;
  bool is_identified_ = false;  ///< one decoder has read a call, and the others are gone
};

}  // namespace ordeal::agent
