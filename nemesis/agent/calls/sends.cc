#include "nemesis/agent/calls/sends.h"

#include "nemesis/agent/sockets.h"
#include "nemesis/faults/file_point.h"
#include "os/json.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>

namespace ordeal::agent {
namespace {

constexpr std::size_t kFirstBytesMax = 256;

/// Where a datagram goes, and the buffers of any send.
std::vector<iovec> read_message(const FileCall& call, sockaddr_in6& to) {
  if (call.kind == FileCallKind::kWrite) return buffers_of_write(call);
  const auto read_address = [&](std::int64_t address, std::size_t size) {
    if (to.sin6_family == AF_UNSPEC) read_memory(call, address, &to, std::min(size, sizeof to));
  };
  if (call.seen.data.nr == SYS_sendto) {
    read_address(call.argument(4), static_cast<std::size_t>(call.argument(5)));
    return {in_caller(call.argument(1), static_cast<std::size_t>(call.argument(2)))};
  }
  msghdr message{};  // With sendmmsg, the first one.
  read_memory(call, call.argument(1), &message, sizeof message);
  read_address(reinterpret_cast<std::intptr_t>(message.msg_name), message.msg_namelen);
  std::vector<iovec> buffers(std::min<std::size_t>(message.msg_iovlen, IOV_MAX));
  read_memory(call, reinterpret_cast<std::intptr_t>(message.msg_iov), buffers.data(),
              buffers.size() * sizeof(iovec));
  return buffers;
}

}  // namespace

std::string Send::address() const {
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(host.size() == sizeof(in_addr) ? AF_INET : AF_INET6, host.data(), text.data(), text.size());
  return text.data();
}

std::string first_words(std::string_view bytes) {
  constexpr int kWordsMax = 4;
  bytes = bytes.substr(0, 96);
  const auto is_text = [](char c) { return (c >= ' ' && c <= '~') || c == '\r' || c == '\n'; };
  if (std::ranges::count_if(bytes, is_text) * 4 < std::ssize(bytes) * 3) return "";
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
  const auto in_word = [&](char c) { return is_letter(c) || c == '-' || (c >= '0' && c <= '9'); };
  std::string pattern;
  for (int words = 0; !bytes.empty() && words < kWordsMax;) {
    const std::string_view word(bytes.begin(), std::ranges::find_if_not(bytes, in_word));
    bytes.remove_prefix(std::max<std::size_t>(word.size(), 1));
    // The last word may be cut, and one with a digit is a value.
    if (word.size() < 2 || bytes.empty() || !std::ranges::all_of(word, is_letter)) continue;
    pattern += '*';
    pattern += word;
    ++words;
  }
  return pattern;
}

FilePoint SendPoints::name(const Send& send, MonotonicTime now) {
  constexpr std::size_t kPatternsMax = 48;
  // A port above this is seldom a server's.
  const bool may_be_new = send.own_port < 32768 && !listening_.contains(send.own_port);
  if (!looked_ || now > *looked_ + seconds(may_be_new ? 1 : 15)) {
    looked_ = now;
    for (const SocketEntry& socket : read_listeners()) listening_.insert(socket.port);
  }
  std::string pattern = first_words(send.first_bytes);
  if (patterns_.size() < kPatternsMax) patterns_.insert(pattern);
  return {std::string(listening_.contains(send.own_port) ? kReplyCall : kSendCall), send.address(),
          patterns_.contains(pattern) ? std::move(pattern) : ""};
}

SendReader::Ends SendReader::ends_of(const FileCall& call) {
  constexpr std::size_t kConnectionsMax = 4096;
  if (const auto known = connections_.find(call.socket); known != connections_.end()) return known->second;
  const os::Fd socket = borrow_descriptor(call);
  Ends ends;
  socklen_t size = sizeof ends.own;
  getsockname(socket.get(), reinterpret_cast<sockaddr*>(&ends.own), &size);
  const bool is_connected =
      getpeername(socket.get(), reinterpret_cast<sockaddr*>(&ends.far), &(size = sizeof ends.far)) == 0;
  int type = 0;
  getsockopt(socket.get(), SOL_SOCKET, SO_TYPE, &type, &(size = sizeof type));
  if (connections_.size() >= kConnectionsMax) connections_.clear();
  // Another thread may have given the descriptor to another socket meanwhile.
  if (is_connected && type == SOCK_STREAM && status_of(socket).st_ino == call.socket)
    connections_.emplace(call.socket, ends);
  return ends;
}

std::optional<Send> SendReader::read(const FileCall& call) {
  if (call.socket == 0 || (call.kind != FileCallKind::kWrite && call.kind != FileCallKind::kSend))
    return std::nullopt;
  auto [own, far] = ends_of(call);
  if (own.sin6_family == AF_UNSPEC) return std::nullopt;
  const std::vector<iovec> buffers = read_message(call, far);
  if (far.sin6_family != AF_INET && far.sin6_family != AF_INET6) return std::nullopt;
  // Both families have the port in one place, and IPv4 has its address behind it.
  const auto* const ipv6 = reinterpret_cast<const char*>(&far.sin6_addr);
  Send send{far.sin6_family == AF_INET ? std::string(reinterpret_cast<const char*>(&far.sin6_flowinfo), 4)
            : IN6_IS_ADDR_V4MAPPED(&far.sin6_addr) ? std::string(ipv6 + 12, 4)
                                                   : std::string(ipv6, sizeof far.sin6_addr),
            ntohs(far.sin6_port), ntohs(own.sin6_port)};
  if (send.host.size() == 4 ? send.host.front() == IN_LOOPBACKNET : IN6_IS_ADDR_LOOPBACK(&far.sin6_addr))
    return std::nullopt;
  for (const iovec& buffer : buffers)
    send.size += static_cast<std::int64_t>(std::min<std::size_t>(buffer.iov_len, INT32_MAX));
  send.first_bytes.resize(std::min(static_cast<std::size_t>(send.size), kFirstBytesMax));
  const iovec here{send.first_bytes.data(), send.first_bytes.size()};
  process_vm_readv(call.thread(), &here, 1, buffers.data(), buffers.size(), 0);
  return send;
}

WantedSend::WantedSend(const boost::json::value& body)
    : event(os::count_at(body, "/event")),
      any_peer(os::flag_at(body, "/any_peer")),
      of_clients(os::flag_at(body, "/clients")),
      begins(os::text_at(body, "/begins")),
      unsynced(os::flag_at(body, "/unsynced")),
      file(os::text_at(body, "/file")) {
  for (const boost::json::value& address : os::list_at(body, "/addresses")) {
    // Ignored otherwise: no send matches it, and the run says that the event never came.
    if (Result<Remote> remote = parse_remote(os::text_at(address, "")))
      addresses.push_back(*std::move(remote));
  }
}

bool WantedSend::matches(const Send& send) const {
  if (!fits_pattern(begins + "*", send.first_bytes)) return false;
  const bool is_named = std::ranges::any_of(addresses, [&](const Remote& each) {
    return each.contains(send.host) && (each.port == 0 || each.port == send.port);
  });
  if (any_peer || !of_clients) return any_peer || is_named;
  return !is_named && std::ranges::count(read_listeners(), send.own_port, &SocketEntry::port) > 0;
}

}  // namespace ordeal::agent
