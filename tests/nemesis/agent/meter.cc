#include "tests/nemesis/agent/meter.h"

#include "nemesis/agent/wait.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <thread>

namespace ordeal::agent::test {
namespace {

constexpr int kPort = 7788;

struct Datagram {
  std::uint32_t sequence;
  std::int64_t sent_ns;
};

sockaddr_storage socket_address(const std::string& text, socklen_t& size) {
  sockaddr_storage storage{};
  auto* ipv4 = reinterpret_cast<sockaddr_in*>(&storage);
  auto* ipv6 = reinterpret_cast<sockaddr_in6*>(&storage);
  const bool is_ipv4 = inet_pton(AF_INET, text.c_str(), &ipv4->sin_addr) == 1;
  if (!is_ipv4) inet_pton(AF_INET6, text.c_str(), &ipv6->sin6_addr);
  storage.ss_family = is_ipv4 ? AF_INET : AF_INET6;
  (is_ipv4 ? ipv4->sin_port : ipv6->sin6_port) = htons(kPort);
  size = is_ipv4 ? sizeof *ipv4 : sizeof *ipv6;
  return storage;
}

/// Into the namespace, and ahead of ordinary processes where that is allowed.
void settle_in(const std::string& space) {
  const os::Fd file(open(("/run/netns/" + space).c_str(), O_RDONLY | O_CLOEXEC));
  EXPECT_EQ(setns(file.get(), CLONE_NEWNET), 0) << std::strerror(errno);
  const sched_param priority{5};
  sched_setscheduler(0, SCHED_FIFO, &priority);  // Ignored: no check depends on the priority.
}

void send_all(const MeterPlan& plan, const sockaddr_storage& to, socklen_t size) {
  settle_in(plan.from);
  const os::Fd socket(::socket(to.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  std::vector<char> data(std::max<std::size_t>(sizeof(Datagram), static_cast<std::size_t>(plan.size)));
  for (int i = 0; i < plan.packets; ++i) {
    const Datagram datagram{static_cast<std::uint32_t>(i), os::monotonic_now().ns()};
    std::memcpy(data.data(), &datagram, sizeof datagram);
    EXPECT_EQ(sendto(socket.get(), data.data(), data.size(), 0, reinterpret_cast<const sockaddr*>(&to), size),
              static_cast<ssize_t>(data.size()))
        << std::strerror(errno);
    if (plan.gap_us > 0) std::this_thread::sleep_for(std::chrono::microseconds(plan.gap_us));
  }
}

void receive_all(int socket, const std::atomic<std::int64_t>& end_ns, std::size_t overhead,
                 Metered& metered) {
  std::vector<bool> seen;
  std::vector<char> data(65536);
  std::uint32_t highest = 0;
  double bytes = 0;
  std::int64_t first = 0;
  std::int64_t last = 0;
  for (bool queued = true; queued || os::monotonic_now().ns() < end_ns;) {
    pollfd polled{socket, POLLIN, 0};
    queued = poll(&polled, 1, 10) > 0;
    if (!queued) continue;
    const ssize_t size = recv(socket, data.data(), data.size(), 0);
    const std::int64_t now = os::monotonic_now().ns();
    Datagram datagram{};
    if (size < static_cast<ssize_t>(sizeof datagram)) continue;
    std::memcpy(&datagram, data.data(), sizeof datagram);
    if (seen.size() <= datagram.sequence) seen.resize(datagram.sequence + 1);
    if (seen[datagram.sequence]) {
      ++metered.twice;
      continue;
    }
    seen[datagram.sequence] = true;
    const double late = static_cast<double>(now - datagram.sent_ns) / 1e6;
    metered.late_ms += late;
    metered.late_ms_max = std::max(metered.late_ms_max, late);
    if (datagram.sequence < highest) ++metered.overtaken;
    highest = std::max(highest, datagram.sequence);
    if (metered.arrived++ == 0) first = datagram.sent_ns;
    bytes += static_cast<double>(size) + static_cast<double>(overhead);
    last = now;
  }
  metered.late_ms /= std::max(1.0, metered.arrived);
  if (last > first) metered.bytes_per_second = bytes * 1e9 / static_cast<double>(last - first);
}

}  // namespace

Metered meter(const MeterPlan& plan) {
  Metered metered;
  metered.sent = plan.packets;
  socklen_t size = 0;
  const sockaddr_storage to = socket_address(plan.to_address, size);
  std::atomic<std::int64_t> end_ns{INT64_MAX};
  std::atomic<bool> ready{false};
  std::thread receiver([&] {
    settle_in(plan.to);
    const os::Fd socket(::socket(to.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const int room = 32 * 1024 * 1024;
    if (setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room) != 0)
      setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUF, &room, sizeof room);
    EXPECT_EQ(bind(socket.get(), reinterpret_cast<const sockaddr*>(&to), size), 0) << std::strerror(errno);
    ready = true;
    receive_all(socket.get(), end_ns, to.ss_family == AF_INET ? 28 : 48, metered);
  });
  EXPECT_TRUE(wait_until([&] { return ready.load(); }, seconds(5)));
  std::thread([&] { send_all(plan, to, size); }).join();
  end_ns = os::monotonic_now().ns() + std::int64_t{plan.settle_ms} * 1'000'000;
  receiver.join();
  return metered;
}

}  // namespace ordeal::agent::test
