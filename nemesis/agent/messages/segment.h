#pragma once
// TCP segments and UDP datagrams, read from IP packets and written as such. Pure.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::agent {

struct SocketAddress {
  std::string host;  ///< 4 or 16 bytes, as in a packet
  std::uint16_t port = 0;

  friend auto operator<=>(const SocketAddress&, const SocketAddress&) = default;
};

struct Segment {
  static constexpr std::uint8_t kFin = 0x01;
  static constexpr std::uint8_t kSyn = 0x02;
  static constexpr std::uint8_t kReset = 0x04;
  static constexpr std::uint8_t kPush = 0x08;
  static constexpr std::uint8_t kAck = 0x10;

  SocketAddress from;
  SocketAddress to;
  bool is_tcp = true;
  std::uint32_t sequence = 0;
  std::uint32_t acknowledged = 0;
  std::uint8_t flags = 0;
  std::string_view data = {};

  [[nodiscard]] bool has(std::uint8_t flag) const { return (flags & flag) != 0; }
  /// The sequence number behind its data.
  [[nodiscard]] std::uint32_t end() const { return sequence + static_cast<std::uint32_t>(data.size()); }
};

/// Sequence numbers wrap around.
[[nodiscard]] inline bool is_before(std::uint32_t one, std::uint32_t other) {
  return static_cast<std::int32_t>(one - other) < 0;
}

/// None: another protocol, a fragment, or IPv6 with extension headers. `data` points into `packet`.
[[nodiscard]] std::optional<Segment> read_segment(std::string_view packet);
/// Requires: the data fits into one packet.
[[nodiscard]] std::string write_segment(const Segment& segment);

/// In network order. Requires: the bytes are there.
[[nodiscard]] std::uint32_t number_in(std::string_view bytes, std::size_t at, std::size_t size);

}  // namespace ordeal::agent
