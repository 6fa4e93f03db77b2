#include "nemesis/agent/messages/segment.h"

#include <netinet/in.h>

namespace ordeal::agent {
namespace {

constexpr std::size_t kIpv4Bytes = 20;
constexpr std::size_t kIpv6Bytes = 40;
constexpr std::size_t kTcpBytes = 20;
constexpr std::size_t kUdpBytes = 8;
constexpr std::uint32_t kFragmentBits = 0x3FFF;
constexpr std::uint32_t kHopsMax = 64;

std::string in_network_order(std::size_t number, std::size_t size) {
  std::string bytes;
  while (size-- > 0) bytes += static_cast<char>(number >> (8 * size));
  return bytes;
}

std::uint32_t internet_checksum(std::string bytes) {
  bytes.resize((bytes.size() + 1) / 2 * 2);
  std::uint32_t sum = 0;
  for (std::size_t at = 0; at < bytes.size(); at += 2) sum += number_in(bytes, at, 2);
  while (sum > UINT16_MAX) sum = (sum & UINT16_MAX) + (sum >> 16U);
  return sum == UINT16_MAX ? sum : sum ^ UINT16_MAX;  // To UDP, 0 means that there is none.
}

}  // namespace

std::uint32_t number_in(std::string_view bytes, std::size_t at, std::size_t size) {
  std::uint32_t number = 0;
  for (const char byte : bytes.substr(at, size)) number = number << 8U | static_cast<std::uint8_t>(byte);
  return number;
}

std::optional<Segment> read_segment(std::string_view packet) {
  if (packet.size() < kIpv4Bytes + kUdpBytes) return std::nullopt;
  const std::uint32_t version = number_in(packet, 0, 1) >> 4U;
  const bool is_ipv4 = version == 4;
  const std::size_t header = is_ipv4 ? std::size_t{4} * (number_in(packet, 0, 1) & 15U) : kIpv6Bytes;
  const std::uint32_t protocol = number_in(packet, is_ipv4 ? 9 : 6, 1);
  const bool is_tcp = protocol == IPPROTO_TCP;
  const std::size_t least = is_tcp ? kTcpBytes : kUdpBytes;
  if ((is_ipv4 ? (number_in(packet, 6, 2) & kFragmentBits) != 0 : version != 6) || header < kIpv4Bytes ||
      (!is_tcp && protocol != IPPROTO_UDP) || packet.size() < header + least)
    return std::nullopt;
  const std::size_t size = is_ipv4 ? 4 : 16;
  const std::string_view hosts = packet.substr(is_ipv4 ? 12 : 8, 2 * size);
  packet.remove_prefix(header);
  Segment segment{{std::string(hosts.substr(0, size)), static_cast<std::uint16_t>(number_in(packet, 0, 2))},
                  {std::string(hosts.substr(size)), static_cast<std::uint16_t>(number_in(packet, 2, 2))},
                  is_tcp};
  const std::size_t data = is_tcp ? std::size_t{4} * (number_in(packet, 12, 1) >> 4U) : kUdpBytes;
  if (data < least || data > packet.size()) return std::nullopt;
  segment.data = packet.substr(data);
  if (!is_tcp) return segment;
  segment.sequence = number_in(packet, 4, 4);
  segment.acknowledged = number_in(packet, 8, 4);
  segment.flags = static_cast<std::uint8_t>(number_in(packet, 13, 1));
  return segment;
}

std::string write_segment(const Segment& segment) {
  const auto bytes = in_network_order;
  const std::size_t size = (segment.is_tcp ? kTcpBytes : kUdpBytes) + segment.data.size();
  const std::size_t protocol = segment.is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
  const std::string hosts = segment.from.host + segment.to.host;
  std::string rest = bytes(segment.from.port, 2) + bytes(segment.to.port, 2);
  rest += segment.is_tcp ? bytes(segment.sequence, 4) + bytes(segment.acknowledged, 4) +
                               bytes(kTcpBytes / 4 << 4U, 1) + bytes(segment.flags, 1) + bytes(UINT16_MAX, 2)
                         : bytes(size, 2);
  const std::size_t checksum_at = rest.size();
  rest += bytes(0, segment.is_tcp ? 4 : 2);
  rest += segment.data;
  rest.replace(checksum_at, 2,
               bytes(internet_checksum(hosts + bytes(protocol, 2) + bytes(size, 2) + rest), 2));
  // The kernel fills in the checksum of an IPv4 header.
  const std::string header =
      segment.from.host.size() == 4
          ? bytes(0x4500, 2) + bytes(kIpv4Bytes + size, 2) + bytes(0, 4) + bytes(kHopsMax, 1) +
                bytes(protocol, 1) + bytes(0, 2)
          : bytes(0x60000000, 4) + bytes(size, 2) + bytes(protocol, 1) + bytes(kHopsMax, 1);
  return header + hosts + rest;
}

}  // namespace ordeal::agent
