#include "nemesis/agent/peers.h"

#include "nemesis/agent/json.h"

#include <fmt/format.h>
#include <boost/asio/ip/address.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_from.hpp>

#include <algorithm>
#include <cctype>

namespace ordeal::agent {
namespace {

/// Written by add_peer alone, before any thread exists.
std::map<NodeId, std::string>& member_names() {
  static std::map<NodeId, std::string> names;
  return names;
}

bool is_member_name(std::string_view name) {
  constexpr std::size_t kLongest = 253;  // as in DNS
  return !name.empty() && name.size() <= kLongest &&
         std::all_of(name.begin(), name.end(), [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-';
         });
}

Error wrong(std::string_view text, std::string_view why) {
  return {ErrorCode::kInvalidArgument, fmt::format("--peer {}: {}", text, why)};
}

bool is_taken(const Peers& peers, const std::string& address) {
  return std::ranges::any_of(
      peers, [&](const auto& peer) { return std::ranges::count(peer.second.all(), address) > 0; });
}

Result<PeerAddresses> read_addresses(const std::vector<std::string>& texts, const Peers& others) {
  PeerAddresses addresses;
  for (const std::string& text : texts) {
    boost::system::error_code error;
    const auto address = boost::asio::ip::make_address(text, error);
    if (error) return invalid_argument(fmt::format("'{}' is not an IPv4 or IPv6 address", text));
    if (address.is_loopback() || address.is_unspecified() || address.is_multicast())
      return invalid_argument(fmt::format("{} cannot be a peer's address", address.to_string()));
    if (is_taken(others, address.to_string()))
      return invalid_argument(fmt::format("{} belongs to another peer", address.to_string()));
    (address.is_v4() ? addresses.ipv4 : addresses.ipv6).push_back(address.to_string());
  }
  return addresses;
}

}  // namespace

std::string_view to_text(Family family) {
  return family == Family::kIpv4 ? "ipv4" : "ipv6";
}

NodeId member_id(std::string_view name) {
  if (const NodeId numbered = parse_node_name(name); numbered != kNoNode) return numbered;
  if (!is_member_name(name)) return kNoNode;
  std::uint32_t hash = 2166136261U;  // FNV-1a
  for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  return NodeId(hash | 0x8000'0000U);
}

std::string member_name(NodeId member) {
  const auto found = member_names().find(member);
  return found == member_names().end() ? node_name(member) : found->second;
}

Status add_peer(Peers& peers, std::string_view text) {
  const std::size_t equals = std::min(text.find('='), text.size());
  const std::string name(text.substr(0, equals));
  boost::system::error_code no_address;
  boost::asio::ip::make_address(name, no_address);
  if (equals == text.size() && !no_address)
    return wrong(text, "write NAME=ADDRESS[,ADDRESS], such as n2=10.0.0.2,fd00::2");
  const NodeId node = member_id(name);
  if (node == kNoNode) return wrong(text, "a node name must be 1 to 253 characters from A-Z a-z 0-9 . _ -");
  if (peers.count(node) > 0) return wrong(text, fmt::format("{} is listed twice", member_name(node)));
  std::vector<std::string> texts;
  for (std::size_t at = equals; at < text.size();) {
    const std::size_t end = std::min(text.find(',', at + 1), text.size());
    texts.emplace_back(text.substr(at + 1, end - at - 1));
    at = end;
  }
  auto addresses = read_addresses(texts, peers);
  if (!addresses) return wrong(text, addresses.error().message);
  peers.emplace(node, *std::move(addresses));
  member_names()[node] = name;
  return {};
}

std::vector<std::string> PeerAddresses::all() const {
  std::vector<std::string> both = ipv4;
  both.insert(both.end(), ipv6.begin(), ipv6.end());
  return both;
}

std::set<NodeId> others_than(NodeId self, const Peers& peers) {
  std::set<NodeId> others;
  for (const auto& [node, addresses] : peers) others.insert(node);
  others.erase(self);
  return others;
}

bool may_use(const Peers& peers, Family family) {
  return std::any_of(peers.begin(), peers.end(), [&](const auto& peer) {
    return !peer.second.of(family).empty() || peer.second == PeerAddresses();
  });
}

Result<Peers> parse_peers(std::string_view body, const Peers& at_start) {
  JsonObject object = JsonObject::parse(body);
  Peers peers;
  for (const auto& [node, first] : at_start) {
    auto addresses = read_addresses(object.texts(member_name(node)), peers);
    if (!object.status()) return object.status().error();
    if (!addresses) return invalid_argument(member_name(node) + ": " + addresses.error().message);
    for (const Family family : kFamilies) {
      if (!addresses->of(family).empty() && !may_use(at_start, family))
        return Error{ErrorCode::kUnsupported,
                     fmt::format("no --peer had an {} address when the agent started. Restart the agent",
                                 to_text(family))};
    }
    peers.emplace(node, *std::move(addresses));
  }
  return object.finish(std::move(peers));
}

std::string peers_body(const Peers& peers) {
  boost::json::object body;
  for (const auto& [node, addresses] : peers)
    body[member_name(node)] = boost::json::value_from(addresses.all());
  return boost::json::serialize(body);
}

}  // namespace ordeal::agent
