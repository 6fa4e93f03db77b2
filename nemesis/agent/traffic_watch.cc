#include "nemesis/agent/traffic_watch.h"

#include "common/text_parts.h"
#include "nemesis/agent/messages/protocols.h"
#include "os/files.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <net/if_arp.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

constexpr std::size_t kWatchedEntriesMax = 300;
constexpr std::uint32_t kWatchedBytes = 1500;
constexpr std::uint32_t kResetFlag = 4;

/// Big-endian. Bytes beyond the end count as zeros.
constexpr std::uint32_t packet_field(std::string_view bytes, std::size_t at, std::size_t size) {
  std::uint32_t number = 0;
  for (std::size_t i = at; i < at + size; ++i)
    number = number << 8U | (i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0U);
  return number;
}

std::string dotted_address(std::uint32_t address) {
  return fmt::format("{}.{}.{}.{}", address >> 24U, address >> 16U & 255U, address >> 8U & 255U,
                     address & 255U);
}

std::string_view bytes_from(std::string_view bytes, std::size_t at) {
  return bytes.substr(std::min(at, bytes.size()));
}

/// Passes DNS, and outgoing TCP that is a reset or begins with a method of HTTP. A jump counts the lines that
/// it skips.
std::array<sock_filter, 29> watch_filter() {
  constexpr auto kExtension = static_cast<std::uint32_t>(SKF_AD_OFF);
  // Docker's resolver. The node's rules have changed the port of a query by the time that it is seen.
  constexpr std::uint32_t kEngineResolver = 0x7F00000B;
  constexpr std::uint16_t kIsEqual = BPF_JMP | BPF_JEQ | BPF_K;
  const auto word = [](std::string_view text) { return packet_field(text, 0, 4); };
  return {{{BPF_LD | BPF_H | BPF_ABS, 0, 0, kExtension + SKF_AD_PROTOCOL},
           {kIsEqual, 0, 25, ETH_P_IP},
           {BPF_LDX | BPF_B | BPF_MSH, 0, 0, 0},
           {BPF_LD | BPF_B | BPF_ABS, 0, 0, 9},
           {kIsEqual, 0, 6, IPPROTO_UDP},
           {BPF_LD | BPF_H | BPF_IND, 0, 0, 0},
           {kIsEqual, 21, 0, 53},
           {BPF_LD | BPF_H | BPF_IND, 0, 0, 2},
           {kIsEqual, 19, 0, 53},
           {BPF_LD | BPF_W | BPF_ABS, 0, 0, 16},
           {kIsEqual, 17, 16, kEngineResolver},
           {kIsEqual, 0, 15, IPPROTO_TCP},
           {BPF_LD | BPF_W | BPF_ABS, 0, 0, kExtension + SKF_AD_PKTTYPE},
           {kIsEqual, 0, 13, PACKET_OUTGOING},
           {BPF_LD | BPF_B | BPF_IND, 0, 0, 13},
           {BPF_JMP | BPF_JSET | BPF_K, 12, 0, kResetFlag},
           {BPF_LD | BPF_B | BPF_IND, 0, 0, 12},
           {BPF_ALU | BPF_RSH | BPF_K, 0, 0, 4},
           {BPF_ALU | BPF_LSH | BPF_K, 0, 0, 2},
           {BPF_ALU | BPF_X, 0, 0, 0},  // Adds the length of the IP header.
           {BPF_MISC, 0, 0, 0},         // Makes that the index.
           {BPF_LD | BPF_W | BPF_IND, 0, 0, 0},
           {kIsEqual, 5, 0, word("GET ")},
           {kIsEqual, 4, 0, word("POST")},
           {kIsEqual, 3, 0, word("PUT ")},
           {kIsEqual, 2, 0, word("PATC")},
           {kIsEqual, 1, 0, word("DELE")},
           {BPF_RET, 0, 0, 0},
           {BPF_RET, 0, 0, kWatchedBytes}}};
}

/// Takes a query for IPv4 addresses, or its reply.
void add_lookup(std::string message, std::map<std::string, std::set<std::string>>& lookups) {
  constexpr std::uint32_t kAddressType = 1;
  constexpr std::uint32_t kPointer = 0xC0;
  if (message.size() < 3) return;
  message[2] = 0;  // A reply then reads as its query.
  const std::optional<DnsQuery> query = read_dns_query(message);
  if (!query || packet_field(message, query->question.size() - 4, 2) != kAddressType) return;
  if (lookups.size() >= kWatchedEntriesMax && !lookups.contains(query->name)) return;
  std::set<std::string>& addresses = lookups[query->name];
  std::size_t at = query->question.size();
  for (std::uint32_t left = packet_field(message, 6, 2); left > 0 && at < message.size(); --left) {
    std::uint32_t label = 0;
    while ((label = packet_field(message, at, 1)) != 0 && label < kPointer) at += 1 + label;
    at += label == 0 ? 1 : 2;
    // The type, class, lifetime and length come before the data.
    if (packet_field(message, at, 2) == kAddressType && at + 14 <= message.size() &&
        addresses.size() < kWatchedEntriesMax)
      addresses.insert(dotted_address(packet_field(message, at + 10, 4)));
    at += 10 + packet_field(message, at + 8, 2);
  }
}

}  // namespace

void SeenTraffic::add(std::string_view packet, bool on_loopback) {
  const std::string_view segment = bytes_from(packet, std::size_t{packet_field(packet, 0, 1) & 15U} * 4);
  if (packet_field(packet, 9, 1) == IPPROTO_UDP)
    return add_lookup(std::string(bytes_from(segment, 8)), lookups);
  const std::uint32_t from = packet_field(packet, 12, 4);
  const std::uint32_t to = packet_field(packet, 16, 4);
  const auto keep = [](std::set<std::string>& list, std::uint32_t address, std::uint32_t port) {
    if (list.size() < kWatchedEntriesMax) list.insert(fmt::format("{}:{}", dotted_address(address), port));
  };
  if ((packet_field(segment, 13, 1) & kResetFlag) != 0) {
    // The filter answers in the name of the far end.
    if (on_loopback && from != to && from >> 24U != IN_LOOPBACKNET)
      keep(refused, from, packet_field(segment, 0, 2));
  } else if (!on_loopback &&
             read_request_line(bytes_from(segment, std::size_t{packet_field(segment, 12, 1) >> 4U} * 4))) {
    keep(http, to, packet_field(segment, 2, 2));
  }
}

void SeenTraffic::drop_searched_names(std::string_view resolver_settings) {
  std::set<std::string> searched;
  std::set<std::string> unfound;
  for (const std::string_view line : split_at(resolver_settings, "\n")) {
    if (!line.starts_with("search")) continue;
    for (const std::string& domain : split_at<std::string>(line.substr(6), " \t")) {
      // In a cluster's own domains, the search ends before the bare name is asked.
      const bool is_root = line.find("svc." + domain) != std::string::npos;
      const bool is_of_cluster =
          domain.starts_with("svc.") || is_root || domain.find(".svc.") != std::string::npos;
      for (const auto& [name, addresses] : lookups) {
        if (!name.ends_with("." + domain)) continue;
        const std::string bare = name.substr(0, name.size() - domain.size() - 1);
        if (is_of_cluster || lookups.contains(bare)) searched.insert(name);
        // The bare name is asked next, but the packet filter may refuse that query before it can be seen.
        if (is_root && addresses.empty() && !bare.ends_with(".svc") && !bare.ends_with("." + domain))
          unfound.insert(bare);
      }
    }
  }
  for (const std::string& name : searched) lookups.erase(name);
  for (const std::string& name : unfound) lookups.try_emplace(name);
}

void TrafficWatch::start() {
  auto filter = watch_filter();
  const sock_fprog program{static_cast<std::uint16_t>(filter.size()), filter.data()};
  sockaddr_ll all{};
  all.sll_family = AF_PACKET;
  all.sll_protocol = htons(ETH_P_ALL);
  // It gets no packet until it is bound, and so none that the filter has not passed.
  socket_ = os::Fd(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket_.open() ||
      ::setsockopt(socket_.get(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) != 0 ||
      ::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&all), sizeof all) != 0) {
    spdlog::warn("cannot watch which outside hosts the node tries to reach: {}", std::strerror(errno));
    return;
  }
  reader_ = std::jthread([this](const std::stop_token& stop) { read_packets(stop); });
}

void TrafficWatch::read_packets(const std::stop_token& stop) {
  constexpr int kStopWithinMs = 200;
  std::array<char, kWatchedBytes> packet{};
  while (!stop.stop_requested()) {
    sockaddr_ll link{};
    socklen_t size = sizeof link;
    const ssize_t got =
        ::recvfrom(socket_.get(), packet.data(), packet.size(), 0, reinterpret_cast<sockaddr*>(&link), &size);
    if (got <= 0) {
      pollfd waiting{socket_.get(), POLLIN, 0};
      ::poll(&waiting, 1, kStopWithinMs);
      continue;
    }
    const std::lock_guard lock(mutex_);
    seen_.add({packet.data(), static_cast<std::size_t>(got)}, link.sll_hatype == ARPHRD_LOOPBACK);
  }
}

SeenTraffic TrafficWatch::seen() const {
  // Ignored if it fails: there are no search domains then.
  const Result<std::string> settings = os::read_file("/etc/resolv.conf");
  const std::lock_guard lock(mutex_);
  SeenTraffic seen = seen_;
  seen.drop_searched_names(settings.ok() ? *settings : "");
  return seen;
}

}  // namespace ordeal::agent
