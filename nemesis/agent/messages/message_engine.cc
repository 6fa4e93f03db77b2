#include "nemesis/agent/messages/message_engine.h"

#include "os/clocks.h"

#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

constexpr int kPacketsInTurn = 64;
constexpr std::size_t kCopiesMax = 256;
constexpr Duration kCopyLimit = seconds(10);

os::Fd begin_to_connect(const SocketAddress& server) {
  const bool is_ipv4 = server.host.size() == sizeof(in_addr);
  sockaddr_in ipv4{AF_INET, htons(server.port), {}, {}};
  sockaddr_in6 ipv6{AF_INET6, htons(server.port), 0, {}, 0};
  std::memcpy(is_ipv4 ? static_cast<void*>(&ipv4.sin_addr) : &ipv6.sin6_addr, server.host.data(),
              server.host.size());
  os::Fd connection(socket(is_ipv4 ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  // Ignored, like a failure to connect: then the first send fails, and the copy is not counted.
  if (!connection.open() ||
      setsockopt(connection.get(), SOL_SOCKET, SO_MARK, &kCopyMark, sizeof kCopyMark) != 0)
    return {};
  static_cast<void>(is_ipv4
                        ? connect(connection.get(), reinterpret_cast<const sockaddr*>(&ipv4), sizeof ipv4)
                        : connect(connection.get(), reinterpret_cast<const sockaddr*>(&ipv6), sizeof ipv6));
  return connection;
}

}  // namespace

Result<std::unique_ptr<MessageEngine>> MessageEngine::start() {
  Result<PacketQueue> incoming = PacketQueue::open(kIncomingMessagesQueue);
  if (!incoming) return incoming.error();
  Result<PacketQueue> outgoing = PacketQueue::open(kOutgoingMessagesQueue);
  if (!outgoing) return outgoing.error();
  if (Status raw = outgoing->allow_copies(); !raw) return raw.error();
  incoming->want_payload(true);
  outgoing->want_payload(true);
  return std::make_unique<MessageEngine>(*std::move(incoming), *std::move(outgoing));
}

MessageEngine::MessageEngine(PacketQueue incoming, PacketQueue outgoing)
    : incoming_(std::move(incoming)),
      outgoing_(std::move(outgoing)),
      conversations_(*this),
      stop_(eventfd(0, EFD_CLOEXEC)),
      thread_([this] { serve(); }) {}

MessageEngine::~MessageEngine() {
  eventfd_write(stop_.get(), 1);
  thread_.join();
}

void MessageEngine::set_rules(std::map<std::string, MessageRule> rules, RemoteRuleSettings ports) {
  const std::scoped_lock lock(mutex_);
  conversations_.set_rules(std::move(rules), std::move(ports));
}

boost::json::object MessageEngine::counters(const std::string& fault) {
  const std::scoped_lock lock(mutex_);
  const auto rule = conversations_.rules().find(fault);
  if (rule == conversations_.rules().end()) return {};
  const MessageRule& own = rule->second;
  boost::json::object counters{{"messages", own.met}, {"struck_messages", own.struck}};
  if (own.call) {
    counters["calls"] = boost::json::array(own.calls.begin(), own.calls.end());
    counters["reads"] = boost::json::array(own.reads.begin(), own.reads.end());
    counters["queued_calls"] = own.queued;
  }
  return counters;
}

void MessageEngine::serve() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  std::unique_lock lock(mutex_);
  for (;;) {
    const MonotonicTime due = conversations_.run_due(os::monotonic_now());
    const Duration left =
        (copies_.empty() ? due : std::min(due, copies_.front().until)) - os::monotonic_now();
    std::vector ready = {pollfd{stop_.get(), POLLIN, 0}, pollfd{incoming_.descriptor(), POLLIN, 0},
                         pollfd{outgoing_.descriptor(), POLLIN, 0}};
    for (const Copy& copy : copies_)
      ready.push_back({copy.socket.get(), static_cast<short>(copy.unsent.empty() ? POLLIN : POLLOUT), 0});
    lock.unlock();
    poll(ready.data(), ready.size(), static_cast<int>(std::max<std::int64_t>(left.ms() + 1, 0)));
    if (ready[0].revents != 0) return;
    lock.lock();
    const MonotonicTime now = os::monotonic_now();
    for (const bool is_incoming : {true, false}) {
      queue_of({is_incoming})
          .take(kPacketsInTurn, [&](std::uint32_t id, std::span<const std::uint8_t> packet) {
            conversations_.take({is_incoming, id},
                                {reinterpret_cast<const char*>(packet.data()), packet.size()}, now);
          });
    }
    copies_.remove_if([&](Copy& copy) {
      if (now < copy.until && advance(copy)) return false;
      conversations_.end_repeat(copy.fault, copy.ends);
      return true;
    });
  }
}

void MessageEngine::forge(const Segment& segment) {
  const std::string packet = write_segment(segment);
  outgoing_.inject({reinterpret_cast<const std::uint8_t*>(packet.data()), packet.size()});
}

void MessageEngine::repeat(const std::string& fault, const Ends& ends, std::string request) {
  // Without a socket, it fails in its first turn.
  os::Fd socket = copies_.size() < kCopiesMax ? begin_to_connect(ends.second) : os::Fd();
  copies_.push_back({fault, ends, std::move(socket), std::move(request), os::monotonic_now() + kCopyLimit});
}

bool MessageEngine::advance(Copy& copy) {
  if (copy.unsent.empty()) {
    // It stays open until the reply begins, because a server may drop the request of a caller that has left.
    std::array<char, 1 << 16> reply{};
    const ssize_t got = recv(copy.socket.get(), reply.data(), reply.size(), 0);
    return got < 0 ? errno == EAGAIN : is_interim_reply({reply.data(), static_cast<std::size_t>(got)});
  }
  const auto rule = conversations_.rules().find(copy.fault);
  if (rule == conversations_.rules().end()) return false;
  const ssize_t sent = send(copy.socket.get(), copy.unsent.data(), copy.unsent.size(), MSG_NOSIGNAL);
  if (sent < 0) return errno == EAGAIN;
  if (copy.unsent.erase(0, static_cast<std::size_t>(sent)).empty()) ++rule->second.struck;
  return true;
}

}  // namespace ordeal::agent
