#include "nemesis/agent/links/packet_queue.h"

#include "os/fd.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_queue.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

constexpr std::uint32_t kHeaderBytes = 64;
constexpr std::uint32_t kAllBytes = 0xFFFF;
constexpr std::uint32_t kQueueLength = 200'000;  // the kernel's own 1,024 is 20 ms of a busy link
constexpr int kQueueBufferSize = 32 * 1024 * 1024;
constexpr std::size_t kIpv4HeaderSize = 20;
constexpr std::size_t kIpv6HeaderSize = 40;

/// One message to the kernel's queues: a header, then attributes, each padded to four bytes.
class QueueMessage {
 public:
  QueueMessage(std::uint16_t queue, int type, std::uint16_t flags) {
    nlmsghdr header{};
    header.nlmsg_type = static_cast<std::uint16_t>(NFNL_SUBSYS_QUEUE << 8 | type);
    header.nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags);
    add(&header, sizeof header);
    nfgenmsg family{};
    family.nfgen_family = AF_UNSPEC;
    family.version = NFNETLINK_V0;
    family.res_id = htons(queue);
    add(&family, sizeof family);
  }

  QueueMessage& attribute(int type, const void* data, std::size_t size) {
    nlattr header{};
    header.nla_type = static_cast<std::uint16_t>(type);
    header.nla_len = static_cast<std::uint16_t>(sizeof header + size);
    add(&header, sizeof header);
    add(data, size);
    return *this;
  }

  [[nodiscard]] bool send(int socket) {
    const auto size = static_cast<std::uint32_t>(bytes_.size());
    std::memcpy(bytes_.data(), &size, sizeof size);  // nlmsg_len comes first
    return ::send(socket, bytes_.data(), bytes_.size(), 0) == static_cast<ssize_t>(bytes_.size());
  }

 private:
  void add(const void* data, std::size_t size) {
    const auto* bytes = static_cast<const std::uint8_t*>(data);
    bytes_.insert(bytes_.end(), bytes, bytes + size);
    bytes_.resize(NLMSG_ALIGN(bytes_.size()));
  }

  std::vector<std::uint8_t> bytes_;
};

/// The errno with which the kernel answers a message that asked for an answer.
int read_answer(int socket) {
  std::vector<std::uint8_t> buffer(8192);
  const ssize_t size = recv(socket, buffer.data(), buffer.size(), 0);
  nlmsghdr header{};
  nlmsgerr answer{};
  if (size < static_cast<ssize_t>(sizeof header + sizeof answer)) return size < 0 ? errno : EPROTO;
  std::memcpy(&header, buffer.data(), sizeof header);
  std::memcpy(&answer, buffer.data() + sizeof header, sizeof answer);
  return header.nlmsg_type == NLMSG_ERROR ? -answer.error : EPROTO;
}

/// 0, or an errno.
int configure(int socket, std::uint16_t queue, int type, const void* data, std::size_t size) {
  QueueMessage message(queue, NFQNL_MSG_CONFIG, NLM_F_ACK);
  return message.attribute(type, data, size).send(socket) ? read_answer(socket) : errno;
}

nfqnl_msg_config_params copy_of(std::uint32_t bytes) {
  nfqnl_msg_config_params params{};
  params.copy_range = htonl(bytes);
  params.copy_mode = NFQNL_COPY_PACKET;
  return params;
}

void give_verdict(int socket, std::uint16_t queue, std::uint32_t id, std::uint32_t verdict,
                  std::span<const std::uint8_t> changed) {
  nfqnl_msg_verdict_hdr header{};
  header.verdict = htonl(verdict);
  header.id = htonl(id);
  QueueMessage message(queue, NFQNL_MSG_VERDICT, 0);
  message.attribute(NFQA_VERDICT_HDR, &header, sizeof header);
  if (!changed.empty()) message.attribute(NFQA_PAYLOAD, changed.data(), changed.size());
  // Ignored when it fails: the packet was dropped already, with an interface or an overflowing queue.
  static_cast<void>(message.send(socket));
}

/// The packet in a message of the kernel, if it has one.
void read_packet(std::span<const std::uint8_t> attributes, const PacketQueue::Arrived& arrived) {
  nfqnl_msg_packet_hdr packet{};
  std::span<const std::uint8_t> payload;
  bool named = false;
  while (attributes.size() >= sizeof(nlattr)) {
    nlattr header{};
    std::memcpy(&header, attributes.data(), sizeof header);
    if (header.nla_len < sizeof header || header.nla_len > attributes.size()) break;
    const auto data = attributes.subspan(sizeof header, header.nla_len - sizeof header);
    const int type = header.nla_type & NLA_TYPE_MASK;
    if (type == NFQA_PACKET_HDR && data.size() >= sizeof packet) {
      std::memcpy(&packet, data.data(), sizeof packet);
      named = true;
    }
    if (type == NFQA_PAYLOAD) payload = data;
    attributes = attributes.subspan(std::min<std::size_t>(NLA_ALIGN(header.nla_len), attributes.size()));
  }
  if (named) arrived(ntohl(packet.packet_id), payload);
}

os::Fd open_raw(int family) {
  os::Fd socket(::socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW));
  if (socket.open() && setsockopt(socket.get(), SOL_SOCKET, SO_MARK, &kCopyMark, sizeof kCopyMark) != 0)
    socket.close();
  return socket;
}

}  // namespace

PacketQueue::PacketQueue(os::Fd socket, std::uint16_t number)
    : socket_(std::move(socket)), number_(number), buffer_(kAllBytes + 4096) {}

Result<PacketQueue> PacketQueue::open(std::uint16_t number) {
  os::Fd socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER));
  const auto failed = [number](int error) {
    const bool taken = error == EBUSY || error == EPERM;
    return Error{taken ? ErrorCode::kUnavailable : ErrorCode::kUnsupported,
                 fmt::format("cannot use packet queue {} of this network namespace: {}", number,
                             std::strerror(error))};
  };
  if (!socket.open()) return failed(errno);
  nfqnl_msg_config_cmd bind{};
  bind.command = NFQNL_CFG_CMD_BIND;
  if (const int error = configure(socket.get(), number, NFQA_CFG_CMD, &bind, sizeof bind); error != 0)
    return failed(error);
  const nfqnl_msg_config_params params = copy_of(kHeaderBytes);
  if (const int error = configure(socket.get(), number, NFQA_CFG_PARAMS, &params, sizeof params); error != 0)
    return failed(error);
  const std::uint32_t length = htonl(kQueueLength);
  // Ignored when it fails, here and below: then a flood loses packets earlier.
  static_cast<void>(configure(socket.get(), number, NFQA_CFG_QUEUE_MAXLEN, &length, sizeof length));
  const int yes = 1;
  // A full buffer would end reading with an error instead of a loss.
  setsockopt(socket.get(), SOL_NETLINK, NETLINK_NO_ENOBUFS, &yes, sizeof yes);
  if (setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUFFORCE, &kQueueBufferSize, sizeof kQueueBufferSize) != 0)
    setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUF, &kQueueBufferSize, sizeof kQueueBufferSize);
  return PacketQueue(std::move(socket), number);
}

void PacketQueue::take(int most, const Arrived& arrived) {
  for (int i = 0; i < most; ++i) {
    const ssize_t size = recv(descriptor(), buffer_.data(), buffer_.size(), MSG_DONTWAIT);
    if (size < 0 && errno != EINTR) return;
    std::span<const std::uint8_t> rest(buffer_.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    constexpr std::size_t kHeaders = sizeof(nlmsghdr) + sizeof(nfgenmsg);
    while (rest.size() >= kHeaders) {
      nlmsghdr header{};
      std::memcpy(&header, rest.data(), sizeof header);
      if (header.nlmsg_len < kHeaders || header.nlmsg_len > rest.size()) break;
      if (header.nlmsg_type == (NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_PACKET))
        read_packet(rest.subspan(kHeaders, header.nlmsg_len - kHeaders), arrived);
      rest = rest.subspan(std::min<std::size_t>(NLMSG_ALIGN(header.nlmsg_len), rest.size()));
    }
  }
}

void PacketQueue::want_payload(bool whole) {
  if (whole == whole_) return;
  whole_ = whole;
  const nfqnl_msg_config_params params = copy_of(whole ? kAllBytes : kHeaderBytes);
  // Without an answer, which would come among the packets.
  static_cast<void>(QueueMessage(number_, NFQNL_MSG_CONFIG, 0)
                        .attribute(NFQA_CFG_PARAMS, &params, sizeof params)
                        .send(descriptor()));
}

void PacketQueue::accept(std::uint32_t id, std::span<const std::uint8_t> changed) {
  give_verdict(descriptor(), number_, id, NF_ACCEPT, changed);
}
void PacketQueue::drop(std::uint32_t id) {
  give_verdict(descriptor(), number_, id, NF_DROP, {});
}

Status PacketQueue::allow_copies() {
  if (!raw_ipv4_.open()) raw_ipv4_ = open_raw(AF_INET);
  if (!raw_ipv4_.open())
    return Error{ErrorCode::kUnsupported, fmt::format("cannot open the raw socket that sends our own packets "
                                                      "({}). The agent needs CAP_NET_RAW and CAP_NET_ADMIN",
                                                      std::strerror(errno))};
  // A kernel without IPv6 has no packets to double in it either.
  if (!raw_ipv6_.open()) raw_ipv6_ = open_raw(AF_INET6);
  return {};
}

void PacketQueue::inject(std::span<const std::uint8_t> packet) {
  const unsigned version = packet.empty() ? 0 : packet[0] >> 4U;
  // A copy that cannot be sent is ignored, here and below: it is one less.
  if (version == 4 && packet.size() >= kIpv4HeaderSize) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    std::memcpy(&to.sin_addr, packet.data() + 16, sizeof to.sin_addr);
    static_cast<void>(sendto(raw_ipv4_.get(), packet.data(), packet.size(), 0,
                             reinterpret_cast<const sockaddr*>(&to), sizeof to));
  }
  if (version == 6 && packet.size() >= kIpv6HeaderSize) {
    sockaddr_in6 to{};
    to.sin6_family = AF_INET6;
    std::memcpy(&to.sin6_addr, packet.data() + 24, sizeof to.sin6_addr);
    static_cast<void>(sendto(raw_ipv6_.get(), packet.data(), packet.size(), 0,
                             reinterpret_cast<const sockaddr*>(&to), sizeof to));
  }
}

}  // namespace ordeal::agent
