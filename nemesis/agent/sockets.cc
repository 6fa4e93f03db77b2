#include "nemesis/agent/sockets.h"

#include "nemesis/agent/ssh_rules.h"
#include "os/fd.h"
#include "os/files.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <set>
#include <sstream>

namespace ordeal::agent {
namespace {

/// Both are fixed in Linux: TCP_TIMEWAIT_LEN, and the unit of times in /proc.
constexpr Duration kTimeWait = seconds(60);
constexpr Duration kTimerTick = milliseconds(10);

std::uint32_t hex_number(std::string_view text) {
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, 16);
  return number;
}

/// Of "0100007F:1F90". The kernel prints each 32-bit word of an address in the machine's byte order.
std::string address_in(std::string_view endpoint) {
  const std::string_view digits = endpoint.substr(0, endpoint.find(':'));
  if (digits.size() != 8 && digits.size() != 32) return {};
  std::array<std::uint32_t, 4> words{};
  for (std::size_t i = 0; i < digits.size() / 8; ++i) words.at(i) = hex_number(digits.substr(i * 8, 8));
  const bool mapped = digits.size() == 32 && words[0] == 0 && words[1] == 0 && words[2] == htonl(0xffff);
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(mapped || digits.size() == 8 ? AF_INET : AF_INET6, &words.at(mapped ? 3 : 0), text.data(),
            text.size());
  return text.data();
}

std::uint16_t port_in(std::string_view endpoint) {
  return static_cast<std::uint16_t>(hex_number(endpoint.substr(endpoint.find(':') + 1)));
}

/// `links`: as /proc shows them for descriptors.
std::vector<ProcessRef> owners_of_links(std::vector<ProcessRef> family, const std::set<std::string>& links) {
  std::erase_if(family, [&](const ProcessRef& process) {
    std::error_code error;
    for (std::filesystem::directory_iterator it(fmt::format("/proc/{}/fd", process.pid), error), end;
         !error && it != end; it.increment(error)) {
      std::error_code closed;  // Ignored: then it is not one of those sockets.
      if (links.contains(std::filesystem::read_symlink(it->path(), closed))) return false;
    }
    return true;
  });
  return family;
}

std::vector<ProcessRef> owners_of_ports(std::vector<ProcessRef> family,
                                        const std::vector<SocketEntry>& sockets,
                                        const std::set<std::uint16_t>& ports, bool also_loopback = false) {
  std::set<std::string> links;
  for (const SocketEntry& socket : sockets) {
    if ((also_loopback || !socket.loopback) && ports.contains(socket.port))
      links.insert(fmt::format("socket:[{}]", socket.inode));
  }
  return owners_of_links(std::move(family), links);
}

std::set<std::uint16_t> listening_ports(const std::vector<SocketEntry>& sockets) {
  std::set<std::uint16_t> ports;
  for (const SocketEntry& socket : sockets) {
    if (socket.listens && !socket.loopback) ports.insert(socket.port);
  }
  return ports;
}

std::vector<SocketEntry> read_socket_tables(const std::vector<std::string>& names) {
  std::vector<SocketEntry> all;
  for (const std::string& name : names) {
    const auto table = os::read_file("/proc/net/" + name);
    if (!table) continue;  // A kernel may lack IPv6.
    for (SocketEntry& socket : parse_sockets(*table, name.starts_with("udp")))
      all.push_back(std::move(socket));
  }
  return all;
}

/// /proc/net/tcp walks the hash table of all connections on the machine, which takes milliseconds. False: the
/// kernel lacks sock_diag.
bool add_tcp_listeners(std::uint8_t family, std::vector<SocketEntry>& sockets) {
  const os::Fd link(socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  std::vector<inet_diag_msg> listeners;
  if (!list_sockets(link, {family, IPPROTO_TCP, 0, 0, 1U << TCP_LISTEN, {}}, listeners)) return false;
  for (const inet_diag_msg& found : listeners) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    const std::string_view local = inet_ntop(family, found.id.idiag_src, text.data(), text.size());
    const bool is_loopback = local == "::1" || local.starts_with("127.") || local.starts_with("::ffff:127.");
    sockets.push_back({true, is_loopback, ntohs(found.id.idiag_sport), "", found.idiag_inode});
  }
  return true;
}

}  // namespace

bool ask_about_sockets(const os::Fd& link, std::uint16_t verb, int flags, const inet_diag_req_v2& sockets) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{{sizeof request, verb, static_cast<std::uint16_t>(NLM_F_REQUEST | flags), 0, 0}, sockets};
  return send(link.get(), &request, sizeof request, 0) == sizeof request;
}

bool list_sockets(const os::Fd& link, const inet_diag_req_v2& wanted, std::vector<inet_diag_msg>& found) {
  if (!ask_about_sockets(link, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, wanted)) return false;
  std::array<char, 32768> buffer{};
  for (ssize_t size = 0; (size = recv(link.get(), buffer.data(), buffer.size(), 0)) > 0;) {
    nlmsghdr header{};
    for (const char* at = buffer.data(); at < buffer.data() + size; at += NLMSG_ALIGN(header.nlmsg_len)) {
      std::memcpy(&header, at, sizeof header);
      if (header.nlmsg_type != SOCK_DIAG_BY_FAMILY) {
        int error = 0;
        std::memcpy(&error, at + sizeof header, sizeof error);
        return header.nlmsg_type == NLMSG_DONE && error == 0;
      }
      std::memcpy(&found.emplace_back(), at + sizeof header, sizeof(inet_diag_msg));
    }
  }
  return false;
}

std::vector<SocketEntry> parse_sockets(std::string_view table, bool udp) {
  std::vector<SocketEntry> sockets;
  std::istringstream lines{std::string(table)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::array<std::string, 9> word;  // slot, local, remote, state, queues, timer, and three more
    SocketEntry socket;
    for (std::string& each : word) words >> each;
    if (!(words >> socket.inode)) continue;
    const std::string local = address_in(word[1]);
    if (local.empty()) continue;
    const int state = static_cast<int>(hex_number(word[3]));
    socket.listens = state == (udp ? TCP_CLOSE : TCP_LISTEN);
    socket.udp = udp;
    socket.established = state == TCP_ESTABLISHED;
    if (state == TCP_TIME_WAIT) {
      const std::int64_t ticks_left = hex_number(word[5].substr(word[5].find(':') + 1));
      socket.closed = std::max(kTimeWait - kTimerTick * ticks_left, Duration());
    }
    socket.loopback = local == "::1" || local.starts_with("127.");
    socket.port = port_in(word[1]);
    socket.remote_port = port_in(word[2]);
    socket.remote = address_in(word[2]);
    sockets.push_back(std::move(socket));
  }
  return sockets;
}

std::vector<SocketEntry> read_sockets() {
  return read_socket_tables({"tcp", "tcp6", "udp", "udp6"});
}

std::vector<SocketEntry> read_listeners() {
  std::vector<SocketEntry> sockets = read_socket_tables({"udp", "udp6"});
  if (!add_tcp_listeners(AF_INET, sockets) || !add_tcp_listeners(AF_INET6, sockets)) sockets = read_sockets();
  std::erase_if(sockets, [](const SocketEntry& socket) { return !socket.listens; });
  return sockets;
}

std::set<std::uint16_t> listening_tcp_ports() {
  std::vector<SocketEntry> sockets = read_listeners();
  std::erase_if(sockets, [](const SocketEntry& socket) { return socket.udp; });
  return listening_ports(sockets);
}

PeerConnections count_peer_connections(const std::vector<SocketEntry>& sockets, const Peers& peers,
                                       NodeId self) {
  std::set<std::string> addresses;
  for (const auto& [node, peer] : peers) {
    if (node == self) continue;
    for (std::string& address : peer.all()) addresses.insert(std::move(address));
  }
  PeerConnections found;
  for (const SocketEntry& socket : sockets) {
    if (!addresses.contains(socket.remote)) continue;
    // A jump host's connection is no sign that the nodes talk to each other.
    const auto is_its_port = [&](std::uint16_t port) {
      return port == socket.port || port == socket.remote_port;
    };
    if (std::ranges::any_of(protected_ssh_ports(), is_its_port)) continue;
    if (socket.established) ++found.open;
    if (socket.closed) found.last_closed = std::min(*socket.closed, found.last_closed.value_or(kTimeWait));
  }
  return found;
}

Partners find_partners(const std::vector<SocketEntry>& sockets) {
  std::set<std::uint16_t> listening;
  for (const SocketEntry& socket : sockets) {
    if (socket.listens && !socket.udp) listening.insert(socket.port);
  }
  Partners partners;
  for (const SocketEntry& socket : sockets) {
    if (socket.udp || socket.loopback || !(socket.established || socket.closed)) continue;
    (listening.contains(socket.port) ? partners.callers : partners.callees).insert(socket.remote);
  }
  return partners;
}

std::vector<ProcessRef> serving_processes(const std::vector<ProcessRef>& family) {
  const std::vector<SocketEntry> sockets = read_sockets();
  const std::set<std::uint16_t> listening = listening_ports(sockets);
  std::set<std::uint16_t> used;
  for (const SocketEntry& socket : sockets) {
    if (!socket.listens && !socket.loopback && listening.contains(socket.port)) used.insert(socket.port);
  }
  // The agent's own port is always in use, and belongs to nobody in the family.
  const std::vector<ProcessRef> busy = owners_of_ports(family, sockets, used);
  return busy.empty() ? owners_of_ports(family, sockets, listening) : busy;
}

std::vector<ProcessRef> listening_processes(const std::vector<ProcessRef>& family) {
  const std::vector<SocketEntry> sockets = read_sockets();
  return owners_of_ports(family, sockets, listening_ports(sockets));
}

bool is_listening(const std::vector<ProcessRef>& family) {
  const std::vector<SocketEntry> sockets = read_listeners();
  return !owners_of_ports(family, sockets, listening_ports(sockets)).empty();
}

std::vector<ProcessRef> back_end_processes(const std::vector<ProcessRef>& family) {
  std::vector<SocketEntry> sockets = read_sockets();
  std::set<std::uint16_t> used;
  for (const SocketEntry& socket : sockets) {
    // Of a closed connection only one end remains.
    if (!socket.listens && socket.loopback) used.insert({socket.port, socket.remote_port});
  }
  std::erase_if(sockets, [](const SocketEntry& socket) { return !socket.listens; });
  return owners_of_ports(family, sockets, used, /*also_loopback=*/true);
}

std::vector<ProcessRef> unix_back_end_processes(const std::vector<ProcessRef>& family) {
  constexpr std::uint32_t kAcceptsConnections = 1U << 16U;
  const Result<std::string> table = os::read_file("/proc/net/unix");
  std::istringstream lines(table.ok() ? *table : "");
  std::set<std::string> links;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::array<std::string, 7> fields;
    for (std::string& field : fields) words >> field;
    if ((hex_number(fields[3]) & kAcceptsConnections) != 0) links.insert("socket:[" + fields[6] + "]");
  }
  std::vector<ProcessRef> owners = owners_of_links(family, links);
  // For a process with a port, such as an exporter, the socket is as a rule only for its administration.
  for (const ProcessRef& process : listening_processes(owners)) std::erase(owners, process);
  return owners;
}

std::set<std::uint16_t> tcp_ports_of(const std::vector<ProcessRef>& family) {
  std::vector<SocketEntry> sockets = read_sockets();
  std::erase_if(sockets, [](const SocketEntry& socket) { return socket.udp || !socket.listens; });
  std::set<std::uint16_t> ports = listening_ports(sockets);
  std::erase_if(ports, [&](std::uint16_t port) { return owners_of_ports(family, sockets, {port}).empty(); });
  return ports;
}

}  // namespace ordeal::agent
