#pragma once
// Puts the data of one direction of a TCP connection in order, as its receiver does. Segments may come twice,
// overlap, or overtake each other. Pure.

#include "nemesis/agent/messages/segment.h"

#include <map>

namespace ordeal::agent {

/// Longer messages are not read. MongoDB's longest has 48 MB.
inline constexpr std::size_t kMessageBytesMax = 64 << 20;

class ByteStream {
 public:
  /// Appends to `bytes` what the receiver can read because of this segment. Unless `move_to` came first, the
  /// stream begins with its first segment.
  void take(std::uint32_t sequence, std::string_view data, std::string& bytes);
  /// Makes this the number of the next byte. Segments that wait for a gap to close are kept.
  void move_to(std::uint32_t sequence);
  /// The number of the next byte. None: the stream has not begun.
  [[nodiscard]] std::optional<std::uint32_t> next() const { return next_; }

 private:
  void append(std::int64_t position, std::string_view data, std::string& bytes);

  std::optional<std::uint32_t> next_;
  std::int64_t position_ = 0;  ///< of the next byte. Unlike its number, this never wraps around
  std::map<std::int64_t, std::string> ahead_;  ///< the segments behind a gap, by position
  std::size_t bytes_ahead_ = 0;
};

}  // namespace ordeal::agent
