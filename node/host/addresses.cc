#include "node/host/addresses.h"

#include <fmt/format.h>

#include "common/text_parts.h"

namespace ordeal::host {

Result<Address> parse_address(std::string_view text) {
  const Error wrong{ErrorCode::kInvalidArgument,
                    fmt::format("'{}' is not an address. Write HOST:PORT, or [HOST]:PORT for IPv6", text)};
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return wrong;
  std::string_view host = text.substr(0, colon);
  if (host.front() == '[') {
    if (host.size() < 3 || host.back() != ']') return wrong;
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return wrong;
  }
  const auto port = to_number<std::uint16_t>(text.substr(colon + 1));
  if (!port) return wrong;
  return Address{std::string(host), *port};
}

std::string to_text(const Address& address) {
  const bool six = address.host.find(':') != std::string::npos;
  return six ? fmt::format("[{}]:{}", address.host, address.port)
             : fmt::format("{}:{}", address.host, address.port);
}

Result<PeerAddress> parse_peer(std::string_view text) {
  const Error wrong{ErrorCode::kInvalidArgument,
                    fmt::format("'{}' is not a valid peer. Write n1=HOST:PEERPORT/HOST:APIPORT", text)};
  const std::size_t equals = text.find('=');
  const std::size_t slash = text.rfind('/');
  if (equals == std::string_view::npos || slash == std::string_view::npos || slash < equals) return wrong;
  const NodeId node = parse_node_name(text.substr(0, equals));
  if (node == kNoNode) return wrong;
  auto for_peers = parse_address(text.substr(equals + 1, slash - equals - 1));
  if (!for_peers.ok()) return for_peers.error();
  auto for_clients = parse_address(text.substr(slash + 1));
  if (!for_clients.ok()) return for_clients.error();
  return PeerAddress{node, *std::move(for_peers), *std::move(for_clients)};
}

std::string to_text(const PeerAddress& peer) {
  return fmt::format("{}={}/{}", node_name(peer.node), to_text(peer.peer), to_text(peer.api));
}

}  // namespace ordeal::host
