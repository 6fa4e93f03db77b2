#include "nemesis/agent/silence.h"

#include "nemesis/agent/chain.h"
#include "nemesis/agent/sockets.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

#include <cstring>

namespace ordeal::agent {
namespace {

constexpr const char* kSilenceChain = "ORDEAL_OUT";

ChainSet silence_chains() {
  return {"filter", {{kSilenceChain, "OUTPUT"}}};
}

}  // namespace

Status Silence::write(Family family, MonotonicTime deadline, bool resets_own_end) const {
  std::vector<std::string> rules;
  const auto add = [&](std::string_view match, std::string_view target) {
    rules.push_back(fmt::format("{} -j {}", match, target));
  };
  add("-o lo", "RETURN");
  add("-p tcp --sport " + settings_.agent_port, "RETURN");
  add(fmt::format("-p udp --dport {}", settings_.probe_port), "RETURN");
  if (family == Family::kIpv6) {
    // Neighbour discovery, without which nobody reaches the agent.
    for (const int type : {135, 136}) add(fmt::format("-p ipv6-icmp --icmpv6-type {}", type), "RETURN");
  }
  const std::string expiry = settings_.kernel_expiry ? expiry_match(stop_second(deadline, os::now())) : "";
  // This reset goes to the sender, so a socket is gone as soon as it tries to send its FIN.
  if (resets_own_end) add("-p tcp" + expiry, "REJECT --reject-with tcp-reset");
  add(expiry, "DROP");
  const auto written = silence_chains().write(family, {{kSilenceChain, rules}});
  return written ? Status() : written.error();
}

Status Silence::hold(MonotonicTime deadline) const {
  for (const Family family : settings_.families) {
    if (write(family, deadline, /*resets_own_end=*/true)) continue;
    // A kernel may lack the REJECT target.
    if (Status written = write(family, deadline, /*resets_own_end=*/false); !written) return written;
  }
  return {};
}

// Errors are ignored. Without CONFIG_INET_DIAG_DESTROY the rules end all but the sockets that wait to
// retransmit.
void Silence::forget_connections() const {
  if (!possible()) return;
  for (const int family : {AF_INET, AF_INET6}) {
    const os::Fd link(socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    inet_diag_req_v2 request{};
    request.sdiag_family = static_cast<std::uint8_t>(family);
    request.sdiag_protocol = IPPROTO_TCP;
    for (const int state : {TCP_FIN_WAIT1, TCP_FIN_WAIT2, TCP_CLOSING, TCP_LAST_ACK, TCP_TIME_WAIT})
      request.idiag_states |= 1U << state;
    std::vector<inet_diag_msg> found;
    list_sockets(link, request, found);
    for (const inet_diag_msg& closed : found) {
      if (closed.idiag_inode != 0 || std::to_string(ntohs(closed.id.idiag_sport)) == settings_.agent_port)
        continue;
      request.id = closed.id;
      ask_about_sockets(link, SOCK_DESTROY, 0, request);
    }
  }
}

Status Silence::lift() const {
  return silence_chains().remove(settings_.families);
}

}  // namespace ordeal::agent
