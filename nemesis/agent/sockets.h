#pragma once
// The sockets of the node's network namespace, as /proc shows them: which processes serve, and whether the
// node talks to its peers by the addresses that link faults match.

#include "common/time.h"
#include "nemesis/agent/peers.h"
#include "nemesis/agent/proc.h"
#include "os/fd.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <linux/inet_diag.h>

namespace ordeal::agent {

struct SocketEntry {
  bool listens = false;   ///< a TCP listener, or a UDP socket without a remote end
  bool loopback = false;  ///< its local address is one, so no other machine can use it
  std::uint16_t port = 0;
  std::string remote;       ///< in canonical text; an IPv4-mapped address is given as IPv4
  std::uint64_t inode = 0;  ///< 0: no process has it any more, as in TIME_WAIT
  std::uint16_t remote_port = 0;
  bool established = false;
  std::optional<Duration> closed = {};  ///< in TIME_WAIT: how long ago the connection ended
  bool udp = false;
};

/// Reads /proc/net/tcp, tcp6, udp or udp6. Lines of another form are skipped.
[[nodiscard]] std::vector<SocketEntry> parse_sockets(std::string_view table, bool udp);
[[nodiscard]] std::vector<SocketEntry> read_sockets();
/// Only those that listen, which is far cheaper.
[[nodiscard]] std::vector<SocketEntry> read_listeners();
/// Appends the sockets that sock_diag(7) lists for this request. False: the list may lack some.
bool list_sockets(const os::Fd& link, const inet_diag_req_v2& wanted, std::vector<inet_diag_msg>& found);
/// Sends one request of sock_diag(7).
bool ask_about_sockets(const os::Fd& link, std::uint16_t verb, int flags, const inet_diag_req_v2& sockets);
/// Those that other machines can connect to.
[[nodiscard]] std::set<std::uint16_t> listening_tcp_ports();

struct PeerConnections {
  std::uint64_t open = 0;
  std::optional<Duration> last_closed;  ///< how long ago; none: not within the last minute
};
/// Connections to other members.
[[nodiscard]] PeerConnections count_peer_connections(const std::vector<SocketEntry>& sockets,
                                                     const Peers& peers, NodeId self);

/// The addresses at the far end of TCP connections, also of those that were closed in the last minute.
struct Partners {
  std::set<std::string> callers;  ///< they connected to the node
  std::set<std::string> callees;  ///< the node connected to them
};
[[nodiscard]] Partners find_partners(const std::vector<SocketEntry>& sockets);

/// Those of `family` that own a listening socket, or a connection that one has accepted. If some of the ports
/// have connections, only those ports count, which leaves out an exporter that nobody asks.
[[nodiscard]] std::vector<ProcessRef> serving_processes(const std::vector<ProcessRef>& family);
/// The same for all listening ports, which does not change with the load.
[[nodiscard]] std::vector<ProcessRef> listening_processes(const std::vector<ProcessRef>& family);
/// Whether one of them owns a listening socket that other machines can use.
[[nodiscard]] bool is_listening(const std::vector<ProcessRef>& family);
/// Those of `family` whose port is in use by the loopback address, as a server behind a proxy is.
[[nodiscard]] std::vector<ProcessRef> back_end_processes(const std::vector<ProcessRef>& family);
/// Those of `family` that listen on a Unix socket, and on no port for other machines.
[[nodiscard]] std::vector<ProcessRef> unix_back_end_processes(const std::vector<ProcessRef>& family);
/// The TCP ports on which `family` listens for other machines.
[[nodiscard]] std::set<std::uint16_t> tcp_ports_of(const std::vector<ProcessRef>& family);

}  // namespace ordeal::agent
